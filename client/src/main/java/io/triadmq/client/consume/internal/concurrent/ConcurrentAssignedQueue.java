package io.triadmq.client.consume.internal.concurrent;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.consume.internal.assignment.AssignedQueue;
import io.triadmq.client.consume.internal.fetch.FetchSink;
import io.triadmq.client.consume.internal.fetch.FlowLimits;
import io.triadmq.client.consume.internal.fetch.QueueFetcher;
import io.triadmq.client.internal.batch.CallProgress;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.protocol.body.FinishedOffsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Buffers one queue's messages for a concurrent listener, in slices of one listener call each. The committed offset
 * stays at the first unfinished slice. Fetching pauses when it is {@link FlowLimits#SPAN_FACTOR} times the buffer limit
 * ahead of that slice.
 *
 * <p>A commit can also list the later messages that are finished, and the queue's next owner leaves those out. A message is
 * finished when its whole slice is consumed or sent back. An offset that the filter has left out is never listed, because the
 * next owner may have a wider filter.
 *
 * <p>Thread-safe; the lock guards the state and is not held during calls to other objects.
 */
public final class ConcurrentAssignedQueue extends AssignedQueue {
    /** Messages of one listener call, in order. */
    public static final class Slice {
        private final ConcurrentAssignedQueue owner;
        private final long offset;

        /** The offsets of the messages that the slice began with. */
        private final long[] offsets;

        private int count;
        private int bytes;

        /** The offsets of the messages that have moved to other slices. Replaced as a whole. */
        private volatile Set<Long> movedOffsets = Set.of();

        /** Emptied when the slice is finished, because thousands of finished slices can wait behind a slow one. */
        private List<ReceivedMessage> messages;

        private boolean done;
        private boolean begun;

        /** The messages of the running listener call; null if there is no call, or it has timed out. */
        private @Nullable List<ReceivedMessage> inCall;

        /** Gives the offset that a batched call works on; null for other calls. */
        private volatile @Nullable LongSupplier currentOffset;

        /** When the listener was called. */
        private long startedAt;

        Slice(ConcurrentAssignedQueue owner, List<ReceivedMessage> messages) {
            this.owner = owner;
            this.messages = messages;
            this.offset = messages.get(0).queueOffset();
            this.count = messages.size();
            this.offsets = new long[count];
            int sum = 0;
            for (int i = 0; i < messages.size(); i++) {
                offsets[i] = messages.get(i).queueOffset();
                sum += messages.get(i).storeSize();
            }
            this.bytes = sum;
        }

        public List<ReceivedMessage> messages() {
            return messages;
        }

        MessageQueue queue() {
            return owner.queue();
        }

        /**
         * Registers a listener call for these messages. If the result is true, {@link #end} must follow. The result is
         * false after a reset or a revocation. A revoked queue still starts a slice that a later slice has overtaken,
         * because a next owner that ignores finished offsets would otherwise redeliver the later one.
         *
         * @param now monotonic milliseconds
         */
        public boolean begin(List<ReceivedMessage> part, long now) {
            return owner.begin(this, part, now);
        }

        /** The call still waits to begin, so the time until now does not count as its duration. */
        void restartClock() {
            synchronized (owner) {
                startedAt = ClientRuntime.monotonicMillis();
            }
        }

        /**
         * Records the listener's return. Returns false if the call has timed out, so that its result must be ignored.
         */
        public boolean returned(List<ReceivedMessage> part) {
            return owner.returned(this, part);
        }

        /** Whether the slice's queue is revoked. */
        boolean isRevoked() {
            return owner.isRevoked();
        }

        /** Makes the reports of the running call name the message that the listener works on. */
        void follow(CallProgress progress) {
            currentOffset = progress.currentOffset();
        }

        /** Whether the queue was revoked or the slice forgotten, so that a long call should end. */
        boolean isEnding() {
            synchronized (owner) {
                return done || owner.isReleased();
            }
        }

        /** Moves these messages to a new slice. Returns null if this slice has none of them any more. */
        @Nullable
        Slice splitOff(List<ReceivedMessage> part) {
            return owner.split(this, part);
        }

        /** Returns those of the messages that {@link #splitOff} has not moved. */
        List<ReceivedMessage> retained(List<ReceivedMessage> part) {
            Set<Long> moved = movedOffsets;
            return moved.isEmpty()
                    ? part
                    : part.stream()
                            .filter(message -> !moved.contains(message.queueOffset()))
                            .toList();
        }

        /** Records that the listener call and its send-backs have ended. */
        public void end() {
            owner.end();
        }

        /** Lets the committed offset pass this slice, because its messages are consumed or sent back. */
        public void finish() {
            owner.finish(this);
        }
    }

    /** Receives the slices of one pull to be consumed, in order; perhaps none. */
    public interface Consumer {
        void consume(List<Slice> slices);
    }

    private final int sliceMessages;
    private final FlowLimits limits;
    private final Consumer consumer;
    private final ArrayDeque<Slice> unfinished = new ArrayDeque<>();
    private int messages;
    private long bytes;

    /** The number of messages from the first unfinished slice on, including finished ones. */
    private int span;

    /** The discarded slices whose listener calls still run. */
    private final List<Slice> forgotten = new ArrayList<>();

    /** The messages beyond the committed offset that earlier owners have finished. They get no slice. */
    private final OffsetRanges inherited = new OffsetRanges();

    private int running;

    /** The highest offset of a started slice. */
    private long lastBegun = -1;

    public ConcurrentAssignedQueue(
            MessageQueue queue,
            int sliceMessages,
            FlowLimits limits,
            Consumer consumer,
            Function<FetchSink, QueueFetcher> newFetcher) {
        super(queue, newFetcher);
        this.sliceMessages = sliceMessages;
        this.limits = limits;
        this.consumer = consumer;
    }

    @Override
    public long restore(FinishedOffsets progress) {
        inherited.addAll(progress);
        return progress.offset();
    }

    @Override
    public void accept(List<ReceivedMessage> fetched, long nextOffset) {
        Slice[] slices;
        synchronized (this) {
            if (isReleased()) {
                return;
            }
            List<ReceivedMessage> wanted = withoutInherited(fetched);
            slices = new Slice[(wanted.size() + sliceMessages - 1) / sliceMessages];
            for (int i = 0; i < slices.length; i++) {
                int first = i * sliceMessages;
                Slice slice = new Slice(this, wanted.subList(first, Math.min(wanted.size(), first + sliceMessages)));
                slices[i] = slice;
                unfinished.add(slice);
                messages += slice.count;
                bytes += slice.bytes;
                span += slice.count;
            }
            fetched(nextOffset);
        }
        consumer.consume(Arrays.asList(slices));
    }

    private List<ReceivedMessage> withoutInherited(List<ReceivedMessage> fetched) {
        inherited.removeBefore(doneBefore());
        return inherited.isEmpty()
                ? fetched
                : fetched.stream()
                        .filter(message -> !inherited.contains(message.queueOffset()))
                        .toList();
    }

    @Override
    public synchronized boolean hasRoom() {
        return limits.leaveRoom(messages, bytes, span);
    }

    @Override
    public synchronized long bufferedBytes() {
        return bytes;
    }

    /** A failed slice holds no thread while it waits for its send-back, so such slices could pile up. */
    @Override
    public synchronized boolean canUseFreeThread() {
        return unfinished.stream().noneMatch(slice -> slice.begun && slice.inCall == null && !slice.done);
    }

    private synchronized boolean begin(Slice slice, List<ReceivedMessage> part, long now) {
        if (slice.done || (isReleased() && !isOvertaken(slice))) {
            return false;
        }
        running++;
        slice.begun = true;
        lastBegun = Math.max(lastBegun, slice.offset);
        slice.inCall = part;
        slice.startedAt = now;
        return true;
    }

    private synchronized @Nullable Slice split(Slice slice, List<ReceivedMessage> part) {
        List<ReceivedMessage> moving = slice.retained(part).stream()
                .sorted(Comparator.comparingLong(ReceivedMessage::queueOffset))
                .toList();
        Set<Long> moved = new HashSet<>(slice.movedOffsets);
        moving.forEach(message -> moved.add(message.queueOffset()));
        slice.movedOffsets = moved;
        if (moving.isEmpty() || slice.done) {
            return null;
        }
        Slice rest = new Slice(this, moving);
        rest.begun = true; // A revoked queue must not wait for it as for an overtaken slice.
        slice.count -= rest.count;
        slice.bytes -= rest.bytes;
        List<Slice> all = new ArrayList<>(unfinished);
        all.add(rest);
        all.sort(Comparator.comparingLong(each -> each.offset));
        unfinished.clear();
        unfinished.addAll(all);
        return rest;
    }

    /**
     * Whether a later slice has started first. Threads take slices in order, so a thread is about to start this one.
     */
    private boolean isOvertaken(Slice slice) {
        return !slice.begun && slice.offset < lastBegun;
    }

    @SuppressWarnings("ReferenceEquality") // Each call has a list of its own.
    private synchronized boolean returned(Slice slice, List<ReceivedMessage> part) {
        if (slice.inCall != part) {
            return false;
        }
        slice.inCall = null;
        forgotten.remove(slice);
        return true;
    }

    /** The start times of the running calls that began before a time, by the offset of their current or first message. */
    synchronized Map<Long, Long> callsBegunBefore(long time) {
        Map<Long, Long> calls = new LinkedHashMap<>();
        for (Slice slice : unfinished) {
            if (slice.inCall != null && slice.startedAt < time) {
                LongSupplier current = slice.currentOffset;
                calls.put(
                        current != null
                                ? current.getAsLong()
                                : slice.inCall.get(0).queueOffset(),
                        slice.startedAt);
            }
        }
        return calls;
    }

    /** Whether the message at an offset is consumed or sent back. The committed offset may still wait for an earlier message. */
    public synchronized boolean isFinished(long offset) {
        return offset < fetchedBefore() && slicesWith(offset).findAny().isEmpty();
    }

    /** When the running call with the message at an offset began, in monotonic milliseconds. */
    public synchronized OptionalLong callStartOf(long offset) {
        return slicesWith(offset)
                .filter(slice -> slice.inCall != null)
                .mapToLong(slice -> slice.startedAt)
                .findFirst();
    }

    private Stream<Slice> slicesWith(long offset) {
        return unfinished.stream().filter(slice -> slice.retained(slice.messages).stream()
                .anyMatch(message -> message.queueOffset() == offset));
    }

    /** Times out the listener calls that started before this time, and passes their messages to the callback. */
    public void giveUp(long startedBefore, BiConsumer<Slice, List<ReceivedMessage>> onTimeout) {
        Map<Slice, List<ReceivedMessage>> hung = new LinkedHashMap<>();
        synchronized (this) {
            for (Slice slice : unfinished) {
                if (slice.inCall != null && slice.startedAt < startedBefore) {
                    hung.put(slice, slice.inCall);
                    slice.inCall = null;
                }
            }
            forgotten.removeIf(slice -> {
                boolean hangs = slice.startedAt < startedBefore;
                if (hangs) {
                    slice.inCall = null;
                    running--; // a discarded slice needs no send-back
                }
                return hangs;
            });
        }
        hung.forEach(onTimeout);
    }

    private synchronized boolean isRevoked() {
        return isReleased();
    }

    private synchronized void end() {
        running--;
    }

    private void finish(Slice slice) {
        boolean madeRoom;
        synchronized (this) {
            if (slice.done) {
                return;
            }
            slice.done = true;
            boolean wasFull = !hasRoom();
            messages -= slice.count;
            bytes -= slice.bytes;
            slice.messages = List.of();
            while (!unfinished.isEmpty() && unfinished.peekFirst().done) {
                span -= unfinished.removeFirst().count;
            }
            madeRoom = wasFull && hasRoom();
        }
        resumeIf(madeRoom);
    }

    @Override
    public void forgetFetched() {
        for (Slice slice : unfinished) {
            slice.done = true;
            if (slice.inCall != null) {
                forgotten.add(slice);
            }
        }
        unfinished.clear();
        inherited.clear();
        messages = 0;
        bytes = 0;
        span = 0;
        lastBegun = -1;
    }

    @Override
    public synchronized boolean isQuiet() {
        return running == 0 && unfinished.stream().noneMatch(this::isOvertaken);
    }

    @Override
    public synchronized long doneBefore() {
        Slice first = unfinished.peekFirst();
        return first == null ? fetchedBefore() : first.offset;
    }

    /**
     * Lists the finished messages only if a next owner is likely to need them. A busy queue always has some, and the broker cannot
     * merge a commit that lists any with other commits. Each commit replaces the stored list, so inherited messages are always listed.
     */
    @Override
    public synchronized FinishedOffsets progress() {
        long consumerOffset = doneBefore();
        inherited.removeBefore(consumerOffset);
        boolean stuckSinceLastCommit = consumerOffset <= saved();
        if (!isReleased() && !stuckSinceLastCommit && inherited.isEmpty()) {
            return FinishedOffsets.none(consumerOffset);
        }
        OffsetRanges finished = inherited.copy();
        for (Slice slice : unfinished) {
            if (slice.done) {
                Arrays.stream(slice.offsets)
                        .filter(offset -> !slice.movedOffsets.contains(offset))
                        .forEach(finished::add);
            }
        }
        return finished.progressFrom(consumerOffset);
    }
}
