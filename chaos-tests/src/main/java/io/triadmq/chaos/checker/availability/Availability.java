package io.triadmq.chaos.checker.availability;

import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Findings;
import io.triadmq.chaos.checker.Overrun;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.Times;
import io.triadmq.chaos.checker.fault.FaultWindows;
import io.triadmq.chaos.history.OpType;
import io.triadmq.chaos.history.Operation;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Measures each fault's longest gap: the time in which clients sent to a queue and got no acknowledgement. A fault is charged until
 * the next fault starts, and overlapping faults share their gaps.
 *
 * <p>A gap runs from one acknowledgement to the next, so refused sends count in the same way as hanging sends.
 */
public final class Availability implements Checker {
    /** A shorter pause after a refusal is the producer's pacing, and is part of the gap. A longer pause is idle time. */
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final FaultWindows faults;
    private final Set<String> sends;
    private final Duration longestAllowed;
    private final SentTo sentTo = new SentTo();
    private final Map<SentTo.Queue, Waiting> queues = new HashMap<>();
    private final Map<FaultWindows.Window, Gap> longest = new HashMap<>();
    private long longestCalm;
    private long acks;

    /**
     * The part of a gap that is charged to one fault.
     *
     * @param end the time at which this part ended
     * @param from the history index of the previous acknowledgement, or of the first waiting send
     * @param to the history index of the response at which the gap reached this length
     */
    record Gap(long nanos, long end, long from, long to) {
        static final Gap NONE = new Gap(0, 0, 0, 0);

        Overrun over(long limitNanos) {
            return Overrun.ofWait(end - nanos, end, limitNanos);
        }

        /** The report parses the words "operation N", and shows these operations. */
        @Override
        public String toString() {
            return "a queue waited " + Times.text(nanos) + ", from operation " + from + " to operation " + to;
        }
    }

    /** The current gap of one queue. */
    private static final class Waiting {
        /** The number of sends in flight. */
        int open;
        /** Whether the last send failed, so that the gap continues. */
        boolean refused;
        /** The time of the last response. */
        long answered;
        /** The start of the gap, moved forward by the idle time. */
        long since;
        /** The history index at which the gap started. */
        long sinceIndex;

        void send(long now, long index) {
            if (open++ == 0) {
                sinceIndex = refused ? sinceIndex : index;
                long pause = now - answered;
                since = !refused ? now : pause > LONGEST_PAUSE_NANOS ? since + pause : since;
            }
        }
    }

    /**
     * @param sends the {@code :f} of the operations that send
     * @param longestAllowed the longest gap under a fault that leaves a healthy majority
     */
    public Availability(FaultWindows faults, Set<String> sends, Duration longestAllowed) {
        this.faults = faults;
        this.sends = Set.copyOf(sends);
        this.longestAllowed = longestAllowed;
    }

    @Override
    public String promise() {
        return "availability";
    }

    @Override
    public String claim() {
        return "While a majority is healthy, no fault makes a queue unavailable for more than "
                + longestAllowed.toSeconds() + " s.";
    }

    @Override
    public void see(Operation operation) {
        if (operation.isNemesis() || !sends.contains(operation.f())) {
            return;
        }
        Waiting queue = queues.computeIfAbsent(sentTo.queue(operation), key -> new Waiting());
        long now = operation.time();
        if (operation.type() == OpType.INVOKE) {
            queue.send(now, operation.index());
            return;
        }
        waited(queue, operation);
        queue.open--;
        queue.answered = now;
        queue.refused = operation.type() != OpType.OK;
        if (!queue.refused) {
            acks++;
            queue.since = now;
            queue.sinceIndex = operation.index();
        }
    }

    private void waited(Waiting queue, Operation answer) {
        long from = queue.since;
        long to = answer.time();
        boolean calm = true;
        List<FaultWindows.Window> all = faults.all();
        // The start of the first fault after the end of the current window.
        long next = Long.MAX_VALUE;
        for (int i = all.size() - 1; i >= 0 && next > from; i--) {
            FaultWindows.Window window = all.get(i);
            next = nextAfter(all, i);
            long part = Math.min(to, next) - Math.max(from, window.begin());
            if (part > 0) {
                calm = false;
                if (part > gapNanos(window)) {
                    longest.put(window, new Gap(part, Math.min(to, next), queue.sinceIndex, answer.index()));
                }
            }
        }
        if (calm) {
            longestCalm = Math.max(longestCalm, to - from);
        }
    }

    private static long nextAfter(List<FaultWindows.Window> all, int number) {
        long end = all.get(number).end();
        for (int i = number + 1; i < all.size(); i++) {
            if (all.get(i).begin() >= end) {
                return all.get(i).begin();
            }
        }
        return Long.MAX_VALUE;
    }

    /** The longest gap of a fault, nanoseconds; 0 when there was none. */
    public long gapNanos(FaultWindows.Window window) {
        return gap(window).nanos();
    }

    Gap gap(FaultWindows.Window window) {
        return longest.getOrDefault(window, Gap.NONE);
    }

    /** The longest gap before the first fault, nanoseconds. */
    long calmGapNanos() {
        return longestCalm;
    }

    @Override
    public Result result() {
        Findings findings = new Findings(this);
        findings.judged(acks);
        findings.count("longest gap before any fault, ms", longestCalm / 1_000_000);
        long most = 0;
        for (FaultWindows.Window window : faults.all()) {
            long gap = gapNanos(window);
            if (window.minority()) {
                most = Math.max(most, gap);
                if (gap > longestAllowed.toNanos()) {
                    findings.missed(
                            gap(window).over(longestAllowed.toNanos()),
                            "too long",
                            window.name() + " of " + window.target() + " at " + Times.text(window.begin()) + ": "
                                    + gap(window));
                }
            }
        }
        findings.count("longest gap while a majority was well, ms", most / 1_000_000);
        return findings.result();
    }
}
