package io.triadmq.ops.cli.output;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Model.CommandSpec;

/** Reports on the standard error how many items a long command has finished, at most every 2 s. Not thread-safe. */
public final class CountProgress {
    private static final long INTERVAL_NANOS = Duration.ofSeconds(2).toNanos();

    private final CommandSpec command;
    private final String activity;
    private final long total;
    private final String unit;
    private long reportedAt = System.nanoTime();

    /** @param activity such as "copying" */
    public CountProgress(CommandSpec command, String activity, long total) {
        this(command, activity, total, "messages");
    }

    /** @param unit such as "topics" */
    public CountProgress(CommandSpec command, String activity, long total, String unit) {
        this.unit = unit;
        this.command = command;
        this.activity = activity;
        this.total = total;
    }

    /** Passes the items to the work in parts of this size, in order, and counts each finished part. */
    public <T> void inParts(List<T> items, int size, Consumer<List<T>> work) {
        for (int done = 0; done < items.size(); ) {
            List<T> part = items.subList(done, done + Math.min(size, items.size() - done));
            work.accept(part);
            done += part.size();
            update(done);
        }
    }

    public void update(long done) {
        if (System.nanoTime() - reportedAt >= INTERVAL_NANOS) {
            reportedAt = System.nanoTime();
            Terminal.inform(command, activity + ": " + done + " of " + total + " " + unit);
        }
    }
}
