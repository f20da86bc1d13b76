package io.triadmq.chaos.checker.pipeline;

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
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Checks that transactions in outbox mode neither fail nor wait because of the cluster. During an outage a database error counts
 * too, because a waiting relay could hold the application's locks or connections.
 */
public final class CommitsNeedNoBroker implements Checker {
    private final Findings findings = new Findings(this);
    private final FaultWindows faults;
    private final Duration limit;
    private final Map<Integer, Long> beginByProcess = new HashMap<>();
    private long commitsInOutages;
    private long otherErrors;
    private long longestNanos;

    /** @param limit the longest time that a transaction may take */
    public CommitsNeedNoBroker(FaultWindows faults, Duration limit) {
        this.faults = faults;
        this.limit = limit;
    }

    @Override
    public String promise() {
        return "commits-need-no-broker";
    }

    @Override
    public String claim() {
        return "In outbox mode, no transaction fails or stalls because of a broker.";
    }

    @Override
    public void see(Operation operation) {
        if (operation.isNemesis() || !operation.f().equals(PipelineFacts.TRANSACTION)) {
            return;
        }
        if (operation.type() == OpType.INVOKE) {
            beginByProcess.put(operation.process(), operation.time());
            return;
        }
        long nanos = operation.time()
                - Objects.requireNonNullElse(beginByProcess.remove(operation.process()), operation.time());
        findings.judged(1);
        longestNanos = Math.max(longestNanos, nanos);
        if (nanos > limit.toNanos()) {
            findings.missed(
                    Overrun.ofWait(operation.time() - nanos, operation.time(), limit.toNanos()),
                    "stalled",
                    "operation " + operation.index() + " took " + Times.text(nanos));
        }
        boolean inOutage = faults.near(operation.time(), nanos).stream().anyMatch(fault -> !fault.minority());
        if (operation.type() != OpType.OK) {
            judgeError(operation, inOutage);
        } else if (inOutage) {
            commitsInOutages++;
        }
    }

    private void judgeError(Operation operation, boolean inOutage) {
        String error = String.valueOf(operation.error());
        if (error.equals(PipelineFacts.PLANNED_ROLLBACK) || error.equals(PipelineFacts.PROCESS_ENDED)) {
            return;
        }
        if (inOutage || error.startsWith(PipelineFacts.BROKER_ERROR)) {
            findings.violation("failed", "operation " + operation.index() + ": " + error);
        } else {
            otherErrors++;
        }
    }

    @Override
    public Result result() {
        findings.count("commits during outages", commitsInOutages);
        findings.count("database errors at other times", otherErrors);
        findings.count("longest transaction, ms", TimeUnit.NANOSECONDS.toMillis(longestNanos));
        return findings.result();
    }
}
