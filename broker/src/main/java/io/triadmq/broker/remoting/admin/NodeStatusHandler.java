package io.triadmq.broker.remoting.admin;

import io.triadmq.broker.service.access.Logins;
import io.triadmq.broker.service.messaging.explain.Viewer;
import io.triadmq.broker.service.messaging.health.ConsumerHealth;
import io.triadmq.broker.service.messaging.health.ListenerErrorLookup;
import io.triadmq.broker.service.messaging.offset.StalledListeners;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.RequestSignature;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Handles NODE_STATUS: returns the receiving node's own status. A listener's exception may quote its message, so only a user who
 * may read that message gets it. For a sender without a valid signature, the gate removes the whole text.
 */
public final class NodeStatusHandler implements RequestHandler {
    private static final JsonMapper MAPPER = JsonMappers.plain();

    private final Supplier<NodeStatus> status;
    private final StalledListeners stalls;
    private final ConsumerHealth health;
    private final Logins logins;

    /** Identifies a condition. */
    private record Key(String kind, String subject) {}

    public NodeStatusHandler(
            Supplier<NodeStatus> status, StalledListeners stalls, ConsumerHealth health, Logins logins) {
        this.status = status;
        this.stalls = stalls;
        this.health = health;
        this.logins = logins;
    }

    @Override
    public void handle(Connection connection, Command request, Responder responder) {
        NodeStatus current = status.get();
        Map<Key, String> errors = new HashMap<>();
        for (StalledListeners.Report report : stalls.all()) {
            if (!report.error().isEmpty()
                    && mayRead(
                            connection, request, report.group(), report.stall().topic())) {
                errors.put(new Key(report.condition().kind(), report.condition().subject()), report.error());
            }
        }
        for (NodeCondition condition : current.conditions()) {
            ListenerErrorLookup.Found error =
                    ConditionKind.CONSUMER_FAILING.matches(condition) ? health.errorOf(condition.subject()) : null;
            if (error != null && mayRead(connection, request, condition.subject(), error.topic())) {
                errors.put(new Key(condition.kind(), condition.subject()), error.text());
            }
        }
        byte[] body = current.toJson();
        responder.respond(Command.response(request, ResponseCode.SUCCESS)
                .withBody(errors.isEmpty() ? body : withErrors(body, errors)));
    }

    private boolean mayRead(Connection connection, Command request, String group, String topic) {
        String user = Objects.requireNonNullElse(request.fields().get(RequestSignature.ACCESS_KEY), "");
        Viewer viewer = new Viewer(logins.restrictionsOf(
                user, connection.remoteAddress().getAddress().getHostAddress()));
        return viewer.mayRead(topic) && viewer.maySee(group);
    }

    private static byte[] withErrors(byte[] body, Map<Key, String> errors) {
        JsonNode status = MAPPER.readTree(body);
        for (JsonNode condition : status.path("conditions")) {
            String error = errors.get(new Key(
                    condition.path("kind").asString(""),
                    condition.path("subject").asString("")));
            if (error != null) {
                ((ObjectNode) condition)
                        .put("problem", condition.path("problem").asString("") + ", last with " + error);
            }
        }
        return MAPPER.writeValueAsBytes(status);
    }
}
