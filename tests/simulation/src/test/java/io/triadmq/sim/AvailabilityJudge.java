package io.triadmq.sim;

import static io.triadmq.sim.StepMenu.Family.CHECKS;

import io.triadmq.broker.service.messaging.group.LockReleaser;
import io.triadmq.sim.Cluster.Node;
import io.triadmq.sim.Violation.Kind;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Offers a step that judges traffic in the middle of everyday life, whatever fault is in force. Every broker group then has a majority,
 * so every running producer must succeed and every running consumer group must keep up.
 */
final class AvailabilityJudge implements StepMenu.Source {
    /** An election, a send's timeout, and a round through all keys. */
    private static final Duration SEND_TIMEOUT = Duration.ofSeconds(20);

    /** Longer than a frozen member keeps its queues. */
    private static final Duration DELIVERY_TIMEOUT = Duration.ofSeconds(35);

    private final Cluster cluster;
    private final Oracle oracle;
    private final Changes changes;
    private final Producers producers;
    private final Consumers consumers;

    AvailabilityJudge(Cluster cluster, Oracle oracle, Changes changes, Producers producers, Consumers consumers) {
        this.cluster = cluster;
        this.oracle = oracle;
        this.changes = changes;
        this.producers = producers;
        this.consumers = consumers;
    }

    @Override
    public void offer(StepMenu menu) {
        if (cluster.setup.isEveryday() && cluster.nameServers.stream().anyMatch(Cluster.Machine::runs)) {
            menu.offer(CHECKS, text -> check(), "check that traffic flows");
        }
    }

    private void check() {
        Simulation sim = cluster.sim;
        long began = sim.nanos();
        if (!cluster.isNetworkWhole() || !cluster.nodes().stream().allMatch(Node::runs)) {
            oracle.exercised.add(Guarantee.AVAILABILITY);
        }
        Supplier<List<String>> failing =
                () -> producers.failingSince(began, Set.copyOf(Operator.TOPICS), changes.mayHaveMovedKeys);
        Run.await(sim, SEND_TIMEOUT, () -> failing.get().isEmpty());
        failing.get().forEach(text -> oracle.report(Kind.STALLED, text));

        long sent = sim.nanos();
        Supplier<Optional<String>> late = () -> oracle.readers.stream()
                .filter(consumers::hasMember)
                .flatMap(reader -> oracle.missing(reader)
                        .filter(it -> it.began > began && it.acknowledged < sent && it.due < sent)
                        .filter(it -> it.transaction == null || it.transaction.inDoubtUntil == 0)
                        .filter(it -> it.callsOf(reader).isEmpty())
                        .map(it -> reader + " did not get " + it + " in time"))
                .findFirst();
        Run.await(sim, DELIVERY_TIMEOUT.plus(restOfUnseenLease()), () -> late.get()
                .isEmpty());
        late.get().ifPresent(text -> oracle.report(Kind.STALLED, text));
    }

    /** A leader that has started after a member's crash has not seen that member leave, so the member's queue locks have to expire. */
    private Duration restOfUnseenLease() {
        long newestLeader = cluster.nodes().stream()
                .filter(node -> cluster.logs.leadsMajority(node.host))
                .mapToLong(node -> node.since)
                .max()
                .orElse(0);
        return Duration.ofNanos(oracle.readers.stream()
                .filter(reader -> reader.lastCrash >= 0 && reader.lastCrash <= newestLeader)
                .mapToLong(reader -> reader.lastCrash + LockReleaser.LEASE.toNanos() - cluster.sim.nanos())
                .reduce(0, Math::max));
    }
}
