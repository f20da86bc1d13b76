package io.triadmq.broker.remoting.consume;

import static io.triadmq.broker.cluster.messaging.forward.RetrySafety.IDEMPOTENT;
import static io.triadmq.broker.cluster.messaging.forward.RetrySafety.UNSAFE_WHEN_LATE;
import static io.triadmq.broker.remoting.base.Placement.LEADER;
import static io.triadmq.broker.remoting.base.Placement.LEADER_LINEARIZABLE;
import static io.triadmq.broker.remoting.base.Placement.LEADER_QUERY_POOL;
import static io.triadmq.broker.remoting.base.RequestType.change;
import static io.triadmq.broker.remoting.base.RequestType.query;
import static io.triadmq.broker.remoting.base.RequestType.read;
import static io.triadmq.broker.remoting.base.RequestType.traffic;
import static io.triadmq.broker.service.access.Need.Action.GET;
import static io.triadmq.broker.service.access.Need.Action.SUB;
import static io.triadmq.broker.service.access.Need.Action.UPDATE;

import io.triadmq.broker.cluster.messaging.forward.RetrySafety;
import io.triadmq.broker.remoting.access.Rights;
import io.triadmq.broker.remoting.base.Audits;
import io.triadmq.broker.remoting.base.Dispatcher;
import io.triadmq.broker.remoting.base.RequestType;
import io.triadmq.broker.service.access.Requirement;
import io.triadmq.broker.service.access.Resources;
import io.triadmq.broker.service.messaging.group.ClientRegistry;
import io.triadmq.broker.service.messaging.offset.LockService;
import io.triadmq.broker.service.messaging.offset.OffsetQueries;
import io.triadmq.broker.service.messaging.offset.OffsetService;
import io.triadmq.broker.service.messaging.offset.QueueOffsets;
import io.triadmq.broker.service.messaging.offset.SurvivorOffsets;
import io.triadmq.broker.service.messaging.offset.WorkResets;
import io.triadmq.protocol.body.LockBatchRequest;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.transport.RequestHandler;
import java.util.List;

/**
 * The requests about consumer offsets, queue offsets and queue locks.
 *
 * <p>{@code orSurvivor} lets a node answer from its own state while its broker group has no majority.
 */
public final class OffsetHandlers {
    public static final List<RequestType<OffsetHandlers>> TYPES = List.of(
            query(RequestCode.QUERY_CONSUMER_OFFSET)
                    .requires(Rights.consumeOr(GET))
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(
                            (it, next) ->
                                    new ClientIdStamper(it.clients, it.on.orSurvivor(it.saved::handleOnSurvivor, next)),
                            it -> it.saved),
            change(
                            Audits.offsets("offset.set", "consumerGroup").when(UpdateOffsetHandler::isFromTool),
                            RequestCode.UPDATE_CONSUMER_OFFSET)
                    .requires(Rights.consumeOr(UPDATE))
                    .retry(RetrySafety.OFFSET_UPDATE)
                    .runs(LEADER)
                    .handledBy(
                            (it, next) -> new ClientIdStamper(it.clients, next),
                            it -> new UpdateOffsetHandler(it.offsets)),
            traffic(TriadCode.UPDATE_CONSUMER_OFFSETS)
                    .requires(OffsetBatchHandler.forEachCommit(Rights.consumeOr(UPDATE)))
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(
                            (it, next) -> new ClientIdStamper(it.clients, next),
                            it -> new OffsetBatchHandler(it.offsets)),
            change(Audits.offsets("offset.reset", "group"), RequestCode.INVOKE_BROKER_TO_RESET_OFFSET)
                    .requires(Rights.groupAndTopic("group", UPDATE))
                    .retry(UNSAFE_WHEN_LATE)
                    .runs(LEADER_LINEARIZABLE)
                    .handledBy(it -> it.resets),
            change(Audits.offsets("offset.reset", "group"), TriadCode.SKIP_TO_TIME)
                    .requires(Rights.groupAndTopic("group", UPDATE))
                    .retry(UNSAFE_WHEN_LATE)
                    .runs(LEADER_LINEARIZABLE)
                    .handledBy(it -> it.resets::handleSkip),
            query(TriadCode.PLAN_RESET)
                    .requires(Rights.groupAndTopic("group", GET))
                    .retry(IDEMPOTENT)
                    .runs(LEADER_LINEARIZABLE)
                    .handledBy(it -> it.resets::handlePlan),
            change(Audits.offsets("offset.clone", "destGroup"), RequestCode.CLONE_GROUP_OFFSET)
                    .requires(Rights.groupAndTopic("destGroup", UPDATE)
                            .and(Rights.group("srcGroup", GET))
                            .orClusterUpdate())
                    .retry(IDEMPOTENT)
                    .runs(LEADER_LINEARIZABLE)
                    .handledBy(it -> it.resets::handleClone),
            query(RequestCode.GET_MAX_OFFSET)
                    .requires(Rights.READ_TOPIC)
                    .retry(IDEMPOTENT)
                    .runs(LEADER_LINEARIZABLE)
                    .handledBy(it -> it.queues::handleMax),
            read(RequestCode.GET_MIN_OFFSET)
                    .requires(Rights.READ_TOPIC)
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(
                            (it, next) -> it.on.orSurvivor(it.queues::handleMinOnSurvivor, next),
                            it -> it.queues::handleMin),
            query(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP)
                    .requires(Rights.READ_TOPIC)
                    .retry(IDEMPOTENT)
                    .runs(LEADER_LINEARIZABLE)
                    .handledBy(
                            (it, next) -> it.on.orSurvivor(it.queues::handleSearchOnSurvivor, next),
                            it -> it.queues::handleSearch),
            read(RequestCode.GET_EARLIEST_MSG_STORETIME)
                    .requires(Rights.READ_TOPIC)
                    .retry(IDEMPOTENT)
                    .runs(LEADER_QUERY_POOL)
                    .handledBy(it -> it.queues::handleEarliestTime),
            traffic(RequestCode.LOCK_BATCH_MQ)
                    .requires(Rights.ofBody(LockBatchRequest.class, OffsetHandlers::lockRights))
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(
                            (it, next) -> it.guarded(new UnregisteredLockerStamper(it.clients, next)),
                            it -> new LockHandler(it.locks)),
            traffic(RequestCode.UNLOCK_BATCH_MQ)
                    .requires(Rights.ofBody(LockBatchRequest.class, OffsetHandlers::lockRights))
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(OffsetHandlers::guarded, it -> new LockHandler(it.locks)::handleUnlock));

    private final OffsetService offsets;
    private final LockService locks;
    private final ClientRegistry clients;
    private final Dispatcher on;
    private final QueryOffsetHandler saved;
    private final QueueOffsetHandler queues;
    private final ResetOffsetHandler resets;

    public OffsetHandlers(
            OffsetService offsets,
            OffsetQueries queries,
            QueueOffsets queues,
            SurvivorOffsets survivor,
            WorkResets resets,
            LockService locks,
            ClientRegistry clients,
            String brokerName,
            Dispatcher on) {
        this.on = on;
        this.saved = new QueryOffsetHandler(offsets, queries, queues, survivor);
        this.offsets = offsets;
        this.locks = locks;
        this.clients = clients;
        this.queues = new QueueOffsetHandler(queues, survivor);
        this.resets = new ResetOffsetHandler(resets, brokerName);
    }

    private RequestHandler guarded(RequestHandler next) {
        return new DuplicateClientGuard(locks.duplicates(), next);
    }

    private static Requirement lockRights(LockBatchRequest locks) {
        return Resources.group(locks.consumerGroup(), SUB)
                .and(Rights.each(List.copyOf(locks.mqSet()), queue -> Resources.topic(queue.topic(), SUB)));
    }
}
