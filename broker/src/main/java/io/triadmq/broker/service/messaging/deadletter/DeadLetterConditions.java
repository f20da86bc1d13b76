package io.triadmq.broker.service.messaging.deadletter;

import io.triadmq.broker.service.messaging.deadletter.DeadLetterTracker.Letter;
import io.triadmq.broker.service.messaging.deadletter.DeadLetterTracker.Summary;
import io.triadmq.broker.service.messaging.timer.OldRecords;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.internal.LateResend;
import io.triadmq.protocol.internal.ShellWords;
import io.triadmq.protocol.text.internal.Plurals;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Warns in the node's status of "open" dead letters, which no operator has resent or discarded yet, and of those that
 * retention will delete soon, because an operator has asked for that. Only the leader reports. Owned by the timer thread; reads from disk only on the pool.
 */
public final class DeadLetterConditions {
    private final DeadLetterTracker tracker;
    private final ConsumeQueueIndex index;
    private final ConsumerOffsets offsets;
    private final Leadership leadership;
    private final Supplier<Duration> keep;
    private final BooleanSupplier keepsUnfinished;
    private final LongSupplier logTime;
    private final Executor pool;

    /**
     * The time, by the log's timestamps, at which each queue's oldest open dead letter was stored. Each call of {@link
     * #current} rebuilds the map.
     */
    private Map<Letter, CompletableFuture<Long>> storedAt = new HashMap<>();

    /**
     * @param keep how long the log is kept
     * @param keepsUnfinished whether open dead letters outlive that time
     */
    public DeadLetterConditions(
            DeadLetterTracker tracker,
            ConsumeQueueIndex index,
            ConsumerOffsets offsets,
            Leadership leadership,
            Supplier<Duration> keep,
            BooleanSupplier keepsUnfinished,
            LongSupplier logTime,
            Executor pool) {
        this.tracker = tracker;
        this.index = index;
        this.offsets = offsets;
        this.leadership = leadership;
        this.keep = keep;
        this.keepsUnfinished = keepsUnfinished;
        this.logTime = logTime;
        this.pool = pool;
    }

    public List<NodeCondition> current() {
        Map<Letter, CompletableFuture<Long>> before = storedAt;
        before.values().removeIf(CompletableFuture::isCompletedExceptionally);
        storedAt = new HashMap<>();
        List<NodeCondition> found = new ArrayList<>();
        if (leadership.current().leading()) {
            for (Summary summary : tracker.summaries()) {
                if (summary.open() > 0) {
                    found.add(condition(summary, ageOfOldest(summary, before)));
                }
            }
        }
        return found;
    }

    private NodeCondition condition(Summary summary, Duration age) {
        String problem =
                "consumer group " + summary.group() + " has " + Plurals.count(summary.open(), "open dead letter");
        if (age.compareTo(LateResend.AGE) >= 0) {
            problem += "; the oldest is " + LateResend.RISK;
        }
        Duration retention = retentionOf(summary.topic());
        // A dead letter points to the original message's record in the log. Up to a quarter of that record's retention
        // time may have passed before it became a dead letter.
        Duration left =
                retention.minus(retention.dividedBy(OldRecords.OLD_PART)).minus(age);
        boolean kept = keepsUnfinished.getAsBoolean() && summary.topic().reserveHours() == 0;
        if (kept || age.compareTo(retention.dividedBy(2)) < 0) {
            return ConditionKind.DEAD_LETTERS_OPEN.of(summary.group(), problem, advice(summary));
        }
        return ConditionKind.DEAD_LETTERS_EXPIRING.of(
                summary.group(),
                problem + ", and retention may delete the oldest "
                        + (left.toHours() > 0 ? "in " + left.toHours() + " h" : "within the hour"),
                advice(summary) + "; to keep a copy, run triad dlq export " + ShellWords.quote(summary.group())
                        + " FILE");
    }

    /** The discard names the present time, so that a late run leaves the letters open that the operator has not seen. */
    private String advice(Summary summary) {
        String group = ShellWords.quote(summary.group());
        String resend = "triad dlq resend " + group + " --open";
        String discard = "triad dlq discard " + group + " --before " + Instant.ofEpochMilli(logTime.getAsLong() + 1);
        String first = "see triad dlq list " + group;
        Set<String> readers = new TreeSet<>(offsets.groupsOf(summary.topic().id()));
        if (readers.isEmpty()) {
            return first + ", then run " + resend + ", or " + discard;
        }
        return first + "; consumer group " + String.join(", ", readers) + " reads "
                + summary.topic().name()
                + ", so a resend can have them handled twice; if it has handled them, run " + discard
                + "; if it only records them, run " + resend;
    }

    private Duration retentionOf(TopicSettings topic) {
        Duration own = Duration.ofHours(topic.reserveHours());
        boolean ownDecides = keepsUnfinished.getAsBoolean() || own.compareTo(keep.get()) < 0;
        return topic.reserveHours() > 0 && ownDecides ? own : keep.get();
    }

    /** Zero until the pool has read the letter's index row. */
    private Duration ageOfOldest(Summary summary, Map<Letter, CompletableFuture<Long>> before) {
        long now = logTime.getAsLong();
        long oldest = now;
        for (Letter letter : summary.oldestOpen()) {
            CompletableFuture<Long> time = storedAt.computeIfAbsent(
                    letter,
                    it -> before.containsKey(it)
                            ? before.get(it)
                            : CompletableFuture.supplyAsync(() -> read(it), pool));
            if (time.isDone() && !time.isCompletedExceptionally()) {
                oldest = Math.min(oldest, time.getNow(now));
            }
        }
        return Duration.ofMillis(now - oldest);
    }

    private long read(Letter letter) {
        IndexRow row = index.get(letter.queue(), letter.offset());
        return row == null ? Long.MAX_VALUE : row.storeTime();
    }
}
