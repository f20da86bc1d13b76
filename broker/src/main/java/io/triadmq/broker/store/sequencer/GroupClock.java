package io.triadmq.broker.store.sequencer;

import io.triadmq.broker.store.time.ExpiryTime;
import io.triadmq.broker.store.time.TimeSteps;
import io.triadmq.protocol.cluster.MachineClock;
import io.triadmq.protocol.env.Environment;
import io.triadmq.raftlog.ClockExchange;
import io.triadmq.raftlog.CommitLog;
import io.triadmq.raftlog.CommitLogConfig;
import io.triadmq.raftlog.Roster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the broker group's time on this node: a clock that all its nodes share. Timestamps, timers and expiry use it,
 * so that a jump of one machine's clock does not fire or expire anything early.
 *
 * <p>It runs on {@link ElapsedTime}, and follows the machine's clock only while that is within 500 ms. A follower
 * copies the leader's time. The leader's time moves by more than 5 s only through a {@code StepTime} command, which
 * {@code ClockService} proposes. The package comment of {@code io.triadmq.broker.service.upkeep.time} has the rules.
 * Thread-safe.
 */
public final class GroupClock extends Clock implements ClockExchange {
    private static final Logger LOG = LoggerFactory.getLogger(GroupClock.class);

    /** A synchronized clock is corrected by less at a time. */
    public static final long FOLLOWED_MILLIS = 500;

    private static final long MAX_ROUND_TRIP_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long READING_VALID_MILLIS = 10_000;

    /** How long a leader that has just started waits for the nodes' clocks, and how often it asks. It waits twice as long for NameServers. */
    private static final long WAIT_MILLIS = 1_500;

    private static final long ASK_MILLIS = 200;
    private static final long WARN_MILLIS = 10_000;

    /** The value of {@link #guessedFrom} for a time that is no guess. */
    public static final long CERTAIN = -1;

    /**
     * Another node's clocks, each minus this node's monotonic time.
     *
     * @param time the broker group's time there; null if that node does not know it yet
     * @param step the number of the last step that this time includes
     */
    private record Reading(
            long heardAt, long wall, @Nullable Long time, long step, long guessedFrom, long bootId) {}

    private final LongSupplier wallMillis;
    private final LongSupplier monotonicNanos;
    private final ElapsedTime elapsed;
    private final Map<String, Reading> readings = new ConcurrentHashMap<>();
    private final String self;
    private final Path file;
    private final long bootId;
    private final LongSupplier uptimeMillis;
    private final OutsideClocks outside = new OutsideClocks(this::monotonicMillis);
    private volatile Supplier<TimeSteps> steps = () -> TimeSteps.NONE;
    private volatile BooleanSupplier logFollowsTime = () -> false;
    private volatile @Nullable CommitLog<?> log;

    private volatile StoredTime stored;
    private final boolean ranBefore;

    // Guarded by this.
    /** The broker group's time minus the monotonic time. */
    private long base;

    private long step;
    private boolean known;

    /** The time comes from the machine's uptime, and no other node has confirmed it. */
    private boolean resumed;

    private long guessedFrom;
    private long waitingSince = -1;
    private long askedAt = -ASK_MILLIS;
    private long warnAt;

    /** Uses the clocks of this process's environment. */
    public GroupClock(CommitLogConfig log) {
        this(
                log.selfId(),
                log.directory(),
                Environment.current()::currentTimeMillis,
                Environment.current()::nanoTime,
                Environment.current().bootId());
    }

    /**
     * @param directory of the node's log
     * @param bootId 0 keeps the machine's uptime out of use
     */
    public GroupClock(String self, Path directory, LongSupplier wallMillis, LongSupplier monotonicNanos, long bootId) {
        this.self = self;
        this.file = directory.resolve("clock");
        this.wallMillis = wallMillis;
        this.monotonicNanos = monotonicNanos;
        this.bootId = bootId;
        this.uptimeMillis = Environment.current()::uptimeMillis;
        this.stored = StoredTime.read(file);
        this.ranBefore = Files.exists(file);
        this.guessedFrom = stored.guessedFrom();
        this.step = stored.step();
        this.resumed = bootId != 0 && bootId == stored.bootId();
        this.known = resumed;
        this.base = resumed ? stored.timeAtBoot() + uptimeMillis.getAsLong() : wallMillis.getAsLong();
        this.elapsed = new ElapsedTime(wallMillis, monotonicNanos, bootId == 0 ? () -> 0 : uptimeMillis);
    }

    public OutsideClocks outside() {
        return outside;
    }

    /**
     * The log and the state exist only after the sequencer. Call this before the sequencer starts.
     *
     * @param followsTime false for a new log, and for an old store before its first term under this release
     */
    public void attach(CommitLog<?> commitLog, Supplier<TimeSteps> applied, BooleanSupplier followsTime) {
        steps = applied;
        logFollowsTime = followsTime;
        log = commitLog;
        commitLog.exchangeClocks(this);
    }

    /** The log time of this node while it leads. */
    public LogClock newLogClock() {
        return new LogClock(this::millis, monotonicNanos, this::prepareToLead);
    }

    public TimeSteps steps() {
        return steps.get();
    }

    @Override
    public synchronized long millis() {
        TimeSteps applied = steps.get();
        if (applied.number() > step) {
            // The others may have begun again from another time while this node was down.
            known &= !resumed && applied.number() == step + 1;
            base += known ? applied.shiftMillis() : 0;
            guessedFrom = CERTAIN;
            step = applied.number();
        }
        long passed = monotonicMillis();
        long shown = wallMillis.getAsLong() - passed;
        if (!known || Math.abs(shown - base) <= FOLLOWED_MILLIS) {
            base = shown;
        }
        return base + passed;
    }

    /** The time by which messages expire. A node that has only its machine's clock lets none expire, because that clock may be wrong. */
    public synchronized ExpiryTime expiryTime() {
        while (true) {
            TimeSteps applied = steps.get();
            long now = millis();
            if (applied.number() == steps.get().number()) {
                // A follower may have copied a step of the leader's time before it has applied that step.
                return known && step == applied.number() ? new ExpiryTime(now, applied) : ExpiryTime.UNKNOWN;
            }
        }
    }

    /** The time since this node's start, including suspends of the machine. */
    public long monotonicMillis() {
        return elapsed.millis();
    }

    /**
     * {@link #CERTAIN}, unless the time was chosen at a start without enough clocks, and they have not agreed with it since. Then it
     * is the log position from which timers were set by the guessed time.
     */
    public synchronized long guessedFrom() {
        return guessedFrom;
    }

    /** Moves the time without a replicated step. */
    public synchronized void adjust(long millis) {
        base += millis;
        guessedFrom = CERTAIN;
    }

    /** Copies the leader's time. */
    public synchronized void follow(String leader) {
        millis();
        Reading reading = readings.get(leader);
        if (reading != null && reading.time != null && isCurrent(reading)) {
            copy(reading);
        }
    }

    private void copy(Reading reading) {
        base = Objects.requireNonNull(reading.time);
        step = reading.step;
        guessedFrom = reading.guessedFrom;
        known = true;
        resumed = false;
    }

    private boolean isCurrent(Reading reading) {
        return reading.step >= step && isFresh(reading);
    }

    private boolean isFresh(Reading reading) {
        return monotonicMillis() - reading.heardAt <= READING_VALID_MILLIS;
    }

    /** Returns false while a new leader has to wait for other clocks. */
    private boolean prepareToLead(long logMillis) {
        synchronized (this) {
            if (step > steps.get().number()) { // The log has lost its end.
                step = steps.get().number();
                known = false;
            }
        }
        long logEnd = Objects.requireNonNull(log).status().endPosition();
        ClockComparison clocks = compare();
        boolean ask;
        synchronized (this) {
            if (chooseTime(logMillis, logEnd, clocks)) {
                waitingSince = -1;
                known = true;
                resumed = false;
                return true;
            }
            ask = monotonicMillis() - askedAt >= ASK_MILLIS;
            askedAt = ask ? monotonicMillis() : askedAt;
        }
        if (ask) {
            Objects.requireNonNull(log).askForClocks();
        }
        return false;
    }

    /** A time before the end of the log is wrong. Of the others the earliest is the safest, because it makes nothing early. */
    private boolean chooseTime(long logMillis, long logEnd, ClockComparison clocks) {
        boolean logHasTime = logFollowsTime.getAsBoolean();
        long logOffset = logMillis - millis();
        Predicate<Long> possible = offset -> offset >= logOffset - ClockComparison.TOLERANCE_MILLIS;
        boolean usable = known && possible.test(0L);
        Optional<Reading> told = readings.values().stream()
                .filter(it -> isCurrent(it) && it.time != null && possible.test(it.time - base))
                .filter(it -> !usable || (resumed && Objects.requireNonNull(it.time) < base - FOLLOWED_MILLIS))
                .min(Comparator.comparingLong(it -> Objects.requireNonNull(it.time)));
        told.ifPresent(this::copy);
        if (usable || told.isPresent()) {
            return true;
        }
        Long majority = clocks.majority();
        Stream<Long> candidates = majority != null && !clocks.isAlone()
                ? Stream.of(majority)
                : Stream.concat(clocks.heard().values().stream(), Stream.of(clocks.own() + stored.ownOffset()));
        List<Long> own = candidates.filter(possible).sorted().toList();
        Optional<Long> chosen = own.stream().findFirst();
        // Only witnesses, the clocks of machines outside the broker group, can distinguish a downtime from clocks that
        // were set ahead.
        boolean downtime = logMillis > 0
                && chosen.map(it -> !ClockComparison.agree(it, logOffset)).orElse(logHasTime);
        Witnesses witnesses = clocks.witnesses();
        boolean incomplete = majority == null
                || (downtime && (witnesses.pending() || clocks.heard().size() < clocks.voters()));
        waitingSince = waitingSince < 0 ? monotonicMillis() : waitingSince;
        if (incomplete && monotonicMillis() - waitingSince < (downtime && witnesses.pending() ? 2 : 1) * WAIT_MILLIS) {
            return false;
        }
        if (logHasTime && guessedFrom == CERTAIN && downtime && witnesses.silent() && !ranBefore) {
            // A restored store cannot continue from the time of its last entry. The number that identifies a restore's
            // loss of messages comes from the time, and must not repeat.
            if (monotonicMillis() >= warnAt) {
                warnAt = monotonicMillis() + WARN_MILLIS;
                LOG.warn(
                        "this restored store serves once a NameServer has told the time, but none answers ({}); start one, or check namesrvAddr",
                        outside.called());
            }
            return false;
        }
        if (logHasTime && (guessedFrom != CERTAIN || (downtime && witnesses.silent()))) {
            chosen = Optional.empty();
        } else if (downtime) {
            Optional<Long> witness = witnesses
                    .median(logOffset - stored.witnessOffset(), !own.isEmpty())
                    .map(it -> it + stored.witnessOffset());
            chosen = witness.flatMap(seen -> own.stream()
                            .filter(it -> ClockComparison.agree(it, seen))
                            .findFirst())
                    .or(() -> Stream.concat(own.stream(), witness.stream()).min(Long::compare));
        }
        // A log that an older release wrote may be ahead for good, while its timers go by the clocks.
        base += chosen.orElse(majority != null && !logHasTime ? majority : logOffset);
        if (guessedFrom == CERTAIN && (chosen.isEmpty() || majority == null)) {
            // If the time was wrong before the start, the older timers must follow a correction too.
            guessedFrom = stored.witnessOffset() == 0 ? logEnd : 0;
        }
        return true;
    }

    public ClockComparison compare() {
        List<String> voters = voters();
        synchronized (this) {
            long now = millis();
            long own = wallMillis.getAsLong() - now;
            SortedMap<String, Long> heard = new TreeMap<>();
            List<MachineClock> machines = new ArrayList<>(List.of(new MachineClock(bootId, own)));
            for (String id : voters) {
                Reading reading = readings.get(id);
                if (id.equals(self)) {
                    heard.put(id, own);
                } else if (reading != null && isFresh(reading)) {
                    heard.put(id, reading.wall - base);
                    machines.add(new MachineClock(reading.bootId, reading.wall - base));
                }
            }
            return new ClockComparison(own, heard, voters.size(), outside.compare(base, machines));
        }
    }

    private List<String> voters() {
        try {
            return Objects.requireNonNull(log).roster().voters().stream()
                    .map(Roster.Member::id)
                    .toList();
        } catch (UnsupportedOperationException noRoster) {
            return List.of(self);
        }
    }

    /** Stores what a restart needs, if that has changed. May block; for one thread. */
    public void store() throws IOException {
        long monotonicAtBoot = monotonicMillis() - uptimeMillis.getAsLong();
        Witnesses witnesses = compare().witnesses();
        StoredTime next;
        synchronized (this) {
            long now = millis();
            boolean guessed = guessedFrom != CERTAIN;
            long own = now - wallMillis.getAsLong();
            next = new StoredTime(
                    bootId,
                    base + monotonicAtBoot,
                    step,
                    guessedFrom,
                    guessed ? stored.ownOffset() : Math.abs(own) < 4 * FOLLOWED_MILLIS ? 0 : own,
                    guessed || witnesses.silent()
                            ? stored.witnessOffset()
                            : witnesses.allow(0)
                                    ? 0
                                    : -witnesses
                                            .median(-now, /* hasOwnClock= */ true)
                                            .orElse(0L));
            if (!known || next.isNear(stored)) {
                return;
            }
        }
        stored = next;
        next.write(file);
    }

    @Override
    public synchronized List<Long> read() {
        long now = millis();
        return List.of(wallMillis.getAsLong(), known ? now : 0, step, guessedFrom, bootId);
    }

    @Override
    public void heard(String nodeId, @Nullable List<Long> reading, long roundTripNanos) {
        if (reading != null && reading.size() >= 5 && roundTripNanos <= MAX_ROUND_TRIP_NANOS) {
            long at = monotonicMillis() - TimeUnit.NANOSECONDS.toMillis(roundTripNanos / 2);
            long time = reading.get(1);
            readings.put(
                    nodeId,
                    new Reading(
                            at,
                            reading.get(0) - at,
                            time == 0 ? null : time - at,
                            reading.get(2),
                            reading.get(3),
                            reading.get(4)));
        }
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(millis());
    }

    @Override
    public ZoneId getZone() {
        return ZoneOffset.UTC;
    }

    @Override
    @SuppressWarnings("UnnecessaryMethodReference") // This object's own withZone would call itself.
    public Clock withZone(ZoneId zone) {
        InstantSource source = this::instant;
        return source.withZone(zone);
    }
}
