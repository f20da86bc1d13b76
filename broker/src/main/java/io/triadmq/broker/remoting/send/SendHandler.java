package io.triadmq.broker.remoting.send;

import io.triadmq.broker.remoting.base.RecordHosts;
import io.triadmq.broker.remoting.base.RemotingSession;
import io.triadmq.broker.remoting.base.RequestUser;
import io.triadmq.broker.remoting.base.Responses;
import io.triadmq.broker.service.messaging.produce.ProduceRequest;
import io.triadmq.broker.service.messaging.produce.ProduceResult;
import io.triadmq.broker.service.messaging.produce.ProduceService;
import io.triadmq.broker.service.messaging.produce.ResentLetters;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.HeaderFields;
import io.triadmq.protocol.command.OffsetRuns;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.deadletter.DeadLetterCode;
import io.triadmq.protocol.layout.QueueLayout;
import io.triadmq.protocol.message.SysFlag;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import org.jspecify.annotations.Nullable;

/**
 * SEND_MESSAGE, SEND_MESSAGE_V2, SEND_BATCH_MESSAGE and the codes for half messages: stores a message or a batch.
 *
 * <p>RocketMQ's clients get {@code SEND_OK} or an error. The other values of {@code SendStatus} mean "stored, but not
 * everywhere", and this broker has no such result: the leader answers when a majority has the message, its own disk has
 * it, and it is in its queue. After {@code syncFlushTimeout} the send fails, and the message may still be stored. The
 * {@code offsetMsgId} names the node that led at that time, and clients and {@code mqadmin queryMsgById} ask that node,
 * so while it is down a user must search by {@code msgId}.
 *
 * <p>The asynchronous retry of client 4.3.2 reuses the id of the next request, with any server. One of the two sends
 * then never completes, and the other may get a {@code SEND_OK} that is not its own.
 */
final class SendHandler implements RequestHandler {
    private final ProduceService produce;

    /**
     * Caches the last parsed layout, the list of queues over which the producer has hashed its sharding key. TriadMQ's
     * client names it in every keyed send, and it rarely differs.
     */
    private volatile QueueLayout lastLayout = QueueLayout.NONE;

    SendHandler(ProduceService produce) {
        this.produce = produce;
    }

    @Override
    public void handle(Connection connection, Command request, Responder responder) {
        byte[] body = request.body();
        boolean forwarded = request.fields().get(SendField.FORWARDED_FOR) != null;
        ProduceRequest send = new ProduceRequest(
                SendHeaders.decode(request, this::parseLayout),
                body == null ? new byte[0] : body,
                RecordHosts.bornHost(connection, request),
                forwarded ? null : new RemotingSession(connection),
                request.isOneWay() || (forwarded && request.fields().get(SendField.FORWARDED_ONE_WAY) != null),
                RequestUser.of(request.fields(), forwarded),
                letterOf(request.fields()));
        boolean offersBatches = send.header().stamp() != null
                && SysFlag.transaction(send.header().sysFlag()) == SysFlag.TRANSACTION_PREPARED;
        produce.send(send, outcome -> {
            Command response = encode(request, outcome);
            responder.respond(offersBatches ? response.with(TriadCode.TransactionField.BATCHES, "true") : response);
        });
    }

    private static ResentLetters.@Nullable Place letterOf(HeaderFields fields) {
        return fields.get(DeadLetterCode.LETTER_OFFSET) == null
                ? null
                : new ResentLetters.Place(
                        fields.requiredInt(DeadLetterCode.LETTER_QUEUE),
                        fields.requiredLong(DeadLetterCode.LETTER_OFFSET),
                        fields.requiredLong(DeadLetterCode.LETTER_POSITION));
    }

    private QueueLayout parseLayout(String text) {
        QueueLayout layout = lastLayout;
        if (!layout.toString().equals(text)) {
            layout = QueueLayout.parse(text);
            lastLayout = layout;
        }
        return layout;
    }

    /** Only failures go to {@link Responses#of}, because it allocates a function per case. */
    private static Command encode(Command request, Outcome<ProduceResult> outcome) {
        return switch (outcome) {
            case Outcome.Done(ProduceResult.Stored stored) -> encode(request, stored);
            case Outcome.Done(ProduceResult.SequenceGap(long expected)) ->
                Command.response(request, TriadCode.SEQUENCE_GAP, "expected sequence " + expected)
                        .with("expected", expected);
            case Outcome.Done(ProduceResult.Fenced(long epoch)) ->
                Command.response(request, TriadCode.PRODUCER_FENCED, "the producer's epoch is " + epoch)
                        .with("epoch", epoch);
            case Outcome.Refused<?> _, Outcome.NotLeader<?> _, Outcome.Unknown<?> _ -> Responses.of(request, outcome);
        };
    }

    private static Command encode(Command request, ProduceResult.Stored stored) {
        Command response = Command.response(request, ResponseCode.SUCCESS)
                .with("msgId", stored.messageIds())
                .with("queueId", stored.queueId())
                .with("queueOffset", stored.queueOffset())
                .with("transactionId", stored.uniqueKey())
                .with("recallHandle", stored.recallHandle())
                .with("MSG_REGION", "DefaultRegion")
                .with("TRACE_ON", "true");
        if (!stored.waiting().isEmpty()) {
            long[] indexes = stored.waiting().stream().mapToLong(i -> i).toArray();
            response.with(SendField.WAITING, OffsetRuns.format(indexes));
        }
        return stored.duplicate() ? response.with(SendField.DUPLICATE, "true") : response;
    }
}
