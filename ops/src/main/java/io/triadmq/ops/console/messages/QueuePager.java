package io.triadmq.ops.console.messages;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.admin.Messages;
import io.triadmq.client.admin.QueueSpan;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads one queue for a {@link MessageScan}, forwards or backwards, one pull at a time. Keeps only the rows of matching messages. */
final class QueuePager {
    private static final int PER_PULL = 32;

    /**
     * @param millis orders the messages of different queues: the latest store time up to this message, within its pull
     * @param logPosition orders the messages that a broker group has stored in one millisecond
     * @param row null if the message does not match the filter
     */
    record Entry(
            long offset,
            long millis,
            long logPosition,
            @Nullable MessageRow row) {}

    private final QueueSpan span;
    private final boolean backwards;

    /** Pulled and not yet taken, in the order of reading. */
    private final Deque<Entry> pulled = new ArrayDeque<>();

    /** The offset that separates the pulled messages from the others. */
    private long edge;

    /** @param position a {@link #position} of an earlier page; null to start at the span's first or last message */
    QueuePager(QueueSpan span, boolean backwards, @Nullable Long position) {
        this.span = span;
        this.backwards = backwards;
        long start = backwards ? span.endOffset() : span.beginOffset();
        this.edge = position == null ? start : Math.max(span.beginOffset(), Math.min(span.endOffset(), position));
    }

    MessageQueue queue() {
        return span.queue();
    }

    /** The offset that separates the taken messages from the others. */
    long position() {
        if (pulled.isEmpty()) {
            return edge;
        }
        return backwards ? head().offset() + 1 : head().offset();
    }

    boolean hasMore() {
        return !pulled.isEmpty() || edge != (backwards ? span.beginOffset() : span.endOffset());
    }

    boolean needsPull() {
        return pulled.isEmpty() && hasMore();
    }

    /** May find no message, because retention can delete messages during the scan. */
    void pull(Messages messages, Predicate<ReceivedMessage> filter) {
        long begin = backwards ? Math.max(span.beginOffset(), edge - PER_PULL) : edge;
        long end = backwards ? edge : Math.min(span.endOffset(), edge + PER_PULL);
        Deque<Entry> entries = new ArrayDeque<>();
        messages.browse(queue(), begin, end, message -> {
            // A message with an older store time than its predecessor must not hold back the rest of its queue.
            long millis = Math.max(
                    message.storeTimestamp(),
                    entries.isEmpty() ? 0 : entries.getLast().millis());
            MessageRow row = filter.test(message) ? MessageRow.of(message.queue(), message) : null;
            return entries.add(new Entry(message.queueOffset(), millis, message.commitLogOffset(), row));
        });
        pulled.addAll(backwards ? entries.reversed() : entries);
        edge = backwards ? begin : end;
    }

    Entry head() {
        return pulled.getFirst();
    }

    Entry take() {
        return pulled.removeFirst();
    }
}
