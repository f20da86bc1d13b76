package io.triadmq.sim;

import io.triadmq.client.RequestFailedException;
import io.triadmq.sim.Consumers.Style;
import io.triadmq.sim.Oracle.Reader;
import io.triadmq.sim.Violation.Kind;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Ends a run after its faults: waits until sends succeed, has new consumer groups read everything, and lets the judges conclude. If
 * traffic stays stuck and {@code triad status} names a remedy, the audit carries it out and judges again.
 *
 * <p>Two new consumer groups read each topic from its first message. Sends must succeed again within 75 s, and consumer
 * groups must then catch up without a pause of 75 s. In everyday life both limits are 40 s. If sends were stuck, a
 * remedy also ends the remaining drains and write bans.
 */
final class Audit {
    /** Starts the names of the auditing consumer groups. */
    static final String PREFIX = "audit-";

    /** Longer than a frozen consumer keeps its queues, and than a barrier needs to be reported as an error. */
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(75);

    /** Everyday life leaves nothing to recover but a frozen consumer's queues. */
    private static final Duration EVERYDAY_TIMEOUT = Duration.ofSeconds(40);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    /** What {@code triad status} said if messages did not flow again; else empty. */
    String status = "";

    private final Cluster cluster;
    private final Simulation sim;
    private final Oracle oracle;
    private final Trash trash;
    private final Producers producers;
    private final Consumers consumers;
    private final Duration timeout;

    Audit(Cluster cluster, Oracle oracle, Trash trash, Producers producers, Consumers consumers) {
        this.cluster = cluster;
        this.sim = cluster.sim;
        this.oracle = oracle;
        this.trash = trash;
        this.producers = producers;
        this.consumers = consumers;
        this.timeout = cluster.setup.isEveryday() ? EVERYDAY_TIMEOUT : RECOVERY_TIMEOUT;
    }

    /** @param repeatRepairs repeats the operator's commands that were refused at the end of the faults */
    void run(Runnable repeatRepairs) {
        long repaired = sim.nanos();
        sim.sleep(Duration.ofSeconds(cluster.setup.isEveryday() ? 1 : 6));
        List<String> failing = awaitSends(repaired);
        if (!failing.isEmpty() && followRemedies()) {
            repeatRepairs.run();
            failing = awaitSends(sim.nanos());
        }
        failing.forEach(text -> oracle.report(Kind.SENDS_FAIL, text));
        producers.stopSending();

        // New consumer groups have the whole history as their backlog.
        Set<String> used = new TreeSet<>(trash.otherNames);
        oracle.messages.forEach(it -> used.add(it.sentTo));
        for (String topic : used) {
            addAuditor(topic);
            consumers.add(new Reader(PREFIX + "order-" + topic, topic, Style.ORDERLY, false));
        }
        sim.sleep(Duration.ofSeconds(3));
        boolean caughtUp = awaitJudges() || (followRemedies() && awaitJudges());
        if (!caughtUp) {
            oracle.allow(Allowance.TRASH); // The run fails unless the missing messages are there.
        }
        if (!trash.unfound(oracle.auditors).isEmpty()) {
            trash.followWarnings(status).forEach(this::addAuditor);
            Run.await(sim, timeout, () -> trash.unfound(oracle.auditors).isEmpty());
        }
        trash.judge(oracle.auditors);
        oracle.violations.addAll(outstanding().toList());
        oracle.judges.forEach(Judge::conclude);
    }

    private void addAuditor(String topic) {
        Reader auditor = new Reader(PREFIX + topic, topic, Style.CONCURRENT, false);
        oracle.auditors.put(topic, auditor);
        consumers.add(auditor);
    }

    /** Returns the errors of the producers that still fail. */
    private List<String> awaitSends(long since) {
        Set<String> topics = writableTopics();
        Run.await(sim, timeout, () -> producers.failingSince(since, topics).isEmpty());
        return producers.failingSince(since, topics);
    }

    /** Returns whether {@code triad status} fails and names a remedy that an operator can carry out. */
    private boolean followRemedies() {
        Cluster.Result result = cluster.triad("triad status");
        status = status + result.output() + "\n";
        return oracle.allows(Allowance.REMEDY, !result.ok() && Remedies.carryOut(cluster, result.output()));
    }

    private Stream<Violation> outstanding() {
        return oracle.judges.stream().flatMap(Judge::outstanding);
    }

    /** Waits again while messages arrive, because each change of queues costs a new orderly consumer group some seconds. */
    private boolean awaitJudges() {
        LongSupplier left = () -> {
            oracle.judges.forEach(Judge::poll);
            return outstanding().count();
        };
        long fewest = left.getAsLong();
        long deadline = sim.nanos() + timeout.toNanos();
        long firstDeadline = deadline;
        while (fewest > 0 && sim.nanos() < deadline) {
            if (sim.nanos() >= firstDeadline) {
                oracle.allow(Allowance.SLOW_CATCH_UP);
            }
            sim.sleep(POLL_INTERVAL);
            long now = left.getAsLong();
            if (now < fewest) {
                fewest = now;
                deadline = sim.nanos() + timeout.toNanos();
            }
        }
        return fewest == 0;
    }

    /** A topic may have gone with a deletion or with its only broker group. */
    private Set<String> writableTopics() {
        for (int attempt = 1; ; attempt++) {
            try {
                return cluster.ask(admin -> Operator.TOPICS.stream()
                        .filter(topic -> admin.route(topic).isPresent())
                        .collect(Collectors.toSet()));
            } catch (RequestFailedException e) {
                // A NameServer that had lost all broker groups has a new grace period.
                if (attempt == 30 || !String.valueOf(e.getMessage()).contains("has just started")) {
                    throw e;
                }
                sim.sleep(Duration.ofSeconds(1));
            }
        }
    }
}
