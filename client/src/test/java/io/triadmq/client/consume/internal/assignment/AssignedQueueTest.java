package io.triadmq.client.consume.internal.assignment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.consume.internal.concurrent.ConcurrentAssignedQueue;
import io.triadmq.client.consume.internal.concurrent.ConcurrentAssignedQueue.Slice;
import io.triadmq.client.consume.internal.fetch.FetchSink;
import io.triadmq.client.consume.internal.fetch.FlowLimits;
import io.triadmq.client.consume.internal.fetch.QueueFetcher;
import io.triadmq.client.consume.internal.orderly.KeyedAssignedQueue;
import io.triadmq.client.consume.internal.orderly.OrderlyAssignedQueue;
import io.triadmq.client.consume.internal.orderly.OrderlyLine;
import io.triadmq.protocol.message.HostAddress;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecordBuilder;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.StoredMessage;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/**
 * Tests which offset an assigned queue may commit, and which messages it delivers, after a reset or during a rebalance.
 */
class AssignedQueueTest {
    private static final MessageQueue QUEUE = new MessageQueue("orders", "broker-a", 0);
    private static final FlowLimits LIMITS = new FlowLimits(10, 1 << 20);
    private static final Function<FetchSink, QueueFetcher> UNREAD = sink -> {
        throw new IllegalStateException("nothing is read here");
    };

    private final List<Slice> slices = new ArrayList<>();
    private final List<OrderlyLine> lines = new ArrayList<>();

    private ConcurrentAssignedQueue concurrent() {
        return new ConcurrentAssignedQueue(QUEUE, 1, LIMITS, slices::addAll, UNREAD);
    }

    private OrderlyAssignedQueue orderly() {
        return orderly(1);
    }

    private OrderlyAssignedQueue orderly(int batchMessages) {
        OrderlyAssignedQueue queue =
                new OrderlyAssignedQueue(QUEUE, batchMessages, LIMITS, UNREAD, lines::add, () -> 0);
        queue.locked(0, 1, 10_000);
        return queue;
    }

    private KeyedAssignedQueue keyed() {
        return keyed(1);
    }

    private KeyedAssignedQueue keyed(int batchMessages) {
        KeyedAssignedQueue queue =
                new KeyedAssignedQueue(QUEUE, batchMessages, LIMITS, UNREAD, lines::add, () -> false, () -> 0);
        queue.locked(0, 1, 10_000);
        return queue;
    }

    @Test
    void concurrentQueueMovedBack_offersNothingBeyondAndBeginsNothingOld() {
        ConcurrentAssignedQueue queue = concurrent();
        queue.accept(messages(200, 10), 210);
        Slice inFlight = slices.get(0);
        assertTrue(inFlight.begin(inFlight.messages(), 0));

        queue.moved(100);
        assertEquals(100, queue.doneBefore());
        assertTrue(queue.hasRoom());
        assertFalse(slices.get(1).begin(slices.get(1).messages(), 0), "it is read again");

        queue.accept(messages(100, 5), 105);
        assertTrue(inFlight.returned(inFlight.messages()));
        inFlight.finish();
        inFlight.end();
        assertEquals(100, queue.doneBefore());
        slices.subList(10, 15).forEach(Slice::finish);
        assertEquals(105, queue.doneBefore());
        assertTrue(queue.isQuiet());
    }

    /**
     * The earlier message's thread was slow. Unless it finishes, the next owner would consume the later message again.
     */
    @Test
    void messageThatALaterOneHasOvertaken_isConsumedBeforeTheQueueIsGivenAway() {
        ConcurrentAssignedQueue queue = concurrent();
        queue.accept(messages(200, 3), 203);
        consume(slices.get(1));
        queue.release();
        assertFalse(queue.isQuiet());
        assertFalse(slices.get(2).begin(slices.get(2).messages(), 0));
        consume(slices.get(0));
        assertTrue(queue.isQuiet());
        assertEquals(202, queue.doneBefore());
    }

    @Test
    void messagesDoneBehindASlowOne_stopTheReadingInTheEnd_andAreNotKept() {
        ConcurrentAssignedQueue queue = concurrent();
        long next = 200;
        while (queue.hasRoom() && next < 1_000) {
            queue.accept(messages(next, 5), next + 5);
            slices.subList(slices.size() - (next == 200 ? 4 : 5), slices.size()).forEach(AssignedQueueTest::consume);
            next += 5;
        }
        assertEquals(300, next, "ten times the limit");
        assertEquals(List.of(), slices.get(99).messages());
        assertEquals(200, queue.doneBefore());
        consume(slices.get(0));
        assertEquals(300, queue.doneBefore());
        assertTrue(queue.hasRoom());
    }

    private static void consume(Slice slice) {
        assertTrue(slice.begin(slice.messages(), 0));
        assertTrue(slice.returned(slice.messages()));
        slice.finish();
        slice.end();
    }

    @Test
    void orderlyQueueMovedBack_goesOnThereAfterTheBatchUnderWay() {
        OrderlyAssignedQueue queue = orderly();
        queue.accept(messages(200, 10), 210);
        assertEquals(200, first(queue.nextBatch()));

        queue.moved(100);
        assertEquals(100, queue.doneBefore());
        queue.accept(messages(100, 5), 105);
        assertEquals(1, lines.size(), "one thread at a time");
        queue.settle(1);
        assertEquals(100, queue.doneBefore());
        assertEquals(100, first(queue.nextBatch()));
        queue.settle(1);
        assertEquals(101, queue.doneBefore());
    }

    @Test
    void orderlyBatchThatFailsAfterTheQueueMovedBack_countsForNothing() {
        OrderlyAssignedQueue queue = orderly();
        queue.accept(messages(200, 10), 210);
        queue.nextBatch();
        queue.moved(100);
        queue.accept(messages(100, 5), 105);
        queue.suspend(1, 0);
        assertEquals(0, queue.attempts());
        assertEquals(100, first(queue.nextBatch()));
    }

    /** If the message runs out of retries, its whole batch goes to the dead letters. */
    @Test
    void messageThatFailed_isTriedAgainWithoutThoseThatCameSince() {
        for (LockedQueue queue : List.of(orderly(10), keyed(10))) {
            lines.clear();
            queue.accept(messages(200, 1), 201);
            OrderlyLine line = lines.get(0);
            assertEquals(1, line.nextBatch().size());
            line.suspend(1, 0);
            queue.accept(messages(201, 4), 205);
            assertEquals(1, line.nextBatch().size());
            line.suspend(1, 0);
            assertEquals(2, line.attempts());
            assertEquals(1, line.nextBatch().size());
            line.settle(1);
            assertTrue(line.nextBatch().size() > 1);
            assertEquals(0, line.attempts());
        }
    }

    /** A dead letter from the batch may not be stored yet, and the next owner would start with that message. */
    @Test
    void queueIsNotGivenAway_whileTheRestOfABatchIsInHand() {
        for (LockedQueue queue : List.of(orderly(10), keyed(10))) {
            lines.clear();
            for (long even = 200; even < 206; even += 2) {
                queue.accept(messages(even, 1), even + 2);
            }
            OrderlyLine line = lines.get(0);
            assertEquals(3, line.nextBatch().size());
            line.settle(1);
            queue.release();
            assertFalse(queue.isQuiet());
            assertEquals(202, queue.doneBefore());
            line.settle(1);
            line.leave();
            assertTrue(queue.isQuiet());
            assertEquals(204, queue.doneBefore());
        }
    }

    @Test
    void keyedQueueMovedBack_goesOnThereAfterTheBatchesUnderWay() {
        KeyedAssignedQueue queue = keyed();
        queue.accept(messages(200, 10), 210); // even and odd ones have a key each
        OrderlyLine even = lines.get(0);
        OrderlyLine odd = lines.get(1);
        assertEquals(200, first(even.nextBatch()));

        queue.moved(100);
        assertEquals(100, queue.doneBefore());
        assertEquals(List.of(), odd.nextBatch(), "it is read again");
        queue.accept(messages(100, 4), 104);
        assertEquals(3, lines.size(), "the even key is at work still");
        even.settle(1);
        assertEquals(100, first(even.nextBatch()));
        assertEquals(101, first(lines.get(2).nextBatch()));
        even.settle(1);
        assertEquals(101, queue.doneBefore());
    }

    /**
     * Otherwise a key that has already stopped would have to resume. Nothing would wake it, and the queue would stall.
     */
    @Test
    void keysOfAQueueThatIsGivenAway_goOnOnlyBeforeWhatWasBegunUntilThen() {
        KeyedAssignedQueue queue = keyed(10);
        queue.accept(messages(200, 1), 201);
        OrderlyLine even = lines.get(0);
        assertEquals(1, even.nextBatch().size());
        queue.accept(messages(201, 3), 204);
        OrderlyLine odd = lines.get(1);
        assertEquals(2, odd.nextBatch().size(), "201 and 203");
        queue.accept(messages(204, 6), 210);

        queue.release();
        odd.settle(2);
        assertEquals(List.of(), odd.nextBatch());
        even.settle(1);
        List<ReceivedMessage> overtaken = even.nextBatch();
        assertEquals(202, first(overtaken));
        assertEquals(1, overtaken.size(), "a batch that ends before 203");
        even.settle(1);
        assertEquals(List.of(), even.nextBatch());
        assertTrue(queue.isQuiet());
        assertEquals(204, queue.doneBefore());
    }

    @Test
    void queueThatStartsAnew_wantsAllThatIsNotDone_andBeginsNothingOld() {
        ConcurrentAssignedQueue queue = concurrent();
        queue.accept(messages(200, 3), 203);
        consume(slices.get(0));
        assertEquals(201, queue.discardUnfinished());
        assertFalse(slices.get(1).begin(slices.get(1).messages(), 0));
        assertEquals(201, queue.doneBefore());
    }

    @Test
    void queueMovedForward_keepsWhatItHas() {
        // The broker has deleted the next messages, so only the consumer still has the fetched ones.
        ConcurrentAssignedQueue queue = concurrent();
        queue.accept(messages(200, 2), 202);
        queue.moved(300);
        assertEquals(200, queue.doneBefore());
        slices.forEach(Slice::finish);
        assertEquals(300, queue.doneBefore());
    }

    /** An operator uses such a reset to skip a message that always fails. */
    @Test
    void queueResetForward_dropsWhatItHas() {
        OrderlyAssignedQueue queue = orderly();
        queue.accept(messages(200, 2), 202);
        assertEquals(200, first(lines.get(0).nextBatch()));
        queue.reset(202);
        assertEquals(202, queue.doneBefore());
        assertEquals(List.of(), lines.get(0).nextBatch());
    }

    @Test
    void reset_endsThePauseAfterAFailure() {
        OrderlyAssignedQueue queue = orderly();
        queue.accept(messages(200, 1), 201);
        assertEquals(200, first(queue.nextBatch()));
        queue.suspend(1, 5_000);
        queue.reset(201);
        queue.accept(messages(201, 1), 202);
        assertEquals(1, queue.nextBatch().size());
    }

    @Test
    void failureOfACallFromBeforeAReset_pausesNoQueue() {
        failAfterAReset(orderly());
    }

    @Test
    void failureOfACallFromBeforeAReset_pausesNoKey() {
        failAfterAReset(keyed());
    }

    private void failAfterAReset(AssignedQueue queue) {
        queue.accept(messages(200, 1), 201);
        OrderlyLine line = lines.get(0);
        assertEquals(200, first(line.nextBatch()));
        queue.reset(200);
        queue.accept(messages(200, 1), 201);
        line.suspend(1, 5_000);
        assertEquals(1, line.nextBatch().size());
    }

    /** Otherwise the hung call would block both the revocation of the queue and its next assignment. */
    @Test
    void callThatHangs_isGivenUp_alsoAfterAReset() {
        ConcurrentAssignedQueue queue = concurrent();
        queue.accept(messages(200, 1), 201);
        Slice hung = slices.get(0);
        List<ReceivedMessage> part = hung.messages();
        assertTrue(hung.begin(part, 0));
        queue.reset(300);
        assertFalse(queue.isQuiet());
        queue.giveUp(1, (slice, left) -> {
            throw new AssertionError("nobody wants it any more");
        });
        assertTrue(queue.isQuiet());
        assertFalse(hung.returned(part));
    }

    @Test
    void saveThatBeganBeforeTheQueueMoved_doesNotCount() {
        ConcurrentAssignedQueue queue = concurrent();
        queue.accept(messages(200, 2), 202);
        int before = queue.moves();
        queue.moved(100);
        queue.markSaved(200, before);
        assertEquals(-1, queue.saved());
        queue.markSaved(100, queue.moves());
        assertEquals(100, queue.saved());
    }

    @Test
    void queueThatWasCutOff_beginsNothingAfterAMoment_unlessItsLockIsGrantedFromThenOn() {
        long[] now = {5_000};
        OrderlyAssignedQueue queue = new OrderlyAssignedQueue(QUEUE, 1, LIMITS, UNREAD, lines::add, () -> now[0]);
        queue.locked(5_000, 1, 10_000);
        queue.accept(messages(200, 3), 203);
        now[0] = 6_000;
        queue.cutOff();
        assertFalse(queue.locked(5_999, 1, 10_000), "it may have been released since");
        now[0] = 6_899;
        assertEquals(200, first(queue.nextBatch()));
        now[0] = 6_900;
        queue.settle(1);
        assertEquals(List.of(), queue.nextBatch());
        assertTrue(queue.locked(6_000, 1, 10_000));
        assertEquals(2, lines.size(), "it goes on by itself");
        assertEquals(201, first(queue.nextBatch()));
    }

    private static long first(List<ReceivedMessage> batch) {
        return batch.get(0).queueOffset();
    }

    private static List<ReceivedMessage> messages(long from, int count) {
        List<ReceivedMessage> messages = new ArrayList<>();
        HostAddress here = HostAddress.of(InetAddress.getLoopbackAddress(), 10911);
        for (long offset = from; offset < from + count; offset++) {
            byte[] record = new MessageRecordBuilder()
                    .topic(QUEUE.topic().getBytes(StandardCharsets.UTF_8))
                    .queueOffset(offset)
                    .bornHost(here)
                    .storeHost(here)
                    .body(new byte[1])
                    .properties(
                            MessageProperties.append("", PropertyName.SHARDING_KEY, offset % 2 == 0 ? "even" : "odd")
                                    .getBytes(StandardCharsets.UTF_8))
                    .build();
            messages.add(new ReceivedMessage(StoredMessage.decode(record, 0), QUEUE));
        }
        return messages;
    }
}
