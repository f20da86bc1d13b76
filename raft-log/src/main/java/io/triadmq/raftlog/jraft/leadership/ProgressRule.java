package io.triadmq.raftlog.jraft.leadership;

import io.triadmq.raftlog.LogHealth;
import io.triadmq.raftlog.LogHealth.Stage;
import io.triadmq.raftlog.jraft.node.Fitness;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides from samples whether a node is stalled, whether it should look for a successor, and when it may lead again. The rule
 * looks only at how long entries wait, and never at the cause. It reads no clock. Not thread-safe.
 */
final class ProgressRule {
    /** A good disk may take a second for an fsync while the machine writes back a lot. */
    private static final Duration MIN_LIMIT = Duration.ofSeconds(3);

    private static final int ELECTION_TIMEOUTS = 3;

    /** A longer gap between samples is a pause of the whole process, after which the stages get time to move. */
    private static final long MAX_STEP_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long FIRST_BACKOFF_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long MAX_BACKOFF_NANOS = TimeUnit.MINUTES.toNanos(32);

    /**
     * @param ledTerm the term in which the node leads; 0 if it does not
     * @param proposing whether proposals have no outcome yet
     * @param queued whether some of them are not in the log yet
     * @param locked whether Raft's lock is taken, as during a write of the vote file
     */
    record Sample(
            long ledTerm,
            boolean knowsLeader,
            boolean proposing,
            boolean queued,
            boolean locked,
            long last,
            long written,
            long committed,
            long applied) {}

    private final long limitNanos;
    private final long commitLimitNanos;
    private final long loneCommitLimitNanos;
    private final long deferNanos;
    private final StageDelay write = new StageDelay();
    private final StageDelay commit = new StageDelay();
    private final StageDelay apply = new StageDelay();

    private Sample previous = new Sample(0, false, false, false, false, 0, 0, 0, 0);

    // Nanoseconds since the first sample, without pauses.
    private long now;
    private long appendedAt;
    private long unlockedAt;
    private long writtenAt;
    private long leaderKnownAt;
    private long steadyFrom;
    private long backoffUntil;

    private long backoffNanos;

    ProgressRule(Duration electionTimeout) {
        deferNanos = ELECTION_TIMEOUTS * electionTimeout.toNanos();
        limitNanos = Math.max(MIN_LIMIT.toNanos(), deferNanos);
        // 4.5 s: the search, the election and the clients' retries took up to 4 s more, and sends must resume within 10
        // s.
        commitLimitNanos = limitNanos * 3 / 2;
        // 7.5 s for an entry that delays no other: a message of 4 MB reaches two followers at 10 Mbit/s.
        loneCommitLimitNanos = limitNanos * 5 / 2;
    }

    void sample(Sample next, long elapsedNanos) {
        now += Math.min(elapsedNanos, MAX_STEP_NANOS);
        boolean leads = next.ledTerm() != 0;
        boolean grew = next.last() != previous.last();
        write.sample(next.last(), next.written(), now);
        commit.sample(leads && next.ledTerm() == previous.ledTerm() ? next.last() : 0, next.committed(), now);
        apply.sample(next.committed(), next.applied(), now);
        // A leader's proposals may wait for the entries before them. A follower must refuse them at once.
        if (!next.proposing() || (leads && (grew || next.applied() < next.last()))) {
            appendedAt = now;
        }
        if (!next.locked() || grew) {
            unlockedAt = now;
        }
        if (next.written() >= next.last() || next.written() != previous.written()) {
            writtenAt = now;
        }
        if (next.knowsLeader()) {
            leaderKnownAt = now;
        }
        if (fitness().isSlow()) {
            steadyFrom = now + commitLimitNanos;
        }
        previous = next;
    }

    /**
     * The stage for which this leader should look for a successor; null if there is none. A slow write counts through apply, which
     * waits for it only when a majority was faster.
     */
    @Nullable
    Stage reasonToResign() {
        if (previous.ledTerm() == 0) {
            return null;
        }
        // This disk has stopped, and a majority's disks have not. Half the limit lets sends resume within the 3 s
        // timeout of RocketMQ's client.
        if (Math.min(now - writtenAt, age(Stage.APPLY)) >= limitNanos / 2) {
            return Stage.APPLY;
        }
        return Stream.of(Stage.APPLY, Stage.APPEND, Stage.COMMIT)
                .filter(stage -> age(stage) >= limit(stage))
                .findFirst()
                .orElse(null);
    }

    /** A node is lagging at half the limit. So if all nodes stall together, the followers say so before the leader asks. */
    Fitness fitness() {
        long worst = Math.max(age(Stage.APPEND), Math.max(age(Stage.WRITE), age(Stage.APPLY)));
        if (worst >= limitNanos / 2) {
            return worst >= limitNanos ? Fitness.STALLED : Fitness.LAGGING;
        }
        return now < backoffUntil ? Fitness.RESIGNED : Fitness.FIT;
    }

    /** Whether this node has not lagged for so long that it cannot have delayed an overdue commit. */
    boolean isSteady() {
        return now >= steadyFrom;
    }

    /** An unfit node lets the others stand first. It must stand in the end, because it may have the only complete log. */
    boolean defersElection() {
        Fitness fitness = fitness();
        return fitness != Fitness.FIT && now - leaderKnownAt < (fitness.isSlow() ? deferNanos : deferNanos / 2);
    }

    /** Whether the other nodes may not have had their turn in an election yet. */
    boolean knewLeaderRecently() {
        return now - leaderKnownAt < deferNanos / 2;
    }

    /** Starts the backoff, which doubles while the trouble keeps coming back. */
    void resigned() {
        boolean again = backoffNanos > 0 && now - backoffUntil < MAX_BACKOFF_NANOS;
        backoffNanos = again ? Math.min(2 * backoffNanos, MAX_BACKOFF_NANOS) : FIRST_BACKOFF_NANOS;
        backoffUntil = now + backoffNanos;
    }

    /** Names the likeliest cause first. A follower that works through a backlog is healthy. */
    LogHealth health() {
        for (Stage stage : List.of(Stage.WRITE, Stage.APPLY, Stage.APPEND, Stage.COMMIT)) {
            long waited = stage == Stage.APPLY && previous.ledTerm() == 0 ? apply.standstillNanos(now) : age(stage);
            if (waited >= limit(stage)) {
                return new LogHealth(stage, Duration.ofNanos(waited), now < backoffUntil);
            }
        }
        return new LogHealth(null, Duration.ZERO, now < backoffUntil);
    }

    private long limit(Stage stage) {
        if (stage != Stage.COMMIT) {
            return limitNanos;
        }
        return previous.queued() || previous.last() - previous.committed() > 1
                ? commitLimitNanos
                : loneCommitLimitNanos;
    }

    private long age(Stage stage) {
        return switch (stage) {
            case APPEND -> now - appendedAt;
            case WRITE -> Math.max(write.ageNanos(now), now - unlockedAt);
            case COMMIT -> commit.ageNanos(now);
            case APPLY -> apply.ageNanos(now);
        };
    }
}
