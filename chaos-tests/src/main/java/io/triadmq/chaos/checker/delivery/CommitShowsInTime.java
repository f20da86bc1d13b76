package io.triadmq.chaos.checker.delivery;

import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Findings;
import io.triadmq.chaos.checker.Overrun;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.Times;
import io.triadmq.chaos.checker.facts.LogFacts;
import io.triadmq.chaos.checker.facts.QueueFacts;
import io.triadmq.chaos.checker.fault.CalmTime;
import io.triadmq.chaos.history.MicroOp;
import io.triadmq.chaos.history.OpType;
import io.triadmq.chaos.history.Operation;
import io.triadmq.chaos.history.Outcome;
import io.triadmq.chaos.history.Values;
import java.time.Duration;

/**
 * Limits the time from a transaction's commit to its first delivery. Time under a fault does not count, because a commit needs a
 * leader.
 */
public final class CommitShowsInTime implements Checker {
    /** Operation of the nemesis: the limit in milliseconds, where the harness has not set the brokers' check interval. */
    public static final String ALLOWED = "commit-limit";

    private final QueueFacts facts;
    private final CalmTime calm;
    private Duration allowed;
    private final Findings findings = new Findings(this);
    private long longest;

    /** @param allowed a few of the brokers' transaction check intervals */
    public CommitShowsInTime(QueueFacts facts, CalmTime calm, Duration allowed) {
        this.facts = facts;
        this.calm = calm;
        this.allowed = allowed;
    }

    @Override
    public String promise() {
        return "commit-shows-in-time";
    }

    @Override
    public String claim() {
        return "A committed message is readable within " + Times.text(allowed.toNanos())
                + ", even if it needs a transaction check. Time under faults is not counted.";
    }

    @Override
    public void see(Operation operation) {
        if (operation.isNemesis() && operation.f().equals(ALLOWED) && operation.value() instanceof Long millis) {
            allowed = Duration.ofMillis(millis);
        }
        if (operation.isNemesis() || operation.type() != OpType.OK || operation.text(LogFacts.NODE) != null) {
            return;
        }
        MicroOp.of(operation).forEach(part -> part.polled().forEach(message -> read(operation, message.value())));
    }

    private void read(Operation operation, long value) {
        boolean first = facts.deliveries().of(Values.producer(value), Values.sequence(value)) == 1;
        if (!first || !facts.sends().ended(value, Outcome.ACKNOWLEDGED)) {
            return;
        }
        findings.judged(1);
        long committed = facts.sends().endTime(value);
        long waited = calm.between(committed, operation.time());
        longest = Math.max(longest, waited);
        if (waited > allowed.toNanos()) {
            findings.missed(
                    new Overrun(committed, operation.time(), waited - allowed.toNanos()),
                    "late",
                    "value " + Values.name(value) + " was committed at " + Times.text(committed) + " and first read at "
                            + Times.text(operation.time()) + ", " + Times.text(waited) + " of it without a fault");
        }
    }

    @Override
    public Result result() {
        findings.count("longest without a fault, ms", longest / 1_000_000);
        return findings.result();
    }
}
