package io.triadmq.broker.testing;

import io.triadmq.broker.store.apply.Applier;
import io.triadmq.broker.store.entry.EntryAnswer;
import io.triadmq.broker.store.kv.StateStore;
import io.triadmq.broker.store.kv.StoreOptions;
import io.triadmq.broker.store.sequencer.LeaderTerms;
import io.triadmq.broker.store.state.LeadershipView;
import io.triadmq.broker.store.time.ExpiryTime;
import io.triadmq.raftlog.AppliedPoint;
import io.triadmq.raftlog.CommittedEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/** Applies log entries to a real state store on the test's thread, without a log or a sequencer. */
public final class ApplyDriver implements AutoCloseable {
    public static final long SEGMENT_BYTES = 1 << 20;

    /** The distance in bytes between the entries of {@link #applyNext}. It exceeds every payload in these tests. */
    private static final long PAYLOADS_APART = 100_000;

    private static final LeaderTerms NOBODY = new LeaderTerms() {
        @Override
        public void leaderStarted(long term, long logTimeMillis) {
            // No sequencer here.
        }

        @Override
        public void leaderStopped(long term) {
            // No sequencer here.
        }
    };

    private final StateStore store;
    private final Applier applier;

    public ApplyDriver(Path directory) {
        store = StateStore.open(directory, StoreOptions.DEFAULT);
        applier = new Applier(
                store,
                new LeadershipView("n0"),
                NOBODY,
                SEGMENT_BYTES,
                () -> {},
                System::nanoTime,
                () -> ExpiryTime.UNKNOWN,
                cause -> {
                    throw new AssertionError("broken", cause);
                });
    }

    public Applier applier() {
        return applier;
    }

    public StateStore store() {
        return store;
    }

    /** Log entries of these payloads, at the positions that a log would give them. */
    public static List<CommittedEntry> entries(List<byte[]> payloads) {
        List<CommittedEntry> entries = new ArrayList<>();
        long position = 0;
        for (byte[] payload : payloads) {
            position += MemoryCommitLog.HEADER_BYTES;
            entries.add(new CommittedEntry(entries.size() + 1, 1, position, payload));
            position += payload.length;
        }
        return entries;
    }

    /**
     * Applies the remaining entries. A round ends after each entry that {@code roundEnds} selects, and after the last
     * entry.
     */
    public List<EntryAnswer> applyRest(List<CommittedEntry> entries, IntPredicate roundEnds) {
        List<EntryAnswer> answers = new ArrayList<>();
        int from = (int) applier.restored().logIndex();
        for (int i = from; i < entries.size(); i++) {
            answers.add(applier.apply(entries.get(i)));
            if (i == entries.size() - 1 || roundEnds.test(i)) {
                applier.endRound(new AppliedPoint(i + 1L, 1, "n0"));
            }
        }
        return answers;
    }

    public EntryAnswer applyOne(CommittedEntry entry) {
        EntryAnswer answer = applier.apply(entry);
        applier.endRound(new AppliedPoint(entry.logIndex(), entry.term(), "n0"));
        return answer;
    }

    /** Applies a payload as the next entry of the log. */
    public EntryAnswer applyNext(byte[] payload) {
        long index = applier.restored().logIndex() + 1;
        return applyOne(new CommittedEntry(index, 1, index * PAYLOADS_APART, payload));
    }

    public TreeMap<String, String> dump() {
        return TableDump.of(store);
    }

    /** Simulates a clean stop, which flushes the state. */
    public void closeFlushed() throws IOException {
        store.close(() -> {});
        applier.close();
    }

    /** Simulates a crash, which loses the unflushed state. */
    @Override
    public void close() {
        store.close();
        applier.close();
    }
}
