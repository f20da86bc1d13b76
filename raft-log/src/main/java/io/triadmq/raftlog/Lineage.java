package io.triadmq.raftlog;

import java.util.List;

/**
 * Identifies the history that a log continues.
 *
 * @param groupId as in the {@link Roster}
 * @param founded as {@link StateMachine#founded}; 0 while unknown
 * @param generation of the last forced roster; 0 if there was none
 * @param ancestors the generations that a takeover has continued or given up to make this one; empty if no takeover made it
 */
public record Lineage(String groupId, long founded, long generation, List<Long> ancestors) {
    public Lineage {
        ancestors = List.copyOf(ancestors);
    }

    /** A lineage that no takeover has made. */
    public Lineage(String groupId, long founded, long generation) {
        this(groupId, founded, generation, List.of());
    }

    public Lineage withAncestors(List<Long> ancestors) {
        return new Lineage(groupId, founded, generation, ancestors);
    }

    /** How one lineage relates to another. */
    public enum Relation {
        /** They do not differ. */
        SAME,
        /** The two nodes must not exchange votes or entries. */
        OTHER,
        /** The other one is a newer or a diverged generation, so this node must not serve again. */
        SUPERSEDED
    }

    /** Compares two lineages. The owner of the log supplies it. Must not block. */
    @FunctionalInterface
    public interface Rule {
        Relation compare(Lineage own, Lineage other);
    }
}
