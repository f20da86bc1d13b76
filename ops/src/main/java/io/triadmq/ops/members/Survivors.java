package io.triadmq.ops.members;

import io.triadmq.protocol.command.NodeStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Decides, for {@code triad node recover}, whether a broker group has lost its majority, and which surviving node has
 * the newest log and may become the only member.
 *
 * @param members all nodes of the broker group's last known membership, each with its observed state
 */
public record Survivors(String group, List<Survivor> members) {
    /** Raft's order of logs: by the term of the last entry, then by its index. */
    private static final Comparator<Survivor> BY_LOG =
            Comparator.comparingLong(Survivor::lastTerm).thenComparingLong(Survivor::lastIndex);

    /** How a member was found. */
    public enum State {
        LEADS("leads"),
        RUNS("runs"),
        /** It runs, but it has lost its store or has failed, so it elects no leader. */
        RUNS_WITHOUT_VOTE("runs without a vote"),
        /** The node's Raft port accepts connections, but its status is not available through the NameServers. */
        PORT_OPEN("runs, state unknown"),
        /** The node is stopped, and the command reads its store on this machine. */
        STOPPED_HERE("stopped, on this machine"),
        LOST("no answer");

        private final String words;

        State(String words) {
            this.words = words;
        }

        public String words() {
            return words;
        }
    }

    /**
     * @param lastTerm term of its last log entry; 0 when unknown
     * @param lastIndex index of that entry; 0 when unknown, or when its log is empty
     */
    public record Survivor(String id, String raftAddress, boolean voter, State state, long lastTerm, long lastIndex) {
        static Survivor of(NodeStatus status, String raftAddress, boolean voter) {
            boolean takesPart = List.of("LEADER", "FOLLOWER", "CANDIDATE").contains(status.role());
            State state = status.serving() ? State.LEADS : takesPart || !voter ? State.RUNS : State.RUNS_WITHOUT_VOTE;
            return new Survivor(status.nodeId(), raftAddress, voter, state, status.lastTerm(), status.lastIndex());
        }

        private boolean votes() {
            return voter && (state == State.RUNS || state == State.PORT_OPEN || state == State.STOPPED_HERE);
        }
    }

    /** The survivor with the newest log; among equals, the one on this machine. Empty when none has a log. */
    public Optional<Survivor> newest() {
        return members.stream()
                .filter(member -> member.lastIndex() > 0)
                .max(BY_LOG.thenComparing(member -> member.state() == State.STOPPED_HERE));
    }

    /** Why the broker group needs no recovery; empty when it has lost its majority. */
    public Optional<String> majority() {
        List<Survivor> leaders = in(State.LEADS);
        if (!leaders.isEmpty()) {
            return Optional.of(group + " has the leader " + ids(leaders) + ", so it has a majority; replace a dead node"
                    + " with triad node replace");
        }
        List<Survivor> votes = members.stream().filter(Survivor::votes).toList();
        long voters = members.stream().filter(Survivor::voter).count();
        return 2L * votes.size() > voters
                ? Optional.of(group + " still has a majority: " + ids(votes) + " of its " + voters + " voters; when"
                        + " these run and reach each other, they elect a leader and lose nothing")
                : Optional.empty();
    }

    /** The reason to refuse a recovery from this stopped node; empty if the recovery is allowed. */
    public Optional<String> refusalOf(String nodeId) {
        return majority().or(() -> betterSurvivorThan(nodeId));
    }

    /** Why another node may have a newer log than the stopped one; empty when none has. */
    public Optional<String> betterSurvivorThan(String nodeId) {
        List<Survivor> unknown = in(State.PORT_OPEN);
        if (!unknown.isEmpty()) {
            return Optional.of("the Raft port of " + ids(unknown)
                    + " accepts connections, but the NameServers do not list that node, so its log cannot be"
                    + " compared; start the NameServers, or stop that node");
        }
        Optional<Survivor> newest = newest();
        if (newest.isEmpty()) {
            return Optional.of("the log of " + nodeId + " is empty, so there is nothing to recover from");
        }
        String best = newest.get().id();
        return best.equals(nodeId)
                ? Optional.empty()
                : Optional.of(best + " has a newer log than " + nodeId + "; stop " + best
                        + " and run this command on its machine");
    }

    /** The members other than this one. */
    public String othersThan(String nodeId) {
        return ids(
                members.stream().filter(member -> !member.id().equals(nodeId)).toList());
    }

    private List<Survivor> in(State state) {
        return members.stream().filter(member -> member.state() == state).toList();
    }

    private static String ids(List<Survivor> some) {
        return some.stream().map(Survivor::id).collect(Collectors.joining(", "));
    }
}
