package io.triadmq.client.consume.internal.shared;

import io.triadmq.client.Fate;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SharedListener;
import io.triadmq.client.consume.internal.fetch.ReadAheadBudget;
import io.triadmq.client.consume.internal.listener.ExpiredMessages;
import io.triadmq.client.consume.internal.listener.ListenerErrors;
import io.triadmq.client.consume.internal.listener.SendBack;
import io.triadmq.client.consume.internal.listener.WorkPool;
import io.triadmq.client.internal.ListenerCall;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.LastingWork;
import io.triadmq.client.route.Settings;
import io.triadmq.protocol.deadletter.SkipAnswer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls a {@link SharedListener} for each leased message, renews the leases meanwhile, and reports the results to the
 * brokers. Thread-safe; the lock guards the state below and is not held during calls to other objects.
 */
public final class SharedConsumption {
    private static final Logger LOG = LoggerFactory.getLogger(SharedConsumption.class);

    private static final Duration FIRST_DELAY = Duration.ofSeconds(10);
    private static final Duration LONGEST_DELAY = Duration.ofHours(1);

    private final SharedListener listener;
    private final WorkPool pool;
    private final SendBack sendBack;
    private final ExpiredMessages expired;
    private final ListenerErrors errors;
    private final ReadAhead readAhead;
    private final ReadAheadBudget.Share share;
    private final long consumeTimeoutMillis;
    private final Runnable madeRoom;
    private final Set<LeasedMessage> held = new LinkedHashSet<>();
    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private final CompletableFuture<Void> silent = new CompletableFuture<>();

    /** The held messages whose listener calls have ended, and whose results are in flight. */
    private final Set<LeasedMessage> reporting = new HashSet<>();

    /** The stored size of the held messages. */
    private long heldBytes;

    /** Whether the held messages had reached the budget's limit at their last change. */
    private boolean overBudget;

    /** Whether messages of a grown read-ahead have arrived since the last {@link #releaseSurplus}. */
    private boolean mayHoldSurplus;

    /** The number of POP requests in flight. */
    private int requestsInFlight;

    /** The number of undelivered messages whose release is in flight. */
    private int returning;

    private boolean suspended;
    private boolean closed;

    /**
     * @param readAhead how many messages the member holds beyond one per thread
     * @param share pauses fetching earlier if the messages are large; this object opens and closes it
     * @param consumeTimeout how long a message may wait for a thread, and how long its listener call may take
     * @param madeRoom called when buffer space was freed
     */
    public SharedConsumption(
            SharedListener listener,
            WorkPool pool,
            SendBack sendBack,
            ExpiredMessages expired,
            ListenerErrors errors,
            ReadAhead readAhead,
            ReadAheadBudget.Share share,
            Duration consumeTimeout,
            Runnable madeRoom) {
        this.listener = listener;
        this.pool = pool;
        this.sendBack = sendBack;
        this.expired = expired;
        this.errors = errors;
        this.readAhead = readAhead;
        this.consumeTimeoutMillis = consumeTimeout.toMillis();
        this.madeRoom = madeRoom;
        this.share = share;
        share.open();
    }

    /** Returns how many more messages this member may lease. */
    synchronized int room() {
        int limit = pool.maxThreads() + batch();
        // A result waits for an fsync. The next lease shares that fsync if it does not wait for the result.
        int allowed = overBudget ? pool.maxThreads() : limit + Math.min(reporting.size(), limit);
        return closed || suspended ? 0 : Math.max(0, allowed - held.size());
    }

    /** Returns the most messages that one request may lease. */
    synchronized int batch() {
        return readAhead.messages(ClientRuntime.monotonicMillis());
    }

    /** The caller holds the lock. The budget calls no other object, so it cannot deadlock. */
    private void addHeldBytes(long bytes) {
        heldBytes += bytes;
        overBudget = heldBytes >= share.update(heldBytes);
    }

    /** Registers a POP request, which must end with {@link #endRequest}. Returns false if the consumer is closed. */
    synchronized boolean beginRequest() {
        if (!closed) {
            requestsInFlight++;
        }
        return !closed;
    }

    /** Records that a POP request has failed, or that its messages were accepted. */
    void endRequest() {
        synchronized (this) {
            requestsInFlight--;
        }
        completeCloseFutures();
    }

    void accept(List<LeasedMessage> messages) {
        boolean late;
        synchronized (this) {
            late = closed || suspended;
            if (!late) {
                held.addAll(messages);
                mayHoldSurplus |= readAhead.grows() && Math.max(messages.size(), batch()) > readAhead.least();
                addHeldBytes(messages.stream()
                        .mapToLong(leased -> leased.message().storeSize())
                        .sum());
            }
        }
        if (late) {
            messages.forEach(this::giveBack);
        } else {
            messages.forEach(this::submit);
        }
    }

    /** After a long poll or a slow response, only a renewal tells whether another member has got the message since. */
    private void submit(LeasedMessage message) {
        message.renewIfDue(ClientRuntime.monotonicMillis(), consumeTimeoutMillis);
        var unused = message.requestsEnded().thenRun(() -> pool.submit(() -> consume(message)));
    }

    private void consume(LeasedMessage leased) {
        ReceivedMessage message = leased.message();
        if (!leased.begin(ClientRuntime.monotonicMillis())) {
            if (leased.withdraw()) {
                LOG.info("{} could not be renewed in time and is left to other members", message);
            }
            ended(leased);
            return;
        }
        if (expired.drop(message)) {
            var _ = leased.acknowledge().whenComplete((done, failure) -> ended(leased));
            return;
        }
        pool.beginCall(message, 1);
        CompletableFuture<Void> reported;
        try (ListenerCall call =
                ListenerCall.open(this::beginsCalls, () -> leased.restartClock(ClientRuntime.monotonicMillis()))) {
            if (leased.isOrdered()) {
                call.markOrderedByBroker();
            }
            Fate fate = call(message).fate();
            if (call.isExpired(message) && fate.isConsumed() && !call.isWithdrawn()) {
                var _ = expired.drop(message);
            }
            reported = call.isWithdrawn() ? leased.giveBack() : report(leased, fate);
        }
        synchronized (this) {
            reporting.add(leased);
            readAhead.finished(ClientRuntime.monotonicMillis());
        }
        madeRoom.run();
        var _ = reported.whenComplete((done, failure) -> {
            if (failure != null) {
                LOG.warn(
                        "{} may be redelivered, because the broker did not confirm its result: {}",
                        message,
                        failure.getMessage());
            }
            ended(leased);
        });
    }

    private synchronized boolean beginsCalls() {
        return !closed && !suspended;
    }

    private CompletableFuture<Void> report(LeasedMessage leased, Fate fate) {
        return switch (fate.kind()) {
            case CONSUMED -> leased.acknowledge();
            case AGAIN ->
                leased.retryAfter(
                        ExpiredMessages.pauseWithinLife(delay(fate, leased.message()), leased.message()),
                        errors.take(leased.message()));
            case DEAD_LETTER -> deadLetter(leased, fate);
        };
    }

    private SharedListener.Result call(ReceivedMessage message) {
        try {
            return Settings.given(
                    "the listener's result", errors.observe(List.of(message), () -> listener.consume(message)));
        } catch (Throwable e) { // an Error also leads to a retry
            LastingWork.failed(LOG, "the listener failed on {}", message, e);
            return SharedListener.Result.LATER;
        }
    }

    /**
     * Dead-letters a message, or schedules a retry if that fails. Renews the lease first, because another member may
     * have consumed a message whose lease has expired.
     */
    private CompletableFuture<Void> deadLetter(LeasedMessage leased, Fate fate) {
        return leased.keep().thenCompose(kept -> deadLetterRenewed(leased, fate));
    }

    private CompletableFuture<Void> deadLetterRenewed(LeasedMessage leased, Fate fate) {
        return sendBack.deadLetter(leased.message(), fate)
                .handle((done, failure) -> {
                    if (failure == null) {
                        return leased.acknowledge();
                    }
                    LOG.warn(
                            "{} was not moved to the dead-letter topic yet: {}",
                            leased.message(),
                            failure.getMessage());
                    return leased.retryAfter(FIRST_DELAY, errors.take(leased.message()));
                })
                .thenCompose(reported -> reported);
    }

    private static Duration delay(Fate fate, ReceivedMessage message) {
        Duration chosen = fate.delay();
        if (chosen != null) {
            return chosen;
        }
        Duration grown = FIRST_DELAY.multipliedBy(1L << Math.min(message.reconsumeTimes(), 10));
        return grown.compareTo(LONGEST_DELAY) < 0 ? grown : LONGEST_DELAY;
    }

    /**
     * Releases a message unless its listener call has started. It counts against the limit until a thread dequeues its
     * task, so that a member with blocked threads leases no more.
     */
    private void giveBack(LeasedMessage leased) {
        synchronized (this) {
            returning++;
        }
        if (!leased.withdraw()) {
            returned();
            return;
        }
        leased.giveBack().whenComplete((done, failure) -> {
            if (failure != null) {
                LOG.debug("{} is redelivered only after its invisible time", leased.message(), failure);
            }
            returned();
        });
    }

    private void returned() {
        synchronized (this) {
            returning--;
        }
        completeCloseFutures();
    }

    private void ended(LeasedMessage message) {
        synchronized (this) {
            reporting.remove(message);
            if (held.remove(message)) {
                addHeldBytes(-message.message().storeSize());
            }
        }
        completeCloseFutures();
        madeRoom.run();
    }

    private void completeCloseFutures() {
        boolean nothingHeld;
        boolean nothingComes;
        synchronized (this) {
            boolean allReturned = closed && returning == 0;
            nothingHeld = allReturned && held.isEmpty();
            nothingComes = allReturned && requestsInFlight == 0;
        }
        if (nothingHeld) {
            drained.complete(null);
        }
        if (nothingComes) {
            silent.complete(null);
        }
    }

    /**
     * Renews the leases that are due, and releases the messages that have waited too long for a thread. Called
     * periodically.
     */
    public void renew() {
        releaseSurplus();
        long now = ClientRuntime.monotonicMillis();
        for (LeasedMessage message : all()) {
            if (message.isOverdue(now, consumeTimeoutMillis)) {
                LOG.info("{} has waited too long and is left to other members", message.message());
                giveBack(message);
            } else {
                message.renewIfDue(now, consumeTimeoutMillis);
            }
        }
    }

    /** Releases the messages of a grown read-ahead once the listener has slowed down. */
    private void releaseSurplus() {
        synchronized (this) {
            if (!mayHoldSurplus || batch() > readAhead.least()) {
                return;
            }
            mayHoldSurplus = false;
        }
        all().stream().filter(LeasedMessage::isWaiting).skip(readAhead.least()).forEach(this::giveBack);
    }

    /** Tells the leader whether a call has the message. The leader skips a leased message itself. */
    public CompletableFuture<SkipAnswer> answerSkip(MessageQueue queue, long offset) {
        boolean running = all().stream()
                .anyMatch(leased -> leased.isRunning()
                        && leased.message().queueOffset() == offset
                        && leased.message().queue().equals(queue));
        return CompletableFuture.completedFuture(running ? SkipAnswer.RUNNING : SkipAnswer.NOT_BLOCKING);
    }

    /** The messages that are held now. */
    public synchronized Collection<LeasedMessage> all() {
        return List.copyOf(held);
    }

    /** Starts no more listener calls until {@link #resume}, and releases the waiting messages. */
    public void suspend() {
        synchronized (this) {
            suspended = true;
        }
        all().forEach(this::giveBack);
    }

    public void resume() {
        synchronized (this) {
            suspended = false;
        }
        madeRoom.run();
    }

    /**
     * Starts no more listener calls, and releases the waiting messages.
     *
     * @return completes when the running calls have ended, and their results are reported
     */
    public CompletableFuture<Void> close() {
        synchronized (this) {
            closed = true;
            returning++; // delays the completion until all releases have started
        }
        share.close();
        all().forEach(this::giveBack);
        returned();
        return drained;
    }

    /** Completes after {@link #close}, when no POP request and no release is in flight. */
    public CompletableFuture<Void> silence() {
        return silent;
    }
}
