package io.triadmq.broker.wiring;

import io.triadmq.broker.service.catalog.setting.IgnoredRetryPolicies;
import io.triadmq.broker.service.messaging.offset.DuplicateClientIds;
import io.triadmq.broker.service.messaging.offset.LockService;
import io.triadmq.broker.service.messaging.offset.OffsetBuffer;
import io.triadmq.broker.service.messaging.offset.StalledListeners;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.upkeep.condition.NodeConditions;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.protocol.env.Environment;

/**
 * Builds the service that locks queues for orderly consumers, and the reports of problems (conditions) that lock
 * requests reveal.
 */
final class LockServices {
    final LockService locks;
    final DuplicateClientIds duplicates;
    final IgnoredRetryPolicies retryPolicies;
    final StalledListeners stalls;

    LockServices(NodeBase node, ServiceLayer.Shared shared, OffsetBuffer offsetBuffer) {
        NodeConditions conditions = shared.conditions();
        ReplicaState state = node.state();
        Consumers consumers = shared.consumers();
        CommandProposer proposer = shared.proposer();

        duplicates = new DuplicateClientIds(
                consumers.clients(),
                conditions,
                Environment.current()::nanoTime,
                node.config().network().aliases().hasLoadBalancer());
        retryPolicies = new IgnoredRetryPolicies(state.groups(), Environment.current()::nanoTime);
        conditions.watch(retryPolicies::conditions);
        stalls = new StalledListeners(
                node.identity().group(), consumers.groupReads().waits(), Environment.current()::nanoTime);
        conditions.watch(stalls::conditions);
        locks = new LockService(
                state.topics(),
                state.offsets(),
                state.locks(),
                offsetBuffer,
                proposer,
                duplicates,
                consumers.lockers(),
                stalls,
                retryPolicies);
    }
}
