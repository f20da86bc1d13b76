package io.triadmq.broker.remoting.consume;

import static io.triadmq.broker.cluster.messaging.forward.RetrySafety.IDEMPOTENT;
import static io.triadmq.broker.remoting.base.Placement.LEADER;
import static io.triadmq.broker.remoting.base.RequestType.change;
import static io.triadmq.broker.remoting.base.RequestType.query;
import static io.triadmq.broker.remoting.base.RequestType.read;
import static io.triadmq.broker.remoting.base.RequestType.traffic;
import static io.triadmq.broker.service.access.Need.Action.GET;
import static io.triadmq.broker.service.access.Need.Action.SUB;
import static io.triadmq.broker.service.access.Need.Action.UPDATE;

import io.triadmq.broker.remoting.access.Rights;
import io.triadmq.broker.remoting.base.Audits;
import io.triadmq.broker.remoting.base.Dispatcher;
import io.triadmq.broker.remoting.base.RequestType;
import io.triadmq.broker.service.access.Requirement;
import io.triadmq.broker.service.access.Resources;
import io.triadmq.broker.service.messaging.group.ClientRegistry;
import io.triadmq.broker.service.messaging.history.FailureNotes;
import io.triadmq.broker.service.messaging.pop.AssignmentService;
import io.triadmq.broker.service.messaging.pop.PopService;
import io.triadmq.broker.state.Leadership;
import io.triadmq.protocol.body.BatchAckRequest;
import io.triadmq.protocol.body.QueryAssignmentRequest;
import io.triadmq.protocol.body.RequestModeRequest;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.transport.RequestHandler;
import java.util.List;

/**
 * Declares the requests of POP consumers, which share queues message by message. All run on the leader, except that any
 * node answers QUERY_ASSIGNMENT while the broker group has no majority ({@code orSurvivor}).
 */
public final class PopHandlers {
    public static final List<RequestType<PopHandlers>> TYPES = List.of(
            query(RequestCode.POP_MESSAGE)
                    .requires(Rights.CONSUME)
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(
                            (it, next) -> it.expiries.countedBefore(it.longPoll(new ClientIdStamper(it.clients, next))),
                            it -> it.pop),
            query(RequestCode.PEEK_MESSAGE)
                    .requires(Rights.CONSUME)
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(PopHandlers::restricted, it -> it.pop::handlePeek),
            query(RequestCode.NOTIFICATION)
                    .requires(Rights.CONSUME)
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(PopHandlers::longPoll, it -> it.pop::handleNotification),
            traffic(RequestCode.ACK_MESSAGE)
                    .requires(Rights.CONSUME)
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(it -> it.ack),
            traffic(RequestCode.BATCH_ACK_MESSAGE)
                    .requires(Rights.ofBody(
                            BatchAckRequest.class,
                            batch -> Rights.each(batch.acks(), ack -> Rights.consume(ack.c(), ack.t()))))
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(it -> it.ack::handleBatch),
            traffic(RequestCode.CHANGE_MESSAGE_INVISIBLETIME)
                    .requires(Rights.CONSUME)
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(it -> it.ack::handleInvisibleTime),
            read(RequestCode.POLLING_INFO)
                    .requires(Rights.consumeOr(GET))
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(it -> it.pop::handlePollingInfo),
            change(Audits.SET_MODE, RequestCode.SET_MESSAGE_REQUEST_MODE)
                    .requires(Rights.ofBody(RequestModeRequest.class, PopHandlers::modeRights)
                            .orClusterUpdate())
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(it -> it.assignment::handleSetMode),
            read(RequestCode.QUERY_ASSIGNMENT)
                    .requires(Rights.ofBody(
                            QueryAssignmentRequest.class, body -> Rights.consume(body.consumerGroup(), body.topic())))
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(
                            (it, next) -> it.on.orSurvivor(it.assignment::handleOnSurvivor, next),
                            it -> it.assignment));

    private final PopService pops;
    private final ClientRegistry clients;
    private final ExpiryReports expiries;
    private final Leadership leadership;
    private final PopHandler pop;
    private final AckHandler ack;
    private final AssignmentHandler assignment;
    private final Dispatcher on;

    public PopHandlers(
            PopService pops,
            FailureNotes failures,
            AssignmentService assignments,
            ClientRegistry clients,
            ExpiryReports expiries,
            Leadership leadership,
            Dispatcher on) {
        this.on = on;
        this.pops = pops;
        this.clients = clients;
        this.expiries = expiries;
        this.leadership = leadership;
        this.pop = new PopHandler(pops);
        this.ack = new AckHandler(pops, failures);
        this.assignment = new AssignmentHandler(assignments);
    }

    private RequestHandler restricted(RequestHandler next) {
        return new ReadRestriction(pops::readRestriction, next);
    }

    private RequestHandler longPoll(RequestHandler next) {
        return restricted(PopHandler.limitForwardedWait(leadership, next));
    }

    private static Requirement modeRights(RequestModeRequest mode) {
        return Resources.group(mode.consumerGroup(), UPDATE).and(Resources.topic(mode.topic(), SUB));
    }
}
