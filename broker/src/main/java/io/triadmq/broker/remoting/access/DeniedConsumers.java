package io.triadmq.broker.remoting.access;

import io.triadmq.broker.service.access.Caller;
import io.triadmq.broker.service.access.Logins;
import io.triadmq.broker.service.access.Need;
import io.triadmq.broker.service.access.Resources;
import io.triadmq.broker.service.messaging.consume.WaitReasons;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.ConsumerData;
import io.triadmq.protocol.body.HeartbeatData;
import io.triadmq.protocol.body.SubscriptionData;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.RequestSignature;
import io.triadmq.protocol.internal.WaitCause;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.transport.Connection;

/**
 * Records the consumers whose heartbeats lack a right. They become no members and may have no offsets, so nothing else shows that their
 * consumer group waits. A user with a right on neither the consumer group nor the topic leaves no record. Thread-safe; never blocks.
 */
public record DeniedConsumers(TopicTable topics, GroupTable groups, Logins logins, WaitReasons waits) {
    /** @param request has a valid signature, and was refused */
    public void refused(Connection connection, Command request) {
        Caller caller = request.code() != RequestCode.HEART_BEAT
                ? null
                : logins.restrictionsOf(
                        request.fields().required(RequestSignature.ACCESS_KEY),
                        connection.remoteAddress().getAddress().getHostAddress());
        if (caller == null) {
            return;
        }
        for (ConsumerData consumer :
                BodyCodec.decode(request.body(), HeartbeatData.class).consumerDataSet()) {
            String group = consumer.groupName();
            boolean ownsGroup = caller.problemWith(Resources.group(group, Need.Action.SUB)) == null;
            for (SubscriptionData subscription : consumer.subscriptionDataSet()) {
                String topic = subscription.topic();
                boolean ownsTopic = caller.problemWith(Resources.topic(topic, Need.Action.SUB)) == null;
                if (ownsGroup != ownsTopic
                        && !SystemTopic.isRetry(topic)
                        && topics.get(topic) != null
                        && groups.get(group) != null) {
                    waits.refused(group, topic, WaitCause.DENIED, WaitCause.DENIED.meaning());
                }
            }
        }
    }
}
