package io.triadmq.broker.wiring;

import io.triadmq.broker.cluster.peer.FollowerKeys;
import io.triadmq.broker.service.access.sealing.KeyAdoption;
import io.triadmq.broker.service.access.sealing.KeyConditions;
import io.triadmq.broker.service.access.sealing.MissingKeyStop;
import io.triadmq.broker.service.access.sealing.StaleRecordPurge;
import io.triadmq.broker.service.access.sealing.UserRecords;
import io.triadmq.broker.threads.BrokerThreads;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.env.Environment;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Assembles and schedules the work that keeps the stored passwords sealed, which means encrypted with the key that the
 * cluster's brokers share.
 */
final class SealingTasks {
    private static final long PURGE_MILLIS = 1_000;

    /** A learner without the cluster key runs this much longer, so that {@code triad node add} can ask it and name the cause. */
    private static final long LEARNER_STOP_MILLIS = 10_000;

    private SealingTasks() {}

    /** @param onBroken ends the process */
    static void start(NodeBase node, ServiceLayer services, Supplier<NodeStatus> status, Consumer<Throwable> onBroken) {
        UserRecords records = services.accounts.records();
        String nodeId = node.identity().nodeId();
        FollowerKeys followers = new FollowerKeys(
                services.consumers.membership(), () -> status.get().peers().keySet(), nodeId);
        KeyAdoption adoption = new KeyAdoption(
                records, node.leadership(), followers::membersWithout, services.proposer, () -> reseal(node, services));
        services.conditions.watch(
                new KeyConditions(records, adoption, nodeId, Environment.current()::nanoTime)::current);

        BrokerThreads threads = node.threads();
        repeat(threads.timer(), adoption::check, KeyAdoption.CHECK_MILLIS);
        repeat(
                threads.retention(),
                new StaleRecordPurge(records, node.replica()::compactSettings)::check,
                PURGE_MILLIS);
        if (node.config().access().authenticate()) {
            MissingKeyStop stop = new MissingKeyStop(records, nodeId, services.raftRead::await, reason -> {
                var unused = threads.timer()
                        .schedule(
                                () -> onBroken.accept(reason),
                                node.roster().isVoter() ? 0 : LEARNER_STOP_MILLIS,
                                TimeUnit.MILLISECONDS);
            });
            repeat(threads.timer(), stop::check, KeyAdoption.CHECK_MILLIS);
        }
    }

    /**
     * Encrypts the stored passwords again. In the catalog (the cluster's shared metadata), a plain write would count as
     * a change of the user.
     */
    private static void reseal(NodeBase node, ServiceLayer services) {
        if (node.state().catalog().hasOwner()) {
            var unused = services.catalog.writer.reseal();
        }
    }

    private static void repeat(ScheduledExecutorService thread, Runnable work, long millis) {
        var unused = thread.scheduleWithFixedDelay(work, millis, millis, TimeUnit.MILLISECONDS);
    }
}
