package io.triadmq.broker.service.messaging.explain;

import io.triadmq.broker.service.messaging.filter.PropertyKey;
import io.triadmq.broker.service.messaging.filter.RecordProperties;
import io.triadmq.broker.store.model.LaneRule;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.Lanes;
import io.triadmq.broker.store.state.MessageReader;
import io.triadmq.broker.store.time.ExpiryTime;
import io.triadmq.protocol.explain.GroupState;
import io.triadmq.protocol.explain.GroupStory;
import io.triadmq.protocol.internal.LaneNames;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Explains the messages that a lane keeps from a consumer group. Thread-safe; reads from disk. */
public final class LaneVerdicts {
    private static final PropertyKey LANE = new PropertyKey(LaneNames.PROPERTY);

    private final Lanes lanes;
    private final ConsumeQueueIndex index;
    private final MessageReader reader;

    public LaneVerdicts(Lanes lanes, ConsumeQueueIndex index, MessageReader reader) {
        this.lanes = lanes;
        this.index = index;
        this.reader = reader;
    }

    /** The consumer groups of a parent's lanes. Their messages wait even if they have never had a member. */
    Collection<String> lanesOf(String parent) {
        return lanes.lanesOf(parent).values();
    }

    /** Empty if the message belongs to the consumer group, or its record is gone. */
    Optional<GroupStory> ofOthers(GroupMessage message) throws IOException {
        LaneRule rule = lanes.ruleOf(message.group(), message.topic());
        byte[] record = rule == null ? new byte[0] : reader.read(message.queue(), List.of(message.row()));
        if (rule == null || record.length == 0) {
            return Optional.empty();
        }
        String named = new RecordProperties().moveTo(record, 0).get(LANE);
        if (rule.takes(message.row().visibleAt(), named)) {
            return Optional.empty();
        }
        boolean unclaimed = named != null
                && !rule.isLane()
                && rule.isOn()
                && !lanes.lanesOf(rule.parent()).containsKey(named)
                && !lanes.isOnlyOfOthers(rule.parent(), named)
                && message.offset()
                        >= lanes.startOf(new LaneRule(rule.parent(), named, rule.switches()), message.queue(), index);
        ExpiryTime time = index.expiryTime();
        if (unclaimed && time.isExpired(message.row())) {
            return Optional.of(message.is(GroupState.TTL_EXPIRED).withTimeMillis(time.deadlineOf(message.row())));
        }
        return Optional.of(message.is(unclaimed ? GroupState.LANE_MISSING : GroupState.OTHER_LANE));
    }
}
