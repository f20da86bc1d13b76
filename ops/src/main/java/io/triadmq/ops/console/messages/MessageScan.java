package io.triadmq.ops.console.messages;

import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.QueueSpan;
import io.triadmq.protocol.command.ResponseCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of a topic's messages, by merging its queues in the order of the store times. The scan ends when the page is full, the
 * topic ends or the time is up. The page has no gap in any case: every unread message belongs on a later page. Used once, by one thread.
 */
final class MessageScan {
    static final int MAX_ROWS = 100;

    /**
     * @param read how many messages this page has compared with the filter
     * @param total how many messages the topic has in the time range
     * @param next the cursor of the next page; empty after the last page
     * @param failures the error of each broker group whose messages are missing
     * @param stale the broker groups that have answered without a leader, and may lack their newest messages
     */
    record Result(
            List<MessageRow> rows,
            long read,
            long total,
            String next,
            SortedMap<String, RequestFailedException> failures,
            SortedSet<String> stale) {}

    private final Admin admin;
    private final String topic;
    private final @Nullable Long fromMillis;
    private final Predicate<ReceivedMessage> filter;
    private final List<QueuePager> pagers = new ArrayList<>();
    private final SortedMap<String, RequestFailedException> failures = new TreeMap<>();
    private final SortedSet<String> stale = new TreeSet<>();
    private long total;

    /** @param fromMillis null: from the newest message backwards */
    MessageScan(Admin admin, String topic, @Nullable Long fromMillis, Predicate<ReceivedMessage> filter) {
        this.admin = admin;
        this.topic = topic;
        this.fromMillis = fromMillis;
        this.filter = filter;
    }

    /** @throws RequestFailedException if none of the broker groups answers, or one refuses the user */
    Result run(Collection<String> brokerGroups, PageCursor cursor, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        brokerGroups.forEach(group -> open(group, cursor));
        PriorityQueue<QueuePager> byHead = new PriorityQueue<>(order());
        pagers.stream().filter(this::advance).forEach(byHead::add);
        if (!failures.isEmpty() && failures.size() == brokerGroups.size()) {
            throw failures.values().iterator().next();
        }
        List<MessageRow> rows = new ArrayList<>();
        long read = 0;
        while (!byHead.isEmpty()) {
            QueuePager pager = byHead.remove();
            MessageRow row = pager.take().row();
            read++;
            if (row != null) {
                rows.add(row);
            }
            if (rows.size() == MAX_ROWS || (pager.needsPull() && System.nanoTime() - deadline >= 0)) {
                break;
            }
            if (advance(pager)) {
                byHead.add(pager);
            }
        }
        pagers.forEach(
                pager -> cursor.put(pager.queue().brokerName(), pager.queue().queueId(), pager.position()));
        boolean more = pagers.stream().anyMatch(pager -> pager.hasMore() && !hasFailed(pager));
        return new Result(rows, read, total, more ? cursor.text() : "", failures, stale);
    }

    private Comparator<QueuePager> order() {
        Comparator<QueuePager> oldestFirst = Comparator.<QueuePager>comparingLong(
                        pager -> pager.head().millis())
                .thenComparing(pager -> pager.queue().brokerName())
                .thenComparingLong(pager -> pager.head().logPosition());
        return fromMillis == null ? oldestFirst.reversed() : oldestFirst;
    }

    private void open(String group, PageCursor cursor) {
        try {
            for (QueueSpan span : admin.messages()
                    .availableSpans(topic, group, fromMillis == null ? 0 : fromMillis, Long.MAX_VALUE)) {
                Long position = cursor.get(group, span.queue().queueId());
                pagers.add(new QueuePager(span, /* backwards= */ fromMillis == null, position));
                total += span.endOffset() - span.beginOffset();
                if (span.stale()) {
                    stale.add(group);
                }
            }
        } catch (RequestFailedException e) {
            failed(group, e);
        }
    }

    /** Pulls until the pager has a head, and returns whether it has one. Each pull from a failed broker group would wait for a timeout. */
    private boolean advance(QueuePager pager) {
        while (pager.needsPull() && !hasFailed(pager)) {
            try {
                pager.pull(admin.messages(), filter);
            } catch (RequestFailedException e) {
                failed(pager.queue().brokerName(), e);
            }
        }
        return pager.hasMore() && !pager.needsPull();
    }

    private boolean hasFailed(QueuePager pager) {
        return failures.containsKey(pager.queue().brokerName());
    }

    private void failed(String group, RequestFailedException failure) {
        if (failure.code() == ResponseCode.NO_PERMISSION) {
            throw failure;
        }
        failures.put(group, failure);
    }
}
