package io.triadmq.chaos.checker.consensus;

import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Findings;
import io.triadmq.chaos.checker.Overrun;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.facts.LogFacts;
import io.triadmq.chaos.history.Operation;
import io.triadmq.ops.text.Texts;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks that all nodes of a broker group have the same digests after the faults. It reads the operations with the extras {@link
 * LogFacts#NODE}, {@link #GROUP} and {@link #DIGESTS}.
 */
public final class ReplicasIdentical implements Checker {
    /** Extra: the broker group. */
    public static final String GROUP = "group";
    /** Extra: a map from the name of a part, such as {@code "log from 4096"}, to its digest. */
    public static final String DIGESTS = "digests";

    private final Findings findings = new Findings(this);
    /** By broker group, part and node. */
    private final Map<String, Map<String, Map<String, String>>> digests = new TreeMap<>();
    /** The nodes that reported digests, by broker group. */
    private final Map<String, Set<String>> nodes = new TreeMap<>();

    /** By broker group: when the run began to compare its nodes. */
    private final Map<String, Long> comparisonBegins = new TreeMap<>();

    private final String compared;

    /** For digests of the nodes' files. */
    public ReplicasIdentical() {
        this("hold the same log bytes, index rows and tables");
    }

    private ReplicasIdentical(String compared) {
        this.compared = compared;
    }

    /** For digests of the messages that the nodes served. */
    public static ReplicasIdentical ofMessages() {
        return new ReplicasIdentical("serve the same messages at the same offsets of this workload's queues");
    }

    @Override
    public String promise() {
        return "replicas-identical";
    }

    @Override
    public String claim() {
        return "After the faults, all nodes of a broker group " + compared + ".";
    }

    @Override
    public void see(Operation operation) {
        if (operation.isNemesis()) {
            return;
        }
        if (operation.f().equals("digest")) {
            long begin = comparisonBegins.computeIfAbsent(String.valueOf(operation.value()), group -> operation.time());
            if (operation.error() != null) {
                // The run has waited in vain for the nodes to catch up, or to answer.
                findings.missed(
                        Overrun.ofPeriod(begin, operation.time()), "not readable", String.valueOf(operation.error()));
            }
        }
        String node = operation.text(LogFacts.NODE);
        if (node != null && operation.extras().get(DIGESTS) instanceof Map<?, ?> said) {
            String group = String.valueOf(operation.text(GROUP));
            nodes.computeIfAbsent(group, name -> new TreeSet<>()).add(node);
            Map<String, Map<String, String>> ofGroup = digests.computeIfAbsent(group, name -> new TreeMap<>());
            said.forEach((of, digest) -> ofGroup.computeIfAbsent(String.valueOf(of), name -> new TreeMap<>())
                    .put(node, String.valueOf(digest)));
        }
    }

    @Override
    public Result result() {
        digests.forEach((group, ofGroup) -> ofGroup.forEach((name, byNode) -> {
            Set<String> missing = new TreeSet<>(nodes.getOrDefault(group, Set.of()));
            findings.judged(missing.size() > 1 ? 1 : 0);
            missing.removeAll(byNode.keySet());
            if (!missing.isEmpty()) {
                findings.violation("missing", group + ": " + name + " is missing on " + String.join(", ", missing));
            }
            if (byNode.values().stream().distinct().count() > 1) {
                findings.violation("differ", group + ": " + name + " has the digests " + Texts.list(byNode));
            }
        }));
        return findings.result();
    }
}
