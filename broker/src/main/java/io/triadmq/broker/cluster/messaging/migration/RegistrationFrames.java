package io.triadmq.broker.cluster.messaging.migration;

import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.broker.service.upkeep.migration.MigrationState;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.state.LiveRoster;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.body.BrokerData;
import io.triadmq.protocol.body.DataVersion;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.body.TopicConfigTable;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.migration.BrokerRegistration;
import io.triadmq.protocol.migration.MigrationSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds this node's REGISTER_BROKER for RocketMQ's NameServers. Owned by the registration thread.
 *
 * <p>During a migration from RocketMQ, this node also registers at the old cluster's NameServers, so that the existing
 * clients find it.
 *
 * <p>The leader has broker id 0, and its term is the {@code stateVersion}. A NameServer of version 5 therefore ignores
 * a deposed leader. A follower sends no topics, because it may be behind. Its registration keeps the broker group's
 * queues in the routes during an election.
 */
public final class RegistrationFrames {
    /** Everything that the frame depends on. */
    private record Inputs(long term, long brokerId, long topics, long settings, int permission) {}

    private final LiveRoster roster;
    private final NodeIdentity identity;
    private final String address;
    private final Leadership leadership;
    private final TopicTable topics;
    private final MigrationState migration;
    private final IntSupplier permission;

    /** A NameServer reads the topics only when the data version differs, so a restarted node must not repeat one. */
    private final long startMillis = Environment.current().currentTimeMillis();

    private long changes;
    private @Nullable Inputs inputs;
    private @Nullable Command frame;

    /**
     * @param address {@code host:port} at which clients reach this node
     * @param permission masks the permissions of all topics
     */
    public RegistrationFrames(
            LiveRoster roster,
            String address,
            Leadership leadership,
            TopicTable topics,
            MigrationState migration,
            IntSupplier permission) {
        this.roster = roster;
        this.identity = roster.identity();
        this.address = address;
        this.leadership = leadership;
        this.topics = topics;
        this.migration = migration;
        this.permission = permission;
    }

    /** Returns the same object until something changes. The caller sends copies. */
    Command current() {
        Leadership.View view = leadership.current();
        Inputs now = view.leading()
                ? new Inputs(
                        view.term(),
                        BrokerData.LEADER_ID,
                        topics.version(),
                        migration.revision(),
                        permission.getAsInt())
                : new Inputs(view.term(), roster.number(), 0, 0, 0);
        Command known = frame;
        if (known == null || !now.equals(inputs)) {
            changes++;
            DataVersion version = new DataVersion(now.term(), startMillis, changes);
            TopicConfigTable table = new TopicConfigTable(view.leading() ? table(now.permission()) : Map.of(), version);
            // Without the field enableActingMaster, a NameServer never takes the topics from a follower.
            known = Command.request(RequestCode.REGISTER_BROKER)
                    .with("clusterName", identity.cluster())
                    .with("brokerName", identity.group())
                    .with("brokerAddr", address)
                    .with("haServerAddr", address)
                    .with("brokerId", now.brokerId())
                    .with("compressed", "false")
                    .withBody(new BrokerRegistration(table, List.of()).toJson());
            frame = known;
            inputs = now;
        }
        return known;
    }

    private Map<String, TopicConfig> table(int mask) {
        MigrationSource source = migration.source();
        boolean all = source != null && source.allTopics();
        Map<String, TopicConfig> table = new TreeMap<>();
        for (TopicSettings topic : topics.all()) {
            if (all || isNeeded(topic.name())) {
                table.put(
                        topic.name(),
                        new TopicConfig(
                                topic.name(),
                                topic.readQueues(),
                                topic.writeQueues(),
                                topic.perm() & mask,
                                TopicConfig.SINGLE_TAG,
                                topic.sysFlag(),
                                topic.order(),
                                Map.of()));
            }
        }
        return table;
    }

    /**
     * Whether to register a topic. The broker group's own topic and the reply topic are always included, because
     * RocketMQ's NameServer refuses a first registration with only one topic.
     */
    private boolean isNeeded(String topic) {
        return migration.includes(topic)
                || SystemTopic.isRetry(topic)
                || SystemTopic.isDeadLetter(topic)
                || topic.equals(identity.group())
                || topic.equals(identity.cluster() + SystemTopic.REPLY_SUFFIX);
    }
}
