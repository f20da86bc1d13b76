package io.triadmq.ops.migrate;

import io.triadmq.broker.remoting.topic.SettingsCheck;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.catalog.TopicUpdates;
import io.triadmq.protocol.migration.MigratedTopic;
import io.triadmq.protocol.migration.MigratedTopic.Stage;
import io.triadmq.protocol.migration.MigrationSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * Copies a plan's topics, consumer groups and users to TriadMQ, and has its nodes register at RocketMQ's NameServers.
 *
 * <p>A topic enters the routes without any permission. Its clients then connect to TriadMQ, but consumers divide only RocketMQ's
 * queues. Readable queues that stay empty would leave {@linkplain IdleMembers members idle}.
 *
 * <p>The copy includes POP modes, and spreads a topic's write queues evenly over TriadMQ's broker groups. It is
 * repeated to add topics, after a broker group has joined either cluster, or with a new {@code --from}. It refuses, and
 * changes nothing, if both clusters have the same broker name, if a consumer group of the same name reads other topics
 * in TriadMQ, or if {@code --from} lists fewer NameServers than RocketMQ's brokers use. It skips static, compacted and
 * lite topics, topics without read permission, and topics that have messages in TriadMQ. An empty topic of the same
 * name gets RocketMQ's settings.
 *
 * <p>RocketMQ creates a consumer group at its first use. Without {@code autoCreateSubscriptionGroup=true} in TriadMQ, a
 * new service gets no message of a switched topic until its consumer group is created.
 */
final class Starter {
    private final Clusters clusters;
    private final Brokers rocket;
    private final Brokers triad;
    private final Consumer<String> progress;

    /** @param progress gets "N of M" after each part of the copy */
    Starter(Clusters clusters, Consumer<String> progress) {
        this.progress = progress;
        this.clusters = clusters;
        this.rocket = clusters.rocket();
        this.triad = clusters.triad();
    }

    /** @param before null for the first start */
    void start(List<Plan.Topic> topics, @Nullable MigrationSource before) {
        new UserCopier(rocket, triad).copy(progress);
        triad.addConsumerGroups(rocket.consumerGroups().values().stream()
                .filter(group -> SettingsCheck.problemOf(group) == null)
                .toList());
        SortedMap<String, MigratedTopic> records = clusters.journal().topics();
        ConsumerCopier consumers = new ConsumerCopier(rocket, triad);
        List<MigratedTopic> started = new ArrayList<>();
        List<String> added = new ArrayList<>();
        for (Plan.Topic topic : topics) {
            String name = topic.name();
            MigratedTopic record = records.get(name);
            if (record == null) {
                added.add(name);
                record = new MigratedTopic(name, Stage.ROCKETMQ, false, List.copyOf(rocket.writers(name)), null, null);
            }
            started.add(record);
        }
        int done = 0;
        for (List<Plan.Topic> part : topics.stream()
                .gather(Gatherers.windowFixed(TopicUpdates.MAX_TOPICS))
                .toList()) {
            copy(part, records.keySet());
            Map<String, List<Reader>> readers = new TreeMap<>();
            for (Plan.Topic topic : part) {
                MigratedTopic record = records.get(topic.name());
                // The end of a queue is a start offset only while the queue gets no writes.
                if (record == null || record.stage() == Stage.ROCKETMQ) {
                    readers.put(topic.name(), new Readers(rocket).of(topic.name()));
                }
            }
            consumers.prepare(readers);
            done += part.size();
            progress.accept("copying: " + done + " of " + topics.size() + " topics");
        }
        consumers.copyRequestModes(added);
        clusters.journal()
                .put(new MigrationSource(
                        rocket.calls().nameServers(),
                        List.copyOf(rocket.names()),
                        before != null && before.finished() && added.isEmpty(),
                        before != null && before.allTopics()));
        clusters.journal().put(started);
        for (Plan.Topic topic : topics) {
            clusters.routes()
                    .await(
                            topic.name(),
                            "TriadMQ has " + topic.name(),
                            route -> Routes.holders(route).containsAll(triad.names()));
        }
    }

    /** A topic that is part of the migration already is only added to the broker groups that lack it. */
    private void copy(List<Plan.Topic> topics, Set<String> started) {
        for (String group : triad.names()) {
            triad.putAll(
                    group,
                    topics.stream()
                            .filter(topic -> !started.contains(topic.name())
                                    || !triad.topic(topic.name()).containsKey(group))
                            .map(this::closedCopyOf)
                            .toList());
        }
    }

    private TopicConfig closedCopyOf(Plan.Topic topic) {
        TopicConfig old = rocket.topic(topic.name()).values().iterator().next();
        return Brokers.with(old, topic.newQueues(), topic.newQueues(), Brokers.CLOSED);
    }
}
