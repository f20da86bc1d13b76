package io.triadmq.broker.service.upkeep.retention;

import java.io.IOException;
import java.util.function.DoubleSupplier;

/**
 * Adjusts the disk usage for a log that allocates whole segments. If no further segment fits, only the rest of the last
 * segment is writable, even if a large share of a small disk is free. That segment's fill level is then mapped to the
 * range from {@code stopWrites} to 1, so sends stop at once.
 *
 * <p>In the log, a record takes about 100 bytes, plus its body, its topic's name and its properties, of which
 * {@code UNIQ_KEY} takes about 50. Below about 1,000 messages per second, each message has a log entry of its own,
 * which adds 60 bytes. {@code bench/run --rows deep-backlog} prints the log and index bytes per message. A new node
 * copies the whole log, which takes {@code triad_log_size_bytes} divided by the link's speed or by
 * {@code maxHaTransferByteInSecond}, whichever is lower.
 *
 * @param lastSegmentUse see {@link io.triadmq.raftlog.CommitLog#lastSegmentUse}
 */
public record LogDiskUse(DiskUse disk, double stopWrites, DoubleSupplier lastSegmentUse) implements DiskUse {
    @Override
    public double ratio() throws IOException {
        double segment = lastSegmentUse.getAsDouble();
        return segment == 0 ? disk.ratio() : Math.max(disk.ratio(), stopWrites + (1 - stopWrites) * segment);
    }
}
