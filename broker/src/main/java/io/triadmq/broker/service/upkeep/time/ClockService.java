package io.triadmq.broker.service.upkeep.time;

import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.entry.TimeCommand;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.store.sequencer.ClockComparison;
import io.triadmq.broker.store.sequencer.GroupClock;
import io.triadmq.broker.store.sequencer.Witnesses;
import io.triadmq.broker.store.time.TimeSteps;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.raftlog.SegmentInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Protects delayed messages and retention from wrong clocks, by comparing the nodes' clocks with the broker group's
 * time. The leader moves that time to the majority's clock. A node whose clock is an outlier declines leadership, and
 * expiry pauses while the clocks disagree. The package comment has the rules, and {@link Witnesses} says when delayed
 * messages can still come early. Thread-safe.
 *
 * <p>A step is a jump of the broker group's time that is recorded in the log. A witness is a NameServer, or another
 * broker group's leader, on another machine, whose clock can confirm such a jump. Log time is the timestamp that the
 * leader puts on each log entry.
 */
public final class ClockService {
    private static final Logger LOG = LoggerFactory.getLogger(ClockService.class);

    /** How often to call {@link #check}. */
    public static final long CHECK_MILLIS = 500;

    /** Readings are up to 1 s old, so clocks that jump together differ for a moment. */
    private static final long STEADY_MILLIS = 3_000;

    /** A brief error of all clocks changes nothing. */
    private static final long JUMP_LASTS_MILLIS = 60_000;

    /** A lone node without a witness adopts no larger jump by itself. */
    private static final long LARGE_JUMP_MILLIS = 60_000;

    private static final long HANDOVER_PAUSE_MILLIS = 15_000;

    private final Replica replica;
    private final Leadership leadership;
    private final GroupClock clock;
    private final NodeIdentity identity;
    private final boolean confirmsForwardJumps;
    private final Supplier<Duration> keep;
    private final Runnable handOver;

    // Guarded by this. Times are monotonic.
    private final Map<String, Long> since = new HashMap<>();
    private long handOverAt;
    private long seenLogMillis;
    private long seenAt;

    /** The term in which a step is in flight; 0 if none is. */
    private volatile long steppingTerm;

    private volatile List<NodeCondition> conditions = List.of();

    /**
     * @param confirmsForwardJumps whether the leader confirms a forward jump without an operator. On a developer's machine,
     *     such a jump follows each sleep.
     * @param keep the retention time
     */
    public ClockService(
            Replica replica,
            Leadership leadership,
            NodeIdentity identity,
            boolean confirmsForwardJumps,
            Supplier<Duration> keep,
            Runnable handOver) {
        this.replica = replica;
        this.leadership = leadership;
        this.clock = replica.clock();
        this.identity = identity;
        this.confirmsForwardJumps = confirmsForwardJumps;
        this.keep = keep;
        this.handOver = handOver;
    }

    /** May block for a small file. */
    public void check() {
        judge();
        try {
            clock.store();
        } catch (IOException e) {
            LOG.warn("the broker group's time is not stored: {}", e.toString());
        }
    }

    private synchronized void judge() {
        Leadership.View view = leadership.current();
        if (!view.leading() && view.leaderId() != null) {
            clock.follow(view.leaderId());
        } else if (isStepping()) {
            return;
        }
        ClockComparison clocks = clock.compare();
        Long right = rightTime(clocks);
        long jump = right == null ? 0 : right;
        boolean outlier = lasts("outlier", right != null && isLarge(clocks.own() - right), STEADY_MILLIS);
        boolean split = lasts("split", right == null && clocks.heard().size() > clocks.voters() / 2, STEADY_MILLIS);
        boolean jumped = lasts("jumped", view.leading() && isLarge(jump), STEADY_MILLIS);
        boolean believed = lasts("believed", Math.abs(jump) > GroupClock.FOLLOWED_MILLIS, JUMP_LASTS_MILLIS);
        boolean guessed = clock.guessedFrom() != GroupClock.CERTAIN;
        Witnesses witnesses = clocks.witnesses();
        boolean opposed = isLarge(jump) && !witnesses.allow(jump);
        boolean needsOperator = opposed
                || (clocks.isAlone()
                        && witnesses.clocks().isEmpty()
                        && (guessed ? -jump : Math.abs(jump)) > LARGE_JUMP_MILLIS);
        if (view.leading() && confirmsForwardJumps && right != null && hasUnconfirmedAdvance(clocks, right)) {
            move(jump, identity.nodeId(), applied -> {});
        } else if (view.leading() && guessed && opposed && !witnesses.silent()) {
            // As at a start, the earlier of the two times that are possible counts.
            Stream.concat(
                            Stream.of(jump).filter(it -> it > 0),
                            witnesses.median(0, /* hasOwnClock= */ jump > 0).stream())
                    .min(Long::compare)
                    .ifPresent(millis -> move(millis, "", applied -> {}));
        } else if (view.leading()
                && right != null
                && !needsOperator
                && (believed || guessed || Math.abs(jump) <= GroupClock.FOLLOWED_MILLIS)) {
            move(jump, "", applied -> {});
        }
        replica.declineLeadership("clock", outlier);
        if (outlier && view.leading() && clock.monotonicMillis() >= handOverAt) {
            handOverAt = clock.monotonicMillis() + HANDOVER_PAUSE_MILLIS;
            handOver.run();
        }

        ClockConditions found = new ClockConditions(identity);
        if (outlier) {
            found.outlier(clocks.own() - jump);
        } else if (split) {
            found.split(clocks.heard());
        } else if (jumped) {
            found.jumped(jump, needsOperator, witnesses.silent());
        } else if (view.leading()) {
            found.doubted(doubtedMillis(clocks));
        }
        conditions = found.all();
    }

    /** Whether this node's clock has jumped ahead with the majority's, or expiry still doubts an earlier advance. */
    private boolean hasUnconfirmedAdvance(ClockComparison clocks, long jump) {
        if (isLarge(clocks.own() - jump)) {
            return false;
        }
        return isLarge(jump) ? jump > 0 : doubtedMillis(clocks) > 0;
    }

    private long doubtedMillis(ClockComparison clocks) {
        return clock.steps().doubtedMillis(clock.millis(), keep.get(), clocks.isAlone());
    }

    /** The majority's clock. Without one, a clock that an operator has confirmed, until it jumps. Null if there is neither. */
    private @Nullable Long rightTime(ClockComparison clocks) {
        Long majority = clocks.majority();
        Long confirmed = clocks.heard().get(clock.steps().confirmedNode());
        return majority != null ? majority : confirmed == null || isLarge(confirmed) ? null : confirmed;
    }

    /** Ask before the clocks are compared, or a jump could be corrected twice. */
    private boolean isStepping() {
        return steppingTerm != 0 && steppingTerm == leadership.current().term();
    }

    private static boolean isLarge(long millis) {
        return Math.abs(millis) > ClockComparison.TOLERANCE_MILLIS;
    }

    private boolean lasts(String state, boolean holds, long millis) {
        long now = clock.monotonicMillis();
        Long began = since.compute(state, (name, old) -> holds ? Objects.requireNonNullElse(old, now) : null);
        return began != null && now - began >= millis;
    }

    /** Also takes log time back if it is ahead, as after an upgrade. A step waits until the timers have followed the last one. */
    private void move(long millis, String confirmedNode, Consumer<Boolean> done) {
        TimeSteps steps = clock.steps();
        long logMillis = replica.appliedTime();
        boolean logIsAhead = logMillis - clock.millis() > ClockComparison.TOLERANCE_MILLIS;
        if (!(isLarge(millis) || logIsAhead || !confirmedNode.isEmpty())) {
            clock.adjust(millis);
            done.accept(true);
        } else if (steps.shift() == null) {
            LOG.warn("the time of the broker group moves by {} ms", millis);
            steppingTerm = leadership.current().term();
            replica.stepTime(
                    new TimeCommand.StepTime(
                            steps.number() + 1,
                            clock.millis() + millis,
                            millis,
                            confirmedNode,
                            millis > 0 ? Math.max(0, clock.guessedFrom()) : 0),
                    applied -> {
                        steppingTerm = 0;
                        done.accept(applied);
                    });
        } else {
            done.accept(false);
        }
    }

    /**
     * Adopts the majority's clock, or else the clock that is nearest to the operator's. For the leader.
     *
     * @param force also if that clock differs from the operator's
     * @param done gets the id of the node whose clock counts
     */
    public synchronized void confirm(long operatorMillis, boolean force, Consumer<Outcome<String>> done) {
        Outcome<String> busy = Outcome.refused(Cause.NOT_READY, "the time or the leader is changing; try again");
        if (isStepping()) {
            done.accept(busy);
            return;
        }
        ClockComparison clocks = clock.compare();
        Long majority = clocks.majority();
        long operator = operatorMillis - clock.millis();
        long wanted = majority == null ? operator : majority;
        Map.Entry<String, Long> nearest = Collections.min(
                clocks.heard().entrySet(), Comparator.comparingLong(it -> Math.abs(it.getValue() - wanted)));
        String node = nearest.getKey();
        long off = nearest.getValue() - operator;
        if (!force && Math.abs(off) > LARGE_JUMP_MILLIS) {
            done.accept(Outcome.refused(
                    Cause.ILLEGAL_OPERATION,
                    "the clock of " + node + " is " + ClockOffsets.describe(off)
                            + " this machine's; correct the wrong one, or use --force"));
        } else {
            LOG.warn("an operator confirms the clock of {}", node);
            move(nearest.getValue(), node, applied -> done.accept(applied ? Outcome.done(node) : busy));
        }
    }

    /**
     * The time by which messages expire: 0 while the clocks are in doubt, and else the broker group's time without the doubted steps.
     * It is never more than 1 hour ahead of the log, whose next entry may record a step. That limit advances while the log stands
     * still, so that retention can free a full disk.
     */
    public synchronized long expiryMillis() {
        ClockComparison clocks = clock.compare();
        Long right = rightTime(clocks);
        long logMillis = replica.appliedTime();
        if (logMillis != seenLogMillis) {
            seenLogMillis = logMillis;
            seenAt = clock.monotonicMillis();
        }
        if (right == null || isLarge(right) || isLarge(clocks.own() - right)) {
            return 0;
        }
        long now =
                Math.min(clock.millis(), logMillis + clock.monotonicMillis() - seenAt + TimeSteps.MIN_DOUBTED_MILLIS);
        return now - clock.steps().doubtedMillis(now, keep.get(), clocks.isAlone());
    }

    /** The age of a sealed segment by {@link #expiryMillis}. */
    public Duration ageOf(SegmentInfo segment) {
        long stamp = clock.steps().correct(segment.lastModified().toEpochMilli(), segment.endPosition() - 1);
        return Duration.ofMillis(expiryMillis() - stamp);
    }

    public List<NodeCondition> conditions() {
        return conditions;
    }
}
