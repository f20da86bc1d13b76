package io.triadmq.client.consume.internal.orderly;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.OrderlyContext;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.consume.internal.assignment.LockedQueue;
import io.triadmq.client.consume.internal.fetch.FetchSink;
import io.triadmq.client.consume.internal.fetch.FlowLimits;
import io.triadmq.client.consume.internal.fetch.QueueFetcher;
import io.triadmq.client.internal.batch.CallProgress;
import io.triadmq.protocol.body.FinishedOffsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A queue whose sharding keys are consumed in parallel, each key's messages one after the other, and only while the
 * queue's lock at the broker is certainly held. Messages without a key keep their order among each other, as if they
 * had one of their own.
 *
 * <p>The consumer offset stays at the first unfinished message, and is saved with the later ones that are finished.
 * When blocked or busy keys fill the buffer, their later messages are parked: only the offsets stay in memory, and are
 * read again when the key needs them ({@link KeyParking}). Reading always continues at the oldest missing message,
 * which keeps each key in order.
 *
 * <p>Reading stops at {@link FlowLimits#SPAN_FACTOR} times the flow limit of unfinished messages. If the broker does
 * not store finished offsets, the finished messages behind the consumer offset count too, because the next owner
 * repeats them.
 *
 * <p>After a revocation, the queue still delivers the messages before the highest started offset, so that the next
 * owner need not redeliver later ones. Keys that are failing or have parked messages stop at once.
 *
 * <p>Thread-safe; the lock guards the state, that of all lines too, and is not held while anything else is called.
 */
public final class KeyedAssignedQueue extends LockedQueue {
    private static final String NO_KEY = "";

    private final int batchMessages;
    private final FlowLimits limits;
    private final Consumer<OrderlyLine> schedule;

    private final BooleanSupplier storesFinished;

    private final UnfinishedOffsets unfinished = new UnfinishedOffsets();
    private final KeyBuffer.Usage usage = new KeyBuffer.Usage();

    /** The keys with messages that are not done. */
    private final Map<String, Line> lines = new HashMap<>();

    private int running;

    /**
     * The highest offset given to the listener. It must not grow after a revocation, because keys that have stopped at
     * it are not scheduled again.
     */
    private long highestBegun = -1;

    /**
     * @param schedule has a thread work on a line
     * @param storesFinished whether the next owner will skip finished messages
     * @param clock monotonic milliseconds
     */
    public KeyedAssignedQueue(
            MessageQueue queue,
            int batchMessages,
            FlowLimits limits,
            Function<FetchSink, QueueFetcher> newFetcher,
            Consumer<OrderlyLine> schedule,
            BooleanSupplier storesFinished,
            LongSupplier clock) {
        super(queue, newFetcher, clock);
        this.batchMessages = batchMessages;
        this.limits = limits;
        this.schedule = schedule;
        this.storesFinished = storesFinished;
    }

    /** Schedules the calls of one key. */
    private final class Line implements OrderlyLine, KeyParking.Key {
        private final String key;
        private final KeyBuffer buffer = new KeyBuffer(usage);
        private final DeliveryTimer timer = new DeliveryTimer();

        /** Whether a task for this line is queued or running. */
        private boolean scheduled;

        private boolean working;

        /** The number of messages at the head of the buffer that belong to the running batch. */
        private int batchRemaining;

        private int attemptsOfFirst;

        /**
         * The size of the failed batch. A retry keeps that size, so that newer messages do not inherit its attempts.
         */
        private int failedTogether;

        private long suspendedUntil = Long.MIN_VALUE;

        Line(String key) {
            this.key = key;
        }

        @Override
        public MessageQueue queue() {
            return KeyedAssignedQueue.this.queue();
        }

        @Override
        public OrderlyContext context() {
            return new OrderlyContext(queue(), lockEpoch());
        }

        @Override
        public boolean isHeld() {
            return KeyedAssignedQueue.this.isHeld();
        }

        @Override
        public boolean isEnding() {
            return KeyedAssignedQueue.this.isEnding();
        }

        @Override
        public void follow(CallProgress progress) {
            synchronized (KeyedAssignedQueue.this) {
                timer.follow(progress);
            }
        }

        @Override
        public KeyBuffer buffer() {
            return buffer;
        }

        @Override
        public int neededMessages() {
            return Math.max(1, Math.max(batchRemaining, failedTogether));
        }

        @Override
        public boolean isDelivering() {
            return working || attemptsOfFirst > 0;
        }

        /** Whether the running or failed batch has the message at this offset. */
        private boolean isAt(long offset) {
            int batch = Math.max(batchRemaining, attemptsOfFirst > 0 ? failedTogether : 0);
            return buffer.waiting().stream().limit(batch).anyMatch(message -> message.queueOffset() == offset);
        }

        @Override
        public Delivery delivery() {
            return timer.at(now(), working, attemptsOfFirst);
        }

        private boolean mayWork() {
            return !buffer.waiting().isEmpty()
                    && now() >= suspendedUntil
                    && !lockHasLapsed()
                    && (!isReleased() || (attemptsOfFirst == 0 && !buffer.hasParked()))
                    && mayBegin(buffer.first());
        }

        private boolean mayBegin(ReceivedMessage next) {
            return !isReleased() || next.queueOffset() < highestBegun;
        }

        @Override
        public List<ReceivedMessage> nextBatch(int limit) {
            synchronized (KeyedAssignedQueue.this) {
                if (!mayWork()) {
                    scheduled = false;
                    return List.of();
                }
                int most = attemptsOfFirst == 0 ? Math.min(batchMessages, limit) : failedTogether;
                List<ReceivedMessage> batch =
                        new ArrayList<>(Math.min(most, buffer.waiting().size()));
                Iterator<ReceivedMessage> each = buffer.waiting().iterator();
                while (each.hasNext() && batch.size() < most) {
                    ReceivedMessage next = each.next();
                    if (!mayBegin(next)) {
                        break;
                    }
                    highestBegun = Math.max(highestBegun, next.queueOffset());
                    batch.add(attemptsOfFirst == 0 ? next : next.afterLocalAttempts(attemptsOfFirst));
                }
                batchRemaining = batch.size();
                timer.callBegins(buffer.first().queueOffset(), attemptsOfFirst, now());
                working = true;
                running++;
                return batch;
            }
        }

        @Override
        public int attempts() {
            synchronized (KeyedAssignedQueue.this) {
                return attemptsOfFirst;
            }
        }

        @Override
        public void settle(int count) {
            boolean madeRoom;
            boolean readAgain;
            synchronized (KeyedAssignedQueue.this) {
                boolean wasFull = !hasRoom();
                for (int i = Math.min(count, batchRemaining); i > 0; i--) {
                    unfinished.finish(buffer.removeFirst().queueOffset());
                    batchRemaining--;
                }
                failedTogether = batchRemaining;
                if (batchRemaining == 0) {
                    stopWorking();
                    attemptsOfFirst = 0;
                }
                readAgain = buffer.refill(unfinished::markMissing) && hasRoom();
                removeIfEmpty();
                madeRoom = wasFull && hasRoom();
            }
            if (readAgain) {
                pullAgain();
            } else {
                resumeIf(madeRoom);
            }
        }

        @Override
        public void suspend(int failed, long until) {
            synchronized (KeyedAssignedQueue.this) {
                stopWorking();
                if (batchRemaining > 0) { // otherwise a reset has dropped the batch, and no retry is left to wait for
                    attemptsOfFirst++;
                    failedTogether = Math.min(failed, batchRemaining);
                    suspendedUntil = until;
                }
                batchRemaining = 0;
                removeIfEmpty();
            }
        }

        private void removeIfEmpty() {
            if (buffer.isEmpty()) {
                lines.remove(key, this);
            }
        }

        /**
         * Discards the key's buffer. Returns whether a call still runs, which the key's next messages must wait for.
         */
        private boolean forgetWaiting() {
            buffer.clear();
            batchRemaining = 0;
            attemptsOfFirst = 0;
            return working;
        }

        private void stopWorking() {
            if (working) {
                working = false;
                running--;
            }
        }

        @Override
        public void endCall() {
            synchronized (KeyedAssignedQueue.this) {
                stopWorking();
                batchRemaining = 0;
            }
        }

        @Override
        public void leave() {
            synchronized (KeyedAssignedQueue.this) {
                scheduled = false;
                endCall();
            }
        }

        @Override
        public void wake() {
            synchronized (KeyedAssignedQueue.this) {
                if (scheduled || !mayWork()) {
                    return;
                }
                scheduled = true;
                timer.callIsDue(attemptsOfFirst, now());
            }
            schedule.accept(this);
        }
    }

    @Override
    public void wake() {
        List<Line> idle;
        synchronized (this) {
            idle = List.copyOf(lines.values());
        }
        idle.forEach(Line::wake);
    }

    @Override
    public synchronized long readFrom(long nextOffset) {
        return unfinished.firstMissingOr(fetchedBefore());
    }

    @Override
    public void accept(List<ReceivedMessage> fetched, long nextOffset) {
        accept(readFrom(nextOffset), fetched, nextOffset);
    }

    @Override
    public void accept(long from, List<ReceivedMessage> fetched, long nextOffset) {
        List<Line> longer = new ArrayList<>();
        synchronized (this) {
            if (isReleased() || from > readFrom(from)) {
                return; // Drop the response: an earlier message must be pulled again first.
            }
            long known = fetchedBefore();
            boolean takesNew = !unfinished.anyMissing() || limits.leaveRoom(0, 0, span());
            for (ReceivedMessage message : fetched) {
                long offset = message.queueOffset();
                String key = Objects.requireNonNullElse(message.shardingKey(), NO_KEY);
                if (offset >= known && takesNew) {
                    unfinished.add(offset);
                } else if (!unfinished.markRead(offset) && !unpark(key, offset)) {
                    continue;
                }
                Line line = lines.computeIfAbsent(key, Line::new);
                line.buffer.add(message);
                if (!line.scheduled) {
                    longer.add(line);
                }
            }
            dropMissing(nextOffset); // The filter has left them out.
            fetched(takesNew ? Math.max(known, nextOffset) : known);
        }
        longer.forEach(Line::wake);
    }

    private boolean unpark(String key, long offset) {
        Line line = lines.get(key);
        return line != null && line.buffer.unpark(offset);
    }

    @Override
    public long restore(FinishedOffsets progress) {
        progress.forEachUnfinished(offset -> {
            unfinished.add(offset);
            unfinished.markMissing(offset);
        });
        return progress.end();
    }

    @Override
    public boolean dropMissing(long before) {
        boolean any = unfinished.dropMissing(before);
        if (any) {
            // A busy key may have lost its whole window, and no call of its listener would ask for the next.
            for (Line line : List.copyOf(lines.values())) {
                if (line.buffer.refill(unfinished::markMissing)) {
                    line.removeIfEmpty();
                }
            }
        }
        return any;
    }

    /**
     * Makes room for the other keys once the buffer is half full.
     *
     * @param hungMillis a key counts as blocked when its call has run for so long
     */
    void parkBlockedKeys(long hungMillis) {
        boolean madeRoom;
        synchronized (this) {
            KeyParking.park(lines.values(), usage, limits, hungMillis, now());
            madeRoom = hasRoom();
        }
        resumeIf(madeRoom);
    }

    @Override
    public synchronized boolean failsInBatch(long offset) {
        return lines.values().stream()
                .anyMatch(line -> line.attemptsOfFirst > 0 && line.failedTogether > 1 && line.isAt(offset));
    }

    @Override
    public boolean retryNow(long offset) {
        Line found;
        synchronized (this) {
            found = lines.values().stream()
                    .filter(line -> line.isAt(offset))
                    .findFirst()
                    .orElse(null);
            if (found == null) {
                return false;
            }
            found.suspendedUntil = Long.MIN_VALUE;
        }
        found.wake();
        return true;
    }

    @Override
    public synchronized List<Delivery> deliveries() {
        return lines.values().stream()
                .filter(Line::isDelivering)
                .map(Line::delivery)
                .toList();
    }

    @Override
    public synchronized Optional<Delivery> deliveryOf(@Nullable String shardingKey) {
        return Optional.ofNullable(lines.get(Objects.requireNonNullElse(shardingKey, NO_KEY)))
                .filter(Line::isDelivering)
                .map(Line::delivery);
    }

    @Override
    public synchronized long bufferedBytes() {
        return usage.bytes();
    }

    @Override
    public synchronized long retryBytes() {
        return lines.values().stream()
                .filter(line -> line.attemptsOfFirst > 0)
                .mapToLong(line -> line.buffer.bytes())
                .sum();
    }

    /** One failing key is allowed, so that a single message cannot block the other keys, however large it is. */
    @Override
    public synchronized boolean canUseFreeThread() {
        boolean noKeyHasABacklog = usage.messages() <= lines.size();
        return noKeyHasABacklog
                && lines.values().stream()
                                .filter(line -> line.attemptsOfFirst > 0)
                                .count()
                        <= 1;
    }

    @Override
    public synchronized boolean hasRoom() {
        return limits.leaveRoom(usage.messages(), usage.bytes(), unfinished.anyMissing() ? 0 : span());
    }

    private int span() {
        return storesFinished.getAsBoolean() ? unfinished.count() : unfinished.countFromFirst();
    }

    @Override
    public void forgetFetched() {
        lines.values().removeIf(line -> !line.forgetWaiting());
        unfinished.clear();
        highestBegun = -1;
    }

    @Override
    public synchronized boolean isQuiet() {
        return isAbandoned() || (running == 0 && lines.values().stream().noneMatch(Line::mayWork));
    }

    @Override
    public synchronized long doneBefore() {
        return unfinished.firstOr(fetchedBefore());
    }

    @Override
    public synchronized FinishedOffsets progress() {
        return unfinished.progress(fetchedBefore());
    }
}
