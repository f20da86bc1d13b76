package io.triadmq.broker.service.messaging.pull;

import io.triadmq.broker.service.messaging.consume.PullResult.Status;
import io.triadmq.broker.service.messaging.pull.ReadDecision.Action;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.archived.ArchiveReadException;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import io.triadmq.broker.threads.PullPool;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves validated pulls. Each read takes the queue's range, asks {@link ReadRules} once, and carries the decision out. The
 * event loop ({@link #start}) and the apply thread ({@link #tryAnswer}) act only on the decisions that need no disk. They
 * leave the others to a pool ({@link #serve}), which decides again.
 *
 * <p>Thread-safe.
 */
public final class PullProcessor {
    private static final Logger LOG = LoggerFactory.getLogger(PullProcessor.class);

    /**
     * A pull that is further behind reads a backlog, probably from disk. Its position in the log would say more, but the event
     * loop cannot read the index.
     */
    static final long BACKLOG_MESSAGES = 1024;

    /** A held pull waits no longer. Consumers commit what a filter has skipped only after an answer. */
    private static final long HOLD_MILLIS = 250;

    private final QueueReader reader;
    private final BatchesAhead ahead;
    private final SharedScans scans;
    private final SlowReaders slowReaders;
    private final PullWaiters waiters;
    private final PullPool pool;
    private final PullPool backlogPool;
    private final CoalescedCall raftRead;
    private final Leadership leadership;
    private final ReplicaChoice replicas;
    private final LongSupplier nanoClock;
    private final PullRecorder recorder;
    private final ReadRules rules;
    private final Predicate<Pull> allowed;

    /**
     * @param aheadBytes limits the batches that are read ahead
     * @param backlogs serves the pulls that are far behind, so that the others never queue behind their disk reads
     * @param allowed whether a consumer group may still read a queue; asked again because a pull may have waited for long
     */
    public PullProcessor(
            QueueReader reader,
            long aheadBytes,
            PullWaiters waiters,
            PullPool recent,
            PullPool backlogs,
            CoalescedCall raftRead,
            Leadership leadership,
            ReplicaChoice replicas,
            LongSupplier nanoClock,
            PullRecorder recorder,
            ReadRules rules,
            Predicate<Pull> allowed) {
        this.reader = reader;
        this.ahead = new BatchesAhead(reader, aheadBytes, nanoClock);
        this.scans = new SharedScans(reader.scanReader(), ahead, nanoClock);
        this.slowReaders = new SlowReaders(recent, nanoClock);
        this.waiters = waiters;
        this.pool = recent;
        this.backlogPool = backlogs;
        this.raftRead = raftRead;
        this.leadership = leadership;
        this.replicas = replicas;
        this.nanoClock = nanoClock;
        this.recorder = recorder;
        this.rules = rules;
        this.allowed = allowed;
    }

    long deadlineAfter(long millis) {
        return nanoClock.getAsLong() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** Starts a pull. Called on an event loop. */
    public void start(Pull pull) {
        pull.gate().asksFor(pull.queue(), pull.offset());
        QueueRange range = reader.range(pull.queue());
        ReadDecision decision = rules.decide(pull, range);
        if (decision.action() == Action.WAIT && pull.offset() == range.next() && mayWait(pull)) {
            waitForMessages(pull);
        } else if (!decision.servesAll() || !answerFromMemory(pull, range)) {
            PullPool chosen = poolFor(pull, range);
            if (!chosen.tryExecute(() -> serve(pull))) {
                pull.fail(Cause.OVERLOADED, chosen.fullness());
            }
        }
    }

    /**
     * Sends the consumer back if the pull is beyond its consumer group's start.
     *
     * @param start may read from disk
     * @param otherwise serves the pull
     */
    void startNoLaterThan(Pull pull, LongSupplier start, Runnable otherwise) {
        boolean accepted = pool.tryExecute(() -> {
            long first;
            try {
                first = start.getAsLong();
            } catch (RuntimeException e) {
                LOG.error("finding the start in {} failed: {}", pull.queue(), e.toString(), e);
                pull.fail(Cause.READ_FAILED, "cannot find the consumer group's start: " + e.getMessage());
                return;
            }
            if (first < pull.offset()) {
                pull.answer(Status.NO_MATCH, 0, first, reader.range(pull.queue()), null);
            } else {
                otherwise.run();
            }
        });
        if (!accepted) {
            pull.fail(Cause.OVERLOADED, pool.fullness());
        }
    }

    private PullPool poolFor(Pull pull, QueueRange range) {
        return readsBacklog(pull, range) ? backlogPool : pool;
    }

    private static boolean readsBacklog(Pull pull, QueueRange range) {
        return range.next() - pull.offset() > BACKLOG_MESSAGES;
    }

    /** Reads and answers, or lets the pull wait (again); on the pool. */
    void serve(Pull pull) {
        if (!pull.isWanted()) {
            return; // The client disconnected while the pull was queued.
        }
        QueueRange range = reader.range(pull.queue());
        carryOut(rules.decide(pull, range), pull, range);
    }

    private void carryOut(ReadDecision decision, Pull pull, QueueRange range) {
        switch (decision.action()) {
            case SERVE -> {
                boolean isHandled = (decision.servesAll() && isReady(pull, range))
                        || isDeferred(pull, range)
                        || (decision.servesAll() && answerWithoutOwnRead(pull, range));
                if (!isHandled) {
                    read(pull, range, decision);
                }
            }
            case WAIT -> waitForMessages(pull);
            case HOLD -> {
                if (!mayWait(pull) || !waiters.park(held(pull, Status.NO_NEW_MESSAGE))) {
                    nothingNew(pull);
                }
            }
            case HOLD_AND_RETRY -> parkOrRefuse(pull, held(pull, Status.NO_MATCH));
            case CONFIRM_READ -> confirmRead(pull, range);
            case CONFIRM_END -> confirmEnd(pull);
            case ASK_LEADER -> pull.notLeader(leadership.current());
            case MOVE -> moved(pull, decision.offset(), range);
            case SKIP -> pull.answer(Status.NO_MATCH, 0, decision.offset(), range, null);
        }
    }

    private void confirmRead(Pull pull, QueueRange range) {
        PullPool chosen = poolFor(pull, range);
        var unused = rules.confirm(pull)
                .thenAccept(isConfirmed -> chosen.execute(() -> {
                    if (isConfirmed) {
                        pull.markConfirmed();
                        serve(pull);
                    } else {
                        carryOut(rules.hold(/* isTemporary= */ true), pull, range);
                    }
                }));
    }

    private void confirmEnd(Pull pull) {
        var unused = raftRead.await()
                .whenComplete((done, failure) -> pool.execute(() -> {
                    QueueRange range = reader.range(pull.queue());
                    if (pull.offset() <= range.next()) {
                        serve(pull);
                    } else if (failure != null) {
                        waitForMessages(pull);
                    } else {
                        moved(pull, rules.lastKnownOffset(pull, range), range);
                    }
                }));
    }

    private HeldPull held(Pull pull, Status answer) {
        return new HeldPull(pull, deadlineAfter(HOLD_MILLIS), () -> answerEmpty(pull, answer));
    }

    /** A pull that no new message wakes. */
    private record HeldPull(Pull pull, long deadlineNanos, Runnable answer) implements WaitingPull {
        @Override
        public QueueId queue() {
            return pull.queue();
        }

        @Override
        public long offset() {
            return Long.MAX_VALUE;
        }

        @Override
        public boolean isWanted() {
            return pull.isWanted();
        }

        @Override
        public void resume() {
            pull.resume();
        }

        @Override
        public void giveUp() {
            answer.run();
        }
    }

    /** See {@link WaitingPull#tryAnswer}. */
    boolean tryAnswer(Pull pull) {
        QueueRange range = reader.range(pull.queue());
        return pull.isWanted() && rules.decide(pull, range).servesAll() && answerRecent(pull, range);
    }

    /** Asks the scans first, because a scan that ends between the two steps leaves its batch in memory. */
    private boolean answerWithoutOwnRead(Pull pull, QueueRange range) {
        return (mayReadAhead(pull)
                        && scans.join(pull, () -> poolFor(pull, range).execute(pull::resume)))
                || answerFromMemory(pull, range);
    }

    private boolean answerFromMemory(Pull pull, QueueRange range) {
        return answerRecent(pull, range) || isReady(pull, range);
    }

    /** Answers a pull near the end of its queue from memory. Never blocks. */
    private boolean answerRecent(Pull pull, QueueRange range) {
        QueueReader.Batch batch = pull.session().isBehind() || pull.gate().restricts()
                ? null
                : reader.readRecent(
                        pull.queue(), pull.offset(), range.next(), pull.wanted(), pull.maxMessages(), pull.maxBytes());
        if (batch != null) {
            deliver(pull, range, batch);
        }
        return batch != null;
    }

    /** Defers the pull if its client has a backlog of unread responses. */
    private boolean isDeferred(Pull pull, QueueRange range) {
        Runnable resume = readsBacklog(pull, range) ? () -> backlogPool.execute(pull::resume) : pull::resume;
        return slowReaders.defer(pull.session(), pull.deadlineNanos(), resume, pull::giveUp);
    }

    /** Answers with what has been read ahead, if that is what the pull wants. */
    private boolean isReady(Pull pull, QueueRange range) {
        boolean mayHave = pull.offset() >= range.min()
                && mayReadAhead(pull)
                && (!pull.session().isBehind() || scans.mayBurst(pull));
        QueueReader.Batch ready = mayHave ? ahead.take(pull) : null;
        // A later message may lie behind a barrier that was not known when the range was read.
        if (ready == null || ready.nextOffset() > range.next()) {
            return false;
        }
        deliver(pull, range, ready);
        return true;
    }

    /** A batch that is read ahead passes neither a filter nor the gate, and nothing checks its deadlines again. */
    private boolean mayReadAhead(Pull pull) {
        return pull.wanted().isUnrestricted()
                && !pull.gate().restricts()
                && !pull.gate().counts()
                && !reader.hasExpiring(pull.queue());
    }

    /** Responds that there is no new message. */
    void nothingNew(Pull pull) {
        recorder.recordEmpty(pull);
        answerEmpty(pull, Status.NO_NEW_MESSAGE);
    }

    void failed(Pull pull, String detail) {
        recorder.recordFailure(pull, detail);
    }

    private void answerEmpty(Pull pull, Status status) {
        QueueRange range = reader.range(pull.queue());
        pull.answer(status, replicas.suggest(-1, pull.queue().number()), pull.offset(), range, null);
    }

    private void read(Pull pull, QueueRange range, ReadDecision decision) {
        int maxBytes = pull.session().admitResponse(() -> reader.sizeAt(pull.queue(), pull.offset()), pull.maxBytes());
        if (maxBytes == 0) {
            pull.fail(Cause.OVERLOADED, SlowReaders.NO_ROOM);
            return;
        }
        boolean readsAhead = decision.servesAll() && mayReadAhead(pull);
        int maxMessages = readsAhead ? scans.messagesAlone(pull) : Integer.MAX_VALUE;
        long beganMillis = reader.expiryMillis(pull.queue());
        QueueReader.Batch batch;
        try {
            batch = reader.readThrough(
                    pull.gate(),
                    pull.queue(),
                    pull.offset(),
                    Math.min(decision.offset(), range.next()),
                    pull.wanted(),
                    Math.min(pull.maxMessages(), maxMessages),
                    maxBytes);
        } catch (ArchiveReadException e) {
            if (!e.retryOn(backlogPool, nanoClock.getAsLong() - pull.deadlineNanos(), pull::resume)) {
                pull.fail(Cause.READ_FAILED, "cannot read messages: " + e.getMessage());
            }
            return;
        } catch (IOException | RuntimeException e) {
            LOG.error("reading {} from offset {} failed: {}", pull.queue(), pull.offset(), e.toString(), e);
            pull.fail(Cause.READ_FAILED, "cannot read messages: " + e.getMessage());
            return;
        }
        if (batch == null) {
            // The gate reserves the very next message, or this node cannot judge its deadline. Only the read could show
            // that.
            carryOut(rules.hold(/* isTemporary= */ false), pull, range);
            return;
        }
        // The leader need not stop at a deadline, and gives tools the time of their read.
        boolean leaderJudges =
                reader.cannotJudge(pull.queue()) && leadership.current().leaderAddress() != null;
        if ((!batch.complete() || leaderJudges) && !leadership.current().leading()) {
            pull.notLeader(leadership.current());
            return;
        }
        if (batch.count() > 0) {
            if (readsAhead) {
                readOn(pull, batch, range, maxMessages);
            }
            deliver(pull, range, batch, beganMillis);
            return;
        }
        long suggestion = replicas.suggest(batch.firstPosition(), pull.queue().number());
        recorder.record(pull, batch, suggestion, beganMillis);
        pull.advanceTo(Math.max(batch.nextOffset(), reader.range(pull.queue()).min()));
        if (decision.servesAll() && pull.offset() >= range.next() && mayWait(pull)) {
            waitForMessages(pull);
        } else {
            pull.answer(Status.NO_MATCH, suggestion, pull.offset(), range, null);
        }
    }

    private void readOn(Pull pull, QueueReader.Batch batch, QueueRange range, int maxMessages) {
        try {
            QueueReader.Batch last = ahead.readOn(pull, batch, range, maxMessages);
            scans.readAlone(pull, last, range.next());
        } catch (IOException | RuntimeException e) {
            // The pull that needs these messages will report the error.
            LOG.debug("reading ahead in {} failed", pull.queue(), e);
        }
    }

    /** Delivers a batch from memory, which never leaves out an expired message. */
    private void deliver(Pull pull, QueueRange range, QueueReader.Batch batch) {
        deliver(pull, range, batch, /* beganMillis= */ 0);
    }

    private void deliver(Pull pull, QueueRange range, QueueReader.Batch batch, long beganMillis) {
        if (!allowed.test(pull)) {
            nothingNew(pull); // the next pull gets the reason
            return;
        }
        long suggestion = replicas.suggest(batch.firstPosition(), pull.queue().number());
        recorder.record(pull, batch, suggestion, beganMillis);
        pull.answer(Status.FOUND, suggestion, batch.nextOffset(), range, batch.records());
    }

    private boolean mayWait(Pull pull) {
        return pull.deadlineNanos() - nanoClock.getAsLong() > 0;
    }

    private void waitForMessages(Pull pull) {
        if (!mayWait(pull)) {
            nothingNew(pull);
        } else {
            parkOrRefuse(pull, pull);
        }
    }

    private void parkOrRefuse(Pull pull, WaitingPull waiting) {
        if (!waiters.park(waiting)) {
            pull.fail(Cause.OVERLOADED, "[OVERLOAD]" + waiters.size() + " pulls wait for messages, the limit");
        }
    }

    private void moved(Pull pull, long nextOffset, QueueRange range) {
        LOG.info(
                "{} asked for offset {} of {}, which has {} to {}: redirected to {}",
                pull.session().remoteAddress(),
                pull.offset(),
                pull.queue(),
                range.min(),
                range.next(),
                nextOffset);
        pull.answer(Status.OFFSET_MOVED, 0, nextOffset, range, null);
    }
}
