package io.triadmq.broker.service.messaging.produce;

import io.triadmq.broker.config.TransactionConfig;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.model.HalfMessage;
import io.triadmq.broker.store.model.OrderKey;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.state.CommitOrder;
import io.triadmq.broker.store.state.HalfMessages;
import io.triadmq.protocol.budget.Budget;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.NameRules;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SysFlag;
import io.triadmq.protocol.message.SystemTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes and validates the sends of half messages (transactional messages), and derives their check time and order
 * keys. Also limits the open transactions and the messages that wait behind them, so that one producer group cannot
 * crowd out the others. Thread-safe.
 *
 * <p>Beyond RocketMQ's transactions, TriadMQ's client sends managed ones, which are tied to a database transaction.
 * Their messages can keep order: a later message with the same order key (derived from the sharding key) waits until
 * the earlier one is resolved.
 *
 * <p>A half message of RocketMQ's clients keeps its delivery time, which RocketMQ ignores. Client 4.9.8 removes a delay
 * level before it sends such a message, so an application sets {@code TIMER_DELIVER_MS} there. Client 5.5 refuses a
 * delay level and the timer properties itself.
 *
 * <p>An open transaction of these clients delays no other message. The send result of a half or delayed message has the
 * position in the CommitLog as its queue offset, because the message is not in its queue yet.
 */
public final class HalfSends {
    /** Caps the delay that a producer may request before the first transaction check. */
    private static final long MAX_IMMUNITY_SECONDS = TimeUnit.DAYS.toSeconds(7);

    /** Each ordered half message takes about 200 bytes of heap until it is in its queue. They get at most a quarter of the heap. */
    private final Budget budget =
            new Budget("half-message", Math.min(400_000, Environment.current().maxHeapBytes() / 4 / 200));

    private final TransactionConfig config;

    private final HalfMessages halves;

    public HalfSends(TransactionConfig config, HalfMessages halves) {
        this.halves = halves;
        this.config = config;
    }

    /** As of the last call of {@link #measure}. */
    public Budget budget() {
        return budget;
    }

    public void measure() {
        budget.set(halves.order().size());
    }

    private long maxPerKey() {
        return budget.limit() / 4;
    }

    /** Describes the half messages of a {@linkplain SendHeader#managed managed} send, which must all be of one kind. */
    SendRequest.Half ofManaged(SendHeader header, QueueId queue, List<SendProperties> messages) {
        boolean delayed = header.kind() == SendHeader.Kind.DELAYED_HALF;
        SendRequest.Half first = messages.isEmpty() ? null : of(header, messages.get(0));
        if (first == null) {
            throw new RefusedException(Cause.ILLEGAL_MESSAGE, "this request is only for transactional messages");
        }
        boolean untilResolved = has(messages.get(0), PropertyName.CHECK_UNTIL_RESOLVED);
        List<Long> orderKeys = new ArrayList<>();
        for (SendProperties message : messages) {
            if (!first.equals(of(header, message))
                    || untilResolved != has(message, PropertyName.CHECK_UNTIL_RESOLVED)) {
                throw new RefusedException(
                        Cause.ILLEGAL_MESSAGE,
                        "the half messages of a batch must have the same producer group and checks");
            }
            boolean ordered =
                    !delayed && header.kind() != SendHeader.Kind.NAMED && has(message, PropertyName.COMMIT_ORDER);
            if (untilResolved) {
                orderKeys.add(ordered ? orderKey(queue, message, first) : HalfMessage.UNORDERED);
            } else if (ordered) {
                throw new RefusedException(
                        Cause.ILLEGAL_MESSAGE,
                        PropertyName.COMMIT_ORDER + " needs " + PropertyName.CHECK_UNTIL_RESOLVED);
            }
        }
        return new SendRequest.Half(first.producerGroup(), first.firstCheckMillis(), orderKeys);
    }

    /**
     * Orders a named message (a delayed message that can be replaced or cancelled by its name) behind the open
     * transactions for that name.
     *
     * @param half null for a send without a transaction
     * @return the half message, which is now checked until it is resolved; null if {@code half} is
     */
    SendRequest.@Nullable Half orderedByName(QueueId queue, String name, SendRequest.@Nullable Half half) {
        int ofName = halves.order().sizeOfName(queue.topicId(), name);
        if (half == null) {
            if (ofName > 0) {
                requireRoom(ofName, budget.limit() - maxPerKey());
            }
            return null;
        }
        requireRoom(ofName, maxInAll(half));
        return new SendRequest.Half(half.producerGroup(), half.firstCheckMillis(), List.of(OrderKey.ofName(name)));
    }

    private static boolean has(SendProperties message, String mark) {
        return Boolean.parseBoolean(MessageProperties.get(message.text, mark));
    }

    private long orderKey(QueueId queue, SendProperties message, SendRequest.Half half) {
        long key = OrderKey.of(message.text);
        if (key != HalfMessage.UNORDERED) {
            requireRoom(halves.order().sizeOf(queue, key), maxInAll(half));
        }
        return key;
    }

    /** The last quarter of the budget is kept for the producer groups that hold less than a quarter. */
    private long maxInAll(SendRequest.Half half) {
        boolean holdsMany = halves.order().sizeOfProducerGroup(half.producerGroup()) >= maxPerKey();
        return holdsMany ? budget.limit() - maxPerKey() : budget.limit();
    }

    /** Undecided messages never age out, so a producer group that never answers would otherwise fill the disk. */
    private void requireAnswers(String producerGroup) {
        int undecided = halves.countUndecided(producerGroup);
        if (undecided >= maxPerKey()) {
            throw new RefusedException(
                    Cause.ILLEGAL_OPERATION,
                    "producer group " + producerGroup + " has " + undecided + " transactions that are still open after "
                            + HalfMessage.UNDECIDED_CHECKS
                            + " checks; let its check commit or roll them back, or see triad transaction list");
        }
    }

    /**
     * Whether the messages of a send without a transaction wait behind the pending half messages of their keys.
     *
     * @throws RefusedException if one would have to wait, and too many do
     */
    boolean keepsKeyOrder(SendHeader header, QueueId queue, List<SendProperties> messages) {
        if (header.kind() != SendHeader.Kind.KEY_ORDER) {
            return false;
        }
        CommitOrder order = halves.order();
        if (order.size() >= maxPerKey()) {
            for (SendProperties message : messages) {
                int ofKey = order.sizeOf(queue, OrderKey.of(message.text));
                if (ofKey > 0) {
                    // Waiting sends leave room for the transactions of other keys.
                    requireRoom(ofKey, budget.limit() - maxPerKey());
                }
            }
        }
        return true;
    }

    private void requireRoom(int ofKey, long maxInAll) {
        long maxPerKey = maxPerKey();
        if (halves.order().size() >= maxInAll || ofKey >= maxPerKey) {
            budget.refuse();
            // Final, because a producer's retries would also delay the other keys of this queue.
            throw new RefusedException(
                    Cause.ILLEGAL_OPERATION,
                    "too many messages wait behind open transactions (at most " + maxPerKey + " per key and " + maxInAll
                            + " in all); see triad transaction list");
        }
    }

    /** Returns the transaction data of a send, or null if it is not a half message. */
    SendRequest.@Nullable Half of(SendHeader header, SendProperties properties) {
        // A message that a consumer sends to its retry topic may still carry its original transaction marks.
        if (!isMarked(header, properties) || SystemTopic.isRetry(header.topic())) {
            return null;
        }
        String group = properties.producerGroup == null ? header.producerGroup() : properties.producerGroup;
        String problem = NameRules.oldGroupProblem(group);
        if (problem != null) {
            throw new RefusedException(Cause.ILLEGAL_MESSAGE, problem);
        }
        requireAnswers(group);
        long immunity = properties.checkImmunitySeconds;
        long firstCheck = immunity < 0
                ? config.timeout().toMillis()
                : TimeUnit.SECONDS.toMillis(Math.min(immunity, MAX_IMMUNITY_SECONDS));
        return new SendRequest.Half(group, firstCheck);
    }

    static boolean isMarked(SendHeader header, SendProperties properties) {
        return (properties.transactional || SysFlag.transaction(header.sysFlag()) == SysFlag.TRANSACTION_PREPARED)
                && !isForwarded(header.producerGroup(), properties.producerGroup);
    }

    /**
     * Whether the marks are those of another producer group's transaction. A committed message keeps them, and a plain
     * producer sends them on; a transactional producer always writes its own group. Nobody would end such a transaction.
     * A namespace in front of only one name is ignored: a half message must never be taken for a plain one.
     *
     * @param named the group in the message's properties
     */
    static boolean isForwarded(String sender, @Nullable String named) {
        return named != null && !named.equals(sender) && !named.endsWith("%" + sender) && !sender.endsWith("%" + named);
    }

    /** Returns the properties to store. Adds the producer group and transaction id, which a transaction check needs. */
    static String text(String given, SendProperties properties, SendRequest.Half half) {
        String text = given;
        if (properties.producerGroup == null) {
            text = MessageProperties.append(text, PropertyName.PRODUCER_GROUP, half.producerGroup());
        }
        if (properties.uniqKey != null) {
            text = MessageProperties.append(text, PropertyName.TRANSACTION_ID, properties.uniqKey);
        }
        return text;
    }
}
