package io.triadmq.chaos.checker.delivery;

import io.triadmq.chaos.checker.Anomaly;
import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Findings;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.history.OpType;
import io.triadmq.chaos.history.Operation;
import io.triadmq.chaos.history.Values;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that the broker drops a repeated report of a message's last failure. The broker remembers a report for 30 s. Delivery is at
 * least once, so a later report is legal: a consumer may have waited that long for a response, or may have got the message again.
 * The history's reader must read each offset only once.
 */
public final class DeadLetterOnce implements Checker {
    /** Extra of a delivery: the dead letter's store time, in milliseconds. */
    public static final String STORED = "stored";

    private static final long REMEMBERED_MILLIS = 30_000;

    private final Findings findings = new Findings(this);
    private final Map<Long, Long> lastStored = new HashMap<>();
    private long lateRepeats;

    @Override
    public String promise() {
        return "visible-once";
    }

    @Override
    public String claim() {
        return "No message becomes a dead letter twice within 30 s.";
    }

    @Override
    public void see(Operation operation) {
        if (operation.type() != OpType.OK
                || !operation.f().equals("dequeue")
                || !(operation.value() instanceof Long value)) {
            return;
        }
        long stored = operation.extras().get(STORED) instanceof Long time ? time : 0;
        Long before = lastStored.put(value, stored);
        if (before == null) {
            findings.judged(1);
        } else if (Math.abs(stored - before) >= REMEMBERED_MILLIS) {
            lateRepeats++;
        } else {
            findings.violation(
                    Anomaly.DUPLICATED,
                    "twice",
                    "value " + Values.name(value) + " became a dead letter again after " + (stored - before) + " ms");
        }
    }

    @Override
    public Result result() {
        findings.count("again after 30 s or more", lateRepeats);
        return findings.result();
    }
}
