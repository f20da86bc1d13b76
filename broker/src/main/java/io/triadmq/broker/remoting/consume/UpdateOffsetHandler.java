package io.triadmq.broker.remoting.consume;

import io.triadmq.broker.remoting.base.RemotingSession;
import io.triadmq.broker.remoting.base.Responses;
import io.triadmq.broker.service.messaging.offset.OffsetService;
import io.triadmq.broker.service.messaging.offset.OffsetUpdate;
import io.triadmq.broker.store.entry.ConsumerCommand.SaveOffsets;
import io.triadmq.protocol.body.FinishedOffsets;
import io.triadmq.protocol.command.BadRequestException;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.HeaderFields;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TakeoverField;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.command.TriadCode.OffsetField;
import io.triadmq.protocol.internal.OffsetCommits;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import java.util.List;
import java.util.Objects;

/** UPDATE_CONSUMER_OFFSET, on the leader. One-way requests are batched; a two-way request is answered after the commit. */
final class UpdateOffsetHandler implements RequestHandler {
    /**
     * Each identifies a consumer. TriadMQ's client sends them, and {@link ClientIdStamper} adds the first for
     * RocketMQ's clients.
     */
    private static final List<String> CONSUMER_FIELDS =
            List.of(OffsetField.SAVED_BY, OffsetField.LAST_RESET, OffsetField.SOUGHT, OffsetField.LOCK_EPOCH);

    private final OffsetService offsets;

    UpdateOffsetHandler(OffsetService offsets) {
        this.offsets = offsets;
    }

    @Override
    public void handle(Connection connection, Command request, Responder responder) {
        OffsetUpdate update = decode(request);
        if (request.isOneWay()) {
            offsets.saveLater(update);
        } else if (offsets.isOfEarlierTopic(update, request.fields().get(OffsetField.QUEUE_EPOCH))) {
            // The offset belongs to a deleted topic of this name, so ignore it. The next pull corrects the consumer.
            responder.respond(Command.response(request, ResponseCode.SUCCESS));
        } else if (request.fields().booleanOr(TakeoverField.WITH_FINISHED, false)
                && update.kind() == OffsetUpdate.Kind.PROGRESS) {
            offsets.saveProgress(
                    update,
                    finished(update, request),
                    outcome -> responder.respond(Responses.of(
                            request,
                            outcome,
                            result -> encode(request, result).with(TakeoverField.WITH_FINISHED, "true"))));
        } else {
            offsets.save(
                    offsets.classify(new RemotingSession(connection), update),
                    outcome -> responder.respond(Responses.of(request, outcome, result -> encode(request, result))));
        }
    }

    /** Whether the update sets an offset from outside the consumer group. Call after {@link ClientIdStamper}. */
    static boolean isFromTool(Command request) {
        OffsetUpdate.Kind kind = kindOf(request.fields());
        return !request.isOneWay() && (kind == OffsetUpdate.Kind.RESET || kind == OffsetUpdate.Kind.ANONYMOUS);
    }

    private static FinishedOffsets finished(OffsetUpdate update, Command request) {
        try {
            return FinishedOffsets.decode(update.offset(), request.body());
        } catch (IllegalArgumentException e) {
            throw new BadRequestException("invalid finished offsets: " + e.getMessage());
        }
    }

    private static OffsetUpdate decode(Command request) {
        HeaderFields fields = request.fields();
        String group = fields.required("consumerGroup");
        long offset = fields.requiredLong("commitOffset");
        return new OffsetUpdate(
                group,
                fields.required("topic"),
                fields.requiredInt("queueId"),
                offset,
                request.isOneWay() ? progressKind(fields) : kindOf(fields),
                Objects.requireNonNullElse(fields.get(OffsetField.SAVED_BY), ""),
                fields.longOr(OffsetField.LOCK_EPOCH, 0),
                fields.longOr(OffsetField.LAST_RESET, SaveOffsets.Offset.NOT_SAID));
    }

    private static OffsetUpdate.Kind kindOf(HeaderFields fields) {
        if (fields.booleanOr(OffsetField.RESET, false)) {
            return OffsetUpdate.Kind.RESET;
        }
        if (CONSUMER_FIELDS.stream().allMatch(field -> fields.get(field) == null)) {
            return OffsetUpdate.Kind.ANONYMOUS;
        }
        return fields.booleanOr(OffsetField.SOUGHT, false) ? OffsetUpdate.Kind.SEEK : progressKind(fields);
    }

    private static OffsetUpdate.Kind progressKind(HeaderFields fields) {
        return fields.get(OffsetField.LAST_RESET) == null
                ? OffsetUpdate.Kind.UNTRACKED_PROGRESS
                : OffsetUpdate.Kind.PROGRESS;
    }

    private static Command encode(Command request, OffsetService.SaveResult result) {
        if (result == OffsetService.SaveResult.SAVED) {
            boolean fromTriadClient = request.fields().get(OffsetField.LAST_RESET) != null;
            return Command.response(request, ResponseCode.SUCCESS)
                    .with(OffsetCommits.SUPPORTED_FIELD, fromTriadClient ? "true" : null);
        }
        boolean knowsLockLost = request.fields().get(OffsetField.LOCK_EPOCH) != null;
        return Command.response(
                request,
                knowsLockLost ? TriadCode.LOCK_LOST : ResponseCode.SYSTEM_ERROR,
                "not saved: another member of the consumer group now holds the queue lock");
    }
}
