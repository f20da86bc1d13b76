package io.triadmq.broker.wiring;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.StoreConfig;
import io.triadmq.broker.lifecycle.ClusterName;
import io.triadmq.broker.lifecycle.StartCheck;
import io.triadmq.broker.lifecycle.StoreOwner;
import io.triadmq.broker.state.LiveIdentity;
import io.triadmq.broker.store.apply.Applier;
import io.triadmq.broker.store.entry.EntryAnswer;
import io.triadmq.broker.store.replica.LogOpener;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.store.replica.ReplicaConfig;
import io.triadmq.broker.store.sequencer.GroupClock;
import io.triadmq.protocol.tls.NodeTls;
import io.triadmq.protocol.tls.ReloadingSslContext;
import io.triadmq.raftlog.CommitLogConfig;
import io.triadmq.raftlog.PeerCredentials;
import io.triadmq.raftlog.PeerSecurity;
import io.triadmq.raftlog.jraft.JRaftCommitLog;
import io.triadmq.raftlog.jraft.OtherGroupException;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** Assembles the store layer: the replica and its log. */
public final class StoreLayer {
    private StoreLayer() {}

    /**
     * Loads the certificates of the Raft port, and has {@code tls} reload and monitor them.
     *
     * @return {@code opener}, with TLS as it is configured
     */
    static LogOpener secured(LogOpener opener, BrokerConfig config, NodeTls tls) throws IOException {
        ReloadingSslContext context = StartCheck.raftTls(config).orElse(null);
        if (context == null) {
            return opener;
        }
        tls.watch("raft", context);
        PeerSecurity.Mode mode = config.store().raftTls().mode();
        // A permissive node goes on without TLS after a failed handshake, so it needs the JDK's support of all keys.
        PeerSecurity security = new PeerSecurity(
                mode, mode == PeerSecurity.Mode.ENFORCING ? new RaftEngines(context) : context, PeerCredentials.NONE);
        return (logConfig, machine) -> opener.open(logConfig.withSecurity(security), machine);
    }

    /** Refuses a store of another cluster after its state is loaded, and before its node takes part in the broker group. */
    static LogOpener inOwnCluster(LogOpener opener, BrokerConfig config) {
        return (logConfig, machine) -> {
            if (machine instanceof Applier applier) {
                ClusterName.require(
                        config,
                        ClusterName.of(
                                applier.state().catalog(), applier.state().terms()));
            }
            return opener.open(logConfig, machine);
        };
    }

    /** Opens the log on SOFAJRaft. */
    public static LogOpener raftLog(StoreConfig store) {
        return (logConfig, machine) -> {
            RaftZstd zstd = store.raftCompressed() ? new RaftZstd() : null;
            JRaftCommitLog<EntryAnswer> log =
                    JRaftCommitLog.start(logConfig.withCompression(zstd), machine, LiveIdentity::comparePeers);
            log.limitInstall(store.maxInstallBytesPerSecond());
            return log;
        };
    }

    /**
     * @param mayFound whether an empty store founds a broker group
     * @param onBroken called when the replica cannot go on; any thread
     */
    static Replica start(
            BrokerConfig config, boolean mayFound, String clientAddress, LogOpener opener, Consumer<Throwable> onBroken)
            throws IOException {
        ReplicaConfig replica = prepare(config, mayFound, clientAddress);
        GroupClock clock = new GroupClock(replica.log());
        clock.outside().expect(nameServerCount(config, config.nameServers()));
        return Replica.start(replica, opener, clock, cause -> {
            if (cause instanceof OtherGroupException) {
                StoreOwner.release(config.store().logDirectory());
            }
            onBroken.accept(cause);
        });
    }

    /** An address server stands for one NameServer until it has answered. */
    static int nameServerCount(BrokerConfig config, List<String> addresses) {
        return Math.max(addresses.size(), config.discovery().addressServer() == null ? 0 : 1);
    }

    /** Creates the directories of the store, and refuses the store of another broker group. */
    public static ReplicaConfig prepare(BrokerConfig config, boolean mayFound, String clientAddress)
            throws IOException {
        StoreConfig store = config.store();
        StoreOwner.createPrivate(store.logDirectory());
        StoreOwner.check(store.logDirectory(), config.identity().group());
        StoreOwner.createPrivate(store.stateDirectory());
        return ReplicaConfig.of(logConfig(config, mayFound), store.stateDirectory(), clientAddress);
    }

    static CommitLogConfig logConfig(BrokerConfig config) {
        return logConfig(config, !config.identity().joins());
    }

    private static CommitLogConfig logConfig(BrokerConfig config, boolean mayFound) {
        StoreConfig store = config.store();
        return new CommitLogConfig(
                config.identity().raftGroup(),
                config.identity().nodeId(),
                config.identity().peers(),
                store.logDirectory(),
                store.segmentBytes(),
                store.flushMode(),
                store.flushInterval(),
                store.electionTimeout(),
                store.maxInFlightBytes(),
                config.identity().mayLead(),
                StartCheck.raftListenHost(config),
                mayFound,
                PeerSecurity.NONE,
                null);
    }
}
