package io.triadmq.raftlog.jraft.rpc;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.triadmq.raftlog.jraft.transport.Lane;
import io.triadmq.raftlog.jraft.transport.PeerClient;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The {@link PeerClient} as JRaft sees it. JRaft's ping only asks "is there a connection".
 *
 * <p>JRaft pings while it holds the node's write lock (when it starts to vote, when it becomes leader), one member after
 * the other, and waits up to a second for each that does not answer. A member that is frozen or behind a dropped link
 * would so delay the election of another by its own silence. Here a ping opens the connection, with a short limit, and
 * does not wait for an answer; an address that did not react is not waited for again for a moment.
 */
public final class PeerRpcClient implements RpcClient {
    /** A member that lives accepts within a round trip; a dead process refuses at once. Only silence costs this. */
    static final int CONNECT_TIMEOUT_MILLIS = 200;

    private static final long SILENCE_REMEMBERED_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Map<Endpoint, Long> silentSince = new ConcurrentHashMap<>();
    private volatile @Nullable PeerClient client;
    private volatile @Nullable ReplicatorGroup replicators;
    private volatile @Nullable ReplicationWindows windows;
    private volatile @Nullable Heartbeats heartbeats;

    @Override
    public boolean init(RpcOptions options) {
        client = new PeerClient(JRaftNodeOptions.network(options), this::connected);
        return true;
    }

    @Override
    public void shutdown() {
        client().close();
    }

    @Override
    public void registerConnectEventListener(ReplicatorGroup group) {
        replicators = group;
        windows = new ReplicationWindows(group, this::client);
    }

    /** A leader starts the replicator of a member that was down when its term began. */
    private void connected(Endpoint name) {
        ReplicatorGroup group = replicators;
        if (group != null) {
            group.checkReplicator(new PeerId(name, 0), true);
        }
    }

    /** Gives every later replicator its {@link ReplicationWindow}. Call it after JRaft has started. Idempotent. */
    public void installWindows() {
        ReplicationWindows ofNode = windows;
        if (ofNode != null) {
            ofNode.install();
        }
    }

    /** @param inMemory whether an entry needs no read from disk; only such entries are sent from the {@link #dataLoop} */
    public void findInMemoryWith(LongPredicate inMemory) {
        ReplicationWindows ofNode = windows;
        if (ofNode != null) {
            ofNode.findInMemoryWith(inMemory);
        }
    }

    /** See {@link io.triadmq.raftlog.CommitLog#setFollowersWithReaders}. */
    public void setFollowersWithReaders(Set<PeerId> followers) {
        ReplicationWindows ofNode = windows;
        if (ofNode != null) {
            ofNode.setFollowersWithReaders(followers);
        }
    }

    /** Tells the followers with readers that the entry with this index and term is committed. Never blocks. */
    public void committed(long index, long term) {
        ReplicationWindows ofNode = windows;
        if (ofNode != null) {
            ofNode.committed(index, term);
        }
    }

    /** Passes every later heartbeat and entry through {@code control}. */
    public void sendThrough(Heartbeats control) {
        heartbeats = control;
        // Entries of an ended term would keep a slow link busy.
        control.onTermEnd(() -> client().disconnect(Lane.DATA));
    }

    /** The event loop that writes entries to the followers. It rejects tasks after {@link #shutdown}. */
    public Executor dataLoop() {
        return client().dataLoop();
    }

    /** See {@link PeerClient#roundTripNanos}. */
    public long roundTripNanos() {
        return client().roundTripNanos();
    }

    /**
     * The replicators that wait for new entries. The caller must run them in this order after its append; none of them blocks.
     *
     * @param entries the number of entries that the caller is about to append
     * @param bytes their payload
     */
    public List<Runnable> takeIdleReplicators(int entries, long bytes) {
        ReplicationWindows ofNode = windows;
        return ofNode == null ? List.of() : ofNode.takeIdleReplicators(entries, bytes);
    }

    @Override
    public boolean checkConnection(Endpoint name) {
        return client().isConnected(name);
    }

    /** Does not wait for the connection that it starts. */
    @Override
    public boolean checkConnection(Endpoint name, boolean createIfAbsent) {
        try {
            if (createIfAbsent) {
                var unused = client().connect(name);
            }
            return checkConnection(name);
        } catch (RemotingException stopped) {
            return false;
        }
    }

    @Override
    public void closeConnection(Endpoint name) {
        client().disconnect(name);
    }

    @Override
    public Object invokeSync(Endpoint name, Object request, @Nullable InvokeContext context, long timeoutMillis)
            throws InterruptedException, RemotingException {
        if (request instanceof PingRequest) {
            connect(name);
            return ErrorResponse.newBuilder().setErrorCode(0).build();
        }
        CompletableFuture<Object> answer = new CompletableFuture<>();
        InvokeCallback callback = (response, failure) -> {
            if (failure == null) {
                answer.complete(response);
            } else {
                answer.completeExceptionally(failure);
            }
        };
        invokeAsync(name, request, context, callback, timeoutMillis);
        try {
            return answer.get();
        } catch (ExecutionException e) {
            throw remoting(e);
        }
    }

    @Override
    public void invokeAsync(
            Endpoint name, Object request, @Nullable InvokeContext context, InvokeCallback callback, long timeoutMillis)
            throws RemotingException {
        if (request instanceof RequestVoteRequest) {
            // A node with followers asks for votes after JRaft has started and before it leads.
            installWindows();
        }
        Heartbeats control = heartbeats;
        Message sent = control != null && request instanceof AppendEntriesRequest entries
                ? control.outgoing(entries)
                : (Message) request;
        client().call(name, sent, callback, Math.toIntExact(timeoutMillis));
    }

    /** Nothing leaves this client any more, as if the process had died. */
    public void mute() {
        client().stop();
    }

    /** As if the network had lost them; the next request opens new ones. */
    public void dropConnections() {
        client().disconnectAll();
    }

    private void connect(Endpoint name) throws InterruptedException, RemotingException {
        Long silent = silentSince.get(name);
        boolean wasSilent = silent != null && System.nanoTime() - silent < SILENCE_REMEMBERED_NANOS;
        try {
            client().connect(name).get(wasSilent ? 0 : CONNECT_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
            silentSince.remove(name);
        } catch (ExecutionException e) {
            throw remoting(e);
        } catch (TimeoutException e) {
            if (!wasSilent) {
                silentSince.put(name, System.nanoTime());
            }
            throw new RemotingException("no answer from " + name);
        }
    }

    private static RemotingException remoting(ExecutionException e) {
        return e.getCause() instanceof RemotingException cause ? cause : new RemotingException(e);
    }

    private PeerClient client() {
        return Objects.requireNonNull(client, "the client is not initialized");
    }
}
