package io.triadmq.ops.copy;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/** Turns a {@link CopySender}'s count of stored copies into the offsets of the source up to which they reach. Not thread-safe. */
public final class CopiedOffsets {
    private record Original(MessageQueue queue, long offset) {}

    private final Deque<Original> unsettled = new ArrayDeque<>();
    private final Map<MessageQueue, Long> ends = new HashMap<>();
    private long settled;

    /**
     * Call it for each message before its copy is sent.
     *
     * @param stored how many copies are stored by now
     */
    public void add(ReceivedMessage original, long stored) {
        settle(stored);
        unsettled.add(new Original(original.queue(), original.queueOffset()));
    }

    /** The offset after the last original of each queue that has a part in the first {@code stored} copies. */
    public Map<MessageQueue, Long> endsAfter(long stored) {
        settle(stored);
        return Map.copyOf(ends);
    }

    private void settle(long stored) {
        for (; settled < stored; settled++) {
            Original original = unsettled.removeFirst();
            ends.put(original.queue(), original.offset() + 1);
        }
    }
}
