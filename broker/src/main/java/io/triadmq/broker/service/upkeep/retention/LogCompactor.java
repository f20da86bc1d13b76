package io.triadmq.broker.service.upkeep.retention;

import io.triadmq.broker.config.RetentionConfig;
import io.triadmq.broker.service.upkeep.retention.LiveRecords.Live;
import io.triadmq.broker.service.upkeep.retention.LiveRecords.Queued;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.threads.Expiring;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.env.Environment;
import io.triadmq.raftlog.ReadableLog;
import io.triadmq.raftlog.SegmentInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the oldest log segments deletable, by appending new copies of their {@link LiveRecords}: the records that are
 * still needed, such as pending delayed messages. A survey first estimates whether copying gains space. If a segment
 * stays, this class reports what holds it.
 *
 * <p>Only the leader appends. It keeps nothing that the next leader would need. Owned by the retention thread, except
 * where said.
 */
public final class LogCompactor {
    private static final Logger LOG = LoggerFactory.getLogger(LogCompactor.class);

    /** Copying is worthwhile only if it frees at least 1/8 of the segments that it covers. */
    private static final int GAIN_PART = 8;

    /** In flight at once: bounds the memory, and what sends wait behind. */
    private static final int ROUND_RECORDS = 256;

    private static final long ROUND_BYTES = 4 << 20;
    private static final int MAX_LISTED = 50_000;

    /** Limits one run, because the retention thread has other work. Its next check continues the copying. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** A follower's segment is held for a moment until the leader has copied. */
    private static final Duration REPORT_AFTER = Duration.ofSeconds(10);

    /**
     * How long a request to free the log stays valid. Retention repeats it at least every 10 s while a segment is held.
     */
    private static final Duration WISH_LIFE = Duration.ofSeconds(30);

    /** After a survey without a gain, the next one waits this many times its duration. */
    private static final int SURVEY_PAUSE = 20;

    private final ReadableLog log;
    private final LiveRecords records;
    private final Leadership leadership;
    private final Supplier<RetentionConfig> config;
    private final LongSupplier nanoClock;
    private final Expiring<Long> ownWish;
    private final Expiring<Hold> hold;

    /** A survey has found a gain in freeing the log up to here. */
    private long gainsUpTo;

    private long nextSurveyNanos;
    private String reason = "";

    private record Hold(long logStart, long sinceNanos, long namedNanos, NodeCondition condition) {}

    public LogCompactor(
            ReadableLog log,
            LiveRecords records,
            Leadership leadership,
            Supplier<RetentionConfig> config,
            LongSupplier nanoClock) {
        this.log = log;
        this.records = records;
        this.leadership = leadership;
        this.config = config;
        this.nanoClock = nanoClock;
        this.ownWish = new Expiring<>(WISH_LIFE, nanoClock);
        this.hold = new Expiring<>(WISH_LIFE, nanoClock);
        this.nextSurveyNanos = nanoClock.getAsLong();
    }

    /** The position before which this node would delete its log for want of room; null when it has room. Any thread. */
    public @Nullable Long ownWish() {
        Long position = ownWish.get();
        return position == null || position <= log.minPosition() ? null : position;
    }

    /** Names what has held the oldest segment against retention for a while. Any thread. */
    public List<NodeCondition> conditions() {
        Hold now = hold.get();
        return now == null
                        || now.logStart() != log.minPosition()
                        || nanoClock.getAsLong() - now.sinceNanos() < REPORT_AFTER.toNanos()
                ? List.of()
                : List.of(now.condition());
    }

    /** This node wants to delete its log before a position. May block for some seconds. */
    public void release(long position, boolean forWantOfRoom) {
        ownWish.set(forWantOfRoom ? position : null);
        compact(position, forWantOfRoom);
        if (forWantOfRoom) {
            report(position, queued(/* forWantOfRoom= */ true));
        } else {
            // A backlog has its own warning, which belongs to the application.
            report(Math.min(position, records.firstQueuedBefore(position, records.copiedOnExpiry())), Queued.NONE);
        }
    }

    private Queued queued(boolean forWantOfRoom) {
        return forWantOfRoom && config.get().protectUnread() ? Queued.UNREAD : records.copiedOnExpiry();
    }

    /** On the leader, frees the log before a position for any node. May block for some seconds. */
    public void compact(long position, boolean forWantOfRoom) {
        if (position <= log.minPosition() || !leadership.current().leading()) {
            return;
        }
        Queued queued = queued(forWantOfRoom);
        long deletable = forWantOfRoom && config.get().deleteEarly() ? Long.MAX_VALUE : position;
        long deadline = nanoClock.getAsLong() + TIMEOUT.toNanos();
        long copied = 0;
        for (long before = -1, first;
                (first = records.firstBefore(position, queued)) < position && first > before;
                before = first) {
            List<SegmentInfo> segments = segmentsFrom(first, deletable);
            // The disk may have room for only one more segment until retention has deleted these.
            if (segments.isEmpty() || copied >= length(segments.get(0)) / 2 || !gains(segments, queued)) {
                return;
            }
            List<Live> listed = new ArrayList<>();
            records.visit(
                    segments.get(0).endPosition(), queued, live -> listed.add(live) && listed.size() < MAX_LISTED);
            long cost = listed.stream().mapToLong(Live::cost).sum();
            if (cost >= LiveRecords.IMMOVABLE) {
                gainsUpTo = 0;
                return;
            }
            copied += cost;
            if (!append(listed, Math.min(ROUND_BYTES, length(segments.get(0)) / (2 * GAIN_PART)), deadline)) {
                return;
            }
        }
    }

    /** The sealed segments from the one that holds a position, up to a limit. */
    private List<SegmentInfo> segmentsFrom(long position, long limit) {
        return log.segments().stream()
                .filter(each -> each.sealed() && each.endPosition() > position && each.endPosition() <= limit)
                .toList();
    }

    private static long length(SegmentInfo segment) {
        return segment.endPosition() - segment.basePosition();
    }

    /** Whether freeing the first of these segments leads to a gain, perhaps only in later ones. */
    private boolean gains(List<SegmentInfo> segments, Queued queued) {
        long start = nanoClock.getAsLong();
        if (segments.get(0).endPosition() > gainsUpTo && start - nextSurveyNanos >= 0) {
            int count = 1;
            while (!survey(segments.subList(0, count), queued) && count < segments.size()) {
                count = Math.min(2 * count, segments.size());
            }
            long now = nanoClock.getAsLong();
            nextSurveyNanos = segments.get(0).endPosition() > gainsUpTo ? now + SURVEY_PAUSE * (now - start) : now;
        }
        return segments.get(0).endPosition() <= gainsUpTo;
    }

    /** Sums up the live records of the segments. Returns true if later segments need no survey. */
    private boolean survey(List<SegmentInfo> segments, Queued queued) {
        long[] ends = segments.stream().mapToLong(SegmentInfo::endPosition).toArray();
        long[] costs = new long[ends.length];
        long[] largest = new long[ends.length];
        records.visit(ends[ends.length - 1], queued, live -> {
            int found = Arrays.binarySearch(ends, live.place());
            int segment = found >= 0 ? found + 1 : -found - 1;
            costs[segment] = Math.min(LiveRecords.IMMOVABLE, costs[segment] + live.cost());
            largest[segment] = Math.max(largest[segment], live.cost());
            return costs[0] < LiveRecords.IMMOVABLE;
        });
        long gain = 0;
        for (int i = 0; i < ends.length; i++) {
            if (costs[i] >= LiveRecords.IMMOVABLE) {
                reason = "; they or later messages are too many to append again";
                return true;
            }
            // A record that does not fit leaves the end of a segment empty, and its copy may do so again.
            gain += length(segments.get(i)) - length(segments.get(i)) / GAIN_PART - costs[i] - largest[i];
            if (gain > 0) {
                gainsUpTo = ends[i];
                reason = "";
                return true;
            }
        }
        reason = "; appending them again would free no space";
        return false;
    }

    /** Takes the steps of the records in rounds. Returns whether all were applied in time. */
    private boolean append(List<Live> listed, long roundBytes, long deadline) {
        Iterator<Live> rest = listed.iterator();
        boolean applied = true;
        try {
            while (applied && rest.hasNext()) {
                List<CompletableFuture<Boolean>> round = new ArrayList<>();
                for (long bytes = 0; rest.hasNext() && round.size() < ROUND_RECORDS && bytes <= roundBytes; ) {
                    Live live = rest.next();
                    CompletableFuture<Boolean> step = new CompletableFuture<>();
                    live.step().start(step::complete);
                    round.add(step);
                    bytes += live.cost();
                }
                for (CompletableFuture<Boolean> step : round) {
                    applied &= Environment.current().get(step, TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
                }
                applied &= nanoClock.getAsLong() - deadline < 0;
            }
            return applied;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | IllegalArgumentException e) {
            reason = "; one of them cannot be appended again: " + e.getMessage();
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("live records are still being appended again", e);
        }
        return false;
    }

    private void report(long position, Queued queued) {
        long logStart = log.minPosition();
        long now = nanoClock.getAsLong();
        Hold before = hold.get();
        long since = before == null || before.logStart() != logStart ? now : before.sinceNanos();
        if (before != null && since != now && now - before.namedNanos() < REPORT_AFTER.toNanos() / 2) {
            return;
        }
        List<SegmentInfo> oldest = segmentsFrom(logStart, position);
        Map<String, Integer> counts = new TreeMap<>();
        int[] left = {MAX_LISTED};
        records.visit(oldest.isEmpty() ? 0 : oldest.get(0).endPosition(), queued, live -> {
            counts.merge(live.holder(), 1, Integer::sum);
            return --left[0] > 0;
        });
        String holders = counts.entrySet().stream()
                .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
                .limit(3)
                .map(each -> each.getKey() + " (" + (left[0] == 0 ? "at least " : "") + each.getValue() + ")")
                .collect(Collectors.joining(", "));
        hold.set(
                counts.isEmpty()
                        ? null
                        : new Hold(
                                logStart,
                                since,
                                now,
                                ConditionKind.LOG_HELD.of(
                                        "oldest-segment",
                                        "retention cannot delete the oldest segment, because it holds " + holders
                                                + (leadership.current().leading()
                                                        ? reason
                                                        : "; the leader appends them again only where that frees space"),
                                        "consume, resolve or delete these messages, or enlarge the disk")));
    }
}
