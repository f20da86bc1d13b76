package io.triadmq.broker.service.messaging.pop;

import io.triadmq.broker.service.messaging.consume.YoungQueues;
import io.triadmq.broker.service.messaging.pull.OrderBarriers;
import io.triadmq.broker.service.messaging.stats.TrafficMeter;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.testing.TestConsumers;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/** The classes that lease the messages of one replica, without barriers. */
final class TestPops {
    final LeaseProposer leases;
    final RetryQueues retries;
    final LeaseChooser chooser;
    private final ReplicaState state;
    private final DueLeases dueLeases;
    private final MessagePeeker peeker;

    TestPops(Replica replica, YoungQueues young, DeadLetters deadLetters, Executor pool) {
        state = replica.state();
        PopStarts popStarts =
                new PopStarts(state.index(), state.offsets(), state.shared(), young, TestConsumers.recorded(replica));
        leases = new LeaseProposer(replica.proposals(), pool);
        dueLeases = new DueLeases(state.index(), state.shared());
        retries = new RetryQueues(
                state.topics(), state.index(), state.offsets(), state.shared(), state.leadership(), replica.reader());
        LeaseLimit leaseLimit =
                new LeaseLimit(state.topics(), state.groups(), state.index(), state.shared(), state.leadership());
        chooser = new LeaseChooser(
                state.index(),
                state.shared(),
                dueLeases,
                new NewMessageReader(
                        state.index(),
                        state.shared(),
                        replica.reader(),
                        popStarts,
                        OrderBarriers.NONE,
                        (group, queue, from, next, unfiltered) -> {},
                        new TrafficMeter()),
                new RedeliveryReader(
                        state.index(),
                        replica.reader(),
                        leases,
                        deadLetters,
                        new TrafficMeter(),
                        (group, queue, from, next, unfiltered) -> {},
                        (group, row) -> {}),
                retries,
                leaseLimit,
                leases);
        peeker = new MessagePeeker(state.index(), state.shared(), replica.reader(), popStarts, dueLeases);
    }

    PopCollector collector(LongSupplier logTime) {
        return new PopCollector(state.topics(), state.index(), chooser, dueLeases, peeker, logTime);
    }
}
