package io.triadmq.chaos.checker.availability;

import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Findings;
import io.triadmq.chaos.checker.Overrun;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.Times;
import io.triadmq.chaos.checker.fault.FaultWindows;
import io.triadmq.chaos.history.Keyword;
import io.triadmq.chaos.history.OpType;
import io.triadmq.chaos.history.Operation;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Counts failed sends, and measures the longest gap: the time for which a send waited for its outcome. It starts at the first
 * change or fault. Once there was a real fault, it only reports.
 */
public final class SendsGoOn implements Checker {
    public static final String PROMISE = "sends-go-on";

    /** The error of a transaction that its producer rolled back on purpose. */
    public static final Keyword ROLLED_BACK = Keyword.of("rolled-back");

    /** The default send timeout of RocketMQ's clients. A send that fails sooner has not timed out. */
    private static final Duration SHORTEST_TIMEOUT = Duration.ofSeconds(3);

    private final Findings findings = new Findings(this);
    private final String change;
    private final String changeInWords;
    private final Duration longestAllowed;
    private final Map<Integer, Long> begun = new HashMap<>();
    private String step = "";
    private boolean faulty;
    private long failed;
    private long longestNanos;
    private String longestIn = "";

    /**
     * @param change the {@code :f} with which the nemesis starts a planned change
     * @param changeInWords names such a change in the claim
     */
    public SendsGoOn(String change, String changeInWords, Duration longestAllowed) {
        this.change = change;
        this.changeInWords = changeInWords;
        this.longestAllowed = longestAllowed;
    }

    @Override
    public String promise() {
        return PROMISE;
    }

    @Override
    public String claim() {
        return "Without faults, " + changeInWords + " fails no send, and delays none by more than "
                + longestAllowed.toSeconds() + " s.";
    }

    @Override
    public void see(Operation operation) {
        if (operation.isNemesis() && FaultWindows.BEGIN.equals(operation.text(FaultWindows.PHASE))) {
            step = String.valueOf(operation.text(FaultWindows.FAULT));
            faulty |= !operation.f().equals(change);
        } else if (operation.f().equals("enqueue") && operation.type() == OpType.INVOKE) {
            begun.put(operation.process(), operation.time());
        } else if (operation.f().equals("enqueue")) {
            Long begin = begun.remove(operation.process());
            if (begin != null && !step.isEmpty()) {
                ended(operation, operation.time() - begin);
            }
        }
    }

    private void ended(Operation send, long nanos) {
        findings.judged(1);
        if (send.type() != OpType.OK && !ROLLED_BACK.equals(send.error())) {
            failed++;
            if (!faulty) {
                reportFailure(send, nanos);
            }
        }
        if (nanos > longestNanos) {
            longestNanos = nanos;
            longestIn = step;
        }
        if (!faulty && nanos > longestAllowed.toNanos()) {
            findings.missed(
                    Overrun.ofWait(send.time() - nanos, send.time(), longestAllowed.toNanos()),
                    "too long",
                    "operation " + send.index() + " waited " + Times.text(nanos));
        }
    }

    private void reportFailure(Operation send, long nanos) {
        String example = "operation " + send.index() + " during " + step + ": " + send.error();
        if (nanos >= SHORTEST_TIMEOUT.toNanos()) {
            findings.missed(Overrun.ofPeriod(send.time() - nanos, send.time()), "failed", example);
        } else {
            findings.violation("failed", example);
        }
    }

    @Override
    public Result result() {
        long millis = TimeUnit.NANOSECONDS.toMillis(longestNanos);
        findings.count("failed sends", failed);
        findings.count("longest gap, ms", millis);
        if (!longestIn.isEmpty()) {
            findings.note("failed sends: " + failed + "; longest gap: " + millis + " ms, during " + longestIn);
        }
        return findings.result();
    }
}
