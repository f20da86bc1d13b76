package io.triadmq.bench;

import io.triadmq.bench.cluster.Link;
import io.triadmq.bench.cluster.Links;
import io.triadmq.bench.run.Row;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that {@code bench/run} and {@code bench/against} share: the network between brokers, the disk, and TriadMQ's settings. */
final class ClusterOptions {
    private static final int MAX_ROUND_TRIP_MILLIS = 500;
    private static final int MAX_FSYNC_MILLIS = 100;

    @Option(names = "--round-trip", paramLabel = "MS", description = "Round trip between brokers, in every row.")
    private @Nullable Double roundTripMillis;

    @Option(names = "--bandwidth", paramLabel = "MBIT", description = "Mbit/s between two brokers, in every row.")
    private @Nullable Integer megabits;

    @Option(names = "--slow-disk", paramLabel = "MS", description = "Add this time to each fsync of every system.")
    private @Nullable Double fsyncMillis;

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "A setting of this checkout's brokers.")
    private Map<String, String> settings = new LinkedHashMap<>();

    Map<String, String> settings() {
        return settings;
    }

    Link linkOf(Row row) {
        return new Link(
                roundTripMillis == null ? row.link().roundTrip() : Duration.ofNanos((long) (roundTripMillis * 1e6)),
                megabits == null ? row.link().megabits() : megabits);
    }

    boolean hasLink(Collection<Row> rows) {
        return rows.stream().anyMatch(row -> !linkOf(row).equals(Link.LOOPBACK));
    }

    /** Whether these rows run on loopback and on the plain disk, and the brokers with their default settings. */
    boolean isDefault(Collection<Row> rows) {
        return settings.isEmpty() && fsyncMillis == null && !hasLink(rows);
    }

    private static boolean delaysClients(Collection<Row> rows) {
        return rows.stream().anyMatch(Row::isHotRow);
    }

    /** @throws IllegalArgumentException if an option is out of range, or the rows cannot share a network */
    void check(Collection<Row> rows) {
        if (roundTripMillis != null && !(roundTripMillis >= 0 && roundTripMillis <= MAX_ROUND_TRIP_MILLIS)) {
            throw new IllegalArgumentException(
                    "--round-trip takes 0 to " + MAX_ROUND_TRIP_MILLIS + " ms, got " + roundTripMillis);
        }
        if (fsyncMillis != null) {
            checkSlowDisk(fsyncMillis);
        }
        if (megabits != null && megabits < 1) {
            throw new IllegalArgumentException("--bandwidth takes 1 or more Mbit/s, got " + megabits);
        }
        for (Row row : hasLink(rows) ? rows : List.<Row>of()) {
            if (row == Row.FAILOVER) {
                throw new IllegalArgumentException("failover cannot run with a delay or a bandwidth limit,"
                        + " because the relay would accept connections for the dead leader");
            }
            if (delaysClients(rows) && !row.isHotRow()) {
                throw new IllegalArgumentException("the hot-row rows also delay the clients, which would slow down row "
                        + row.key() + "; measure it in a run of its own");
            }
            if (linkOf(row).equals(Link.LOOPBACK)) {
                throw new IllegalArgumentException("row " + row.key() + " runs on loopback, and the relay of the"
                        + " other rows would slow it down; measure it in a run of its own");
            }
        }
    }

    /** The script preloads the library that adds the delay. Without it, the figures would claim a disk that they did not have. */
    static void checkSlowDisk(double millis) {
        if (!(millis > 0 && millis <= MAX_FSYNC_MILLIS)) {
            throw new IllegalArgumentException(
                    "--slow-disk takes more than 0 and at most " + MAX_FSYNC_MILLIS + " ms, got " + millis);
        }
        try (FileChannel directory = FileChannel.open(Path.of("."))) {
            for (int i = 0; i < 3; i++) {
                long start = System.nanoTime();
                directory.force(/* metaData= */ true);
                if (System.nanoTime() - start < millis * 1e6) {
                    throw new IllegalArgumentException("--slow-disk has no effect; start the run with bench/run");
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Links open(Collection<Row> rows) throws IOException {
        return hasLink(rows) ? Links.relayed(delaysClients(rows)) : Links.direct();
    }

    /** Adds what differs from a default run. */
    Map<String, Object> describe(Collection<Row> rows, Map<String, Object> conditions) {
        if (hasLink(rows)) {
            conditions.put(
                    "links",
                    rows.stream().map(row -> row.key() + " " + linkOf(row)).collect(Collectors.joining("; "))
                            + (delaysClients(rows) ? "; also between clients and brokers" : ""));
        }
        if (fsyncMillis != null) {
            conditions.put("disk", fsyncMillis + " ms added to each fsync");
        }
        if (!settings.isEmpty()) {
            conditions.put("settings", settings.toString());
        }
        return conditions;
    }
}
