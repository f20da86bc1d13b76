package io.triadmq.broker.service.messaging.consume;

import org.jspecify.annotations.Nullable;

/**
 * A consumer's request for the messages of one queue.
 *
 * <p>Besides RocketMQ's fields, the request has numbers that reveal an outdated offset. The broker numbers each offset
 * reset, and each "loss", in which the broker group gave up the end of its log, as in a restore.
 *
 * @param maxBytes 0 for the default
 * @param commitOffset a consumer offset to save with the pull; -1 for none
 * @param suspendMillis how long the pull may wait for messages
 * @param subscription the filter expression; null to use the subscription from the consumer's heartbeat
 * @param subVersion timestamp of the subscription that the consumer expects
 * @param lastReset number of the last offset reset that the consumer has seen; -1 when the client does not track resets
 * @param follows number of the last reset or loss that the offset follows; {@link #ASKS} or {@link #UNTRACKED}
 * @param fromMember whether only a member of the consumer group sends such a pull
 * @param forwarded whether another node forwarded the pull; the session then belongs to that node
 * @param inspectsReplica whether a tool asks for this node's own copy; such a pull is never forwarded
 * @param savedBy client id of the consumer of a forwarded pull; null when unknown
 * @param zone the consumer's zone; null if it names none
 * @param user whose quota the pull counts against; null for an unsigned pull
 */
public record PullRequest(
        String group,
        String topic,
        int queueId,
        long queueOffset,
        int maxMessages,
        int maxBytes,
        long commitOffset,
        long suspendMillis,
        @Nullable String subscription,
        String expressionType,
        long subVersion,
        long lastReset,
        long follows,
        ClientKind client,
        boolean fromMember,
        boolean forwarded,
        boolean inspectsReplica,
        @Nullable String savedBy,
        @Nullable String zone,
        @Nullable String user) {

    /** Value of {@code follows}: the offset is new, and the client asks for the number of the last reset or loss. */
    public static final long ASKS = -1;

    /** The client does not track losses. */
    public static final long UNTRACKED = -2;

    private static final int GO_DEFAULT_BATCH = 32;

    public PullRequest {
        // Go's PullConsumer has no default batch size, and asks for 0 messages.
        if (maxMessages == 0 && client == ClientKind.GO) {
            maxMessages = GO_DEFAULT_BATCH;
        }
    }

    /** How the client treats filter expressions. */
    public enum ClientKind {
        /** Compares tags again and drops messages with other tags, as RocketMQ's Java client does. */
        COMPARES_TAGS,
        /** RocketMQ's Go client: does not compare tags, and labels every expression as TAG. */
        GO,
        OTHER
    }
}
