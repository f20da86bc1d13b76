package io.triadmq.sim;

import static io.triadmq.sim.StepMenu.Family.CHECKS;

import io.triadmq.protocol.internal.LockTimes;
import io.triadmq.sim.Cluster.Node;
import io.triadmq.sim.Consumers.Style;
import io.triadmq.sim.Oracle.Reader;
import io.triadmq.sim.Violation.Kind;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Offers a step that judges traffic in the middle of everyday life, whatever fault is in force. Every broker group then has a majority,
 * so every running producer must succeed and every running consumer group must keep up.
 *
 * <p>While a node is down, frozen or isolated, every key can be sent within 20 s, and arrives within 35 s more. If a
 * leader has started after the crash of an orderly member, that member's consumer group may first wait for its locks to
 * expire. No other consumer group may.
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

        if (producers.failingSince(began, Set.copyOf(Operator.TOPICS)).size()
                > failing.get().size()) {
            oracle.allow(Allowance.KEY_BEHIND_TRANSACTION);
        }
        checkDeliveries(began, sim.nanos());
    }

    /** Judges the messages that were sent and acknowledged between the two times. */
    private void checkDeliveries(long began, long sent) {
        Map<Reader, Duration> lockWaits = new LinkedHashMap<>();
        oracle.readers.forEach(reader -> lockWaits.put(reader, restOfUnseenLease(reader)));
        BooleanSupplier allArrived = () ->
                lockWaits.keySet().stream().allMatch(it -> late(it, began, sent).isEmpty());
        if (Run.await(cluster.sim, DELIVERY_TIMEOUT, allArrived)) {
            return;
        }
        List<Reader> waitingForLocks = new ArrayList<>();
        lockWaits.forEach((reader, wait) -> late(reader, began, sent).ifPresent(text -> {
            if (oracle.allows(Allowance.LOCK_OF_UNSEEN_CRASH, !wait.isZero())) {
                waitingForLocks.add(reader);
            } else {
                oracle.report(Kind.STALLED, text);
            }
        }));
        for (Reader reader : waitingForLocks) {
            Duration left = DELIVERY_TIMEOUT.plus(lockWaits.get(reader)).minusNanos(cluster.sim.nanos() - sent);
            Run.await(cluster.sim, left, () -> late(reader, began, sent).isEmpty());
            late(reader, began, sent).ifPresent(text -> oracle.report(Kind.STALLED, text));
        }
    }

    private Optional<String> late(Reader reader, long began, long sent) {
        return oracle.missing(reader)
                .filter(it -> consumers.hasMember(reader))
                .filter(it -> it.began > began && it.acknowledged < sent && it.due < sent)
                .filter(it -> it.transaction == null || it.transaction.inDoubtUntil == 0)
                .filter(it -> it.callsOf(reader).isEmpty())
                .map(it -> reader + " did not get " + it + " in time")
                .findFirst();
    }

    /**
     * A leader that has started after a member's crash has not seen that member leave, so the member's queue locks have to expire. Only
     * an orderly consumer group has locks.
     */
    private Duration restOfUnseenLease(Reader reader) {
        boolean unseen = reader.style == Style.ORDERLY
                && reader.lastCrash >= 0
                && cluster.nodes().stream()
                        .anyMatch(node -> cluster.logs.leadsMajority(node.host) && node.since >= reader.lastCrash);
        long rest = reader.lastCrash + LockTimes.LEASE.toNanos() - cluster.sim.nanos();
        return Duration.ofNanos(unseen ? Math.max(0, rest) : 0);
    }
}
