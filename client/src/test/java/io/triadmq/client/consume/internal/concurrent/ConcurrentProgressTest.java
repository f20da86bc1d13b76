package io.triadmq.client.consume.internal.concurrent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.consume.internal.concurrent.ConcurrentAssignedQueue.Slice;
import io.triadmq.client.consume.internal.fetch.FlowLimits;
import io.triadmq.protocol.body.FinishedOffsets;
import io.triadmq.protocol.message.HostAddress;
import io.triadmq.protocol.message.MessageRecordBuilder;
import io.triadmq.protocol.message.StoredMessage;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests which finished messages a concurrent consumer hands over, and which messages the next owner leaves out. */
class ConcurrentProgressTest {
    private static final MessageQueue QUEUE = new MessageQueue("orders", "broker-a", 0);

    private final List<Slice> slices = new ArrayList<>();

    @Test
    void busyQueue_listsFinishedMessagesOnlyWhenItsOffsetHasStoodSinceTheLastCommit() {
        ConcurrentAssignedQueue queue = owner(1, FinishedOffsets.none(10));
        queue.accept(messages(10, 11, 12), 13);
        slices.get(1).finish();
        assertEquals(FinishedOffsets.none(10), queue.progress());

        queue.markSaved(10, queue.moves());

        assertEquals(FinishedOffsets.of(List.of(10L), 12), queue.progress());
    }

    @Test
    void sliceWhoseCallHasReturned_isUnfinishedUntilItsSendBackIsConfirmed() {
        ConcurrentAssignedQueue queue = owner(1, FinishedOffsets.none(10));
        queue.accept(messages(10, 11, 12), 13);
        Slice failed = slices.get(1);
        assertTrue(failed.begin(failed.messages(), 0));
        assertTrue(failed.returned(failed.messages()));
        slices.get(2).finish();
        queue.release();
        assertEquals(FinishedOffsets.of(List.of(10L, 11L), 13), queue.progress());

        failed.finish();

        assertEquals(FinishedOffsets.of(List.of(10L), 13), queue.progress());
    }

    @Test
    void messagesThatABatchLeavesToAnotherCall_areNotFinishedWithIt() {
        ConcurrentAssignedQueue queue = owner(3, FinishedOffsets.none(10));
        queue.accept(messages(10, 11, 12, 13, 14, 15), 16);
        Slice batch = slices.get(1);
        assertNotNull(batch.splitOff(List.of(batch.messages().get(1))));

        batch.finish();
        queue.release();

        assertEquals(FinishedOffsets.of(List.of(10L, 11L, 12L, 14L), 16), queue.progress());
    }

    @Test
    void inheritedMessagesThatAreNotReadYet_arePassedOn() {
        ConcurrentAssignedQueue queue = owner(1, FinishedOffsets.of(List.of(10L, 12L, 20L), 30));
        queue.accept(messages(10, 11, 12), 13);
        slices.get(0).finish();
        assertEquals(FinishedOffsets.of(List.of(12L, 20L), 30), queue.progress());

        slices.get(1).finish();

        assertEquals(FinishedOffsets.of(List.of(20L), 30), queue.progress());
    }

    @Test
    void resetOrRewind_forgetsTheInheritedMessages() {
        ConcurrentAssignedQueue reset = owner(1, FinishedOffsets.of(List.of(10L), 13));
        ConcurrentAssignedQueue rewound = owner(1, FinishedOffsets.of(List.of(10L), 13));

        reset.reset(10);
        rewound.moved(9);

        assertEquals(FinishedOffsets.none(10), reset.progress());
        assertEquals(FinishedOffsets.none(9), rewound.progress());
        reset.accept(messages(10, 11, 12), 13);
        rewound.accept(messages(9, 10, 11, 12), 13);
        assertEquals(7, slices.size());
    }

    @Test
    void messageBehindTooManyFilteredOffsets_countsAsUnfinished() {
        long far = 20L + OffsetRanges.MAX_UNFINISHED;
        ConcurrentAssignedQueue queue = owner(1, FinishedOffsets.none(10));
        queue.accept(messages(10, 12, far), far + 1);
        slices.get(1).finish();
        slices.get(2).finish();

        queue.release();

        assertEquals(FinishedOffsets.of(List.of(10L, 11L), 13), queue.progress());
    }

    @Test
    void ownersThatStopAtRandom_finishEachMessageExactlyOnce() {
        int end = 300;
        for (int seed = 0; seed < 50; seed++) {
            Random random = new Random(seed);
            Set<Long> finished = new HashSet<>();
            FinishedOffsets progress = FinishedOffsets.none(0);
            while (progress.offset() < end) {
                slices.clear();
                ConcurrentAssignedQueue queue = owner(1 + random.nextInt(4), progress);
                long readTo = Math.min(end, progress.offset() + random.nextInt(60));
                queue.accept(
                        messages(LongStream.range(progress.offset(), readTo).toArray()), readTo);
                for (Slice slice : slices) {
                    if (random.nextBoolean()) {
                        slice.messages().forEach(message -> assertTrue(finished.add(message.queueOffset())));
                        slice.finish();
                    }
                }
                queue.release();
                progress = FinishedOffsets.decode(
                        queue.progress().offset(), queue.progress().encode());
            }
            assertEquals(end, finished.size(), "seed " + seed);
        }
    }

    private ConcurrentAssignedQueue owner(int sliceMessages, FinishedOffsets inherited) {
        ConcurrentAssignedQueue queue = new ConcurrentAssignedQueue(
                QUEUE, sliceMessages, new FlowLimits(100, 1 << 20), slices::addAll, sink -> {
                    throw new IllegalStateException("nothing is read here");
                });
        queue.fetched(queue.restore(inherited));
        return queue;
    }

    private static List<ReceivedMessage> messages(long... offsets) {
        HostAddress here = HostAddress.of(InetAddress.getLoopbackAddress(), 10911);
        return LongStream.of(offsets)
                .mapToObj(offset -> new MessageRecordBuilder()
                        .topic(QUEUE.topic().getBytes(StandardCharsets.UTF_8))
                        .queueOffset(offset)
                        .bornHost(here)
                        .storeHost(here)
                        .body(new byte[1])
                        .build())
                .map(record -> new ReceivedMessage(StoredMessage.decode(record, 0), QUEUE))
                .toList();
    }
}
