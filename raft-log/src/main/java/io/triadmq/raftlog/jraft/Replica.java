package io.triadmq.raftlog.jraft;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.EnumOutter.ErrorType;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RaftClientService;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.impl.AbstractClientService;
import com.alipay.sofa.jraft.util.Endpoint;
import io.triadmq.raftlog.AppliedPoint;
import io.triadmq.raftlog.CommitLogConfig;
import io.triadmq.raftlog.Lineage;
import io.triadmq.raftlog.StateMachine;
import io.triadmq.raftlog.jraft.admission.AdmissionStateFile;
import io.triadmq.raftlog.jraft.admission.DiscardedLog;
import io.triadmq.raftlog.jraft.base.FatalErrorLatch;
import io.triadmq.raftlog.jraft.base.JRaftDefaults;
import io.triadmq.raftlog.jraft.base.LoggedMembership;
import io.triadmq.raftlog.jraft.base.PeerReport;
import io.triadmq.raftlog.jraft.base.Peers;
import io.triadmq.raftlog.jraft.base.RosterFile;
import io.triadmq.raftlog.jraft.base.Throttle;
import io.triadmq.raftlog.jraft.identity.IdentityGuard;
import io.triadmq.raftlog.jraft.leadership.FirstElection;
import io.triadmq.raftlog.jraft.leadership.LeaderPreference;
import io.triadmq.raftlog.jraft.leadership.LeaderSuspicion;
import io.triadmq.raftlog.jraft.leadership.LeaderWatch;
import io.triadmq.raftlog.jraft.leadership.LeadershipTransfer;
import io.triadmq.raftlog.jraft.leadership.ProgressMonitor;
import io.triadmq.raftlog.jraft.members.RosterChanges;
import io.triadmq.raftlog.jraft.members.RosterWatch;
import io.triadmq.raftlog.jraft.node.Applier;
import io.triadmq.raftlog.jraft.node.CommittedHistory;
import io.triadmq.raftlog.jraft.node.ElectionRecorder;
import io.triadmq.raftlog.jraft.node.GroupNode;
import io.triadmq.raftlog.jraft.node.InFlight;
import io.triadmq.raftlog.jraft.node.InlineEntries;
import io.triadmq.raftlog.jraft.node.JRaftServices;
import io.triadmq.raftlog.jraft.node.Proposals;
import io.triadmq.raftlog.jraft.node.ReadBarriers;
import io.triadmq.raftlog.jraft.reflect.PrivateMember;
import io.triadmq.raftlog.jraft.rpc.Heartbeats;
import io.triadmq.raftlog.jraft.rpc.JRaftNodeOptions;
import io.triadmq.raftlog.jraft.rpc.PeerRpcClient;
import io.triadmq.raftlog.jraft.rpc.RaftServer;
import io.triadmq.raftlog.jraft.snapshot.ApplyThread;
import io.triadmq.raftlog.jraft.snapshot.InstallCopier;
import io.triadmq.raftlog.jraft.snapshot.InstallOffers;
import io.triadmq.raftlog.jraft.snapshot.InstallRoom;
import io.triadmq.raftlog.jraft.snapshot.InstallStaging;
import io.triadmq.raftlog.jraft.snapshot.InstallTransfer;
import io.triadmq.raftlog.jraft.snapshot.RangeFetcher;
import io.triadmq.raftlog.jraft.snapshot.SnapshotStore;
import io.triadmq.raftlog.jraft.storage.LogRepairer;
import io.triadmq.raftlog.jraft.storage.MembershipHistory;
import io.triadmq.raftlog.jraft.storage.SegmentedLogStorage;
import io.triadmq.raftlog.jraft.storage.VoteFile;
import io.triadmq.raftlog.jraft.transport.PeerNetwork;
import io.triadmq.raftlog.segment.SegmentedLog;
import java.io.IOException;
import java.time.Clock;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The parts of one running replica: built in order, stopped in reverse. */
final class Replica<R> {
    private static final String URI_SCHEME = "remote://";

    private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

    /** JRaft stops within milliseconds unless the disk hangs; a hanging disk must not hang the process for ever. */
    private static final long STOP_TIMEOUT_MILLIS = 15_000;

    private static final long DISK_CHECK_MILLIS = 1_000;

    final CommitLogConfig config;
    final Peers peers;
    final FatalErrorLatch fatalError;
    final InFlight inFlight;
    final MembershipHistory members;
    final ScheduledThreadPoolExecutor timer;
    final SegmentedLog log;
    final VoteFile votes;
    final LogRepairer repairer;
    final SegmentedLogStorage storage;
    final InstallOffers offers;
    final SnapshotStore snapshots;
    final Throttle installThrottle = new Throttle();
    final ElectionRecorder elections;
    final Applier<R> applier;
    final GroupNode node;
    final ReadBarriers barriers;
    final LeaderSuspicion suspicion;
    final RaftServer server;
    final Admission admission;
    final IdentityGuard identity;
    final LeadershipTransfer handovers;
    final Heartbeats heartbeats;
    final ProgressMonitor progress;
    final RosterWatch rosterWatch;
    final RosterChanges changes;
    private final RosterFile rosterFile;
    private final PeerNetwork network;
    private final boolean beginsGeneration;
    final ReplicaStore store;
    final LogScrubber scrubber;
    private volatile @Nullable Proposals proposals;
    private volatile boolean stopped;
    private volatile boolean sealed;

    /** The thread that stops JRaft; null while JRaft runs. Guarded by this object. */
    private @Nullable Thread stopper;

    /** Opens everything but starts nothing. */
    private Replica(CommitLogConfig config, StateMachine<R> machine, Lineage.Rule rule) throws IOException {
        this.config = config;
        GenerationEntry entry = GenerationEntry.begin(config);
        beginsGeneration = entry.isBase();
        rosterFile = new RosterFile(config);
        peers = rosterFile.load();
        network = new PeerNetwork(peers::addressOf, peers::isMember, config.security(), config.compression());
        fatalError = new FatalErrorLatch(config.group() + "/" + config.selfId(), machine::onBroken);
        inFlight = new InFlight(config.maxInFlightBytes());
        store = new ReplicaStore(config, machine, rule, peers, rosterFile, entry, network, fatalError);
        log = store.log;
        votes = store.votes;
        members = store.members;
        repairer = store.repairer;
        identity = store.identity;
        AppliedPoint restored = store.restored;
        DiscardedLog discarded = store.discarded;
        AdmissionStateFile admissionFile = store.admissionFile;
        storage = new SegmentedLogStorage(
                log,
                repairer,
                store.unrepairableRead::verdict,
                members,
                admissionFile,
                fatalError,
                machine::needsFsync);
        offers = new InstallOffers(
                config.directory().resolve(ReplicaStore.OFFERS_DIRECTORY),
                peers::self,
                log,
                config.segmentBytes(),
                machine,
                this::scrubSoon);
        snapshots = new SnapshotStore(restored, storage, offers, this::transfer);
        elections = new ElectionRecorder(config.group(), peers, Clock.systemUTC());
        applier = new Applier<>(machine, restored, log, members, peers, snapshots, fatalError, elections);
        timer = new ScheduledThreadPoolExecutor(1, JRaftDefaults.daemonThreads("raft-timer-" + config.group() + "-"));
        timer.setRemoveOnCancelPolicy(true);
        JRaftDefaults.registerGroupPool(config.group());
        LongSupplier applied = () -> applier.applied().logIndex();
        // After an install the log is the old one for a moment.
        LongSupplier committed = () -> {
            long index = applied.getAsLong(); // first: an install in between makes it too low, and never too high
            return storage.isOutdated() ? 0 : index;
        };
        Endpoint own = peers.configuredAddress();
        Endpoint listen = config.listenHost().isEmpty() ? own : new Endpoint(config.listenHost(), own.getPort());
        server = new RaftServer(config.group(), peers.self(), listen, network, log, committed);
        node = new GroupNode(
                config,
                peers,
                identity,
                store.voterAtStart,
                votes,
                new CommittedHistory(log, discarded, applied, snapshots::installedIndex),
                fatalError,
                log,
                members,
                applier,
                elections,
                running -> identity.addTo(report(running)));
        handovers = new LeadershipTransfer(node, () -> proposals, peers, timer, server.executor());
        heartbeats = new Heartbeats(config.group());
        progress =
                new ProgressMonitor(node, peers, votes, log, applier, inFlight, heartbeats, config.electionTimeout());
        UnrepairableScrubHandler unrepairable =
                new UnrepairableScrubHandler(config.group(), peers, node, handovers, discarded, applied);
        scrubber = new LogScrubber(
                config.group(), store.scrubCursor, log, repairer, store.fetcher, unrepairable, fatalError);
        barriers = new ReadBarriers(node, timer);
        rosterWatch = new RosterWatch(peers, rosterFile, identity, node, server.executor());
        changes = new RosterChanges(peers, node, log, barriers, handovers, this::openPort, server.executor());
        admission = new Admission(
                config,
                peers,
                node,
                identity,
                admissionFile,
                rosterFile,
                rosterWatch::wake,
                barriers,
                log,
                discarded,
                fatalError);
        suspicion = new LeaderSuspicion(config.group(), peers, node, votes, config.mayLead(), timer);
    }

    private PeerReport report(GroupNode running) {
        long committed = running.committedIndex();
        LoggedMembership before = store.loggedMembership();
        boolean settled = committed >= members.lastIndex();
        PeerReport report = peers.report(settled, log.endPosition(), installThrottle.spentBytes());
        return !settled || report.logged().text().equals(before.text())
                ? report
                : peers.report(false, log.endPosition(), installThrottle.spentBytes());
    }

    /** Idempotent. Synchronized with the stop, which closes the port. */
    private synchronized void openPort() throws IOException {
        if (stopped) {
            throw new IOException("the replica is closed");
        }
        server.start();
    }

    static <R> Replica<R> start(CommitLogConfig config, StateMachine<R> machine, Lineage.Rule rule) throws IOException {
        PrivateMember.checkAll();
        Replica<R> replica = new Replica<>(config, machine, rule);
        try {
            boolean startsSealed = !replica.store.sealAtStart.seals().isEmpty();
            if (startsSealed) {
                replica.identity.seal();
            }
            replica.run(machine);
            if (startsSealed) {
                replica.seal();
            }
            return replica;
        } catch (IOException | RuntimeException e) {
            replica.stop();
            throw e;
        }
    }

    private void run(StateMachine<R> machine) throws IOException {
        NodeOptions options = JRaftNodeOptions.of(config, network);
        options.setInitialConf(peers.initialConfiguration());
        options.setFsm(applier);
        options.setServiceFactory(new JRaftServices(storage, votes, snapshots));
        // JRaft only checks that these are not blank; our storages know their places.
        options.setLogUri(ReplicaStore.LOG_DIRECTORY);
        options.setRaftMetaUri(ReplicaStore.VOTE_FILE);
        options.setSnapshotUri(ReplicaStore.INSTALL_DIRECTORY);
        server.onConnectionClosed(new LeaderWatch(
                peers::self, peers::addressOf, node::getLeaderId, votes::term, server.executor(), (dead, term) -> {
                    elections.leaderDead(dead, term);
                    suspicion.raise(dead, term);
                }));
        server.announce();
        if (peers.needsPort()) {
            // The port first: members that ask before the node is there get an error and ask again.
            server.start();
        }
        if (!node.init(options)) {
            Throwable cause = fatalError.cause();
            throw cause instanceof IOException io ? io : new IOException("JRaft refused to start, see the log", cause);
        }
        store.calls.started(node.getRpcService());
        if (peerClient() instanceof PeerRpcClient client) {
            client.installWindows();
            client.sendThrough(heartbeats);
            client.findInMemoryWith(storage::needsNoRead);
            applier.onCommit(client::committed);
            proposals = new Proposals(node, client);
        }
        server.inlineEntriesWith(new InlineEntries(node, votes, storage)::tryRun);
        identity.follow(applier::applied, () -> {
            rosterWatch.wake();
            admission.resume();
        });
        server.onProbe(node.probes()::answer);
        members.onChange(rosterWatch::wake);
        rosterWatch.addListener(roster -> sizeWindows(options));
        rosterWatch.start();
        scrubber.start();
        offers.start(new ApplyThread(node));
        snapshots.started(applier::applied);
        fatalError.onTrip(this::stopServing);
        admission.start();
        timer.scheduleWithFixedDelay(this::housekeep, DISK_CHECK_MILLIS, DISK_CHECK_MILLIS, TimeUnit.MILLISECONDS);
        progress.start(server);
        if (!config.mayLead()) {
            LeaderPreference preference = new LeaderPreference(node, handovers, config.electionTimeout());
            var unused = timer.scheduleWithFixedDelay(
                    preference::look, 0, LeaderPreference.LOOK_MILLIS, TimeUnit.MILLISECONDS);
        } else if (beginsGeneration && !peers.isSoleVoter()) {
            new FirstElection(peers, node, votes, server.executor(), timer).start();
        }
    }

    /** The replication windows share their memory among the nodes of the initial configuration. */
    private void sizeWindows(NodeOptions options) {
        options.setInitialConf(new Configuration(peers.membership().nodes()));
    }

    private void scrubSoon() {
        scrubber.soon();
    }

    private InstallCopier transfer(String uri, RaftClientService rpc) {
        // remote://host:port/readerId
        PeerId from = new PeerId();
        int slash = uri.lastIndexOf('/');
        boolean known = uri.startsWith(URI_SCHEME) && from.parse(uri.substring(URI_SCHEME.length(), slash));
        long readerId = known ? Long.parseLong(uri.substring(slash + 1)) : -1;
        InstallTransfer transfer = new InstallTransfer(
                log,
                config.segmentBytes(),
                new InstallStaging(config.directory().resolve(ReplicaStore.INSTALL_DIRECTORY)),
                new InstallRoom(log, snapshots::durableIndex),
                new RangeFetcher(rpc, from.getEndpoint(), readerId, installThrottle),
                from.getEndpoint(),
                readerId);
        return new InstallCopier(transfer, config.group() + "/" + config.selfId());
    }

    /** The log forces in the background too; a failure there must not wait for the next entry to be noticed. */
    private void housekeep() {
        Throwable cause = log.brokenBy();
        if (cause != null) {
            fatalError.trip("writing the log", cause);
        }
        offers.withdrawIfIdle();
    }

    /** Gives up leadership and leaves the group, whatever found the damage. */
    private void stopServing() {
        if (timer.isShutdown()) {
            return;
        }
        timer.execute(() -> node.onError(
                new RaftException(ErrorType.ERROR_TYPE_LOG, RaftError.EIO, "broken: %s", fatalError.cause())));
    }

    /** @throws IllegalStateException the node is stopping */
    void propose(Task task) {
        Proposals own = proposals;
        if (own == null) {
            node.apply(task); // the application has given JRaft another transport
        } else {
            own.add(task);
        }
    }

    /** For an append that raced with the stop: ends what nobody else will end any more. */
    void endPendingOnceStopped() {
        if (stopped || sealed) {
            inFlight.endAllUnknown("the replica was closed");
        }
    }

    /**
     * Stops Raft until the next start, and fsyncs the log. The log stays readable, and no longer changes. Idempotent.
     *
     * @throws IOException JRaft may still write, or the log is not on disk
     */
    synchronized void seal() throws IOException {
        if (stopped) {
            throw new IOException("the replica is closed");
        }
        identity.seal();
        sealed = true;
        scrubber.stop();
        if (!stopNode()) {
            throw new IOException("Raft did not stop within " + STOP_TIMEOUT_MILLIS + " ms");
        }
        server.close();
        inFlight.endAllUnknown("the node was sealed for a site takeover");
        log.force();
        // A sealed node applies no entry, so after a power cut only this file has the founding time.
        if (!identity.save(true)) {
            throw new IOException("the identity file cannot be written");
        }
        store.unmarkBoot();
    }

    boolean isStopped() {
        return stopped;
    }

    boolean isSealed() {
        return sealed;
    }

    /** Blocks until JRaft has stopped. Idempotent. */
    synchronized void stop() {
        if (stopped) {
            return;
        }
        stopNode();
        server.close();
        NodeManager.getInstance().removeAddress(peers.self().getEndpoint());
        identity.save(true);
        finish();
        store.unmarkBoot();
    }

    /** Cuts all connections before anything else happens. */
    synchronized void crash() {
        if (stopped) {
            return;
        }
        server.close();
        if (peerClient() instanceof PeerRpcClient client) {
            client.mute();
        }
        stopNode();
        finish();
        store.afterSimulatedCrash();
    }

    void dropConnections() {
        if (peerClient() instanceof PeerRpcClient client) {
            client.dropConnections();
        }
    }

    void setFollowersWithReaders(Set<String> nodeIds) {
        if (peerClient() instanceof PeerRpcClient client) {
            client.setFollowersWithReaders(
                    nodeIds.stream().map(peers::name).filter(Objects::nonNull).collect(Collectors.toSet()));
        }
    }

    long roundTripNanos() {
        return peerClient() instanceof PeerRpcClient client ? client.roundTripNanos() : 0;
    }

    private RpcClient peerClient() {
        return ((AbstractClientService) node.getRpcService()).getRpcClient();
    }

    private Thread beginStop() {
        progress.stop();
        admission.cancel();
        changes.stop();
        rosterWatch.stop();
        Thread thread = new Thread(
                () -> {
                    node.shutdown();
                    try {
                        node.join();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                },
                "raft-stop-" + config.group());
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    /** Returns whether JRaft has stopped. */
    private boolean stopNode() {
        if (stopper == null) {
            stopper = beginStop();
        }
        try {
            stopper.join(STOP_TIMEOUT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (stopper.isAlive()) {
            LOG.warn("replica {}/{} did not stop within {} ms", config.group(), config.selfId(), STOP_TIMEOUT_MILLIS);
        }
        return !stopper.isAlive();
    }

    private void finish() {
        timer.shutdownNow();
        scrubber.stop();
        store.calls.close();
        offers.close();
        fatalError.retire();
        stopped = true;
        inFlight.endAllUnknown("the replica was closed");
        store.closeFiles();
        scrubber.logClosed();
    }
}
