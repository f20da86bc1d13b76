package io.triadmq.client.produce;

import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.SendException;
import io.triadmq.client.SendResult;
import io.triadmq.client.SendUnknownException;
import io.triadmq.client.produce.internal.dispatch.SendDispatcher;
import io.triadmq.client.produce.internal.dispatch.SendDispatcher.Address;
import io.triadmq.client.produce.internal.send.PendingSend;
import io.triadmq.client.produce.internal.send.ThreadTransactions;
import io.triadmq.client.produce.internal.transaction.CheckRunner;
import io.triadmq.client.produce.internal.transaction.OpenResolutions;
import io.triadmq.client.produce.internal.transaction.RunningTransactions;
import io.triadmq.client.produce.internal.transaction.TransactionCalls;
import io.triadmq.client.produce.internal.transaction.TransactionCalls.Half;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.Settings;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SysFlag;
import io.triadmq.protocol.message.SystemTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends messages that are delivered if and only if a local transaction commits.
 *
 * <p>{@link #send} stores a half message, which no consumer can receive, runs the local transaction, and reports its
 * outcome to the brokers. If the report does not arrive, for example because this process died, the brokers ask any
 * producer of the producer group; see {@link TransactionCheck}. The first outcome that they get is final.
 *
 * <p>The messages of one sharding key are delivered in the order of their sends, also after a crash.
 *
 * <p>As with {@link Producer}, a send is retried until its deadline, and the message is stored once. Thread-safe.
 *
 * <p>If storing the half message took more than 1 s, the producer first confirms that the broker has sent no check.
 * Without that confirmation {@code send} fails, the message is rolled back, and the local transaction does not run. If
 * the commit of a message with a sharding key or a chosen queue gets no answer, {@code confirmed()} is {@code UNKNOWN}.
 * The producer retries that commit before it runs the next such transaction for that broker group. Without an answer,
 * that {@code send} throws {@code SendUnknownException} and runs nothing.
 *
 * <p>A delayed message is delivered after its commit, and not before it is due. Close the producer from outside a local
 * transaction; otherwise a check resolves that transaction. At the end of {@code closeTimeout}, the futures that are
 * still open complete with the confirmation {@code UNKNOWN}.
 *
 * <p>A local transaction or check that is a lambda may throw checked exceptions without a declaration. Declare a
 * variable or a class that throws them as a {@code ThrowingLocalTransaction} or a {@code ThrowingTransactionCheck}.
 * With Spring Boot, build this producer in a bean method, because the starter's own transactions need a JDBC database.
 */
public final class TransactionProducer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionProducer.class);

    /** How often to look for broker groups while none is known. */
    private static final long LOOK_MILLIS = 1_000;

    private final String group;
    private final Producer producer;
    private final ClientRuntime runtime;
    private final TransactionCalls calls;
    private final CheckRunner<Resolution> checks;
    private final List<String> topics;
    private final RunningTransactions running = new RunningTransactions();
    private final OpenResolutions<TransactionResult> open;
    private final Duration closeTimeout;

    /** The properties that the producer adds to every half message. */
    private final Map<String, String> halfProperties;

    /** The same for a message that has a sharding key and no delay. */
    private final Map<String, String> keyedProperties;

    TransactionProducer(TransactionProducerBuilder config) {
        TransactionCheck check = config.check;
        if (check == null) {
            throw new IllegalArgumentException("a transaction producer needs a check");
        }
        this.group = config.group;
        this.producer = config.producer.buildTransactional();
        this.runtime = producer.runtime();
        this.open = new OpenResolutions<>(producer.callbacks());
        this.topics = new ArrayList<>(config.topics);
        topics.add(SystemTopic.TEMPLATE);
        this.closeTimeout = config.closeTimeout;
        Duration firstCheck = config.firstCheckAfter;
        this.calls = new TransactionCalls(runtime, group, config.resolveTimeout, firstCheck, 0);
        this.halfProperties = firstCheck == null
                ? Map.of()
                : Map.of(PropertyName.CHECK_IMMUNITY_TIME, Long.toString(firstCheck.toSeconds()));
        this.keyedProperties = new LinkedHashMap<>(halfProperties);
        if (config.orderByKey) {
            keyedProperties.put(PropertyName.CHECK_UNTIL_RESOLVED, "true");
            keyedProperties.put(PropertyName.COMMIT_ORDER, "true");
        }
        this.checks = new CheckRunner<>(
                runtime.namespace(),
                message -> Resolution.ifKnown(check.check(message, message.msgId())),
                this::isRunning,
                config.checkThreads,
                config.maxWaitingChecks,
                this::resolveChecked);
        runtime.onServerRequest(RequestCode.CHECK_TRANSACTION_STATE, (question, responder) -> checks.asked(question));
        runtime.timer().scheduleWithFixedDelay(this::findGroups, 0, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /**
     * Returns a builder for a producer.
     *
     * @param group the producer group; each of its members must be able to answer checks for all its messages
     * @throws IllegalArgumentException if the group's name is invalid
     */
    public static TransactionProducerBuilder builder(String group) {
        return new TransactionProducerBuilder(group);
    }

    /** Whether this producer is still running or resolving a transaction. True from before its half message is sent. */
    boolean isRunning(String transactionId) {
        return running.contains(transactionId) || open.contains(transactionId);
    }

    /** Fetches routes so that heartbeats reach the brokers, which send checks only to registered producers. */
    private void findGroups() {
        for (String topic : topics) {
            if (runtime.routes().cached(topic) == null) {
                var unused = runtime.routes().refresh(topic);
            }
        }
    }

    /**
     * Sends to a queue of the topic, by the sharding key if the message has one, and otherwise round-robin. Runs the local
     * transaction on this thread.
     *
     * <p>An exception of the local transaction propagates, and a check decides the message's outcome. If it throws a
     * {@link SendException}, that becomes the cause of an {@link IllegalStateException}.
     *
     * @throws SendException when the message is not known to be stored; the local transaction has not run then. After a
     *     {@link SendUnknownException} a check may follow, which must answer ROLLBACK
     */
    public TransactionResult send(Message message, LocalTransaction local) {
        return Environment.current().join(run(message, Address.OF_THE_MESSAGE, local, /* waits= */ true));
    }

    /** As {@link #send(Message, LocalTransaction)}, to a certain queue. */
    public TransactionResult send(Message message, MessageQueue queue, LocalTransaction local) {
        return Environment.current().join(run(message, Address.of(queue), local, /* waits= */ true));
    }

    /**
     * As {@link #send(Message, LocalTransaction)}, for a local transaction that may throw checked exceptions.
     *
     * @throws TransactionCallbackException with such an exception as its cause; a check resolves the message
     */
    public TransactionResult send(Message message, ThrowingLocalTransaction local) {
        return Environment.current().join(run(message, Address.OF_THE_MESSAGE, local, /* waits= */ true));
    }

    /** As {@link #send(Message, ThrowingLocalTransaction)}, to a certain queue. */
    public TransactionResult send(Message message, MessageQueue queue, ThrowingLocalTransaction local) {
        return Environment.current().join(run(message, Address.of(queue), local, /* waits= */ true));
    }

    /**
     * Removes the pending message of a {@linkplain Message#withName name} if and only if the local transaction commits. It sends
     * a {@link Message#cancellation}, so the rules of {@link #send(Message, LocalTransaction)} apply.
     */
    public TransactionResult cancel(String topic, String name, LocalTransaction local) {
        return send(Message.cancellation(topic, name), local);
    }

    /** As {@link #cancel(String, String, LocalTransaction)}, for a local transaction that may throw checked exceptions. */
    public TransactionResult cancel(String topic, String name, ThrowingLocalTransaction local) {
        return send(Message.cancellation(topic, name), local);
    }

    /**
     * As {@link #send(Message, LocalTransaction)}, but returns after the local transaction, while its commit or rollback is in
     * flight. It throws the same exceptions. With 1,024 futures open, it waits for the confirmation too.
     *
     * <p>The next transaction with the same sharding key or chosen queue runs only after the confirmation, so it cannot overtake.
     *
     * @return never fails; completed on a thread of the producer, where a callback must not wait for another such future
     */
    public CompletableFuture<TransactionResult> sendAndResolveAsync(Message message, LocalTransaction local) {
        return run(message, Address.OF_THE_MESSAGE, local, /* waits= */ false);
    }

    /** As {@link #sendAndResolveAsync(Message, LocalTransaction)}, to a certain queue. */
    public CompletableFuture<TransactionResult> sendAndResolveAsync(
            Message message, MessageQueue queue, LocalTransaction local) {
        return run(message, Address.of(queue), local, /* waits= */ false);
    }

    /** As {@link #sendAndResolveAsync(Message, LocalTransaction)}, for a local transaction that may throw checked exceptions. */
    public CompletableFuture<TransactionResult> sendAndResolveAsync(Message message, ThrowingLocalTransaction local) {
        return run(message, Address.OF_THE_MESSAGE, local, /* waits= */ false);
    }

    /** As {@link #sendAndResolveAsync(Message, ThrowingLocalTransaction)}, to a certain queue. */
    public CompletableFuture<TransactionResult> sendAndResolveAsync(
            Message message, MessageQueue queue, ThrowingLocalTransaction local) {
        return run(message, Address.of(queue), local, /* waits= */ false);
    }

    /** @param waits whether to wait for the confirmation, so that the returned future is complete */
    private CompletableFuture<TransactionResult> run(
            Message message, Address address, LocalTransaction local, boolean waits) {
        Settings.given("local", local);
        HalfProducer.requireTransactional(message);
        running.begin();
        String id = null;
        try {
            boolean keyed = message.shardingKey() != null && !message.isDelayed();
            PendingSend send = producer.prepare(message, keyed ? keyedProperties : halfProperties, address);
            id = send.msgId();
            // Register the id first: under load, launch() may keep sending other threads' messages long after this one
            // is stored.
            running.named(id);
            long sentAt = ClientRuntime.monotonicMillis();
            producer.launch(send);
            SendResult half = SendDispatcher.await(send);
            List<Half> moved = cancelMoved(send);
            return finish(message, half, moved, sentAt, orderKeys(message, address), local, waits);
        } finally {
            running.end(id);
        }
    }

    /** Stores the half messages that cancel a named message's name in other broker groups. They share its outcome. */
    private List<Half> cancelMoved(PendingSend stored) {
        return producer.cancelMoved(stored).stream()
                .map(cancel -> halfOf(SendDispatcher.await(cancel)))
                .toList();
    }

    private static Half halfOf(SendResult half) {
        long position = HalfProducer.positionOf(half);
        if (position < 0) {
            throw new SendUnknownException("message " + half.msgId()
                    + " is stored, but its position is unknown; a transaction check will resolve it");
        }
        return new Half(half.messageQueue().brokerName(), position, half.msgId());
    }

    /** The chosen queue and the sharding key, as far as the message has them. */
    private static List<Object> orderKeys(Message message, Address address) {
        List<Object> keys = new ArrayList<>(0);
        MessageQueue queue = address.queue();
        String key = message.shardingKey();
        if (queue != null) {
            keys.add(queue);
        }
        if (key != null) {
            keys.add(List.of(message.topic(), key));
        }
        return keys;
    }

    private CompletableFuture<TransactionResult> finish(
            Message message,
            SendResult half,
            List<Half> moved,
            long sentAt,
            List<Object> orderKeys,
            LocalTransaction local,
            boolean waits) {
        Half storedHalf = halfOf(half);
        SendResult stored = new SendResult(
                half.status(), half.msgId(), half.offsetMsgId(), half.messageQueue(), -1, half.duplicate());

        boolean ordered = !orderKeys.isEmpty();
        if (ordered) {
            calls.confirmEarlierCommits(storedHalf, open.earlier(orderKeys));
        }
        calls.announce(storedHalf, sentAt);
        moved.forEach(cancel -> calls.announce(cancel, sentAt));
        Resolution wanted = Resolution.of(execute(local, message, half.msgId()));
        TransactionResult unanswered = new TransactionResult(stored, half.msgId(), wanted, Resolution.UNKNOWN, -1);
        if (wanted == Resolution.UNKNOWN) {
            return CompletableFuture.completedFuture(unanswered);
        }
        Function<Throwable, TransactionResult> giveUp = failure -> {
            if (ordered && wanted == Resolution.COMMIT) {
                calls.addUnconfirmedCommit(storedHalf);
            }
            LOG.warn(
                    "the resolution of {} is not confirmed, a check will resolve it: {}",
                    half.msgId(),
                    failure.getMessage());
            return unanswered;
        };
        CompletableFuture<Command> answer = calls.resolve(storedHalf, wanted.sysFlag(), /* checked= */ false);
        for (Half cancel : moved) {
            answer = answer.thenCombine(
                    calls.resolve(cancel, wanted.sysFlag(), /* checked= */ false), (own, other) -> own);
        }
        if (!waits && open.hasRoom()) {
            return open.add(
                    half.msgId(),
                    orderKeys,
                    answer.thenApply(resolved -> resultOf(resolved, unanswered)).exceptionally(giveUp),
                    unanswered);
        }
        try {
            return CompletableFuture.completedFuture(resultOf(calls.await(answer), unanswered));
        } catch (RequestFailedException e) {
            return CompletableFuture.completedFuture(giveUp.apply(e));
        }
    }

    private static TransactionResult resultOf(Command resolved, TransactionResult sent) {
        Resolution confirmed = confirmed(resolved);
        if (confirmed != sent.local() && confirmed != Resolution.UNKNOWN) {
            LOG.warn(
                    "transaction {} ended here with {}, but a check was answered with {} before, which is"
                            + " final. A check must not roll back a transaction that may be running; see"
                            + " firstCheckAfter",
                    sent.transactionId(),
                    sent.local(),
                    confirmed);
        }
        long queueOffset = confirmed == Resolution.COMMIT ? resolved.fields().longOr("queueOffset", -1) : -1;
        return new TransactionResult(sent.stored(), sent.transactionId(), sent.local(), confirmed, queueOffset);
    }

    private static @Nullable Resolution execute(LocalTransaction local, Message message, String transactionId) {
        ThreadTransactions.Entry ofThread = ThreadTransactions.begin(() -> true);
        try {
            return local.execute(message, transactionId);
        } catch (SendException e) {
            // Unwrapped, the exception would suggest that the half message's send failed and the transaction never ran.
            throw new IllegalStateException(
                    "the local transaction of message " + transactionId
                            + " failed to send; a transaction check will resolve it",
                    e);
        } finally {
            ofThread.end();
        }
    }

    static Resolution confirmed(Command answer) {
        if (answer.code() != ResponseCode.SUCCESS) {
            LOG.warn("a resolution was refused: code {} {}", answer.code(), answer.remark());
            return Resolution.UNKNOWN;
        }
        return switch (answer.fields().intOr("commitOrRollback", SysFlag.TRANSACTION_NONE)) {
            case SysFlag.TRANSACTION_COMMIT -> Resolution.COMMIT;
            case SysFlag.TRANSACTION_ROLLBACK -> Resolution.ROLLBACK;
            default -> Resolution.UNKNOWN;
        };
    }

    private void resolveChecked(Half half, Resolution resolution) {
        try {
            calls.await(calls.resolve(half, resolution.sysFlag(), /* checked= */ true));
        } catch (RequestFailedException e) {
            LOG.info("the answer to a check of {} did not arrive, the broker asks again", half.transactionId(), e);
        }
    }

    /**
     * The topic's write queues, sorted. Blocks until they are known.
     *
     * @throws SendException if no write queue is found within the send timeout, or the producer is closed
     */
    public List<MessageQueue> queues(String topic) {
        return producer.queues(topic);
    }

    /** Waits for the running transactions, their confirmations and the checks, and unregisters from the brokers. */
    @Override
    public void close() {
        long start = ClientRuntime.monotonicMillis();
        int left = running.close(closeTimeout);
        left += open.close(closeTimeout.minusMillis(ClientRuntime.monotonicMillis() - start));
        if (left > 0) {
            LOG.warn(
                    "producer group {} is closed while {} of its transactions run: another producer of the"
                            + " group must answer their transaction checks",
                    group,
                    left);
        }
        checks.close();
        producer.close();
    }
}
