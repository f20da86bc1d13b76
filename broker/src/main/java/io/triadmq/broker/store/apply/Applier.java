package io.triadmq.broker.store.apply;

import io.triadmq.broker.oldformat.store.LegacyApplier;
import io.triadmq.broker.store.archived.ArchivedSegments;
import io.triadmq.broker.store.audit.AuditTable;
import io.triadmq.broker.store.bytes.ByteSink;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.FsyncedEntries;
import io.triadmq.broker.store.deadletter.DeadLetterTable;
import io.triadmq.broker.store.entry.CommandCodec;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.entry.EntryAnswer;
import io.triadmq.broker.store.entry.EntryFormat;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MessageBatchCursor;
import io.triadmq.broker.store.entry.ProducerCommand;
import io.triadmq.broker.store.entry.SendResult;
import io.triadmq.broker.store.entry.TimeCommand;
import io.triadmq.broker.store.history.FailureTable;
import io.triadmq.broker.store.history.ReadHistoryTable;
import io.triadmq.broker.store.index.IndexWriter;
import io.triadmq.broker.store.index.StoredIndex;
import io.triadmq.broker.store.key.KeyIndex;
import io.triadmq.broker.store.kv.LogForce;
import io.triadmq.broker.store.kv.StateStore;
import io.triadmq.broker.store.kv.StoreBatch;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.sequencer.LeaderTerms;
import io.triadmq.broker.store.state.AppliedListener;
import io.triadmq.broker.store.state.LeadershipView;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.store.time.ExpiryTime;
import io.triadmq.broker.store.time.TimeStepTable;
import io.triadmq.broker.store.time.TimeSteps;
import io.triadmq.raftlog.AppliedPoint;
import io.triadmq.raftlog.CommittedEntry;
import io.triadmq.raftlog.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Raft state machine of a broker: applies committed log entries to the tables and indexes in RocksDB.
 *
 * <p>Entries are applied in rounds of one or more. {@link #endRound} writes a round's changes and the applied log index
 * in one atomic batch. Only then do readers see the new messages, and long polls wake. Owned by the apply thread,
 * unless a method states otherwise.
 */
public final class Applier implements StateMachine<EntryAnswer>, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Applier.class);

    private static final SendResult[] NO_SENDS = {};
    private static final CommandResult[] NO_COMMANDS = {};

    private final StateStore store;
    private final StoredIndex index;
    private final IndexWriter indexWriter;
    private final TopicRegistry topics = new TopicRegistry();
    private final SettingRegistry settings = new SettingRegistry();
    private final GroupRegistry groups = new GroupRegistry(settings);
    private final GaplessLogTime gaplessTime = new GaplessLogTime();
    private final TimeStepTable timeSteps = new TimeStepTable();
    private final ArchivedSegments archived = new ArchivedSegments();
    private final LossTable losses = new LossTable(gaplessTime);
    private final OffsetTable offsets;
    private final ReadHistoryTable reads;
    private final LockTable locks = new LockTable(losses);
    private final SharedQueueTable shared = new SharedQueueTable(gaplessTime, topics);
    private final DeadLetterTable deadLetters = new DeadLetterTable();
    private final ProducerTable producers;
    private final UniqueKeyTable uniqueKeys;
    private final HalfTable halves;
    private final TimerTable timers;
    private final LevelSetting levels = new LevelSetting();
    private final KeyIndex keys;

    private final TermTable terms;
    private final LegacyApplier catalog;
    private final Catalog owned = new Catalog();
    private final LeadershipView leadership;
    private final LeaderTerms leaderTerms;
    private final CommandApplier commands;
    private final SendApplier sends;
    private final DuplicateOffsetLookup duplicateOffsets;
    private final CommandCodec codec = new CommandCodec();
    private final MessageBatchCursor messages = new MessageBatchCursor();

    /** Where the commands of the entry in progress begin in its payload. */
    private final List<Integer> starts = new ArrayList<>();

    private final LogForce force;
    private final Consumer<Throwable> onBroken;
    private final List<AppliedListener> listeners = new CopyOnWriteArrayList<>();

    private final StoreBatch batch;
    private final ByteSink scratch = new ByteSink(256);
    /** Read by any thread. */
    private volatile AppliedState applied;

    private long logTime;
    private volatile long endPosition;
    private volatile long contentPosition;

    /** The number of snapshots that were installed since the start. */
    private volatile int installs;

    private volatile Dropped dropped = new Dropped(0, 0);

    /** The position below which index rows were dropped. It is valid only until the next snapshot install. */
    private record Dropped(int installs, long position) {}

    /**
     * @param segmentBytes this node's segment size, to be compared with the group's
     * @param force makes the log durable up to what is applied
     * @param nanoClock limits the time that the leader spends on answers to duplicates; never affects the state
     * @param expiryTime for the readers of the index; never affects the state
     * @param onBroken the replica cannot go on; any thread
     */
    public Applier(
            StateStore store,
            LeadershipView leadership,
            LeaderTerms leaderTerms,
            long segmentBytes,
            LogForce force,
            LongSupplier nanoClock,
            Supplier<ExpiryTime> expiryTime,
            Consumer<Throwable> onBroken) {
        StateFormat.migrate(store);
        this.store = store;
        this.index = new StoredIndex(store, timeSteps::current, expiryTime);
        this.indexWriter = index.writer();
        this.producers = new ProducerTable(store, topics);
        this.halves = new HalfTable(store, gaplessTime, owned);
        this.timers = new TimerTable(store);
        this.reads = new ReadHistoryTable(store);
        this.offsets = new OffsetTable(losses, reads, new StartTable(topics, groups));
        this.uniqueKeys = new UniqueKeyTable(store, gaplessTime);
        this.keys = new KeyIndex(store);
        this.leadership = leadership;
        this.leaderTerms = leaderTerms;
        this.terms = new TermTable(leadership, segmentBytes);
        this.catalog = new LegacyApplier(terms.history()::founded, terms.history()::lastTermId);
        this.duplicateOffsets = new DuplicateOffsetLookup(index, halves, timers, nanoClock);
        this.commands = new CommandApplier(
                new CommandApplier.MetadataTables(topics, groups, settings, levels, catalog, owned),
                new CommandApplier.ConsumerTables(offsets, locks, shared, deadLetters),
                new CommandApplier.MessageTables(indexWriter, halves, timers, producers, uniqueKeys, duplicateOffsets),
                new CommandApplier.HistoryTables(
                        gaplessTime,
                        timeSteps,
                        terms,
                        losses,
                        new AuditTable(store),
                        archived,
                        reads,
                        new FailureTable(store)));
        this.sends = new SendApplier(
                topics,
                producers,
                uniqueKeys,
                commands.halves(),
                commands.timers(),
                indexWriter,
                duplicateOffsets,
                gaplessTime,
                deadLetters);
        this.force = force;
        this.onBroken = onBroken;
        this.batch = store.newBatch();
        this.applied = AppliedState.NONE;
        load();
    }

    private void load() {
        batch.clear();
        gaplessTime.load(store);
        timeSteps.load(store);
        archived.load(store);
        topics.load(store);
        groups.load(store);
        offsets.load(store);
        locks.load(store);
        shared.load(store);
        deadLetters.load(store);
        producers.load();
        uniqueKeys.load();
        halves.load();
        timers.load();
        reads.endRound();
        levels.load(store);
        keys.load();
        settings.load(store);
        terms.load(store);
        catalog.load(store);
        owned.load(store);
        commands.load(store);
        duplicateOffsets.clear();
        applied = AppliedState.load(store);
        logTime = applied.logTime();
        endPosition = applied.endPosition();
        contentPosition = endPosition;
        losses.load(store, logTime);
        if (MetaRow.FORMAT.get(store, 0) != StateFormat.CURRENT) {
            MetaRow.FORMAT.put(batch, StateFormat.CURRENT);
        }
    }

    /** Returns the read-only view of the state. Any thread. */
    public ReplicaState state() {
        return new ReplicaState(
                topics,
                groups,
                index,
                offsets,
                offsets.starts,
                locks,
                shared,
                deadLetters,
                halves,
                timers,
                levels::get,
                keys,
                settings,
                owned,
                catalog.catalog(),
                leadership,
                terms.history(),
                losses,
                producers::count,
                uniqueKeys::forgottenEarly,
                commands::featureLevel);
    }

    /** Returns the queue index, including its maintenance methods. Any thread. */
    public StoredIndex index() {
        return index;
    }

    /** Any thread. */
    public ArchivedSegments archived() {
        return archived;
    }

    /** For the thread that merges its runs. */
    public KeyIndex keys() {
        return keys;
    }

    /**
     * Deletes the index rows that point below a log position. Call it from one thread at a time, and not from the apply
     * thread.
     */
    public void dropBefore(long position) {
        int state = installs;
        if (!hasDroppedBefore(position)) {
            keys.dropBefore(position);
            index.dropBefore(
                    position,
                    groups.lanes().parents().stream()
                            .flatMap(parent ->
                                    groups.lanes().topicsOf(parent.parent(), topics, offsets, offsets.starts).stream())
                            .collect(Collectors.toSet()));
            dropped = new Dropped(state, position);
        }
    }

    /** Any thread. */
    public boolean hasDroppedBefore(long position) {
        Dropped last = dropped;
        return position <= last.position && installs == last.installs;
    }

    /** Position after the last applied payload; any thread. */
    public long endPosition() {
        return endPosition;
    }

    /**
     * As {@link #endPosition}, but without the last entries if an idle broker group writes them too: locks, offsets that were saved
     * already, and an expiry of producers that has found none. Any thread.
     */
    public long contentPosition() {
        return contentPosition;
    }

    /** End of the last entry that would not be applied again after a crash; any thread. Reads from disk. */
    public long durablePosition() {
        return AppliedState.loadFlushed(store).endPosition();
    }

    /** Newest time in the log that is applied, milliseconds; any thread. */
    public long appliedTime() {
        return applied.logTime();
    }

    /** Any thread. */
    public TimeSteps timeSteps() {
        return timeSteps.current();
    }

    /** Whether the log's format records the steps of the broker group's time, so that the log time follows that time. Any thread. */
    public boolean recordsTimeSteps() {
        return commands.featureLevel() >= Feature.TIME_STEPS.level();
    }

    /**
     * Records a loss of messages after a damaged log was salvaged. The messages after these queue ends have new
     * offsets, so consumers must return there. Call it before {@link #endRound}.
     */
    public void recordLoss(SortedMap<Long, Long> ends) {
        losses.add(ends, endPosition, logTime, /* keptCatalog= */ false, batch);
    }

    /** Any thread; learns of the rounds that follow. */
    public void addListener(AppliedListener listener) {
        listeners.add(listener);
    }

    @Override
    public AppliedPoint restored() {
        return applied.point();
    }

    @Override
    public Instant timeOf(byte[] payload) {
        return Instant.ofEpochMilli(EntryFormat.logTimeOf(payload));
    }

    @Override
    public boolean needsFsync(byte[] payload) {
        return FsyncedEntries.needsFsync(payload);
    }

    @Override
    public EntryAnswer apply(CommittedEntry entry) {
        EntryAnswer answer = applyPayload(entry);
        losses.endEntry(logTime, batch);
        return answer;
    }

    private EntryAnswer applyPayload(CommittedEntry entry) {
        byte[] payload = entry.payload();
        byte kind = EntryFormat.kindOf(payload);
        commands.startEntry(logTime);
        logTime = Math.max(logTime, EntryFormat.logTimeOf(payload));
        endPosition = entry.position() + payload.length;
        index.logTail().add(entry.position(), payload);
        if (kind == EntryFormat.COMMANDS) {
            return new EntryAnswer(NO_SENDS, applyCommands(entry, EntryFormat.PREFIX_BYTES));
        }
        contentPosition = endPosition;
        uniqueKeys.sweep(logTime, batch);
        messages.open(payload);
        int recordsAt = messages.recordsAt();
        SendResult[] results = sends.apply(messages, entry.position(), EntryFormat.logTimeOf(payload), batch);
        keys.addEntry(payload, recordsAt, messages.end(), entry.position(), logTime, batch);
        return new EntryAnswer(
                results, kind == EntryFormat.MESSAGES ? NO_COMMANDS : applyCommands(entry, messages.end()));
    }

    private CommandResult[] applyCommands(CommittedEntry entry, int from) {
        starts.clear();
        List<@Nullable GroupCommand> decoded = codec.decode(entry.payload(), from, starts::add);
        CommandResult[] results = new CommandResult[decoded.size()];
        for (int i = 0; i < results.length; i++) {
            GroupCommand command = decoded.get(i);
            if (command instanceof TimeCommand.StepTime step
                    && step.number() == timeSteps.current().number() + 1) {
                logTime = step.toMillis();
            }
            boolean periodic = command instanceof ConsumerCommand.SaveOffsets
                    || command instanceof ConsumerCommand.SaveProgress
                    || command instanceof ProducerCommand.ExpireProducers;
            int changesBefore = periodic ? batch.changes() : 0;
            results[i] = command == null
                    ? new CommandResult.Done()
                    : commands.apply(command, entry.logIndex(), entry.position() + starts.get(i), logTime, batch);
            boolean idle = periodic ? batch.changes() == changesBefore : command instanceof ConsumerCommand.LockQueues;
            if (!idle) {
                contentPosition = endPosition;
            }
            if (command != null && commands.featureLevel() >= Feature.RECORD_COPIES.level()) {
                keys.addCopy(command, entry.position() + starts.get(i), batch);
            }
        }
        indexWriter.endEntry(logTime, batch);
        return results;
    }

    @Override
    public void endRound(AppliedPoint point) {
        indexWriter.endRound(batch);
        producers.endRound(batch);
        uniqueKeys.endRound(batch);
        halves.endRound(batch);
        applied = new AppliedState(point, logTime, endPosition);
        applied.put(batch, scratch);
        store.write(batch);
        topics.publish();
        timers.publish();
        reads.endRound();
        halves.publish();
        keys.publish();
        Set<QueueId> advanced = indexWriter.publish();
        duplicateOffsets.find();
        terms.publish();
        if (!advanced.isEmpty()) {
            notifyListeners(advanced);
        }
        indexWriter.startRound();
    }

    private void notifyListeners(Set<QueueId> advanced) {
        for (AppliedListener listener : listeners) {
            try {
                listener.queuesAdvanced(advanced);
            } catch (RuntimeException e) {
                LOG.error("an applied listener failed", e);
            }
        }
    }

    @Override
    public void onLeaderStart(long term) {
        duplicateOffsets.answering(true);
        leadership.elected(term);
        leaderTerms.leaderStarted(term, logTime);
    }

    @Override
    public void onLeaderStop(long term) {
        duplicateOffsets.answering(false);
        leaderTerms.leaderStopped(term);
        leadership.steppedDown();
    }

    @Override
    public void onFollowing(@Nullable String leaderId, long term) {
        leadership.following(leaderId, term);
    }

    @Override
    public AppliedPoint checkpoint(Path directory) throws IOException {
        store.checkpoint(directory, force);
        return applied.point();
    }

    @Override
    public void install(Path directory) throws IOException {
        index.replace(() -> {
            store.install(directory);
            StateFormat.migrate(store);
        });
        load();
        installs = installs + 1;
        notifyListeners(index.queuesWithMessages());
    }

    @Override
    public void onBroken(Throwable cause) {
        onBroken.accept(cause);
    }

    /** Frees the write batch, after the last apply. The caller closes the store. */
    @Override
    public void close() {
        batch.close();
    }

    @Override
    public long founded() {
        return terms.history().founded();
    }
}
