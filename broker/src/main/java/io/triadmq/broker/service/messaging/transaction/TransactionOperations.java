package io.triadmq.broker.service.messaging.transaction;

import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.store.entry.ProducerCommand;
import io.triadmq.broker.store.model.HalfMessage;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.HalfMessages;
import io.triadmq.broker.store.state.MessageLookup;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.OffsetMessageId;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.transaction.PendingMessage;
import io.triadmq.protocol.transaction.Resolutions;
import io.triadmq.protocol.transaction.SendOffset;
import io.triadmq.protocol.transaction.TransactionFilter;
import io.triadmq.protocol.transaction.TransactionPage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lists and resolves half messages for operators, and tells producers the offsets of their waiting sends. Runs on the
 * leader. Thread-safe; reads from disk.
 *
 * <p>A waiting send is a plain message that is held behind an open transaction with the same sharding key. A parked
 * half message has run out of transaction checks; an operator commits it, rolls it back, or restarts its checks.
 */
public final class TransactionOperations {
    /** One page holds a pool thread for at most this many rows, or this many bytes of records. */
    private static final int PAGE_ROWS = 1_000;

    private static final long PAGE_BYTES = 16 << 20;

    public enum Action {
        COMMIT,
        ROLLBACK,
        RECHECK
    }

    private record Names(String transactionId, String messageId, String topic) {}

    private final HalfMessages halves;
    private final TopicTable topics;
    private final ConsumeQueueIndex index;
    private final MessageLookup messages;
    private final CommandProposer proposer;
    private final CheckService checks;
    private final String brokerGroup;

    public TransactionOperations(
            TopicTable topics,
            ConsumeQueueIndex index,
            HalfMessages halves,
            MessageLookup messages,
            CommandProposer proposer,
            CheckService checks,
            String brokerGroup) {
        this.halves = halves;
        this.topics = topics;
        this.index = index;
        this.messages = messages;
        this.proposer = proposer;
        this.checks = checks;
        this.brokerGroup = brokerGroup;
    }

    /**
     * @param maxRows the page ends after this many pending messages, whether they match or not
     * @param visible whether the page may have the messages of a topic
     */
    public TransactionPage list(TransactionFilter filter, long fromPosition, int maxRows, Predicate<String> visible)
            throws IOException {
        int pageRows = Math.clamp(maxRows, 1, PAGE_ROWS);
        TreeMap<Long, HalfMessage> rows = new TreeMap<>();
        halves.unresolved(fromPosition, pageRows + 1).forEach(half -> rows.put(half.position(), half));
        halves.parked(fromPosition, pageRows + 1).forEach(half -> rows.put(half.position(), half));
        List<PendingMessage> found = new ArrayList<>();
        Map<Long, Names> read = new HashMap<>();
        int seen = 0;
        long bytes = 0;
        for (HalfMessage half : rows.values()) {
            if (seen++ == pageRows || bytes >= PAGE_BYTES) {
                return new TransactionPage(found, half.position());
            }
            if (!topics.isDeleted(half.queue().topicId())
                    && matches(filter.producerGroup(), half.producerGroup())
                    && matches(filter.state(), stateOf(half))) {
                bytes += half.size();
                Names names = namesOf(half, read);
                if (matches(filter.topic(), names.topic())
                        && visible.test(names.topic())
                        && (matches(filter.id(), names.transactionId()) || matches(filter.id(), names.messageId()))) {
                    found.add(describe(half, names, read));
                }
            }
        }
        return new TransactionPage(found, -1);
    }

    private static boolean matches(@Nullable String wanted, String value) {
        return wanted == null || wanted.equals(value);
    }

    private static String stateOf(HalfMessage half) {
        return switch (half.state()) {
            case OPEN, REOPENED -> PendingMessage.OPEN;
            case WAITING -> PendingMessage.WAITING;
            case PARKED -> PendingMessage.PARKED;
        };
    }

    private PendingMessage describe(HalfMessage half, Names names, Map<Long, Names> read) throws IOException {
        long first = halves.order().firstOfKey(half);
        HalfMessage earlier = first == half.position() ? null : halves.at(first);
        return new PendingMessage(
                names.transactionId(),
                names.messageId(),
                brokerGroup,
                half.position(),
                names.topic(),
                half.queue().number(),
                half.producerGroup(),
                stateOf(half),
                half.storeTime(),
                half.checks(),
                half.untilResolved(),
                earlier == null ? null : namesOf(earlier, read).transactionId());
    }

    /** @param read the results so far; many messages may wait for the same one */
    private Names namesOf(HalfMessage half, Map<Long, Names> read) throws IOException {
        Names names = read.get(half.position());
        if (names == null) {
            names = readNames(half, messages);
            read.put(half.position(), names);
        }
        return names;
    }

    static String transactionIdOf(HalfMessage half, MessageLookup messages) throws IOException {
        return readNames(half, messages).transactionId();
    }

    private static Names readNames(HalfMessage half, MessageLookup messages) throws IOException {
        byte[] record = messages.readHalf(half);
        if (record == null) {
            throw new IOException("the half message at position " + half.position() + " cannot be read");
        }
        String properties = MessageRecord.properties(record, 0);
        String id = Objects.requireNonNullElseGet(
                MessageProperties.get(properties, PropertyName.UNIQ_KEY),
                () -> OffsetMessageId.format(MessageRecord.storeHost(record, 0), half.position()));
        // Any other message has the property only because an application forwarded it.
        String shared = half.untilResolved() && !half.isPlainSend()
                ? MessageProperties.get(properties, PropertyName.SHARED_TRANSACTION_ID)
                : null;
        return new Names(shared == null ? id : shared, id, MessageRecord.topic(record, 0));
    }

    /**
     * Reports the first resolution if the message is resolved already.
     *
     * @param messageId must match, because a restored broker group reuses positions; null if the position alone counts
     */
    public void resolve(
            long position, @Nullable String messageId, Action action, Consumer<Outcome<TransactionResult>> done)
            throws IOException {
        HalfMessage half = halves.at(position);
        boolean known = half == null
                ? halves.isResolved(position)
                : matches(messageId, readNames(half, messages).messageId());
        if (!known) {
            done.accept(Outcome.refused(
                    Cause.ILLEGAL_OPERATION, "no such transactional message is pending at position " + position));
        } else if (action != Action.RECHECK) {
            proposer.propose(
                    new ProducerCommand.ResolveHalf(
                            position, action == Action.COMMIT, half == null ? "" : half.producerGroup()),
                    outcome -> done.accept(outcome.map(TransactionService::resultOf)));
        } else {
            proposer.propose(new ProducerCommand.RecheckHalf(position), outcome -> {
                if (half != null) {
                    checks.reopened(half);
                }
                done.accept(outcome.map(TransactionService::resultOf));
            });
        }
    }

    /**
     * As {@link #resolve} for several messages, whose commands enter the log in order. Proposes nothing after the first failure, so that
     * a retry does not commit a message after its successors. When all have ended, reports success, or else an unknown outcome, or else
     * the first refusal. A message that has the other resolution is a failure.
     *
     * <p>The sequencer refuses at once. A failure that arrives only with a log entry's outcome cannot stop the commands that are proposed
     * by then. Apply keeps the order within a sharding key in any case.
     */
    public void resolveAll(List<Resolutions.Item> items, Action action, Consumer<Outcome<?>> done) {
        if (items.size() > Resolutions.MAX_MESSAGES) {
            throw new IllegalArgumentException(
                    "expected at most " + Resolutions.MAX_MESSAGES + " messages, got " + items.size());
        }
        CompletableFuture<Outcome<?>> all = CompletableFuture.completedFuture(Outcome.done(items.size()));
        for (Resolutions.Item item : items) {
            CompletableFuture<Outcome<?>> one = resolveOneOfMany(item, action);
            all = all.thenCombine(one, Outcome::ofBoth);
            if (one.isDone() && !(one.resultNow() instanceof Outcome.Done<?>)) {
                break;
            }
        }
        var _ = all.thenAccept(done);
    }

    /** A failed read becomes an outcome, because the commands of earlier messages may be in flight. */
    private CompletableFuture<Outcome<?>> resolveOneOfMany(Resolutions.Item item, Action action) {
        CompletableFuture<Outcome<?>> ended = new CompletableFuture<>();
        try {
            resolve(
                    item.position(),
                    item.msgId(),
                    action,
                    outcome -> ended.complete(outcome.then(result -> asWanted(result, action, item))));
        } catch (IOException e) {
            ended.complete(Outcome.refused(Cause.READ_FAILED, String.valueOf(e.getMessage())));
        }
        return ended;
    }

    private static Outcome<TransactionResult> asWanted(TransactionResult result, Action action, Resolutions.Item item) {
        boolean isOther = action != Action.RECHECK
                && result instanceof TransactionResult.Resolved first
                && first.committed() != (action == Action.COMMIT);
        return isOther
                ? Outcome.refused(Cause.ILLEGAL_OPERATION, "message " + item.msgId() + " has the other resolution")
                : Outcome.done(result);
    }

    /**
     * Returns the queue offset of a waiting send, or else {@link SendOffset#STILL_WAITING} or {@link SendOffset#NONE}.
     */
    public long offsetOfSend(String topicName, int queueNumber, long position) {
        TopicSettings topic = topics.get(topicName);
        if (topic == null || queueNumber < 0 || position < 0) {
            return SendOffset.NONE;
        }
        if (halves.unresolvedAt(position) != null) {
            return SendOffset.STILL_WAITING;
        }
        long offset = halves.queueOffsetOf(position);
        if (offset < 0) {
            return SendOffset.NONE;
        }
        // If the topic's queues have changed, the message may be in another queue. The index shows a row a moment after
        // its resolution.
        IndexRow row = index.get(new QueueId(topic.id(), queueNumber), offset);
        if (row == null) {
            return SendOffset.STILL_WAITING;
        }
        return row.position() == position ? offset : SendOffset.NONE;
    }

    /** Rechecks a message by its own position, or by the one that it has in the topic of parked messages. Refuses a resolved one. */
    public void resume(long position, Consumer<Outcome<TransactionResult>> done) throws IOException {
        MessageLookup.Found shown = messages.find(position);
        resolve(
                shown == null ? position : shown.row().position(),
                null,
                Action.RECHECK,
                outcome -> done.accept(outcome.then(result -> result instanceof TransactionResult.Resolved first
                        ? Outcome.refused(
                                Cause.ILLEGAL_OPERATION,
                                "the transaction was " + (first.committed() ? "committed" : "rolled back") + " before")
                        : outcome)));
    }
}
