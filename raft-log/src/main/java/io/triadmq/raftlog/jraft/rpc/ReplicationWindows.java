package io.triadmq.raftlog.jraft.rpc;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.ReplicatorOptions;
import com.alipay.sofa.jraft.rpc.RaftClientService;
import com.alipay.sofa.jraft.rpc.impl.AbstractClientService;
import com.alipay.sofa.jraft.storage.LogManager;
import io.triadmq.raftlog.jraft.base.JRaftDefaults;
import io.triadmq.raftlog.jraft.reflect.ReplicatorInternals;
import io.triadmq.raftlog.jraft.transport.CompressedEntries;
import io.triadmq.raftlog.jraft.transport.PeerClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * Gives each replicator of a node the {@link ReplicationWindow} of its follower.
 *
 * <p>JRaft limits the number of requests in flight, and each request holds its entries in memory. It has no
 * hook for another limit. It makes the options of every replicator as a copy of one template, so this class replaces the
 * template. A window outlives its replicator, because the requests of an earlier term hold memory until they end.
 *
 * <p>Thread-safe.
 */
final class ReplicationWindows {
    /** The part of the heap for the windows of all followers together. */
    private static final int HEAP_DIVISOR = 16;

    /** What JRaft's own limit allows when entries are small. */
    private static final long MAX_BYTES = (long) JRaftDefaults.MAX_INFLIGHT_REQUESTS * JRaftDefaults.MAX_BODY_BYTES;

    private static final ThreadFactory THREADS = JRaftDefaults.daemonThreads("raft-replicator-");

    private final ReplicatorGroup replicators;
    private final Supplier<PeerClient> client;
    private final Map<PeerId, ReplicationWindow> windows = new ConcurrentHashMap<>();
    private final Map<PeerId, WindowedReplication> newest = new ConcurrentHashMap<>();
    private volatile LongPredicate inMemory = index -> false;
    private volatile boolean anyHasReaders;
    private boolean installed;

    ReplicationWindows(ReplicatorGroup replicators, Supplier<PeerClient> client) {
        this.client = client;
        this.replicators = replicators;
    }

    /** The limit of one follower's window. */
    static long limitBytes(long heapBytes, int followers) {
        long share = heapBytes / HEAP_DIVISOR / Math.max(1, followers);
        return Math.max(JRaftDefaults.MAX_BODY_BYTES, Math.min(MAX_BYTES, share));
    }

    /** To be called after JRaft has started and before the node can lead. Idempotent. */
    synchronized void install() {
        if (installed) {
            return;
        }
        ReplicatorInternals.replaceOptions(replicators, Options::new);
        installed = true;
    }

    void findInMemoryWith(LongPredicate test) {
        inMemory = test;
    }

    /** See {@link WindowedReplication#takeIfIdle}. Spare followers come last, so that no commit waits while a batch is encrypted. */
    List<Runnable> takeIdleReplicators(int entries, long bytes) {
        List<Runnable> idle = new ArrayList<>();
        for (WindowedReplication replication : newest.values()) {
            Runnable resume = replication.takeIfIdle(entries, bytes);
            if (resume != null) {
                idle.add(replication.isSpare() ? idle.size() : 0, resume);
            }
        }
        return idle;
    }

    /** Applies to the present replicators; those of a later term start without readers. */
    void setFollowersWithReaders(Set<PeerId> followers) {
        newest.forEach((follower, replication) -> replication.setHasReaders(followers.contains(follower)));
        anyHasReaders = !followers.isEmpty();
    }

    void committed(long index, long term) {
        if (anyHasReaders) {
            newest.values().forEach(replication -> replication.committed(index, term));
        }
    }

    /** Such an entry leaves from the replicator's thread, as an entry on disk does. */
    private boolean isCompressed(LogManager log, long index) {
        LogEntry entry = client.get().offersCompression() ? log.getEntry(index) : null;
        return entry != null
                && entry.getData() != null
                && CompressedEntries.isWorthIt(entry.getData().remaining());
    }

    /** JRaft's own method would pass every answer to another thread. */
    private static WindowedReplication.Sender sender(RaftClientService rpc) {
        return (follower, request, timeoutMillis, done) -> rpc.checkConnection(follower, true)
                ? ((AbstractClientService) rpc).invokeWithDone(follower, request, done, timeoutMillis, Runnable::run)
                : rpc.appendEntries(follower, request, timeoutMillis, done);
    }

    /** Needs no shutdown: the thread ends when it is idle. */
    private static Executor replicatorThread() {
        return new ThreadPoolExecutor(0, 1, 30, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), THREADS);
    }

    /** The template, and its copies. JRaft sets the follower of a copy before it starts the replicator. */
    private final class Options extends ReplicatorOptions {
        Options(ReplicatorOptions from) {
            setReplicatorType(from.getReplicatorType());
            setDynamicHeartBeatTimeoutMs(from.getDynamicHeartBeatTimeoutMs());
            setElectionTimeoutMs(from.getElectionTimeoutMs());
            setGroupId(from.getGroupId());
            setServerId(from.getServerId());
            setLogManager(from.getLogManager());
            setBallotBox(from.getBallotBox());
            setNode(from.getNode());
            setTerm(from.getTerm());
            setSnapshotStorage(from.getSnapshotStorage());
            setRaftRpcService(from.getRaftRpcService());
            setTimerManager(from.getTimerManager());
        }

        @Override
        public ReplicatorOptions copy() {
            return new Options(this);
        }

        @Override
        public void setPeerId(PeerId follower) {
            super.setPeerId(follower);
            int followers = getNode().getOptions().getInitialConf().size() - 1;
            long limit = limitBytes(Runtime.getRuntime().maxMemory(), followers);
            LogManager log = getLogManager();
            WindowedReplication replication = new WindowedReplication(
                    windows.computeIfAbsent(follower, first -> new ReplicationWindow(limit)),
                    log,
                    getRaftRpcService(),
                    sender(getRaftRpcService()),
                    replicatorThread(),
                    index -> inMemory.test(index) && !isCompressed(log, index),
                    getBallotBox()::getLastCommittedIndex,
                    client.get().dataLoop());
            newest.put(follower, replication);
            setLogManager(replication.log());
            setRaftRpcService(replication.rpc());
        }
    }
}
