package io.triadmq.broker.store.sequencer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.entry.SendResult;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.testing.Records;
import io.triadmq.raftlog.AppendOutcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;

/** A sequencer on a manual log and a fake clock. */
abstract class SequencerFixture {
    static final QueueId QUEUE = new QueueId(1, 0);
    static final long TERM = 3;

    /** Two entries go out at once, then requests gather up to four bodies of 1000 bytes. */
    static final SequencerLimits SMALL = new SequencerLimits(5_000, 2, 3_000, 0, 4, 20_000, 35_000, 64);

    final ManualLog log = new ManualLog();
    final AtomicLong clock = new AtomicLong(5_000);
    final AtomicLong setForward = new AtomicLong();
    Sequencer sequencer = sequencer(SMALL);

    Sequencer sequencer(SequencerLimits limits) {
        return new Sequencer(
                "test",
                limits,
                10_000,
                new LogClock(() -> clock.get() + setForward.get(), () -> TimeUnit.MILLISECONDS.toNanos(clock.get())),
                term -> new GroupCommand.StartTerm(term, "n0", "h:1", 1),
                () -> "n7",
                () -> false);
    }

    @AfterEach
    void close() {
        sequencer.close();
    }

    void lead() throws InterruptedException {
        sequencer.attach(log, () -> FeatureLevel.KNOWN);
        sequencer.leaderStarted(TERM, 0);
        ManualLog.Append start = log.next();
        assertEquals(List.of(new GroupCommand.StartTerm(TERM, "n0", "h:1", 1)), start.commands());
        start.apply();
    }

    static SendRequest message(int tag) {
        return Records.request("t", QUEUE, null, tag, "x".repeat(1_000 - 92));
    }

    CompletableFuture<AppendOutcome<SendResult>> send(int tag) {
        CompletableFuture<AppendOutcome<SendResult>> outcome = new CompletableFuture<>();
        sequencer.send(message(tag), outcome::complete);
        return outcome;
    }

    static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(20, TimeUnit.SECONDS);
    }
}
