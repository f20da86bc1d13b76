package io.triadmq.spring.internal;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupMembers;
import io.triadmq.client.admin.QueueContent;
import io.triadmq.client.admin.Transactions;
import io.triadmq.client.route.Namespace;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.transaction.TransactionFilter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Waits until no message is on its way to the application's listeners. Thread-safe. */
public final class IdleProbe {
    private static final long POLL_MILLIS = 20;

    /**
     * A running listener.
     *
     * @param hasConsumed tells whether this process has consumed a queue up to an offset
     */
    public record Reader(
            String group, Set<String> topics, boolean broadcasting, BiPredicate<MessageQueue, Long> hasConsumed) {
        Stream<String> topicsWithRetries() {
            return broadcasting
                    ? topics.stream()
                    : Stream.concat(topics.stream(), Stream.of(SystemTopic.retryTopic(group)));
        }
    }

    private final Supplier<Admin> admin;
    private final Namespace namespace;
    private final BooleanSupplier hasSendsInFlight;

    public IdleProbe(Supplier<Admin> admin, Namespace namespace, BooleanSupplier hasSendsInFlight) {
        this.admin = admin;
        this.namespace = namespace;
        this.hasSendsInFlight = hasSendsInFlight;
    }

    /** See {@code TriadListeners.awaitIdle}. */
    public void await(Supplier<List<Reader>> readers, Duration timeout) {
        long start = System.nanoTime();
        while (true) {
            Optional<String> work = unfinishedWork(readers.get());
            if (work.isEmpty()) {
                return;
            }
            if (Duration.ofNanos(System.nanoTime() - start).compareTo(timeout) >= 0) {
                throw new IllegalStateException(
                        "the listeners are not idle after " + timeout.toMillis() + " ms: " + work.get());
            }
            try {
                Thread.sleep(POLL_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while waiting for the listeners: " + work.get(), e);
            }
        }
    }

    /**
     * Looks at the stages in the order in which a message passes them: the listener that sends it, the producer, the transaction, the
     * timer and the queue. A message that moves on during the search is therefore found at a later stage.
     */
    private Optional<String> unfinishedWork(List<Reader> readers) {
        try {
            Map<String, List<QueueContent>> queues = queuesOf(readers);
            return readers.stream()
                    .flatMap(reader -> backlogOf(reader, queues).stream())
                    .findFirst()
                    .or(() -> describeIf(
                            hasSendsInFlight.getAsBoolean(), "a send is in flight, or waits in the outbox table"))
                    .or(() -> unresolvedTransaction(queues.keySet()))
                    .or(() -> describeIf(hasDueTimer(), "a delayed message is due"))
                    .or(() -> describeIf(!queues.equals(queuesOf(readers)), "new messages keep arriving"));
        } catch (TriadClientException e) {
            return Optional.of("the brokers cannot tell: " + e.getMessage());
        }
    }

    private static Optional<String> describeIf(boolean unfinished, String work) {
        return unfinished ? Optional.of(work) : Optional.empty();
    }

    /** Returns the queues of each topic. It asks the brokers, because the NameServers learn of a new topic only later. */
    private Map<String, List<QueueContent>> queuesOf(List<Reader> readers) {
        Map<String, List<QueueContent>> queues = new TreeMap<>();
        readers.stream().flatMap(Reader::topicsWithRetries).distinct().forEach(topic -> {
            String name = namespace.onWire(topic);
            queues.put(
                    topic,
                    admin.get()
                            .content(name, admin.get().catalog().placement(name).keySet()));
        });
        return queues;
    }

    private Optional<String> backlogOf(Reader reader, Map<String, List<QueueContent>> queues) {
        return reader.topicsWithRetries()
                .flatMap(topic -> queues.getOrDefault(topic, List.of()).stream())
                .filter(content -> content.endOffset() > content.beginOffset() && !isConsumed(reader, content))
                .findFirst()
                .map(content -> "consumer group " + reader.group() + " has messages left in "
                        + content.queue().describe());
    }

    /** The brokers know the progress of shared consumers, and of the queues that other members have. */
    private boolean isConsumed(Reader reader, QueueContent content) {
        MessageQueue queue = content.queue();
        MessageQueue local = new MessageQueue(namespace.inHere(queue.topic()), queue.brokerName(), queue.queueId());
        if (reader.hasConsumed().test(local, content.endOffset())) {
            return true;
        }
        return !reader.broadcasting()
                && admin.get().progress(namespace.onWire(reader.group()), queue.topic()).stream()
                        .anyMatch(progress -> progress.queue().equals(queue) && progress.lag() == 0);
    }

    private Optional<String> unresolvedTransaction(Set<String> topics) {
        for (String topic : topics) {
            TransactionFilter filter = new TransactionFilter(null, namespace.onWire(topic), null, null);
            Transactions.Page pending = admin.get().transactions().list(filter, 1);
            if (!pending.failures().isEmpty()) {
                throw pending.failures().values().iterator().next();
            }
            if (!pending.messages().isEmpty()) {
                return Optional.of("transaction " + pending.messages().get(0).transactionId()
                        + " has an unresolved message for topic " + topic);
            }
        }
        return Optional.empty();
    }

    private boolean hasDueTimer() {
        List<GroupMembers> groups = admin.get().groups();
        if (groups.isEmpty()) {
            throw new TriadClientException("the NameServers know no broker group");
        }
        return groups.stream().anyMatch(this::hasDueTimer);
    }

    private boolean hasDueTimer(GroupMembers group) {
        String leader = group.leader();
        if (leader == null) {
            throw new TriadClientException("broker group " + group.brokerName() + " has no leader");
        }
        Map<String, String> numbers = admin.get().nodes().numbers(leader);
        return !numbers.getOrDefault("triadTimerDue", "0").equals("0");
    }
}
