package io.triadmq.broker.remoting.send;

import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.internal.ClusterDescription;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import java.util.function.Supplier;

/**
 * Refuses a send or a fence that names another cluster. The response repeats the leader's cluster id, because an older broker
 * ignores the request's field. Runs on the leader. Thread-safe.
 */
final class ClusterGate implements RequestHandler {
    private final Supplier<String> clusterId;
    private final RequestHandler next;

    ClusterGate(Supplier<String> clusterId, RequestHandler next) {
        this.clusterId = clusterId;
        this.next = next;
    }

    @Override
    public void handle(Connection connection, Command request, Responder responder) {
        String required = request.fields().get(ClusterDescription.ID);
        if (required == null) {
            next.handle(connection, request, responder);
            return;
        }
        String own = clusterId.get();
        if (own.equals(required)) {
            next.handle(connection, request, response -> responder.respond(response.with(ClusterDescription.ID, own)));
        } else {
            responder.respond(
                    Command.response(request, ResponseCode.NO_PERMISSION, "the request is for another cluster")
                            .with(ClusterDescription.ID, own.isEmpty() ? "none" : own));
        }
    }
}
