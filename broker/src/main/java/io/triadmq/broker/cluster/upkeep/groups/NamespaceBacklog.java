package io.triadmq.broker.cluster.upkeep.groups;

import io.triadmq.protocol.cluster.DrainStatus.Item;
import io.triadmq.protocol.message.SystemTopic;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the messages that gRPC clients with a namespace would no longer get after a change of {@code
 * separateGrpcNamespaces}.
 *
 * <p>With that setting on, a client's namespace becomes a prefix of its topic names ({@code NAMESPACE%TOPIC}); with it
 * off, the namespace is ignored. A change thus points those clients at other topics, and strands any backlog in the
 * former ones.
 */
public final class NamespaceBacklog {
    /** A tool that has checked every broker group appends this to the new value. */
    public static final String CHECKED = ",checked";

    private static final int MAX_NAMED = 10;
    private static final Set<String> KINDS =
            Set.of(Item.UNREAD, Item.RETRIES, Item.NO_CONSUMER, Item.NO_LANE, Item.DELAYED, Item.UNRESOLVED);

    private NamespaceBacklog() {}

    /**
     * Why the change must wait; empty if it hides nothing. A broker cannot tell which topics a stopped client uses, so all count.
     *
     * @param separate the new value
     */
    public static Optional<String> refusal(boolean separate, List<Item> items) {
        List<String> hidden = items.stream()
                .filter(item -> KINDS.contains(item.kind()))
                .filter(item -> item.topic() == null || hasNamespace(item.topic()) != separate)
                .map(item -> item.count() + " " + item.kind() + (item.topic() == null ? "" : " in " + item.topic()))
                .toList();
        return hidden.isEmpty()
                ? Optional.empty()
                : Optional.of("the change would hide messages from gRPC clients with a namespace: "
                        + String.join(", ", hidden.subList(0, Math.min(hidden.size(), MAX_NAMED)))
                        + (hidden.size() > MAX_NAMED ? " and more" : "")
                        + "; let the consumers finish, or name the topics that no such client reads"
                        + " with triad broker config --ignore");
    }

    private static boolean hasNamespace(String topic) {
        return topic.indexOf('%', SystemTopic.isRetry(topic) ? SystemTopic.RETRY_PREFIX.length() : 0) >= 0;
    }
}
