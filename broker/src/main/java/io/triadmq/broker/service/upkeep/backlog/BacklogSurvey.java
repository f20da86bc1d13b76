package io.triadmq.broker.service.upkeep.backlog;

import io.triadmq.broker.config.RetentionConfig;
import io.triadmq.broker.service.messaging.backlog.TopicBacklog;
import io.triadmq.broker.service.messaging.backlog.UnfinishedWork;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.protocol.internal.Backlogs;
import io.triadmq.raftlog.ReadableLog;
import io.triadmq.raftlog.SegmentInfo;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Finds out how old each backlog is, and whether its consumer group still uses the topic. Thread-safe; reads from disk. */
public final class BacklogSurvey {
    /** A running consumer may be this far behind when a segment is sealed. */
    private static final Duration MIN_OLD_AGE = Duration.ofMinutes(1);

    private final UnfinishedWork work;
    private final IdleTimes idle;
    private final ConsumeQueueIndex index;
    private final ReadableLog log;
    private final Supplier<RetentionConfig> config;
    private final LongSupplier now;
    private final Function<SegmentInfo, Duration> ageOf;

    /** How far back in the log a backlog begins. */
    enum Age {
        YOUNG,
        /** In the older half of the sealed segments, so it will soon keep a full disk from being cleaned. */
        OLD,
        /** In an expired segment, or in one that has expired and was deleted after the messages were copied forward. */
        EXPIRED
    }

    /** @param abandoned whether the consumer group has not used the topic for the whole retention time */
    record Finding(TopicBacklog backlog, Age age, OptionalLong idleSince, boolean abandoned) {}

    /** The positions and the time against which one survey measures. */
    private record Bounds(long start, long expiredEnd, long olderHalfEnd, long nowMillis, long expiredBefore) {
        Age ageOf(IndexRow row) {
            if (row.visibleAt() < expiredEnd || (row.visibleAt() < start && row.storeTime() < expiredBefore)) {
                return Age.EXPIRED;
            }
            return row.visibleAt() < olderHalfEnd && nowMillis - row.storeTime() >= MIN_OLD_AGE.toMillis()
                    ? Age.OLD
                    : Age.YOUNG;
        }
    }

    /** @param now the time by which messages expire; 0 while the clocks are in doubt */
    public BacklogSurvey(
            UnfinishedWork work,
            IdleTimes idle,
            ConsumeQueueIndex index,
            ReadableLog log,
            Supplier<RetentionConfig> config,
            LongSupplier now,
            Function<SegmentInfo, Duration> ageOf) {
        this.work = work;
        this.idle = idle;
        this.index = index;
        this.log = log;
        this.config = config;
        this.now = now;
        this.ageOf = ageOf;
    }

    /** For the tools. */
    public Backlogs report() {
        List<Backlogs.Entry> entries = judge(work.backlogs()).stream()
                .filter(found -> found.backlog().kind() != TopicBacklog.Kind.UNCLAIMED)
                .filter(found ->
                        found.backlog().messages() > 0 || found.backlog().kind() == TopicBacklog.Kind.UNREAD)
                .map(BacklogSurvey::entry)
                .toList();
        return new Backlogs(entries, config.get().protectUnread());
    }

    private static Backlogs.Entry entry(Finding found) {
        TopicBacklog backlog = found.backlog();
        @Nullable
        Long idleSince = found.idleSince().isPresent() ? found.idleSince().getAsLong() : null;
        return new Backlogs.Entry(
                backlog.group(),
                backlog.topic().name(),
                backlog.messages(),
                found.age() == Age.EXPIRED,
                idleSince,
                found.abandoned());
    }

    /** A consumer group that has been idle since before this time has abandoned its backlog. */
    long abandonedBefore() {
        return now.getAsLong() - config.get().keep().toMillis();
    }

    List<Finding> judge(List<TopicBacklog> backlogs) {
        Bounds bounds = bounds();
        return backlogs.stream()
                .map(backlog -> {
                    OptionalLong since = idle.since(backlog);
                    boolean abandoned = since.orElse(Long.MAX_VALUE) < bounds.expiredBefore();
                    return new Finding(backlog, ageOf(backlog, bounds), since, abandoned);
                })
                .toList();
    }

    private Age ageOf(TopicBacklog backlog, Bounds bounds) {
        Map<QueueId, Long> first = backlog.messages() == 0 ? Map.of() : backlog.oldestOffsets();
        return first.entrySet().stream()
                .filter(each -> each.getValue() < index.range(each.getKey()).next())
                .flatMap(each -> index.scan(each.getKey(), each.getValue(), 1).stream())
                .map(bounds::ageOf)
                .max(Comparator.naturalOrder())
                .orElse(Age.YOUNG);
    }

    private Bounds bounds() {
        Duration keep = config.get().keep();
        List<SegmentInfo> sealed =
                log.segments().stream().takeWhile(SegmentInfo::sealed).toList();
        long expiredEnd = sealed.stream()
                .takeWhile(segment -> ageOf.apply(segment).compareTo(keep) > 0)
                .mapToLong(SegmentInfo::endPosition)
                .max()
                .orElse(0);
        long olderHalfEnd =
                sealed.isEmpty() ? 0 : sealed.get((sealed.size() - 1) / 2).endPosition();
        long nowMillis = now.getAsLong();
        return new Bounds(log.minPosition(), expiredEnd, olderHalfEnd, nowMillis, nowMillis - keep.toMillis());
    }
}
