package io.triadmq.broker.wiring;

import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.health.ConsumerHealth;
import io.triadmq.broker.service.messaging.health.GroupReader;
import io.triadmq.broker.service.messaging.health.HealthMonitor;
import io.triadmq.broker.service.messaging.health.ListenerErrorLookup;
import io.triadmq.broker.service.messaging.offset.GroupProgress;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.store.state.ReplicaState;
import java.util.function.LongSupplier;

/** Assembles the services that give each consumer group its state. */
final class HealthAssembly {
    final HealthMonitor monitor;
    final ConsumerHealth states;

    HealthAssembly(NodeBase node, ServiceLayer.Shared shared, GroupProgress progress, DeadLetterAssembly badMessages) {
        Replica replica = node.replica();
        ReplicaState state = node.state();
        GroupDirectory directory = shared.consumers().directory();
        LongSupplier logTime = replica.logClock()::millis;
        GroupReader reader = new GroupReader(
                state.topics(),
                state.index(),
                state.offsets(),
                state.shared(),
                state.timers().retries(),
                progress,
                shared.consumers().groupReads(),
                badMessages.tracker,
                shared.traffic().named(),
                logTime);
        monitor = new HealthMonitor(
                state.leadership(),
                directory,
                reader,
                state.timers().retries(),
                badMessages.members,
                new ListenerErrorLookup(replica.failures(), replica.lookup()),
                node.threads().timer(),
                node.threads().pools().queries());
        states = new ConsumerHealth(
                monitor,
                reader,
                progress,
                directory,
                shared.consumers().groupReads().waits(),
                logTime);
        directory.addListener(states);
        shared.conditions().watch(states::conditions);
    }
}
