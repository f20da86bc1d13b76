package io.triadmq.broker.testing;

import io.triadmq.raftlog.AppendOutcome;
import io.triadmq.raftlog.AppliedPoint;
import io.triadmq.raftlog.CommitLog;
import io.triadmq.raftlog.CommittedEntry;
import io.triadmq.raftlog.LogStatus;
import io.triadmq.raftlog.PositionGoneException;
import io.triadmq.raftlog.SegmentInfo;
import io.triadmq.raftlog.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * An in-memory log of a single node. It commits at once, and applies in rounds on its own thread. {@link Stored} keeps
 * the entries after the log closes, so that a test can restart a replica.
 */
public final class MemoryCommitLog<R> implements CommitLog<R> {
    /** Bytes between payloads, as a real log has headers. */
    static final int HEADER_BYTES = 32;

    private static final int MAX_ROUND = 16;

    /** The entries, as on a disk. */
    public static final class Stored {
        final List<CommittedEntry> entries = new ArrayList<>();
        long endPosition;
        long minPosition;
        long term;
        private long unscrubbedBelow;
        private long reads;
        private long bytesRead;

        private final List<SegmentInfo> sealed = new ArrayList<>();

        public synchronized List<CommittedEntry> entries() {
            return List.copyOf(entries);
        }

        /** The number of reads by position so far. */
        public synchronized long reads() {
            return reads;
        }

        public synchronized long bytesRead() {
            return bytesRead;
        }

        /** Treats the present entries as unverified, as after an unclean start. */
        public synchronized void beginScrub() {
            unscrubbedBelow = endPosition;
        }

        /** Begins a new segment. */
        public synchronized void seal(Instant lastModified) {
            sealed.add(new SegmentInfo(openSegment(), endPosition, entries.size(), true, lastModified));
        }

        private long openSegment() {
            return sealed.isEmpty() ? 0 : sealed.get(sealed.size() - 1).endPosition();
        }

        private long segmentEnd(long position) {
            return sealed.stream()
                    .mapToLong(SegmentInfo::endPosition)
                    .filter(end -> end > position)
                    .findFirst()
                    .orElse(endPosition);
        }

        synchronized List<SegmentInfo> segments() {
            List<SegmentInfo> all = new ArrayList<>(sealed);
            all.add(new SegmentInfo(openSegment(), endPosition, entries.size(), false, Instant.MAX));
            return all.stream()
                    .filter(segment -> segment.endPosition() > minPosition)
                    .toList();
        }

        /** Makes the next leader record a loss. */
        public synchronized void acceptLoss() {
            term += 1_000;
        }

        synchronized CommittedEntry add(byte[] payload, long inTerm) {
            CommittedEntry entry = new CommittedEntry(entries.size() + 1, inTerm, endPosition + HEADER_BYTES, payload);
            entries.add(entry);
            endPosition = entry.position() + payload.length;
            return entry;
        }
    }

    private record Waiting<R>(CommittedEntry entry, Consumer<AppendOutcome<R>> done) {}

    private final Stored stored;
    private final StateMachine<R> machine;
    private final Path directory;
    private final ExecutorService applyThread =
            Executors.newSingleThreadExecutor(task -> new Thread(task, "memory-log-apply"));
    private final List<Waiting<R>> committed = new ArrayList<>();
    private final long term;
    private volatile long applied;
    private volatile boolean closed;

    public MemoryCommitLog(Stored stored, StateMachine<R> machine, Path directory) {
        this.stored = stored;
        this.machine = machine;
        this.directory = directory;
        synchronized (stored) {
            this.term = ++stored.term;
        }
        AppliedPoint restored = machine.restored();
        this.applied = restored.logIndex();
        applyThread.execute(() -> {
            replay(restored.logIndex());
            machine.onLeaderStart(term);
        });
    }

    /** Pauses apply, and so all responses to later appends, until the returned hold is closed. */
    public Hold hold() {
        CountDownLatch released = new CountDownLatch(1);
        applyThread.execute(() -> {
            try {
                released.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        return released::countDown;
    }

    /** A pause of apply, which {@link #close} ends. */
    public interface Hold extends AutoCloseable {
        @Override
        void close();
    }

    private void replay(long after) {
        List<CommittedEntry> all = stored.entries();
        for (CommittedEntry entry : all.subList((int) after, all.size())) {
            machine.apply(entry);
            machine.endRound(new AppliedPoint(entry.logIndex(), entry.term(), "memory"));
            applied = entry.logIndex();
        }
    }

    @Override
    public void append(byte[] payload, long expectedTerm, Consumer<AppendOutcome<R>> done) {
        if (closed || expectedTerm != term) {
            done.accept(new AppendOutcome.Refused<>(
                    closed ? AppendOutcome.Reason.SHUTTING_DOWN : AppendOutcome.Reason.NOT_LEADER, "", null));
            return;
        }
        synchronized (committed) {
            committed.add(new Waiting<>(stored.add(payload, term), done));
        }
        applyThread.execute(this::applyRound);
    }

    private void applyRound() {
        List<Waiting<R>> round;
        synchronized (committed) {
            round = new ArrayList<>(committed.subList(0, Math.min(MAX_ROUND, committed.size())));
            committed.subList(0, round.size()).clear();
        }
        if (round.isEmpty()) {
            return;
        }
        List<R> results = new ArrayList<>();
        for (Waiting<R> one : round) {
            results.add(machine.apply(one.entry));
        }
        CommittedEntry last = round.get(round.size() - 1).entry;
        machine.endRound(new AppliedPoint(last.logIndex(), last.term(), "memory"));
        applied = last.logIndex();
        for (int i = 0; i < round.size(); i++) {
            CommittedEntry entry = round.get(i).entry;
            round.get(i).done.accept(new AppendOutcome.Applied<>(entry.logIndex(), entry.position(), results.get(i)));
        }
    }

    @Override
    public CompletableFuture<Void> readBarrier(Duration timeout) {
        return CompletableFuture.runAsync(() -> {}, applyThread);
    }

    @Override
    public void read(long position, byte[] target, int offset, int length) throws IOException, PositionGoneException {
        synchronized (stored) {
            if (position < stored.minPosition) {
                throw new PositionGoneException(position, stored.minPosition);
            }
            if (position + length > stored.segmentEnd(position)) {
                throw new IllegalArgumentException("range " + position + " + " + length + " leaves its segment");
            }
            stored.reads++;
            stored.bytesRead += length;
            int done = 0;
            for (CommittedEntry entry : stored.entries) {
                long from = position + done;
                long end = entry.position() + entry.payload().length;
                if (from < end && done < length) {
                    // Headers between payloads read as zeros.
                    int gap = (int) Math.max(0, Math.min(entry.position() - from, length - done));
                    java.util.Arrays.fill(target, offset + done, offset + done + gap, (byte) 0);
                    done += gap;
                    int at = (int) (position + done - entry.position());
                    int count = Math.min(length - done, entry.payload().length - at);
                    if (count > 0) {
                        System.arraycopy(entry.payload(), at, target, offset + done, count);
                        done += count;
                    }
                }
            }
            if (done < length) {
                throw new IOException("read past the end");
            }
        }
    }

    @Override
    public boolean readsAcrossEntries(long position) {
        synchronized (stored) {
            return position >= stored.unscrubbedBelow;
        }
    }

    /** This log has no corrupt entries. */
    @Override
    public void mend(long position) {}

    @Override
    public int readUpTo(long position, byte[] target) throws IOException, PositionGoneException {
        synchronized (stored) {
            int length = (int) Math.max(0, Math.min(target.length, stored.segmentEnd(position) - position));
            read(position, target, 0, length);
            return length;
        }
    }

    @Override
    public long minPosition() {
        synchronized (stored) {
            return stored.minPosition;
        }
    }

    @Override
    public LogStatus status() {
        synchronized (stored) {
            long last = stored.entries.size();
            return new LogStatus(
                    "n0",
                    LogStatus.Role.LEADER,
                    term,
                    "n0",
                    1,
                    last,
                    last,
                    last,
                    applied,
                    stored.minPosition,
                    stored.endPosition,
                    List.of(),
                    null);
        }
    }

    @Override
    public List<SegmentInfo> segments() {
        return stored.segments();
    }

    @Override
    public long deleteBefore(long position) {
        synchronized (stored) {
            for (SegmentInfo segment : stored.sealed) {
                if (segment.endPosition() <= position) {
                    stored.minPosition = Math.max(stored.minPosition, segment.endPosition());
                }
            }
            return stored.minPosition;
        }
    }

    @Override
    public void force() {
        // There is no file to fsync.
    }

    @Override
    public CompletableFuture<Void> transferLeadership(String nodeId, Duration timeout) {
        return CompletableFuture.failedFuture(new IllegalStateException("a group of one"));
    }

    @Override
    public void suspectLeader(String deadLeader, long inTerm) {
        // There is no other node.
    }

    @Override
    public void declineLeadership(boolean decline) {
        // No other node could lead.
    }

    @Override
    public Path directory() {
        return directory;
    }

    @Override
    public void close() {
        closed = true;
        applyThread.shutdown();
        try {
            if (!applyThread.awaitTermination(30, TimeUnit.SECONDS)) {
                throw new IllegalStateException("apply does not end");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
