package io.triadmq.broker.oldformat.store;

import java.util.List;

/**
 * Builds and parses the keys of the merged catalog. The key of a user, an ACL, a quota or a request mode is the name of
 * its setting.
 *
 * <p>The merged catalog is the older way to share topics, consumer groups and users: each broker group changes its own
 * copy, and the leaders merge their copies.
 */
public final class CatalogKeys {
    public static final int BUCKETS = 1024;

    /** Its value is a counter. Brokers drop the expirable tombstones up to it. */
    public static final String HORIZON = "horizon";

    /** What a key is about. Brokers store and pass on keys of kinds that they do not know. */
    public enum Kind {
        /** {@code member/BROKER_GROUP} */
        MEMBER("member/"),
        /** {@code topic/TOPIC/BROKER_GROUP} */
        TOPIC("topic/"),

        /** {@code subscription/TOPIC/CONSUMER_GROUP/BROKER_GROUP} */
        SUBSCRIPTION("subscription/"),
        GROUP("group/"),
        /** {@code group-removal/CONSUMER_GROUP/BROKER_GROUP}: that broker group alone has deleted the consumer group. */
        GROUP_REMOVAL("group-removal/"),
        REQUEST_MODE("request-mode:"),
        USER("user/"),
        ACL("acl/"),
        QUOTA("quota/"),
        OTHER("");

        private static final List<Kind> ALL = List.of(values());

        private final String prefix;

        Kind(String prefix) {
            this.prefix = prefix;
        }

        public static Kind of(String key) {
            return ALL.stream()
                    .filter(kind -> key.startsWith(kind.prefix))
                    .findFirst()
                    .orElseThrow();
        }

        public String key(String... parts) {
            return prefix + String.join("/", parts);
        }

        /** The key without its prefix. */
        public String nameIn(String key) {
            return key.substring(prefix.length());
        }

        public boolean isSetting() {
            return this == REQUEST_MODE || this == QUOTA || grantsAccess();
        }

        public boolean grantsAccess() {
            return this == USER || this == ACL;
        }
    }

    private CatalogKeys() {}

    /** The topic in a key of a topic or a subscription. */
    public static String topicOf(String key) {
        int from = key.indexOf('/') + 1;
        int to = key.indexOf('/', from);
        return key.substring(from, to < 0 ? key.length() : to);
    }

    /** The consumer group in a key of a subscription. */
    public static String consumerGroupOf(String key) {
        return key.split("/", 4)[2];
    }

    /** The broker group in a key of a topic or a subscription. */
    public static String brokerGroupOf(String key) {
        int parts = Kind.of(key) == Kind.TOPIC ? 3 : 4;
        return key.split("/", parts)[parts - 1];
    }

    /**
     * The members have a bucket of their own. All keys of a topic share a bucket, and so do a user and its ACL.
     */
    public static int bucketOf(String key) {
        Kind kind = Kind.of(key);
        if (kind == Kind.MEMBER || key.equals(HORIZON)) {
            return 0;
        }
        String subject = kind.grantsAccess() ? kind.nameIn(key).replace("User:", "") : topicOf(key);
        return 1 + Math.floorMod(subject.hashCode(), BUCKETS - 1);
    }
}
