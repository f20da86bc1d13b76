package io.triadmq.broker.service.messaging.zone;

import io.triadmq.broker.service.messaging.consume.BoundedMap;
import io.triadmq.broker.service.messaging.consume.GroupQueue;
import io.triadmq.broker.service.messaging.consume.GroupReads;
import io.triadmq.broker.service.messaging.history.ReadNotes;
import io.triadmq.broker.service.messaging.stats.TrafficMeter;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.protocol.env.Environment;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Records on the leader the reads that followers report: in the traffic statistics, in {@link GroupReads}, and as notes in the log. So
 * {@code explain}, the states of consumer groups and the age of a lag see them, one report late.
 *
 * <p>A consumer may return to the leader before its follower's last report arrives. That report must not move the consumer group's
 * position back. So this class also remembers the leader's own last reads of each queue. Thread-safe; never blocks.
 */
public final class ReportedReads {
    /** No report is in flight for longer. */
    private static final long REPORT_DELAY_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Consecutive reads at this leader. */
    private record OwnReads(long from, long next, long lastNanos) {}

    /** Without a row, a late report counts as a reread. */
    private final BoundedMap<GroupQueue, OwnReads> own =
            new BoundedMap<>(Environment.current().tableSize(100_000, 130));

    private final ZoneFollowers followers;
    private final ConsumerOffsets offsets;
    private final GroupReads reads;
    private final ReadNotes notes;
    private final TrafficMeter traffic;
    private final LongSupplier appliedIndex;
    private final LongSupplier nanoClock;

    public ReportedReads(
            ZoneFollowers followers,
            ConsumerOffsets offsets,
            GroupReads reads,
            ReadNotes notes,
            TrafficMeter traffic,
            LongSupplier appliedIndex,
            LongSupplier nanoClock) {
        this.followers = followers;
        this.offsets = offsets;
        this.reads = reads;
        this.notes = notes;
        this.traffic = traffic;
        this.appliedIndex = appliedIndex;
        this.nanoClock = nanoClock;
    }

    /** Records a follower's report, and returns the log index that the follower must apply to stay current. */
    public long accept(ZoneReport report) {
        followers.heard(report);
        report.reads().forEach(this::record);
        report.refusals()
                .forEach(each -> reads.waits().refused(each.group(), each.topic(), each.cause(), each.detail()));
        return appliedIndex.getAsLong();
    }

    void servedHere(GroupQueue reader, ReadSpan span) {
        if (!span.isEmpty()) {
            OwnReads last = recentOwnReads(reader);
            long from = last != null && last.next() == span.from() ? last.from() : span.from();
            own.put(reader, new OwnReads(from, span.next(), nanoClock.getAsLong()));
        }
    }

    private @Nullable OwnReads recentOwnReads(GroupQueue reader) {
        OwnReads last = own.get(reader);
        return last != null && nanoClock.getAsLong() - last.lastNanos() < REPORT_DELAY_NANOS ? last : null;
    }

    private void record(ZoneRead read) {
        ReadSpan span = read.span();
        traffic.deliveredByFollower(read.topic(), read.group(), span.messages(), span.bytes(), span.filtered());
        if (read.lastReset() != offsets.lastReset(read.group(), read.queue())) {
            return;
        }
        OwnReads later = recentOwnReads(read.reader());
        if (later == null || later.next() <= span.from()) {
            advance(read);
        } else if (span.messages() > 0 && later.from() < span.next()) {
            notes.reread(read.group(), read.queue(), Math.max(span.from(), later.from()), span.next());
        }
    }

    private void advance(ZoneRead read) {
        ReadSpan span = read.span();
        String group = read.group();
        QueueId queue = read.queue();
        if (!span.isEmpty()) {
            notes.readOn(group, queue, span.from(), span.next(), span.takesAll());
        }
        if (span.messages() < span.next() - span.from()) {
            reads.recordFiltered(group, queue, span.from(), span.first());
            reads.recordFiltered(group, queue, span.afterLast(), span.next());
        }
        long pulledBefore = reads.pulled(group, queue);
        if (span.messages() == 0) {
            reads.recordPosition(group, queue, span.next());
        } else {
            pulledBefore = reads.recordPulled(group, queue, span.next());
        }
        if (span.from() < pulledBefore && (span.messages() > 0 || span.hasPassedExpired())) {
            notes.reread(group, queue, span.from(), pulledBefore);
        }
        if (span.hasPassedExpired()) {
            notes.expired(group, queue, span.from(), span.next(), span.expiryMillis());
        }
    }
}
