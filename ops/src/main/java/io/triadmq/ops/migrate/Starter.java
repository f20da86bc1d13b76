package io.triadmq.ops.migrate;

import io.triadmq.broker.remoting.topic.SettingsCheck;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.migration.MigratedTopic;
import io.triadmq.protocol.migration.MigratedTopic.Stage;
import io.triadmq.protocol.migration.MigrationSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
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

    Starter(Clusters clusters) {
        this.clusters = clusters;
        this.rocket = clusters.rocket();
        this.triad = clusters.triad();
    }

    /** @param before null for the first start */
    void start(List<Plan.Topic> topics, @Nullable MigrationSource before) {
        new UserCopier(rocket, triad).copy();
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
            copy(topic, records.containsKey(name));
            // The end of a queue is a start offset only while the queue gets no writes.
            if (record.stage() == Stage.ROCKETMQ) {
                consumers.prepare(name, new Readers(rocket).of(name));
            }
            started.add(record);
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
    private void copy(Plan.Topic topic, boolean started) {
        SortedMap<String, TopicConfig> old = rocket.topic(topic.name());
        TopicConfig wanted =
                Brokers.with(old.values().iterator().next(), topic.newQueues(), topic.newQueues(), Brokers.CLOSED);
        Map<String, TopicConfig> present = triad.topic(topic.name());
        for (String group : triad.names()) {
            if (!started || !present.containsKey(group)) {
                triad.put(group, wanted, wanted.attributes());
            }
        }
    }
}
