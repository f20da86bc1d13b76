package io.triadmq.broker.wiring;

import io.triadmq.broker.service.catalog.layout.BarrierConfirmation;
import io.triadmq.broker.service.catalog.layout.BarrierGate;
import io.triadmq.broker.service.catalog.topic.GroupMaker;
import io.triadmq.broker.service.messaging.consume.GroupReads;
import io.triadmq.broker.service.messaging.filter.PropertyFilters;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.service.messaging.history.ReadNotes;
import io.triadmq.broker.service.messaging.lane.LaneScans;
import io.triadmq.broker.service.messaging.offset.ConsumerConditions;
import io.triadmq.broker.service.messaging.offset.CrashLoops;
import io.triadmq.broker.service.messaging.offset.DuplicateClientIds;
import io.triadmq.broker.service.messaging.offset.GroupProgress;
import io.triadmq.broker.service.messaging.pull.ConsumeChecks;
import io.triadmq.broker.service.messaging.pull.LoggedFirstRead;
import io.triadmq.broker.service.messaging.pull.PullRecorder;
import io.triadmq.broker.service.messaging.pull.PullWaiters;
import io.triadmq.broker.service.messaging.pull.ReadConfirmation;
import io.triadmq.broker.service.messaging.start.SubscriptionStarts;
import io.triadmq.broker.service.upkeep.condition.NodeConditions;
import io.triadmq.broker.service.upkeep.condition.UnreadableQueues;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.threads.WorkerPools;
import io.triadmq.protocol.env.Environment;

/**
 * Builds the parts that pulls and pops share: long polls, layout barriers, and the checks of a consumer group.
 *
 * <p>A layout barrier makes orderly consumers finish the messages from before a change of a topic's queues first.
 */
final class ReadServices {
    /** Long polls that may wait on one node. Each costs a few hundred bytes. */
    private static final int MAX_WAITING_PULLS = 100_000;

    final PullWaiters waiters;
    final BarrierGate barriers;
    final ReadConfirmation confirmation;
    final ReadNotes notes;
    final ZoneServices zones;
    final GroupProgress progress;
    final LaneScans lanes;
    final PullRecorder recorder;
    final GroupMaker groups;
    final ConsumeChecks checks;

    ReadServices(
            NodeBase node,
            ServiceLayer.Shared shared,
            RolloutServices rollouts,
            LaneScans lanes,
            PropertyFilters filters,
            DuplicateClientIds duplicates) {
        NodeConditions conditions = shared.conditions();
        Replica replica = node.replica();
        ReplicaState state = node.state();
        WorkerPools pools = node.threads().pools();
        GroupMembership membership = shared.consumers().membership();
        GroupDirectory directory = shared.consumers().directory();
        SubscriptionStarts starts = rollouts.starts;

        waiters = new PullWaiters(state.index(), pools.pulls(), Environment.current()::nanoTime, MAX_WAITING_PULLS);
        GroupReads groupReads = shared.consumers().groupReads();
        CrashLoops crashLoops = new CrashLoops(
                state.topics(), state.offsets(), membership, groupReads.waits(), Environment.current()::nanoTime);
        conditions.watch(crashLoops::conditions);
        notes = new ReadNotes(
                state.topics(),
                state.offsets(),
                state.leadership(),
                membership,
                directory,
                shared.proposer(),
                Environment.current()::nanoTime);
        zones = new ZoneServices(node, shared, notes, waiters);
        recorder = new PullRecorder(shared.traffic(), notes, groupReads, crashLoops);
        LoggedFirstRead firstRead = new LoggedFirstRead(
                state.offsets(), replica.readHistories(), state.leadership(), notes, shared.survivor()::isActive);
        BarrierConfirmation atBarriers = new BarrierConfirmation(
                state.offsets(),
                state.locks(),
                state.leadership(),
                shared.layouts().store(),
                directory,
                notes,
                shared.raftRead(),
                shared.survivor()::isActive);
        confirmation = ReadConfirmation.both(firstRead, atBarriers);
        barriers = new BarrierGate(
                state.topics(),
                state.groups(),
                state.index(),
                state.offsets(),
                state.locks(),
                state.leadership(),
                shared.layouts().store(),
                directory,
                groupReads,
                Environment.current()::nanoTime);

        this.lanes = lanes;
        progress = new GroupProgress(
                state.topics(),
                state.groups(),
                state.index(),
                state.offsets(),
                state.shared(),
                starts,
                rollouts.recorded,
                directory,
                groupReads,
                lanes,
                node.identity().group());
        ConsumerConditions problems = new ConsumerConditions(
                state.topics(),
                state.groups(),
                state.index(),
                new UnreadableQueues(state.index(), state.offsets(), state.shared()),
                state.leadership(),
                directory,
                progress,
                filters,
                node.live(),
                groupReads.waits(),
                Environment.current()::nanoTime);
        conditions.watch(problems::current);
        conditions.watch(duplicates::look);
        groups = new GroupMaker(
                state.groups(), node.leadership(), replica.proposals(), shared.topicMaker(), node.live()::topics);
        checks = new ConsumeChecks(
                state.topics(),
                state.groups(),
                state.index(),
                node.live(),
                groups::createIfAbsent,
                problems::groupIsMissing);
    }
}
