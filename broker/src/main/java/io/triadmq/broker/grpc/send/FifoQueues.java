package io.triadmq.broker.grpc.send;

import io.triadmq.broker.grpc.base.CallRefusal;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.protocol.body.OrderedTopicEntry;
import io.triadmq.protocol.body.QueueData;
import io.triadmq.protocol.body.TopicRouteData;
import io.triadmq.protocol.layout.QueueLayout;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the queue of a gRPC FIFO message by hashing its message group (its sharding key) over the queues in the
 * topic's route. TriadMQ's client and RocketMQ's {@code SelectMessageQueueByHash} choose the same queue, so producers
 * of both protocols keep one order. {@link SendTargets} uses this class only if the brokers' cluster-wide metadata has
 * no queue list for the topic, as before its first send has created it.
 *
 * <p>A broker group that is down disappears from the route, which would move most message groups to other queues. This
 * class therefore remembers its queues, and their sends fail until it returns.
 *
 * <p>A topic with an entry in ORDER_TOPIC_CONFIG needs no such memory, because that entry lists its queues whether they
 * are up or down.  Thread-safe; never blocks.
 */
final class FifoQueues {
    /** Routes are cached, so two of them can contradict each other for a moment while a broker group stops or starts. */
    private static final Duration SETTLE = Duration.ofSeconds(3);

    /**
     * How long the queues of an absent broker group are remembered, as in TriadMQ's client.
     */
    private static final Duration MAX_ABSENCE = Duration.ofMinutes(10);

    /** Bounds the memory. Beyond it, all topics are forgotten. */
    private static final int MAX_TOPICS = 20_000;

    /** What this node last knew of a topic in one broker group. */
    private static final class Known {
        /** 0 if the broker group does not have the topic, or takes no messages. */
        final int writeQueues;

        final long seenNanos;

        /** Since when the broker group has been registered without the topic. */
        @Nullable
        Long deniedNanos;

        Known(int writeQueues, long seenNanos) {
            this.writeQueues = writeQueues;
            this.seenNanos = seenNanos;
        }
    }

    private final String ownGroup;
    private final LongSupplier nanoClock;

    /** By topic, then by broker group. Guarded by this. */
    private final Map<String, SortedMap<String, Known>> topics = new HashMap<>();

    FifoQueues(String ownGroup, LongSupplier nanoClock) {
        this.ownGroup = ownGroup;
        this.nanoClock = nanoClock;
    }

    /**
     * @param local the topic in this node's broker group; null if it is not there
     * @param registered the broker groups that the NameServers list now
     * @throws CallRefusal if the topic takes no messages
     */
    SendTarget choose(
            String topic,
            @Nullable TopicSettings local,
            TopicRouteData route,
            Set<String> registered,
            String messageGroup) {
        if (route.queueDatas().isEmpty() && local == null) {
            throw SendExecution.noSuchTopic(topic);
        }
        Map<String, Integer> queues = OrderedTopicEntry.parse(route.orderTopicConf());
        if (queues.isEmpty()) {
            queues = writeQueues(topic, local, route, registered);
        } else if (route.queueDatas().stream().noneMatch(GroupChooser::isWritable)) {
            throw GroupChooser.noWritableQueue(topic);
        }
        QueueLayout.Slot slot = new QueueLayout(queues).slotOf(messageGroup);
        if (slot == null) {
            throw GroupChooser.noWritableQueue(topic);
        }
        return new SendTarget(slot.brokerGroup(), slot.queueId());
    }

    /**
     * Whether the route contradicts this node's memory: a broker group that had queues of the topic is running, but the
     * route does not list it. Either it has lost the topic, or the route is stale. The caller should fetch a new route,
     * because {@link #choose} would soon forget those queues.
     */
    synchronized boolean deniesKnownQueues(String topic, TopicRouteData route, Set<String> registered) {
        Map<String, Known> known = topics.get(topic);
        for (String group : registered) {
            Known last = known == null ? null : known.get(group);
            if (last != null && last.writeQueues > 0 && !group.equals(ownGroup) && !lists(route, group)) {
                return true;
            }
        }
        return false;
    }

    /** The number of writable queues in each broker group, sorted by name. */
    private synchronized Map<String, Integer> writeQueues(
            String topic, @Nullable TopicSettings local, TopicRouteData route, Set<String> registered) {
        if (topics.size() >= MAX_TOPICS && !topics.containsKey(topic)) {
            topics.clear();
        }
        SortedMap<String, Known> known = topics.computeIfAbsent(topic, unused -> new TreeMap<>());
        long now = nanoClock.getAsLong();
        for (QueueData queues : route.queueDatas()) {
            known.put(
                    queues.brokerName(), new Known(GroupChooser.isWritable(queues) ? queues.writeQueueNums() : 0, now));
        }
        if (!lists(route, ownGroup)) {
            known.put(ownGroup, new Known(local != null && local.writable() ? local.writeQueues() : 0, now));
        }
        known.entrySet()
                .removeIf(entry -> !entry.getKey().equals(ownGroup)
                        && !lists(route, entry.getKey())
                        && isOutdated(entry.getKey(), entry.getValue(), registered, now));

        Map<String, Integer> queues = new LinkedHashMap<>();
        known.forEach((group, last) -> queues.put(group, last.writeQueues));
        return queues;
    }

    private static boolean lists(TopicRouteData route, String group) {
        for (QueueData queues : route.queueDatas()) {
            if (queues.brokerName().equals(group)) {
                return true;
            }
        }
        return false;
    }

    /** Whether to forget the remembered queues of a broker group that the topic's route does not list. */
    private static boolean isOutdated(String group, Known last, Set<String> registered, long now) {
        if (last.writeQueues == 0) {
            return false;
        }
        if (registered.contains(group)) {
            long since = last.deniedNanos == null ? now : last.deniedNanos;
            last.deniedNanos = since;
            return now - since > SETTLE.toNanos();
        }
        last.deniedNanos = null;
        return now - last.seenNanos > MAX_ABSENCE.toNanos();
    }
}
