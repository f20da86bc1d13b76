package io.triadmq.broker.wiring;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.lifecycle.StoreOwner;
import io.triadmq.broker.state.LiveIdentity;
import io.triadmq.broker.store.entry.CommandCodec;
import io.triadmq.broker.store.entry.EntryFormat;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.salvage.StoreSalvage;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.identity.GroupIdentity;
import io.triadmq.protocol.identity.IdentityRule;
import io.triadmq.protocol.tls.NodeTls;
import io.triadmq.protocol.transport.RequestRouter;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.raftlog.CommitLogConfig;
import io.triadmq.raftlog.CommitLogConfig.Peer;
import io.triadmq.raftlog.Lineage;
import io.triadmq.raftlog.Roster;
import io.triadmq.raftlog.StoredReplica;
import io.triadmq.raftlog.jraft.JRaftCommitLog;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Gives the recovery and restore commands offline access to a stopped node's store. It can inspect the store, salvage
 * it, or make the node the only member of its broker group.
 */
public final class StoppedNode {
    private final BrokerConfig config;

    public StoppedNode(BrokerConfig config) {
        this.config = config;
    }

    /**
     * Reads the end of the log and the broker group's member list.
     *
     * @throws IOException there is no log, it is corrupt, or the node runs
     */
    public StoredReplica inspect() throws IOException {
        if (!Files.isDirectory(config.store().logDirectory())) {
            throw new IOException("there is no log in " + config.store().logDirectory());
        }
        StoreOwner.requireOwnOrUnmarked(
                config.store().logDirectory(), config.identity().group());
        return JRaftCommitLog.inspect(StoreLayer.logConfig(config));
    }

    /** Null if the store has lost nothing. A lone node's log is read completely, because no member repairs a corrupt entry. */
    public @Nullable StoreSalvage salvage() throws IOException {
        StoreOwner.requireOwnOrUnmarked(
                config.store().logDirectory(), config.identity().group());
        CommitLogConfig log = StoreLayer.logConfig(config);
        boolean whole = StoreSalvage.looksWhole(log, config.store().stateDirectory());
        if (whole && isReplicated()) {
            return null;
        }
        StoreSalvage salvage = new StoreSalvage(log, config.store().stateDirectory());
        return whole && !salvage.hasGaps() ? null : salvage;
    }

    /** A client with this node's TLS settings and credentials, so that a secure cluster does not look silent. The caller closes it. */
    public RpcClient newClient() throws IOException {
        return ClusterLayer.newClient(
                config,
                NodeTls.load(config.tls()).client(),
                RequestRouter.builder().build(),
                unused -> {});
    }

    public GroupIdentity identity() throws IOException {
        return LiveIdentity.groupOf(
                JRaftCommitLog.storedIdentity(StoreLayer.logConfig(config)).lineage());
    }

    /** The newer generation that this node has heard of; null if there is none. */
    public @Nullable GroupIdentity successor() throws IOException {
        Lineage heard =
                JRaftCommitLog.storedIdentity(StoreLayer.logConfig(config)).fencedBy();
        GroupIdentity other = heard == null ? null : LiveIdentity.groupOf(heard);
        return other == null || IdentityRule.compare(identity(), other).wins() ? null : other;
    }

    /** Makes this node the only member of a new generation of its broker group. Every entry in the log becomes committed. */
    public void makeOnlyMember() throws IOException {
        Roster stored = inspect().roster();
        Peer self = config.identity().self();
        int number = stored.member(self.id()).map(Roster.Member::number).orElse(1);
        Roster.Member alone = new Roster.Member(self.id(), self.host(), self.port(), number, /* voter= */ true);
        long generation = Objects.requireNonNullElse(successor(), identity())
                .nextGeneration(Environment.current().currentTimeMillis());
        JRaftCommitLog.forceRoster(
                StoreLayer.logConfig(config),
                new Roster(stored.groupId(), List.of(alone), /* changing= */ false),
                generation,
                StoppedNode::enableLossRecord);
    }

    /**
     * The log must record that its end was lost: new messages reuse queue offsets, and running consumers would
     * otherwise skip them. The log time stays, so the outage uses up no lease.
     */
    private static byte[] enableLossRecord(byte[] lastPayload) {
        long logTime = lastPayload.length < EntryFormat.PREFIX_BYTES
                ? Environment.current().currentTimeMillis()
                : EntryFormat.logTimeOf(lastPayload);
        byte[] raise = new CommandCodec().encode(new GroupCommand.RaiseFeatureLevel(FeatureLevel.FLOOR));
        return CommandCodec.payload(List.of(raise), logTime);
    }

    /** Whether the broker group has other members: by the store if it can be read, else by {@code dLegerPeers}. */
    public boolean isReplicated() {
        try {
            return inspect().roster().members().size() > 1;
        } catch (IOException | RuntimeException unreadable) {
            return config.replicated();
        }
    }
}
