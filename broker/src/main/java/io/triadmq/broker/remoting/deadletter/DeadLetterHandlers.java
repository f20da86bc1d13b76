package io.triadmq.broker.remoting.deadletter;

import static io.triadmq.broker.cluster.messaging.forward.RetrySafety.IDEMPOTENT;
import static io.triadmq.broker.cluster.messaging.forward.RetrySafety.UNSAFE_WHEN_LATE;
import static io.triadmq.broker.remoting.base.Placement.LEADER;
import static io.triadmq.broker.remoting.base.Placement.LEADER_LINEARIZABLE;
import static io.triadmq.broker.remoting.base.RequestType.change;
import static io.triadmq.broker.remoting.base.RequestType.query;
import static io.triadmq.broker.service.access.Need.Action.GET;
import static io.triadmq.broker.service.access.Need.Action.PUB;
import static io.triadmq.broker.service.access.Need.Action.UPDATE;

import io.triadmq.broker.remoting.access.Rights;
import io.triadmq.broker.remoting.base.JsonLists;
import io.triadmq.broker.remoting.base.RequestType;
import io.triadmq.broker.remoting.base.Responses;
import io.triadmq.broker.service.access.Requirement;
import io.triadmq.broker.service.access.Resources;
import io.triadmq.broker.service.messaging.deadletter.DeadLetterTracker;
import io.triadmq.broker.service.messaging.deadletter.SkipService;
import io.triadmq.broker.service.messaging.offset.StalledListeners;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.protocol.audit.Audit;
import io.triadmq.protocol.audit.AuditRecord;
import io.triadmq.protocol.command.BadRequestException;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.HeaderFields;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.deadletter.DeadLetterCode;
import io.triadmq.protocol.deadletter.DeadLetterState;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.Responder;
import java.util.List;

/**
 * The requests that list and skip blocking messages, and that read and change the states of dead letters.
 *
 * <p>A blocking message is one that an orderly consumer cannot get past. A skip moves it to the dead letters. A dead
 * letter is open, resent or discarded.
 */
public final class DeadLetterHandlers {
    /** A skip is audited, because it breaks the order of a key on purpose. */
    private static final Audit SKIP =
            Audit.of(AuditRecord.MESSAGING, "message.skip", Audit.named("Group", "group", "Topic", "topic"));

    private static final Audit DISCARD = Audit.of(
                    AuditRecord.MESSAGING, "dead-letter.discard", request -> List.of("Group:" + groupOf(request)))
            .when(request -> !marksResent(request));

    /** The mark closes a dead letter even if no send came before it, so the audit record of the send is not enough. */
    private static final Audit MARK_RESENT = Audit.of(
                    AuditRecord.MESSAGING, "dead-letter.mark-resent", DISCARD.objects())
            .when(DeadLetterHandlers::marksResent);

    public static final List<RequestType<DeadLetterHandlers>> TYPES = List.of(
            change(SKIP, DeadLetterCode.SKIP_MESSAGE)
                    .requires(Rights.group("group", UPDATE).and(Rights.topic("topic", UPDATE)))
                    .retry(UNSAFE_WHEN_LATE)
                    .runs(LEADER_LINEARIZABLE)
                    .handledBy(it -> it::skip),
            query(DeadLetterCode.LIST_BLOCKING_MESSAGES)
                    .requires(Rights.group("group", GET))
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(it -> it::listBlocking),
            query(DeadLetterCode.GET_DEAD_LETTER_STATES)
                    .requires(Rights.READ_TOPIC)
                    .retry(IDEMPOTENT)
                    .runs(LEADER_LINEARIZABLE)
                    .handledBy(it -> it::states),
            change(List.of(DISCARD, MARK_RESENT), DeadLetterCode.MARK_DEAD_LETTERS)
                    .requires((Rights) DeadLetterHandlers::markRights)
                    .retry(UNSAFE_WHEN_LATE)
                    .runs(LEADER)
                    .handledBy(it -> it::mark));

    private final SkipService skips;
    private final StalledListeners stalls;
    private final DeadLetterTracker tracker;
    private final FeatureLevel level;

    public DeadLetterHandlers(
            SkipService skips, StalledListeners stalls, DeadLetterTracker tracker, FeatureLevel level) {
        this.level = level;
        this.skips = skips;
        this.stalls = stalls;
        this.tracker = tracker;
    }

    /** A user who may resend a dead letter may record that. To discard one is an operator's decision. */
    private static Requirement markRights(Command request, String cluster) {
        return marksResent(request)
                ? Resources.topic(SystemTopic.retryTopic(groupOf(request)), PUB)
                : Resources.topic(request.fields().required("topic"), UPDATE);
    }

    private static String groupOf(Command request) {
        String topic = request.fields().required("topic");
        return SystemTopic.isDeadLetter(topic) ? topic.substring(SystemTopic.DLQ_PREFIX.length()) : topic;
    }

    private static boolean marksResent(Command request) {
        return DeadLetterState.RESENT.name().equals(request.fields().get("state"));
    }

    private void skip(Connection connection, Command request, Responder responder) {
        HeaderFields fields = request.fields();
        skips.skip(
                fields.required("group"),
                fields.required("topic"),
                fields.requiredInt("queueId"),
                fields.requiredLong("queueOffset"),
                outcome -> responder.respond(Responses.of(
                        request, outcome, result -> success(request).withBody(result.toJson()))));
    }

    private void listBlocking(Connection connection, Command request, Responder responder) {
        responder.respond(success(request)
                .withBody(JsonLists.of(stalls.blockingMessages(request.fields().required("group")))));
    }

    private void states(Connection connection, Command request, Responder responder) {
        HeaderFields fields = request.fields();
        responder.respond(Responses.of(
                request,
                tracker.states(fields.required("topic"), fields.requiredInt("queueId")),
                states -> success(request)
                        .with(DeadLetterCode.TRACKED, "true")
                        .with(DeadLetterCode.TAKES_BATCHES, Boolean.toString(level.allows(Feature.CONDITIONAL_RESENDS)))
                        .withBody(states.toJson())));
    }

    private void mark(Connection connection, Command request, Responder responder) {
        HeaderFields fields = request.fields();
        String state = fields.required("state");
        if (!marksResent(request) && !state.equals(DeadLetterState.DISCARDED.name())) {
            throw new BadRequestException("state is RESENT or DISCARDED, got '" + state + "'");
        }
        tracker.mark(
                fields.required("topic"),
                fields.requiredInt("queueId"),
                fields.requiredLong("beginOffset"),
                fields.requiredLong("endOffset"),
                DeadLetterState.valueOf(state),
                outcome -> responder.respond(Responses.of(request, outcome)));
    }

    private static Command success(Command request) {
        return Command.response(request, ResponseCode.SUCCESS);
    }
}
