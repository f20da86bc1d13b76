package io.triadmq.broker.wiring;

import io.triadmq.broker.service.catalog.copy.KeyedTopics;
import io.triadmq.broker.service.catalog.setting.IgnoredRetryPolicies;
import io.triadmq.broker.service.messaging.consume.WaitReasons;
import io.triadmq.broker.service.messaging.consume.YoungQueues;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.service.messaging.pop.DeadLetters;
import io.triadmq.broker.service.messaging.pop.DeliveryPolicies;
import io.triadmq.broker.service.messaging.pop.DueLeases;
import io.triadmq.broker.service.messaging.pop.LastAttempts;
import io.triadmq.broker.service.messaging.pop.LeaseChooser;
import io.triadmq.broker.service.messaging.pop.LeaseLimit;
import io.triadmq.broker.service.messaging.pop.LeaseProposer;
import io.triadmq.broker.service.messaging.pop.MessagePeeker;
import io.triadmq.broker.service.messaging.pop.NewMessageReader;
import io.triadmq.broker.service.messaging.pop.PopCollector;
import io.triadmq.broker.service.messaging.pop.PopProcessor;
import io.triadmq.broker.service.messaging.pop.PopService;
import io.triadmq.broker.service.messaging.pop.PopStarts;
import io.triadmq.broker.service.messaging.pop.RedeliveryReader;
import io.triadmq.broker.service.messaging.pop.RetryQueues;
import io.triadmq.broker.service.messaging.pop.UnreadRetries;
import io.triadmq.broker.service.messaging.pull.ReadSelection;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.upkeep.condition.NodeConditions;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.threads.WorkerPools;
import io.triadmq.protocol.env.Environment;

/**
 * Builds the services that lease messages to POP and gRPC consumers.
 */
final class PopServices {
    final PopProcessor popProcessor;
    final PopService pops;
    final LeaseLimit leaseLimit;

    PopServices(
            NodeBase node,
            ServiceLayer.Shared shared,
            RolloutServices rollouts,
            ReadServices reading,
            ReadSelection selection,
            YoungQueues young,
            DeadLetters deadLetters,
            IgnoredRetryPolicies retryPolicies) {
        NodeConditions conditions = shared.conditions();
        Replica replica = node.replica();
        ReplicaState state = node.state();
        WorkerPools pools = node.threads().pools();
        GroupMembership membership = shared.consumers().membership();
        GroupDirectory directory = shared.consumers().directory();
        CommandProposer proposer = shared.proposer();

        PopStarts popStarts = new PopStarts(state.index(), state.offsets(), state.shared(), young, rollouts.recorded);
        LeaseProposer leases = new LeaseProposer(replica.proposals(), pools.pulls());
        DueLeases dueLeases = new DueLeases(state.index(), state.shared());
        RetryQueues retries = new RetryQueues(
                state.topics(), state.index(), state.offsets(), state.shared(), state.leadership(), replica.reader());
        WaitReasons waits = shared.consumers().groupReads().waits();
        leaseLimit = new LeaseLimit(state.topics(), state.groups(), state.index(), state.shared(), state.leadership());
        LeaseChooser chooser = new LeaseChooser(
                state.index(),
                state.shared(),
                dueLeases,
                new NewMessageReader(
                        state.index(),
                        state.shared(),
                        replica.reader(),
                        popStarts,
                        reading.barriers,
                        reading.notes,
                        shared.traffic()),
                new RedeliveryReader(
                        state.index(),
                        replica.reader(),
                        leases,
                        deadLetters,
                        shared.traffic(),
                        reading.notes,
                        shared.failures()::unwanted),
                retries,
                leaseLimit,
                leases);
        MessagePeeker peeker = new MessagePeeker(state.index(), state.shared(), replica.reader(), popStarts, dueLeases);
        DeliveryPolicies policies = deliveryPolicies(state);
        popProcessor = new PopProcessor(
                policies,
                state.index(),
                state.shared(),
                state.leadership(),
                new PopCollector(state.topics(), state.index(), chooser, dueLeases, peeker, replica.logClock()::millis),
                leases,
                reading.waiters,
                pools.pulls(),
                shared.traffic(),
                replica.logClock()::millis,
                Environment.current()::nanoTime);
        conditions.watch(() -> leaseLimit.conditions(replica.logClock().millis(), waits));

        pops = new PopService(
                state.topics(),
                state.groups(),
                state.shared(),
                policies,
                membership,
                reading.checks,
                selection,
                popProcessor,
                proposer,
                shared.limiter(),
                new LastAttempts(state.shared(), replica.logClock()::millis),
                retryPolicies,
                waits);
        conditions.watch(new UnreadRetries(
                state.topics(),
                state.index(),
                state.offsets(),
                state.leadership(),
                directory,
                retries,
                waits,
                Environment.current()::nanoTime)::current);
    }

    static DeliveryPolicies deliveryPolicies(ReplicaState state) {
        return new DeliveryPolicies(
                state.groups(),
                state.featureLevel(),
                topic -> KeyedTopics.isKeyed(state.settings(), state.catalog().topic(topic)));
    }
}
