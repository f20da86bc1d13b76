package io.triadmq.sim;

import static io.triadmq.sim.StepMenu.Family.ARCHIVE;

import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.sim.kernel.SimBucket.Fault;
import io.triadmq.sim.kernel.Simulation;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Offers the faults of the bucket, readers of old messages, and the loss of a site. A restore owes what the reported lag promised. */
final class Archives implements StepMenu.Source {
    /** Fills a segment in about 10 s. Each deletion of one costs a flush of the state. */
    static final String PADDING = " ".repeat(1_000);

    /** Also the interval of the leader's checks. A seed of archive damage spends most of its time waiting for those. */
    static final Duration CHECKPOINT_INTERVAL = Duration.ofSeconds(Run.isArchiveDamage() ? 15 : 40);

    static final String CATCH_UP_STEP = "let the archive catch up";

    private static final Duration CATCH_UP = Duration.ofSeconds(12);

    /** Each costs as much as the rest of a short run. */
    private static final int MAX_RESTORES = 1;

    private static final int MAX_LATE_READERS = 2;
    private static final Pattern BROKEN =
            Pattern.compile("is corrupt|is missing|has a gap|continues with entry|failed");

    private final Cluster cluster;
    private final Simulation sim;
    private final Oracle oracle;
    private final Operator operator;
    private final Consumers consumers;

    /** By URL: the archive holds all that was acknowledged before this time. */
    private final Map<String, Long> completeAt = new HashMap<>();

    /** By broker group: the term of its leader, and when that was first seen. */
    private final Map<Cluster.Group, Term> terms = new HashMap<>();

    private record Term(String url, long number, long seen) {}

    private int restores;
    private int lateReaders;

    Archives(Cluster cluster, Oracle oracle, Operator operator, Consumers consumers) {
        this.cluster = cluster;
        this.sim = cluster.sim;
        this.oracle = oracle;
        this.operator = operator;
        this.consumers = consumers;
    }

    @Override
    public void offer(StepMenu menu) {
        if (cluster.setup.archive() == History.Archive.NONE) {
            return;
        }
        noteLags();
        for (Fault fault : Fault.values()) {
            if (fault != sim.bucket().fault) {
                menu.offer(
                        ARCHIVE,
                        text -> sim.bucket().fault = fault,
                        fault == Fault.NONE ? "heal the bucket" : "give the bucket the fault %s",
                        fault);
            }
        }
        menu.offer(ARCHIVE, text -> sim.sleep(CATCH_UP), CATCH_UP_STEP);
        for (String topic : lateReaders < MAX_LATE_READERS ? operator.topics : Set.<String>of()) {
            for (Consumers.Style style : Consumers.Style.values()) {
                String name = "late-" + style.name().toLowerCase(Locale.ROOT) + "-" + topic + "-" + lateReaders;
                StepMenu.Action start = text -> {
                    lateReaders++;
                    consumers.add(new Oracle.Reader(name, topic, style, false));
                };
                menu.offer(ARCHIVE, start, "start consumer group %s", name);
            }
        }
        List<Cluster.Group> site =
                cluster.groups.stream().filter(group -> !group.removed).toList();
        for (Cluster.Group group : site) {
            if (sim.bucket().fault == Fault.NONE) {
                menu.offer(ARCHIVE, text -> verify(text), "triad backup verify %s", group.archiveUrl());
            }
            offerLoss(menu, group.name, List.of(group));
        }
        offerLoss(menu, "the site", site);
    }

    private void offerLoss(StepMenu menu, String name, List<Cluster.Group> groups) {
        for (boolean waits : restores < MAX_RESTORES ? List.of(true, false) : List.<Boolean>of()) {
            StepMenu.Action lose = text -> {
                if (waits) {
                    sim.sleep(CATCH_UP);
                }
                noteLags();
                restore(groups);
            };
            menu.offer(
                    ARCHIVE,
                    operator.changes.of(Changes.Kind.CONTENTS, lose),
                    "%slose %s, and restore it from the archive",
                    waits ? "let the archive catch up, " : "",
                    name);
        }
    }

    /** A leader counts its lag from its election at most, so a longer lag promises nothing. */
    private void noteLags() {
        long asked = sim.nanos();
        leaders().forEach((group, status) -> {
            Term term = terms.get(group);
            if (term == null || term.number() != status.term() || !term.url().equals(group.archiveUrl())) {
                terms.put(group, new Term(group.archiveUrl(), status.term(), asked));
                return;
            }
            long complete =
                    asked - Duration.ofMillis(status.archiveLagMillis() + 1).toNanos();
            if (complete > term.seen() + 1_000_000_000) {
                completeAt.merge(group.archiveUrl(), complete, Math::max);
            }
        });
    }

    private Map<Cluster.Group, NodeStatus> leaders() {
        Map<Cluster.Group, NodeStatus> leaders = new LinkedHashMap<>();
        for (Cluster.Group group : cluster.reachable()) {
            group.leader()
                    .map(Cluster.Node::status)
                    .filter(NodeStatus::serving)
                    .ifPresent(status -> leaders.put(group, status));
        }
        return leaders;
    }

    /** The bucket's fault lasts until the nodes are gone. */
    private void restore(List<Cluster.Group> groups) throws IOException {
        restores++;
        oracle.beforeGivingUp();
        groups.forEach(group -> group.nodes.forEach(Cluster.Node::crash));
        repair();
        for (Cluster.Group group : groups) {
            String url = group.archiveUrl();
            int printed = cluster.output.length();
            if (!operator.restore(group, new Operator.Backup(url, completeAt.getOrDefault(url, 0L)), " --replace")) {
                judge(cluster.output.substring(printed));
            }
        }
    }

    private void verify(String command) {
        judge(cluster.triad(Cluster.OPERATOR_HOST, command).output());
    }

    /** No fault lasts in what the bucket has stored. */
    private void judge(String output) {
        // The leader may delete a listed tail while the command runs, once a checkpoint has its entries.
        boolean broken = output.lines()
                .filter(line -> !line.endsWith("is missing; another file has the same entries"))
                .anyMatch(BROKEN.asPredicate());
        if (broken) {
            oracle.report(Violation.Kind.LOST, "the archive is not whole: " + output);
        }
    }

    @Override
    public void repair() {
        sim.bucket().fault = Fault.NONE;
    }
}
