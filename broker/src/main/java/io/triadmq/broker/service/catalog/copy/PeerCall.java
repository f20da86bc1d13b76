package io.triadmq.broker.service.catalog.copy;

import io.triadmq.broker.store.catalog.CatalogRecord;
import io.triadmq.broker.store.catalog.Member;
import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.broker.store.catalog.Version;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.protocol.layout.LayoutStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A call from one broker group's leader to another broker group. The simple class name identifies the call on the wire,
 * and the record components travel as JSON, so neither may be renamed.
 *
 * <p>The calls maintain the catalog, the cluster-wide metadata. The broker groups that it lists are "members", and the
 * one that decides its changes is the "owner".
 *
 * @param <R> the type of the answer
 */
public interface PeerCall<R> {

    Class<R> answerType();

    /**
     * Asks for the queues that a topic's keys are hashed over, and for the consumer groups' progress through the
     * messages from before those queues changed. The receiver refuses if its topic of that name has another id.
     */
    record Probe(String topic, long id) implements PeerCall<LayoutStatus> {

        @Override
        public Class<LayoutStatus> answerType() {
            return LayoutStatus.class;
        }
    }

    /** Asks whether the receiver's own settings allow a topic's attributes. It refuses the call if they do not. */
    record CheckAttributes(TopicSettings settings) implements PeerCall<Boolean> {
        @Override
        public Class<Boolean> answerType() {
            return Boolean.class;
        }
    }

    /** Asks whether the receiver's feature level allows lanes. An older release refuses the call. */
    record AllowsLanes() implements PeerCall<Boolean> {
        @Override
        public Class<Boolean> answerType() {
            return Boolean.class;
        }
    }

    /** Asks for the names of the topics whose keys must keep their order. */
    record OrderedTopics() implements PeerCall<String[]> {

        @Override
        public Class<String[]> answerType() {
            return String[].class;
        }
    }

    /**
     * Asks for the hashes of the sharding keys that have pending half messages. When a topic's queues change, the new
     * messages of such a key are held back until its transactions end.
     *
     * @param seal the id of the pause of keyed sends that precedes the change; the receiver first makes sure that it
     *     has paused. With 0, the receiver names only the already held keys that must stay held
     */
    record PendingKeys(String topic, long id, long seal) implements PeerCall<PendingKeys.Found> {

        public record Found(List<Long> keys, boolean hasMessages) {}

        @Override
        public Class<Found> answerType() {
            return Found.class;
        }
    }

    /** Asks what the receiver's trash holds of a deleted topic or consumer group. */
    record Trashed(boolean ofTopic, String name, long id) implements PeerCall<Trashed.Part> {

        /**
         * The receiver's part of the deletion. Both records are null if the receiver has no part.
         *
         * @param topics the topics in which the deleted consumer group had offsets
         */
        public record Part(@Nullable Topic topic, @Nullable GroupSettings group, List<String> topics) {}

        @Override
        public Class<Part> answerType() {
            return Part.class;
        }
    }

    /** Restores a retry or dead-letter topic from the trash. The catalog does not list such topics. */
    record UndeleteLocal(long id, String name) implements PeerCall<Boolean> {

        @Override
        public Class<Boolean> answerType() {
            return Boolean.class;
        }
    }

    /**
     * Allows a broker group that has data and is no member to replace its catalog by this cluster's catalog, and asks
     * for its {@link Inventory}.
     */
    record Invite(String clusterId, boolean wasMember) implements PeerCall<Inventory> {

        @Override
        public Class<Inventory> answerType() {
            return Inventory.class;
        }
    }

    /**
     * Asks the owner to create the topic of a first send.
     *
     * @param settings the topic's settings in the caller's broker group
     * @param queuesElsewhere the most queues that the topic gets in each other member; 0 for none
     */
    record CreateTopic(String group, TopicSettings settings, int queuesElsewhere) implements PeerCall<Version> {

        @Override
        public Class<Version> answerType() {
            return Version.class;
        }
    }

    /**
     * Tells the owner the facts that a member has and the catalog lacks.
     *
     * @param sequence the version of the member's copy. The owner ignores a fact that a later change has overtaken
     * @param member the broker group's current state, addresses and store id
     * @param joining whether the broker group asks to be admitted as a member
     * @param groups the consumer groups that the member has created by itself
     * @param removedGroups the consumer groups that RocketMQ's request has deleted in this member only
     * @param orderedTopics the topics that have had their first keyed send or orderly consumer
     * @param topics the topics that the member created before it had a catalog
     */
    record Report(
            String clusterId,
            String group,
            long sequence,
            Member member,
            boolean joining,
            List<GroupSettings> groups,
            List<String> removedGroups,
            List<CatalogRecord.Subscription> subscriptions,
            List<String> orderedTopics,
            List<TopicSettings> topics)
            implements PeerCall<Version> {

        @Override
        public Class<Version> answerType() {
            return Version.class;
        }
    }
}
