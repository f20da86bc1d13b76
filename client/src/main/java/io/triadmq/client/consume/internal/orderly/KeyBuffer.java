package io.triadmq.client.consume.internal.orderly;

import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.consume.internal.fetch.FlowLimits;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/**
 * Holds one sharding key's unfinished messages, for a consumer that runs a queue's keys in parallel. Guarded by the
 * queue's lock.
 *
 * <p>A slow key must not fill the buffer that all keys share. So its later messages can be <i>parked</i>: only their
 * offsets stay in memory, and the messages are pulled again when the key reaches them.
 */
final class KeyBuffer {
    /** The memory that all keys of a queue use together. */
    static final class Usage {
        private int messages;
        private long bytes;

        int messages() {
            return messages;
        }

        long bytes() {
            return bytes;
        }
    }

    private final Usage usage;
    private final ArrayDeque<ReceivedMessage> waiting = new ArrayDeque<>();
    private long bytes;

    /** Offsets of the key's messages behind {@link #waiting} that are not in memory, ascending. */
    private final TreeSet<Long> parked = new TreeSet<>();

    /** How many parked messages of a busy key are read again at a time; 0 reads all. */
    private int window;

    /** The offset of a waiting message whose time in the buffer is being measured, from {@link #sampledMillis} on. */
    private long sampledOffset = -1;

    private long sampledMillis;

    KeyBuffer(Usage usage) {
        this.usage = usage;
    }

    /** Returns the messages in memory, in order. The caller must not change the collection. */
    Collection<ReceivedMessage> waiting() {
        return waiting;
    }

    ReceivedMessage first() {
        return waiting.getFirst();
    }

    boolean hasParked() {
        return !parked.isEmpty();
    }

    boolean isEmpty() {
        return waiting.isEmpty() && parked.isEmpty();
    }

    void add(ReceivedMessage message) {
        if (parked.isEmpty() || message.queueOffset() < parked.first()) {
            waiting.add(message);
            count(1, message.storeSize());
        } else {
            parked.add(message.queueOffset());
        }
    }

    ReceivedMessage removeFirst() {
        ReceivedMessage first = waiting.removeFirst();
        count(-1, -first.storeSize());
        return first;
    }

    /** The stored size of the messages in memory. */
    long bytes() {
        return bytes;
    }

    /** Whether the key holds more than one of {@code share} equal parts of the queue's buffer. */
    boolean exceeds(FlowLimits limits, int share) {
        return waiting.size() > limits.maxMessages() / share || bytes > limits.maxBytes() / share;
    }

    /**
     * Parks the messages beyond one of {@code share} equal parts of the queue's buffer.
     *
     * @param kept so many messages stay in memory in any case
     * @param inWindows whether the parked messages return in parts of the remaining size, and not all at once
     */
    void park(FlowLimits limits, int share, int kept, boolean inWindows) {
        while (waiting.size() > kept && exceeds(limits, share)) {
            ReceivedMessage last = waiting.removeLast();
            parked.add(last.queueOffset());
            count(-1, -last.storeSize());
        }
        window = inWindows ? waiting.size() : 0;
    }

    /** Takes a parked offset back if its message fits into the window. Busy keys thus share the reads that each of them causes. */
    boolean unpark(long offset) {
        return waiting.size() < window && !parked.isEmpty() && parked.first() == offset && parked.remove(offset);
    }

    /** Passes the next parked offsets on if no message waits. Returns whether there are any. */
    boolean refill(LongConsumer readAgain) {
        if (!waiting.isEmpty() || parked.isEmpty()) {
            return false;
        }
        for (int left = window == 0 ? parked.size() : Math.min(window, parked.size()); left > 0; left--) {
            readAgain.accept(parked.pollFirst());
        }
        return true;
    }

    /** Returns how long a sampled message has waited. Samples the last waiting message as soon as the previous sample is done. */
    long sampleWaitMillis(long now) {
        if (waiting.isEmpty()) {
            return 0;
        }
        if (waiting.getFirst().queueOffset() > sampledOffset) {
            sampledOffset = waiting.getLast().queueOffset();
            sampledMillis = now;
        }
        return now - sampledMillis;
    }

    void clear() {
        count(-waiting.size(), -bytes);
        waiting.clear();
        parked.clear();
        sampledOffset = -1;
    }

    private void count(int addedMessages, long addedBytes) {
        bytes += addedBytes;
        usage.messages += addedMessages;
        usage.bytes += addedBytes;
    }
}
