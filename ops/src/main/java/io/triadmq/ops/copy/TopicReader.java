package io.triadmq.ops.copy;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.admin.Messages;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Predicate;

/**
 * Reads ranges of several queues as one sequence: each queue in its order, and the queues merged by store time. A key that has
 * changed its queue therefore keeps its order. Not thread-safe.
 */
public final class TopicReader {
    /** One pull. */
    private static final int PAGE_MESSAGES = 32;

    private static final int PAGE_BYTES = 128 << 10;

    /** Above this size of all pages, a queue that must wait for its turn forgets its page, and reads it again then. */
    private static final long MAX_BUFFERED_BYTES = 64L << 20;

    /** The offsets to read in one queue; {@code end} is exclusive. */
    public record Range(MessageQueue queue, long begin, long end) {}

    private final Messages messages;
    private long bufferedBytes;

    public TopicReader(Messages messages) {
        this.messages = messages;
    }

    /** Passes the messages to the visitor until it returns false. Messages that expire meanwhile are left out. */
    public void read(List<Range> ranges, Predicate<ReceivedMessage> visitor) {
        bufferedBytes = 0;
        PriorityQueue<Cursor> cursors = new PriorityQueue<>(Comparator.<Cursor>comparingLong(cursor -> cursor.nextTime)
                .thenComparingLong(cursor -> cursor.nextPosition));
        for (Range range : ranges) {
            Cursor cursor = new Cursor(range);
            if (cursor.lookAhead()) {
                cursor.forgetPageIfFull();
                cursors.add(cursor);
            }
        }
        while (!cursors.isEmpty()) {
            Cursor cursor = cursors.remove();
            if (cursor.lookAhead() && !visitor.test(cursor.take())) {
                return;
            }
            if (cursor.lookAhead()) {
                cursors.add(cursor);
                if (!cursor.equals(cursors.peek())) {
                    cursor.forgetPageIfFull();
                }
            }
        }
    }

    private final class Cursor {
        private final Range range;
        private final Deque<ReceivedMessage> page = new ArrayDeque<>();

        /** A message keeps its whole response in memory, so the size counts until the page is empty. */
        private long pageBytes;

        private long nextOffset;
        private long nextTime;
        private long nextPosition;

        Cursor(Range range) {
            this.range = range;
            this.nextOffset = range.begin();
        }

        /** Reads the next message if necessary. Returns false at the end of the range. */
        boolean lookAhead() {
            if (page.isEmpty()) {
                forgetPage();
                messages.browse(range.queue(), nextOffset, range.end(), message -> {
                    page.add(message);
                    pageBytes += message.storeSize();
                    return page.size() < PAGE_MESSAGES && pageBytes < PAGE_BYTES;
                });
                bufferedBytes += pageBytes;
            }
            if (page.isEmpty()) {
                nextOffset = range.end();
                return false;
            }
            nextTime = page.getFirst().storeTimestamp();
            nextPosition = page.getFirst().commitLogOffset();
            return true;
        }

        ReceivedMessage take() {
            ReceivedMessage message = page.removeFirst();
            nextOffset = message.queueOffset() + 1;
            return message;
        }

        void forgetPageIfFull() {
            if (bufferedBytes > MAX_BUFFERED_BYTES) {
                forgetPage();
            }
        }

        private void forgetPage() {
            page.clear();
            bufferedBytes -= pageBytes;
            pageBytes = 0;
        }
    }
}
