package io.triadmq.ops.migrate;

import io.triadmq.ops.cluster.ClusterException;
import io.triadmq.protocol.migration.MigratedTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Gets the consumers of topics ready for a switch or a rollback, while producers still send. For a switch, it makes TriadMQ's
 * queues readable. Not thread-safe.
 *
 * <p>The command waits until every running consumer is connected to the target, and cannot check the producers. At a
 * topic's first switch, it waits for at most twice {@code --settle} until the consumer groups report all queues, and
 * makes the queues unreadable again if it gives up. A rollback leaves them readable, because delayed messages and
 * transactions may still arrive there.
 *
 * <p>Start offsets are saved before the queues open, so {@code CONSUME_FROM_LAST_OFFSET} skips nothing. The command
 * waits until each running broadcasting member holds the queues, while a stopped one starts where its {@code
 * consumeFromWhere} says. To show the queues early to a consumer with its own offset store, run {@code triad topic
 * create TOPIC --existing --permission 4}.
 */
final class Preflight {
    private static final String CONNECTION_ADVICE =
            "Check its network, NameServers, TLS and credentials, or give --ignore-group";

    private final Clusters clusters;
    private final Side target;
    private final Brokers from;
    private final Brokers to;
    private final MoveOptions options;
    private final MoveProgress progress;
    private final Map<String, LagWatch> lags = new HashMap<>();

    /** By topic, the broker groups of TriadMQ in which this run has allowed reads. */
    private final Map<String, Set<String>> revealed = new TreeMap<>();

    Preflight(Clusters clusters, Side target, MoveOptions options, MoveProgress progress) {
        this.clusters = clusters;
        this.target = target;
        this.from = target.other().in(clusters);
        this.to = target.in(clusters);
        this.options = options;
        this.progress = progress;
    }

    /**
     * @param pausing the topics whose sends the move will stop
     * @throws ClusterException if a consumer is not ready in time
     */
    void run(List<MigratedTopic> topics, List<String> pausing, TopicWrites writes) {
        List<String> names = topics.stream().map(MigratedTopic::topic).toList();
        warn(names);
        topics.forEach(writes::requireEntryAccess);
        copyConsumers(names);
        // Heartbeats prove that the consumers reach the target, and that it accepts their credentials.
        require(names, topic -> ConsumerArrival.unconnected(topic, readers(topic), to), CONNECTION_ADVICE);
        requireShortBacklogs(pausing);
        if (target == Side.TRIADMQ) {
            reveal(names);
        }
        for (MigratedTopic topic : topics) {
            clusters.routes()
                    .await(
                            topic.topic(),
                            to.title() + " serves " + topic.topic(),
                            route -> Routes.with(Brokers.READ, route).containsAll(writes.writersOn(target, topic)));
        }
        // Not every client reports its queues, so this wait may run out. The start offsets protect a late consumer
        // group.
        await(
                List.copyOf(revealed.keySet()),
                topic -> ConsumerArrival.rebalancing(topic, readers(topic), from, to),
                options.settle().multipliedBy(2));
        // Fewer members read the source after the rebalance.
        requireShortBacklogs(pausing.stream().filter(revealed::containsKey).toList());
        require(
                names,
                topic -> ConsumerArrival.broadcasterWithoutQueues(topic, readers(topic), from, to),
                CONNECTION_ADVICE);
        // A consumer group may have started during the waits.
        copyConsumers(names);
    }

    /** The topic's consumer groups on the source, without the ignored ones. */
    List<Reader> readers(String topic) {
        return new Readers(from)
                .of(topic).stream()
                        .filter(reader -> !options.ignoredGroups().contains(reader.group()))
                        .toList();
    }

    private void warn(List<String> topics) {
        if (target == Side.TRIADMQ) {
            SettingDifferences.between(from, to).forEach(progress::warn);
        }
        List<String> idle = new ArrayList<>();
        for (String topic : topics) {
            Map<String, Integer> newQueues = new HashMap<>();
            clusters.triad().topic(topic).forEach((group, config) -> newQueues.put(group, config.readQueueNums()));
            idle.addAll(IdleMembers.warnings(clusters, target, topic, new Readers(from).of(topic), newQueues));
        }
        idle.forEach(progress::warn);
        if (!idle.isEmpty()) {
            progress.warn(IdleMembers.REMEDY);
        }
    }

    private void copyConsumers(List<String> topics) {
        from.refresh();
        to.refresh();
        topics.forEach(topic -> new ConsumerCopier(from, to).prepare(Map.of(topic, new Readers(from).of(topic))));
    }

    private void reveal(List<String> topics) {
        to.refresh();
        for (String topic : topics) {
            Set<String> groups = to.allowReads(topic);
            if (!groups.isEmpty()) {
                revealed.put(topic, groups);
            }
        }
    }

    /** After a failed switch, hides the queues again that this run has made readable and that no command has opened. */
    void hideUnusedQueues() {
        if (revealed.isEmpty()) {
            return;
        }
        SortedMap<String, MigratedTopic> records = clusters.journal().topics();
        to.refresh();
        revealed.forEach((topic, groups) -> {
            MigratedTopic stored = records.get(topic);
            if (stored != null && stored.stage() == MigratedTopic.Stage.ROCKETMQ && to.written(topic) == 0) {
                to.topic(topic).forEach((group, config) -> {
                    if (groups.contains(group) && config.perm() == Brokers.READ) {
                        to.setPermission(group, config, Brokers.CLOSED);
                    }
                });
            }
        });
    }

    private void requireShortBacklogs(List<String> topics) {
        if (!options.ignoreBacklog()) {
            require(
                    topics,
                    this::lagging,
                    "Its sends were not paused. Let the consumer group catch up, or pause them anyway with"
                            + " --ignore-backlog and a --wait that is long enough for the backlog");
        }
    }

    private @Nullable String lagging(String topic) {
        long allowed = lags.computeIfAbsent(topic, first -> new LagWatch())
                .allowedBacklog(System.nanoTime(), from.written(topic));
        for (Reader reader : readers(topic)) {
            if (new Readers(from).unread(topic, reader) > allowed) {
                return "consumer group " + reader.group() + " has unread messages of " + topic + " in " + from.title()
                        + ", and must be less than " + LagWatch.MAX_LAG.toSeconds() + " s behind before the pause";
            }
        }
        return null;
    }

    private void require(List<String> topics, Check check, String advice) {
        SortedMap<String, String> obstacles = await(topics, check, options.timeout());
        if (!obstacles.isEmpty()) {
            throw refusal(obstacles.firstKey(), obstacles.get(obstacles.firstKey()) + ". " + advice);
        }
    }

    /** Waits until each topic has passed the check once. Returns the obstacles that remain at the timeout, by topic. */
    private SortedMap<String, String> await(List<String> topics, Check check, Duration timeout) {
        Deadline deadline = new Deadline(timeout);
        List<String> waiting = topics;
        while (true) {
            SortedMap<String, String> obstacles = new TreeMap<>();
            for (String topic : waiting) {
                String obstacle = check.obstacleOf(topic);
                if (obstacle != null) {
                    obstacles.put(topic, obstacle);
                }
            }
            obstacles.values().stream().findFirst().ifPresent(progress::waiting);
            if (obstacles.isEmpty() || !deadline.pause()) {
                return obstacles;
            }
            waiting = List.copyOf(obstacles.keySet());
        }
    }

    static ClusterException refusal(String topic, String reason) {
        return new ClusterException("nothing was moved, because of topic " + topic + ": " + reason);
    }

    private interface Check {
        /** Null if the topic is ready. */
        @Nullable
        String obstacleOf(String topic);
    }
}
