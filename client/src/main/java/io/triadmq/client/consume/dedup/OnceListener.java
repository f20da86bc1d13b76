package io.triadmq.client.consume.dedup;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.internal.batch.ExpiryChecks;
import io.triadmq.client.internal.batch.ProgressListener;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Creates listeners whose effects a {@link DedupStore} deduplicates. A redelivered message that has had its effect
 * counts as consumed. A message whose effect failed, or is running elsewhere, is retried. A call with several messages
 * runs their effects one by one, each in its own transaction, unless the listener is {@link #batched() batched}. The
 * guarantees are those of the store.
 *
 * <p>An <i>effect</i> is the application's work for one message. The store <i>marks</i> the message's key when the
 * effect has succeeded.
 *
 * <p><b>Batches.</b> With {@code keysInParallel()}, a batch takes the next messages of several keys. A deadlock or a
 * serialization failure of a single message, such as MariaDB's error 1020, is repeated 4 times before it counts. Each
 * effect has its own trace, which its sends continue. A {@code Tracing} of your own must return true from
 * {@code supportsBatches()}; otherwise each message commits alone. A paused or closing consumer stops at the next
 * commit.
 *
 * <p><b>Locks and snapshots.</b> A row stays locked until its batch commits. Batches of different queues can deadlock
 * on common rows, and the listener then makes its batches smaller; use the row's id as the sharding key to avoid that.
 * Above READ COMMITTED, a later effect does not see what others have committed since the batch began. {@code SET LOCAL}
 * and temporary tables apply to the later effects too, and the transaction's id and PostgreSQL's {@code now()} are the
 * same for all. Deferred constraints and triggers run after the last effect. After a failure, a good message's effect
 * can run twice, with the first run rolled back and its trace marked as failed; its work outside the transaction then
 * repeats.
 *
 * <p>Do not borrow a second connection in a batched effect. That connection can wait for a lock of an earlier effect,
 * and the database cannot detect this deadlock. The listener ends it as it ends any hung batch, so the second
 * connection's work happens twice. It recognizes a nested {@code JdbcProducer.run} at once, and runs that message
 * alone.
 *
 * <p><b>Hung batches.</b> The listener rolls a {@linkplain #batched(Duration) hung batch} back. With
 * {@code keysInParallel()} the other keys then go on, and without order all other messages do. The slow effect runs
 * again alone once it has returned. An effect that runs alone may take any time. The listener cancels a running
 * statement with the drivers of PostgreSQL and MariaDB. With other drivers, the rollback waits for that statement.
 * After an operator has skipped the hung message and restarted the consumers, they apply the batch's earlier messages
 * and leave the skipped one out.
 *
 * @param <T> the handle that the store passes to effects
 */
public sealed class OnceListener<T> implements ConcurrentListener {
    private final DedupStore<T> store;
    private final Function<ReceivedMessage, DedupKey> key;
    private final MessageEffect<? super T> effect;

    /** The effect of one message. */
    @FunctionalInterface
    public interface MessageEffect<T> {
        /** Processes the message in the store's transaction. An exception causes a retry. */
        void run(ReceivedMessage message, T transaction) throws Exception;
    }

    private OnceListener(
            DedupStore<T> store, Function<ReceivedMessage, DedupKey> key, MessageEffect<? super T> effect) {
        this.store = store;
        this.key = key;
        this.effect = effect;
    }

    /**
     * Returns a listener that deduplicates by {@link ReceivedMessage#msgId()}: the sender's client chose it, so it is
     * the same in every delivery and retry of one send. Two sends of the same content have different ids; to
     * deduplicate those, use a key of the application.
     *
     * <p>RocketMQ's clients can give different messages one id, so the listener also compares the {@linkplain DedupKey
     * content} of their messages. To go by the id alone, pass {@code ReceivedMessage::msgId} to {@link #by}.
     */
    public static <T> OnceListener<T> byMessageId(DedupStore<T> store, MessageEffect<? super T> effect) {
        return byDedupKey(message -> DedupKey.of(message.msgId(), message), store, effect);
    }

    /**
     * Returns a listener that deduplicates by a key of the application.
     *
     * @param key equal for all messages that share one effect. A message for which it is null fails, is retried, and
     *     finally becomes a dead letter
     */
    public static <T> OnceListener<T> by(
            Function<ReceivedMessage, @Nullable String> key, DedupStore<T> store, MessageEffect<? super T> effect) {
        return byDedupKey(message -> requireKey(key.apply(message), message), store, effect);
    }

    /** Returns a listener that deduplicates by a key which may include the message's content. */
    public static <T> OnceListener<T> byDedupKey(
            Function<ReceivedMessage, DedupKey> key, DedupStore<T> store, MessageEffect<? super T> effect) {
        return new OnceListener<>(store, key, effect);
    }

    /**
     * Runs the effect of each message whose key is not marked yet, unless the message has expired by its turn.
     *
     * @throws Exception from an effect or the store, so that the consumer retries the messages
     */
    @Override
    public ConcurrentListener.Result consume(List<ReceivedMessage> messages) throws Exception {
        runAll(messages);
        return ConcurrentListener.Result.SUCCESS;
    }

    /** Returns an orderly listener with the same store, key and effect. */
    public OrderlyListener orderly() {
        return messages -> {
            runAll(messages);
            return OrderlyListener.Result.SUCCESS;
        };
    }

    /** As {@link #batched(Duration)}, with a limit of 250 ms. */
    public OnceListener<T> batched() {
        return batched(BatchLimit.DEFAULT_TIME);
    }

    /**
     * Returns a listener that runs the effects of up to 500 waiting messages in one transaction. It never waits for more messages. The
     * effects of a transaction share its locks, its snapshot and its settings. After any failure, the listener rolls back and runs the
     * effects again, each in its own transaction. Only a message that fails alone is retried and uses an attempt.
     *
     * <p>The new listener reports a failed message in its result, and not by an exception. A listener that wraps it must return that result.
     *
     * @param maxTime after this time, a transaction commits instead of beginning another effect. If an effect still runs 5 s
     *     later, the listener rolls the transaction back, unless that effect is the first one and all other messages must wait for it anyway
     * @throws IllegalStateException if the store has no transactions
     */
    public OnceListener<T> batched(Duration maxTime) {
        if (!(store instanceof BatchDedupStore<T> batchStore)) {
            throw new IllegalStateException(
                    "batched() needs a store with database transactions, such as a JdbcDedupStore; got "
                            + store.getClass().getName());
        }
        return new Batched<>(this, batchStore, new BatchLimit(maxTime));
    }

    private void runAll(List<ReceivedMessage> messages) throws Exception {
        for (ReceivedMessage message : messages) {
            if (!ExpiryChecks.drop(message)) {
                var _ = store.runOnce(key.apply(message), transaction -> effect.run(message, transaction));
            }
        }
    }

    private static DedupKey requireKey(@Nullable String key, ReceivedMessage message) {
        if (key == null) { // otherwise all messages without a key would count as duplicates
            throw new IllegalArgumentException("the message has no deduplication key: " + message);
        }
        return DedupKey.of(key);
    }

    private static final class Batched<T> extends OnceListener<T> implements ProgressListener {
        private final Function<List<ReceivedMessage>, BatchedCall<T>> newCall;
        private final BatchLimit limit;

        private Batched(OnceListener<T> plain, BatchDedupStore<T> store, BatchLimit limit) {
            super(store, plain.key, plain.effect);
            this.newCall = messages -> new BatchedCall<>(store, plain.key, plain.effect, limit, messages);
            this.limit = limit;
        }

        @Override
        public int messagesPerCall() {
            return limit.size();
        }

        @Override
        public ConcurrentListener.Result consume(List<ReceivedMessage> messages) {
            return ConcurrentListener.Result.each(
                    messages,
                    newCall.apply(messages)
                            .applying(
                                    ConcurrentListener.Result.SUCCESS,
                                    ConcurrentListener.Result.LEAVE,
                                    /* endsInTime= */ false));
        }

        @Override
        public long stallMillis() {
            return limit.abortMillis();
        }

        @Override
        public OrderlyListener orderly() {
            return new InOrder();
        }

        private final class InOrder implements OrderlyListener, ProgressListener {
            @Override
            public int messagesPerCall() {
                return limit.size();
            }

            @Override
            public OrderlyListener.Result consume(List<ReceivedMessage> messages) {
                return OrderlyListener.Result.each(
                        messages,
                        newCall.apply(messages)
                                .applying(
                                        OrderlyListener.Result.SUCCESS,
                                        OrderlyListener.Result.LEAVE,
                                        /* endsInTime= */ true));
            }

            @Override
            public long stallMillis() {
                return limit.abortMillis();
            }
        }
    }
}
