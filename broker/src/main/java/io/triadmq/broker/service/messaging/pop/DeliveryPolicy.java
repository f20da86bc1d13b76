package io.triadmq.broker.service.messaging.pop;

import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.Lease;

/**
 * Says in which order a POP or gRPC consumer gets a topic's messages, and how often a failed message comes again.
 *
 * @param retryLimit the retries before a message becomes a dead letter
 * @param orderedRetryLimit the same for a message that holds back the later ones of its key
 */
public record DeliveryPolicy(Asked asked, Order order, int retryLimit, int orderedRetryLimit) {
    public static final int NO_LIMIT = Integer.MAX_VALUE;

    /** The order that the consumer itself expects. */
    public enum Asked {
        NOTHING,

        /** A gRPC consumer cannot ask for order. In its protocol, a producer asks for order by setting a message group. */
        MESSAGE_GROUPS,

        /** The consumer has asked for order, and so works through a batch in sequence. */
        SEQUENCE;

        public static Asked of(boolean sequential, boolean grpc) {
            if (sequential) {
                return SEQUENCE;
            }
            return grpc ? MESSAGE_GROUPS : NOTHING;
        }
    }

    /** What a topic says about the order of its messages. */
    enum TopicKind {
        PLAIN,

        /** It is no FIFO topic, but has had a send with a sharding key. */
        KEYED,

        FIFO
    }

    public enum Order {
        NONE,

        /** An unacknowledged batch holds back the rest of its queue. The consumer works through a batch in sequence. */
        QUEUE,

        /** Only the oldest unfinished message of each key is delivered, so the consumer may work in parallel. */
        KEY,

        /** As {@link #KEY}, but a message without a key neither waits nor holds back another one. */
        KEYED_MESSAGES
    }

    /**
     * A FIFO topic or an orderly consumer group is enough for order, and so is a message group for a gRPC consumer. A consumer that
     * has not asked for order may run a batch in parallel, so it gets order per key. A dead letter lets its key go on without it,
     * so only a user may limit ordered retries.
     */
    static DeliveryPolicy of(GroupSettings group, TopicKind topic, Asked asked) {
        DeliveryPolicy literal = literal(group, asked);
        Order order = literal.order() == Order.NONE ? impliedOrder(group, topic, asked) : literal.order();
        int orderedLimit = order == Order.NONE || group.hasRetryLimit() ? literal.retryLimit() : NO_LIMIT;
        return new DeliveryPolicy(
                asked, order, order == Order.KEYED_MESSAGES ? literal.retryLimit() : orderedLimit, orderedLimit);
    }

    private static Order impliedOrder(GroupSettings group, TopicKind topic, Asked asked) {
        if (group.consumeMessageOrderly()) {
            return Order.KEY;
        }
        if (group.declinesOrder()) {
            return Order.NONE;
        }
        return switch (topic) {
            case FIFO -> Order.KEY;
            case KEYED -> asked == Asked.MESSAGE_GROUPS ? Order.KEYED_MESSAGES : Order.NONE;
            case PLAIN -> Order.NONE;
        };
    }

    /** The policy that the settings and the request state, without the defaults that order implies. */
    static DeliveryPolicy literal(GroupSettings group, Asked asked) {
        Order requested = asked == Asked.SEQUENCE ? Order.QUEUE : Order.NONE;
        int limit = Math.max(0, group.retryMaxTimes());
        return new DeliveryPolicy(asked, group.ordersPerKey() ? Order.KEY : requested, limit, limit);
    }

    public boolean isOrdered() {
        return order != Order.NONE;
    }

    boolean isByKey() {
        return order == Order.KEY || order == Order.KEYED_MESSAGES;
    }

    int retryLimitOf(Lease lease) {
        return lease.holdsBackOthers() ? orderedRetryLimit : retryLimit;
    }
}
