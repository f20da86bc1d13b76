package io.triadmq.ops.migrate;

import io.triadmq.client.Credentials;
import io.triadmq.client.Tls;
import io.triadmq.ops.cluster.ClusterException;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.cluster.DrainStatus.Item;
import io.triadmq.protocol.migration.MigratedTopic;
import io.triadmq.protocol.migration.MigrationSource;
import io.triadmq.protocol.transport.RpcClient;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps of a migration from RocketMQ to TriadMQ. TriadMQ's broker groups store the progress, so each step can
 * run from any machine, and again after an interruption. Every method blocks, and reports a failure or a refusal as
 * {@link ClusterException}. Not thread-safe.
 */
public final class Migrator implements AutoCloseable {
    /**
     * One topic of a {@link Status}.
     *
     * @param writers the broker groups that RocketMQ's NameServers send its producers to; empty during a pause
     */
    public record TopicStatus(MigratedTopic topic, List<String> writers) {}

    /** @param left what RocketMQ's brokers still hold */
    public record Status(MigrationSource source, List<TopicStatus> topics, List<Item> left) {}

    private final List<String> nameServers;
    private final RpcClient toTriad;
    private final RpcClient toRocket;
    private final Consumer<String> progress;

    /**
     * @param nameServers TriadMQ's; its credentials and TLS settings come from the environment
     * @param rocketUser null if RocketMQ checks no credentials
     * @param progress gets a line for each step and each wait
     */
    public Migrator(List<String> nameServers, @Nullable Credentials rocketUser, Consumer<String> progress) {
        this.nameServers = nameServers;
        this.progress = progress;
        this.toTriad = RpcClients.create();
        this.toRocket = RpcClients.create(rocketUser, Tls.off());
    }

    /**
     * @param from RocketMQ's NameServers; empty for those of the running migration
     * @param topics empty for all
     */
    public Plan plan(List<String> from, List<String> topics) {
        Brokers triad = Clusters.triadAt(nameServers, toTriad);
        return new Planner(find(triad, from, new Journal(triad).source())).plan(topics);
    }

    private Clusters find(Brokers triad, List<String> from, @Nullable MigrationSource source) {
        if (!from.isEmpty()) {
            return Clusters.of(triad, from, toRocket);
        }
        if (source == null) {
            throw new ClusterException("no migration is in progress; name RocketMQ's NameServers with --from");
        }
        return Clusters.of(triad, source.nameServers(), toRocket);
    }

    /**
     * Starts the migration of all named topics or of none. Without names, it leaves out the topics that cannot move.
     *
     * @param gone RocketMQ's broker groups that are down for good
     * @return the plan that it has followed
     */
    public Plan start(List<String> from, List<String> topics, Set<String> gone) {
        Brokers triad = Clusters.triadAt(nameServers, toTriad);
        MigrationSource source = new Journal(triad).source();
        Clusters clusters = find(triad, from, source);
        if (source != null) {
            clusters.requireOldBrokers(source, gone);
        }
        Plan plan = new Planner(clusters).plan(topics);
        if (!plan.obstacles().isEmpty()) {
            throw new ClusterException("nothing was changed: " + String.join("; ", plan.obstacles()));
        }
        for (Plan.Topic topic : plan.topics()) {
            if (topic.problem() != null && !topics.isEmpty()) {
                throw new ClusterException(
                        "nothing was changed: topic " + topic.name() + " cannot move: " + topic.problem());
            }
        }
        new Starter(clusters, progress)
                .start(
                        plan.topics().stream()
                                .filter(topic -> topic.problem() == null)
                                .toList(),
                        source);
        return plan;
    }

    /**
     * Moves the writes of topics to one side.
     *
     * @param topics empty for all that were started
     * @return the names of the topics
     */
    public List<String> move(Side target, List<String> topics, MoveOptions options) {
        Running running = running();
        running.requireAllBrokers();
        SortedMap<String, MigratedTopic> records = running.clusters().journal().topics();
        for (String topic : topics) {
            if (!records.containsKey(topic)) {
                throw new ClusterException(
                        "topic " + topic + " is not part of the migration; add it with triad migrate start " + topic);
            }
        }
        if (!topics.isEmpty()) {
            records.keySet().retainAll(topics);
        }
        new TopicMover(running.clusters(), target, options, progress)
                .move(List.copyOf(records.values()), running.source());
        return List.copyOf(records.keySet());
    }

    public Status status() {
        Running running = running();
        running.requireBrokersUnlessFinished();
        Routes routes = running.clusters().routes();
        List<TopicStatus> topics = running.clusters().journal().topics().values().stream()
                .map(topic -> new TopicStatus(
                        topic,
                        Routes.PAUSE_ENTRY.equals(routes.orderEntry(topic.topic()))
                                ? List.of()
                                : List.copyOf(routes.writers(topic.topic()))))
                .toList();
        return new Status(running.source(), topics, new Leftovers(running.clusters(), Set.of()).inRocketMq());
    }

    /**
     * Waits for RocketMQ's brokers to drain, and returns what they still hold, such as unread messages. If none of
     * these items needs those brokers, it marks the migration as finished, and the operator can stop them. TriadMQ then
     * registers all its topics at RocketMQ's NameServers, not only the migrated ones.
     *
     * @param ignored topics, consumer groups, and the kinds of items without a topic
     */
    public List<Item> finish(Set<String> ignored, Duration settle, Duration timeout) {
        Running running = running();
        running.requireBrokersUnlessFinished();
        if (running.source().finished() && running.clusters().rocket().names().isEmpty()) {
            return List.of();
        }
        List<Item> left = new Finisher(running.clusters(), Side.ROCKETMQ, ignored, progress).await(settle, timeout);
        boolean finished = !Finisher.blocks(left);
        if (finished || running.source().finished()) {
            running.clusters().journal().put(running.source().withFinished(finished));
        }
        return left;
    }

    /**
     * Abandons the migration, and returns what TriadMQ still holds of the migrated topics. The migration stays in
     * progress if any of these items still needs TriadMQ's brokers.
     */
    public List<Item> abort(Set<String> ignored, Duration settle, Duration timeout) {
        Journal journal = new Journal(Clusters.triadAt(nameServers, toTriad));
        if (journal.source() == null) {
            journal.end();
            return List.of();
        }
        List<Item> left = new Finisher(running().clusters(), Side.TRIADMQ, ignored, progress).await(settle, timeout);
        if (!Finisher.blocks(left)) {
            journal.end();
        }
        return left;
    }

    /** Ends a finished migration. Needs nothing of RocketMQ, whose NameServers may be gone. */
    public void detach() {
        Journal journal = new Journal(Clusters.triadAt(nameServers, toTriad));
        MigrationSource source = journal.source();
        if (source != null && !source.finished()) {
            throw new ClusterException("the migration is not finished, so applications still need TriadMQ at RocketMQ's"
                    + " NameServers; run triad migrate finish first");
        }
        journal.end();
    }

    private record Running(Clusters clusters, MigrationSource source) {
        void requireAllBrokers() {
            clusters.requireStarted();
            clusters.requireOldBrokers(source, Set.of());
        }

        void requireBrokersUnlessFinished() {
            clusters.requireStarted();
            if (!source.finished()) {
                clusters.requireOldBrokers(source, Set.of());
            }
        }
    }

    private Running running() {
        Brokers triad = Clusters.triadAt(nameServers, toTriad);
        MigrationSource source = new Journal(triad).source();
        if (source == null) {
            throw new ClusterException("no migration is in progress; begin with triad migrate plan --from HOST:PORT");
        }
        return new Running(Clusters.of(triad, source.nameServers(), toRocket), source);
    }

    @Override
    public void close() {
        toTriad.close();
        toRocket.close();
    }
}
