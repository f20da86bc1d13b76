package io.triadmq.broker.service.upkeep.migration;

import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tells whether members of a consumer group may still be connecting at the start of a migration from RocketMQ.
 *
 * <p>A stock consumer asks a random broker group of the route for the member list, even one without readable queues.
 * The members find this node one by one, and a partial list would make them read each other's queues. So for a while,
 * only RocketMQ's brokers give the list. Thread-safe, never blocks.
 *
 * <p>The wait lasts 65 s from when the node begins to register, and applies to a consumer group whose migrated topics
 * all await their first switch. A consumer that asks meanwhile keeps its queues, logs a warning, and asks again at its
 * next rebalance.
 */
public final class MemberArrival {
    /** A stock client reads its routes every 30 s, and sends its next heartbeat up to 30 s later. */
    private static final Duration CONNECT_TIME = Duration.ofSeconds(65);

    private final LongSupplier nanoClock;
    private final Predicate<String> migrated;
    private final Predicate<String> readable;
    private volatile long endNanos;

    /**
     * @param migrated whether a topic is part of the migration
     * @param readable whether this broker group's queues of a topic are readable
     */
    public MemberArrival(LongSupplier nanoClock, Predicate<String> migrated, Predicate<String> readable) {
        this.nanoClock = nanoClock;
        this.migrated = migrated;
        this.readable = readable;
        this.endNanos = nanoClock.getAsLong();
    }

    /** Records that this node begins to register at one of RocketMQ's NameServers. */
    public void begin() {
        endNanos = nanoClock.getAsLong() + CONNECT_TIME.toNanos();
    }

    /**
     * Whether to withhold the member list of a consumer group that subscribes to these topics. The switch of one of them
     * ends the wait, because its new queues need owners.
     */
    public boolean isPending(Stream<String> topics) {
        if (nanoClock.getAsLong() - endNanos >= 0) {
            return false;
        }
        List<String> moving = topics.distinct().filter(migrated).toList();
        return !moving.isEmpty() && moving.stream().noneMatch(readable);
    }
}
