package io.triadmq.spring;

import io.triadmq.client.Message;
import io.triadmq.client.SendInterceptor;
import io.triadmq.client.SendResult;
import io.triadmq.client.internal.intercept.PassedLane;
import io.triadmq.client.internal.intercept.SendInterceptors;
import io.triadmq.client.produce.Producer;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/**
 * Sends payloads. Inside a Spring transaction, a message is delivered if and only if the transaction commits. Outside one, a send
 * returns when the broker group has stored the message, or throws a {@code SendException}.
 * With {@code triadmq.transaction.outbox}, a message with a key or a name always goes through the outbox table, except from
 * {@link #sendNow}.
 *
 * <p>A payload may be Spring's {@code Message}, whose {@linkplain TriadHeaders headers} are then sent too.
 *
 * <p>Thread-safe. Not final, so that applications can proxy it and replace it in tests.
 *
 * <p><b>Keys.</b> The key comes before the payload. To catch the reverse order, the template throws
 * {@code IllegalArgumentException} if the payload is a word or a number and the key is a {@code Message}, an array or
 * an object without {@code toString()}. It warns once per type if the key is a record, a map or JSON text.
 *
 * <p>The key of a send is also its index key for {@code triad explain}, unless it has spaces or more than 255
 * characters, or the message has index keys.
 *
 * <p>The headers of a Spring message become user properties, as text. The starter omits {@code id}, {@code timestamp}
 * and the channel headers, and refuses a reserved name.
 *
 * <p><b>Transactions.</b> The starter stores a transaction's messages before its commit, after JPA's last flush. If
 * that fails, the transaction rolls back and the caller gets the exception. A later send of a key does not overtake a
 * transaction that has committed.
 *
 * <p>A send joins the transaction in {@code beforeCommit} callbacks, in {@code BEFORE_COMMIT} event listeners and in
 * JPA's entity callbacks; with another provider than Hibernate, call {@code flush()} before the transaction ends. With
 * {@code REQUIRES_NEW} or nested transaction managers, it joins the transaction that began last. Under
 * {@code NOT_SUPPORTED}, it is a plain send. Spring has no savepoints with Hibernate.
 *
 * <p>A send after the commit can be lost, and the first one logs a warning. A send throws {@code IllegalStateException}
 * under JTA, in a database outside {@code triadmq.transaction.managers}, and outside a transaction in an application
 * with a reactive transaction manager, whose transactions it cannot detect.
 *
 * <p>After a send, the starter refuses what would commit the connection without Spring's knowledge: a JDBC transaction
 * manager that begins inside a JPA transaction on the same data source, and a statement such as {@code COMMIT}, or DDL
 * in MySQL, on Spring's connection. The starter cannot see a native query of JPA, or a connection that was fetched
 * before the first send. If such a statement commits and a rollback follows, the starter still sends the messages of
 * the committed part, and logs an error. A crash before that loses them.
 *
 * <p><b>Database and threads.</b> The application also starts if its database is absent or read-only. The starter then
 * logs the cause once and keeps trying. A send in a transaction tries at once, and throws
 * {@code DataAccessResourceFailureException} with the cause until the database is usable. The starter works with
 * {@code spring.threads.virtual.enabled=true}, and keeps nothing for a thread after its transaction. The connection
 * pool limits how many transactions run at a time. Listeners still run on their consumer's platform threads.
 *
 * <p><b>From rocketmq-spring.</b> {@code syncSend} with its result becomes {@code sendNow(triad.message(topic,
 * payload))}, {@code asyncSend} becomes {@code sendAsync} or {@code sendNowAsync}, and {@code sendAndReceive} becomes
 * {@code request} of the {@code Producer} bean. A delay is set with {@code withDelayLevel}, {@code withDelay} or
 * {@code withDeliverAt}, and a tag with {@code withTag} or {@code TriadHeaders.TAG}.
 */
public class TriadTemplate {
    private static final Logger LOG = LoggerFactory.getLogger(TriadTemplate.class);

    /** An index key has no spaces. The length limit keeps the copy from filling the room for properties. */
    private static final Pattern INDEX_KEY = Pattern.compile("[^\\p{javaWhitespace}]{1,255}");

    private static final String ARGUMENT_ORDER =
            "The order of the arguments is (topic, key, payload), unlike in rocketmq-spring";

    private final Producer producer;
    private final PayloadConverter converter;
    private final Predicate<Message> transactionalSend;
    private final List<SendInterceptor> interceptors;
    private final Set<Class<?>> reportedKeyTypes = ConcurrentHashMap.newKeySet();

    /** @param transactionalSend adds a message to the thread's transaction; false if there is none */
    public TriadTemplate(Producer producer, PayloadConverter converter, Predicate<Message> transactionalSend) {
        this(producer, converter, transactionalSend, List.of());
    }

    /**
     * Creates a template for a producer that lacks some of the application's interceptors.
     *
     * @param interceptors run before each send through the producer
     */
    public TriadTemplate(
            Producer producer,
            PayloadConverter converter,
            Predicate<Message> transactionalSend,
            List<SendInterceptor> interceptors) {
        this.interceptors = List.copyOf(interceptors);
        this.producer = producer;
        this.converter = converter;
        this.transactionalSend = transactionalSend;
    }

    /** Sends a payload to any queue of the topic. */
    public void send(String topic, Object payload) {
        send(message(topic, payload));
    }

    /**
     * Sends a payload in order with the other messages of its key.
     *
     * @param key a string, number, UUID or other value; its {@code toString()} is the sharding key
     */
    public void send(String topic, Object key, Object payload) {
        send(keyed(topic, key, payload));
    }

    /**
     * Sends a message, usually one from {@link #message}.
     *
     * @throws IllegalStateException if the thread's transaction cannot be joined, for example a read-only one
     */
    public void send(Message message) {
        if (!joinsTransaction(message)) {
            producer.send(intercepted(message));
        }
    }

    /** As {@link #send(String, Object)}, without waiting for the brokers. */
    public CompletableFuture<Void> sendAsync(String topic, Object payload) {
        return sendAsync(message(topic, payload));
    }

    /** As {@link #send(String, Object, Object)}, without waiting for the brokers. A thread's sends of a key keep their order. */
    public CompletableFuture<Void> sendAsync(String topic, Object key, Object payload) {
        return sendAsync(keyed(topic, key, payload));
    }

    /**
     * As {@link #send(Message)}, without waiting for the brokers. Inside a transaction, the message joins it and the future is
     * complete at once: the commit stores the message, or fails. The call then waits for the key's earlier sends that are in flight.
     */
    public CompletableFuture<Void> sendAsync(Message message) {
        return joinsTransaction(message)
                ? CompletableFuture.completedFuture(null)
                : producer.sendAsync(intercepted(message)).thenAccept(result -> {});
    }

    /**
     * Sends a payload after a delay, and replaces the topic's pending message of that name.
     *
     * @param name a string, number, UUID or other value; its {@code toString()} is the {@linkplain Message#withName name}
     * @param delay if it is zero or negative, the message is due at once
     */
    public void schedule(String topic, Object name, Duration delay, Object payload) {
        send(message(topic, payload)
                .withName(OutgoingHeaders.text("name", name))
                .withDelay(OutgoingHeaders.atLeastZero(delay)));
    }

    /**
     * As {@link #schedule}, at a time by the brokers' clock.
     *
     * @param time if it has passed, the message is due at once
     */
    public void scheduleAt(String topic, Object name, Instant time, Object payload) {
        send(message(topic, payload)
                .withName(OutgoingHeaders.text("name", name))
                .withDeliverAt(time));
    }

    /**
     * Removes the topic's pending message of a name, if there is one. Inside a transaction, that happens if and only if the
     * transaction commits. The message can be delivered until that commit begins, so its listener must check the database with a
     * conditional UPDATE or a locking read.
     */
    public void cancel(String topic, Object name) {
        send(Message.cancellation(topic, OutgoingHeaders.text("name", name)));
    }

    /** Sends a message at once. It is delivered even if the thread's transaction rolls back. */
    public SendResult sendNow(Message message) {
        return producer.send(intercepted(message));
    }

    /** As {@link #sendNow}, without waiting for the brokers. */
    public CompletableFuture<SendResult> sendNowAsync(Message message) {
        return producer.sendAsync(intercepted(message));
    }

    /** Converts a payload to a message, to which the caller can add a tag, keys, a delay and properties. */
    public Message message(String topic, Object payload) {
        Assert.notNull(payload, "the payload must not be null");
        Assert.isTrue(!(payload instanceof Message), "a Message is not a payload: pass it to send(Message)");
        if (payload instanceof org.springframework.messaging.Message<?> wrapped) {
            Message message = message(topic, wrapped.getPayload());
            OutgoingHeaders.copy(wrapped.getHeaders(), message);
            return message;
        }
        try {
            return new Message(topic, converter.toBody(payload));
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "cannot convert a " + payload.getClass().getName() + " for topic " + topic + ": " + e.getMessage(),
                    e);
        }
    }

    private Message intercepted(Message message) {
        Assert.notNull(message, "the message must not be null");
        return SendInterceptors.apply(interceptors, message);
    }

    private boolean joinsTransaction(Message message) {
        Assert.notNull(message, "the message must not be null");
        if (!transactionalSend.test(PassedLane.applyTo(message))) {
            return false;
        }
        // The commit stores the message through another producer, which would overtake the key's asynchronous sends.
        // A test that only collects the messages of transactions gives the template no producer.
        String key = message.isDelayed() ? message.name() : message.shardingKey();
        if (key != null && producer != null) {
            producer.awaitSends(message.topic(), key);
        }
        return true;
    }

    private Message keyed(String topic, Object key, Object payload) {
        Assert.notNull(key, "the key must not be null");
        Assert.isTrue(
                !(key instanceof Message || key instanceof org.springframework.messaging.Message),
                "a Message is not a key. " + ARGUMENT_ORDER);
        Message message = message(topic, payload);
        boolean looksSwapped = !looksLikeKey(key) && looksLikeKey(payload);
        try {
            String text = OutgoingHeaders.text("key", key);
            message.withShardingKey(text);
            if (message.keys() == null && INDEX_KEY.matcher(text).matches()) {
                message.withKeys(List.of(text)); // brokers do not index sharding keys
            }
        } catch (IllegalArgumentException e) {
            throw looksSwapped ? new IllegalArgumentException(e.getMessage() + ". " + ARGUMENT_ORDER, e) : e;
        }
        // Only a warning, because a record can be a correct key, and a word a correct payload.
        if (looksSwapped && reportedKeyTypes.add(key.getClass())) {
            LOG.warn(
                    "a send to topic {} has a key of type {} that looks like a payload, and a payload of type {} that looks like a key."
                            + " {}. If the call is right, use message(topic, payload).withShardingKey(key) to avoid this warning",
                    topic,
                    key.getClass().getName(),
                    payload.getClass().getName(),
                    ARGUMENT_ORDER);
        }
        return message;
    }

    /** A number, UUID or the like, or text that is not JSON or XML. */
    private static boolean looksLikeKey(Object value) {
        return value instanceof CharSequence text
                ? text.isEmpty() || "{[<".indexOf(text.charAt(0)) < 0
                : ClassUtils.isSimpleValueType(value.getClass());
    }
}
