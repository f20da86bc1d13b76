package io.triadmq.broker.remoting.consume;

import io.triadmq.broker.service.messaging.stats.TrafficMeter;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.command.HeaderFields;
import io.triadmq.protocol.command.PullField;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.transport.RequestHandler;

/**
 * Counts the messages that a pull or a pop reports as expired in its consumer. Only the node that has the request from the consumer
 * counts them, so a forwarded request counts once.
 */
public final class ExpiryReports {
    private final TopicTable topics;
    private final TrafficMeter traffic;

    public ExpiryReports(TopicTable topics, TrafficMeter traffic) {
        this.topics = topics;
        this.traffic = traffic;
    }

    RequestHandler countedBefore(RequestHandler next) {
        return (connection, request, responder) -> {
            count(request.fields());
            next.handle(connection, request, responder);
        };
    }

    private void count(HeaderFields fields) {
        int messages = fields.intOr(PullField.EXPIRED_IN_CONSUMER, 0);
        if (messages > 0 && fields.get(SendField.FORWARDED_FOR) == null) {
            String topic = fields.required("topic");
            if (topics.get(topic) != null) {
                traffic.expired(topic, fields.required("consumerGroup"), messages);
            }
        }
    }
}
