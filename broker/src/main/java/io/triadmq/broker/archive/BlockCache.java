package io.triadmq.broker.archive;

import static io.triadmq.broker.archive.BlockFile.BLOCK_BYTES;

import io.triadmq.broker.archive.Manifest.LogPiece;
import io.triadmq.broker.archive.objects.ObjectStore;
import io.triadmq.broker.store.archived.ArchiveReadException;
import io.triadmq.broker.store.archived.ArchivedSegment;
import io.triadmq.broker.store.archived.WholeLog;
import io.triadmq.broker.threads.Expiring;
import io.triadmq.protocol.env.Environment;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Serves archived log from blocks in the heap. A miss starts a fetch on this class's own threads and throws, so no caller waits for
 * the bucket. Thread-safe.
 *
 * <p>Blocks in flight count against the capacity and take at most half of it, so a fetched block outlasts its reader's retry.
 */
final class BlockCache implements WholeLog.Source {
    /** Clients wait 3 s for a request that is no long poll. */
    private static final Duration FETCH_TIMEOUT = Duration.ofMillis(2_500);

    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

    /** Longer than the pause of a consumer whose read has failed. */
    private static final Duration REPORT_TIME = Duration.ofSeconds(15);

    private static final int THREADS = 8;

    /** A sequential reader gets so many blocks in one request, and {@link #AHEAD_RUNS} such requests ahead of it. */
    private static final int RUN_BLOCKS = 4;

    private static final int AHEAD_RUNS = 3;
    private static final int MAX_TABLES = 256;

    private record Key(String sha256, int number) {}

    /** Guarded by the cache. It is in flight until it has bytes or a failure. */
    private static final class Block {
        final Key key;
        final CompletableFuture<Boolean> settled;
        long sinceNanos;
        boolean used;
        byte @Nullable [] bytes;

        @Nullable
        String failure;

        Block(Key key, CompletableFuture<Boolean> settled, long sinceNanos) {
            this.key = key;
            this.settled = settled;
            this.sinceNanos = sinceNanos;
        }

        boolean isInFlight() {
            return bytes == null && failure == null;
        }
    }

    private final Environment environment = Environment.current();
    private final ExecutorService threads = environment.newPool("archive-read", THREADS);
    private final ArchiveLocations locations;
    private final Map<String, long[]> tables = new ConcurrentHashMap<>();
    private final LongAdder fetchedBytes = new LongAdder();
    private final Expiring<String> lastFailure = new Expiring<>(REPORT_TIME, environment::nanoTime);

    // Guarded by this. The least recently used block is first.
    private final Map<Key, Block> blocks = new LinkedHashMap<>(16, 0.75f, true);
    private int capacity;
    private int inFlight;

    /** When a fetch last ended, or began while none was in flight. */
    private long progressNanos;

    BlockCache(ArchiveLocations locations, long capacityBytes) {
        this.locations = locations;
        this.capacity = (int) Math.max(RUN_BLOCKS, Math.min(Integer.MAX_VALUE, capacityBytes / BLOCK_BYTES));
    }

    @Override
    public void read(ArchivedSegment segment, long position, byte[] target, int offset, int length)
            throws ArchiveReadException {
        ArchiveReadException missing = null;
        int part = 0;
        for (long at = position; at < position + length; ) {
            while (segment.parts().get(part).to() <= at) {
                part++;
            }
            long inFile = at - segment.from(part);
            int skip = (int) (inFile % BLOCK_BYTES);
            int count = (int) Math.min(
                    BLOCK_BYTES - skip,
                    Math.min(position + length, segment.parts().get(part).to()) - at);
            try {
                byte[] block = block(segment, part, (int) (inFile / BLOCK_BYTES), length);
                System.arraycopy(block, skip, target, offset + (int) (at - position), count);
            } catch (ArchiveReadException e) {
                if (e.fetch() == null) {
                    throw e;
                }
                missing = missing == null ? e : missing;
            }
            at += count;
        }
        if (missing != null) {
            throw missing;
        }
    }

    private synchronized byte[] block(ArchivedSegment segment, int part, int number, int readBytes)
            throws ArchiveReadException {
        // All blocks of one message must fit at once.
        capacity = Math.max(capacity, readBytes / BLOCK_BYTES + RUN_BLOCKS);
        Key key = new Key(segment.parts().get(part).sha256(), number);
        Block block = blocks.get(key);
        if (block != null && block.bytes != null) {
            byte[] bytes = block.bytes;
            if (!block.used) {
                block.used = true;
                readAhead(segment, part, number);
            }
            return bytes;
        }
        long now = environment.nanoTime();
        if (block != null && block.failure != null && now - block.sinceNanos < RETRY_PAUSE.toNanos()) {
            throw failed(block.failure);
        }
        if (block == null || block.failure != null) {
            block = inFlight < capacity / 2
                    ? start(LogPiece.of(segment, part), number, 1)
                    : blocks.values().stream()
                            .filter(Block::isInFlight)
                            .max(Comparator.comparingLong(it -> it.sinceNanos - now))
                            .orElseThrow();
        }
        if (block.settled.isDone() || now - progressNanos > FETCH_TIMEOUT.toNanos()) {
            throw failed("its storage is slow or does not answer");
        }
        throw new ArchiveReadException("the archive has not delivered them yet", block.settled, now);
    }

    private ArchiveReadException failed(String cause) {
        lastFailure.set(cause);
        return new ArchiveReadException("the archive cannot be read: " + cause);
    }

    /** Only for a reader that has used the block before this one. It takes at most a quarter of the cache. */
    private void readAhead(ArchivedSegment segment, int part, int number) {
        Block previous = blocks.get(new Key(segment.parts().get(part).sha256(), number - 1));
        if (previous == null || !previous.used) {
            return;
        }
        LogPiece file = LogPiece.of(segment, part);
        int end = Math.min(BlockFile.blocks(file), number + 1 + Math.min(AHEAD_RUNS * RUN_BLOCKS, capacity / 4));
        int first = number + 1;
        while (first < end && blocks.containsKey(new Key(file.sha256(), first))) {
            first++;
        }
        int count = 0;
        while (count < RUN_BLOCKS
                && first + count < end
                && !blocks.containsKey(new Key(file.sha256(), first + count))) {
            count++;
        }
        boolean whole = count == RUN_BLOCKS || first == number + 1 || first + count == BlockFile.blocks(file);
        if (count > 0 && whole && inFlight + count <= capacity / 2) {
            start(file, first, count);
        }
    }

    /** Returns the first of the blocks. */
    private Block start(LogPiece file, int first, int count) {
        long now = environment.nanoTime();
        CompletableFuture<Boolean> settled = environment.completeOnTimeout(
                new CompletableFuture<>(), false, FETCH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        List<Block> run = IntStream.range(first, first + count)
                .mapToObj(number -> new Block(new Key(file.sha256(), number), settled, now))
                .toList();
        run.forEach(block -> blocks.put(block.key, block));
        progressNanos = inFlight == 0 ? now : progressNanos;
        inFlight += count;

        try {
            threads.execute(() -> fetch(file, first, run));
        } catch (RejectedExecutionException e) {
            end(run, List.of(), "the node is stopping");
        }
        return run.get(0);
    }

    private void fetch(LogPiece file, int first, List<Block> run) {
        List<byte[]> fetched = List.of();
        String failure = "";
        try {
            fetched = locations.find(file, store -> download(store, file, first, run.size()));
        } catch (IOException | BackupException e) {
            failure = String.valueOf(e.getMessage());
        } catch (RuntimeException | LinkageError | OutOfMemoryError e) {
            failure = e.toString();
        }
        end(run, fetched, failure);
        run.get(0).settled.complete(true);
    }

    private synchronized void end(List<Block> run, List<byte[]> fetched, String failure) {
        inFlight -= run.size();
        progressNanos = environment.nanoTime();
        for (int i = 0; i < run.size(); i++) {
            Block block = run.get(i);
            block.bytes = fetched.isEmpty() ? null : fetched.get(i);
            block.failure = fetched.isEmpty() ? failure : null;
            // One block may have spoiled a run, so each is tried again by itself.
            block.sinceNanos = progressNanos - (run.size() > 1 ? RETRY_PAUSE.toNanos() : 0);
            blocks.put(block.key, block); // it is the most recently used one now
        }
        // Not when a fetch starts: a batch that misses would evict the block of its own first message.
        for (Iterator<Block> eldest = blocks.values().iterator(); blocks.size() > capacity && eldest.hasNext(); ) {
            if (!eldest.next().isInFlight()) {
                eldest.remove();
            }
        }
    }

    private List<byte[]> download(ObjectStore store, LogPiece file, int first, int count) throws IOException {
        long[] offsets = tables.get(file.sha256());
        try {
            offsets = offsets == null ? BlockFile.offsets(store, file) : offsets;
            byte[] stored = store.get(file.path(), offsets[first], (int) (offsets[first + count] - offsets[first]));
            fetchedBytes.add(stored.length);
            InputStream in = new ByteArrayInputStream(stored);
            List<byte[]> run = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                run.add(BlockFile.readBlock(in, file, first + i, new ArrayList<>()));
            }
            if (tables.size() >= MAX_TABLES) {
                tables.clear();
            }
            tables.put(file.sha256(), offsets);
            return run;
        } catch (IOException | BackupException e) {
            tables.remove(file.sha256()); // another copy may be compressed differently
            throw e;
        }
    }

    /** Why a reader was refused lately; null if none was. */
    @Nullable
    String failure() {
        return lastFailure.get();
    }

    long fetchedBytes() {
        return fetchedBytes.sum();
    }

    void close() {
        threads.shutdownNow();
    }
}
