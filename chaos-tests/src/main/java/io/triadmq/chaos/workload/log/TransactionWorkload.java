package io.triadmq.chaos.workload.log;

import io.triadmq.chaos.checker.Panel;
import io.triadmq.chaos.checker.consensus.ReplicasIdentical;
import io.triadmq.chaos.checker.delivery.AckedIsDelivered;
import io.triadmq.chaos.checker.delivery.CommitShowsInTime;
import io.triadmq.chaos.checker.delivery.FailedIsNeverDelivered;
import io.triadmq.chaos.checker.delivery.NotBeforeCommit;
import io.triadmq.chaos.checker.delivery.VisibleOnce;
import io.triadmq.chaos.checker.facts.LogFacts;
import io.triadmq.chaos.checker.facts.QueueFacts;
import io.triadmq.chaos.checker.fault.CalmTime;
import io.triadmq.chaos.checker.form.WellFormed;
import io.triadmq.chaos.checker.log.AckedIsRead;
import io.triadmq.chaos.checker.log.BytesIntact;
import io.triadmq.chaos.checker.log.DenseOffsets;
import io.triadmq.chaos.checker.log.FailedIsNeverVisible;
import io.triadmq.chaos.checker.log.OneValuePerOffset;
import io.triadmq.chaos.checker.log.PollsGoOn;
import io.triadmq.chaos.history.HistoryWriter;
import io.triadmq.chaos.workload.base.LoadSpec;
import io.triadmq.chaos.workload.base.Target;
import io.triadmq.chaos.workload.base.Workload;
import java.time.Duration;
import java.util.List;

/**
 * Tests that consumers see a transactional message exactly if its local transaction committed. The history records a
 * commit as an acknowledged send, and a rollback or a transaction that never ran as a refused send. Some decisions
 * reach the broker only through transaction checks.
 */
public final class TransactionWorkload implements Workload {
    /** The interval of the brokers' transaction checks in a run. */
    public static final Duration CHECK_INTERVAL = Duration.ofSeconds(3);

    private static final int CHECKS = 3;

    @Override
    public String name() {
        return "transactions";
    }

    @Override
    public String description() {
        return "transactions that commit, roll back or stay unresolved, read as an ordered log per queue";
    }

    @Override
    public Panel panel(LoadSpec spec) {
        QueueFacts queue = new QueueFacts();
        LogFacts log = new LogFacts();
        CalmTime calm = new CalmTime();
        return new Panel(
                List.of(queue, log, calm),
                List.of(
                        new WellFormed(),
                        new AckedIsDelivered(queue),
                        new FailedIsNeverDelivered(queue),
                        new VisibleOnce(queue),
                        new NotBeforeCommit(queue),
                        new CommitShowsInTime(queue, calm, CHECK_INTERVAL.multipliedBy(CHECKS)),
                        AckedIsRead.ofTransactions(log),
                        new OneValuePerOffset(log),
                        new DenseOffsets(log),
                        new FailedIsNeverVisible(log),
                        new PollsGoOn(),
                        new BytesIntact(),
                        ReplicasIdentical.ofMessages()));
    }

    @Override
    public Load start(Target target, LoadSpec spec, HistoryWriter history) throws Exception {
        return new TransactionLoad(target, spec, history);
    }
}
