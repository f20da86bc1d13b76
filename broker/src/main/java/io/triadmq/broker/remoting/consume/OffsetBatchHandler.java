package io.triadmq.broker.remoting.consume;

import io.triadmq.broker.remoting.access.Rights;
import io.triadmq.broker.service.messaging.offset.OffsetService;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.command.BadRequestException;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TakeoverField;
import io.triadmq.protocol.command.TriadCode.OffsetField;
import io.triadmq.protocol.internal.OffsetCommits;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Handles UPDATE_CONSUMER_OFFSETS on the leader. Each commit runs as a single UPDATE_CONSUMER_OFFSET, so it has the same
 * rights and fencing, and its own result. The commits share a log entry.
 */
final class OffsetBatchHandler implements RequestHandler {
    private final OffsetService offsets;
    private final RequestHandler single;

    OffsetBatchHandler(OffsetService offsets) {
        this.offsets = offsets;
        this.single = new UpdateOffsetHandler(offsets);
    }

    static Rights forEachCommit(Rights rights) {
        return (request, cluster) -> Rights.each(split(request), commit -> rights.of(commit, cluster));
    }

    private static List<Command> split(Command request) {
        List<OffsetCommits.Commit> commits =
                BodyCodec.decode(request.body(), OffsetCommits.class).commits();
        if (commits.isEmpty() || commits.size() > OffsetCommits.MAX_COMMITS) {
            throw new BadRequestException(
                    "a batch needs 1 to " + OffsetCommits.MAX_COMMITS + " commits, got " + commits.size());
        }
        String group = request.fields().required("consumerGroup");
        String member = request.fields().get(OffsetField.SAVED_BY);
        try {
            return commits.stream()
                    .map(commit -> commit.toRequest(group).with(OffsetField.SAVED_BY, member))
                    .toList();
        } catch (IllegalArgumentException e) {
            throw new BadRequestException("invalid finished offsets: " + e.getMessage(), e);
        }
    }

    @Override
    public void handle(Connection connection, Command request, Responder responder) {
        List<Command> commits = split(request);
        Command[] responses = new Command[commits.size()];
        AtomicInteger unanswered = new AtomicInteger(commits.size());
        offsets.inOneEntry(() -> {
            for (int i = 0; i < commits.size(); i++) {
                int index = i;
                single.handle(connection, commits.get(i), response -> {
                    responses[index] = response;
                    if (unanswered.decrementAndGet() == 0) {
                        responder.respond(merge(request, responses));
                    }
                });
            }
        });
    }

    private static Command merge(Command request, Command[] responses) {
        Command merged = Command.response(request, ResponseCode.SUCCESS);
        StringJoiner codes = new StringJoiner(",");
        for (Command response : responses) {
            codes.add(Integer.toString(response.code()));
            merged.with(TakeoverField.WITH_FINISHED, response.fields().get(TakeoverField.WITH_FINISHED));
        }
        return merged.with(OffsetCommits.CODES_FIELD, codes.toString());
    }
}
