package io.triadmq.broker.remoting.group;

import io.triadmq.broker.remoting.base.RemotingSession;
import io.triadmq.broker.remoting.base.Responses;
import io.triadmq.broker.service.messaging.group.ClientService;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.Heartbeat;
import io.triadmq.broker.service.messaging.group.MemberTimeouts;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.ConsumerData;
import io.triadmq.protocol.body.HeartbeatData;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TakeoverField;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;

/**
 * HEART_BEAT, on every node. The response always claims that the subscriptions have changed. RocketMQ 5 clients then
 * send them in full each time, so a restarted node knows them after one heartbeat.
 *
 * <p>Nearly every heartbeat repeats the previous one on its connection. The handler recognizes a repetition by its
 * digest, and registers it again without decoding it.
 *
 * <p>RocketMQ's first consumer of a consumer group looks up its retry topic before its heartbeat has created that
 * topic, and looks again after 30 s. Messages that fail in its first minute may therefore be retried about 40 s late.
 *
 * <p>With {@code enableMsgTrace}, consumers of client 5.5 write traces only if the brokers have
 * {@code traceTopicEnable=true}. For {@code AllocateMessageQueueByMachineRoom}, the room is the part of
 * {@code brokerName} before the at sign. {@code SelectMessageQueueByMachineRoom} selects no queue with any broker, and
 * TriadMQ's client has {@code QueueSelector.byZone} instead.
 */
final class HeartbeatHandler implements RequestHandler {
    private final ClientService clients;
    private final MemberTimeouts timeouts;

    HeartbeatHandler(ClientService clients, MemberTimeouts timeouts) {
        this.timeouts = timeouts;
        this.clients = clients;
    }

    @Override
    public void handle(Connection connection, Command request, Responder responder) {
        RemotingSession session = new RemotingSession(connection);
        long timeout = request.fields().longOr(TakeoverField.MEMBER_TIMEOUT, 0);
        String digest = digestOf(request);
        Heartbeat repeated = clients.registered(session, digest);
        String clientId;
        List<String> groups;
        Outcome<List<String>> outcome;
        if (repeated == null) {
            HeartbeatData data = BodyCodec.decode(request.body(), HeartbeatData.class);
            clientId = data.clientID();
            groups =
                    data.consumerDataSet().stream().map(ConsumerData::groupName).toList();
            restartTimeout(session, clientId, timeout);
            outcome = clients.heartbeat(session, data, request.language().name(), request.version(), digest);
        } else {
            clientId = repeated.clientId();
            groups = repeated.consumers().stream().map(ConsumerMember::group).toList();
            restartTimeout(session, clientId, timeout);
            outcome = clients.register(session, repeated, digest);
        }
        responder.respond(Responses.of(
                request,
                outcome,
                conflicts -> conflicts.isEmpty()
                        ? accepted(request, timeout > 0 ? clients.displacements(clientId, groups) : List.of())
                        : Command.response(request, ResponseCode.SYSTEM_ERROR, String.join("; ", conflicts))));
    }

    private void restartTimeout(RemotingSession session, String clientId, long timeoutMillis) {
        if (timeoutMillis > 0) {
            timeouts.heard(session, clientId, Duration.ofMillis(timeoutMillis));
        }
    }

    private static String digestOf(Command request) {
        byte[] body = request.body();
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(body == null ? new byte[0] : body);
            return request.language().name() + " " + request.version() + " "
                    + Base64.getEncoder().encodeToString(hash);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }

    /**
     * RocketMQ's clients release their queues when the member list lacks them. TriadMQ's client, which states a member timeout, does
     * so only if its heartbeat fails too, because a new leader may merely not know it yet.
     */
    private static Command accepted(Command request, List<String> displacements) {
        return displacements.isEmpty()
                ? Command.response(request, ResponseCode.SUCCESS).with("IS_SUB_CHANGE", "true")
                : Command.response(request, ResponseCode.SYSTEM_ERROR, String.join("; ", displacements))
                        .with(TakeoverField.DISPLACED, "true");
    }
}
