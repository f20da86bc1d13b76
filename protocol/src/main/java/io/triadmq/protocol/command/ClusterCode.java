package io.triadmq.protocol.command;

/** TriadMQ's requests about the catalog and the layouts of topics. They share the number range of {@link TriadCode}. */
public final class ClusterCode {

    /**
     * From a follower: the leader answers when it has caught up with the other broker groups. With the field {@code ownerMillis}, it
     * tries for that long to reach the catalog's owner, and fails if it cannot.
     */
    public static final int AWAIT_CATALOG = 21111;

    /** As UPDATE_AND_CREATE_TOPIC, for the broker group in the field {@code brokerName}, which may be down. */
    public static final int PLACE_TOPIC = 21112;

    /** Deletes the topic in the field {@code topic} in all broker groups of the cluster. */
    public static final int DELETE_CLUSTER_TOPIC = 21113;

    /** As DELETE_SUBSCRIPTIONGROUP, but {@code cleanOffset} holds for all broker groups of the cluster. */
    public static final int DELETE_CLUSTER_GROUP = 21114;

    /** Removes the catalog's record that {@code group} reads {@code topic}. Follows DROP_SUBSCRIPTION in every broker group. */
    public static final int FORGET_SUBSCRIPTION = 21269;

    /**
     * Deletes up to 100 consumer groups with their offsets and retry topics, in shared log entries. Body: {@code GroupDeletions}. The owner
     * stops at the first that it refuses. A DELETE_CLUSTER_GROUP with the same {@code requestId} counts as a retry.
     */
    public static final int DELETE_CLUSTER_GROUPS = 21440;

    /** Up to 50 FORGET_SUBSCRIPTION, which share a log entry. Body: {@code DroppedTopics}. */
    public static final int FORGET_SUBSCRIPTIONS = 21441;

    /**
     * Creates up to 50 users as AUTH_CREATE_USER does, and stores their rules. Body: {@code AccountList}. Nothing changes if one is
     * refused.
     */
    public static final int PUT_ACCOUNTS = 21442;

    /** Asks for {@code CatalogTopics}: the one in the field {@code topic}, or a page of those after the field {@code after}. */
    public static final int GET_CATALOG_TOPICS = 21115;

    /** Asks for a {@code CatalogStatus}. */
    public static final int CATALOG_STATUS = 21116;

    /** Makes this broker group's copy of the entry in the field {@code key} the cluster's. */
    public static final int ADOPT_CATALOG_ENTRY = 21117;

    /**
     * Removes the stopped broker group in the field {@code brokerName} from the members of the catalog. If the catalog has no running
     * owner, the receiver becomes the owner once all other members have agreed or are forgotten too. Until then the answer has the field
     * {@code awaited}.
     */
    public static final int FORGET_CATALOG_MEMBER = 21118;

    /**
     * Tool to leader: moves the keys of a {@code topic} to another {@code layout}, in key order. Producers that name no layout are
     * refused for {@code pauseMillis}. With {@code drain}, a broker group that loses all keys remembers its number of queues. Asking
     * again is safe.
     */
    public static final int CHANGE_LAYOUT = 21120;

    /** Field {@code topic}. Answer: {@code LayoutStatus}. */
    public static final int GET_LAYOUT = 21121;

    /** Answer: a {@code TopicList} of the broker group's topics whose key order matters. */
    public static final int LIST_ORDERED_TOPICS = 21122;

    /** Lets a consumer {@code group} pass the current barriers of a {@code topic} in this broker group. */
    public static final int RELEASE_BARRIERS = 21124;

    /**
     * Asks for the {@code TrashParts} of one broker group: all, or those of a {@code kind} and {@code name}. The field {@code as} asks
     * where that name is in use.
     */
    public static final int LIST_TRASH = 21150;

    /**
     * Brings back the deletion {@code id} of a {@code kind} and {@code name} in all broker groups, under the name {@code as}. With
     * {@code force}, parts may be missing. With {@code dryRun}, the owner only checks.
     */
    public static final int UNDELETE = 21151;

    /** Destroys this broker group's part of the deletion {@code id} of a {@code kind} and {@code name}. */
    public static final int PURGE_TRASH = 21153;

    /** Between broker groups: copies the catalog, and carries the calls to and from its owner. Both bodies are encrypted. */
    public static final int CATALOG_CALL = 21160;

    /**
     * Creates or changes a topic in several broker groups at once. Body: {@code TopicUpdate}. Field {@code topic}. With the field
     * {@code ifAbsent=true}, an existing topic stays as it is.
     */
    public static final int CHANGE_TOPIC = 21161;

    /**
     * Up to 100 CHANGE_TOPIC, which share log entries. Body: {@code TopicUpdates}. The owner makes the changes in order, and stops at the
     * first that it refuses.
     */
    public static final int CHANGE_TOPICS = 21167;

    /** Makes the broker group {@code brokerName}, which has a node at {@code address}, a member. The remark says what became of its topics. */
    public static final int ADD_MEMBER = 21162;

    /** Makes the receiver the catalog's owner. With {@code force}, the present owner need not hand over, but all members must agree. */
    public static final int MOVE_OWNER = 21163;

    /** From a broker to a NameServer. Body: {@code RouteRules}. */
    public static final int ROUTE_RULES = 21164;

    /** From a broker that may not claim yet to a NameServer. The answer has the field of {@code MachineClock}. */
    public static final int CLOCKS = 21215;

    /** From a NameServer to a leader: gives the {@code ClusterSetting.Kind} {@code kind} of {@code name} a {@code value}, or none. */
    public static final int CHANGE_ROUTE_RULE = 21165;

    /** Lets the receiver, a restored copy, register at any NameServer. */
    public static final int PROMOTE_COPY = 21166;

    private ClusterCode() {}

    /** Header fields of {@link #GET_LAYOUT}. */
    public static final class LayoutField {
        /**
         * If it is {@code true} in the request, the answer has it too, and lists the pull consumer groups that have never
         * committed progress in the topic, separated by commas. Older brokers omit it.
         */
        public static final String UNCOMMITTED_READERS = "uncommittedReaders";

        private LayoutField() {}
    }
}
