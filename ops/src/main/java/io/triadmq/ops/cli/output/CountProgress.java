package io.triadmq.ops.cli.output;

import java.time.Duration;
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

    public void update(long done) {
        if (System.nanoTime() - reportedAt >= INTERVAL_NANOS) {
            reportedAt = System.nanoTime();
            Terminal.inform(command, activity + ": " + done + " of " + total + " " + unit);
        }
    }
}
