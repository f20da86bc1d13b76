package io.triadmq.chaos.checker.delivery;

import io.triadmq.chaos.checker.Anomaly;
import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Findings;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.Times;
import io.triadmq.chaos.checker.facts.LogFacts;
import io.triadmq.chaos.checker.facts.QueueFacts;
import io.triadmq.chaos.checker.facts.Sends;
import io.triadmq.chaos.history.Outcome;
import io.triadmq.chaos.history.Values;

/** Checks that the consumer group gets every acknowledged message. */
public final class AckedIsDelivered implements Checker {
    private final QueueFacts facts;
    private final LogFacts log;

    public AckedIsDelivered(QueueFacts facts) {
        this(facts, new LogFacts());
    }

    /** @param log excuses the messages that a power cut was allowed to lose */
    public AckedIsDelivered(QueueFacts facts, LogFacts log) {
        this.log = log;
        this.facts = facts;
    }

    @Override
    public String promise() {
        return "acked-is-delivered";
    }

    @Override
    public String claim() {
        return "Every acknowledged message is delivered to the consumer group at least once.";
    }

    @Override
    public Result result() {
        Findings findings = new Findings(this);
        long recovered = 0;
        for (Sends sends : facts.sends().all()) {
            for (int i = 0; i < sends.size(); i++) {
                boolean delivered = facts.deliveries().of(sends.producer(), i) > 0;
                if (sends.ended(i, Outcome.ACKNOWLEDGED)) {
                    findings.judged(1);
                    if (!delivered && !log.isAllowedLoss(sends, i)) {
                        findings.violation(
                                Anomaly.UNDELIVERED,
                                "lost",
                                "value " + Values.name(Values.of(sends.producer(), i)) + " was acknowledged "
                                        + Times.text(sends.endTime(i))
                                        + " into the run and never delivered; the last delivery was at "
                                        + Times.text(facts.lastDelivery()));
                    }
                } else {
                    recovered += delivered ? 1 : 0;
                }
            }
        }
        findings.count("delivered though not acknowledged", recovered);
        return findings.result();
    }
}
