package io.triadmq.bench.cluster;

import java.time.Duration;
import java.util.Locale;

/**
 * The network between two brokers.
 *
 * @param roundTrip is added, half in each direction
 * @param megabits per second, of each connection in each direction; 0: no limit
 */
public record Link(Duration roundTrip, int megabits) {
    public static final Link LOOPBACK = new Link(Duration.ZERO, 0);

    long nanosToSend(int bytes) {
        return megabits == 0 ? 0 : bytes * 8_000L / megabits;
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%.1f ms of round trip, %s",
                roundTrip.toNanos() / 1e6,
                megabits == 0 ? "no bandwidth limit" : megabits + " Mbit/s");
    }
}
