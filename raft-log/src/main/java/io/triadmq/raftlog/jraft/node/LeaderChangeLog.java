package io.triadmq.raftlog.jraft.node;

import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes one log line per change of leader: the new leader, the cause, and how long this node had no leader. The line
 * has only what this node has observed. A follower that merely voted does not know the cause, and says so. Thread-safe.
 *
 * <p>The cause "could not reach a majority" comes from the old leader when it finds a leader again. "Another node
 * called an election" means that this node noticed no fault itself, and "this node started" that this is the first
 * leader it has seen. After a crash or silence, {@code durationMs} counts from the old leader's last request. A node
 * that finds the same leader again, in the same term, logs {@code event=leader-resumed}.
 */
final class LeaderChangeLog {
    private static final String UNOBSERVED = "another node called an election; see the leader's log";

    private final Consumer<String> log;

    /** The last known leader and its term; null and 0 after the start. */
    private @Nullable String leader;

    private long term;

    /** When this node lost that leader; null while it has the leader. */
    private @Nullable Long lostMillis;

    private @Nullable String cause = "this node started";

    LeaderChangeLog(long startMillis, Consumer<String> log) {
        this.lostMillis = startMillis;
        this.log = log;
    }

    /**
     * Notes the loss of a term's leader. The first known cause counts, because later ones are its effects.
     *
     * @param why null if this node does not know the cause
     */
    synchronized void lost(long ofTerm, long sinceMillis, @Nullable String why) {
        if (ofTerm < term) {
            return; // A probe of the old leader can end after the election.
        }
        lostMillis = lostMillis == null ? sinceMillis : Math.min(lostMillis, sinceMillis);
        if (cause == null) {
            cause = why;
        }
    }

    /** This node follows a leader, or has committed the first entry of its own term. */
    synchronized void established(String newLeader, long newTerm, long nowMillis) {
        boolean same = newLeader.equals(leader) && newTerm == term;
        log.accept("event=" + (same ? "leader-resumed" : "leader-changed") + " leader=" + newLeader + " term=" + newTerm
                + " previous=" + Objects.requireNonNullElse(leader, "-")
                + " durationMs=" + (lostMillis == null ? 0 : Math.max(0, nowMillis - lostMillis))
                + " cause=\"" + Objects.requireNonNullElse(cause, UNOBSERVED) + "\"");
        leader = newLeader;
        term = newTerm;
        lostMillis = null;
        cause = null;
    }
}
