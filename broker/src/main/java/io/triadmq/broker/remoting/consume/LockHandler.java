package io.triadmq.broker.remoting.consume;

import io.triadmq.broker.remoting.base.RemotingSession;
import io.triadmq.broker.remoting.base.Responses;
import io.triadmq.broker.service.messaging.offset.LockService;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.ListenerStall;
import io.triadmq.protocol.body.LockBatchRequest;
import io.triadmq.protocol.body.LockBatchResponse;
import io.triadmq.protocol.body.LockBatchResponse.LockEpoch;
import io.triadmq.protocol.body.MessageQueue;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TakeoverField;
import io.triadmq.protocol.command.TriadCode.LockField;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.internal.StallCause;
import io.triadmq.protocol.internal.explain.FailureReport;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import java.util.List;
import java.util.Map;

/**
 * Handles LOCK_BATCH_MQ and UNLOCK_BATCH_MQ on the leader, with which orderly consumers take, renew and release queue
 * locks. TriadMQ's client also reports a stuck listener in the request. It asks for each lock's "epoch", a number that
 * grows with each new holder.
 */
final class LockHandler implements RequestHandler {
    private final LockService locks;

    LockHandler(LockService locks) {
        this.locks = locks;
    }

    @Override
    public void handle(Connection connection, Command request, Responder responder) {
        LockService.Request lock = decode(request);
        boolean withEpochs = request.fields().booleanOr(LockField.WITH_EPOCHS, false);
        FailureReport failure = FailureReport.in(request.fields());
        if (request.fields().get(SendField.FORWARDED_FOR) == null) {
            locks.lockers().lockRequested(new RemotingSession(connection), lock.clientId());
        } else if (lock.clientId().length() <= LockService.MAX_NAME_CHARS) {
            locks.lockers().lockForwarded(lock.clientId(), request.fields().booleanOr(LockField.UNREGISTERED, false));
        }
        locks.stalls()
                .report(
                        lock.group(),
                        lock.clientId(),
                        ListenerStall.decode(request.fields().get(TakeoverField.STALL)),
                        ListenerStall.decodeAll(request.fields().get(TakeoverField.OTHER_STALLS)),
                        StallCause.decode(request.fields().get(StallCause.FIELD)),
                        lock.skipsFinished(),
                        failure == null ? "" : failure.error());
        locks.lock(
                lock,
                outcome ->
                        responder.respond(Responses.of(request, outcome, held -> encode(request, held, withEpochs))));
    }

    void handleUnlock(Connection connection, Command request, Responder responder) {
        locks.unlock(decode(request), outcome -> responder.respond(Responses.of(request, outcome)));
    }

    private static LockService.Request decode(Command request) {
        LockBatchRequest body = BodyCodec.decode(request.body(), LockBatchRequest.class);
        return new LockService.Request(
                body.consumerGroup(),
                body.clientId(),
                body.mqSet(),
                request.fields().longOr(LockField.NUMBER, 0),
                request.fields().booleanOr(TakeoverField.SKIPS_FINISHED, false));
    }

    /** A client that does not ask for epochs gets the same response as from RocketMQ's broker. */
    private static Command encode(Command request, Map<MessageQueue, Long> held, boolean withEpochs) {
        List<LockEpoch> epochs = withEpochs
                ? held.entrySet().stream()
                        .map(lock -> new LockEpoch(lock.getKey(), lock.getValue()))
                        .toList()
                : null;
        return Command.response(request, ResponseCode.SUCCESS)
                .withBody(new LockBatchResponse(held.keySet(), epochs).toJson());
    }
}
