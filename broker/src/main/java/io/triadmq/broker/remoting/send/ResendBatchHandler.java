package io.triadmq.broker.remoting.send;

import io.triadmq.protocol.command.BadRequestException;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.HeaderFields;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.deadletter.DeadLetterCode;
import io.triadmq.protocol.deadletter.ResendBatch;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Splits a {@link ResendBatch} into single sends, and starts all at once, so that they share log entries. The sends have consecutive
 * sequence numbers. So the log stores them in order, and stores none behind a send that fails. Any other request passes through.
 */
final class ResendBatchHandler implements RequestHandler {
    private final RequestHandler single;

    ResendBatchHandler(RequestHandler single) {
        this.single = single;
    }

    @Override
    public void handle(Connection connection, Command request, Responder responder) {
        if (request.code() != RequestCode.SEND_MESSAGE || !ResendBatch.isIn(request)) {
            single.handle(connection, request, responder);
            return;
        }
        HeaderFields fields = request.fields();
        if (request.isOneWay()
                || fields.get(SendField.PRODUCER_ID) == null
                || !SystemTopic.isRetry(fields.required("topic"))) {
            throw new BadRequestException(
                    "the resend of dead letters needs a retry topic, a producer id and a response");
        }
        long sequence = fields.requiredLong(SendField.SEQUENCE);
        List<CompletableFuture<Command>> answers = new ArrayList<>();
        for (ResendBatch.Letter letter : ResendBatch.decode(request)) {
            CompletableFuture<Command> answer = new CompletableFuture<>();
            single.handle(connection, sendOf(request, letter, sequence++), answer::complete);
            answers.add(answer);
            if (answer.isDone() && answer.resultNow().code() != ResponseCode.SUCCESS) {
                break;
            }
        }
        var _ = CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> responder.respond(responseTo(request, answers)));
    }

    private static Command sendOf(Command request, ResendBatch.Letter letter, long sequence) {
        Command send = request.copy()
                .with(SendField.SEQUENCE, sequence)
                .with("sysFlag", letter.sysFlag())
                .with("bornTimestamp", letter.bornTimestamp())
                .with("flag", letter.flag())
                .with("properties", letter.properties())
                .withBody(letter.body());
        return request.fields().get(DeadLetterCode.LETTER_QUEUE) == null
                ? send
                : send.with(DeadLetterCode.LETTER_OFFSET, letter.offset())
                        .with(DeadLetterCode.LETTER_POSITION, letter.position());
    }

    /** The sender learns the cause of a later failure when it continues at that dead letter. */
    private static Command responseTo(Command request, List<CompletableFuture<Command>> answers) {
        long stored = answers.stream()
                .takeWhile(answer -> answer.resultNow().code() == ResponseCode.SUCCESS)
                .count();
        return stored == 0
                ? answers.getFirst().resultNow()
                : Command.response(request, ResponseCode.SUCCESS).with(DeadLetterCode.STORED, stored);
    }
}
