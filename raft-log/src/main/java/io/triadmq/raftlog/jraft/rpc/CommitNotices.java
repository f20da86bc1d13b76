package io.triadmq.raftlog.jraft.rpc;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Tells one follower of each commit at once, instead of with the next entries or heartbeat. A notice is an AppendEntries request without
 * entries. It follows the entries on their connection, so it may refer to entries that the follower has not acknowledged yet. The
 * replicator sees neither a notice nor its response, and a heartbeat repairs a lost one.
 *
 * <p>A notice names only a commit of its own term. A commit of a later term says nothing about the entries that this leader has sent.
 *
 * <p>Thread-safe; never blocks.
 */
final class CommitNotices {
    /** Bounds the notices to a follower that does not answer. */
    static final int MAX_IN_FLIGHT = 64;

    private static final int DEFAULT_TIMEOUT = -1;

    /** @param notice refers to the last entry that was sent */
    private record Tail(Endpoint follower, AppendEntriesRequest notice) {}

    private final WindowedReplication.Sender sender;
    private final Executor loop;

    // Guarded by this.
    private @Nullable Tail tail;
    private long committed;
    private long committedTerm;
    private long told;
    private int inFlight;

    /** @param loop sends the notices */
    CommitNotices(WindowedReplication.Sender sender, Executor loop) {
        this.sender = sender;
        this.loop = loop;
    }

    /** Call it after a request with entries has been sent. */
    synchronized void sent(Endpoint follower, AppendEntriesRequest request) {
        int entries = request.getEntriesCount();
        long lastIndex = request.getPrevLogIndex() + entries;
        tail = new Tail(
                follower,
                AppendEntriesRequest.newBuilder()
                        .setGroupId(request.getGroupId())
                        .setServerId(request.getServerId())
                        .setPeerId(request.getPeerId())
                        .setTerm(request.getTerm())
                        .setPrevLogIndex(lastIndex)
                        .setPrevLogTerm(request.getEntries(entries - 1).getTerm())
                        .setCommittedIndex(0)
                        .setData(ByteString.EMPTY)
                        .build());
        told = Math.max(told, Math.min(request.getCommittedIndex(), lastIndex));
        tellIfDue();
    }

    /** The entry with this index and term is committed. */
    synchronized void committed(long index, long term) {
        committed = index;
        committedTerm = term;
        tellIfDue();
    }

    private void tellIfDue() {
        Tail last = tail;
        if (last == null || last.notice().getTerm() != committedTerm || inFlight >= MAX_IN_FLIGHT) {
            return;
        }
        long index = Math.min(committed, last.notice().getPrevLogIndex());
        if (index <= told) {
            return;
        }
        told = index;
        inFlight++;
        try {
            loop.execute(() -> send(
                    last.follower(),
                    last.notice().toBuilder().setCommittedIndex(index).build()));
        } catch (RejectedExecutionException stopped) {
            inFlight--;
        }
    }

    private void send(Endpoint follower, AppendEntriesRequest notice) {
        var _ = sender.send(follower, notice, DEFAULT_TIMEOUT, new RpcResponseClosureAdapter<>() {
            @Override
            public void run(Status status) {
                ended();
            }
        });
    }

    private synchronized void ended() {
        inFlight--;
        tellIfDue();
    }
}
