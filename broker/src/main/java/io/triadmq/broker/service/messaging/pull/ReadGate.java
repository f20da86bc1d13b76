package io.triadmq.broker.service.messaging.pull;

import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.TopicFilter;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.QueueId;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one pull or pop from passing over the messages that other members of its consumer group want. Thread-safe.
 *
 * <p>During a rolling deployment, a consumer group can have wider members, whose subscription takes more messages, and
 * narrower ones. A message that only the wider members want is reserved for them. A narrower member must stop there, or
 * it would move the shared offset past that message.
 */
public interface ReadGate {
    /** For a reader whose subscription is compared with no other. */
    ReadGate OPEN = new ReadGate() {};

    /** For the tools, which show what is stored. */
    ReadGate BROWSING = new ReadGate() {
        @Override
        public boolean showsExpired() {
            return true;
        }
    };

    /** Whether the reader gets expired messages too. */
    default boolean showsExpired() {
        return false;
    }

    /** Whether this node must hand the request to the leader. Read the queue's end first, as for {@link OrderBarriers}. Never blocks. */
    default boolean needsLeader() {
        return false;
    }

    /** Whether some messages may be reserved for members with a wider subscription. Read the queue's end first. Never blocks. */
    default boolean restricts() {
        return false;
    }

    /** The offset of the first reserved message from {@code from} on, or else {@code to}. The request must stop there. Reads from disk. */
    default long firstReserved(QueueId queue, long from, long to) throws IOException {
        return to;
    }

    /** Whether the request must leave a leased message to a wider member. Reads from disk. */
    default boolean isReserved(QueueId queue, IndexRow row) throws IOException {
        return false;
    }

    /** The request asks for the messages of a queue from this offset on. Never blocks. */
    default void asksFor(QueueId queue, long offset) {}

    /** Whether {@link #filteredOut} has work to do. Never blocks. */
    default boolean counts() {
        return false;
    }

    /** The request has left out some of the messages from offset {@code from} to before {@code to}. Reads from disk. */
    default void filteredOut(QueueId queue, long from, long to, Selection reader) throws IOException {}

    /** The request has ended the lease of a message that its filter leaves out. Reads from disk. */
    default void dropped(QueueId queue, long offset, Selection reader) throws IOException {}

    /** Makes the gate of each request. Never blocks. */
    interface Source {
        Source OPEN = new Source() {};

        /**
         * @param member null while its heartbeat is unknown
         * @param requested the filter that the request carries, if any
         */
        default ReadGate forPull(
                String group, String topic, @Nullable ConsumerMember member, @Nullable TopicFilter requested) {
            return ReadGate.OPEN;
        }

        default ReadGate forPop(String group, String topic, @Nullable ConsumerMember member, TopicFilter requested) {
            return ReadGate.OPEN;
        }
    }
}
