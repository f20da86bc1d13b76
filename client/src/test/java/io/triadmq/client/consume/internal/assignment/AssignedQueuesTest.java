package io.triadmq.client.consume.internal.assignment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.consume.internal.fetch.FlowLimits;
import io.triadmq.client.consume.internal.listener.ExpiredMessages;
import io.triadmq.client.consume.internal.listener.ListenerErrors;
import io.triadmq.client.consume.internal.listener.SendBack;
import io.triadmq.client.consume.internal.listener.WorkPool;
import io.triadmq.client.consume.internal.offset.OffsetStore;
import io.triadmq.client.consume.internal.orderly.OrderlyAssignedQueue;
import io.triadmq.client.consume.internal.orderly.OrderlyConsumption;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.Heartbeats;
import io.triadmq.protocol.body.HeartbeatData;
import io.triadmq.protocol.message.HostAddress;
import io.triadmq.protocol.message.MessageRecordBuilder;
import io.triadmq.protocol.message.StoredMessage;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the revocation of queues with a slow listener, and queue locks that brokers grant late. */
@Timeout(60)
class AssignedQueuesTest {
    private static final MessageQueue QUEUE = new MessageQueue("orders", "broker-a", 0);

    private final ClientRuntime runtime = new ClientRuntime("127.0.0.1:1");
    private final List<SlowQueue> made = new ArrayList<>();
    private final AssignedQueues taken = new AssignedQueues(runtime, this::make, new NoOffsets(), null);

    private static final class SlowQueue extends AssignedQueue {
        private volatile boolean busy;

        SlowQueue(MessageQueue queue) {
            super(queue, sink -> {
                throw new IllegalStateException("nothing is read here");
            });
        }

        @Override
        public void accept(List<ReceivedMessage> messages, long nextOffset) {}

        @Override
        public boolean hasRoom() {
            return true;
        }

        @Override
        public long bufferedBytes() {
            return 0;
        }

        @Override
        public void forgetFetched() {}

        @Override
        public boolean isQuiet() {
            return !busy;
        }

        @Override
        public long doneBefore() {
            return -1;
        }
    }

    /** Never returns a start offset, so that nothing is fetched. */
    private static final class NoOffsets implements OffsetStore {
        @Override
        public CompletableFuture<Long> start(MessageQueue queue) {
            return new CompletableFuture<>();
        }

        @Override
        public CompletableFuture<Void> save(MessageQueue queue, long offset, long lockEpoch, long lastReset) {
            return CompletableFuture.completedFuture(null);
        }
    }

    private AssignedQueue make(MessageQueue queue) {
        SlowQueue fresh = new SlowQueue(queue);
        made.add(fresh);
        return fresh;
    }

    /** Keeps lock requests pending until the test grants them. */
    private static final class SlowLocks extends QueueLocks {
        /** The response future of the latest lock request, by broker group. */
        final Map<String, CompletableFuture<Map<MessageQueue, Long>>> asked = new HashMap<>();

        SlowLocks(ClientRuntime runtime) {
            super(
                    runtime,
                    new Heartbeats(runtime, () -> new HeartbeatData("c", List.of(), List.of())),
                    "g",
                    MemberTimeout.DEFAULT,
                    false);
        }

        @Override
        CompletableFuture<Map<MessageQueue, Long>> lock(String brokerName, Set<MessageQueue> queues) {
            CompletableFuture<Map<MessageQueue, Long>> answer = new CompletableFuture<>();
            asked.put(brokerName, answer);
            return answer;
        }

        @Override
        CompletableFuture<Void> unlock(MessageQueue queue) {
            return CompletableFuture.completedFuture(null);
        }

        void grant(MessageQueue queue, long epoch) {
            asked.get(queue.brokerName()).complete(Map.of(queue, epoch));
        }
    }

    private AssignedQueues locked(QueueLocks locks, List<LockedQueue> queues) {
        return new AssignedQueues(
                runtime,
                queue -> {
                    LockedQueue fresh = new OrderlyAssignedQueue(
                            queue,
                            1,
                            new FlowLimits(1, 1),
                            sink -> {
                                throw new IllegalStateException("nothing is read here");
                            },
                            line -> {},
                            ClientRuntime::monotonicMillis);
                    queues.add(fresh);
                    return fresh;
                },
                new NoOffsets(),
                locks);
    }

    @AfterEach
    void stop() {
        runtime.close();
    }

    @Test
    void queueLetGoTwiceDuringOneCall_isGoneOnlyAfterThatCall() throws Exception {
        taken.take(QUEUE);
        made.get(0).busy = true;
        CompletableFuture<Void> first = taken.revoke(QUEUE);
        taken.take(QUEUE);
        CompletableFuture<Void> second = taken.revoke(QUEUE);
        assertFalse(first.isDone());
        assertFalse(second.isDone(), "the listener is still at it");
        made.get(0).busy = false;
        second.get(30, TimeUnit.SECONDS);
        first.get(30, TimeUnit.SECONDS);
    }

    @Test
    void groupThatDoesNotAnswer_holdsUpNoLocksOfOthers() {
        SlowLocks locks = new SlowLocks(runtime);
        List<LockedQueue> queues = new ArrayList<>();
        AssignedQueues held = locked(locks, queues);
        for (MessageQueue queue : List.of(QUEUE, new MessageQueue("orders", "broker-b", 0))) {
            held.take(queue);
            locks.grant(queue, 1);
        }
        held.renewLocks();
        locks.grant(QUEUE, 2);
        assertEquals(2, queues.get(0).lockEpoch());
        assertEquals(1, queues.get(1).lockEpoch());
    }

    @Test
    void lateAnswer_saysNothingOfAQueueThatWasTakenAnewMeanwhile() throws Exception {
        SlowLocks locks = new SlowLocks(runtime);
        List<LockedQueue> queues = new ArrayList<>();
        AssignedQueues held = locked(locks, queues);
        held.take(QUEUE);
        locks.grant(QUEUE, 1);
        held.renewLocks();
        CompletableFuture<Map<MessageQueue, Long>> late = locks.asked.get(QUEUE.brokerName());
        held.revoke(QUEUE).get(30, TimeUnit.SECONDS);
        held.take(QUEUE);
        locks.grant(QUEUE, 3);
        late.complete(Map.of(QUEUE, 1L));
        assertEquals(3, queues.get(1).lockEpoch());
    }

    /** An operator, a clock jump or a late request can make the broker give a lock to another consumer early. */
    @Test
    void lockThatSomebodyElseHas_countsNoMore_butSilenceEndsNone() {
        SlowLocks locks = new SlowLocks(runtime);
        List<LockedQueue> queues = new ArrayList<>();
        AssignedQueues held = locked(locks, queues);
        held.take(QUEUE);
        locks.grant(QUEUE, 1);
        held.renewLocks();
        locks.asked.get(QUEUE.brokerName()).completeExceptionally(new RequestFailedException(0, "no answer"));
        assertFalse(queues.get(0).lockHasLapsed());
        held.renewLocks();
        locks.asked.get(QUEUE.brokerName()).complete(Map.of());
        assertTrue(queues.get(0).lockHasLapsed());
    }

    @Test
    void messageGivenUpAfterItsLockHasEnded_isNoDeadLetter_andComesAgainWithTheLock() throws Exception {
        AtomicLong pause = new AtomicLong();
        CountDownLatch calls = new CountDownLatch(2);
        OrderlyListener listener = messages -> {
            calls.countDown();
            if (calls.getCount() > 0) {
                pause.set(MemberTimeout.DEFAULT.trustMillis()); // another member may have consumed it by now
                return OrderlyListener.Result.DEAD_LETTER;
            }
            return OrderlyListener.Result.SUCCESS;
        };
        WorkPool pool = new WorkPool(1, "test", runtime.timer());
        // No broker runs, so an attempt to send a dead letter would block the message.
        SendBack sendBack = new SendBack(runtime, "g", -1, new ListenerErrors(true, null));
        OrderlyConsumption consumption = new OrderlyConsumption(
                listener,
                null,
                () -> Integer.MAX_VALUE,
                pool,
                runtime,
                sendBack,
                new ExpiredMessages(runtime, null, "g"),
                new SkipOrders(runtime),
                -1,
                1);
        OrderlyAssignedQueue queue = new OrderlyAssignedQueue(
                QUEUE,
                1,
                new FlowLimits(10, 1 << 20),
                sink -> {
                    throw new IllegalStateException("nothing is read here");
                },
                consumption::schedule,
                () -> ClientRuntime.monotonicMillis() + pause.get());
        queue.locked(queue.now(), 1, 10_000);
        queue.accept(List.of(message()), 1);
        while (queue.attempts() == 0) {
            Thread.sleep(1);
        }
        queue.locked(queue.now(), 1, 10_000);
        assertTrue(calls.await(30, TimeUnit.SECONDS));
        while (queue.doneBefore() == 0) {
            Thread.sleep(1);
        }
        assertEquals(1, queue.doneBefore());
        pool.shutdown();
    }

    private static ReceivedMessage message() {
        HostAddress here = HostAddress.of(InetAddress.getLoopbackAddress(), 10911);
        byte[] record = new MessageRecordBuilder()
                .topic(QUEUE.topic().getBytes(StandardCharsets.UTF_8))
                .bornHost(here)
                .storeHost(here)
                .body(new byte[1])
                .build();
        return new ReceivedMessage(StoredMessage.decode(record, 0), QUEUE);
    }

    @Test
    void close_waitsForQueuesLetGoBefore() throws Exception {
        taken.take(QUEUE);
        made.get(0).busy = true;
        var unused = taken.revoke(QUEUE);
        CompletableFuture<Void> closed = taken.close();
        assertFalse(closed.isDone(), "the listener is still at it");
        made.get(0).busy = false;
        closed.get(30, TimeUnit.SECONDS);
    }
}
