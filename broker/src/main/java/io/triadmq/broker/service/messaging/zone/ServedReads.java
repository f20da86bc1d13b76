package io.triadmq.broker.service.messaging.zone;

import io.triadmq.broker.service.messaging.consume.GroupQueue;
import io.triadmq.protocol.internal.WaitCause;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects a follower's reads and refusals for its next report, and merges consecutive reads. Thread-safe; never blocks. */
final class ServedReads {
    /** At about 250 bytes each, a report stays far below the frame limit. A later read of the queue makes up for a dropped one. */
    private static final int MAX_ROWS = 10_000;

    record Taken(List<ZoneRead> reads, List<ZoneReport.Refusal> refusals) {}

    private record Refused(String group, String topic, WaitCause cause) {}

    private final List<ZoneRead> reads = new ArrayList<>();

    /** The index of each reader's last row in {@link #reads}. */
    private final Map<GroupQueue, Integer> lastRows = new HashMap<>();

    private final Map<Refused, ZoneReport.Refusal> refusals = new LinkedHashMap<>();

    /** @param hasManyReaders whether the members read the queue independently, so that only the sum of their reads matters */
    synchronized void add(ZoneRead read, boolean hasManyReaders) {
        Integer row = lastRows.get(read.reader());
        if (row != null && (hasManyReaders || reads.get(row).isContinuedBy(read))) {
            reads.set(row, reads.get(row).plus(read));
        } else if (reads.size() < MAX_ROWS) {
            lastRows.put(read.reader(), reads.size());
            reads.add(read);
        }
    }

    synchronized void add(ZoneReport.Refusal refusal) {
        if (refusals.size() < MAX_ROWS) {
            refusals.put(new Refused(refusal.group(), refusal.topic(), refusal.cause()), refusal);
        }
    }

    synchronized Taken take() {
        Taken taken = new Taken(List.copyOf(reads), List.copyOf(refusals.values()));
        reads.clear();
        lastRows.clear();
        refusals.clear();
        return taken;
    }
}
