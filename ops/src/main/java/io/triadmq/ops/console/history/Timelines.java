package io.triadmq.ops.console.history;

import io.triadmq.raftlog.ElectionJournal.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * Groups the steps that the nodes of one broker group recorded into failovers, one for each term that had a leader.
 *
 * <p>Terms decide where a step belongs, so clock skew cannot move it to another failover. Times only trim a failover: a
 * node that was cut off long before it, or that returned long after it, would stretch the timeline.
 *
 * <p>Each node records the steps of a leader change with its own clock: the detection, the election with its fsyncs,
 * and the recovery up to the registration at each NameServer. The total runs from the first step until the new leader
 * accepts writes. It does not include the time that clients need to find the new leader. In an idle broker group the
 * first step is the last heartbeat, so it can be up to one heartbeat interval before the crash. Clock skew between
 * nodes shifts their steps against each other. A node keeps its last 512 steps in memory and loses them at a restart. A
 * running console keeps the steps that it has read, up to 2,000 for each broker group. Reading them needs Get on the
 * cluster.
 */
final class Timelines {
    /** A node that reacts within this time after the new leader serves still counts as part of the failover. */
    private static final long AFTERMATH_MILLIS = 1_000;

    private static final long NO_LEADER_YET = Long.MAX_VALUE;

    private Timelines() {}

    /**
     * @param steps oldest first
     * @return newest first
     */
    static List<Failover> of(List<NodeStep> steps) {
        TreeMap<Long, String> leaders = new TreeMap<>();
        for (NodeStep step : steps) {
            String leader = step.provenLeader();
            if (leader != null) {
                leaders.putIfAbsent(step.term(), leader);
            }
        }
        TreeMap<Long, List<NodeStep>> byLeaderTerm = new TreeMap<>(Comparator.reverseOrder());
        for (NodeStep step : withoutFalseAlarms(steps)) {
            Long term = step.endsTerm() ? leaders.higherKey(step.term()) : leaders.ceilingKey(step.term());
            byLeaderTerm
                    .computeIfAbsent(term == null ? NO_LEADER_YET : term, key -> new ArrayList<>())
                    .add(step);
        }
        List<Failover> failovers = new ArrayList<>();
        byLeaderTerm.forEach((term, all) -> {
            // Steps of followers alone say that a node joined a running term, or lost a leader that the others still
            // have.
            if (all.stream().anyMatch(step -> step.kind() == Kind.CANDIDATE || step.kind() == Kind.VOTED)) {
                Map.Entry<Long, String> previous = leaders.lowerEntry(term);
                long highest = all.stream().mapToLong(NodeStep::term).max().orElseThrow();
                failovers.add(new Failover(
                        highest, previous == null ? null : previous.getValue(), leaders.get(term), trimmed(all)));
            }
        });
        return failovers;
    }

    /** Drops a node's steps about the end of a term if the node later went on in that term, as after a failed handover. */
    private static List<NodeStep> withoutFalseAlarms(List<NodeStep> steps) {
        Deque<NodeStep> kept = new ArrayDeque<>();
        Set<String> wentOn = new HashSet<>();
        for (int i = steps.size() - 1; i >= 0; i--) {
            NodeStep step = steps.get(i);
            String nodeInTerm = step.node() + " " + step.term();
            if (step.kind() == Kind.FOLLOWING || step.kind() == Kind.COMMITTED) {
                wentOn.add(nodeInTerm);
            }
            if (!step.endsTerm() || !wentOn.contains(nodeInTerm)) {
                kept.addFirst(step);
            }
        }
        return List.copyOf(kept);
    }

    private static List<NodeStep> trimmed(List<NodeStep> all) {
        long firstVote = times(all, Kind.CANDIDATE, Kind.VOTED).min().orElseThrow();
        // The previous leader worked until the last node heard it, or until it began the handover that succeeded.
        long start = times(all, Kind.LAST_CONTACT, Kind.HANDOVER_STARTED)
                .filter(time -> time <= firstVote)
                .max()
                .orElse(0);
        long end = times(all, Kind.SERVING).min().orElse(Long.MAX_VALUE - AFTERMATH_MILLIS) + AFTERMATH_MILLIS;
        Set<String> seen = new HashSet<>();
        List<NodeStep> steps = new ArrayList<>();
        for (NodeStep step : all) {
            boolean within = step.timeMillis() >= start && step.timeMillis() <= end;
            // Clients find the leader only after the first route, however late that is.
            boolean firstRoute = step.kind() == Kind.ROUTED && seen.add("route");
            boolean isVote = step.kind() == Kind.CANDIDATE || step.kind() == Kind.VOTED;
            if ((within || firstRoute || (isVote && step.timeMillis() == firstVote))
                    && seen.add(step.node() + " " + step.kind() + " " + step.term() + " " + step.peer())) {
                steps.add(step);
            }
        }
        return steps;
    }

    private static LongStream times(List<NodeStep> steps, Kind... kinds) {
        return steps.stream()
                .filter(step -> List.of(kinds).contains(step.kind()))
                .mapToLong(NodeStep::timeMillis);
    }
}
