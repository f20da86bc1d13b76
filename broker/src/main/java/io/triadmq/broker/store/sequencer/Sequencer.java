package io.triadmq.broker.store.sequencer;

import io.triadmq.broker.store.entry.CommandCodec;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.EntryAnswer;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MessageBatchEncoder;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.entry.SendResult;
import io.triadmq.broker.store.entry.TimeCommand;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.ProducerStamp;
import io.triadmq.protocol.env.Environment;
import io.triadmq.raftlog.AppendOutcome;
import io.triadmq.raftlog.AppendOutcome.Reason;
import io.triadmq.raftlog.CommitLog;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jctools.queues.MpscChunkedArrayQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Batches concurrent sends and commands into log entries (group commit), stamps them with log time, and appends them. A
 * request goes out at once while few entries are in flight. Otherwise requests accumulate and share an entry's cost of
 * replication, disk writes and wake-ups. On a high-latency link, entries are pipelined ({@link AdaptiveLinger}).
 *
 * <p>The sends of one thread enter the log in call order, and so do its commands. Sends may overtake a command that
 * allows it ({@link GroupCommand#letsSendsPass}). Log time falls only at {@link #stepTime}. A request enters the log in
 * the term that accepted it, or is refused.
 *
 * <p>Only the thread that holds the {@link #turn} builds entries. That is the sequencer thread, except while it is
 * idle: a caller then appends its own small request, which saves a wake-up. All other requests are queued. The apply
 * thread calls {@link #leaderStarted}, {@link #leaderStopped} and most completions. While it hangs, the log's progress
 * check calls {@link #leaderStopped}; the monitor orders the two.
 */
public final class Sequencer implements Proposals, LeaderTerms, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Sequencer.class);
    private static final int QUEUE_CHUNK = 1024;

    /** The largest request that a caller encodes itself. A copy of this size costs less than a wake-up. */
    private static final int MAX_INLINE_BYTES = 64 << 10;

    private final SequencerLimits limits;
    private final long maxRequestBytes;
    private final LongFunction<GroupCommand.StartTerm> startTerm;
    private final Supplier<@Nullable String> leaderHint;
    private final CommandCodec commands = new CommandCodec();

    private final MpscChunkedArrayQueue<Pending> waiting;
    private final InFlightSends inFlightSends = new InFlightSends();
    private final Window window;
    private final AdaptiveLinger linger;
    private final ReturningSenders returning = new ReturningSenders();
    private final Thread thread;
    private final Doze doze = new Doze();

    /** Completes when the thread has ended. */
    private volatile CompletableFuture<Boolean> ended = CompletableFuture.completedFuture(true);

    /**
     * Guards {@link #batchBuilder}, {@link #appender}, {@link #linger}, {@link #returning} and the {@link LeaderTerm}. The sequencer thread holds it from
     * the start, and for good once it ends. Callers never wait for it. It is not reentrant, so a completion that proposes
     * again goes into the queue.
     */
    private final Semaphore turn = new Semaphore(0);

    /** Whether the requests that the sequencer lingers for have arrived; null while it does not linger. */
    private volatile @Nullable BooleanSupplier awaited;

    /** The sequencer sleeps until the spacing of entries has passed, and needs no wake-up for that. */
    private volatile boolean awaitsSpacing;

    private volatile @Nullable LeaderTerm leaderTerm;
    private volatile boolean closed;
    private volatile boolean diskFull;

    /** Guards the consumer side of {@link #waiting} once the thread is done with it. */
    private final Object finishLock = new Object();

    private boolean finished;

    private final BatchBuilder batchBuilder;
    private final Appender appender;
    private final LogClock clock;
    private volatile FeatureLevel level = () -> FeatureLevel.FIRST;

    /**
     * @param maxRequestBytes largest request that the log can take
     * @param clock tells the time of entries
     * @param startTerm the first entry of a term in which this node leads
     * @param leaderHint node id of the leader, null while unknown; any thread
     */
    public Sequencer(
            String name,
            SequencerLimits limits,
            long maxRequestBytes,
            LogClock clock,
            LongFunction<GroupCommand.StartTerm> startTerm,
            Supplier<@Nullable String> leaderHint) {
        this(name, limits, maxRequestBytes, clock, startTerm, leaderHint, new ScarceCpu());
    }

    Sequencer(
            String name,
            SequencerLimits limits,
            long maxRequestBytes,
            LogClock clock,
            LongFunction<GroupCommand.StartTerm> startTerm,
            Supplier<@Nullable String> leaderHint,
            BooleanSupplier cpuIsScarce) {
        this.limits = limits;
        this.clock = clock;
        this.maxRequestBytes = maxRequestBytes;
        this.startTerm = startTerm;
        this.leaderHint = leaderHint;
        this.waiting = new MpscChunkedArrayQueue<>(
                Math.min(QUEUE_CHUNK, limits.maxWaitingRequests() / 2), limits.maxWaitingRequests());
        this.window = new Window(limits);
        this.linger = new AdaptiveLinger(limits.maxGatherNanos(), cpuIsScarce);
        this.batchBuilder =
                new BatchBuilder(waiting, window, limits.maxEntryBytes(), () -> level.current(), this::refuse);
        this.appender = new Appender(clock, window, linger, returning, waiting::size, this::wakeIfUseful);
        this.thread = Environment.current().newThread("sequencer-" + name, this::run);
    }

    /** Starts the thread. Until then everything is refused or waits. */
    public void attach(CommitLog<EntryAnswer> commitLog, FeatureLevel featureLevel) {
        level = featureLevel;
        appender.attach(commitLog);
        ended = new CompletableFuture<>();
        thread.start();
    }

    /** Completes the requests of an entry inside {@code runner}, which may share work between them. */
    public void completeIn(Consumer<Runnable> runner) {
        appender.completeIn(runner);
    }

    @Override
    public void send(SendRequest request, Consumer<AppendOutcome<SendResult>> done) {
        MessageBatchEncoder.check(request);
        ProducerStamp stamp = request.stamp();
        if (stamp == null) {
            offerSend(request, done);
            return;
        }
        InFlightSends.First first = inFlightSends.begin(request, stamp, done);
        if (first != null) {
            try {
                offerSend(request, first);
            } catch (RuntimeException e) {
                first.withdraw();
                throw e;
            }
        }
    }

    private void offerSend(SendRequest request, Consumer<AppendOutcome<SendResult>> done) {
        LeaderTerm now = leaderTerm;
        offer(new Pending.Send(now == null ? 0 : now.term, request, done));
    }

    @Override
    public void propose(GroupCommand command, Consumer<AppendOutcome<CommandResult>> done) {
        LeaderTerm now = leaderTerm;
        offer(new Pending.Command(now == null ? 0 : now.term, command, commands.encode(command), done));
    }

    /**
     * Holds the turn during the work, so its requests are queued and wake the sequencer thread as usual. If another
     * thread has the turn, the requests are batched like any others.
     */
    @Override
    public void inOneEntry(Runnable work) {
        boolean hasTurn = turn.tryAcquire();
        try {
            work.run();
        } finally {
            if (hasTurn) {
                turn.release();
            }
        }
    }

    /**
     * Starts or stops refusing requests because the disk is full. Archive commands still pass, because they free space.
     * So does a term's first entry, because a leader must exist to report the problem.
     */
    public void setDiskFull(boolean full) {
        diskFull = full;
    }

    private void offer(Pending pending) {
        if (pending.bytes > maxRequestBytes) {
            // The log would fail it as unknown, and the client would retry forever.
            throw new IllegalArgumentException(
                    "request of " + pending.bytes + " bytes, the log takes at most " + maxRequestBytes);
        }
        if (pending.term == 0 || closed) {
            refuse(pending);
            return;
        }
        if (diskFull && !(pending instanceof Pending.Command command && command.freesDisk)) {
            pending.refuse(Reason.DISK_FULL, "the disk is too full even for the broker group's internal writes", null);
            return;
        }
        String full = window.admit(pending.bytes);
        if (full == null && appendInline(pending)) {
            return;
        }
        if (full == null && !waiting.offer(pending)) {
            window.left(pending.bytes);
            full = limits.maxWaitingRequests() + " requests wait for the log, which is the limit";
        }
        if (full != null) {
            pending.refuse(Reason.BUSY, full, null);
            return;
        }
        if (pending instanceof Pending.Send send) {
            returning.arrived(send.request.messages().size());
        }
        // The queue publishes with a plain release store: without the fence the check below could miss that the
        // sequencer went to sleep before it saw this request.
        VarHandle.fullFence();
        if (closed) {
            refuseLateComers();
        } else {
            wakeIfUseful();
        }
    }

    /** Appends an admitted request on the caller's thread, if no request waits or is expected, and the window is clear. */
    private boolean appendInline(Pending pending) {
        if (pending.bytes > MAX_INLINE_BYTES || !window.isClear() || !turn.tryAcquire()) {
            return false;
        }
        try {
            LeaderTerm now = leaderTerm;
            if (closed || now == null || now.term != pending.term || !now.isStarted() || !isIdle()) {
                return false;
            }
            linger.leftAlone();
            append(now, batchBuilder.only(pending, () -> appender.stamp(now.logTimeAtStart)));
        } catch (Throwable t) {
            stopAfter(t);
        } finally {
            turn.release();
        }
        return true;
    }

    /** An earlier request of any caller is in the log by now, or {@link #batchBuilder} has it: so order is kept. */
    private boolean isIdle() {
        return batchBuilder.isEmpty() && window.isClear() && linger.wanted() <= 1 && awaitedSenders() == null;
    }

    private ReturningSenders.@Nullable Expected awaitedSenders() {
        return linger.isSpaced()
                ? null
                : returning.awaited(Environment.current().nanoTime());
    }

    /**
     * Stops the sequencer after an unexpected error, because its state may be inconsistent. All further requests are
     * refused.
     */
    private void stopAfter(Throwable failure) {
        LOG.error("sequencer stopped by an unexpected error, this node accepts no more sends", failure);
        closed = true;
        doze.wake();
    }

    @Override
    public synchronized void leaderStarted(long term, long logTimeMillis) {
        leaderTerm = new LeaderTerm(term, logTimeMillis, null);
        doze.wake();
    }

    /**
     * Appends a step of the broker group's time, and then begins the term again.
     *
     * @param done gets true if the step is applied, and false if that is not known
     */
    public synchronized void stepTime(TimeCommand.StepTime step, Consumer<Boolean> done) {
        LeaderTerm now = leaderTerm;
        if (now == null || !now.isStarted()) {
            done.accept(false);
            return;
        }
        LeaderTerm stepping = new LeaderTerm(now.term, step.toMillis(), step);
        var unused = stepping.firstOutcome.thenAccept(done);
        leaderTerm = stepping;
        doze.wake();
    }

    private synchronized void stepped(LeaderTerm now) {
        if (leaderTerm == now) {
            LeaderTerm next = new LeaderTerm(now.term, now.logTimeAtStart, null);
            next.followsStep = true;
            leaderTerm = next;
        }
    }

    @Override
    public synchronized void leaderStopped(long term) {
        LeaderTerm now = leaderTerm;
        if (now != null && now.term <= term) {
            leaderTerm = null;
            doze.wake();
        }
    }

    /** Whether requests are not in an entry yet. Any thread. */
    public boolean hasQueued() {
        return window.anyWaiting();
    }

    /** Whether requests or the first entry of a term have no outcome yet, or the sequencer has stopped. Any thread. */
    public boolean hasPending() {
        LeaderTerm now = leaderTerm;
        return closed || window.anyWaiting() || window.anyInFlight() || (now != null && !now.isStarted());
    }

    // ---- sequencer thread

    private void run() {
        try {
            while (!closed) {
                step();
            }
        } catch (Throwable t) {
            stopAfter(t);
        } finally {
            ended.complete(true);
        }
        finish();
    }

    private void finish() {
        synchronized (finishLock) {
            batchBuilder.refuseAll();
            finished = true;
        }
    }

    /** Refuses requests that were queued after the sequencer thread's final drain. */
    private void refuseLateComers() {
        synchronized (finishLock) {
            if (finished) {
                batchBuilder.refuseAll();
            }
        }
    }

    private void step() {
        LeaderTerm now = leaderTerm;
        if (now == null) {
            if (!batchBuilder.refuseAll()) {
                sleep(null);
            }
        } else if (!now.isStarted()) {
            startTerm(now);
            sleep(now);
        } else if (mayAppend()) {
            lingerForMore(now);
            appendNext(now);
        } else {
            sleep(now);
        }
    }

    /** Whether something waits and the window lets it out now. */
    private boolean mayAppend() {
        return !batchBuilder.isEmpty() && window.isOpen();
    }

    /** Lingers briefly if recent batch sizes suggest that more requests will arrive. */
    private void lingerForMore(LeaderTerm now) {
        ReturningSenders.Expected senders = awaitedSenders();
        if (senders != null) {
            awaitRequests(now, () -> returning.haveReturned(senders), senders.untilNanos());
            returning.waited(senders);
            return;
        }
        int wanted = linger.wanted();
        if (wanted > 1
                && waiting.size() < wanted
                && !awaitRequests(
                        now,
                        () -> waiting.size() >= wanted,
                        Environment.current().nanoTime() + linger.lingerNanos())) {
            linger.timedOut();
        }
    }

    /** Returns false if the deadline has passed. */
    private boolean awaitRequests(LeaderTerm now, BooleanSupplier arrived, long deadline) {
        awaited = arrived;
        long left = deadline - Environment.current().nanoTime();
        while (left > 0 && !arrived.getAsBoolean() && !window.isFull() && leaderTerm == now && !closed) {
            doze.sleep(() -> !arrived.getAsBoolean(), left);
            left = deadline - Environment.current().nanoTime();
        }
        awaited = null;
        return left > 0;
    }

    private void appendNext(LeaderTerm now) {
        BatchBuilder.Entry entry = batchBuilder.next(now.term, () -> appender.stamp(now.logTimeAtStart));
        if (entry != null) {
            linger.left(entry.sends().size() + entry.commands().size());
            append(now, entry);
        }
    }

    /** With the turn, on any thread. */
    private void append(LeaderTerm now, BatchBuilder.Entry entry) {
        appender.append(now.term, entry);
        if (appender.clockWasSet()) {
            LOG.warn("the clock was set forward; locks and leases keep their remaining time");
            now.startAgain();
            doze.wake();
        }
    }

    private void startTerm(LeaderTerm now) {
        if (now.begin()) {
            now.hasTime = now.hasTime || now.step != null || clock.restart(now.logTimeAtStart);
            if (!now.hasTime) {
                now.retry();
                return;
            }
            if (now.followsStep) {
                batchBuilder.refuseAll();
            }
            GroupCommand command = now.step != null ? now.step : startTerm.apply(now.term);
            List<Pending.Command> first = new ArrayList<>();
            first.add(new Pending.Command(
                    now.term, command, commands.encode(command), outcome -> startTermEnded(now, outcome)));
            if (level.current() < FeatureLevel.FLOOR) {
                // The node leads only once this entry is applied, so no service sees the lower level.
                GroupCommand raise = new GroupCommand.RaiseFeatureLevel(FeatureLevel.FLOOR);
                first.add(new Pending.Command(now.term, raise, commands.encode(raise), _ -> {}));
            }
            long stamp = now.step != null ? now.step.toMillis() : appender.stampFirst(now.logTimeAtStart);
            byte[] payload =
                    CommandCodec.payload(first.stream().map(it -> it.encoded).toList(), stamp);
            window.appended(payload.length);
            appender.append(now.term, new BatchBuilder.Entry(List.of(), first, payload));
        }
    }

    /** Any thread. */
    private void startTermEnded(LeaderTerm now, AppendOutcome<CommandResult> outcome) {
        if (!(outcome instanceof AppendOutcome.Applied<CommandResult>)) {
            now.retry();
            LOG.info("first entry of term {} not applied, trying again while leading: {}", now.term, outcome);
        } else if (now.step != null) {
            stepped(now);
        } else {
            now.start();
        }
        now.firstOutcome.complete(outcome instanceof AppendOutcome.Applied<CommandResult>);
        doze.wake();
    }

    private void refuse(Pending pending) {
        try {
            if (closed) {
                pending.refuse(Reason.SHUTTING_DOWN, "this node is closing", leaderHint.get());
            } else {
                pending.refuse(Reason.NOT_LEADER, "this node does not lead", leaderHint.get());
            }
        } catch (RuntimeException e) {
            LOG.error("a completion failed", e);
        }
    }

    // ---- sleeping and waking

    private void sleep(@Nullable LeaderTerm now) {
        long nanos = now != null && now.isPausing() ? LeaderTerm.RETRY_NANOS : 0;
        if (now != null && now.isStarted() && !batchBuilder.isEmpty()) {
            long spacing = window.nanosUntilSpaced();
            nanos = spacing == Window.NEVER ? 0 : Math.max(1, spacing);
            awaitsSpacing = nanos > 0;
        }
        doze.sleepWithout(turn, () -> !closed && leaderTerm == now && !hasWork(now), nanos);
        awaitsSpacing = false;
    }

    /** Whether the sequencer must set its timer for a request that waits. */
    private boolean missesSpacing() {
        return !awaitsSpacing && window.nanosUntilSpaced() != Window.NEVER;
    }

    private boolean hasWork(@Nullable LeaderTerm now) {
        if (now == null) {
            return !waiting.isEmpty();
        }
        return now.isStarted() ? mayAppend() || (!batchBuilder.isEmpty() && missesSpacing()) : now.isRefused();
    }

    private void wakeIfUseful() {
        if (!doze.isAsleep()) {
            return;
        }
        LeaderTerm now = leaderTerm;
        BooleanSupplier arrived = awaited;
        boolean useful = now == null
                || (now.isStarted()
                        && (arrived != null ? arrived.getAsBoolean() : window.mayBeOpen() || missesSpacing()));
        if (useful) {
            doze.wake();
        }
    }

    /** Refuses what waits and ends the thread; what is in flight ends when the log says so. Idempotent. */
    @Override
    public void close() {
        closed = true;
        doze.wake();
        Environment.current().join(ended);
        finish();
    }
}
