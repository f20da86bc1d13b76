package io.triadmq.client.admin;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.DeliveryState;
import io.triadmq.protocol.body.TopicStatsTable;
import io.triadmq.protocol.command.BadRequestException;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.command.TriadCode.MessageField;
import io.triadmq.protocol.internal.KeySearchField;
import io.triadmq.protocol.internal.ResponseText;
import io.triadmq.protocol.message.OffsetMessageId;
import io.triadmq.protocol.message.StoredMessage;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.message.TagExpression;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds messages and browses topics, without consuming. Every call blocks and throws {@link RequestFailedException} when it
 * fails. Thread-safe.
 */
public final class Messages {
    private static final int PER_PULL = 32;
    private static final String ALL_TAGS = "*";

    /** Enough for a few consumer groups that each use all their retries. */
    private static final int MAX_COPIES = 100;

    /** The PULL_MESSAGE flag for a request that carries its own subscription. */
    private static final int WITH_SUBSCRIPTION = 4;

    private static final Set<Integer> PULL_CODES = Set.of(
            ResponseCode.SUCCESS,
            ResponseCode.PULL_NOT_FOUND,
            ResponseCode.PULL_RETRY_IMMEDIATELY,
            ResponseCode.PULL_OFFSET_MOVED);

    private final AdminCalls calls;
    private final SpanLookup spans;

    Messages(AdminCalls calls) {
        this.calls = calls;
        this.spans = new SpanLookup(calls);
    }

    /**
     * Finds a message by either of its ids: the client's id, or the one with its position.
     *
     * @param topic the topic to search; null searches all, and prefers the message in its original topic to its
     *     {@link #copies}
     * @throws RequestFailedException if no broker group has it and one could not search: it is down, or no topic is named
     *     and the user may not read all of its topics
     */
    public Optional<ReceivedMessage> byId(String id, @Nullable String topic) {
        return firstOf(Stream.of(() -> byClientsId(id, topic), () -> byPosition(id)));
    }

    private Optional<ReceivedMessage> byClientsId(String id, @Nullable String topic) {
        Optional<ReceivedMessage> found = newest(id, topic == null ? "" : topic);
        if (topic != null || found.isEmpty() || !isCopy(found.get())) {
            return found;
        }
        // The newest match is a retry or a dead letter, so look for the original.
        return firstOf(Stream.of(() -> newest(id, found.get().topic()), () -> found));
    }

    /** Runs the lookups in order until one finds the message. Throws a lookup's failure only if none finds it. */
    private static Optional<ReceivedMessage> firstOf(Stream<Supplier<Optional<ReceivedMessage>>> places) {
        RequestFailedException failure = null;
        for (Supplier<Optional<ReceivedMessage>> place : places.toList()) {
            try {
                Optional<ReceivedMessage> found = place.get();
                if (found.isPresent()) {
                    return found;
                }
            } catch (RequestFailedException e) {
                failure = failure == null ? e : failure;
            }
        }
        if (failure != null) {
            throw failure;
        }
        return Optional.empty();
    }

    private static boolean isCopy(ReceivedMessage message) {
        return !message.topic().equals(message.queue().topic());
    }

    /** @param topic empty: any */
    private Optional<ReceivedMessage> newest(String id, String topic) {
        // The broker removes what the user may not read after it has applied the limit, and the newest copy may be
        // another team's retry.
        int max = topic.isEmpty() && calls.listsOnlyPermitted() ? MAX_COPIES : 1;
        return firstOf(calls.groups().stream()
                .map(brokers -> () ->
                        withId(id, topic, max, brokers.brokerName()).stream().findFirst()));
    }

    /** @param topic empty: any */
    List<ReceivedMessage> byKeyOrId(String topic, String key, int max, String brokerName) {
        List<ReceivedMessage> keyed = found(
                calls.ask(brokerName, () -> query(topic, key, 0, Long.MAX_VALUE, max)),
                "the search for key " + key,
                brokerName);
        return keyed.isEmpty() ? withId(key, topic, max, brokerName) : keyed;
    }

    /** By the id that clients make, newest first. */
    private List<ReceivedMessage> withId(String id, String topic, int max, String brokerName) {
        Command answer = calls.ask(
                brokerName, () -> query(topic, id, 0, Long.MAX_VALUE, max).with("_UNIQUE_KEY_QUERY", "true"));
        String where = topic.isEmpty() ? "all topics (name a topic if you may not read all of them)" : topic;
        return found(answer, "the search for message " + id + " in " + where, brokerName);
    }

    /**
     * The other messages with this one's id: retries, dead letters, and duplicates from a retried send. They may be in any
     * topic, so the user needs the right to read all topics.
     */
    public List<ReceivedMessage> copies(ReceivedMessage message) {
        List<ReceivedMessage> copies = new ArrayList<>();
        for (GroupMembers brokers : calls.groups()) {
            copies.addAll(withId(message.msgId(), "", MAX_COPIES, brokers.brokerName()));
        }
        copies.removeIf(copy -> copy.offsetMsgId().equals(message.offsetMsgId()));
        return copies;
    }

    private Optional<ReceivedMessage> byPosition(String id) {
        OffsetMessageId place;
        try {
            place = OffsetMessageId.parse(id);
        } catch (BadRequestException e) {
            return Optional.empty();
        }
        // The node in the id may be gone, so ask every broker group. Compare the store host, because another broker
        // group may have a different message at this position. Do not compare positions: a message that became visible
        // later has a new one.
        return firstOf(calls.groups().stream().map(brokers -> () -> {
            for (ReceivedMessage found : atPosition(brokers.brokerName(), place.position(), "message " + id)) {
                if (found.storeHost().equals(place.host().toSocketAddress())) {
                    return Optional.of(found);
                }
            }
            return Optional.empty();
        }));
    }

    /** The message at a position of a broker group's log; empty if there is none. */
    List<ReceivedMessage> atPosition(String brokerName, long position, String what) {
        Command answer = calls.ask(
                brokerName,
                () -> Command.request(RequestCode.VIEW_MESSAGE_BY_ID)
                        .with(MessageField.AS_STORED, "true")
                        .with("offset", position));
        return found(answer, what, brokerName);
    }

    /**
     * Finds messages by a key that the application gave them, newest first.
     *
     * @param fromMillis stored at or after, milliseconds since 1970
     * @param toMillis stored at or before
     */
    public List<ReceivedMessage> byKey(String topic, String key, long fromMillis, long toMillis, int max) {
        List<ReceivedMessage> found = new ArrayList<>();
        byKey(topic, key, fromMillis, toMillis, max, found::add);
        found.sort(KeyMatches.NEWEST_FIRST);
        return found;
    }

    /**
     * As {@link #byKey(String, String, long, long, int)}, but passes each message to the visitor. About 4 MiB of each broker group's
     * messages are in memory at a time. Across those pages the order is that of the brokers' index, so a delayed or transactional message
     * can come before a newer one.
     */
    public void byKey(
            String topic, String key, long fromMillis, long toMillis, int max, Consumer<ReceivedMessage> visitor) {
        String what = "the search for key " + key + " in " + topic;
        List<KeyMatches> sources = new ArrayList<>();
        for (GroupMembers brokers : calls.groups()) {
            sources.add(new KeyMatches(skip -> {
                Command answer = calls.ask(
                        brokers.brokerName(),
                        () -> query(topic, key, fromMillis, toMillis, max).with(KeySearchField.SKIP, skip));
                return new KeyMatches.Page(
                        found(answer, what, brokers.brokerName()),
                        answer.fields().get(KeySearchField.SKIP));
            }));
        }
        for (int passed = 0; passed < max; passed++) {
            sources.removeIf(source -> !source.hasNext());
            if (sources.isEmpty()) {
                return;
            }
            visitor.accept(Collections.min(sources, Comparator.comparing(KeyMatches::peek, KeyMatches.NEWEST_FIRST))
                    .take());
        }
    }

    /**
     * What one broker group holds under a {@linkplain io.triadmq.client.Message#withName name}.
     *
     * @param message null if only an open transaction uses the name
     * @param dueMillis when the message is due, in milliseconds since 1970
     * @param held whether an open transaction sets or cancels the name; no message of the name is delivered until it ends
     */
    public record Named(String brokerName, @Nullable ReceivedMessage message, long dueMillis, boolean held) {}

    /** Finds the pending message of a name. The list has two entries only while the name moves between broker groups. */
    public List<Named> byName(String topic, String name) {
        List<Named> found = new ArrayList<>();
        for (GroupMembers brokers : calls.groups()) {
            Command answer = calls.ask(
                    brokers.brokerName(),
                    () -> Command.request(TriadCode.GET_NAMED_MESSAGE)
                            .with("topic", topic)
                            .with("name", name));
            // A broker that does not know the request holds no names.
            if (answer.code() == ResponseCode.TOPIC_NOT_EXIST
                    || answer.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
                continue;
            }
            List<ReceivedMessage> pending =
                    found(answer, "the message named " + name + " in " + topic, brokers.brokerName());
            boolean held = answer.fields().booleanOr("held", false);
            if (held || !pending.isEmpty()) {
                found.add(new Named(
                        brokers.brokerName(),
                        pending.isEmpty() ? null : pending.get(0),
                        answer.fields().longOr("due", 0),
                        held));
            }
        }
        return found;
    }

    /**
     * A message's trace: the clients that sent and consumed it. Only clients with tracing record one.
     *
     * @param messageId the id that the client made, or the offset id
     */
    public List<TraceStep> trace(String messageId) {
        List<TraceStep> steps = traceByClientsId(messageId);
        if (!steps.isEmpty()) {
            return steps;
        }
        try {
            return byPosition(messageId)
                    .map(message -> traceByClientsId(message.msgId()))
                    .orElse(steps);
        } catch (RequestFailedException e) {
            // An id that a client made can look like an offset id. Its empty trace needs no right to view messages.
            if (e.code() == ResponseCode.NO_PERMISSION) {
                return steps;
            }
            throw e;
        }
    }

    private List<TraceStep> traceByClientsId(String messageId) {
        TraceText text = new TraceText(messageId);
        byKey(SystemTopic.TRACE, messageId, 0, Long.MAX_VALUE, Integer.MAX_VALUE)
                .forEach(text::add);
        return text.steps();
    }

    /**
     * The size and send rate of a topic.
     *
     * @param bytes of the stored records on one replica, estimated from a sample; -1 if a broker is RocketMQ's
     */
    public record Volume(long messages, long bytes, double sentPerSecond) {}

    /** How much of a topic these broker groups hold and receive. */
    public Volume volume(String topic, Collection<String> brokerNames) {
        Volume sum = new Volume(0, 0, 0);
        for (String brokerName : brokerNames) {
            Command answer = calls.call(
                    brokerName,
                    () -> Command.request(RequestCode.GET_TOPIC_STATS_INFO)
                            .with("topic", topic)
                            .with("withBytes", "true"),
                    "the size of " + topic);
            TopicStatsTable stats = BodyCodec.decode(answer.body(), TopicStatsTable.class);
            long bytes = answer.fields().longOr("bytes", -1);
            sum = new Volume(
                    sum.messages()
                            + stats.offsetTable().values().stream()
                                    .mapToLong(queue -> queue.maxOffset() - queue.minOffset())
                                    .sum(),
                    bytes < 0 || sum.bytes() < 0 ? -1 : sum.bytes() + bytes,
                    sum.sentPerSecond() + stats.topicPutTps());
        }
        return sum;
    }

    /** The message at an offset of a queue; empty when there is none (any more). */
    public Optional<ReceivedMessage> at(MessageQueue queue, long offset) {
        calls.requireKnown(List.of(queue.brokerName()));
        return messages(pull(queue, offset, ALL_TAGS, 1), queue.brokerName()).stream()
                .filter(message -> message.queueOffset() == offset)
                .findFirst();
    }

    private Command query(String topic, String key, long fromMillis, long toMillis, int max) {
        return calls.listing(RequestCode.QUERY_MESSAGE)
                .with(MessageField.AS_STORED, "true")
                .with("topic", topic)
                .with("key", key)
                .with("beginTimestamp", fromMillis)
                .with("endTimestamp", toMillis)
                .with("maxNum", max);
    }

    /**
     * Passes a topic's messages from a point in time to the visitor, queue by queue.
     *
     * @param visitor gets each message, and returns false to stop
     */
    public void browse(String topic, long fromMillis, Predicate<ReceivedMessage> visitor) {
        boolean[] goesOn = {true};
        for (QueueSpan span : spans(topic, fromMillis, Long.MAX_VALUE)) {
            browse(span.queue(), span.beginOffset(), span.endOffset(), message -> goesOn[0] = visitor.test(message));
            if (!goesOn[0]) {
                return;
            }
        }
    }

    /**
     * Passes one queue's messages to the visitor, in order. A few dozen are in memory at a time.
     *
     * @param begin the first offset; messages that have been deleted meanwhile are left out
     * @param end the offset after the last message, at most the queue's end
     * @param visitor gets each message, and returns false to stop
     */
    public void browse(MessageQueue queue, long begin, long end, Predicate<ReceivedMessage> visitor) {
        browse(queue, begin, end, ALL_TAGS, visitor);
    }

    /**
     * As {@link #browse(MessageQueue, long, long, Predicate)}, for the messages with certain tags. The broker skips the others in its
     * index, without reading them.
     *
     * @param tags such as {@code "paid || shipped"}, or {@code "*"} for all messages
     */
    public void browse(MessageQueue queue, long begin, long end, String tags, Predicate<ReceivedMessage> visitor) {
        TagExpression wanted = TagExpression.parse(tags); // the broker compares only hashes
        long offset = begin;
        while (offset < end) {
            Command answer = pull(queue, offset, tags, PER_PULL);
            for (ReceivedMessage message : messages(answer, queue.brokerName())) {
                if (message.queueOffset() < end && wanted.matches(message.tag()) && !visitor.test(message)) {
                    return;
                }
            }
            long next = answer.fields().requiredLong("nextBeginOffset");
            if (next <= offset) {
                throw failure(answer, queue, offset);
            }
            offset = next;
        }
    }

    /** The offset of the first message that entered a queue at or after a time; the queue's end if there is none. */
    public long firstOffsetAt(MessageQueue queue, long millis) {
        return spans.firstOffsetAt(queue, millis);
    }

    /**
     * The offsets between two times in all queues of a topic, sorted. That includes queues that consumers cannot read.
     *
     * @param untilMillis exclusive; {@link Long#MAX_VALUE} is the end
     */
    public List<QueueSpan> spans(String topic, long fromMillis, long untilMillis) {
        return spans.ofTopic(topic, fromMillis, untilMillis);
    }

    /**
     * The broker groups that hold a topic, and that have no node at the NameServers. A search or listing omits them without an error.
     * Each broker group has its own system, retry and dead-letter topics, so every such broker group counts for those.
     */
    public SortedSet<String> unroutedGroups(String topic) {
        SortedSet<String> gone = calls.catalog().gone(calls.catalog().registered());
        boolean isInCatalog = !SystemTopic.isSystem(topic)
                && SystemTopic.consumerGroupOf(topic).isEmpty();
        if (!gone.isEmpty() && isInCatalog) {
            gone.retainAll(new ClusterCatalog(calls).offline(topic).keySet());
        }
        return gone;
    }

    /** As {@link #spans}, for one broker group. It also works without a majority: see {@link QueueSpan#stale}. */
    public List<QueueSpan> availableSpans(String topic, String brokerName, long fromMillis, long untilMillis) {
        return spans.ofGroup(topic, brokerName, fromMillis, untilMillis, /* allowStale= */ true);
    }

    /** A message's delivery state in a consumer group, from the leader. RocketMQ's brokers report none. */
    public DeliveryState deliveryState(ReceivedMessage message, String group) {
        MessageQueue queue = message.queue();
        Command answer = calls.ask(
                queue.brokerName(),
                () -> Command.request(TriadCode.GET_DELIVERY_STATE)
                        .with("group", group)
                        .with("topic", queue.topic())
                        .with("queueId", queue.queueId())
                        .with("queueOffset", message.queueOffset()));
        return answer.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED
                ? DeliveryState.UNKNOWN
                : BodyCodec.decode(
                        AdminCalls.require(answer, "the state of message " + message.msgId())
                                .body(),
                        DeliveryState.class);
    }

    /** Returns a response with messages, or with the next offset to read. */
    private Command pull(MessageQueue queue, long offset, String tags, int max) {
        Command answer = calls.ask(queue.brokerName(), () -> request(queue, offset, tags, max));
        if (!PULL_CODES.contains(answer.code())) {
            throw failure(answer, queue, offset);
        }
        return answer;
    }

    private static RequestFailedException failure(Command answer, MessageQueue queue, long offset) {
        return new RequestFailedException(
                answer.code(), "cannot read " + queue.describe() + " at " + offset + ": " + ResponseText.of(answer));
    }

    private static Command request(MessageQueue queue, long offset, String tags, int max) {
        return Command.request(RequestCode.PULL_MESSAGE)
                .with("consumerGroup", SystemTopic.ADMIN_GROUP)
                .with("topic", queue.topic())
                .with("queueId", queue.queueId())
                .with("queueOffset", offset)
                .with("maxMsgNums", max)
                .with("sysFlag", WITH_SUBSCRIPTION)
                .with("commitOffset", 0)
                .with("suspendTimeoutMillis", 0)
                .with("subscription", tags)
                .with("subVersion", 0)
                .with("expressionType", "TAG");
    }

    /**
     * Returns the messages of a search response. Only an explicit "not found" is an empty result; other errors throw.
     */
    private static List<ReceivedMessage> found(Command answer, String what, String brokerName) {
        if (!saysNothingIsThere(answer)) {
            AdminCalls.require(answer, what + " in group " + brokerName);
        }
        return messages(answer, brokerName);
    }

    private static boolean saysNothingIsThere(Command answer) {
        // For a position without a message the protocol has no code, only words.
        return answer.code() == ResponseCode.QUERY_NOT_FOUND
                || (answer.code() == ResponseCode.SYSTEM_ERROR
                        && String.valueOf(answer.remark()).startsWith("can not find message by the offset"));
    }

    private static List<ReceivedMessage> messages(Command answer, String brokerName) {
        byte[] body = answer.code() == ResponseCode.SUCCESS ? answer.body() : null;
        if (body == null) {
            return List.of();
        }
        return StoredMessage.decodeAll(body).stream()
                .map(stored ->
                        new ReceivedMessage(stored, new MessageQueue(stored.topic(), brokerName, stored.queueId())))
                .toList();
    }
}
