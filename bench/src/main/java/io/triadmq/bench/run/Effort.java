package io.triadmq.bench.run;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How long things may take.
 *
 * @param firstWarmUp longest warm-up of a session's first row
 * @param warmUp longest warm-up of the others
 * @param window of measurement
 * @param windows of each load; the median one counts
 * @param kills of a failover row
 * @param killSpread a kill comes within this time after its load began: clients poll routes now and then
 * @param backlog messages to consume
 * @param deepBacklog messages of the row {@code deep-backlog}
 */
public record Effort(
        Duration firstWarmUp,
        Duration warmUp,
        Duration window,
        int windows,
        int kills,
        Duration killSpread,
        long backlog,
        long deepBacklog) {
    private static final long DEEP_BACKLOG = 100_000_000;

    public static final Effort QUICK = new Effort(
            Duration.ofSeconds(45), Duration.ofSeconds(14), Duration.ofSeconds(10), 2, Duration.ofSeconds(10), 200_000);
    public static final Effort FULL = new Effort(
            Duration.ofSeconds(150),
            Duration.ofSeconds(60),
            Duration.ofSeconds(20),
            6,
            Duration.ofSeconds(32),
            1_000_000);
    /** The first warm-up is that of a row without a {@link PreWarm}. */
    public static final Effort TARGETS =
            new Effort(Duration.ofSeconds(60), Duration.ofSeconds(12), Duration.ofSeconds(5), 0, Duration.ZERO, 0);
    /** For {@link Turns}: the shorter a turn is, the less the machine changes until the other's. */
    public static final Effort TURNS = new Effort(
            Duration.ofSeconds(150), Duration.ofSeconds(40), Duration.ofSeconds(3), 0, Duration.ZERO, 1_000_000);

    public Effort(
            Duration firstWarmUp, Duration warmUp, Duration window, int kills, Duration killSpread, long backlog) {
        this(firstWarmUp, warmUp, window, 1, kills, killSpread, backlog, DEEP_BACKLOG);
    }

    /** The same with another depth of the deep backlog; null: unchanged. */
    public Effort withDeepBacklog(@Nullable Long other) {
        return other == null
                ? this
                : new Effort(firstWarmUp, warmUp, window, windows, kills, killSpread, backlog, other);
    }

    /** The same with another limit for every warm-up; null: unchanged. */
    public Effort withWarmUp(@Nullable Duration other) {
        return other == null
                ? this
                : new Effort(other, other, window, windows, kills, killSpread, backlog, deepBacklog);
    }

    /** The same with another limit for the warm-up of a cold cluster; null: unchanged. */
    public Effort withFirstWarmUp(@Nullable Duration other) {
        return other == null
                ? this
                : new Effort(other, warmUp, window, windows, kills, killSpread, backlog, deepBacklog);
    }

    /** The same with another backlog to consume; null: unchanged. */
    public Effort withBacklog(@Nullable Long other) {
        return other == null
                ? this
                : new Effort(firstWarmUp, warmUp, window, windows, kills, killSpread, other, deepBacklog);
    }

    /** The same with another window; null: unchanged. */
    public Effort withWindow(@Nullable Duration other) {
        return other == null
                ? this
                : new Effort(firstWarmUp, warmUp, other, windows, kills, killSpread, backlog, deepBacklog);
    }

    public Effort withWindows(int other) {
        return new Effort(firstWarmUp, warmUp, window, other, kills, killSpread, backlog, deepBacklog);
    }

    /** The same with another number of kills; null: unchanged. */
    public Effort withKills(@Nullable Integer other) {
        return other == null
                ? this
                : new Effort(firstWarmUp, warmUp, window, windows, other, killSpread, backlog, deepBacklog);
    }
}
