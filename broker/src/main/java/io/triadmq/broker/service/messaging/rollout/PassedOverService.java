package io.triadmq.broker.service.messaging.rollout;

import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.service.messaging.offset.OffsetResetService;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Replays or dismisses the messages that a consumer group has passed over. Runs on the leader. Thread-safe.
 *
 * <p>A message is passed over if one member's filter left it out, although another member of the consumer group wanted
 * it. An operator either replays such messages, so that they are delivered after all, or dismisses them for good.
 */
public final class PassedOverService {
    private final RolloutTracker tracker;
    private final GroupMembership membership;
    private final OffsetResetService resets;

    public PassedOverService(RolloutTracker tracker, GroupMembership membership, OffsetResetService resets) {
        this.tracker = tracker;
        this.membership = membership;
        this.resets = resets;
    }

    /**
     * Moves the consumer group back to the first such message of each queue that has any. No queue moves forward.
     *
     * @param done gets the number of messages that were passed over
     */
    public void replay(String group, String topic, Consumer<Outcome<Long>> done) {
        PassedOver passedOver = passedOver(group, topic);
        if (passedOver.count() == 0) {
            done.accept(Outcome.done(0L));
            return;
        }
        if (passedOver.wouldBeMissedBy(membership.coverage(group), topic)) {
            done.accept(Outcome.refused(
                    Cause.INVALID_REQUEST,
                    "the running members of consumer group " + group + " would skip the messages again; first"
                            + " deploy the version with the filter " + passedOver.missedByText() + " to all members"));
            return;
        }
        Map<Integer, Long> firstOffsets = new TreeMap<>();
        passedOver.queues().forEach((queue, messages) -> firstOffsets.put(queue, messages.first()));
        resets.rewind(group, topic, firstOffsets, outcome -> done.accept(outcome.map(offsets -> passedOver.count())));
    }

    /**
     * Gives the messages up, and stops counting for the members that have left.
     *
     * @param beforeMillis a log time. The request is refused if a message was passed over since then, because the counts cannot be split
     * @param done gets the number of messages that were passed over
     */
    public void dismiss(String group, String topic, long beforeMillis, Consumer<Outcome<Long>> done) {
        AtomicReference<PassedOver> found = new AtomicReference<>(PassedOver.NONE);
        tracker.change(
                group,
                topic,
                rollout -> {
                    found.set(rollout.passedOver());
                    return rollout.passedOver().hasGrownSince(beforeMillis) ? rollout : rollout.dismissed(beforeMillis);
                },
                outcome -> done.accept(
                        outcome.then(result -> dismissal(group, Objects.requireNonNull(found.get()), beforeMillis))));
    }

    private static Outcome<Long> dismissal(String group, PassedOver found, long beforeMillis) {
        return found.hasGrownSince(beforeMillis)
                ? Outcome.refused(
                        Cause.INVALID_REQUEST,
                        "consumer group " + group + " has skipped more messages since "
                                + Instant.ofEpochMilli(beforeMillis)
                                + ", so this broker group has dismissed none; leave out --before"
                                + " if the tag was removed on purpose, or else see triad status")
                : Outcome.done(found.count());
    }

    private PassedOver passedOver(String group, String topic) {
        TopicRollout rollout = tracker.of(group).get(topic);
        return rollout == null ? PassedOver.NONE : rollout.passedOver();
    }
}
