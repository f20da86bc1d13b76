package io.triadmq.raftlog;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * State of one replica at one moment; indexes are log indexes, positions bytes.
 *
 * @param leaderId node id of the leader, null while unknown
 * @param awaited ids of the members that a node which is new or may have lost data must hear from; else empty
 * @param waiting why only a returning node or an operator can help this node; else null
 */
public record LogStatus(
        String nodeId,
        Role role,
        long term,
        @Nullable String leaderId,
        long firstIndex,
        long lastIndex,
        long durableIndex,
        long committedIndex,
        long appliedIndex,
        long minPosition,
        long endPosition,
        List<String> awaited,
        @Nullable Wait waiting) {
    /**
     * Both parts have no final full stop.
     *
     * @param problem what the node has lost and what it waits for, in words that follow its name
     * @param advice what an operator can do
     */
    public record Wait(String problem, String advice) {}

    /** Raft role of a replica. */
    public enum Role {
        LEADER,
        FOLLOWER,
        CANDIDATE,
        /** Does not stand for election: it is no voter, or its store was empty or may have lost entries. */
        LEARNER,
        /** Its disk or data is broken; it does not participate. */
        FAILED
    }
}
