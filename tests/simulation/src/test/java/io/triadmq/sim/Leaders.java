package io.triadmq.sim;

import io.triadmq.sim.Cluster.Group;
import io.triadmq.sim.kernel.SimProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Records which node has led each broker group, and when. */
final class Leaders {
    private static final Duration INTERVAL = Duration.ofMillis(250);

    /** @param process null while the broker group has no leader with a majority */
    private record Term(@Nullable SimProcess process, long began) {}

    private final Cluster cluster;
    private final Map<String, List<Term>> terms = new HashMap<>();

    Leaders(Cluster cluster, Probe probe) {
        this.cluster = cluster;
        probe.repeat(INTERVAL, this::look);
    }

    private void look() {
        for (Group group : cluster.groups) {
            SimProcess leader = group.servingLeader().map(node -> node.process).orElse(null);
            List<Term> past = termsOf(group.name);
            if (!Objects.equals(past.get(past.size() - 1).process(), leader)) {
                past.add(new Term(leader, cluster.sim.nanos()));
            }
        }
    }

    private List<Term> termsOf(String brokerGroup) {
        return terms.computeIfAbsent(brokerGroup, unused -> new ArrayList<>(List.of(new Term(null, 0))));
    }

    /** Whether the broker group has changed its leader since that time, or has none. */
    boolean changedSince(String brokerGroup, long time) {
        look();
        Term last = termsOf(brokerGroup).get(termsOf(brokerGroup).size() - 1);
        return last.process() == null || last.began() >= time;
    }

    /** As {@link #changedSince}, for any broker group. */
    boolean anyChangedSince(long time) {
        return cluster.groups.stream().anyMatch(group -> changedSince(group.name, time));
    }

    /** How many leaders, of all broker groups, have lost their leadership or their majority between the two times. */
    int failoversBetween(long from, long to) {
        look();
        int failovers = 0;
        for (List<Term> past : terms.values()) {
            for (int i = 1; i < past.size(); i++) {
                long ended = past.get(i).began();
                failovers += past.get(i - 1).process() != null && ended >= from && ended <= to ? 1 : 0;
            }
        }
        return failovers;
    }

    /** Whether the broker group had no leader with a majority at that time. */
    boolean hadNoneAt(String brokerGroup, long time) {
        return termsOf(brokerGroup).stream()
                .filter(term -> term.began() <= time)
                .reduce((earlier, later) -> later)
                .map(Term::process)
                .isEmpty();
    }

    /** Whether a leader may have failed requests since that time, although it stayed the leader. */
    boolean failedRequestsSince(long time) {
        return cluster.requestFaultUntil >= time;
    }

    /** Whether a request or a response may have been lost or late since that time. */
    boolean hadNetworkFaultSince(long time) {
        return cluster.networkFaultUntil >= time || failedRequestsSince(time);
    }

    /** Whether the present leader's process also led at that time, and another one has led in between. */
    boolean leadsAgainSince(String brokerGroup, long time) {
        List<Term> past = termsOf(brokerGroup);
        List<SimProcess> since = new ArrayList<>();
        for (Term term : past) {
            if (term.process() != null) {
                if (term.began() <= time) {
                    since.clear();
                }
                since.add(term.process());
            }
        }
        return since.size() > 2 && since.get(0).equals(since.get(since.size() - 1));
    }
}
