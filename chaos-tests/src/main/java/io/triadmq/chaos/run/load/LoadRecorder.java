package io.triadmq.chaos.run.load;

import io.triadmq.chaos.checker.OutsideLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Samples a {@link LoadProbe} on a thread of its own, and stores the samples in the run's directory when it is closed.
 * The thread does no I/O on that directory, so a slow disk does not look like a stall of the tool.
 */
public final class LoadRecorder implements AutoCloseable {
    public static final String FILE = "outside-load.csv";

    private static final String HEADER = "fromMillis,toMillis,percent";
    private static final Pattern ROW = Pattern.compile("(\\d{1,11}),(\\d{1,11}),(100|\\d\\d?)");

    private final Path file;
    private final Queue<String> rows = new ConcurrentLinkedQueue<>(List.of(HEADER));
    private final Thread thread;

    private LoadRecorder(Path directory, LongSupplier clock, LoadProbe probe) {
        this.file = directory.resolve(FILE);
        this.thread = new Thread(() -> sample(clock, probe), "chaos-outside-load");
    }

    /** @param clock the clock of the run's histories */
    public static LoadRecorder start(Path directory, LongSupplier clock, LoadProbe probe) {
        LoadRecorder recorder = new LoadRecorder(directory, clock, probe);
        recorder.thread.setDaemon(true);
        recorder.thread.start();
        return recorder;
    }

    private void sample(LongSupplier clock, LoadProbe probe) {
        long from = TimeUnit.NANOSECONDS.toMillis(clock.getAsLong());
        try {
            while (true) {
                OptionalInt percent = probe.measure();
                long to = TimeUnit.NANOSECONDS.toMillis(clock.getAsLong());
                if (percent.isPresent()) {
                    rows.add(from + "," + to + "," + percent.getAsInt());
                }
                from = to;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() throws IOException {
        thread.interrupt();
        if (Files.isDirectory(file.resolveSibling(""))) {
            Files.write(file, List.copyOf(rows));
        }
    }

    /**
     * Reads the samples of a stored run. Empty if the run has no such file.
     *
     * @throws IOException if the file is unreadable or malformed
     */
    public static Optional<OutsideLoad> read(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        List<OutsideLoad.Sample> samples = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            Matcher row = ROW.matcher(line);
            if (row.matches()) {
                samples.add(new OutsideLoad.Sample(
                        TimeUnit.MILLISECONDS.toNanos(Long.parseLong(row.group(1))),
                        TimeUnit.MILLISECONDS.toNanos(Long.parseLong(row.group(2))),
                        Integer.parseInt(row.group(3))));
            } else if (!line.equals(HEADER)) {
                throw new IOException(file + " has the line '" + line + "', expected " + HEADER);
            }
        }
        return Optional.of(new OutsideLoad(samples));
    }
}
