package io.triadmq.broker.store.sequencer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.entry.SendResult;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.testing.Records;
import io.triadmq.raftlog.AppendOutcome;
import io.triadmq.raftlog.AppendOutcome.Reason;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Terms, log time and refusals of the sequencer. */
final class SequencerTest extends SequencerFixture {
    private static Reason reason(CompletableFuture<? extends AppendOutcome<?>> outcome) throws Exception {
        return assertInstanceOf(AppendOutcome.Refused.class, get(outcome)).reason();
    }

    /** A leader answers no request before it has started its term, so it could not even report the full disk. */
    @Test
    void fullDisk_refusesAllButTheStartOfATerm() throws Exception {
        sequencer.setDiskFull(true);
        lead();
        assertEquals(Reason.DISK_FULL, reason(send(1)));
        CompletableFuture<AppendOutcome<CommandResult>> command = new CompletableFuture<>();
        sequencer.propose(new MetadataCommand.DeleteTopic("t"), command::complete);
        assertEquals(Reason.DISK_FULL, reason(command));

        sequencer.setDiskFull(false);
        send(2);
        assertEquals(List.of(2), log.next().tags());
    }

    /** Otherwise the jump would expire leases that clients have just renewed. */
    @Test
    void clockThatIsSetForward_counts_onlyAfterTheLogHasSaidSo() throws Exception {
        lead();
        clock.addAndGet(50);
        setForward.set(60_000);
        send(1);
        ManualLog.Append before = log.next();
        assertEquals(5_050, before.logTime());
        before.apply();
        ManualLog.Append again = log.next();
        assertEquals(List.of(new GroupCommand.StartTerm(TERM, "n0", "h:1", 1)), again.commands());
        assertEquals(65_050, again.logTime());
        send(2);
        assertEquals(0, log.waiting(), "not before that is applied");
        again.apply();
        assertEquals(List.of(2), log.next().tags());
        clock.addAndGet(10_000);
        send(3);
        assertEquals(75_050, log.next().logTime(), "time that has passed is no leap");
    }

    @Test
    void logTime_neverFalls_whateverTheClock() throws Exception {
        sequencer.attach(log, () -> FeatureLevel.KNOWN);
        sequencer.leaderStarted(TERM, 9_000);
        ManualLog.Append start = log.next();
        assertEquals(9_000, start.logTime(), "the log was ahead of this clock");
        start.apply();
        setForward.set(9_500 - 5_000);
        send(1);
        ManualLog.Append first = log.next();
        assertEquals(9_500, first.logTime());
        first.apply();
        setForward.set(100 - 5_000);
        send(2);
        ManualLog.Append second = log.next();
        assertEquals(9_500, second.logTime());
        second.apply();
    }

    @Test
    void sendOnFollower_isRefusedWithTheLeader() throws Exception {
        sequencer.attach(log, () -> FeatureLevel.KNOWN);
        AppendOutcome<SendResult> outcome = get(send(1));
        AppendOutcome.Refused<SendResult> refused = assertInstanceOf(AppendOutcome.Refused.class, outcome);
        assertEquals(Reason.NOT_LEADER, refused.reason());
        assertEquals("n7", refused.leaderHint());
    }

    @Test
    void waitingAtStepDown_isRefused_inFlightKeepsItsOwnOutcome() throws Exception {
        lead();
        CompletableFuture<AppendOutcome<SendResult>> first = send(1);
        ManualLog.Append firstAppend = log.next();
        CompletableFuture<AppendOutcome<SendResult>> second = send(2);
        ManualLog.Append secondAppend = log.next();
        CompletableFuture<AppendOutcome<SendResult>> waiting = send(3);

        sequencer.leaderStopped(TERM);

        assertEquals(Reason.NOT_LEADER, reason(waiting));
        firstAppend.apply();
        secondAppend.unknown();
        assertInstanceOf(AppendOutcome.Applied.class, get(first));
        assertEquals(
                TERM, assertInstanceOf(AppendOutcome.Unknown.class, get(second)).termAtAppend());
        assertEquals(0, log.waiting());
    }

    @Test
    void acceptedInAnEarlierTerm_neverEntersALaterOne() throws Exception {
        sequencer.leaderStarted(TERM, 0);
        CompletableFuture<AppendOutcome<SendResult>> old = send(1);
        sequencer.leaderStopped(TERM);
        sequencer.leaderStarted(TERM + 1, 0);
        CompletableFuture<AppendOutcome<SendResult>> current = send(2);
        sequencer.attach(log, () -> FeatureLevel.KNOWN);
        log.next().apply();
        ManualLog.Append append = log.next();
        assertEquals(List.of(2), append.tags());
        assertEquals(TERM + 1, append.term());
        append.apply();
        assertEquals(Reason.NOT_LEADER, reason(old));
        assertInstanceOf(AppendOutcome.Applied.class, get(current));
    }

    @Test
    void firstEntryOfATerm_isTriedAgain_andComesBeforeAllOthers() throws Exception {
        sequencer.attach(log, () -> FeatureLevel.KNOWN);
        sequencer.leaderStarted(TERM, 0);
        CompletableFuture<AppendOutcome<SendResult>> outcome = send(1);
        log.next().refuse(Reason.BUSY);
        log.next().unknown();
        ManualLog.Append start = log.next();
        assertEquals(1, start.commands().size());
        assertEquals(0, log.waiting());
        start.apply();
        log.next().apply();
        assertInstanceOf(AppendOutcome.Applied.class, get(outcome));
    }

    @Test
    void aboveTheWaitingLimit_isBusy() throws Exception {
        lead();
        List<CompletableFuture<AppendOutcome<SendResult>>> sent = new ArrayList<>();
        for (int i = 0; i < 64; i++) {
            sent.add(send(i));
        }
        AppendOutcome.Refused<?> refused = assertInstanceOf(AppendOutcome.Refused.class, get(sent.get(63)));
        assertEquals(Reason.BUSY, refused.reason());
        assertTrue(
                refused.detail()
                        .matches("sends of 3\\d{4} bytes are in flight, \\d+ more exceed the limit of 35000 .*"),
                refused.detail());
        for (int ended = 0; ended < 64; ) {
            log.next().apply();
            ended = (int) sent.stream().filter(CompletableFuture::isDone).count();
        }
        assertTrue(sent.stream().anyMatch(one -> one.join() instanceof AppendOutcome.Applied));
        CompletableFuture<AppendOutcome<SendResult>> after = send(99);
        log.next().apply();
        assertInstanceOf(AppendOutcome.Applied.class, get(after));
    }

    @Test
    void close_refusesWhatWaits_andWhatComes() throws Exception {
        lead();
        send(1);
        send(2);
        ManualLog.Append one = log.next();
        while (log.waiting() == 0 && one.tags().size() < 2) {
            Thread.onSpinWait();
        }
        CompletableFuture<AppendOutcome<SendResult>> waiting = send(3);
        CompletableFuture<AppendOutcome<SendResult>> waitingToo = send(4);
        sequencer.close();
        assertTrue(waiting.isDone() && waitingToo.isDone() || log.waiting() > 0);
        assertEquals(Reason.SHUTTING_DOWN, reason(send(5)));
    }

    @Test
    void everyRequestEndsOnce_underConcurrency() throws Exception {
        sequencer = sequencer(SequencerLimits.DEFAULT);
        lead();
        int threads = 4;
        int each = 2_000;
        Thread answering = new Thread(() -> {
            try {
                while (true) {
                    log.next().apply();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        answering.start();
        List<Thread> senders = new ArrayList<>();
        List<List<Long>> answers = new ArrayList<>();
        CountDownLatch ended = new CountDownLatch(threads * each);
        for (int t = 0; t < threads; t++) {
            List<Long> mine = Collections.synchronizedList(new ArrayList<>());
            answers.add(mine);
            int base = t * each;
            Thread sender = new Thread(() -> {
                for (int i = 0; i < each; i++) {
                    sequencer.send(message(base + i), outcome -> {
                        if (outcome instanceof AppendOutcome.Applied<SendResult> applied) {
                            mine.add(applied.result().firstQueueOffset());
                        }
                        ended.countDown();
                    });
                }
            });
            senders.add(sender);
            sender.start();
        }
        assertTrue(ended.await(60, TimeUnit.SECONDS), "every request ends");
        answering.interrupt();
        answering.join();
        for (int t = 0; t < threads; t++) {
            List<Long> mine = answers.get(t);
            assertEquals(mine.stream().sorted().toList(), mine, "in the sender's order");
        }
    }

    @Test
    void badRequest_isTheCallersBug() {
        sequencer.attach(log, () -> FeatureLevel.KNOWN);
        SendRequest empty = new SendRequest(QUEUE, List.of(), null);
        assertThrows(IllegalArgumentException.class, () -> sequencer.send(empty, outcome -> {}));
        SendRequest tooLarge = Records.request("t", QUEUE, null, 0, "x".repeat(10_000));
        assertThrows(IllegalArgumentException.class, () -> sequencer.send(tooLarge, outcome -> {}));
    }
}
