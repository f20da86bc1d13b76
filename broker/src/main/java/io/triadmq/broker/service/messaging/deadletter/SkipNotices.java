package io.triadmq.broker.service.messaging.deadletter;

import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.offset.WorkResets;
import io.triadmq.protocol.body.ConsumeType;
import java.util.Map;

/**
 * Tells RocketMQ's push consumers of a reset that skips messages. Their pulls cannot: one that has fetched the whole backlog already
 * pulls from the new offset, and one with a full cache sends no pull. Other clients ignore the request. Thread-safe; never blocks.
 */
public record SkipNotices(GroupDirectory directory, MemberCalls members) implements WorkResets.SkipListener {
    @Override
    public void skipped(String group, String topic, Map<Integer, Long> offsets) {
        for (ConsumerMember member : directory.members(group)) {
            if (member.consumeType() == ConsumeType.CONSUME_PASSIVELY
                    && member.subscriptions().containsKey(topic)) {
                members.continueAt(member.clientId(), group, topic, offsets);
            }
        }
    }
}
