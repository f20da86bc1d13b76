package io.triadmq.chaos.checker.log;

import io.triadmq.chaos.checker.Anomaly;
import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Findings;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.Times;
import io.triadmq.chaos.checker.facts.LogCopy;
import io.triadmq.chaos.checker.facts.LogFacts;
import io.triadmq.chaos.checker.facts.Sends;
import io.triadmq.chaos.history.Outcome;
import io.triadmq.chaos.history.Values;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that every acknowledged message is on every replica of its queue. A finding names the node, because a loss on only one node
 * means that the replicas diverged. It also says where the loss lies among the producer's surviving messages: prefix, middle or
 * tail.
 */
public final class AckedIsRead implements Checker {
    /** Count of the messages that a power cut of a majority was allowed to lose ({@code LostTail}). */
    public static final String ALLOWED_LOSS = "allowed loss, messages";

    private final LogFacts facts;
    private final Anomaly absence;

    public AckedIsRead(LogFacts facts) {
        this(facts, Anomaly.LOST);
    }

    private AckedIsRead(LogFacts facts, Anomaly absence) {
        this.facts = facts;
        this.absence = absence;
    }

    /** A committed message may wait for a transaction check, and is in no queue until then. */
    public static AckedIsRead ofTransactions(LogFacts facts) {
        return new AckedIsRead(facts, Anomaly.UNDELIVERED);
    }

    @Override
    public String promise() {
        return "acked-is-read";
    }

    @Override
    public String claim() {
        return "Every acknowledged message is on every replica of its broker group.";
    }

    /** First and last sequence of a producer that a queue still has. */
    private static final class Kept {
        private int first = Integer.MAX_VALUE;
        private int last = -1;

        void add(int sequence) {
            first = Math.min(first, sequence);
            last = Math.max(last, sequence);
        }

        String place(int sequence) {
            if (last < 0) {
                return "all of a queue";
            }
            return sequence < first ? "prefix" : sequence > last ? "tail" : "middle";
        }
    }

    @Override
    public Result result() {
        Findings findings = new Findings(this);
        long acked = 0;
        for (Sends sends : facts.sends().all()) {
            for (int i = 0; i < sends.size(); i++) {
                acked += sends.ended(i, Outcome.ACKNOWLEDGED) ? 1 : 0;
            }
        }
        findings.count("acknowledged", acked);
        if (facts.tail().happened() && !facts.nodeCopies().isEmpty()) {
            countAllowedLoss(findings);
        }
        for (LogCopy copy : facts.nodeCopies()) {
            facts.sends().all().forEach(sends -> compare(sends, copy, findings));
        }
        if (facts.nodeCopies().isEmpty()) {
            findings.note("no replica was read");
        }
        return findings.result();
    }

    private void countAllowedLoss(Findings findings) {
        long lost = 0;
        long oldest = 0;
        for (Sends sends : facts.sends().all()) {
            for (int i = 0; i < sends.size(); i++) {
                if (sends.ended(i, Outcome.ACKNOWLEDGED) && facts.isAllowedLoss(sends, i)) {
                    lost++;
                    oldest = Math.max(
                            oldest, facts.tail().ageAtCut(sends.endTime(i)).orElseThrow());
                }
            }
        }
        findings.count(ALLOWED_LOSS, lost);
        findings.count("oldest of them at its power cut, ms", oldest / 1_000_000);
        findings.note("a power cut of a majority may lose messages that were acknowledged up to "
                + Times.text(facts.tail().allowedNanos()) + " before it");
    }

    private void compare(Sends sends, LogCopy copy, Findings findings) {
        Map<Long, Kept> kept = new HashMap<>();
        for (int i = 0; i < sends.size(); i++) {
            if (sends.ended(i, Outcome.ACKNOWLEDGED) && copy.holds(sends.producer(), i)) {
                kept.computeIfAbsent(sends.key(i), key -> new Kept()).add(i);
            }
        }
        for (int i = 0; i < sends.size(); i++) {
            if (!sends.ended(i, Outcome.ACKNOWLEDGED) || !copy.assigned().contains(sends.key(i))) {
                continue;
            }
            findings.judged(1);
            if (!copy.holds(sends.producer(), i) && !facts.isAllowedLoss(sends, i)) {
                String place = kept.getOrDefault(sends.key(i), new Kept()).place(i);
                findings.violation(
                        absence,
                        "lost on " + copy.reader() + ", " + place,
                        "value " + Values.name(Values.of(sends.producer(), i)) + " was acknowledged "
                                + Times.text(sends.endTime(i)) + " into the run for queue " + sends.key(i)
                                + " at offset " + sends.offset(i) + " and is missing on " + copy.reader());
            }
        }
    }
}
