package io.triadmq.broker.remoting.base;

import io.triadmq.broker.remoting.access.AccessGate;
import io.triadmq.broker.service.access.Caller;
import io.triadmq.broker.service.access.Rules;
import io.triadmq.broker.service.messaging.explain.Viewer;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.internal.PermittedField;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import java.util.function.Function;

/**
 * Gives a {@link ListHandler} the viewer of its request, and marks the response as partial if rules limit that viewer. For a forwarded
 * request, the viewer is the client's user at the client's address. Thread-safe.
 *
 * @param rulesOf returns the access rules of a user
 */
public record Viewers(Function<String, Rules> rulesOf) {
    RequestHandler serving(ListHandler handler) {
        return (connection, request, responder) -> {
            if (request.fields().get(AccessGate.PART_ONLY) == null) {
                handler.list(request, Viewer.UNLIMITED, responder);
            } else {
                handler.list(
                        request,
                        new Viewer(callerOf(connection, request)),
                        response -> responder.respond(response.with(PermittedField.PARTIAL, "true")));
            }
        };
    }

    private Caller callerOf(Connection connection, Command request) {
        String client = request.fields().get(SendField.FORWARDED_FOR);
        String user = String.valueOf(RequestUser.of(request.fields(), /* forwarded= */ client != null));
        String address = client == null
                ? connection.remoteAddress().getAddress().getHostAddress()
                : client.replaceFirst(":\\d+$", "");
        return new Caller(user, address, rulesOf.apply(user));
    }
}
