package io.triadmq.raftlog.jraft.rpc;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.impl.ConnectionClosedEventListener;
import com.alipay.sofa.jraft.rpc.impl.PingRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.ReadIndexRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.TimeoutNowRequestProcessor;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.triadmq.raftlog.jraft.base.JRaftDefaults;
import io.triadmq.raftlog.jraft.transport.PeerNetwork;
import io.triadmq.raftlog.jraft.transport.PeerServer;
import io.triadmq.raftlog.segment.SegmentedLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The Raft port of one replica, by default on the member's own address. Serves what members need and nothing else: JRaft's command
 * service (change peers, transfer, snapshot by anybody who reaches the port) is not registered.
 */
public final class RaftServer {
    /**
     * Votes, transfers, read-index. An install occupies one thread of the receiver
     * until its transfer ends, and a retry of it another.
     */
    private static final int THREADS = 8;

    private static final int MAX_QUEUED_REQUESTS = 4096;

    private final PeerId self;
    private final Endpoint listenAddress;
    private final PeerServer server;
    private final AppendEntriesReceiver receiver;
    private final VoteRequests votes;
    private final ThreadPoolExecutor executor;
    private final ThreadPoolExecutor entries;
    private final ThreadPoolExecutor heartbeats;

    /**
     * @param self this member's name
     * @param log for members that ask for entries of it
     * @param committed index of the last entry of it that is known to be committed
     */
    public RaftServer(
            String group,
            PeerId self,
            Endpoint listenAddress,
            PeerNetwork network,
            SegmentedLog log,
            LongSupplier committed) {
        this.self = self;
        this.listenAddress = listenAddress;
        executor = pool(THREADS, "raft-rpc-" + group);
        entries = pool(1, "raft-entries-" + group);
        heartbeats = pool(1, "raft-heartbeats-" + group);
        server = new PeerServer(listenAddress, network.security(), network.compression());
        receiver = new AppendEntriesReceiver(entries, heartbeats);
        server.registerProcessor(receiver);
        votes = new VoteRequests(executor, group);
        server.registerProcessor(votes);
        server.registerProcessor(new PingRequestProcessor(executor));
        server.registerProcessor(new ReadIndexRequestProcessor(executor));
        server.registerProcessor(new EntryRequests(executor, log, committed));
        server.registerProcessor(new InstallRequests(executor, network.isMember()));
        server.registerProcessor(new TimeoutNowRequestProcessor(executor));
    }

    private static ThreadPoolExecutor pool(int threads, String name) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads,
                threads,
                30,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(MAX_QUEUED_REQUESTS),
                JRaftDefaults.daemonThreads(name + "-"));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Tells when a connection that some member had opened to this port is closed. The listener must not block. */
    public void onConnectionClosed(ConnectionClosedEventListener listener) {
        server.registerConnectionClosedEventListener(listener);
    }

    /** Until this is called, probes get an error. */
    public void onProbe(Function<RequestVoteRequest, Message> answer) {
        votes.onProbe(answer);
    }

    /** @param tryRun runs the handling of a request with entries and returns true, if that cannot block */
    public void inlineEntriesWith(BiPredicate<AppendEntriesRequest, Runnable> tryRun) {
        receiver.inlineWith(tryRun);
    }

    /** Shows arriving heartbeats to {@code observer}, and lets {@code probe} answer pings. */
    public void watchWith(Heartbeats observer, LinkProbe probe) {
        receiver.onHeartbeat(observer::arrived);
        server.registerProcessor(probe);
    }

    /** For short work that blocks on the network. */
    public Executor executor() {
        return executor;
    }

    /** Makes the address known to JRaft; before the node is initialized. */
    public void announce() {
        NodeManager.getInstance().addAddress(self.getEndpoint());
    }

    /**
     * Opens the port. A member that is alone needs none until its group grows. Idempotent.
     *
     * @throws IOException the port cannot be bound
     */
    public void start() throws IOException {
        try {
            server.init(null);
        } catch (UncheckedIOException e) {
            throw new IOException(
                    "cannot listen on " + listenAddress + " for the other nodes (raftPort); stop the process that uses"
                            + " this port (ss -ltnp 'sport = :" + listenAddress.getPort()
                            + "' shows it), or set another one here and"
                            + " in dLegerPeers of all nodes",
                    e.getCause());
        }
    }

    /** Idempotent. The port is free when this returns. */
    public void close() {
        NodeManager.getInstance().removeAddress(self.getEndpoint());
        server.shutdown();
        // Not interrupted: JRaft never counts an install whose wait was interrupted as ended, and a node that stops
        // waits for all of them.
        for (ThreadPoolExecutor pool : List.of(executor, entries, heartbeats)) {
            pool.getQueue().clear();
            pool.shutdown();
        }
    }
}
