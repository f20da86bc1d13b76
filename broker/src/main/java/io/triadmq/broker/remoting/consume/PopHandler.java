package io.triadmq.broker.remoting.consume;

import io.triadmq.broker.remoting.base.RemotingSession;
import io.triadmq.broker.remoting.base.RequestUser;
import io.triadmq.broker.service.messaging.pop.PopRequest;
import io.triadmq.broker.service.messaging.pop.PopService;
import io.triadmq.broker.service.messaging.pop.ValidatedPop;
import io.triadmq.broker.state.Leadership;
import io.triadmq.protocol.body.SubscriptionData;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.HeaderFields;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode.OffsetField;
import io.triadmq.protocol.command.TriadCode.PopField;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.internal.LaneNames;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;

/**
 * Handles the reads of POP consumers, which share queues message by message, on the leader: POP_MESSAGE, PEEK_MESSAGE,
 * NOTIFICATION and POLLING_INFO.
 */
final class PopHandler implements RequestHandler {
    private static final int INIT_MODE_END = 1;

    private final PopService pops;

    PopHandler(PopService pops) {
        this.pops = pops;
    }

    @Override
    public void handle(Connection connection, Command request, Responder responder) {
        HeaderFields fields = request.fields();
        PopRequest pop = decode(fields, fields.requiredInt("maxMsgNums"), fields.requiredLong("invisibleTime"));
        HeldTime held = HeldTime.start();
        pops.pop(
                new RemotingSession(connection),
                pop,
                outcome -> responder.respond(held.addTo(PopResponses.leased(request, pop, pops.isOrdered(pop), outcome))
                        .with(LaneNames.IN_USE_FIELD, pops.areLanesInUse() ? "true" : null)));
    }

    void handlePeek(Connection connection, Command request, Responder responder) {
        PopRequest peek = decode(request.fields(), request.fields().requiredInt("maxMsgNums"), 0);
        pops.peek(
                new RemotingSession(connection),
                peek,
                outcome -> responder.respond(PopResponses.messages(request, peek, outcome)));
    }

    void handleNotification(Connection connection, Command request, Responder responder) {
        pops.awaitMessage(
                new RemotingSession(connection),
                decode(request.fields(), 1, 0),
                outcome -> responder.respond(PopResponses.notification(request, outcome)));
    }

    void handlePollingInfo(Connection connection, Command request, Responder responder) {
        String topic = request.fields().required("topic");
        int waiting = pops.waiting(request.fields().required("consumerGroup"), topic);
        responder.respond(Command.response(request, ResponseCode.SUCCESS).with("pollingNum", waiting));
    }

    /** Shortens the long poll of a request that a follower forwards, so that it ends before the relay times out. */
    static RequestHandler limitForwardedWait(Leadership leadership, RequestHandler next) {
        return (connection, request, responder) -> {
            boolean tooLong = request.fields().longOr("pollTime", 0) > PullHandler.RELAYED_WAIT_MILLIS
                    && !leadership.current().leading();
            next.handle(
                    connection,
                    tooLong ? request.copy().with("pollTime", PullHandler.RELAYED_WAIT_MILLIS) : request,
                    responder);
        };
    }

    private static PopRequest decode(HeaderFields fields, int maxMessages, long invisibleMillis) {
        String type = fields.get("expType");
        boolean forwarded = fields.get(SendField.FORWARDED_FOR) != null;
        return new PopRequest(
                fields.required("consumerGroup"),
                fields.required("topic"),
                fields.intOr("queueId", ValidatedPop.ANY),
                fields.intOr(PopField.LARGE_BATCH, Math.min(maxMessages, PopService.MAX_MESSAGES)),
                invisibleMillis,
                fields.intOr("initMode", 0) == INIT_MODE_END,
                fields.booleanOr("order", false),
                fields.get("attemptId"),
                type == null || type.isEmpty() ? SubscriptionData.TAG : type,
                fields.get("exp"),
                fields.longOr("pollTime", 0),
                forwarded,
                fields.get(OffsetField.SAVED_BY),
                RequestUser.of(fields, forwarded),
                /* selfContained= */ false);
    }
}
