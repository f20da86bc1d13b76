package io.triadmq.ops.console.overview;

import io.triadmq.ops.console.web.Links;
import io.triadmq.protocol.condition.ConditionKind;

/**
 * Leads from a problem of the cluster to the console's page that solves it. A problem that needs a shell, such as a wrong
 * clock, leads to the nodes of its broker group.
 *
 * @param label the key of the button's text
 */
record RemedyLink(String link, String label) {
    /**
     * @param subject as the node reports it; empty if the user may not see names, and the link then leads to a list
     * @param brokerGroup empty for a problem of the whole cluster
     */
    static RemedyLink of(String kind, String subject, String brokerGroup) {
        return ConditionKind.find(kind)
                .map(known -> of(known, subject, brokerGroup))
                .orElseGet(() -> nodes(brokerGroup));
    }

    private static RemedyLink of(ConditionKind kind, String subject, String brokerGroup) {
        // A subject joins names with slashes, which no topic or consumer group contains.
        String first = subject.split("/", -1)[0];
        return switch (kind) {
            case LISTENER_STALLED,
                    CONSUMER_FAILING,
                    CONSUMER_STUCK,
                    CONSUMER_CRASH_LOOP,
                    CONSUMER_MAY_SKIP,
                    CONSUMPTION_DISABLED,
                    BROADCAST_FORBIDDEN,
                    FILTER_REFUSED,
                    LEASE_LIMIT,
                    RETRIES_UNREAD,
                    BACKLOG_HOLDS_LOG,
                    SUBSCRIPTIONS_DIFFER,
                    ROLLOUT_STALLED,
                    MESSAGES_PASSED_OVER -> consumerGroup(first);
            case ORDER_BARRIER -> consumerGroup(subject.substring(subject.indexOf('/') + 1));
            case CONSUMER_GROUP_MISSING -> new RemedyLink(Links.change("create-group", "name", subject), "createGroup");
            case DUPLICATE_CLIENT_ID, RECEIVE_LIMIT, CONSUMER_GROUP_LIMIT, OFFSET_LIMIT, SUBSCRIPTION_LIMIT ->
                consumerGroup("");
            case DEAD_LETTERS_OPEN, DEAD_LETTERS_EXPIRING ->
                new RemedyLink(Links.to("dead-letters", subject), "showLetters");
            case OPEN_TRANSACTIONS, PARKED_TRANSACTIONS ->
                new RemedyLink("/transactions?group=" + Links.encoded(subject), "showTransactions");
            case HELD_KEYS, HALF_MESSAGE_LIMIT -> new RemedyLink("/transactions", "showTransactions");
            case UNREADABLE_QUEUES, TOPIC_NEVER_READ, LAYOUT_CHANGE, KEYS_NOT_MOVED, ORDER_ENTRY -> topic(subject);
            case TOPIC_LIMIT -> topic("");
            case SETTING_IGNORED -> ownerOfSetting(subject);
            case ACKNOWLEDGED_AFTER_DELETION -> new RemedyLink("/trash", "trash");
            case PREVIOUS_PASSWORD, PREVIOUS_PASSWORD_IN_USE ->
                new RemedyLink("/users?find=" + Links.encoded(subject), "users");
            case ACCESS_RULE_LIMIT -> new RemedyLink("/users", "users");
            case LEADER_RESIGNED -> new RemedyLink("/failovers", "failovers");
            case SETTINGS_DIFFER -> settings(brokerGroup, subject);
            case BROKER_GROUP_GONE -> nodes("");
            case DISK_FULL -> settings(brokerGroup, "fileReservedTime");
            case TOO_FEW_COPIES -> settings(brokerGroup, "inSyncReplicas");
            case GRPC_PORT_TAKEN, GRPC_NAMESPACES_IGNORED -> settings(brokerGroup, "grpc");
            case CERTIFICATE_EXPIRY, CERTIFICATE_NOT_RELOADED -> settings(brokerGroup, "tls");
            default ->
                kind.area() == ConditionKind.Area.ARCHIVE ? settings(brokerGroup, "archive") : nodes(brokerGroup);
        };
    }

    /** @param subject such as {@code topic Orders} or {@code push consumers of billing} */
    private static RemedyLink ownerOfSetting(String subject) {
        String name = subject.substring(subject.lastIndexOf(' ') + 1);
        return subject.startsWith("topic ") ? topic(name) : consumerGroup(name);
    }

    private static RemedyLink consumerGroup(String name) {
        return new RemedyLink(Links.to("groups", name), name.isEmpty() ? "groups" : "showGroup");
    }

    private static RemedyLink topic(String name) {
        return new RemedyLink(Links.to("topics", name), name.isEmpty() ? "topics" : "showTopic");
    }

    private static RemedyLink settings(String brokerGroup, String find) {
        return new RemedyLink(Links.to("brokers", brokerGroup) + "?find=" + Links.encoded(find), "showSettings");
    }

    private static RemedyLink nodes(String brokerGroup) {
        return new RemedyLink(brokerGroup.isEmpty() ? "#raft" : "#nodes-" + Links.encoded(brokerGroup), "showNodes");
    }
}
