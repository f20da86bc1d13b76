package io.triadmq.broker.store.salvage;

import io.triadmq.broker.store.apply.Applier;
import io.triadmq.broker.store.apply.StoppedState;
import io.triadmq.broker.store.archived.ArchivedSegments;
import io.triadmq.broker.store.entry.CommandCodec;
import io.triadmq.broker.store.entry.DelayCommand;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.ProducerCommand;
import io.triadmq.broker.store.index.LostRanges;
import io.triadmq.broker.store.index.StoredIndex;
import io.triadmq.broker.store.kv.NewerStateException;
import io.triadmq.broker.store.kv.StateStore;
import io.triadmq.broker.store.kv.StoreException;
import io.triadmq.broker.store.kv.StoreOptions;
import io.triadmq.broker.store.kv.UnusableStateException;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.sequencer.LeaderTerms;
import io.triadmq.broker.store.state.LeadershipView;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.store.time.ExpiryTime;
import io.triadmq.raftlog.AppliedPoint;
import io.triadmq.raftlog.CommitLogConfig;
import io.triadmq.raftlog.CommittedEntry;
import io.triadmq.raftlog.StoredReplica;
import io.triadmq.raftlog.jraft.JRaftCommitLog;
import io.triadmq.raftlog.jraft.admission.DiscardedLog;
import io.triadmq.raftlog.jraft.storage.SegmentedLogStorage;
import io.triadmq.raftlog.segment.LogSalvage;
import io.triadmq.raftlog.segment.StoppedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Makes the store of a stopped node usable again after it has lost log segments, parts of them, or its state in
 * RocksDB. It applies the remaining log entries to the state, and then repairs the log. An interrupted run can be
 * repeated. Not thread-safe.
 */
public final class StoreSalvage {
    private final CommitLogConfig config;
    private final Path stateDirectory;
    private final LogSalvage log;
    private final List<String> losses = new ArrayList<>();

    /**
     * Reads the whole log to find out what is lost.
     *
     * <p>It makes only one change. A node sets an unusable log aside, expecting a new copy from the other nodes. If no
     * entries have arrived since, this constructor moves the old log back.
     */
    public StoreSalvage(CommitLogConfig config, Path stateDirectory) throws IOException {
        this.config = config;
        this.stateDirectory = stateDirectory;
        new DiscardedLog(config.directory()).putBackIfLast();
        log = new LogSalvage(
                config.directory().resolve(DiscardedLog.LOG_DIRECTORY),
                config.segmentBytes(),
                SegmentedLogStorage.TYPE_NO_OP);
        long applied = 0;
        try (StoppedState state = new StoppedState(stateDirectory)) {
            applied = state.appliedIndex();
            log.reached(applied, state.appliedTerm(), state.endPosition());
            countLostMessages(state);
        } catch (NewerStateException e) {
            throw new IOException(e.getMessage(), e);
        } catch (StoreException e) {
            if (log.firstIndex() > 1 || !log.gaps().isEmpty()) {
                losses.add("The state cannot be read: " + e.getMessage()
                        + ". Users, and settings that the log no longer holds, are lost.");
            }
        }
        if (log.lastIndex() == 0) {
            throw new IOException(
                    "neither the log in " + config.directory() + " nor the state holds anything; restore a backup");
        }
        log.gaps().forEach(gap -> losses.add("The log has lost positions " + gap.from() + " to " + gap.to() + "."));
        if (firstUnseen(applied) != Long.MAX_VALUE) {
            losses.add(
                    "The state has not seen the lost entries, so their messages cannot be counted. Later messages get new offsets,"
                            + " and consumers get messages again.");
        }
    }

    /** Whether a start may work, judged without reading the whole log. */
    public static boolean looksWhole(CommitLogConfig config, Path stateDirectory) {
        try (StoppedLog log = JRaftCommitLog.stopped(config.directory())) {
            long applied;
            try (StoppedState state = new StoppedState(stateDirectory)) {
                applied = state.appliedIndex();
            } catch (StoreException unreadable) {
                applied = 0;
            }
            return log.lastTerm() > 0 && applied >= log.firstIndex() - 1 && applied <= log.lastIndex();
        } catch (IOException damaged) {
            return false;
        }
    }

    /** The position at which the lost start of the log begins. Segments that the archive holds are not lost. */
    private long firstLost(ArchivedSegments archived) {
        return Math.min(archived.end(), log.begin());
    }

    private void countLostMessages(StoppedState state) {
        StoredIndex index = state.index();
        Map<String, Long> counts = new TreeMap<>();
        long firstLost = firstLost(state.archived());
        for (QueueId queue : state.queues()) {
            long count = index.firstOffsetAtOrAfterPosition(queue, log.begin())
                    - (firstLost == 0
                            ? index.range(queue).min()
                            : index.firstOffsetAtOrAfterPosition(queue, firstLost));
            for (LogSalvage.Gap gap : log.gaps()) {
                count += index.firstOffsetAtOrAfterPosition(queue, gap.to())
                        - index.firstOffsetAtOrAfterPosition(queue, gap.from());
            }
            TopicSettings topic = state.topics().get(queue.topicId());
            if (count > 0 && topic != null) {
                counts.merge(topic.name(), count, Long::sum);
            }
        }
        counts.forEach((topic, count) -> losses.add(count + " messages of topic " + topic + " are lost."));
    }

    /** The index of the first entry after {@code applied} that is lost; {@link Long#MAX_VALUE} if none is. */
    private long firstUnseen(long applied) {
        return applied < log.firstIndex() - 1
                ? applied + 1
                : log.gaps().stream()
                        .filter(gap -> Math.min(gap.nextIndex(), log.lastIndex()) > applied + 1)
                        .mapToLong(LogSalvage.Gap::firstIndex)
                        .reduce(Long.MAX_VALUE, Math::min);
    }

    /** Describes each loss in a sentence for the operator. */
    public List<String> losses() {
        return List.copyOf(losses);
    }

    public boolean hasGaps() {
        return !log.gaps().isEmpty();
    }

    /** The store as it is after {@link #run}. */
    public StoredReplica result() throws IOException {
        return new StoredReplica(log.lastTerm(), log.lastIndex(), JRaftCommitLog.storedRoster(config));
    }

    /**
     * Salvages the store. The result is durable when this method returns.
     *
     * @param founded the broker group's founding time, for a state that has lost it; 0 if unknown
     * @return how many delayed and half messages have lost their records
     */
    public int run(long founded) throws IOException {
        AppliedPoint end = new AppliedPoint(log.lastIndex(), log.lastTerm(), JRaftCommitLog.storedMembership(config));
        int dropped;
        try (StateStore store = openState()) {
            log.gaps().forEach(gap -> LostRanges.add(store, gap.from(), gap.to()));
            LostRanges.add(store, firstLost(new ArchivedSegments().load(store)), log.begin());
            try (Applier applier = new Applier(
                    store,
                    new LeadershipView(config.selfId()),
                    LeaderTerms.NONE,
                    config.segmentBytes(),
                    () -> {},
                    () -> 0,
                    () -> ExpiryTime.UNKNOWN,
                    cause -> {})) {
                replay(applier, founded, end);
                dropped = dropPending(applier);
                byte[] nothing = CommandCodec.payload(List.of(), 0);
                applier.apply(new CommittedEntry(end.logIndex(), end.term(), log.end() - nothing.length, nothing));
                applier.endRound(end);
                store.close(() -> {});
            }
        }
        log.repair();
        return dropped;
    }

    private StateStore openState() throws IOException {
        try {
            return StateStore.open(stateDirectory, StoreOptions.DEFAULT);
        } catch (UnusableStateException e) {
            Files.move(stateDirectory.resolve("current"), stateDirectory.resolve("unreadable"));
            return StateStore.open(stateDirectory, StoreOptions.DEFAULT);
        }
    }

    private void replay(Applier applier, long founded, AppliedPoint end) throws IOException {
        long applied = applier.restored().logIndex();
        long unseen = firstUnseen(applied);
        log.forEachAfter(applied, (entry, position) -> {
            if (entry.index() < unseen && entry.type() == SegmentedLogStorage.TYPE_DATA) {
                applier.apply(new CommittedEntry(entry.index(), entry.term(), position, entry.payload()));
                applier.endRound(new AppliedPoint(entry.index(), entry.term(), end.configuration()));
            }
        });
        long seenUpTo = applier.endPosition();
        if (applier.founded() == 0 && founded != 0) {
            apply(
                    applier,
                    new GroupCommand.StartTerm(1, config.selfId(), "", config.segmentBytes()),
                    0,
                    seenUpTo,
                    founded);
        }
        apply(applier, new GroupCommand.RaiseFeatureLevel(FeatureLevel.KNOWN), 0, seenUpTo, 0);
        if (unseen != Long.MAX_VALUE) {
            LenientReplay lenient = new LenientReplay(
                    applier, position -> position >= seenUpTo && applier.index().isLost(position));
            AppliedPoint before = applier.restored();
            log.forEachAfter(unseen, (entry, position) -> {
                if (entry.type() == SegmentedLogStorage.TYPE_DATA) {
                    lenient.apply(entry.index(), position, entry.payload());
                    // Do not advance the applied index yet. After an interruption, the next run then replays these
                    // entries again, which creates duplicates but loses nothing.
                    applier.endRound(before);
                }
            });
            lenient.finish(log.end());
        }
        applier.endRound(end);
    }

    /**
     * Recalls the delayed messages and rolls back the half messages whose records are lost. Otherwise they would block
     * the deletion of log segments for ever.
     */
    private int dropPending(Applier applier) {
        ReplicaState state = applier.state();
        List<GroupCommand> ends = new ArrayList<>();
        state.timers()
                .forEachBelow(
                        Long.MAX_VALUE,
                        timer -> !applier.index().isLost(timer.position())
                                || ends.add(new DelayCommand.RecallTimer(timer.due(), timer.id())));
        Stream.concat(
                        state.halves().unresolved(0, Integer.MAX_VALUE).stream(),
                        state.halves().parked(0, Integer.MAX_VALUE).stream())
                .filter(half -> applier.index().isLost(state.index().placeOf(half.position())))
                .forEach(half -> ends.add(
                        new ProducerCommand.ResolveHalf(half.position(), /* commit= */ false, half.producerGroup())));
        ends.forEach(command -> apply(applier, command, log.lastIndex(), log.end(), 0));
        return ends.size();
    }

    /** Applies a command as if it began at a position. */
    static void apply(Applier applier, GroupCommand command, long logIndex, long position, long logTime) {
        byte[] bytes = new CommandCodec().encode(command);
        byte[] payload = CommandCodec.payload(List.of(bytes), logTime);
        applier.apply(new CommittedEntry(logIndex, 0, position + bytes.length - payload.length, payload));
    }
}
