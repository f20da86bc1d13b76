package io.triadmq.nameserver.handler;

import io.triadmq.protocol.cluster.MachineClock;
import io.triadmq.protocol.env.Environment;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Relays the clocks of a few leaders to the other broker groups, which use them as witnesses of the time. Thread-safe. */
final class LeaderClocks {
    /** Leaders claim every second. */
    private static final long KEEP_NANOS = TimeUnit.SECONDS.toNanos(3);

    private record Heard(MachineClock clock, long nanos) {}

    private final Map<String, Heard> byGroup = new LinkedHashMap<>();

    /** @param clocks of an accepted claim */
    synchronized void heard(String group, List<MachineClock> clocks) {
        if (!clocks.isEmpty() && (byGroup.size() < MachineClock.MAX_COUNT || byGroup.containsKey(group))) {
            byGroup.put(group, new Heard(clocks.get(0), Environment.current().nanoTime()));
        }
    }

    /** The field of an answer to a node of this broker group. */
    synchronized String witnessesFor(String group) {
        long now = Environment.current().nanoTime();
        byGroup.values().removeIf(heard -> now - heard.nanos > KEEP_NANOS);
        Stream<MachineClock> others = byGroup.entrySet().stream()
                .filter(entry -> !entry.getKey().equals(group))
                .map(Map.Entry::getValue)
                .map(heard -> new MachineClock(
                        heard.clock.bootId(), heard.clock.millis() + TimeUnit.NANOSECONDS.toMillis(now - heard.nanos)));
        return MachineClock.format(Stream.concat(Stream.of(MachineClock.now()), others)
                .limit(MachineClock.MAX_COUNT)
                .toList());
    }
}
