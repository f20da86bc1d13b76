package io.triadmq.broker.grpc.consume;

import io.triadmq.broker.service.messaging.pop.PopRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Remembers on the leader which topics each SimpleConsumer has asked for, and limits how often its polls end early. An
 * SDK reports a new subscription only minutes later, so its Settings alone do not tell its topics. Thread-safe.
 */
final class PolledTopics {
    record Client(String group, String id) {}

    record Subscription(String topic, String expressionType, String expression) {}

    /** Of all clients together. The clients that have not asked for longest are forgotten first. */
    private static final int MAX_TOPICS = 20_000;

    private static final int MAX_TOPICS_PER_CLIENT = 128;

    /** A topic with a longer filter is known only from the Settings. */
    private static final int MAX_FILTER_CHARS = 512;

    /** A client that has not asked for a topic in this time has unsubscribed. */
    private static final long MEMORY_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** Go's SDK picks a topic at random. With this many tries for each topic, it misses one with a chance below 1 in 8 million. */
    private static final int EARLY_ENDS_PER_TOPIC = 16;

    /** How long a client's polls are held after it has used up its early ends. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(20);

    private static final class Topic {
        Subscription subscription;
        long askedNanos;
        int pendingReceives;

        Topic(Subscription subscription) {
            this.subscription = subscription;
        }
    }

    private static final class History {
        /** The topic with the latest delivery is first. */
        final SequencedMap<String, Topic> topics = new LinkedHashMap<>();

        /** Since the latest delivery or pause. */
        int earlyEnds;

        long pausedUntilNanos;

        History(long nowNanos) {
            pausedUntilNanos = nowNanos;
        }
    }

    private final LongSupplier nanoClock;

    // Guarded by this, as the values are.
    private final SequencedMap<Client, History> clients = new LinkedHashMap<>();
    private int topicCount;

    PolledTopics(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Records the start of a receive, and returns the other topics that the client has asked for. */
    synchronized List<Subscription> began(Client client, PopRequest pop) {
        long now = nanoClock.getAsLong();
        History history = Objects.requireNonNullElseGet(clients.get(client), () -> new History(now));
        topicCount -= history.topics.size();
        history.topics.values().removeIf(topic -> now - topic.askedNanos > MEMORY_NANOS);
        var asked = new Subscription(pop.topic(), pop.expressionType(), Objects.toString(pop.expression(), ""));
        boolean hasRoom = history.topics.size() < MAX_TOPICS_PER_CLIENT || history.topics.containsKey(pop.topic());
        if (hasRoom && asked.expression().length() <= MAX_FILTER_CHARS) {
            Topic topic = history.topics.computeIfAbsent(pop.topic(), name -> new Topic(asked));
            topic.subscription = asked;
            topic.askedNanos = now;
            topic.pendingReceives++;
        }
        topicCount += history.topics.size();
        clients.putLast(client, history);
        while (topicCount > MAX_TOPICS || clients.size() > MAX_TOPICS) {
            topicCount -= clients.pollFirstEntry().getValue().topics.size();
        }
        List<Subscription> others = new ArrayList<>();
        history.topics.forEach((name, topic) -> {
            if (!name.equals(pop.topic())) {
                others.add(topic.subscription);
            }
        });
        return others;
    }

    synchronized void ended(Client client, String topicName, boolean delivered) {
        History history = clients.get(client);
        if (history == null) {
            return;
        }
        Topic topic = history.topics.get(topicName);
        if (topic != null) {
            topic.pendingReceives = Math.max(0, topic.pendingReceives - 1);
            if (delivered) {
                history.topics.putFirst(topicName, topic);
            }
        }
        if (delivered) {
            history.earlyEnds = 0;
        }
    }

    /** Whether the client has a pending receive for this topic. */
    synchronized boolean isPolling(Client client, String topicName) {
        History history = clients.get(client);
        Topic topic = history == null ? null : history.topics.get(topicName);
        return topic != null && topic.pendingReceives > 0;
    }

    synchronized boolean mayEndEarly(Client client) {
        History history = clients.get(client);
        return history != null && nanoClock.getAsLong() - history.pausedUntilNanos >= 0;
    }

    /** Counts an early end. Too many without a delivery start a pause, because the client does not fetch the messages. */
    synchronized void endedEarly(Client client, int topics) {
        History history = clients.get(client);
        if (history != null && ++history.earlyEnds >= EARLY_ENDS_PER_TOPIC * topics) {
            history.earlyEnds = 0;
            history.pausedUntilNanos = nanoClock.getAsLong() + PAUSE_NANOS;
        }
    }
}
