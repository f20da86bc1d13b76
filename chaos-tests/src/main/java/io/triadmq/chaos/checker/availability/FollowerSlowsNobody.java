package io.triadmq.chaos.checker.availability;

import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Findings;
import io.triadmq.chaos.checker.Overrun;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.Times;
import io.triadmq.chaos.checker.fault.CalmTime;
import io.triadmq.chaos.checker.fault.FaultWindows;
import io.triadmq.chaos.history.OpType;
import io.triadmq.chaos.history.Operation;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.HdrHistogram.Histogram;

/**
 * Compares the send latency while one follower is dead, unreachable or slow with the latency without faults. A leader must not wait
 * for a particular follower. {@link ShortWaits} misses that bug as long as a response comes every second. Jepsen found such a bug in
 * TigerBeetle 0.16.
 *
 * <p>The checker compares medians, because it looks for a slowdown that lasts throughout the fault.
 */
public final class FollowerSlowsNobody implements Checker {
    private static final Set<String> FAULTS =
            Set.of("kill-follower", "pause-follower", "isolate-follower", "disk-slow-follower", "disk-hang-follower");

    private static final int TIMES_AS_LONG = 2;

    /** With 2 nodes left, each send waits for the slower disk. On a busy machine that adds a fixed time. */
    private static final Duration SLACK = Duration.ofMillis(25);

    /** The median of fewer sends is unreliable. */
    private static final int FEWEST_SENDS = 100;

    private static final int DIGITS = 2;
    private static final double MEDIAN = 50;

    private final FaultWindows faults;
    private final Set<String> sends;
    private final CalmTime calm = new CalmTime();

    private final Map<Integer, Operation> begun = new HashMap<>();
    /** The latencies without a fault, in nanoseconds. */
    private final Histogram usual = new Histogram(DIGITS);

    private final Map<FaultWindows.Window, During> during = new HashMap<>();

    /** The latencies of the sends that started during one fault. */
    private static final class During {
        final Histogram times = new Histogram(DIGITS);
        /** The time of the last acknowledgement. */
        long end;

        long slowest = -1;
        String slowestOperations = "";

        void add(Operation begin, Operation end) {
            this.end = end.time();
            long nanos = end.time() - begin.time();
            times.recordValue(nanos);
            if (nanos > slowest) {
                slowest = nanos;
                slowestOperations = "from operation " + begin.index() + " to operation " + end.index();
            }
        }
    }

    /** @param sends the {@code :f} of the operations that send */
    public FollowerSlowsNobody(FaultWindows faults, Set<String> sends) {
        this.faults = faults;
        this.sends = Set.copyOf(sends);
    }

    @Override
    public String promise() {
        return "follower-slows-nobody";
    }

    @Override
    public String claim() {
        return "While one follower is down, unreachable or slow, the median send latency is at most " + TIMES_AS_LONG
                + " times the usual one, plus " + SLACK.toMillis() + " ms.";
    }

    @Override
    public void see(Operation operation) {
        calm.accept(operation);

        if (operation.isNemesis() || !sends.contains(operation.f())) {
            return;
        }
        if (operation.type() == OpType.INVOKE) {
            begun.put(operation.process(), operation);
            return;
        }
        Operation begin = begun.remove(operation.process());
        // WellFormed reports a completion that is earlier than its invocation.
        if (begin != null && operation.type() == OpType.OK && operation.time() >= begin.time()) {
            acknowledged(begin, operation);
        }
    }

    private void acknowledged(Operation begin, Operation end) {
        long nanos = end.time() - begin.time();
        List<FaultWindows.Window> on = faults.near(begin.time(), 0);
        if (on.isEmpty() && calm.between(begin.time(), end.time()) == nanos) {
            usual.recordValue(nanos);
        } else if (on.size() == 1 && FAULTS.contains(on.get(0).name())) {
            during.computeIfAbsent(on.get(0), window -> new During()).add(begin, end);
        }
    }

    @Override
    public Result result() {
        Findings findings = new Findings(this);
        if (usual.getTotalCount() < FEWEST_SENDS) {
            return findings.result();
        }
        long usualMedian = usual.getValueAtPercentile(MEDIAN);
        findings.count("p50 without a fault, µs", usualMedian / 1000);
        long worst = -1;
        List<FaultWindows.Window> all = faults.all();
        for (int i = 0; i < all.size(); i++) {
            FaultWindows.Window window = all.get(i);
            During sent = during.get(window);
            if (sent != null && sent.times.getTotalCount() >= FEWEST_SENDS && window.minority() && faults.isAlone(i)) {
                findings.judged(1);
                worst = Math.max(worst, judge(window, sent, usualMedian, findings));
            }
        }
        if (worst >= 0) {
            findings.count("p50 in the worst fault, µs", worst / 1000);
        }
        return findings.result();
    }

    /** Returns the median latency during the fault. */
    private long judge(FaultWindows.Window window, During sent, long usualMedian, Findings findings) {
        long median = sent.times.getValueAtPercentile(MEDIAN);
        long limit = TIMES_AS_LONG * usualMedian + SLACK.toNanos();
        if (median > limit) {
            // The share of the fault's time that exceeds the limit is the same as in the median send.
            long excess = (long) ((sent.end - window.begin()) * (1 - (double) limit / median));
            findings.missed(
                    new Overrun(window.begin(), sent.end, excess),
                    "slowed",
                    window.name() + " of " + window.target() + " at " + Times.text(window.begin()) + ": half of "
                            + sent.times.getTotalCount() + " sends took " + Times.text(median) + " or more, "
                            + Times.text(usualMedian) + " without a fault"
                            + "; the slowest " + sent.slowestOperations);
        }
        return median;
    }
}
