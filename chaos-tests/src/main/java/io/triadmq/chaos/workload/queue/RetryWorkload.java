package io.triadmq.chaos.workload.queue;

import io.triadmq.chaos.checker.Panel;
import io.triadmq.chaos.checker.delivery.AckedIsDelivered;
import io.triadmq.chaos.checker.delivery.DeadLetterOnce;
import io.triadmq.chaos.checker.delivery.FailedIsNeverDelivered;
import io.triadmq.chaos.checker.delivery.TriedAgain;
import io.triadmq.chaos.checker.facts.QueueFacts;
import io.triadmq.chaos.checker.form.WellFormed;
import io.triadmq.chaos.checker.log.BytesIntact;
import io.triadmq.chaos.history.HistoryWriter;
import io.triadmq.chaos.workload.base.LoadSpec;
import io.triadmq.chaos.workload.base.Target;
import io.triadmq.chaos.workload.base.Workload;
import java.util.List;

/**
 * Tests consumer retries: the listener fails every message, and each one must be retried and then reach the dead-letter
 * topic.
 */
public final class RetryWorkload implements Workload {
    @Override
    public String name() {
        return "retries";
    }

    @Override
    public String description() {
        return "messages that consumers reject until they are dead letters, which are read";
    }

    @Override
    public Panel panel(LoadSpec spec) {
        QueueFacts facts = new QueueFacts();
        return new Panel(
                List.of(facts),
                List.of(
                        new WellFormed(),
                        new AckedIsDelivered(facts),
                        new FailedIsNeverDelivered(facts),
                        new DeadLetterOnce(),
                        new TriedAgain(RetryLoad.RETRIES),
                        new BytesIntact()));
    }

    @Override
    public Load start(Target target, LoadSpec spec, HistoryWriter history) throws Exception {
        return new RetryLoad(target, spec, history);
    }
}
