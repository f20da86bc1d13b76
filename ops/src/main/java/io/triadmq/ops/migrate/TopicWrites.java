package io.triadmq.ops.migrate;

import io.triadmq.client.route.OrderConf;
import io.triadmq.ops.text.Texts;
import io.triadmq.protocol.migration.MigratedTopic;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Redirects a topic's producers between the clusters of a migration, by changing write permissions and the order entry
 * (ORDER_TOPIC_CONFIG).
 *
 * <p>An ordered producer picks its queue by a hash over the route's writable queues. It must therefore see either all
 * queues of one cluster or none. Broker groups change their permission one by one, so an order entry without queues
 * hides those steps.
 *
 * <p>A topic that had an entry gets one with TriadMQ's queues at both clusters' NameServers, and a rollback restores
 * the old entry.
 */
final class TopicWrites {
    private final Clusters clusters;
    private final Routes routes;
    private final boolean usesEntries;

    TopicWrites(Clusters clusters) {
        this.clusters = clusters;
        this.routes = clusters.routes();
        this.usesEntries = routes.servesOrderEntries();
    }

    /** Without order entries, only one broker group can close in one step, and only one can open. */
    boolean canPause(MigratedTopic topic) {
        return usesEntries
                || (topic.orderEntry() == null
                        && topic.writers().size() <= 1
                        && clusters.triad().names().size() == 1);
    }

    /** A topic that took no writes in RocketMQ takes none in TriadMQ. */
    Set<String> writersOn(Side side, MigratedTopic topic) {
        Set<String> writers =
                new TreeSet<>(side.in(clusters).topic(topic.topic()).keySet());
        if (side == Side.ROCKETMQ || topic.writers().isEmpty()) {
            writers.retainAll(topic.writers());
        }
        return writers;
    }

    private @Nullable String entryOn(Side side, MigratedTopic topic) {
        if (side == Side.ROCKETMQ || topic.orderEntry() == null) {
            return topic.orderEntry();
        }
        Map<String, Integer> queues = new LinkedHashMap<>();
        clusters.triad().topic(topic.topic()).forEach((group, config) -> queues.put(group, config.writeQueueNums()));
        return new OrderConf(queues).toString();
    }

    /** Whether the routes send all writes to this side. */
    boolean goTo(Side side, MigratedTopic topic) {
        return routes.show(topic.topic(), writersOn(side, topic), entryOn(side, topic));
    }

    boolean isPaused(MigratedTopic topic) {
        return routes.of(topic.topic()).stream()
                .allMatch(route -> Routes.with(Brokers.WRITE, route).isEmpty());
    }

    /** Writes the topic's order entry at TriadMQ's NameServers unchanged, so that a refusal comes before the pause. */
    void requireEntryAccess(MigratedTopic topic) {
        if (topic.orderEntry() != null) {
            Routes own = new Routes(clusters.triad().calls());
            own.setOrderEntry(topic.topic(), own.orderEntry(topic.topic()));
        }
    }

    /** Closes both sides. */
    void pause(MigratedTopic topic) {
        if (usesEntries) {
            routes.setOrderEntry(topic.topic(), Routes.PAUSE_ENTRY);
        }
        if (topic.orderEntry() != null) {
            new Routes(clusters.triad().calls()).setOrderEntry(topic.topic(), null);
        }
        close(Side.ROCKETMQ, topic);
        close(Side.TRIADMQ, topic);
    }

    void open(Side side, MigratedTopic topic) {
        if (side == Side.TRIADMQ) {
            // Another command, whose switch has failed, may have hidden the queues meanwhile.
            clusters.triad().allowReads(topic.topic());
        }
        side.in(clusters).setWriters(topic.topic(), writersOn(side, topic));
    }

    void close(Side side, MigratedTopic topic) {
        side.in(clusters).setWriters(topic.topic(), Set.of());
    }

    void awaitOpen(Side side, MigratedTopic topic) {
        Set<String> writers = writersOn(side, topic);
        routes.await(
                topic.topic(),
                Texts.list(writers) + " accept writes to " + topic.topic(),
                route -> Routes.with(Brokers.WRITE, route).containsAll(writers));
    }

    void awaitClosed(Side side, MigratedTopic topic) {
        Brokers brokers = side.in(clusters);
        routes.await(
                topic.topic(),
                brokers.title() + " accepts no writes to " + topic.topic(),
                route -> Routes.with(Brokers.WRITE, route).stream().noneMatch(brokers.names()::contains));
    }

    /** Ends a pause, once the side is open. Both clusters' NameServers then give producers the same queues. */
    void resume(Side side, MigratedTopic topic) {
        String entry = entryOn(side, topic);
        if (side == Side.TRIADMQ && entry != null) {
            new Routes(clusters.triad().calls()).setOrderEntry(topic.topic(), entry);
        }
        if (usesEntries) {
            routes.setOrderEntry(topic.topic(), entry);
        }
    }
}
