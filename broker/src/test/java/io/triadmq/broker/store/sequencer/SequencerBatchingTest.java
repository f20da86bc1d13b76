package io.triadmq.broker.store.sequencer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.entry.ProducerCommand;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.entry.SendResult;
import io.triadmq.broker.store.model.ProducerStamp;
import io.triadmq.broker.testing.Records;
import io.triadmq.raftlog.AppendOutcome;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How the sequencer combines requests into entries, and in which order. */
final class SequencerBatchingTest extends SequencerFixture {
    @Test
    void lonelySend_goesOutAtOnce() throws Exception {
        lead();
        CompletableFuture<AppendOutcome<SendResult>> outcome = send(1);
        ManualLog.Append append = log.next();
        assertEquals(TERM, append.term());
        assertEquals(List.of(1), append.tags());
        append.apply();
        assertEquals(
                1,
                assertInstanceOf(AppendOutcome.Applied.class, get(outcome)).result() instanceof SendResult r
                        ? r.firstQueueOffset()
                        : -1);
    }

    /** Sends until the sequencer thread has gone to sleep, and returns the entry that this thread appended, still in flight. */
    private ManualLog.Append sendInline() throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (System.nanoTime() - deadline < 0) {
            send(0);
            ManualLog.Append append = log.next();
            if (append.caller().equals(Thread.currentThread())) {
                return append;
            }
            append.apply();
            Thread.sleep(1);
        }
        throw new AssertionError("every send went through the sequencer thread");
    }

    @Test
    void idleSequencer_letsTheCallerAppend_butNotBesideAnEntryInFlight() throws Exception {
        lead();
        ManualLog.Append inline = sendInline();
        assertEquals(TERM, inline.term());
        send(1);
        ManualLog.Append queued = log.next();
        assertEquals(List.of(1), queued.tags());
        assertEquals("sequencer-test", queued.caller().getName());
    }

    @Test
    void sendAfterAnInlineSend_waitsForTheFirstEntryOfANewTerm() throws Exception {
        lead();
        sendInline().apply();
        sequencer.leaderStopped(TERM);
        sequencer.leaderStarted(TERM + 1, 0);
        send(1);
        ManualLog.Append start = log.next();
        assertEquals(List.of(new GroupCommand.StartTerm(TERM + 1, "n0", "h:1", 1)), start.commands());
        start.apply();
        assertEquals(List.of(1), log.next().tags());
    }

    /** Bursts with pauses, so that callers and the sequencer thread take turns. */
    @ParameterizedTest
    @ValueSource(longs = {0, AdaptiveLinger.LONG_LINK_NANOS})
    void inlineAndQueuedSends_enterTheLogOnce_inTheOrderOfTheirThread(long linkNanos) throws Exception {
        log.roundTripNanos = linkNanos;
        lead();
        int threads = 3;
        int each = 900;
        List<Thread> senders = new ArrayList<>();
        for (int t = 0; t < threads; t++) {
            int base = t * each;
            senders.add(new Thread(() -> {
                for (int i = 0; i < each; i++) {
                    CompletableFuture<AppendOutcome<SendResult>> outcome = send(base + i);
                    if (i % 8 > 1) {
                        outcome.join();
                        LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(300_000));
                    }
                }
            }));
        }
        senders.forEach(Thread::start);
        int[] next = new int[threads];
        for (int seen = 0; seen < threads * each; ) {
            ManualLog.Append append = log.next();
            for (int tag : append.tags()) {
                assertEquals(next[tag / each]++, tag % each);
                seen++;
            }
            append.apply();
        }
        for (Thread sender : senders) {
            sender.join();
        }
        assertEquals(0, log.waiting());
    }

    @Test
    void sendsWhileEntriesAreInFlight_shareTheNextEntry() throws Exception {
        lead();
        send(1);
        ManualLog.Append first = log.next();
        send(2);
        ManualLog.Append second = log.next();
        send(3);
        send(4);
        assertEquals(0, log.waiting(), "gathers while two are in flight");
        first.apply();
        assertEquals(List.of(3, 4), log.next().tags());
        second.apply();
    }

    @Test
    void longLink_letsEntriesFollowWithoutAnAnswer_upToALimit() throws Exception {
        long start = System.nanoTime();
        sequencer = sequencer(new SequencerLimits(5_000, 1, 4_000, 0, 64, 200_000, 200_000, 64));
        lead();
        // Longer than the first entry took, however busy the machine is.
        log.roundTripNanos = Math.max(TimeUnit.MILLISECONDS.toNanos(20), System.nanoTime() - start);
        List<ManualLog.Append> inFlight = new ArrayList<>();
        for (int i = 0; i < Window.MAX_SPACED_ENTRIES; i++) {
            sequencer.send(message(i), outcome -> {});
            inFlight.add(log.next());
            assertEquals(List.of(i), inFlight.get(i).tags());
        }
        sequencer.send(message(100), outcome -> {});
        Thread.sleep(50);
        assertEquals(0, log.waiting());

        inFlight.get(0).apply();
        assertEquals(List.of(100), log.next().tags());
    }

    @Test
    void repeatOfASendUnderWay_sharesItsOutcome_andDoesNotEnterTheLogAgain() throws Exception {
        lead();
        SendRequest numbered = Records.request("t", QUEUE, new ProducerStamp(7, 0, 0), 1, "x");
        List<CompletableFuture<AppendOutcome<SendResult>>> outcomes = new ArrayList<>();
        for (int attempt = 0; attempt < 3; attempt++) {
            CompletableFuture<AppendOutcome<SendResult>> outcome = new CompletableFuture<>();
            sequencer.send(numbered, outcome::complete);
            outcomes.add(outcome);
        }
        ManualLog.Append once = log.next();
        send(2);
        assertEquals(List.of(2), log.next().tags());
        once.apply();
        for (CompletableFuture<AppendOutcome<SendResult>> outcome : outcomes) {
            assertInstanceOf(AppendOutcome.Applied.class, get(outcome));
        }

        sequencer.send(numbered, outcome -> {});
        assertEquals(List.of(1), log.next().tags(), "apply knows that it has it");
    }

    @Test
    void fullEntry_doesNotWait_untilTheWindowIsFull() throws Exception {
        lead();
        List<ManualLog.Append> inFlight = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            send(i);
            inFlight.add(log.next());
        }
        for (int i = 2; i < 12; i++) {
            send(i);
        }
        List<Integer> tags = new ArrayList<>();
        tags.addAll(log.next().tags());
        tags.addAll(log.next().tags());
        assertEquals(IntStream.range(2, 2 + tags.size()).boxed().toList(), tags);
        send(12);
        assertEquals(0, log.waiting(), "four entries are in flight");
    }

    @Test
    void orderOfOneThread_isKept_acrossKindsAndEntries() throws Exception {
        lead();
        for (int i = 0; i < 4; i++) {
            send(i);
        }
        CompletableFuture<AppendOutcome<CommandResult>> command = new CompletableFuture<>();
        sequencer.propose(new MetadataCommand.DeleteTopic("a"), command::complete);
        send(4);
        List<Object> seen = new ArrayList<>();
        while (seen.size() < 6) {
            ManualLog.Append append = log.next();
            seen.addAll(append.tags());
            seen.addAll(append.commands());
            append.apply();
        }
        assertEquals(List.of(0, 1, 2, 3, new MetadataCommand.DeleteTopic("a"), 4), seen);
        assertInstanceOf(AppendOutcome.Applied.class, get(command));
    }

    @Test
    void resolutionsBetweenSends_shareTheirEntry_andOthersDoNot() throws Exception {
        lead();
        List<ManualLog.Append> inFlight = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            send(i);
            inFlight.add(log.next());
        }
        GroupCommand resolution = new ProducerCommand.ResolveHalf(7, true, "g");
        GroupCommand deletion = new MetadataCommand.DeleteTopic("a");
        sequencer.propose(resolution, outcome -> {});
        send(2);
        sequencer.propose(deletion, outcome -> {});
        CompletableFuture<AppendOutcome<SendResult>> last = send(3);
        inFlight.forEach(ManualLog.Append::apply);
        ManualLog.Append together = log.next();
        assertEquals(List.of(2), together.tags());
        assertEquals(List.of(resolution, deletion), together.commands());
        together.apply();
        log.next().apply();
        assertEquals(3, ((AppendOutcome.Applied<SendResult>) get(last)).result().firstQueueOffset());
    }

    @Test
    void expectedSendsThatDoNotCome_delayNoLongerThanTheLimit() throws Exception {
        long gatherNanos = TimeUnit.MILLISECONDS.toNanos(300);
        sequencer = sequencer(new SequencerLimits(50_000, 1, 40_000, gatherNanos, 4, 200_000, 100_000, 64));
        lead();
        send(0);
        ManualLog.Append alone = log.next();
        for (int i = 1; i <= 8; i++) {
            send(i);
        }
        alone.apply();
        ManualLog.Append together = log.next();
        assertEquals(8, together.tags().size());
        together.apply();
        CompletableFuture<AppendOutcome<SendResult>> late = send(9);
        ManualLog.Append last = log.next();
        assertEquals(List.of(9), last.tags());
        last.apply();
        assertInstanceOf(AppendOutcome.Applied.class, get(late));
    }

    @Test
    void expectedSendsThatCome_endTheWaitAtOnce() throws Exception {
        long farAway = TimeUnit.MINUTES.toNanos(10);
        sequencer = sequencer(new SequencerLimits(50_000, 1, 40_000, farAway, 4, 200_000, 100_000, 64));
        lead();
        send(0);
        ManualLog.Append alone = log.next();
        for (int i = 1; i <= 8; i++) {
            send(i);
        }
        alone.apply();
        log.next().apply();
        recordEntryLatency(farAway);
        for (int i = 9; i <= 16; i++) {
            send(i);
            Thread.sleep(10); // Without the linger, the first send would leave alone.
        }
        assertTrue(log.next().tags().size() >= 2, "several go together, long before the limit");
    }

    /** The linger time follows the latency of entries, which is only microseconds with a manual log. */
    private void recordEntryLatency(long nanos) throws ReflectiveOperationException {
        Field linger = Sequencer.class.getDeclaredField("linger");
        linger.setAccessible(true);
        ((AdaptiveLinger) linger.get(sequencer)).answered(nanos);
    }
}
