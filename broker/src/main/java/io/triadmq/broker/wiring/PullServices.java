package io.triadmq.broker.wiring;

import io.triadmq.broker.config.PullConfig;
import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.service.messaging.pull.PullProcessor;
import io.triadmq.broker.service.messaging.pull.PullService;
import io.triadmq.broker.service.messaging.pull.QueueReader;
import io.triadmq.broker.service.messaging.pull.ReadRules;
import io.triadmq.broker.service.messaging.pull.ReadSelection;
import io.triadmq.broker.service.messaging.pull.ReplicaChoice;
import io.triadmq.broker.service.messaging.pull.UnorderedConsumers;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.threads.WorkerPools;
import io.triadmq.protocol.env.Environment;

/**
 * Builds the service that answers pulls.
 */
final class PullServices {
    /** The log's end as of the last {@link #refreshLogEnd}. Cached, because every pull reads it. */
    private volatile long logEnd;

    private final Replica replica;

    final PullService pulls;

    PullServices(
            NodeBase node,
            ServiceLayer.Shared shared,
            ServiceLayer.OtherNodes others,
            ReadServices reading,
            ReadSelection selection,
            OffsetServices offsetServices,
            long coldBytes) {
        Replica replica = node.replica();
        ReplicaState state = node.state();
        PullConfig config = node.config().pulls();
        WorkerPools pools = node.threads().pools();
        Consumers consumers = shared.consumers();
        GroupMembership membership = shared.consumers().membership();

        this.replica = replica;
        ReplicaChoice choice = new ReplicaChoice(
                node.leadership(),
                node.roster()::number,
                () -> ReplicaChoice.inZone(node.identity().zone(), consumers.connectedFollowers(), others::zoneOf),
                () -> logEnd,
                coldBytes,
                replica.wholeLog()::isLocal);

        PullProcessor reads = new PullProcessor(
                new QueueReader(state.index(), replica.reader()),
                aheadBytes(Environment.current().maxHeapBytes()),
                reading.waiters,
                pools.pulls(),
                pools.backlogs(),
                shared.raftRead(),
                node.leadership(),
                choice,
                Environment.current()::nanoTime,
                reading.recorder,
                new ReadRules(
                        node.leadership(),
                        reading.barriers,
                        reading.confirmation,
                        state.offsets()::get,
                        shared.survivor()::isActive),
                pull -> reading.checks.stillAllows(
                        pull.consumerGroup(), pull.topic(), pull.queue().topicId()));

        UnorderedConsumers unordered = new UnorderedConsumers(
                state.groups(),
                state.locks(),
                group -> !consumers.directory().members(group).isEmpty(),
                Environment.current()::nanoTime);
        shared.conditions().watch(unordered::conditions);

        pulls = new PullService(
                state.groups(),
                state.offsets(),
                state.leadership(),
                membership,
                reading.checks,
                selection,
                reads,
                others.onLeader(offsetServices.offsets),
                consumers.groupReads(),
                offsetServices.guard,
                offsetServices.starts,
                shared.limiter(),
                reading.zones.reads,
                unordered::pulled,
                config);
    }

    void refreshLogEnd() {
        logEnd = replica.log().status().endPosition();
    }

    /** The memory for batches that are read ahead: 1/64 of the heap. A heap of 1 GiB or more holds two full windows of a shared scan. */
    private static long aheadBytes(long heapBytes) {
        return Math.max(heapBytes / 64, heapBytes >= 1L << 30 ? 32 << 20 : 0);
    }
}
