package io.triadmq.broker.store.apply;

import io.triadmq.broker.store.entry.SendResult;
import io.triadmq.broker.store.entry.SendResult.Status;
import io.triadmq.broker.store.index.StoredIndex;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.QueueId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the offset at which a duplicate of an idempotent producer was first stored. The lookup changes no state, so
 * only the leader runs it, after the apply round is written.
 *
 * <p>If retention has deleted the message, or a half message's resolution is forgotten, the response says 'stored'
 * without an offset. A lookup for which the round has no time is left to a worker pool ({@link SendResult#lookup}).
 *
 * <p>Each stored message refers to its producer's previous one in the queue. The lookup walks back along that chain
 * from the newest message.
 *
 * <p>Owned by the apply thread. The walks read only written rounds, so any thread may run them.
 */
final class DuplicateOffsetLookup {
    /** The most offsets that one answer reports. Producers limit their messages in flight per queue to this number. */
    static final int MAX_PLACES = 4096;

    /** Longest walk along a producer's chain: no client has more in flight on a queue. */
    private static final int MAX_STEPS = 2 * MAX_PLACES;

    /**
     * Limits the lookup time per round, because all sends wait for it. A paused leader may forward thousands of stale
     * retries when it resumes.
     */
    private static final long MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long[] NONE = {};

    private final StoredIndex index;
    private final HalfTable halves;
    private final TimerTable timers;
    private final LongSupplier nanoClock;
    private final List<Lookup> lookups = new ArrayList<>();
    private boolean answering;

    /** The kind of message, which determines how its location is reported. */
    enum Kind {
        /** A queue offset. */
        ORDINARY,
        /** A position. */
        HALF,
        /** A position, known while the message waits for its time. */
        DELAYED
    }

    /** @param noTime runs instead of {@code find} when the round's time limit is used up */
    private record Lookup(Runnable find, Runnable noTime) {}

    DuplicateOffsetLookup(StoredIndex index, HalfTable halves, TimerTable timers, LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.index = index;
        this.halves = halves;
        this.timers = timers;
    }

    /** Enables lookups while this node leads. No client waits for a follower's results. */
    void answering(boolean leading) {
        answering = leading;
    }

    void clear() {
        lookups.clear();
    }

    /** Runs the queued lookups, after the round is written. */
    void find() {
        long begin = lookups.isEmpty() ? 0 : nanoClock.getAsLong();
        for (int i = 0; i < lookups.size(); i++) {
            boolean inTime = i == 0 || nanoClock.getAsLong() - begin < MAX_NANOS;
            (inTime ? lookups.get(i).find() : lookups.get(i).noTime()).run();
        }
        lookups.clear();
    }

    /**
     * Queues a lookup that replaces a duplicate's result, {@code results[slot]}, with the location of the original
     * messages.
     *
     * @param newest the offset or position of the producer's newest message in the queue
     * @param stepsBack how many of the producer's messages follow the request's last one
     */
    void answer(SendResult[] results, int slot, QueueId queue, Kind kind, long newest, long stepsBack, int count) {
        if (answering && stepsBack >= 0 && stepsBack + count <= MAX_STEPS) {
            UnaryOperator<SendResult> locate = duplicate -> Objects.requireNonNullElse(
                    kind == Kind.ORDINARY
                            ? ordinary(newest, stepsBack, queue, count)
                            : waiting(kind, newest, stepsBack, queue, count, duplicate.storeTime()),
                    duplicate);
            lookups.add(new Lookup(() -> results[slot] = locate.apply(results[slot]), () -> {
                SendResult duplicate = results[slot];
                results[slot] = duplicate.withLookup(() -> locate.apply(duplicate));
            }));
        }
    }

    private @Nullable SendResult ordinary(long newest, long stepsBack, QueueId queue, int count) {
        List<IndexRow> rows = chain(queue, newest, stepsBack, count);
        if (rows == null) {
            return null;
        }
        long[] positions = rows.stream().mapToLong(IndexRow::position).toArray();
        List<Integer> waiting = IntStream.range(0, count)
                .filter(i -> rows.get(i).queueOffset() < 0)
                .boxed()
                .toList();
        IndexRow first =
                rows.stream().filter(row -> row.queueOffset() >= 0).findFirst().orElse(rows.get(0));
        return new SendResult(
                Status.DUPLICATE, first.queueOffset(), positions, first.storeTime(), queue.number(), waiting);
    }

    private @Nullable List<IndexRow> chain(QueueId queue, long newest, long stepsBack, int count) {
        return index.chain(queue, newest, stepsBack, count, position -> halves.stepBack(position, 1));
    }

    private @Nullable SendResult waiting(
            Kind kind, long newest, long stepsBack, QueueId queue, int count, long storeTime) {
        long position = kind == Kind.HALF ? halves.stepBack(newest, stepsBack) : timers.stepBack(newest, stepsBack);
        long[] positions = new long[count];
        Arrays.fill(positions, -1);
        fillApart(positions, position);
        return positions[0] < 0
                ? null
                : new SendResult(Status.DUPLICATE, positions[0], positions, storeTime, queue.number());
    }

    /**
     * Returns an array that {@link #find} later fills with the offsets of a producer's newest messages, oldest first.
     * An unknown offset stays -1.
     *
     * @param apart whether these are half or delayed messages, which have log positions instead of offsets
     * @param newest the offset or position of the producer's newest message
     */
    long[] places(QueueId queue, boolean apart, long newest, long count) {
        if (!answering || newest < 0 || count <= 0) {
            return NONE;
        }
        long[] places = new long[(int) Math.min(count, MAX_PLACES)];
        Arrays.fill(places, -1);
        // A fencing producer is near its deadline, so a result without offsets serves it better than a retry.
        lookups.add(new Lookup(apart ? () -> fillApart(places, newest) : () -> fill(places, queue, newest), () -> {}));
        return places;
    }

    private void fill(long[] places, QueueId queue, long newest) {
        List<IndexRow> rows = chain(queue, newest, 0, places.length);
        for (int i = 0; rows != null && i < places.length; i++) {
            places[i] = rows.get(i).queueOffset();
        }
    }

    private void fillApart(long[] places, long newest) {
        long position = newest;
        for (int i = places.length - 1; i >= 0 && position >= 0; i--) {
            places[i] = position;
            long before = timers.stepBack(position, 1);
            position = before >= 0 ? before : halves.stepBack(position, 1);
        }
    }
}
