package io.triadmq.broker.service.messaging.zone;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Tracks on the leader which followers are current in which zone, and at which of them consumers wait. Thread-safe; never blocks. */
public final class ZoneFollowers {
    /** A silent follower leaves this table before it sends its consumers back, so that they do not return to it. */
    private static final long SILENCE_NANOS = FollowerCurrency.MAX_LAG_NANOS * 2 / 3;

    private record Follower(
            String node, int brokerId, String zone, boolean current, boolean hasReaders, long heardNanos) {}

    private final Consumer<Set<String>> withReaders;
    private final LongSupplier nanoClock;

    /** Sorted by broker id. Replaced under the lock. */
    private volatile List<Follower> followers = List.of();

    /** @param withReaders gets the node ids of the followers that need each commit at once */
    public ZoneFollowers(Consumer<Set<String>> withReaders, LongSupplier nanoClock) {
        this.withReaders = withReaders;
        this.nanoClock = nanoClock;
    }

    synchronized void heard(ZoneReport report) {
        Map<Integer, Follower> byId = new TreeMap<>();
        followers.forEach(follower -> byId.put(follower.brokerId(), follower));
        byId.put(
                report.brokerId(),
                new Follower(
                        report.node(),
                        report.brokerId(),
                        report.zone(),
                        report.current(),
                        report.hasReaders(),
                        nanoClock.getAsLong()));
        followers = List.copyOf(byId.values());
        forgetSilent();
    }

    /** Call it every {@link ZoneFollower#REPORT_MILLIS}. */
    public synchronized void forgetSilent() {
        if (followers.isEmpty()) {
            return;
        }
        long now = nanoClock.getAsLong();
        followers = followers.stream()
                .filter(follower -> now - follower.heardNanos() < SILENCE_NANOS)
                .toList();
        withReaders.accept(followers.stream()
                .filter(Follower::hasReaders)
                .map(Follower::node)
                .collect(Collectors.toSet()));
    }

    /** The broker id of a current follower in the zone; 0 if there is none. The followers of one zone share the queues. */
    int in(String zone, int queueNumber) {
        List<Follower> near = followers.stream()
                .filter(follower -> follower.current() && follower.zone().equals(zone))
                .toList();
        return near.isEmpty()
                ? 0
                : near.get(Math.floorMod(queueNumber, near.size())).brokerId();
    }
}
