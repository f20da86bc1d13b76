package io.triadmq.broker.wiring;

import io.triadmq.broker.remoting.deadletter.MemberFrames;
import io.triadmq.broker.service.messaging.consume.ConnectionReads;
import io.triadmq.broker.service.messaging.consume.GroupReads;
import io.triadmq.broker.service.messaging.consume.YoungQueues;
import io.triadmq.broker.service.messaging.deadletter.SkipNotices;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.service.messaging.lane.LaneScans;
import io.triadmq.broker.service.messaging.offset.OffsetBuffer;
import io.triadmq.broker.service.messaging.offset.OffsetQueries;
import io.triadmq.broker.service.messaging.offset.OffsetResetService;
import io.triadmq.broker.service.messaging.offset.OffsetService;
import io.triadmq.broker.service.messaging.offset.QueueOffsets;
import io.triadmq.broker.service.messaging.offset.RetryChanges;
import io.triadmq.broker.service.messaging.offset.SurvivorOffsets;
import io.triadmq.broker.service.messaging.offset.WaitingRetries;
import io.triadmq.broker.service.messaging.offset.WorkResets;
import io.triadmq.broker.service.messaging.rollout.PassedOverService;
import io.triadmq.broker.service.messaging.rollout.StartSaver;
import io.triadmq.broker.service.messaging.rollout.SubscriptionRemoval;
import io.triadmq.broker.service.messaging.stale.CommonForks;
import io.triadmq.broker.service.messaging.stale.StaleOffsetGuard;
import io.triadmq.broker.service.messaging.start.StartChooser;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.threads.WorkerPools;

/**
 * Builds the services that commit, query and reset consumer offsets.
 */
final class OffsetServices {
    final OffsetBuffer offsetBuffer;
    final OffsetService offsets;
    final OffsetQueries offsetQueries;
    final QueueOffsets queueOffsets;
    final SurvivorOffsets survivorOffsets;
    final OffsetResetService resets;
    final WorkResets workResets;
    final PassedOverService passedOver;
    final SubscriptionRemoval removal;
    final StartSaver startSaver;
    final StartChooser starts;
    final CommonForks commonForks;
    final StaleOffsetGuard guard;

    OffsetServices(
            NodeBase node,
            ServiceLayer.Shared shared,
            ServiceLayer.OtherNodes others,
            RolloutServices rollouts,
            LaneScans lanes,
            YoungQueues young) {
        Replica replica = node.replica();
        ReplicaState state = node.state();
        WorkerPools pools = node.threads().pools();
        GroupMembership membership = shared.consumers().membership();
        GroupDirectory directory = shared.consumers().directory();
        GroupReads groupReads = shared.consumers().groupReads();
        ConnectionReads connectionReads = shared.consumers().connectionReads();
        CommandProposer proposer = shared.proposer();
        starts = new StartChooser(
                state.index(),
                state.offsets(),
                replica.readHistories(),
                state.leadership(),
                directory,
                young,
                rollouts.starts,
                rollouts.recorded,
                connectionReads,
                proposer);

        offsetBuffer = new OffsetBuffer(
                replica.proposals(),
                state.offsets(),
                queue -> state.index().range(queue).next(),
                others.offsetCourier());
        commonForks = new CommonForks(
                replica.log()::takeovers,
                state.settings(),
                state.terms(),
                state.topics(),
                state.index(),
                state.offsets(),
                state.losses(),
                state.leadership(),
                proposer,
                pools.queries()::tryExecute);
        guard = new StaleOffsetGuard(
                state.groups(),
                state.index(),
                state.offsets(),
                state.losses(),
                commonForks,
                state.epochs(),
                state.leadership(),
                directory,
                membership::hasHeartbeat,
                young,
                starts,
                groupReads,
                connectionReads,
                proposer,
                others::mayHoldReplacedTopic);
        offsets = new OffsetService(
                state.topics(),
                state.groups(),
                state.index(),
                state.offsets(),
                state.losses(),
                offsetBuffer,
                replica.stateBudget(),
                proposer,
                guard,
                groupReads,
                connectionReads);
        queueOffsets = new QueueOffsets(state.topics(), state.index(), starts, guard, connectionReads);
        offsetQueries = new OffsetQueries(
                state.topics(),
                state.offsets(),
                state.locks(),
                offsetBuffer,
                replica.stateBudget(),
                proposer,
                guard,
                starts,
                shared.raftRead(),
                pools.clients());
        survivorOffsets = new SurvivorOffsets(offsetQueries, starts, queueOffsets);
        resets = new OffsetResetService(
                state.topics(),
                state.groups().lanes(),
                state.index(),
                state.offsets(),
                rollouts.recorded,
                state.shared(),
                membership,
                directory,
                offsetBuffer,
                proposer.outcomes(),
                rollouts.tracker::offsetsReset);
        WaitingRetries retries = new WaitingRetries(
                state.topics(), state.index(), state.offsets(), state.shared(), state.timers(), replica.lookup());
        RetryChanges retryChanges = new RetryChanges(
                retries, shared.topicMaker(), directory, state.featureLevel(), proposer, pools.queries()::tryExecute);
        workResets = new WorkResets(
                state.topics(),
                state.groups().lanes(),
                lanes,
                state.index(),
                state.offsets(),
                rollouts.recorded,
                state.shared(),
                resets,
                retries,
                retryChanges,
                new SkipNotices(
                        directory,
                        new MemberFrames(
                                shared.consumers().clients(), node.identity().group())));
        passedOver = new PassedOverService(rollouts.tracker, membership, resets);
        startSaver = new StartSaver(
                rollouts.tracker,
                state.topics(),
                state.offsets(),
                starts,
                young,
                replica.stateBudget(),
                offsetBuffer,
                pools.queries()::tryExecute);
        removal = new SubscriptionRemoval(
                state.topics(), directory, membership, offsetBuffer, retryChanges, rollouts.tracker, proposer);
    }
}
