package io.triadmq.broker.remoting.consume;

import io.triadmq.broker.remoting.base.RemotingSession;
import io.triadmq.broker.remoting.base.Responses;
import io.triadmq.broker.service.messaging.offset.OffsetQueries;
import io.triadmq.broker.service.messaging.offset.OffsetService;
import io.triadmq.broker.service.messaging.offset.QueueOffsets;
import io.triadmq.broker.service.messaging.offset.SurvivorOffsets;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.HeaderFields;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TakeoverField;
import io.triadmq.protocol.command.TriadCode.OffsetField;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Handles QUERY_CONSUMER_OFFSET: returns a consumer group's committed offset in one queue. The leader answers it. While
 * the broker group has no majority, a surviving node answers from its own state.
 */
final class QueryOffsetHandler implements RequestHandler {
    private final OffsetService offsets;
    private final OffsetQueries queries;
    private final QueueOffsets queues;
    private final SurvivorOffsets survivor;

    QueryOffsetHandler(OffsetService offsets, OffsetQueries queries, QueueOffsets queues, SurvivorOffsets survivor) {
        this.offsets = offsets;
        this.queries = queries;
        this.queues = queues;
        this.survivor = survivor;
    }

    @Override
    public void handle(Connection connection, Command request, Responder responder) {
        OffsetQueries.Query query = decode(request.fields());
        String epoch = offsets.epochOf(query.topic());
        queries.query(
                query,
                outcome -> responder.respond(Responses.of(request, outcome, saved -> {
                    if (saved.isEmpty() && queries.startsOnRequest(query)) {
                        queues.noOffsetFound(
                                new RemotingSession(connection), query.group(), query.topic(), query.queueId());
                    }
                    return encode(request, saved, epoch);
                })));
    }

    /**
     * Answers from this node's possibly stale state while there is no majority, if the client accepts that. RocketMQ's
     * consumers do, because they expect a slave to answer. They are recognised by leaving {@code setZeroIfNotFound} on.
     * Every version of TriadMQ's client turns that field off, and gets a stale answer only if it asks for one.
     */
    void handleOnSurvivor(Connection connection, Command request, Responder responder) {
        OffsetQueries.Query query = decode(request.fields());
        String epoch = offsets.epochOf(query.topic());
        responder.respond(
                request.fields().booleanOr(OffsetField.ALLOW_STALE, query.zeroIfYoung())
                        ? Responses.of(request, survivor.saved(query), saved -> encode(request, saved, epoch))
                        : Responses.of(request, new Outcome.NotLeader<>(null)));
    }

    private static OffsetQueries.Query decode(HeaderFields fields) {
        return new OffsetQueries.Query(
                fields.required("consumerGroup"),
                fields.required("topic"),
                fields.requiredInt("queueId"),
                fields.booleanOr("setZeroIfNotFound", true),
                fields.get(OffsetField.SAVED_BY));
    }

    /** @param epoch read before the offset, so that it is never newer than the finished offsets */
    private Command encode(Command request, Optional<OffsetQueries.SavedOffset> saved, @Nullable String epoch) {
        Command response = encodeOffset(request, saved);
        return request.fields().booleanOr(TakeoverField.WITH_FINISHED, false)
                ? response.with(TakeoverField.WITH_FINISHED, "true")
                        .with(OffsetField.QUEUE_EPOCH, epoch)
                        .withBody(saved.map(found -> found.finished().encode()).orElse(null))
                : response;
    }

    private Command encodeOffset(Command request, Optional<OffsetQueries.SavedOffset> saved) {
        if (saved.isEmpty()) {
            Command none = Command.response(
                    request, ResponseCode.QUERY_NOT_FOUND, "Not found, maybe this group consumer boot first");
            return offsets.lastLoss() == 0 ? none : none.with(OffsetField.LAST_RESET, offsets.lastLoss());
        }
        Command response = Command.response(request, ResponseCode.SUCCESS)
                .with("offset", saved.get().offset());
        long lastReset = saved.get().lastReset();
        return lastReset == 0 ? response : response.with(OffsetField.LAST_RESET, lastReset);
    }
}
