package io.triadmq.broker.store.replica;

import io.triadmq.broker.store.apply.Applier;
import io.triadmq.broker.store.archived.WholeLog;
import io.triadmq.broker.store.audit.AuditTable;
import io.triadmq.broker.store.entry.EntryAnswer;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.TimeCommand;
import io.triadmq.broker.store.history.FailureTable;
import io.triadmq.broker.store.history.ReadHistoryTable;
import io.triadmq.broker.store.index.LogMessageLookup;
import io.triadmq.broker.store.index.LogMessageReader;
import io.triadmq.broker.store.key.KeyMergeThread;
import io.triadmq.broker.store.kv.StateCheck;
import io.triadmq.broker.store.kv.StateFlusher;
import io.triadmq.broker.store.kv.StateStore;
import io.triadmq.broker.store.kv.StoreDamagedException;
import io.triadmq.broker.store.kv.Table;
import io.triadmq.broker.store.kv.UnusableStateException;
import io.triadmq.broker.store.model.NeedsUpgrade;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.sequencer.GroupClock;
import io.triadmq.broker.store.sequencer.LevelGate;
import io.triadmq.broker.store.sequencer.LogClock;
import io.triadmq.broker.store.sequencer.Proposals;
import io.triadmq.broker.store.sequencer.Sequencer;
import io.triadmq.broker.store.state.AppliedListener;
import io.triadmq.broker.store.state.LeadershipView;
import io.triadmq.broker.store.state.MessageLookup;
import io.triadmq.broker.store.state.MessageReader;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.protocol.env.Environment;
import io.triadmq.raftlog.CommitLog;
import io.triadmq.raftlog.LogStatus;
import io.triadmq.raftlog.jraft.JRaftCommitLog;
import io.triadmq.raftlog.jraft.LostEntryException;
import io.triadmq.raftlog.jraft.StateAheadOfLogException;
import io.triadmq.raftlog.jraft.StateBehindLogException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assembles and runs one node's store: the Raft log, the state machine, RocksDB and the sequencer. Thread-safe.
 *
 * <p>It closes the sequencer first, then the log, and then the state. The state is flushed only if the log's fsync
 * succeeded.
 */
public final class Replica implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

    /** More than a segment's header, an entry's header and a payload's prefix take together. */
    private static final int SEGMENT_OVERHEAD_BYTES = 4096;

    private static final Duration RAFT_READ_TIMEOUT = Duration.ofSeconds(2);

    private final StateStore store;
    private final Applier applier;
    private final Sequencer sequencer;
    private final StateBudget proposals;
    private final CommitLog<EntryAnswer> log;
    private final StateFlusher flusher;
    private final StateCheck check;
    private final KeyMergeThread keyMerges;
    private final WholeLog wholeLog;
    private final LogMessageReader reader;
    private final LogMessageReader waitingReader;
    private final LogMessageLookup lookup;
    private final LogMessageLookup waitingLookup;
    private final GroupClock clock;
    private final LogClock logClock;
    private final Set<String> unfitToLead = new HashSet<>();
    private boolean closed;

    private Replica(
            StateStore store,
            Applier applier,
            Sequencer sequencer,
            CommitLog<EntryAnswer> log,
            StateFlusher flusher,
            StateCheck check,
            KeyMergeThread keyMerges,
            WholeLog wholeLog,
            GroupClock clock,
            LogClock logClock) {
        this.logClock = logClock;
        this.store = store;
        this.applier = applier;
        this.sequencer = sequencer;
        this.proposals = new StateBudget(
                applier.state().topics(),
                applier.state().groups(),
                applier.state().offsets(),
                applier.state().locks(),
                applier.state().shared(),
                applier.state().settings(),
                applier.state().catalog(),
                Environment.current().maxHeapBytes(),
                new LevelGate(applier.state().featureLevel(), sequencer));
        this.log = log;
        this.flusher = flusher;
        this.check = check;
        this.keyMerges = keyMerges;
        this.wholeLog = wholeLog;
        this.reader =
                new LogMessageReader(wholeLog, applier.index(), applier.state().topics());
        this.waitingReader = new LogMessageReader(
                wholeLog.waiting(), applier.index(), applier.state().topics());
        this.lookup = lookupIn(wholeLog);
        this.waitingLookup = lookupIn(wholeLog.waiting());
        this.clock = clock;
    }

    /**
     * Opens state and log; the replica then takes part in its group.
     *
     * @param onBroken the replica cannot go on and the process should end; any thread, perhaps more than once
     * @throws IOException the log cannot be used; the message says what to do
     * @throws io.triadmq.broker.store.kv.StoreException the state cannot be used; the message says what to do
     */
    public static Replica start(ReplicaConfig config, Consumer<Throwable> onBroken) throws IOException {
        return start(config, JRaftCommitLog::start, onBroken);
    }

    /** {@link #start(ReplicaConfig, Consumer)} on a log of the caller's choice. */
    public static Replica start(ReplicaConfig config, LogOpener opener, Consumer<Throwable> onBroken)
            throws IOException {
        return start(config, opener, new GroupClock(config.log()), onBroken);
    }

    /** {@link #start(ReplicaConfig, LogOpener, Consumer)} by a clock of the caller's. */
    public static Replica start(ReplicaConfig config, LogOpener opener, GroupClock clock, Consumer<Throwable> onBroken)
            throws IOException {
        LostState lost = new LostState(config);
        Replica replica;
        try {
            replica = openWithoutDamage(config, opener, clock, onBroken);
        } catch (StateBehindLogException e) {
            lost.discardData(e);
            replica = open(config, opener, clock, onBroken);
        } catch (LostEntryException e) {
            lost.discardData(e);
            replica = open(config, opener, clock, onBroken);
        } catch (StateAheadOfLogException e) {
            throw lost.refusal(e);
        } catch (UnusableStateException e) {
            throw StateAdvice.addTo(e, config);
        }
        lost.forget(replica.log.status().lastIndex());
        return replica;
    }

    private static Replica openWithoutDamage(
            ReplicaConfig config, LogOpener opener, GroupClock clock, Consumer<Throwable> onBroken) throws IOException {
        try {
            return open(config, opener, clock, onBroken);
        } catch (StoreDamagedException e) {
            LOG.warn("{}", e.getMessage());
            JRaftCommitLog.discardCopy(config.log().directory()); // The snapshot itself may be corrupt.
            return open(config, opener, clock, onBroken);
        }
    }

    private static Replica open(ReplicaConfig config, LogOpener opener, GroupClock clock, Consumer<Throwable> onBroken)
            throws IOException {
        String name = config.log().group() + "-" + config.log().selfId();
        LeadershipView leadership = new LeadershipView(config.log().selfId());
        LogClock logClock = clock.newLogClock();
        Sequencer sequencer = new Sequencer(
                name,
                config.limits().within(config.log().segmentBytes()),
                config.log().segmentBytes() - SEGMENT_OVERHEAD_BYTES,
                logClock,
                term -> new GroupCommand.StartTerm(
                        term,
                        config.log().selfId(),
                        config.clientAddress(),
                        config.log().segmentBytes()),
                () -> leadership.current().leaderId());
        // The log is opened after the state machine, so an early fsync waits for this future.
        CompletableFuture<CommitLog<EntryAnswer>> started = new CompletableFuture<>();
        StateStore store = StateStore.open(config.stateDirectory(), config.store());
        Applier applier = null;
        try {
            applier = new Applier(
                    store,
                    leadership,
                    sequencer,
                    config.log().segmentBytes(),
                    () -> Environment.current().join(started).force(),
                    Environment.current()::nanoTime,
                    clock::expiryTime,
                    onBroken);
            CommitLog<EntryAnswer> log = opener.open(config.log(), applier);
            started.complete(log);
            clock.attach(log, applier::timeSteps, applier::recordsTimeSteps);
            sequencer.attach(log, applier.state().featureLevel());
            log.attach(new StallHandling(config.clientAddress(), sequencer, leadership));
            StateFlusher flusher =
                    new StateFlusher(name, store, log::force, store::hasRoomToFlush, config.flushInterval(), onBroken);

            LostState lost = new LostState(config);
            store.onDamage(
                    damage -> onBroken.accept(damage instanceof NeedsUpgrade ? damage : lost.judge(damage, log)));
            KeyMergeThread keyMerges = new KeyMergeThread(name, applier.keys(), store, config.stateDirectory());
            return new Replica(
                    store,
                    applier,
                    sequencer,
                    log,
                    flusher,
                    new StateCheck(name, store),
                    keyMerges,
                    new WholeLog(log, applier.archived(), config.log().segmentBytes()),
                    clock,
                    logClock);
        } catch (IOException | RuntimeException e) {
            started.completeExceptionally(e);
            if (applier != null) {
                applier.close();
            }
            store.close();
            throw e;
        }
    }

    private LogMessageLookup lookupIn(WholeLog from) {
        ReplicaState state = applier.state();
        return new LogMessageLookup(
                from,
                applier.index(),
                state.topics(),
                state.halves(),
                state.timers(),
                state.keys(),
                applier::endPosition);
    }

    public ReplicaState state() {
        return applier.state();
    }

    /** For tests, which compare whole states. */
    StateStore store() {
        return store;
    }

    /** Answers the requests of an entry inside {@code runner}, which may share work between the answers. */
    public void completeIn(Consumer<Runnable> runner) {
        sequencer.completeIn(runner);
    }

    public Proposals proposals() {
        return proposals;
    }

    public StateBudget stateBudget() {
        return proposals;
    }

    /** See {@link Sequencer#setDiskFull}. */
    public void setDiskFull(boolean full) {
        sequencer.setDiskFull(full);
    }

    /** Writes the applied state to disk in the background. */
    public void flushSoon() {
        flusher.want();
    }

    /** What entries are stamped with while this node leads. */
    public LogClock logClock() {
        return logClock;
    }

    /** The broker group's time. */
    public GroupClock clock() {
        return clock;
    }

    /** See {@link Sequencer#stepTime}. */
    public void stepTime(TimeCommand.StepTime step, Consumer<Boolean> done) {
        sequencer.stepTime(step, done);
    }

    /** This node accepts no handover of leadership while any reason holds. */
    public void declineLeadership(String reason, boolean holds) {
        synchronized (unfitToLead) {
            if (holds ? unfitToLead.add(reason) : unfitToLead.remove(reason)) {
                log.declineLeadership(!unfitToLead.isEmpty());
            }
        }
    }

    /** Never waits for the archive: it starts a fetch, and throws an {@code ArchiveReadException}. */
    public MessageReader reader() {
        return reader;
    }

    /** Waits some seconds for the archive. Not for the threads of sends, pulls or checks, and not under a lock. */
    public MessageReader waitingReader() {
        return waitingReader;
    }

    /** Treats the archive as {@link #reader} does. */
    public MessageLookup lookup() {
        return lookup;
    }

    /** Treats the archive as {@link #waitingReader} does. */
    public MessageLookup waitingLookup() {
        return waitingLookup;
    }

    /** The local log with the archived segments before it. */
    public WholeLog wholeLog() {
        return wholeLog;
    }

    public CommitLog<?> log() {
        return log;
    }

    /** For scans only. */
    public AuditTable auditTable() {
        return new AuditTable(store);
    }

    /** For reading only. */
    public ReadHistoryTable readHistories() {
        return new ReadHistoryTable(store);
    }

    /** For reading only. */
    public FailureTable failures() {
        return new FailureTable(store);
    }

    /** Learns of the apply rounds that follow. */
    public void addAppliedListener(AppliedListener listener) {
        applier.addListener(listener);
    }

    /**
     * Deletes the whole segments below a position, and their index rows. Keeps the entries that RocksDB has not
     * flushed, because a restart must replay them. Blocks; not for event loops or the apply thread.
     *
     * @return the log's new first position
     */
    public long deleteLogBefore(long position) throws IOException {
        return deleteLogBefore(position, store.hasRoomToFlush());
    }

    /** @param roomToFlush false to skip the flush on a full disk, and delete only what earlier flushes cover */
    long deleteLogBefore(long position, boolean roomToFlush) throws IOException {
        if (roomToFlush) {
            store.flush(log::force);
        }
        long begin = log.deleteBefore(Math.min(position, applier.durablePosition()));
        forgetBefore(wholeLog.minPosition());
        return begin;
    }

    /**
     * Forgets index rows that point before the log. A crash brings back those that were dropped since the last flush, and a
     * copy of the leader's state has all that the leader had. May block, as {@link #deleteLogBefore}; mostly does nothing.
     */
    public void forgetDeleted() {
        // After an install or a crash, the entries that list the deleted segments as archived may not be applied yet.
        long begin = wholeLog.minPosition();
        if (begin > 0 && !applier.hasDroppedBefore(begin) && isUpToDate()) {
            forgetBefore(Math.min(begin, wholeLog.minPosition()));
        }
    }

    private boolean isUpToDate() {
        return Environment.current()
                .join(log.readBarrier(RAFT_READ_TIMEOUT).handle((done, failure) -> failure == null));
    }

    private void forgetBefore(long begin) {
        // The log of an install comes a moment after the state, and may begin earlier than what it replaces.
        if (log.fitsState() && log.status().lastIndex() >= applier.restored().logIndex()) {
            applier.dropBefore(begin);
        }
    }

    /**
     * Removes the replaced values of settings from the state's files. Blocks, as {@link #deleteLogBefore}.
     *
     * @return false if the disk has no room for that now
     */
    public boolean compactSettings() throws IOException {
        if (!store.hasRoomToFlush()) {
            return false;
        }
        store.flush(log::force);
        store.compact(Table.SETTINGS);
        return true;
    }

    /** Forgets the index rows of one queue below an offset: nobody can read those messages any more. May block. */
    public void dropIndexBefore(QueueId queue, long offset) {
        applier.index().dropBefore(queue, offset);
    }

    /** The position after the last applied entry. */
    public long appliedPosition() {
        return applier.endPosition();
    }

    /** See {@link Applier#contentPosition}. */
    public long contentPosition() {
        return applier.contentPosition();
    }

    /** Newest time in the log that is applied here, milliseconds. */
    public long appliedTime() {
        return applier.appliedTime();
    }

    /** Verifies that closing the log has fsynced all of it. A flush could otherwise put the state ahead of the log. */
    private void requireForced() throws IOException {
        LogStatus end = log.status();
        if (end.durableIndex() < end.lastIndex()) {
            throw new IOException("the log is on disk up to entry " + end.durableIndex() + " of " + end.lastIndex());
        }
    }

    /** Blocks until everything is forced and closed. Idempotent. */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        sequencer.close();
        check.close();
        keyMerges.close();
        flusher.close();
        log.close();
        try {
            store.close(this::requireForced);
        } catch (IOException | RuntimeException e) {
            LOG.warn("the state was not flushed at close, the next start applies more from the log: {}", e.toString());
        }
        applier.close();
    }
}
