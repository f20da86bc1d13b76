package io.triadmq.client.admin;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.route.RetryingCalls;
import io.triadmq.client.route.Settings;
import io.triadmq.client.route.TopicRoute;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.explain.MessageStory;
import io.triadmq.protocol.message.MessageRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Explains what has happened to messages: where each one is, and what each consumer group has done with it. It needs no tracing. An
 * answer has only the topics and consumer groups on which the user has Sub or Get. Every call blocks. Thread-safe.
 *
 * <p>An answer describes a message's last delivery. If a reset has taken the consumer group back to the message, an
 * earlier delivery may have had an effect. A reset delivers only what the members subscribe to, so an answer advises
 * one only if a current member may want the message. A scheduled retry is still delivered after retention or a deletion
 * has removed its original from the queue, and its consumer group is listed. If a whole batch fails, any of its
 * messages can be the cause.
 *
 * <p>For RocketMQ's orderly consumer, a message is {@code BLOCKED} or {@code FAILING} only once {@code triad status}
 * reports the stall, which takes at least 15 s. Until then it is {@code WAITING}, or {@code IN_PROGRESS} during its
 * call. The messages of a queue that only waits for a thread stay {@code WAITING}. The leader remembers only the last
 * 32 reads of expired messages in a queue, and a follower reports only the reads of a consumer group that reads in its
 * zone.
 *
 * <p>A listener's error has the class and message of the exception and of its root cause, up to 500 characters. Brokers
 * keep it as long as the message's part of the log. A user sees it with Sub or Get on both the topic and the consumer
 * group. For a retry or a dead letter, the right on the consumer group is enough.
 *
 * <p>Brokers store a key with a space, such as {@code order 17}, as two keys, and a search finds the whole text or
 * either word. Sharding keys have no index, so that sends do not pay for one. If the log is too long for a scan and the
 * search names the topic, the broker also scans the queue to which the key hashes. A continued search is never
 * complete, because it does not know the gaps of its earlier pages. An answer names the producer groups whose outbox
 * its messages came from, unless a relay of an older release has sent them.
 */
public final class Stories {
    /** A search sends several requests in a row, each with the client's timeout. */
    private static final int REQUESTS_IN_A_ROW = 5;

    private final Admin admin;
    private final AdminCalls calls;

    Stories(Admin admin, AdminCalls calls) {
        this.admin = admin;
        this.calls = calls;
    }

    /**
     * Finds and explains the newest messages of a key, up to 20 in each broker group. The search stops after about 2 s. A broker group that
     * does not answer is named in the result. A later page can repeat a message.
     *
     * @param key an index key, a sharding key, the name of a delayed message, or a message id
     * @param topic null searches all topics
     * @param continuation null, or the {@link KeyStory#continuation} of a search for the same key and topic
     * @throws IllegalArgumentException if the key is blank or too long, or the continuation is malformed
     * @throws RequestFailedException if no NameServer answers, or the user may not read the named topic
     */
    public KeyStory ofKey(String key, @Nullable String topic, @Nullable String continuation) {
        if (key.isBlank() || key.length() > MessageRecord.MAX_PROPERTIES_BYTES) {
            throw new IllegalArgumentException(
                    "the key must not be blank or longer than " + MessageRecord.MAX_PROPERTIES_BYTES + " characters");
        }
        SortedMap<String, SearchCursor> cursors =
                continuation == null ? new TreeMap<>() : SearchCursor.parse(continuation);
        List<String> running =
                calls.groups().stream().map(GroupMembers::brokerName).toList();
        if (continuation == null) {
            // A second list of the running broker groups could come from another NameServer, and differ.
            Stream.concat(running.stream(), calls.catalog().gone(running).stream())
                    .forEach(name -> cursors.put(name, SearchCursor.START));
        }
        if (cursors.isEmpty()) {
            throw new RequestFailedException(RequestFailedException.NO_ANSWER, "the NameServers know no broker group");
        }
        Optional<MessageQueue> hashed = queueOf(key, topic);
        Map<String, CompletableFuture<BrokerSearch.Result>> searches = new TreeMap<>();
        cursors.forEach((name, cursor) -> {
            int queueId = hashed.filter(queue -> queue.brokerName().equals(name))
                    .map(MessageQueue::queueId)
                    .orElse(-1);
            searches.put(
                    name,
                    running.contains(name)
                            ? new BrokerSearch(calls, name, key, topic, queueId, cursor).start()
                            : CompletableFuture.completedFuture(partial(
                                    name, List.of(), KeyStory.Gap.UNAVAILABLE, "it has no node at the NameServers")));
        });
        List<BrokerSearch.Result> results = new ArrayList<>();
        searches.forEach((name, search) -> results.add(await(search, name)));
        return merge(key, results);
    }

    private Optional<MessageQueue> queueOf(String key, @Nullable String topic) {
        return Optional.ofNullable(topic)
                .flatMap(calls::route)
                .map(TopicRoute::writeQueues)
                .filter(queues -> !queues.isEmpty())
                .map(queues -> queues.get(Math.abs(key.hashCode() % queues.size())));
    }

    private BrokerSearch.Result await(CompletableFuture<BrokerSearch.Result> search, String brokerName) {
        try {
            return RetryingCalls.await(search, Settings.bounded(calls.timeout()).multipliedBy(REQUESTS_IN_A_ROW));
        } catch (RequestFailedException e) {
            return switch (e.code()) {
                case ResponseCode.NO_PERMISSION -> throw e;
                case ResponseCode.REQUEST_CODE_NOT_SUPPORTED ->
                    partial(brokerName, List.of(), KeyStory.Gap.OLD_BROKER, null);
                default -> partial(brokerName, List.of(), KeyStory.Gap.UNAVAILABLE, e.getMessage());
            };
        }
    }

    private static BrokerSearch.Result partial(
            String brokerName, List<MessageStory> messages, KeyStory.Gap gap, @Nullable String failure) {
        return new BrokerSearch.Result(
                messages, Set.of(), new KeyStory.Searched(brokerName, 0, List.of(gap), failure), SearchCursor.FINISHED);
    }

    private static KeyStory merge(String key, List<BrokerSearch.Result> results) {
        Map<String, SearchCursor> next = new TreeMap<>();
        results.stream()
                .filter(result -> !result.next().equals(SearchCursor.FINISHED))
                .forEach(result -> next.put(result.searched().brokerName(), result.next()));
        return new KeyStory(
                Timeline.of(
                        key,
                        results.stream()
                                .flatMap(result -> result.messages().stream())
                                .toList()),
                results.stream()
                        .flatMap(result -> result.otherTopics().stream())
                        .distinct()
                        .sorted()
                        .toList(),
                results.stream().map(BrokerSearch.Result::searched).toList(),
                next.isEmpty() ? null : SearchCursor.format(next));
    }

    /**
     * Explains one message. For a retry or a dead letter it explains the original, if that still exists and the user may read it.
     *
     * @return empty if the message is gone
     * @throws RequestFailedException if the message's broker group has no leader, or the user may not read the original of a waiting retry
     */
    public Optional<MessageStory> of(ReceivedMessage message) {
        Optional<MessageStory> story = byPosition(message);
        // A scheduled message has its timer's id as both offsets. A waiting retry has no record at that position.
        boolean scheduled = message.queueOffset() == message.commitLogOffset();
        return story.isEmpty() && scheduled
                ? admin.messages().byId(message.msgId(), message.topic()).flatMap(this::byPosition)
                : story;
    }

    private Optional<MessageStory> byPosition(ReceivedMessage message) {
        String brokerName = message.queue().brokerName();
        calls.requireKnown(List.of(brokerName));
        return RetryingCalls.await(
                BrokerSearch.explain(calls, brokerName, message.commitLogOffset()),
                Settings.bounded(calls.timeout()).plusSeconds(1));
    }

    /** As {@link #of}, for the message at an offset of a queue. */
    public Optional<MessageStory> at(MessageQueue queue, long offset) {
        return admin.messages().at(queue, offset).flatMap(this::of);
    }
}
