package io.triadmq.raftlog;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * One replica of a replicated log. Thread-safe, except that {@link #append} orders only the calls of one thread: the
 * entries of one thread enter the log in call order.
 *
 * @param <R> what the state machine answers per entry
 */
public interface CommitLog<R> extends ReadableLog, AutoCloseable {
    /**
     * Proposes an entry; only the leader can. Never blocks for long: above the in-flight limit it is refused as BUSY.
     *
     * @param payload becomes the log's: do not change it afterwards
     * @param expectedTerm the term in which the caller believes that it leads (from {@link StateMachine#onLeaderStart}); in
     *     any other term the entry is refused, so nothing queued before a step-down enters a later term
     * @param done called exactly once; for Applied on the apply thread in log order (must not block), otherwise on any
     *     thread
     */
    void append(byte[] payload, long expectedTerm, Consumer<AppendOutcome<R>> done);

    /** False for a moment after a snapshot installation: the state is the new one then, and the log still the old one. */
    default boolean fitsState() {
        return true;
    }

    /**
     * How much of the last segment is in use, from 0 to 1, while the disk has no room for the next one; 0 while it has. An
     * append that needs the next one breaks the replica then.
     */
    default double lastSegmentUse() {
        return 0;
    }

    LogStatus status();

    /** How often this replica has fsynced appended entries since it started. */
    default long fsyncs() {
        return 0;
    }

    /** On a leader, the network's round trip to the nearest followers that make a majority; 0 while unknown. Never blocks. */
    default long roundTripNanos() {
        return 0;
    }

    /**
     * Names the followers at which readers wait. This leader sends them each entry and each commit at once, at the cost of one small request
     * per commit. Other followers learn of a commit with later entries or the next heartbeat. Repeat the call in each term. Never blocks.
     */
    default void setFollowersWithReaders(Set<String> nodeIds) {}

    /** Whether entries make progress here. Never blocks. */
    default LogHealth health() {
        return LogHealth.OK;
    }

    /** Lets the replica watch the owner's queue too, and name the leader to it while apply hangs. */
    default void attach(LogOwner owner) {}

    /** Starts to exchange clock readings with the other members. */
    default void exchangeClocks(ClockExchange exchange) {}

    /** Asks the other members for their clock readings now. Never blocks. */
    default void askForClocks() {}

    /** The steps of recent leader changes on this node. A log without elections has none, and keeps none. */
    default ElectionJournal elections() {
        return new ElectionJournal(Clock.systemUTC());
    }

    /**
     * Deletes whole segments that end at or below {@code position}, as far as the Raft prefix allows (it is moved when
     * needed, which may take two calls with an entry between them). Blocks; not for event loops.
     *
     * @return the new minimum position
     */
    long deleteBefore(long position) throws IOException;

    /**
     * Writes a checkpoint of the state into an empty directory, and says which bytes of the log belong to it. Apply pauses
     * meanwhile. Blocks. On failure the directory is deleted.
     */
    default LogSnapshot snapshot(Path directory) throws IOException {
        throw new IOException("this log takes no snapshots");
    }

    /** Fsyncs everything that was appended on this replica so far. Blocks. */
    void force() throws IOException;

    /**
     * Transfers leadership to {@code nodeId} or (empty) to the most suitable member.
     *
     * @return completes normally when this node no longer leads, or at once when {@code nodeId} is itself and leads;
     *     exceptionally when it still leads after the timeout
     */
    CompletableFuture<Void> transferLeadership(String nodeId, Duration timeout);

    /**
     * A member noticed that the leader's process is gone (connection closed and refused on reconnect): ask for an
     * election now instead of waiting for the timeout. Raft safety is unaffected. Does nothing unless this node
     * follows exactly {@code deadLeader} in exactly {@code term}.
     */
    void suspectLeader(String deadLeader, long term);

    /** While set, this member refuses a leadership transfer. When the group has no leader, it stands for election after the others. */
    void declineLeadership(boolean decline);

    /** Term of the last entry in this node's log; 0 when there is none. */
    default long lastTerm() {
        return 0;
    }

    /** The newest roster that this node knows, from its log or from another node. It may not be committed yet. */
    default Roster roster() {
        throw new UnsupportedOperationException("this log has no roster");
    }

    /** Empty for a log that keeps no identity. Never blocks. */
    default Optional<ReplicaIdentity> identity() {
        return Optional.empty();
    }

    /** The last site takeovers that have led to this replica's generation, oldest first. */
    default List<Takeover> takeovers() {
        return List.of();
    }

    /**
     * Ends this replica's part in its group, and makes its seat {@code REMOVED}. That lasts until a restart, or permanently
     * if {@code winner} is a newer generation. Never blocks.
     */
    default void fence(Lineage winner) {}

    /** Whether this node is in {@link #roster()}. */
    default Roster.Seat seat() {
        return Roster.Seat.MEMBER;
    }

    /**
     * Calls the listener with the current roster, and again after each change of the roster or of {@link #seat()}. The
     * calls come in order on one internal thread and must not block. Changes in quick succession may be merged.
     */
    default void onRosterChange(Consumer<Roster> listener) {}

    /** Gives a node that looks for its group more nodes to ask than its configured peers. Replaces the last such list. */
    default void introduce(List<CommitLogConfig.Peer> nodes) {}

    /**
     * Adds a node as a learner. The node must run, with an empty store.
     *
     * <p>This method, {@link #promote}, {@link #remove} and {@link #replace} work on the leader only, and only when every
     * member runs a release that can change members. They complete when the change is committed, or fail with a
     * {@link RosterChangeException}. A call whose result already holds succeeds, so every call can be retried.
     */
    default CompletableFuture<Void> addLearner(CommitLogConfig.Peer peer) {
        return fixedMembers();
    }

    /** Makes learners voters, all in one step. Each must have {@linkplain MemberProgress#caughtUp caught up}. */
    default CompletableFuture<Void> promote(Set<String> ids) {
        return fixedMembers();
    }

    /**
     * Removes a voter or a learner. A leader that is to be removed transfers leadership and fails with {@code NOT_LEADER};
     * the caller retries the call on the new leader.
     */
    default CompletableFuture<Void> remove(String id) {
        return fixedMembers();
    }

    /** Promotes a learner and removes another member in one step. Treats the leader as {@link #remove} does. */
    default CompletableFuture<Void> replace(String oldId, String learnerId) {
        return fixedMembers();
    }

    /** Asks a member for its progress. Works on the leader only; takes up to about two seconds. */
    default CompletableFuture<MemberProgress> progress(String id) {
        return fixedMembers();
    }

    private static <T> CompletableFuture<T> fixedMembers() {
        return CompletableFuture.failedFuture(
                new RosterChangeException(RosterChangeException.Reason.INVALID, "this log cannot change its members"));
    }

    /** Directory this replica lives in. */
    Path directory();

    /** Stops the replica: pending appends end as Unknown, everything appended is fsynced. Blocks. Idempotent. */
    @Override
    void close();
}
