package io.triadmq.broker.service.messaging.health;

import io.triadmq.broker.service.messaging.deadletter.MemberCalls;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.state.RetryTimers;
import io.triadmq.protocol.env.Environment;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks at the active consumer groups in the background, on the leader. A consumer group is watched while it has
 * members and a backlog, or failed messages. It gets a look every 30 s, and every 5 s while it has failed messages or
 * is nearly stuck. An idle one costs a few map reads every 30 s if it has members, and otherwise nothing.
 *
 * <p>Thread-safe. The looks run on a pool, one round at a time.
 *
 * <p>A new leader finds a failing consumer group again within about 30 s, and a stuck one after 5 to 6 minutes. The
 * alerts keep firing meanwhile. For its first 15 s, the state of a consumer group with failed messages can be unknown,
 * which the tools print as {@code -}. A node that leads for the first time since its start must count the waiting
 * retries. Until it is done, a count says "at least".
 */
public final class HealthMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(HealthMonitor.class);

    private static final long TICK_MILLIS = 5_000;

    /** Each round looks at one of this many parts of the consumer groups. */
    private static final int PARTS = 6;

    /** A longer time between two looks was a pause of this node, in which no consumer could make progress. */
    private static final Duration LONGEST_STEP = Duration.ofMillis(3 * PARTS * TICK_MILLIS / 2);

    /** A step of the scan of timers takes a few milliseconds, and a million timers take 100 steps. */
    private static final int SCAN_ROWS = 10_000;

    private static final long SCAN_PAUSE_MILLIS = 50;

    /**
     * The result of the latest look at a consumer group.
     *
     * @param error null unless the consumer group has enough failed messages to be failing
     */
    record Result(Observation observation, ListenerErrorLookup.@Nullable Found error) {
        static final Result NONE = new Result(Observation.NONE, null);
    }

    private static final class Watched {
        final GroupWatch watch;
        final MemberPoll poll;
        long lookedAtNanos;
        boolean urgent;

        Watched(GroupWatch watch, MemberPoll poll) {
            this.watch = watch;
            this.poll = poll;
        }
    }

    private final Leadership leadership;
    private final GroupDirectory directory;
    private final GroupReader reader;
    private final RetryTimers timers;
    private final MemberCalls members;
    private final ListenerErrorLookup errors;
    private final ScheduledExecutorService timer;
    private final Executor pool;

    private final AtomicBoolean looking = new AtomicBoolean();
    private final AtomicBoolean scanning = new AtomicBoolean();
    private final Map<String, Result> results = new ConcurrentHashMap<>();

    // Owned by the round in progress.
    private final Map<String, Watched> watched = new HashMap<>();
    private int round;

    /** The term of the {@link #results}; 0 while this node does not lead. */
    private volatile long term;

    public HealthMonitor(
            Leadership leadership,
            GroupDirectory directory,
            GroupReader reader,
            RetryTimers timers,
            MemberCalls members,
            ListenerErrorLookup errors,
            ScheduledExecutorService timer,
            Executor pool) {
        this.leadership = leadership;
        this.directory = directory;
        this.reader = reader;
        this.timers = timers;
        this.members = members;
        this.errors = errors;
        this.timer = timer;
        this.pool = pool;
    }

    /** By consumer group; empty unless this node has looked in its present term as leader. */
    Map<String, Result> results() {
        return term != 0 && term == ledTerm() ? results : Map.of();
    }

    /** Whether the numbers of waiting retries are still lower bounds. */
    boolean isCounting() {
        return !timers.isComplete();
    }

    private long ledTerm() {
        Leadership.View view = leadership.current();
        return view.leading() ? view.term() : 0;
    }

    public void start() {
        var unused = timer.scheduleWithFixedDelay(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
        leadership.addListener(view -> {
            if (view.leading()) {
                tickSoon();
            }
        });
        tickSoon();
    }

    private void tickSoon() {
        try {
            timer.execute(this::tick);
        } catch (RejectedExecutionException e) {
            LOG.debug("stopping, consumer groups are not checked any more");
        }
    }

    private void tick() {
        boolean leading = ledTerm() != 0;
        if (leading && isCounting() && scanning.compareAndSet(false, true)) {
            pool.execute(this::scan);
        }
        if ((leading || term != 0) && looking.compareAndSet(false, true)) {
            pool.execute(() -> {
                try {
                    lookAtDueGroups();
                } finally {
                    looking.set(false);
                }
            });
        }
    }

    /** Goes on after a loss of the leadership, because an unfinished scan keeps every change in memory. */
    private void scan() {
        boolean continues = false;
        try {
            timers.scan(SCAN_ROWS);
            if (isCounting()) {
                var unused = timer.schedule(() -> pool.execute(this::scan), SCAN_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
                continues = true;
            } else {
                tickSoon();
            }
        } catch (RejectedExecutionException e) {
            LOG.debug("stopping, the retries stay uncounted");
        } finally {
            scanning.set(continues);
        }
    }

    private void lookAtDueGroups() {
        long led = ledTerm();
        if (led != term) {
            watched.clear();
            results.clear();
            term = led;
        }
        if (led == 0) {
            return;
        }
        int part = Math.floorMod(round++, PARTS);
        Set<String> due = new TreeSet<>(reader.groupsWithRetryTimers());
        watched.forEach((group, known) -> {
            if (known.urgent || isIn(part, group)) {
                due.add(group);
            }
        });
        reader.groupsWithFailedLeases().forEach(due::add);
        directory.groups().stream()
                .filter(group -> isIn(part, group) && !reader.isIdle(group))
                .forEach(due::add);
        for (String group : due) {
            try {
                lookAt(group, isIn(part, group));
            } catch (RuntimeException e) {
                // One index that cannot be read must not hide the states of the other consumer groups.
                LOG.warn("cannot find the state of consumer group {}: {}", group, e.toString());
            }
        }
    }

    private static boolean isIn(int part, String group) {
        return Math.floorMod(group.hashCode(), PARTS) == part;
    }

    /** @param mayAsk true once in 30 s */
    private void lookAt(String group, boolean mayAsk) {
        List<ConsumerMember> present = directory.members(group);
        Reading reading = reader.read(group, present);
        if (!reading.hasFailures() && (present.isEmpty() || !reading.hasBacklog())) {
            watched.remove(group);
            results.remove(group);
            return;
        }
        long now = Environment.current().nanoTime();
        Watched known = watched.get(group);
        if (known == null) {
            known = new Watched(
                    new GroupWatch(reading, topic -> reader.lastMinute(group, topic)), new MemberPoll(members, group));
            watched.put(group, known);
        } else {
            Duration elapsed = Duration.ofNanos(Math.min(now - known.lookedAtNanos, LONGEST_STEP.toNanos()));
            known.watch.look(elapsed, reading, known.poll);
        }
        if (!known.watch.needsMembersAnswer()) {
            known.poll.ask(List.of());
        } else if (mayAsk) {
            known.poll.ask(present);
        }
        Observation seen = known.watch.observation();
        known.lookedAtNanos = now;
        boolean stuckByNextLook = seen.topics().values().stream()
                .anyMatch(topic -> StateRule.standsStill(topic.standstill().plus(LONGEST_STEP)));
        known.urgent = reading.hasFailures() || stuckByNextLook;
        results.put(group, new Result(seen, errorOf(group, seen)));
    }

    private ListenerErrorLookup.@Nullable Found errorOf(String group, Observation seen) {
        OptionalLong origin =
                seen.failed() < StateRule.FAILING_MESSAGES ? OptionalLong.empty() : reader.failedMessage(group);
        return origin.isEmpty() ? null : errors.find(group, origin.getAsLong());
    }
}
