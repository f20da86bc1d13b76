package io.triadmq.broker.cluster.messaging.forward;

import io.triadmq.broker.state.Leadership;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import io.triadmq.protocol.transport.RpcClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards requests that only the leader may execute, so that clients can use any node.
 *
 * <ul>
 *   <li>The leader executes the request itself. After {@link TriadCode#NOT_LEADER} nothing was executed, and the next
 *       cases apply.
 *   <li>With a known leader, the node forwards the request with the client's address. A receiver that does not
 *       lead answers NOT_LEADER.
 *   <li>Without a leader, the node holds the request for at most {@link ForwardingLimits#holdTimeout()}. It holds it only
 *       briefly if the leader has been missing for longer than an election takes.
 * </ul>
 *
 * <p>No client retries a one-way request, so the forwarder does. It forwards the request as a two-way request, holds it
 * for longer, and responds once the request is finished. Only an offset commit stays one-way; see {@link
 * RelayedRequest#hasNoResponse}. A node that gets a one-way request from another node treats it as a client's, because
 * NOT_LEADER would not reach the sender. Each such hop leads to the leader of a later term.
 *
 * <p>A request that is unsafe when late is dropped once its client has disconnected, because this node may have been
 * paused or partitioned.
 *
 * <p>Only idempotent requests are retried after a lost response, or when the leader changes before it responds. Held
 * requests keep their order. Thread-safe; never blocks.
 */
public final class RequestForwarder {
    private static final Logger LOG = LoggerFactory.getLogger(RequestForwarder.class);

    /** How soon a held request looks for a leader again, besides every change of leadership. */
    private static final long RETRY_MILLIS = 20;

    private static final long DISCONNECT_WAIT_MILLIS = 50;

    /** No client waits for a one-way request, so it may outlast a leadership transfer that fails after 5 s. */
    private static final Duration ONE_WAY_HOLD_TIMEOUT = Duration.ofSeconds(10);

    /** The connection to the leader carries at most 65,536 requests at a time. A quarter of that stays free for sends. */
    private static final int MAX_FORWARDED_POLLS = 49_152;

    private final Leadership leadership;
    private final RpcClient rpc;
    private final ScheduledExecutorService timer;
    private final LongSupplier nanoClock;
    private final ForwardingLimits limits;
    private final IntFunction<RetrySafety> safetyByCode;
    private final BooleanSupplier refusing;
    private final PendingResponses pending = new PendingResponses();
    private final AtomicInteger forwardedPolls = new AtomicInteger();

    private final Object lock = new Object();
    // Guarded by lock.
    private final Deque<RelayedRequest> held = new ArrayDeque<>();
    /** The held requests that are no long polls, and their bytes. */
    private int limitedCount;

    private long limitedBytes;
    private boolean retryScheduled;
    /** How many requests were put back, after an attempt that found no leader. */
    private long putBack;

    private boolean closed;

    /** The size of {@link #held}. Every request reads it, so it needs no lock. */
    private volatile int heldCount;

    /** When the leader was lost; null while one is known. */
    private volatile @Nullable Long leaderlessSince;

    /** @param refusing while true, a request that finds a leader fails as if it had found none */
    public RequestForwarder(
            Leadership leadership,
            RpcClient rpc,
            ScheduledExecutorService timer,
            LongSupplier nanoClock,
            ForwardingLimits limits,
            IntFunction<RetrySafety> safetyByCode,
            BooleanSupplier refusing) {
        this.leadership = leadership;
        this.rpc = rpc;
        this.timer = timer;
        this.nanoClock = nanoClock;
        this.limits = limits;
        this.safetyByCode = safetyByCode;
        this.refusing = refusing;
        this.leaderlessSince = nanoClock.getAsLong();
        leadership.addListener(this::leadershipChanged);
        if (isKnown(leadership.current())) {
            leaderlessSince = null;
        }
    }

    RetrySafety safetyOf(Command request) {
        return safetyByCode.apply(request.code());
    }

    private static boolean isKnown(Leadership.View view) {
        return view.leading() || view.leaderAddress() != null;
    }

    private void leadershipChanged(Leadership.View view) {
        if (isKnown(view)) {
            leaderlessSince = null;
            abandonFormerLeadersSoon();
            retrySoon(0);
        } else if (leaderlessSince == null) {
            leaderlessSince = nanoClock.getAsLong();
        }
    }

    /** A handler that lets only the leader execute {@code local}. */
    public RequestHandler leaderOnly(RequestHandler local) {
        return (connection, request, responder) -> handle(local, connection, request, responder);
    }

    private void handle(RequestHandler local, Connection connection, Command request, Responder responder) {
        if (RelayedRequest.cameFromNode(request) && !request.isOneWay()) {
            handleRelayed(local, connection, request, responder);
            return;
        }
        RelayedRequest relayed = new RelayedRequest(this, local, connection, request, responder, nanoClock.getAsLong());
        if (heldCount > 0) {
            // Queue behind the held requests, so that each client's requests keep their order.
            enqueue(relayed, /* requeued= */ false);
        } else if (relayed.waitsForDisconnect() && !leadership.current().leading()) {
            attemptSoon(relayed);
        } else {
            attempt(relayed);
        }
    }

    /** Delays the attempt: when a partition heals, stale requests arrive just before their connection's close. */
    private void attemptSoon(RelayedRequest relayed) {
        try {
            var unused = timer.schedule(() -> attempt(relayed), DISCONNECT_WAIT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            relayed.failWithoutLeader(leadership.current());
        }
    }

    private void handleRelayed(RequestHandler local, Connection connection, Command request, Responder responder) {
        Leadership.View view = leadership.current();
        if (view.leading()) {
            local.handle(connection, request, responder);
        } else {
            responder.respond(notLeader(request, view));
        }
    }

    /** Any thread. */
    void attempt(RelayedRequest relayed) {
        Leadership.View view = leadership.current();
        if (relayed.isOutdated() || (isKnown(view) && refusing.getAsBoolean())) {
            relayed.failWithoutLeader(view);
            return;
        }
        if (view.leading()) {
            relayed.executeHere();
            return;
        }
        String leader = view.leaderAddress();
        if (leader == null) {
            hold(relayed);
        } else if (relayed.hasNoResponse()) {
            var unused = rpc.sendOneWay(leader, relayed.toSend()).whenComplete((sent, failure) -> {
                if (failure == null) {
                    relayed.handedOver();
                } else {
                    hold(relayed);
                }
            });
        } else {
            invoke(leader, relayed);
        }
    }

    private void invoke(String leader, RelayedRequest relayed) {
        boolean longPoll = relayed.isLongPoll();
        if (longPoll && forwardedPolls.incrementAndGet() > MAX_FORWARDED_POLLS) {
            forwardedPolls.decrementAndGet();
            relayed.failBusy("this node has forwarded " + MAX_FORWARDED_POLLS + " long polls to the leader, the limit");
            return;
        }
        Command sent = relayed.toSend();
        CompletableFuture<Command> response = rpc.invoke(leader, sent, limits.answerTimeout());
        boolean mayRetry = relayed.mayRetry();
        if (mayRetry) {
            pending.add(response, leader);
        }
        var unused = response.whenComplete((answer, failure) -> {
            pending.remove(response);
            if (longPoll) {
                forwardedPolls.decrementAndGet();
            }
            Command intact = answer == null ? null : ForwardingChecksum.open(sent, answer);
            boolean corrupt = answer != null && intact == null;
            relayed.answered(intact, corrupt ? new IOException("its response arrived corrupt") : failure);
        });
        if (mayRetry && !leader.equals(leadership.current().leaderAddress())) {
            abandonFormerLeadersSoon(); // the leader changed before this request was tracked
        }
    }

    private void abandonFormerLeadersSoon() {
        if (pending.isEmpty()) {
            return;
        }
        try {
            var unused = timer.schedule(this::abandonFormerLeaders, 0, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("stopping: pending responses are dropped with their connections");
        }
    }

    /** Stops waiting for responses from former leaders, and retries those requests. */
    private void abandonFormerLeaders() {
        Leadership.View view = leadership.current();
        if (isKnown(view)) {
            pending.failAllExcept(view.leaderAddress());
            retrySoon(0);
        }
    }

    /** Holds a request until a leader is known. Fails it if the queue is full. */
    void hold(RelayedRequest relayed) {
        enqueue(relayed, /* requeued= */ true);
    }

    private void enqueue(RelayedRequest relayed, boolean requeued) {
        boolean limited = !relayed.isLongPoll();
        String full = null;
        synchronized (lock) {
            if (closed) {
                full = "this node is closing";
            } else if (limited && limitedCount >= limits.maxHeld()) {
                full = limitedCount + " requests wait for a leader, the limit";
            } else if (limited && limitedBytes + relayed.bytes() > limits.maxHeldBytes()) {
                full = limitedBytes + " bytes of requests wait for a leader, the limit is " + limits.maxHeldBytes();
            } else {
                held.addLast(relayed);
                putBack += requeued ? 1 : 0;
                count(relayed, 1);
            }
        }
        if (full == null) {
            retrySoon(RETRY_MILLIS);
        } else {
            relayed.failBusy(full);
        }
    }

    private void retrySoon(long delayMillis) {
        synchronized (lock) {
            if (held.isEmpty() || (retryScheduled && delayMillis > 0)) {
                return;
            }
            retryScheduled = true;
        }
        try {
            timer.schedule(this::retryHeld, delayMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("stopping: waiting requests are answered during shutdown");
        }
    }

    private void retryHeld() {
        int waiting;
        long putBackBefore;
        synchronized (lock) {
            retryScheduled = false;
            waiting = held.size();
            putBackBefore = putBack;
        }
        for (int i = 0; i < waiting; i++) {
            RelayedRequest relayed = takeHeld();
            if (relayed == null) {
                return;
            }
            if (isLate(relayed) && !tryGrantLastAttempt(relayed)) {
                relayed.failWithoutLeader(leadership.current());
            } else {
                attempt(relayed);
            }
        }
        boolean noneRequeued;
        synchronized (lock) {
            noneRequeued = putBack == putBackBefore;
        }
        if (noneRequeued && isKnown(leadership.current())) {
            // New requests have queued during this pass, as they always do under load. Only immediate passes, each
            // shorter than the last, empty the queue so that requests bypass it again.
            retrySoon(0);
        }
    }

    /** A pop can spend its whole hold time waiting for messages at the leader. Its age is then no reason to refuse it. */
    private boolean tryGrantLastAttempt(RelayedRequest relayed) {
        return isKnown(leadership.current()) && relayed.tryShortenPop(nanoClock.getAsLong());
    }

    boolean isLate(RelayedRequest relayed) {
        // A late offset commit could undo a reset, and its consumer repeats it anyway.
        boolean mayWaitLonger = relayed.request().isOneWay() && !relayed.hasNoResponse();
        Duration timeout = mayWaitLonger && !isElectionOverdue() ? ONE_WAY_HOLD_TIMEOUT : holdTime();
        return nanoClock.getAsLong() - relayed.arrivalNanos() >= timeout.toNanos();
    }

    /** How long a request of any protocol may wait for a leader now. */
    public Duration holdTime() {
        return isElectionOverdue() ? limits.shortHoldTimeout() : limits.holdTimeout();
    }

    /** Whether no leader has been known for longer than an election takes. */
    public boolean isElectionOverdue() {
        Long since = leaderlessSince;
        return since != null
                && nanoClock.getAsLong() - since >= limits.maxElectionTime().toNanos();
    }

    private @Nullable RelayedRequest takeHeld() {
        synchronized (lock) {
            RelayedRequest relayed = held.pollFirst();
            if (relayed != null) {
                count(relayed, -1);
            }
            return relayed;
        }
    }

    /**
     * Holds the lock.
     *
     * @param change 1 after the request was added to the held ones, -1 after it was removed
     */
    private void count(RelayedRequest relayed, int change) {
        heldCount = held.size();
        if (!relayed.isLongPoll()) {
            limitedCount += change;
            limitedBytes += (long) change * relayed.bytes();
        }
    }

    /** Requests that wait for a leader. */
    public int heldCount() {
        return heldCount;
    }

    /** Requests that may wait for a leader. */
    public int heldLimit() {
        return limits.maxHeld();
    }

    /** Answers everything that waits; later requests are not held any more. */
    public void close() {
        synchronized (lock) {
            closed = true;
        }
        for (RelayedRequest next = takeHeld(); next != null; next = takeHeld()) {
            next.failWithoutLeader(leadership.current());
        }
    }

    /**
     * Builds the response NOT_LEADER, which means that nothing was executed. Only nodes and TriadMQ's client know it.
     */
    public static Command notLeader(Command request, Leadership.View view) {
        return notLeader(request, view.leaderAddress());
    }

    /** @param leaderAddress null while no leader is known */
    public static Command notLeader(Command request, @Nullable String leaderAddress) {
        return Command.response(request, TriadCode.NOT_LEADER, "this node does not lead")
                .with("leader", leaderAddress);
    }

    /** Whether the sender understands the response codes that only TriadMQ has. */
    static boolean speaksTriad(Command request) {
        return request.fields().get(SendField.PRODUCER_ID) != null;
    }
}
