package io.triadmq.broker.service.messaging.consume;

import io.triadmq.broker.store.model.QueueId;
import io.triadmq.protocol.env.Environment;
import org.jspecify.annotations.Nullable;

/**
 * Remembers what this node has seen of each consumer group's reads in each queue. {@link ConnectionReads} is the same for
 * each connection. Both tables are in memory only, and empty after a restart. Thread-safe; never blocks.
 *
 * <p>Each column is a map with its own limit. A full column is emptied, and no other column with it. So the offsets that
 * every pull writes never evict the facts that keep a consumer from skipping messages.
 */
public final class GroupReads {
    /** How a consumer group came to a queue in which it had no saved offset. */
    public enum Arrival {
        /** A consumer has asked for the offset, or has pulled at 0. */
        BEGAN_HERE,
        /** The consumer group has committed its first offset without asking for one. A tool's commit looks the same. */
        COMMITTED_WITHOUT_ASKING
    }

    /** A backward seek takes about 100 bytes. */
    private static final int MAX_BACKWARD_SEEKS = 10_000;

    private record AfterLoss(long loss, String group, QueueId queue) {}

    /**
     * The offset after the last message that a pull has delivered. Progress reports, {@code explain}, order barriers and
     * the search for crash loops read it. The next pull restores a lost row.
     */
    private final BoundedMap<GroupQueue, Long> pulled = column(100);

    /**
     * The client id of a RocketMQ consumer that pulls below the saved offset, and so has called {@code seek}. The leader
     * must accept its next, lower commit, or its successor would skip the rest of the replay. The next pull restores a
     * lost row, also at a new leader.
     */
    private final BoundedMap<GroupQueue, String> backwardSeeks = new BoundedMap<>(MAX_BACKWARD_SEEKS);

    /**
     * The next offset that {@code LossGuard} has last given out, after an admitted pull or a move. Without a row, that
     * guard ignores a doubtful commit.
     */
    private final BoundedMap<GroupQueue, Long> servedAfterLoss = column(100);

    /**
     * The highest next offset of an admitted pull since a loss. It does not fall when a consumer is moved back. Without a
     * row, {@code LossGuard} does not trust a resumption that several clients share.
     */
    private final BoundedMap<AfterLoss, Long> furthestAfterLoss = column(160);

    /** The evidence of {@code UnrecordedWipeGuard}. Without a row, that guard goes by the saved offset alone. */
    private final BoundedMap<GroupQueue, Arrival> arrivals = column(160);

    /** @param pulled the {@link #pulled} offset at that time. A later delivery outdates the row, so deliveries need not touch it */
    private record Position(long pulled, long next) {}

    /** Where the consumer group reads, if that is not the {@link #pulled} offset. Without a row, that offset counts. */
    private final BoundedMap<GroupQueue, Position> positions = column(130);

    /**
     * The two latest runs of offsets that a filter has left out. Each ends before its {@code to}. The earlier one counts until the
     * consumer has committed the message between them.
     */
    private record Filtered(long earlierFrom, long earlierTo, long from, long to) {}

    /** Without a row, filtered messages age the lag of a pull consumer until its next commit. */
    private final BoundedMap<GroupQueue, Filtered> filtered = column(150);

    private final WaitReasons waits = new WaitReasons();

    /** A column of at most 100,000 rows, or fewer with a small heap. */
    static <K, V> BoundedMap<K, V> column(int rowBytes) {
        return new BoundedMap<>(Environment.current().tableSize(100_000, rowBytes));
    }

    /** Records the offset after the last message of a pull's response, and returns the previous {@link #pulled} offset. */
    public long recordPulled(String group, QueueId queue, long next) {
        Long before = pulled.put(new GroupQueue(group, queue), next);
        return before == null ? 0 : before;
    }

    /** The offset after the last message that the consumer group has pulled from this node; 0 if that is unknown. */
    public long pulled(String group, QueueId queue) {
        return pulled.getOrDefault(new GroupQueue(group, queue), 0L);
    }

    /**
     * Records where a consumer group goes on after a pull that has delivered nothing, or has sent it to another node.
     *
     * @param next 0 if this node will not see the next pulls
     */
    public void recordPosition(String group, QueueId queue, long next) {
        GroupQueue key = new GroupQueue(group, queue);
        long delivered = pulled.getOrDefault(key, 0L);
        if (delivered == next) {
            positions.remove(key);
        } else if (delivered != 0) {
            positions.put(key, new Position(delivered, next));
        }
    }

    /** The offset of the consumer group's next pull; 0 if that is unknown. Unlike {@link #pulled}, it follows filters and seeks. */
    public long position(String group, QueueId queue) {
        long delivered = pulled(group, queue);
        Position position = positions.get(new GroupQueue(group, queue));
        return position != null && position.pulled() == delivered ? position.next() : delivered;
    }

    /** Records that a pull's filter has left out all offsets from {@code from} to before {@code to}. */
    public void recordFiltered(String group, QueueId queue, long from, long to) {
        if (from < to) {
            filtered.merge(
                    new GroupQueue(group, queue),
                    new Filtered(0, 0, from, to),
                    (old, latest) -> old.from() <= from && from <= old.to()
                            ? new Filtered(old.earlierFrom(), old.earlierTo(), old.from(), to)
                            : new Filtered(old.from(), old.to(), from, to));
        }
    }

    /** The first offset from {@code committed} on that the consumer group's filter is not known to have left out. */
    public long firstWanted(String group, QueueId queue, long committed) {
        Filtered runs = filtered.get(new GroupQueue(group, queue));
        if (runs != null && runs.from() <= committed && committed < runs.to()) {
            return runs.to();
        }
        return runs != null && runs.earlierFrom() <= committed ? Math.max(committed, runs.earlierTo()) : committed;
    }

    /** Why this node holds or refuses reads. */
    public WaitReasons waits() {
        return waits;
    }

    public void recordBackwardSeek(String group, QueueId queue, String clientId) {
        backwardSeeks.put(new GroupQueue(group, queue), clientId);
    }

    /**
     * Returns whether a client has sought backwards. True only once per seek: the consumer's offsets then grow again, so
     * another lower commit is a delayed request.
     *
     * @param clientId empty if unknown; RocketMQ 4.3 clients commit on a separate connection
     */
    public boolean takeBackwardSeek(String group, QueueId queue, String clientId) {
        GroupQueue key = new GroupQueue(group, queue);
        String seeker = backwardSeeks.get(key);
        return seeker != null && (clientId.isEmpty() || clientId.equals(seeker)) && backwardSeeks.remove(key, seeker);
    }

    public void recordServedAfterLoss(String group, QueueId queue, long next) {
        servedAfterLoss.put(new GroupQueue(group, queue), next);
    }

    /** Returns 0 if unknown. */
    public long servedAfterLoss(String group, QueueId queue) {
        return servedAfterLoss.getOrDefault(new GroupQueue(group, queue), 0L);
    }

    public void raiseFurthestAfterLoss(long loss, String group, QueueId queue, long next) {
        furthestAfterLoss.merge(new AfterLoss(loss, group, queue), next, Math::max);
    }

    /** Returns 0 if unknown. */
    public long furthestAfterLoss(long loss, String group, QueueId queue) {
        return furthestAfterLoss.getOrDefault(new AfterLoss(loss, group, queue), 0L);
    }

    public void recordArrival(String group, QueueId queue, Arrival arrival) {
        arrivals.put(new GroupQueue(group, queue), arrival);
    }

    public void recordArrivalIfUnknown(String group, QueueId queue, Arrival arrival) {
        arrivals.merge(new GroupQueue(group, queue), arrival, (known, later) -> known);
    }

    public @Nullable Arrival arrival(String group, QueueId queue) {
        return arrivals.get(new GroupQueue(group, queue));
    }

    public void forgetArrival(String group, QueueId queue) {
        arrivals.remove(new GroupQueue(group, queue));
    }

    public void forgetArrivals(Arrival kind) {
        arrivals.removeAll(kind);
    }
}
