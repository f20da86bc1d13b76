package io.triadmq.client.admin;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.BrokerData;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.internal.timer.TimerCounts;
import io.triadmq.protocol.internal.timer.TimerPage;
import io.triadmq.protocol.internal.timer.TimerPosition;
import io.triadmq.protocol.message.StoredMessage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Counts and lists the delayed messages that are not delivered yet. A consumer group's waiting retries belong to its retry
 * topic. A delayed message of an open transaction appears after the commit. Every call blocks, and throws {@link
 * RequestFailedException} if the NameServers know no broker group. Thread-safe.
 *
 * <p>The brokers scan their timers while messages come and go, so a result is not a snapshot. A message that is replaced during
 * the scan can appear twice or not at all.
 *
 * <p>The scan covers the timers of all topics, so a call's time grows with their total number. For monitoring, use the
 * metrics.
 */
public final class ScheduledMessages {
    /** Bounds the time of a call: the timers of any topic that it examines in each broker group. */
    private static final long MAX_EXAMINED = 2_000_000;

    /** Bounds the memory of a page: a broker group is not asked again after it has returned this much. */
    private static final long MAX_BYTES = 4 << 20;

    private final AdminCalls calls;

    ScheduledMessages(AdminCalls calls) {
        this.calls = calls;
    }

    /**
     * The scheduled messages of one topic.
     *
     * @param nextDueMillis the earliest due time, in milliseconds since 1970
     */
    public record Count(long messages, long nextDueMillis) {
        private Count plus(Count other) {
            return new Count(messages + other.messages, Math.min(nextDueMillis, other.nextDueMillis));
        }
    }

    /**
     * The result of {@link #count(String)}.
     *
     * @param topics only the topics that have scheduled messages
     * @param complete false if the counts are lower bounds, because the scan reached its limit or a broker group failed
     * @param failures the error of each broker group whose messages are missing
     */
    public record Counts(
            SortedMap<String, Count> topics, boolean complete, SortedMap<String, RequestFailedException> failures) {
        /** The number of a topic's scheduled messages that the scan has found. */
        public long of(String topic) {
            Count count = topics.get(topic);
            return count == null ? 0 : count.messages();
        }
    }

    /**
     * The result of {@link #list}. A page before the last one may be short or empty.
     *
     * @param messages by due time
     * @param next the cursor of the next page; null on the last page
     * @param failures the error of each broker group whose messages are missing
     */
    public record Page(
            List<ScheduledMessage> messages,
            @Nullable String next,
            SortedMap<String, RequestFailedException> failures) {}

    /**
     * Counts the scheduled messages among the first 2 million timers of each broker group. Needs Sub or Get on the topic, or
     * Get on the cluster.
     *
     * @param topic null for all topics, which needs Get on the cluster
     */
    public Counts count(@Nullable String topic) {
        return count(topic, MAX_EXAMINED);
    }

    /**
     * As {@link #count(String)}, with another limit.
     *
     * @param maxExamined the scan of a broker group ends soon after this many timers of any topic
     */
    public Counts count(@Nullable String topic, long maxExamined) {
        SortedMap<String, Count> counts = new TreeMap<>();
        SortedMap<String, RequestFailedException> failures = new TreeMap<>();
        boolean complete = true;
        for (String group : brokerGroups(topic)) {
            try {
                complete &= topic == null
                        ? countAllIn(group, maxExamined, counts)
                        : countIn(group, topic, maxExamined, counts);
            } catch (RequestFailedException e) {
                failures.put(group, e);
            }
        }
        return new Counts(counts, complete && failures.isEmpty(), failures);
    }

    /** A broker before 0.8.0 counts only one topic at a time for a user without Get on the cluster. */
    private boolean countAllIn(String group, long maxExamined, Map<String, Count> counts) {
        try {
            return countIn(group, TimerCounts.ALL_TOPICS, maxExamined, counts);
        } catch (RequestFailedException e) {
            if (e.code() != ResponseCode.NO_PERMISSION || !calls.listsOnlyPermitted()) {
                throw e;
            }
        }
        Set<String> topics = new Users(calls).permittedTopics();
        boolean complete = true;
        for (String topic : topics) {
            long share = Math.max(1, maxExamined / topics.size());
            complete &= CatalogCalls.ifPermitted(() -> Optional.of(countIn(group, topic, share, counts)))
                    .orElse(true);
        }
        return complete;
    }

    /** Adds to {@code counts}, and returns whether the scan has reached the end. */
    private boolean countIn(String group, String topic, long maxExamined, Map<String, Count> counts) {
        requireAvailable(group);
        TimerPosition next = TimerPosition.FIRST;
        long examined = 0;
        while (next != null && examined < maxExamined) {
            Command request = next.addTo(calls.listing(TriadCode.COUNT_SCHEDULED_MESSAGES))
                    .with("topic", topic);
            TimerCounts range = BodyCodec.decode(ask(group, request).body(), TimerCounts.class);
            range.topics()
                    .forEach((name, count) ->
                            counts.merge(name, new Count(count.messages(), count.firstDue()), Count::plus));
            examined += range.examined();
            next = range.next();
        }
        return next == null;
    }

    /** Returns a cursor for {@link #list} that starts at a due time, in milliseconds since 1970. */
    public static String cursorAt(long dueMillis) {
        return ScheduleCursor.at(dueMillis).text();
    }

    /**
     * Lists a topic's scheduled messages by due time. Needs Sub or Get on the topic.
     *
     * @param cursor {@link Page#next} of the previous page; null for the first page
     * @throws IllegalArgumentException if the limit is below 1, or the cursor is malformed
     */
    public Page list(String topic, @Nullable String cursor, int limit) {
        if (limit < 1) {
            throw new IllegalArgumentException("the limit must be 1 or more, got " + limit);
        }
        ScheduleCursor start = cursor == null ? ScheduleCursor.at(0) : ScheduleCursor.parse(cursor);

        SortedMap<ScheduleCursor, TimerPage.Row> found = new TreeMap<>();
        SortedMap<String, RequestFailedException> failures = new TreeMap<>();
        List<ScheduleCursor> ends = new ArrayList<>();
        for (String group : brokerGroups(topic)) {
            try {
                TimerPosition unread = listIn(group, topic, start.startIn(group), limit, found);
                if (unread != null) {
                    ends.add(ScheduleCursor.of(group, unread));
                }
            } catch (RequestFailedException e) {
                failures.put(group, e);
            }
        }
        found.keySet().stream().skip(limit).findFirst().ifPresent(ends::add);

        // The page must end where the first scan has ended, because that broker group may have unread messages from
        // there on.
        ScheduleCursor next = ends.isEmpty() ? null : Collections.min(ends);
        List<ScheduledMessage> messages = new ArrayList<>();
        (next == null ? found : found.headMap(next))
                .forEach((position, row) -> messages.add(messageOf(topic, position.brokerName(), row)));
        return new Page(List.copyOf(messages), next == null ? null : next.text(), failures);
    }

    /** Adds to {@code found}, and returns the first position that was not read; null at the end. */
    private @Nullable TimerPosition listIn(
            String group, String topic, TimerPosition from, int limit, Map<ScheduleCursor, TimerPage.Row> found) {
        requireAvailable(group);
        TimerPosition next = from;
        int missing = limit;
        long examined = 0;
        long bytes = 0;
        while (next != null && missing > 0 && examined < MAX_EXAMINED && bytes < MAX_BYTES) {
            Command request = next.addTo(Command.request(TriadCode.LIST_SCHEDULED_MESSAGES))
                    .with("topic", topic)
                    .with("max", missing);
            TimerPage page = BodyCodec.decode(ask(group, request).body(), TimerPage.class);
            for (TimerPage.Row row : page.rows()) {
                found.put(ScheduleCursor.of(group, row.position()), row);
                byte[] record = row.record();
                bytes += record == null ? 0 : record.length;
            }
            missing -= page.rows().size();
            examined += page.examined();
            next = page.next();
        }
        return next;
    }

    private static ScheduledMessage messageOf(String topic, String brokerName, TimerPage.Row row) {
        MessageQueue queue = new MessageQueue(topic, brokerName, row.queueId());
        byte[] record = row.record();
        ReceivedMessage message = record == null
                ? null
                : new ReceivedMessage(StoredMessage.decodeAll(record).get(0), queue);
        return new ScheduledMessage(queue, row.position().due(), row.name(), row.held(), message);
    }

    /** Includes all broker groups that are down, so that the result names them. No route tells whether they have the topic. */
    private Set<String> brokerGroups(@Nullable String topic) {
        Set<String> groups = new TreeSet<>();
        calls.groups().forEach(group -> groups.add(group.brokerName()));
        Set<String> down = new TreeSet<>();
        if (calls.answersUnknownRequests()) {
            down.addAll(new BrokerGroups(calls).expected().keySet());
        }
        down.removeAll(groups);
        if (groups.isEmpty() && down.isEmpty()) {
            throw new RequestFailedException(RequestFailedException.NO_ANSWER, "the NameServers know no broker group");
        }
        if (topic != null) {
            new TopicSettings(calls)
                    .route(topic)
                    .ifPresent(route -> groups.retainAll(route.brokerDatas().stream()
                            .map(BrokerData::brokerName)
                            .toList()));
        }
        groups.addAll(down);
        return groups;
    }

    private void requireAvailable(String group) {
        calls.requireKnown(List.of(group));
        if (!calls.answersUnknownRequests()) {
            throw unsupported(group);
        }
    }

    private Command ask(String group, Command request) {
        Command answer = calls.ask(group, request::copy);
        return AdminCalls.require(answer, "the scheduled messages of broker group " + group);
    }

    private static RequestFailedException unsupported(String group) {
        return new RequestFailedException(
                ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "broker group " + group + " cannot list scheduled messages");
    }
}
