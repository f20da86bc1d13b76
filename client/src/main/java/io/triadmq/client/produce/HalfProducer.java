package io.triadmq.client.produce;

import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SendException;
import io.triadmq.client.SendResult;
import io.triadmq.client.SendUnknownException;
import io.triadmq.client.internal.batch.CallTraces;
import io.triadmq.client.produce.internal.dispatch.NamedSends;
import io.triadmq.client.produce.internal.dispatch.ProducerConfig;
import io.triadmq.client.produce.internal.dispatch.SendDispatcher;
import io.triadmq.client.produce.internal.dispatch.SendDispatcher.Address;
import io.triadmq.client.produce.internal.send.PendingSend;
import io.triadmq.client.produce.internal.transaction.BrokerOutages;
import io.triadmq.client.produce.internal.transaction.CheckRunner;
import io.triadmq.client.produce.internal.transaction.HalfConnections;
import io.triadmq.client.produce.internal.transaction.TransactionCalls;
import io.triadmq.client.produce.internal.transaction.TransactionCalls.Half;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.Settings;
import io.triadmq.protocol.message.OffsetMessageId;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SystemTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores and resolves half messages that share one transaction. The brokers never park or roll back such messages by
 * themselves, and deliver those with one sharding key in the order in which they were stored. Applications use {@code
 * JdbcProducer}, which is built on this. Thread-safe.
 *
 * <p>To <i>park</i> a half message is to stop checking it and leave it to an operator. A transaction's <i>origin</i> is
 * a text that identifies the database server that ran it.
 */
public final class HalfProducer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HalfProducer.class);

    /** No caller waits for a resolution, so it is retried through a slow election. */
    private static final Duration RESOLVE_TIMEOUT = Duration.ofSeconds(15);

    /** Under load, fewer and larger batches of commits save requests, log entries and consumers' pulls. */
    private static final long RESOLVE_LINGER_MILLIS = 10;

    private static final int CHECK_THREADS = 4;
    private static final int MAX_WAITING_CHECKS = 2_000;

    private final ProducerConfig config;
    private final SharedConnections shared;
    private final HalfConnections connections;
    private final HalfConnections.Member member;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final Producer producer;
    private final TransactionCalls calls;
    private final CheckRunner<Resolution> checks;
    private final BrokerOutages outages;
    private final Map<String, String> commonProperties = new HashMap<>();

    /** Gives the outcome of a shared transaction. */
    @FunctionalInterface
    public interface OriginCheck {
        /**
         * @param origin as given to {@link Batch#store(List, String)}; null if the sender gave none
         * @param senderConnected whether the producer that gave the origin is still connected to the broker
         */
        Resolution check(String transactionId, @Nullable String origin, boolean senderConnected);
    }

    /**
     * Starts a producer that knows the outcomes of only some of its group's transactions.
     *
     * @param firstCheckAfter null for the brokers' setting
     * @param currentOrigin gives the origin that a transaction would have now, which selects the checks that this producer gets
     */
    public HalfProducer(
            String group,
            Consumer<ProducerBuilder> settings,
            @Nullable Duration firstCheckAfter,
            OriginCheck check,
            Supplier<@Nullable String> currentOrigin,
            SharedConnections shared) {
        commonProperties.put(PropertyName.CHECK_UNTIL_RESOLVED, "true");
        commonProperties.put(PropertyName.COMMIT_ORDER, "true");
        if (firstCheckAfter != null) {
            commonProperties.put(PropertyName.CHECK_IMMUNITY_TIME, Long.toString(firstCheckAfter.toSeconds()));
        }
        ProducerBuilder builder = Producer.builder(group);
        settings.accept(builder);
        this.config = builder.config(/* transactional= */ true);
        this.shared = shared;
        this.connections = shared.acquire(config);
        ClientRuntime runtime = connections.runtime();
        this.producer = new Producer(config, runtime);
        this.calls = new TransactionCalls(runtime, group, RESOLVE_TIMEOUT, firstCheckAfter, RESOLVE_LINGER_MILLIS);
        this.outages = new BrokerOutages(runtime);
        this.checks = new CheckRunner<>(
                runtime.namespace(),
                message -> outcomeOf(message, check),
                messageId -> false, // The check compares the shared id.
                CHECK_THREADS,
                MAX_WAITING_CHECKS,
                (half, resolution) -> {
                    var unused = resolveHalf(half, resolution, /* checked= */ true);
                });
        this.member = new HalfConnections.Member(group, currentOrigin, checks);
        connections.add(member);
    }

    /** Throws an {@link IllegalArgumentException} if the message cannot be a half message. */
    public static void requireTransactional(Message message) {
        if (SystemTopic.isRetry(Settings.given("message", message).topic())) {
            throw new IllegalArgumentException(
                    "a transactional message cannot go to a retry topic: " + message.topic());
        }
        NamedSends.validate(message, Address.OF_THE_MESSAGE);
    }

    public Batch newBatch(String transactionId) {
        return new Batch(transactionId);
    }

    /** The half messages of one transaction. One thread uses it at a time. */
    public final class Batch {
        private final String transactionId;
        private final List<PendingSend> sends = new ArrayList<>();

        private Batch(String transactionId) {
            this.transactionId = transactionId;
        }

        /**
         * Sends the messages in parallel, in order per queue, and waits. After an exception, some may be stored. Each check of these
         * messages gets the origin, which says where the transaction runs.
         */
        public void store(List<Message> messages, @Nullable String origin) {
            Map<String, String> properties = propertiesFor(origin);
            int first = sends.size();
            for (Message message : messages) {
                PendingSend send = CallTraces.inTraceOfSender(message, () -> prepare(message, properties));
                producer.launch(send);
                sends.add(send);
            }
            awaitStored();
            for (PendingSend stored : List.copyOf(sends.subList(first, sends.size()))) {
                sends.addAll(producer.cancelMoved(stored));
            }
            awaitStored();
        }

        private Map<String, String> propertiesFor(@Nullable String origin) {
            Map<String, String> properties = new HashMap<>(commonProperties);
            if (origin != null) {
                properties.put(PropertyName.TRANSACTION_ORIGIN, origin);
                properties.put(PropertyName.TRANSACTION_SENDER, runtime().clientId());
            }
            properties.put(PropertyName.SHARED_TRANSACTION_ID, transactionId);
            return properties;
        }

        /**
         * Starts to store a row of an outbox table, which has an id already, and returns its queue. The message is marked as
         * coming from an outbox. After an exception the message is not stored.
         *
         * @param queueCheck may refuse the chosen queue with a {@link SendException}
         */
        public MessageQueue start(Message message, String messageId, String origin, Consumer<MessageQueue> queueCheck) {
            Map<String, String> properties = propertiesFor(origin);
            properties.put(PropertyName.UNIQ_KEY, messageId);
            PendingSend send = producer.prepare(message, properties, Address.OF_THE_MESSAGE);
            MessageQueue queue = send.queue();
            check(send, queueCheck);
            producer.launch(send);
            sends.add(send);
            return queue;
        }

        /** Waits for all messages of {@link #start}, and returns the failures by the messages' positions, from 0. Call it once. */
        public Map<Integer, SendException> awaitFailures() {
            Map<Integer, SendException> failures = new HashMap<>();
            Map<Integer, List<PendingSend>> cancels = new HashMap<>();
            for (int index = 0; index < sends.size(); index++) {
                try {
                    SendDispatcher.await(sends.get(index));
                    cancels.put(index, producer.cancelMoved(sends.get(index)));
                } catch (SendException e) {
                    failures.put(index, e);
                }
            }
            cancels.forEach((index, ofMessage) -> {
                sends.addAll(ofMessage);
                try {
                    ofMessage.forEach(SendDispatcher::await);
                } catch (SendException e) {
                    failures.put(
                            index,
                            new SendUnknownException("the message's name was not cancelled in its former broker group: "
                                    + e.getMessage()));
                }
            });
            return failures;
        }

        private void awaitStored() {
            for (PendingSend send : sends) {
                try {
                    SendDispatcher.await(send);
                } catch (SendException e) {
                    outages.sendFailed(send.queue());
                    throw e;
                }
            }
        }

        private PendingSend prepare(Message message, Map<String, String> properties) {
            outages.requireRoute(message.topic());
            PendingSend send;
            try {
                send = producer.prepare(message, properties, Address.OF_THE_MESSAGE);
            } catch (SendException e) {
                outages.routeFailed(message.topic());
                throw e;
            }
            check(send, outages::requireBrokers);
            return send;
        }

        private static void check(PendingSend send, Consumer<MessageQueue> queueCheck) {
            try {
                queueCheck.accept(send.queue());
            } catch (SendException e) {
                send.fail(e);
                send.publish(); // Ends its trace.
                throw e;
            }
        }

        /** Resolves each message as soon as it is stored. Never blocks or fails: a check resolves what is left. */
        public CompletableFuture<Void> resolve(Resolution resolution) {
            if (resolution == Resolution.UNKNOWN) {
                return CompletableFuture.allOf();
            }
            return CompletableFuture.allOf(sends.stream()
                    .map(send -> send.thenCompose(stored -> resolveStored(stored, resolution))
                            .exceptionally(notStored -> false))
                    .toArray(CompletableFuture<?>[]::new));
        }
    }

    private CompletableFuture<Boolean> resolveStored(SendResult stored, Resolution resolution) {
        long position = positionOf(stored);
        return position < 0
                ? CompletableFuture.completedFuture(false)
                : resolveHalf(
                        new Half(stored.messageQueue().brokerName(), position, stored.msgId()),
                        resolution,
                        /* checked= */ false);
    }

    /** Negative if it is unknown. For a half message, the queue offset of a response is its position too. */
    static long positionOf(SendResult half) {
        return half.offsetMsgId().isEmpty()
                ? half.queueOffset()
                : OffsetMessageId.parse(half.offsetMsgId()).position();
    }

    /** Resolves a half message that a broker group has listed. Completes with whether the broker group confirmed that. */
    public CompletableFuture<Boolean> resolve(
            String brokerName, long position, String messageId, Resolution resolution) {
        return resolveHalf(new Half(brokerName, position, messageId), resolution, /* checked= */ false);
    }

    private static Optional<Resolution> outcomeOf(ReceivedMessage message, OriginCheck check) {
        String transactionId = message.property(PropertyName.SHARED_TRANSACTION_ID);
        if (transactionId == null) {
            return Optional.empty();
        }
        return Resolution.ifKnown(check.check(
                transactionId,
                message.property(PropertyName.TRANSACTION_ORIGIN),
                message.property(PropertyName.SENDER_CONNECTED) != null));
    }

    /** Completes with whether the broker group confirmed the resolution. */
    private CompletableFuture<Boolean> resolveHalf(Half half, Resolution resolution, boolean checked) {
        return calls.resolve(half, resolution.sysFlag(), checked).handle((answer, failure) -> {
            if (answer == null) {
                LOG.info(
                        "the resolution of {} is not confirmed, a check will resolve it: {}",
                        half.transactionId(),
                        String.valueOf(failure));
                return false;
            }
            Resolution confirmed = TransactionProducer.confirmed(answer);
            if (confirmed != resolution && confirmed != Resolution.UNKNOWN) {
                LOG.error(
                        "the transaction of message {} ended with {}, but the message had been resolved with {}",
                        half.transactionId(),
                        resolution,
                        confirmed);
            }
            return confirmed == resolution;
        });
    }

    /**
     * Makes the brokers of all other clusters refuse this producer's messages. The producer must be idempotent.
     *
     * @param clusterId null to accept any cluster
     */
    public void requireCluster(@Nullable String clusterId) {
        producer.requiredCluster().set(clusterId);
    }

    /**
     * Counts the responses that have not come from the {@linkplain #requireCluster required cluster}. Roll a transaction back if the
     * count has grown during its sends, because RocketMQ's broker stores a half message for any cluster.
     */
    public long foreignResponses() {
        return producer.requiredCluster().foreignResponses();
    }

    /** The connections and routes of this producer. */
    public ClientRuntime runtime() {
        return producer.runtime();
    }

    /** How long a message may take to be stored. */
    public Duration sendTimeout() {
        return config.sendTimeout();
    }

    /** The size of the largest body that this producer sends. */
    public int maxMessageBytes() {
        return config.maxMessageBytes();
    }

    /** Whether other producers use the same connections. */
    public boolean sharesConnections() {
        return connections.isShared();
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            checks.close();
            producer.close();
            connections.remove(member);
            shared.release(connections);
        }
    }
}
