package io.triadmq.broker.store.catalog;

import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.protocol.message.SystemTopic;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;

/**
 * One record of the catalog, the cluster's metadata. One broker group, the owner, decides the shared records, and every
 * other broker group (member) copies them. {@link CatalogCodec} stores a record as JSON, so the names of the records
 * and of their components are part of the format.
 */
public sealed interface CatalogRecord
        permits Cluster,
                Topic,
                LocalRecord,
                CatalogRecord.ConsumerGroup,
                CatalogRecord.Subscription,
                CatalogRecord.Deletion,
                CatalogRecord.OrderEntry,
                CatalogRecord.TopicBan,
                CatalogRecord.Rule {

    /** The upper bound of topic and deletion ids. The bound keeps ids short enough for an operator to type. */
    long ID_LIMIT = 1L << 40;

    /** The record's key, which is unique in the catalog. */
    String key();

    /**
     * Derives an id from a name, for a topic or consumer group that existed before the catalog had an owner. A consumer
     * group's retry and dead-letter topics get the consumer group's id.
     */
    static long derivedId(String name) {
        String subject = SystemTopic.isRetry(name) || SystemTopic.isDeadLetter(name)
                ? name.substring(name.indexOf('%', 1) + 1)
                : name;
        return 1
                + Math.floorMod(
                        UUID.nameUUIDFromBytes(subject.getBytes(StandardCharsets.UTF_8))
                                .getLeastSignificantBits(),
                        ID_LIMIT - 1);
    }

    /**
     * A consumer group's settings.
     *
     * @param changed the sequence number of the change that wrote the settings
     * @param removedIn the members that have deleted the consumer group by RocketMQ's request, which affects only one
     *     broker group
     * @param restores the id of the deletion that an undelete has reversed; otherwise 0
     */
    record ConsumerGroup(GroupSettings settings, long changed, List<String> removedIn, long restores)
            implements CatalogRecord {

        public static final String PREFIX = "group/";

        @Override
        public String key() {
            return PREFIX + settings.name();
        }
    }

    /**
     * Says that a consumer group reads a topic.
     *
     * @param epoch the epoch of the topic's layout when the consumer group began; {@link #FROM_THE_START} if the
     *     consumer group must get every message
     */
    record Subscription(String topic, String group, long epoch) implements CatalogRecord {

        public static final String PREFIX = "subscription/";
        public static final long FROM_THE_START = -1;

        /** With an empty consumer group, the prefix of all the topic's subscriptions. */
        public static String keyOf(String topic, String group) {
            return PREFIX + topic + "/" + group;
        }

        @Override
        public String key() {
            return keyOf(topic, group);
        }
    }

    /**
     * The last deletion of a topic or consumer group of this name. The record also makes members delete data that the
     * catalog does not list, such as a retry topic.
     *
     * @param id the id under which the trash lists the deletion
     * @param sequence the sequence number of the change that made the deletion
     * @param offsetsDeleted the sequence number of the last deletion that included the consumer group's offsets;
     *     otherwise 0
     */
    record Deletion(boolean ofTopic, String name, long id, long sequence, long offsetsDeleted)
            implements CatalogRecord {

        public static final String PREFIX = "deleted/";

        public static String keyOf(boolean ofTopic, String name) {
            return PREFIX + (ofTopic ? Topic.PREFIX : ConsumerGroup.PREFIX) + name;
        }

        @Override
        public String key() {
            return keyOf(ofTopic, name);
        }
    }

    /** A topic's entry in ORDER_TOPIC_CONFIG. It may exist before the topic does. */
    record OrderEntry(String topic, String text) implements CatalogRecord {

        public static final String PREFIX = "order/";

        @Override
        public String key() {
            return PREFIX + topic;
        }
    }

    /** A topic without write permission in the routes. */
    record TopicBan(String topic) implements CatalogRecord {

        public static final String PREFIX = "ban/";

        @Override
        public String key() {
            return PREFIX + topic;
        }
    }

    /**
     * A user, an ACL, a quota, a consumer group's POP mode or a lane's name. A broker group stores a rule in its replicated setting of
     * the same name, and not among the catalog's rows. Each broker group encrypts users there with its own cluster key.
     */
    record Rule(String key, String text) implements CatalogRecord {

        public static final String USER = "user/";
        /** Reserves the name of a lane's consumer group, also after its deletion. */
        public static final String LANE_NAME = "lane-name/";

        /** Records that a parent has declared a lane. Unlike {@link #LANE_NAME}, it stays when the consumer group's name is used again. */
        public static final String LANE_DECLARED = "lane-declared/";

        public static final List<String> PREFIXES =
                List.of(USER, "acl/", "quota/", "request-mode:", LANE_NAME, LANE_DECLARED);

        public static boolean isKey(String key) {
            return PREFIXES.stream().anyMatch(key::startsWith);
        }

        /** Leaves out the text, which may hold a password. */
        @Override
        public String toString() {
            return key;
        }
    }
}
