package io.triadmq.raftlog.jraft.rpc;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.RaftClientService;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.alipay.sofa.jraft.storage.LogManager;
import com.alipay.sofa.jraft.storage.LogManager.NewLogCallback;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.ThreadId;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.triadmq.raftlog.jraft.reflect.ReplicatorInternals;
import io.triadmq.raftlog.jraft.transport.Lane;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The log and the RPC client as one JRaft replicator sees them. While the follower's window is closed, the log seems to
 * have no further entry. The replicator then waits for new entries as usual, and is woken when the window opens. The same
 * holds during a {@link FollowerLinger}.
 *
 * <p>The replicator calls both under its own lock. While the follower keeps up, the event loop of its socket runs the
 * replicator: for new entries, and for successful answers. A thread of this class does so whenever the replicator may
 * block, as when it reads old entries from disk.
 */
final class WindowedReplication {
    /** Not negative, so the replicator counts as waiting, and no id that JRaft's log hands out. */
    private static final long OWN_WAIT_ID = Long.MAX_VALUE;

    private static final int DEFAULT_TIMEOUT = -1;

    /** Fewer than the storage keeps in memory. */
    private static final int NEAR_ENTRIES = 48;

    /** Sends a request, and runs its callback on the event loop. */
    interface Sender {
        Future<Message> send(
                Endpoint follower,
                AppendEntriesRequest request,
                int timeoutMillis,
                RpcResponseClosure<AppendEntriesResponse> done);
    }

    /** The replicator waits in JRaft's log for the next entry, or with {@link #OWN_WAIT_ID} for the end of a linger. */
    private record Waiting(long id, Runnable resume) {}

    private final EntryPayloads payloads = new EntryPayloads();
    private final CommitPace commits = new CommitPace();
    private final FollowerLinger linger = new FollowerLinger();
    private final AtomicReference<@Nullable Waiting> waiting = new AtomicReference<>();
    private final AtomicLong lastSent = new AtomicLong();
    private final AtomicLong lastAnswered = new AtomicLong();
    private final AtomicBoolean probing = new AtomicBoolean();
    private final ReplicationWindow window;
    private final LogManager log;
    private final RaftClientService rpc;
    private final Sender sender;
    private final Executor mayBlock;
    private final LongPredicate inMemory;
    private final LongSupplier commitIndex;
    private final ScheduledExecutorService loop;
    private final CommitNotices notices;

    /** Whether readers wait at the follower. It then gets each entry and each commit at once. */
    private volatile boolean hasReaders;

    /** Known from the replicator's first wait on. */
    private volatile @Nullable Lock replicatorLock;

    /** Every request names the term of the entry before it, and JRaft would read that whole entry to learn it. */
    private LogId lastRead = new LogId(0, 0);

    /** @param mayBlock runs its tasks in order */
    WindowedReplication(
            ReplicationWindow window,
            LogManager log,
            RaftClientService rpc,
            Sender sender,
            Executor mayBlock,
            LongPredicate inMemory,
            LongSupplier commitIndex,
            ScheduledExecutorService loop) {
        this.commitIndex = commitIndex;
        this.loop = loop;
        this.notices = new CommitNotices(sender, loop);
        this.inMemory = inMemory;
        this.sender = sender;
        this.mayBlock = mayBlock;
        this.window = window;
        this.log = log;
        this.rpc = rpc;
    }

    LogManager log() {
        return proxy(LogManager.class, (self, method, arguments) -> switch (method.getName()) {
            case "getEntry" -> entry((Long) arguments[0]);
            case "getTerm" -> term((Long) arguments[0]);
            case "wait" -> awaitEntries((Long) arguments[0], (NewLogCallback) arguments[1], arguments[2]);
            default -> pass(log, method, arguments);
        });
    }

    @SuppressWarnings("unchecked") // the type of appendEntries' last parameter
    RaftClientService rpc() {
        return proxy(
                RaftClientService.class,
                (self, method, arguments) -> method.getName().equals("appendEntries")
                        ? send(
                                (Endpoint) arguments[0],
                                (AppendEntriesRequest) arguments[1],
                                (Integer) arguments[2],
                                (RpcResponseClosure<AppendEntriesResponse>) arguments[3])
                        : pass(rpc, method, arguments));
    }

    /**
     * Ends the replicator's wait for new entries, so that JRaft does not wake it on a pool thread.
     *
     * @param entries the number of entries that the caller is about to append
     * @param bytes their payload
     * @return the caller must run this after its append; it does not block. Null when the replicator does not wait.
     */
    @Nullable
    Runnable takeIfIdle(int entries, long bytes) {
        linger.appended(entries, bytes, System.nanoTime());
        Waiting taken = waiting.get();
        if (taken == null || (taken.id() == OWN_WAIT_ID && lingers()) || !waiting.compareAndSet(taken, null)) {
            return null;
        }
        return taken.id() == OWN_WAIT_ID || log.removeWaiter(taken.id()) ? () -> runReplicator(taken.resume()) : null;
    }

    boolean isSpare() {
        return linger.isSpare();
    }

    void setHasReaders(boolean value) {
        hasReaders = value;
    }

    /** The entry with this index and term is committed. Never blocks. */
    void committed(long index, long term) {
        if (hasReaders) {
            notices.committed(index, term);
        }
    }

    private boolean lingers() {
        return lingerNanos() > 0;
    }

    private long lingerNanos() {
        return hasReaders ? 0 : linger.remainingNanos(System.nanoTime());
    }

    /** Runs the step on this thread if it cannot block. */
    private void runReplicator(Runnable step) {
        Lock lock = replicatorLock;
        if (lock != null && lock.tryLock()) {
            try {
                if (needsNoRead()) {
                    step.run();
                    return;
                }
            } finally {
                lock.unlock();
            }
        }
        mayBlock.execute(step);
    }

    /** Whether all that the replicator has yet to send is in memory, and so neither on disk only nor in a snapshot. */
    private boolean needsNoRead() {
        long sent = lastRead.getIndex();
        long last = log.getLastLogIndex();
        if (sent + NEAR_ENTRIES < last || sent < log.getFirstLogIndex()) {
            return false;
        }
        for (long index = sent + 1; index <= last; index++) {
            if (!inMemory.test(index)) {
                return false;
            }
        }
        return true;
    }

    private @Nullable LogEntry entry(long index) {
        if (!window.isOpen() || lingers()) {
            endWaitBeyond(index);
            return null;
        }
        LogEntry entry = payloads.isFull() ? null : log.getEntry(index);
        if (entry == null) {
            return null;
        }
        lastRead = entry.getId();
        return payloads.detach(entry);
    }

    /**
     * Wakes a replicator that waits for the log to grow, although it has gone back to an entry that is held now. A replicator has only
     * one wait, so it would not wait for the window or the linger, and the follower would get nothing until the next append.
     */
    private void endWaitBeyond(long heldIndex) {
        Waiting inLog = waiting.get();
        if (inLog != null
                && inLog.id() != OWN_WAIT_ID
                && heldIndex <= log.getLastLogIndex()
                && waiting.compareAndSet(inLog, null)
                && log.removeWaiter(inLog.id())) {
            mayBlock.execute(inLog.resume());
        }
    }

    /** A leader never replaces its own entries, so a term that was read stays right until the entry is compacted. */
    private long term(long index) {
        payloads.clear(); // every request begins with this question
        if (index == lastRead.getIndex() && lastRead.getTerm() > 0 && index >= log.getFirstLogIndex()) {
            return lastRead.getTerm();
        }
        lastRead = new LogId(index, log.getTerm(index));
        return lastRead.getTerm();
    }

    private long awaitEntries(long lastIndex, NewLogCallback callback, Object replicator) {
        replicatorLock = ReplicatorInternals.lockOf((ThreadId) replicator);
        Runnable resume = () -> callback.onNewLog(replicator, 0);
        if (window.await(resume)) {
            return OWN_WAIT_ID;
        }
        if (log.getLastLogIndex() > lastIndex && resumeAfterLinger(resume)) {
            return OWN_WAIT_ID;
        }
        long id = log.wait(lastIndex, callback, replicator);
        waiting.set(new Waiting(id, resume));
        return id;
    }

    /** @return false if there is no linger to wait for */
    private boolean resumeAfterLinger(Runnable resume) {
        long nanos = lingerNanos();
        if (nanos == 0) {
            return false;
        }
        Waiting lingering = new Waiting(OWN_WAIT_ID, resume);
        waiting.set(lingering);
        Runnable end = () -> {
            if (waiting.compareAndSet(lingering, null)) {
                runReplicator(resume);
            }
        };
        try {
            var unused = loop.schedule(end, nanos, TimeUnit.NANOSECONDS);
            return true;
        } catch (RejectedExecutionException stopped) {
            return false;
        }
    }

    private Future<Message> send(
            Endpoint follower,
            AppendEntriesRequest request,
            int timeoutMillis,
            RpcResponseClosure<AppendEntriesResponse> done) {
        if (request.getEntriesCount() > 0) {
            AppendEntriesRequest.Builder whole = request.toBuilder();
            payloads.attach(whole);
            long now = System.nanoTime();
            long paced =
                    commits.tell(request.getCommittedIndex(), whole.getData().size(), now);
            boolean atOnce = hasReaders;
            if (!atOnce) {
                whole.setCommittedIndex(paced);
            }
            linger.sent(lastIndexOf(request) == log.getLastLogIndex(), now);
            Future<Message> response = sendCounted(follower, whole.build(), timeoutMillis, done);
            if (atOnce) {
                notices.sent(follower, request);
            }
            return response;
        }
        if (Lane.of(request) == Lane.DATA) {
            return sendCounted(follower, request, timeoutMillis, done);
        }
        commits.heartbeatTold(request.getCommittedIndex());
        if (window.isFailing() && probing.compareAndSet(false, true)) {
            probe(follower, request);
        }
        return rpc.appendEntries(follower, request, timeoutMillis, done);
    }

    /**
     * Sends a copy of a heartbeat behind the entries; its answer opens the window. The replicator's own probe is not enough,
     * because an older request may fail after that probe was sent.
     */
    private void probe(Endpoint follower, AppendEntriesRequest heartbeat) {
        AppendEntriesRequest copy =
                heartbeat.toBuilder().setData(ByteString.EMPTY).build();
        var unused = sendCounted(follower, copy, DEFAULT_TIMEOUT, new RpcResponseClosureAdapter<>() {
            @Override
            public void run(Status status) {
                probing.set(false);
            }
        });
    }

    private Future<Message> sendCounted(
            Endpoint follower,
            AppendEntriesRequest request,
            int timeoutMillis,
            RpcResponseClosure<AppendEntriesResponse> done) {
        ReplicationWindow.Ticket ticket = window.sent(request.getData().size());
        boolean hasEntries = request.getEntriesCount() > 0;
        long term = request.getTerm();
        long lastIndex = lastIndexOf(request);
        long sentAt = System.nanoTime();
        long number = lastSent.incrementAndGet();
        try {
            return sender.send(follower, request, timeoutMillis, new RpcResponseClosureAdapter<>() {
                @Override
                public void run(Status status) {
                    // After any other answer the replicator may search the log, or take the node's lock. It holds back
                    // an answer that overtook this one, and would handle that now.
                    boolean overtaken = lastAnswered.getAndAccumulate(number, Math::max) > number;
                    if (hasEntries
                            && !overtaken
                            && status.isOk()
                            && getResponse().getSuccess()
                            && getResponse().getTerm() == term) {
                        linger.acknowledged(commitIndex.getAsLong() >= lastIndex, System.nanoTime() - sentAt);
                        runReplicator(() -> answered(status));
                    } else {
                        mayBlock.execute(() -> answered(status));
                    }
                }

                private void answered(Status status) {
                    Runnable waiter = window.ended(ticket, status.isOk());
                    try {
                        if (status.isOk()) {
                            done.setResponse(getResponse());
                        }
                        done.run(status);
                    } finally {
                        if (waiter != null) {
                            waiter.run();
                        }
                    }
                }
            });
        } catch (RuntimeException e) {
            // The replicator is sending, so the window has no waiter that it needs.
            window.ended(ticket, false);
            throw e;
        }
    }

    private static long lastIndexOf(AppendEntriesRequest request) {
        return request.getPrevLogIndex() + request.getEntriesCount();
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static @Nullable Object pass(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }
}
