package io.triadmq.broker.remoting.consume;

import static io.triadmq.broker.cluster.messaging.forward.RetrySafety.IDEMPOTENT;
import static io.triadmq.broker.remoting.base.Placement.LEADER_LINEARIZABLE;
import static io.triadmq.broker.remoting.base.RequestType.read;
import static io.triadmq.broker.service.access.Need.Action.SUB;

import io.triadmq.broker.remoting.access.Rights;
import io.triadmq.broker.remoting.base.RequestType;
import io.triadmq.broker.service.messaging.query.OldestMessageTimes;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.internal.ClusterDescription;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.Responder;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.function.Supplier;

/**
 * Handles GET_OLDEST_MESSAGE_TIME: returns the time of the oldest message that can still be delivered to a consumer
 * group, or checked with a producer group. Clients that keep deduplication rows or transaction outcomes in a database
 * may delete the older ones. The response also describes the cluster, because those rows may belong to another one.
 */
public final class OldestMessageHandlers {
    public static final List<RequestType<OldestMessageHandlers>> TYPES = List.of(read(TriadCode.GET_OLDEST_MESSAGE_TIME)
            .requires(Rights.groupIfNamed("consumerGroup", SUB))
            .retry(IDEMPOTENT)
            .runs(LEADER_LINEARIZABLE)
            .handledBy(it -> it::find));

    private final OldestMessageTimes times;
    private final Clock clock;
    private final Supplier<ClusterDescription> cluster;

    public OldestMessageHandlers(OldestMessageTimes times, Clock clock, Supplier<ClusterDescription> cluster) {
        this.times = times;
        this.clock = clock;
        this.cluster = cluster;
    }

    private void find(Connection connection, Command request, Responder responder) {
        Command response = cluster.get().addTo(Command.response(request, ResponseCode.SUCCESS));
        if (request.fields().booleanOr(ClusterDescription.ONLY, false)) {
            responder.respond(response);
            return;
        }
        String consumerGroup = request.fields().get("consumerGroup");
        long now = clock.millis();
        try {
            response.with("now", now);
            if (consumerGroup == null) {
                OldestMessageTimes.Unresolved halves =
                        times.ofProducerGroup(request.fields().required("producerGroup"));
                response.with("oldest", Math.min(now, halves.oldest())).with("lowestId", halves.lowestId());
            } else {
                response.with("known", Boolean.toString(times.knowsConsumerGroup(consumerGroup)))
                        .with("oldest", Math.min(now, times.ofConsumerGroup(consumerGroup)));
            }
            responder.respond(response);
        } catch (IOException e) {
            responder.respond(
                    Command.response(request, ResponseCode.SYSTEM_ERROR, "cannot read a message: " + e.getMessage()));
        }
    }
}
