package io.triadmq.broker.store.replica;

import io.triadmq.broker.store.apply.Applier;
import io.triadmq.broker.store.kv.StateStore;
import io.triadmq.broker.store.kv.StoreException;
import io.triadmq.broker.store.kv.StoreOptions;
import io.triadmq.broker.store.sequencer.LeaderTerms;
import io.triadmq.broker.store.state.LeadershipView;
import io.triadmq.broker.store.time.ExpiryTime;
import io.triadmq.protocol.env.Environment;
import io.triadmq.raftlog.AppliedPoint;
import io.triadmq.raftlog.CommittedEntry;
import io.triadmq.raftlog.jraft.storage.SegmentedLogStorage;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Applies archived entries to the state of an unfinished restore, as a follower would. Not thread-safe. */
public final class StateReplay implements Closeable, LeaderTerms {
    private static final int MAX_ROUND_ENTRIES = 256;
    private static final long MAX_ROUND_BYTES = 8L << 20;

    private final StateStore store;
    private final Applier applier;
    private String members;
    private AppliedPoint point;
    private int roundEntries;
    private long roundBytes;

    /** @throws StoreException the state does not open, or is not that of {@code logIndex} */
    public StateReplay(Path directory, long logIndex, long segmentBytes) {
        store = StateStore.open(directory, StoreOptions.DEFAULT);
        try {
            applier = new Applier(
                    store,
                    new LeadershipView(""),
                    this,
                    segmentBytes,
                    () -> {},
                    Environment.current()::nanoTime,
                    () -> ExpiryTime.UNKNOWN,
                    cause -> {});
            point = applier.restored();
            members = point.configuration();
            if (point.logIndex() != logIndex) {
                applier.close();
                throw new StoreException(
                        "the state has applied entry " + point.logIndex() + ", expected entry " + logIndex);
            }
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
    }

    /** Takes the next entry of the log, of any type. */
    public void apply(byte type, CommittedEntry entry) throws IOException {
        if (type == SegmentedLogStorage.TYPE_CONFIGURATION) {
            members = new String(entry.payload(), StandardCharsets.UTF_8);
        } else if (type == SegmentedLogStorage.TYPE_DATA) {
            try {
                applier.apply(entry);
            } catch (RuntimeException e) {
                throw new StoreException("entry " + entry.logIndex() + " cannot be applied: " + e.getMessage(), e);
            }
            point = new AppliedPoint(entry.logIndex(), entry.term(), members);
            roundBytes += entry.payload().length;
            if (++roundEntries >= MAX_ROUND_ENTRIES || roundBytes >= MAX_ROUND_BYTES) {
                endRound(store.unflushedBytes() >= StoreOptions.DEFAULT.flushBytes());
            }
        }
    }

    /** Makes the state durable. */
    public void finish() throws IOException {
        endRound(/* flush= */ true);
    }

    private void endRound(boolean flush) throws IOException {
        applier.endRound(point);
        roundEntries = 0;
        roundBytes = 0;
        if (flush) {
            store.flush(() -> {});
        }
    }

    @Override
    public void leaderStarted(long term, long logTimeMillis) {}

    @Override
    public void leaderStopped(long term) {}

    @Override
    public void close() {
        applier.close();
        store.close();
    }
}
