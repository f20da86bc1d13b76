package io.triadmq.broker.service.catalog.copy;

import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.store.catalog.CatalogView;
import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.state.Settings;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Remembers that a topic has had a send with a sharding key. When the queues of such a topic change, the broker must
 * keep each key's order, even if no orderly consumer has appeared yet.
 *
 * <p>The fact belongs in the catalog, the cluster-wide metadata, but gets there only later. Until then, a marker in
 * this broker group's own log holds it. Thread-safe; never blocks.
 */
public final class KeyedTopics {

    /** The name of a marker is this prefix and the topic's id in the catalog. The marker's text is the topic's name. */
    private static final String PREFIX = "keyed/";

    private final Settings settings;
    private final CommandProposer proposer;
    private final Set<Long> inFlight = new HashSet<>();

    public KeyedTopics(Settings settings, CommandProposer proposer) {
        this.settings = settings;
        this.proposer = proposer;
    }

    /**
     * Logs the topic's marker if it is missing. Call this before a keyed send is proposed, so that the marker precedes
     * the send in the log.
     */
    public void mark(Topic topic) {
        if (!topic.ordered() && settings.get(PREFIX + topic.id()) == null) {
            propose(topic);
        }
    }

    private synchronized void propose(Topic topic) {
        if (inFlight.add(topic.id())) {
            proposer.propose(
                    new MetadataCommand.PutSetting(PREFIX + topic.id(), topic.name()), outcome -> ended(topic));
        }
    }

    private synchronized void ended(Topic topic) {
        inFlight.remove(topic.id());
    }

    /** The names of the topics that have a marker. */
    public static Stream<String> of(Settings settings, CatalogView catalog) {
        return settings.startingWith(PREFIX).values().stream().filter(name -> has(settings, catalog.topic(name)));
    }

    /** Whether the topic has a marker. */
    public static boolean has(Settings settings, @Nullable Topic topic) {
        return topic != null && settings.get(PREFIX + topic.id()) != null;
    }

    /** Whether the topic has had a keyed send. Apply stores the marker first, so the answer is true before a consumer can read that send. */
    public static boolean isKeyed(Settings settings, @Nullable Topic topic) {
        return topic != null && (topic.ordered() || has(settings, topic));
    }

    /** Returns the command that removes a topic's marker once the topic's record says that it is ordered. */
    static Optional<GroupCommand> removal(Settings settings, @Nullable Topic topic) {
        return topic != null && topic.ordered() && has(settings, topic)
                ? Optional.of(new MetadataCommand.PutSetting(PREFIX + topic.id(), ""))
                : Optional.empty();
    }
}
