package io.triadmq.broker.remoting.consume;

import io.triadmq.broker.remoting.base.RemotingSession;
import io.triadmq.broker.service.messaging.group.ClientRegistry;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.pull.PullSelections;
import io.triadmq.protocol.body.SubscriptionData;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.HeaderFields;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import org.jspecify.annotations.Nullable;

/**
 * Fills in the filter expression of a pull that relies on the subscription from the client's heartbeat, so that any
 * node can serve the pull.
 *
 * <p>If the heartbeat's subscription version is older than the pull's, the broker asks the client for its subscription.
 * RocketMQ's clients raise the version at a rebalance, and may send the next heartbeat up to 30 s later.
 *
 * <p>A pull with an unknown SQL92 expression fails, because only the broker evaluates SQL92. A pull with unknown tags
 * gets all messages, if its client is known to filter tags again ({@link PullSelections}). The broker asks for tags
 * only if the consumer had a tag filter before. That avoids sending a backlog that the client would drop, unseen by the
 * filter metrics.
 *
 * <p>The tag hashes of the C++ and Go clients differ from Java's, so the broker hashes the subscription's tags itself.
 * The Go client does not filter again, so the broker compares its tags and not only their hashes. That client labels an
 * SQL92 expression {@code TAG}, so the type comes from the heartbeat. It and Node's {@code ali-ons} can pull without an
 * expression on a new connection, which gets {@code SUBSCRIPTION_NOT_EXIST} until the next heartbeat, at most 30 s
 * later. A Go pull for 0 messages returns up to 32.
 */
final class SubscribedPull implements RequestHandler {
    private final ClientRegistry clients;
    private final SubscriptionQueries queries;
    private final RequestHandler pulls;

    SubscribedPull(ClientRegistry clients, SubscriptionQueries queries, RequestHandler pulls) {
        this.clients = clients;
        this.queries = queries;
        this.pulls = pulls;
    }

    @Override
    public void handle(Connection connection, Command request, Responder responder) {
        HeaderFields fields = request.fields();
        if (fields.get(SendField.FORWARDED_FOR) != null) {
            pulls.handle(connection, request, responder);
            return;
        }
        ConsumerMember member = clients.memberOn(new RemotingSession(connection), fields.required("consumerGroup"));
        SubscriptionData registered =
                member == null ? null : member.subscriptions().get(fields.required("topic"));
        boolean byProperties = SubscriptionData.SQL92.equals(fields.get("expressionType"));
        if ((fields.intOr("sysFlag", 0) & PullHandler.FLAG_SUBSCRIPTION) != 0) {
            // The Go client calls every expression TAG in its pulls. Its heartbeat has the right type.
            boolean mislabelled = !byProperties
                    && registered != null
                    && PullSelections.byProperties(registered)
                    && registered.subString().equals(fields.get("subscription"));
            pulls.handle(
                    connection, registered != null && mislabelled ? with(request, registered) : request, responder);
        } else if (registered != null && registered.subVersion() >= fields.longOr("subVersion", 0)) {
            boolean sql = byProperties || PullSelections.byProperties(registered);
            pulls.handle(connection, sql ? with(request, registered) : request, responder);
        } else if (byProperties || (registered != null && !registered.codeSet().isEmpty())) {
            ask(connection, request, responder, byProperties);
        } else {
            pulls.handle(connection, request, responder);
        }
    }

    /** @param needed whether the pull fails without an answer */
    private void ask(Connection connection, Command request, Responder responder, boolean needed) {
        String group = request.fields().required("consumerGroup");
        String topic = request.fields().required("topic");
        long version = request.fields().longOr("subVersion", 0);
        if (!needed && queries.hasFailedQuery(connection, group, topic, version)) {
            pulls.handle(connection, request, responder); // or each pull would wait for a client that never answers
            return;
        }
        var unused = queries.ask(connection, group, topic, version).whenComplete((reported, failure) -> {
            if (reported == null && needed) {
                responder.respond(
                        Command.response(request, ResponseCode.FILTER_DATA_NOT_EXIST, unknown(group, topic, failure)));
                return;
            }
            try {
                pulls.handle(connection, reported == null ? request : with(request, reported), responder);
            } catch (RuntimeException e) {
                // The future would swallow the exception, and the client would get no response.
                responder.respond(Command.response(request, ResponseCode.SYSTEM_ERROR, e.getMessage()));
            }
        });
    }

    private static String unknown(String group, String topic, @Nullable Throwable failure) {
        return "the subscription of consumer group " + group + " to " + topic
                + " is not known yet: no heartbeat has arrived"
                + (failure == null ? "" : ", and asking the client failed: " + failure.getMessage());
    }

    /** Returns a copy of the pull that carries the subscription. */
    static Command with(Command request, SubscriptionData subscription) {
        return request.copy()
                .with("subscription", subscription.subString())
                .with("expressionType", subscription.expressionType())
                .with("sysFlag", request.fields().intOr("sysFlag", 0) | PullHandler.FLAG_SUBSCRIPTION);
    }
}
