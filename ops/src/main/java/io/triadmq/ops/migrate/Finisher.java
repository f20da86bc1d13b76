package io.triadmq.ops.migrate;

import io.triadmq.protocol.cluster.DrainStatus.Item;
import io.triadmq.protocol.message.SystemTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Decides whether one cluster of a migration can be shut down. Two checks must find no remaining messages, with no
 * write between them.
 *
 * <p>The checks are {@code --settle} seconds apart, and RocketMQ's retry topics are closed before the second. After a
 * successful finish, TriadMQ registers all its topics at RocketMQ's NameServers, also those that are created later.
 */
final class Finisher {
    private final Clusters clusters;
    private final Side side;
    private final Set<String> ignored;
    private final Consumer<String> progress;

    /** @param side the cluster to shut down */
    Finisher(Clusters clusters, Side side, Set<String> ignored, Consumer<String> progress) {
        this.clusters = clusters;
        this.side = side;
        this.ignored = ignored;
        this.progress = progress;
    }

    /**
     * Returns the remaining items. The cluster can be shut down if none of them blocks.
     *
     * @param timeout how long to wait for the cluster to be drained
     */
    List<Item> await(Duration settle, Duration timeout) {
        Deadline deadline = new Deadline(timeout);
        while (true) {
            List<Item> items = list();
            if (!blocks(items)) {
                items = confirm(settle);
            }
            if (!blocks(items) || !deadline.pause()) {
                return items;
            }
        }
    }

    static boolean blocks(List<Item> items) {
        return items.stream().anyMatch(Item::blocks);
    }

    private List<Item> list() {
        Leftovers leftovers = new Leftovers(clusters, ignored);
        return side == Side.ROCKETMQ ? leftovers.inRocketMq() : leftovers.inTriadMq();
    }

    private List<Item> confirm(Duration settle) {
        Brokers brokers = side.in(clusters);
        if (side == Side.ROCKETMQ) {
            closeRetryTopics();
        }
        Map<String, Long> before = new TreeMap<>();
        clusters.journal().topics().keySet().forEach(topic -> before.put(topic, brokers.written(topic)));
        progress.accept("Waiting: " + brokers.title() + " must stay empty for " + settle.toSeconds() + " s");
        new Deadline(settle).await();
        List<Item> items = new ArrayList<>(list());
        before.forEach((topic, written) -> {
            long more = brokers.written(topic) - written;
            if (more > 0) {
                items.add(new Item(Leftovers.STILL_WRITTEN, topic, null, more, !ignored.contains(topic)));
            }
        });
        return items;
    }

    /**
     * Makes RocketMQ's retry topics read-only. A consumer whose send-back fails writes to any writable queue of its
     * retry topic.
     */
    private void closeRetryTopics() {
        clusters.triad().refresh();
        clusters.rocket().topicNames().stream()
                .filter(topic -> SystemTopic.isRetry(topic)
                        && !clusters.triad().writers(topic).isEmpty())
                .forEach(topic -> clusters.rocket().setWriters(topic, Set.of()));
    }
}
