package io.triadmq.chaos.checker.site;

import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Findings;
import io.triadmq.chaos.checker.Overrun;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.Times;
import io.triadmq.chaos.history.OpType;
import io.triadmq.chaos.history.Operation;
import io.triadmq.chaos.history.Values;
import io.triadmq.chaos.nemesis.base.FaultKind;
import io.triadmq.chaos.nemesis.site.SiteEvents;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Limits the time from the start of a takeover until each broker group acknowledges a client's sends again. Only a send
 * that began after the proof counts, because the old generation may serve until then.
 */
public final class ResumesInTime implements Checker {
    /** The {@code :f} of a send. Its value's producer number stands for the broker group. */
    private static final String SEND = "enqueue";

    private final Duration limit;
    private final Predicate<String> judged;
    private final Findings findings = new Findings(this);
    private final Set<Integer> producers = new HashSet<>();

    /** The producers that have not resumed since the latest proof. */
    private final Set<Integer> waiting = new HashSet<>();

    private final Set<Long> sentSinceProof = new HashSet<>();
    private String fault = "";
    private long started;
    private long now;
    private long longest;

    /** @param judged selects the faults that are judged, by name */
    public ResumesInTime(Duration limit, Predicate<String> judged) {
        this.limit = limit;
        this.judged = judged;
    }

    @Override
    public String promise() {
        return "resumes-in-time";
    }

    @Override
    public String claim() {
        return "Sends to every broker group resume within " + limit.toSeconds() + " s of the start of a takeover.";
    }

    @Override
    public void see(Operation operation) {
        now = operation.time();
        if (operation.f().equals(FaultKind.SITE.begin()) && !waiting.isEmpty()) {
            endWait();
        } else if (operation.f().equals(SiteEvents.STARTED)) {
            started = now;
            fault = String.valueOf(operation.value());
        } else if (operation.f().equals(SiteEvents.PROVED) && judged.test(fault)) {
            waiting.addAll(producers);
        } else if (operation.f().equals(SEND) && operation.value() instanceof Long value) {
            seeSend(operation.type(), value);
        }
    }

    private void seeSend(OpType type, long value) {
        producers.add(Values.producer(value));
        if (type == OpType.INVOKE && !waiting.isEmpty()) {
            sentSinceProof.add(value);
        } else if (type == OpType.OK && sentSinceProof.contains(value)) {
            waiting.remove(Values.producer(value));
            if (waiting.isEmpty()) {
                endWait();
            }
        }
    }

    private void endWait() {
        findings.judged(1);
        longest = Math.max(longest, now - started);
        if (now - started > limit.toNanos()) {
            findings.missed(
                    Overrun.ofWait(started, now, limit.toNanos()),
                    "late",
                    fault + " at " + Times.text(started) + ": a broker group's new generation acknowledged no send for "
                            + Times.text(now - started) + " after the command's start");
        }
        waiting.clear();
        sentSinceProof.clear();
    }

    @Override
    public Result result() {
        if (!waiting.isEmpty()) {
            endWait();
        }
        findings.count("longest wait, ms", TimeUnit.NANOSECONDS.toMillis(longest));
        return findings.result();
    }
}
