package io.triadmq.broker.config;

/**
 * The settings for creating topics and consumer groups automatically, and for conflicting subscriptions.
 *
 * @param autoCreateTopics whether a send may create its topic
 * @param autoCreateGroups whether a consumer may create its consumer group
 * @param traced whether messages are stored with a region name; the stock client 5.5 traces the consumption only of
 *     such messages
 * @param defaultQueues the queues of the template topic, which is the maximum for an automatically created topic
 * @param subscriptions how a consumer group treats members whose subscriptions differ
 */
public record TopicPolicy(
        boolean autoCreateTopics,
        boolean autoCreateGroups,
        boolean traced,
        int defaultQueues,
        SubscriptionPolicy subscriptions) {
    /** Name of the setting. */
    public static final String REJECT_CONFLICTS = "subscription.rejectConflicts";
}
