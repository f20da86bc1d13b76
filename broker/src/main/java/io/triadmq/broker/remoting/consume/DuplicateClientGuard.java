package io.triadmq.broker.remoting.consume;

import io.triadmq.broker.remoting.base.RemotingSession;
import io.triadmq.broker.service.messaging.offset.DuplicateClientIds;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.LockBatchRequest;
import io.triadmq.protocol.body.LockBatchResponse;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode.LockField;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import java.util.Set;

/**
 * Keeps two consumers with the same client id from both holding a queue's lock. RocketMQ's older clients can get equal
 * ids in containers. {@link DuplicateClientIds} chooses one connection, and this guard answers the other's
 * LOCK_BATCH_MQ and UNLOCK_BATCH_MQ with "no queues".
 *
 * <p>The second consumer gets locks when the first one's connection closes or has been silent for 45 s. A consumer that
 * reconnects while its old connection still looks open waits in the same way. Equal ids in different consumer groups do
 * no harm. Behind RocketMQ's proxy, the broker cannot tell consumers with one id apart.
 */
final class DuplicateClientGuard implements RequestHandler {
    private final DuplicateClientIds duplicates;
    private final RequestHandler next;

    DuplicateClientGuard(DuplicateClientIds duplicates, RequestHandler next) {
        this.duplicates = duplicates;
        this.next = next;
    }

    @Override
    public void handle(Connection connection, Command request, Responder responder) {
        // A follower has checked what it forwards. TriadMQ's client numbers its requests, and its ids are random.
        if (request.fields().get(SendField.FORWARDED_FOR) != null
                || request.fields().get(LockField.NUMBER) != null) {
            next.handle(connection, request, responder);
            return;
        }
        LockBatchRequest body = BodyCodec.decode(request.body(), LockBatchRequest.class);
        boolean locks = request.code() == RequestCode.LOCK_BATCH_MQ;
        if (duplicates.admits(new RemotingSession(connection), body.consumerGroup(), body.clientId(), locks)) {
            next.handle(connection, request, responder);
        } else {
            responder.respond(Command.response(request, ResponseCode.SUCCESS)
                    .withBody(locks ? new LockBatchResponse(Set.of(), null).toJson() : null));
        }
    }
}
