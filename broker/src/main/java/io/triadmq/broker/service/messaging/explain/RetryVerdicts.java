package io.triadmq.broker.service.messaging.explain;

import io.triadmq.broker.store.history.FailureTable;
import io.triadmq.broker.store.history.ReadHistory;
import io.triadmq.broker.store.history.ReadHistoryTable;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.DeadLetterRows;
import io.triadmq.broker.store.state.MessageLookup;
import io.triadmq.broker.store.state.MessageReader;
import io.triadmq.broker.store.state.SharedQueues;
import io.triadmq.broker.store.state.Timers;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.deadletter.DeadLetterState;
import io.triadmq.protocol.explain.Attempts;
import io.triadmq.protocol.explain.GroupState;
import io.triadmq.protocol.explain.GroupStory;
import io.triadmq.protocol.internal.explain.FailureReport;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SystemTopic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Follows a message through a consumer group's retries, {@linkplain Ending endings}, resends and resets. The newest of them decides. Thread-safe; reads from disk. */
public final class RetryVerdicts {
    /** The verdicts with which a reset has not brought a message back to a listener, or is not known to have. */
    private static final Set<GroupState> LEFT_OUT = Set.of(
            GroupState.FILTERED,
            GroupState.FILTER_CONFLICT,
            GroupState.PASSED,
            GroupState.PASSED_OVER,
            GroupState.RESET_PAST,
            GroupState.STARTED_AFTER);

    private final TopicTable topics;
    private final Timers timers;
    private final DeadLetterRows letterStates;
    private final FailureTable failures;
    private final ReadHistoryTable reads;
    private final SharedQueues shared;
    private final MessageReader reader;
    private final MessageLookup lookup;

    public RetryVerdicts(
            TopicTable topics,
            Timers timers,
            DeadLetterRows letterStates,
            FailureTable failures,
            ReadHistoryTable reads,
            SharedQueues shared,
            MessageReader reader,
            MessageLookup lookup) {
        this.shared = shared;
        this.reads = reads;
        this.topics = topics;
        this.timers = timers;
        this.letterStates = letterStates;
        this.failures = failures;
        this.reader = reader;
        this.lookup = lookup;
    }

    /** The row that the consumer group has to consume: one that a reset has brought back, or its newest retry, or the message's own. */
    MessageLookup.Located currentRow(String group, Trail trail, MessageLookup.Located own) {
        List<MessageLookup.Located> rows = deliveredRows(group, trail, own);
        MessageLookup.Located newest = rows.get(rows.size() - 1);
        Ending ending = Ending.newest(group, trail, historyOf(group, trail), topics);
        if (ending == null || ending.position() < newest.row().visibleAt()) {
            return newest;
        }
        return rows.stream()
                .filter(row -> lastRestart(group, row.queue(), row.row()) > ending.position())
                .findFirst()
                .orElse(newest);
    }

    /** The message's own row, and then its retries. A retry stands for the message if it has outlived the message's topic. */
    private List<MessageLookup.Located> deliveredRows(String group, Trail trail, MessageLookup.Located own) {
        List<MessageLookup.Located> retries = trail.rowsIn(topics.get(SystemTopic.retryTopic(group)));
        return retries.contains(own)
                ? retries
                : Stream.concat(Stream.of(own), retries.stream()).toList();
    }

    private FailureHistory historyOf(String group, Trail trail) {
        return FailureHistory.of(failures, group, trail.rows().stream().map(MessageLookup.Located::row));
    }

    /** The position of the last restart that delivers the row; 0 if there is none. */
    private long lastRestart(String group, QueueId queue, IndexRow row) {
        return restartsOf(group, queue, row)
                .mapToLong(ReadHistory.Restart::position)
                .max()
                .orElse(0);
    }

    private Stream<ReadHistory.Restart> restartsOf(String group, QueueId queue, IndexRow row) {
        return reads.get(group, queue).restarts().stream().filter(restart -> restart.offset() <= row.queueOffset());
    }

    /** The newest send-back that is in no queue yet: a retry before its due time, or an old message's dead letter before its copy. */
    @Nullable
    Timer pendingSendBack(String group, Trail trail) {
        return Stream.of(SystemTopic.retryTopic(group), SystemTopic.deadLetterTopic(group))
                .flatMap(name -> Stream.ofNullable(topics.get(name)))
                .flatMap(topic -> trail.records().stream()
                        .flatMap(record -> Stream.ofNullable(timers.scheduled(record, topic.id()))))
                .max(Comparator.comparingLong(Timer::id))
                .orElse(null);
    }

    /** Completes the verdict on the {@linkplain #currentRow current row}, or replaces it if a retry or an ending is newer. */
    GroupStory of(
            GroupMessage current, GroupStory inQueue, @Nullable Timer pending, Trail trail, MessageLookup.Located own)
            throws IOException {
        String group = current.group();
        FailureHistory history = historyOf(group, trail);
        Ending ending = Ending.newest(group, trail, history, topics);
        List<MessageLookup.Located> letters = trail.rowsIn(topics.get(SystemTopic.deadLetterTopic(group)));
        MessageLookup.Located letter = letters.isEmpty() ? null : letters.get(letters.size() - 1);
        DeadLetterState letterState = letter == null
                ? null
                : letterStates.of(letter.queue()).of(letter.row().queueOffset());
        GroupStory story;
        if (ending != null && decides(ending, current, inQueue, pending)) {
            story = ofEnding(current, ending, letter, history);
            if (ending.madeDeadLetter() && hasResendWithoutLetter(group, trail, history)) {
                story = story.withMayBeProcessed(true);
            }
        } else if (pending != null && isDeadLetter(pending)) {
            story = ofPendingLetter(current, pending, history);
            letterState = DeadLetterState.OPEN;
        } else if (pending != null) {
            story = ofPendingRetry(group, pending, history);
        } else {
            boolean unsure = inQueue.state() == GroupState.DONE
                    && (mayHaveLostRetry(current) || hasLostSendBack(current, history) || mayHaveUnseenLetter(current));
            // A node that had missed the deletion may have given a member the former offset, which then looks like a
            // start.
            unsure |= inQueue.state() == GroupState.STARTED_AFTER && OtherOutcomes.hadPredecessor(reads, group, own);
            story = withEarlierFailures(current, unsure ? current.is(GroupState.PASSED) : inQueue, history);
        }
        List<MessageLookup.Located> rows = deliveredRows(group, trail, own);
        story = story.withLetter(letterState).withRewoundMillis(rewoundMillis(group, rows, ending));
        return story.withMayBeProcessed(
                new OtherOutcomes(reads, group, rows, ending, letters, history).mayHaveProcessed(story));
    }

    /** The first delivery and each resend leave one dead letter if they fail. A resend is a copy without failures. */
    private boolean hasResendWithoutLetter(String group, Trail trail, FailureHistory history) throws IOException {
        int resends = 0;
        for (MessageLookup.Located retry : trail.rowsIn(topics.get(SystemTopic.retryTopic(group)))) {
            byte[] copy =
                    retry.row().move() == null ? lookup.readIntact(retry.row().position()) : null;
            if (copy != null && MessageRecord.reconsumeTimes(copy, 0) == 0) {
                resends++;
            }
        }
        long letters = Ending.all(group, trail, history, topics).stream()
                .filter(Ending::madeDeadLetter)
                .count();
        return letters < 1 + resends;
    }

    /** The scheduled retries of a message that has left its queue, by consumer group. They are still delivered. */
    List<GroupStory> pendingRetries(Trail trail) throws IOException {
        List<String> groups = topics.all().stream()
                .map(TopicSettings::name)
                .filter(SystemTopic::isRetry)
                .map(name -> name.substring(SystemTopic.RETRY_PREFIX.length()))
                .sorted()
                .toList();
        List<GroupStory> stories = new ArrayList<>();
        for (String group : groups) {
            Timer pending = pendingSendBack(group, trail);
            if (pending != null && !isDeadLetter(pending)) {
                stories.add(ofPendingRetry(group, pending, historyOf(group, trail)));
            }
        }
        return stories;
    }

    private GroupStory ofPendingRetry(String group, Timer pending, FailureHistory history) throws IOException {
        return GroupStory.of(group, GroupState.RETRYING)
                .withTimeMillis(pending.due())
                .withAttempts(attemptsOf(lookup.readTimer(pending), history));
    }

    private boolean isDeadLetter(Timer pending) {
        TopicSettings topic = topics.get(pending.queue().topicId());
        return topic != null && SystemTopic.isDeadLetter(topic.name());
    }

    private GroupStory ofPendingLetter(GroupMessage current, Timer pending, FailureHistory history) throws IOException {
        boolean skipped = history.skippedAfter(deliveredSince(current));
        Attempts attempts = attemptsOf(skipped ? null : lookup.readTimer(pending), history);
        return current.is(skipped ? GroupState.SKIPPED : GroupState.DEAD_LETTER)
                .withAttempts(attempts)
                .withMayBeProcessed(!skipped && hasLapsed(current, attempts, history));
    }

    /**
     * A push consumer reports a failure only with a send-back, which leaves a newer row. Apply drops the send-back as a duplicate if
     * another delivery has just failed in the same way. A POP consumer also reports the failures before its success.
     */
    private boolean hasLostSendBack(GroupMessage current, FailureHistory history) {
        return !isPopped(current) && history.reportedAfter(deliveredSince(current), 1);
    }

    /** The trail has only the newest copy of a leased message, which may be another consumer group's. */
    private boolean mayHaveUnseenLetter(GroupMessage current) {
        return isPopped(current) && lookup.keptCopyOf(current.row().visibleAt()).isPresent();
    }

    private boolean isPopped(GroupMessage current) {
        return shared.next(current.group(), current.queue()).isPresent();
    }

    private boolean decides(Ending ending, GroupMessage current, GroupStory inQueue, @Nullable Timer pending) {
        boolean leftOut = LEFT_OUT.contains(inQueue.state());
        boolean retriedSince =
                ending.position() < Math.max(current.row().visibleAt(), pending == null ? 0 : pending.id());
        boolean deliveredAgain =
                !leftOut && lastRestart(current.group(), current.queue(), current.row()) > ending.position();
        boolean committed = leftOut || inQueue.state() == GroupState.DONE || inQueue.state() == GroupState.COMMITTED;
        return !retriedSince && !deliveredAgain && (committed || !ending.awaitsCommit());
    }

    private GroupStory ofEnding(
            GroupMessage current, Ending ending, MessageLookup.@Nullable Located letter, FailureHistory history)
            throws IOException {
        GroupStory story = current.is(ending.state());
        if (letter == null || letter.row().visibleAt() != ending.position()) {
            return withEarlierFailures(current, story, history);
        }
        byte[] record =
                ending.state() == GroupState.SKIPPED ? null : reader.read(letter.queue(), List.of(letter.row()));
        Attempts attempts = attemptsOf(record, history);
        // Only a consumer states a reason. The leader's dead letter can be a copy too, if the message is old.
        boolean byLease =
                ending.state() == GroupState.DEAD_LETTER && (letter.row().move() != null || reasonIn(record) == null);
        return story.withAttempts(attempts)
                .withTimeMillis(letter.row().storeTime())
                .withMayBeProcessed(byLease && hasLapsed(current, attempts, history));
    }

    /** Whether the last lease has ended without a report of a failure. The consumer may have succeeded, and lost its acknowledgement. */
    private boolean hasLapsed(GroupMessage current, Attempts attempts, FailureHistory history) {
        return isPopped(current) && !history.reportedAfter(deliveredSince(current), attempts.failures());
    }

    /** The position from which the row's present round of deliveries counts. */
    private long deliveredSince(GroupMessage current) {
        return Math.max(current.row().visibleAt(), lastRestart(current.group(), current.queue(), current.row()));
    }

    /** A retry that still waited for its time when the retry topic was deleted has left no trace. */
    private boolean mayHaveLostRetry(GroupMessage current) {
        return topics.isDeleted(topics.idOfRecord(SystemTopic.retryTopic(current.group()), deliveredSince(current)));
    }

    /** The time of the last restart that came after the consumer group had committed the message, or had failed on it. */
    private long rewoundMillis(String group, List<MessageLookup.Located> rows, @Nullable Ending ending) {
        long millis = 0;
        for (int i = 0; i < rows.size(); i++) {
            IndexRow row = rows.get(i).row();
            long nextRetry = i + 1 < rows.size() ? rows.get(i + 1).row().visibleAt() : Long.MAX_VALUE;
            long endedAt = ending != null && ending.position() > row.visibleAt() ? ending.position() : Long.MAX_VALUE;
            long failedAt = Math.min(nextRetry, endedAt);
            millis = restartsOf(group, rows.get(i).queue(), row)
                    .filter(restart -> row.queueOffset() < restart.formerOffset() || failedAt < restart.position())
                    .mapToLong(ReadHistory.Restart::millis)
                    .reduce(millis, Math::max);
        }
        return millis;
    }

    private GroupStory withEarlierFailures(GroupMessage current, GroupStory inQueue, FailureHistory history)
            throws IOException {
        Attempts now = inQueue.attempts();
        if (inQueue.state() == GroupState.BLOCKED || now.failures() > 0) {
            return inQueue;
        }
        boolean retry = SystemTopic.isRetry(current.topic());
        Attempts earlier = attemptsOf(retry ? reader.read(current.queue(), List.of(current.row())) : null, history);
        GroupStory story = retry && inQueue.state() == GroupState.WAITING ? current.is(GroupState.RETRYING) : inQueue;
        return story.withAttempts(
                new Attempts(earlier.failures(), earlier.error(), now.clientId(), now.seconds(), now.running()));
    }

    private static @Nullable String reasonIn(byte @Nullable [] record) {
        return record == null || record.length == 0
                ? null
                : MessageProperties.get(MessageRecord.properties(record, 0), PropertyName.DLQ_REASON);
    }

    /** A record counts only the failures that were sent back. A report also counts those that were retried in place. */
    private static Attempts attemptsOf(byte @Nullable [] record, FailureHistory history) {
        if (record == null || record.length == 0) {
            return Attempts.failed(history.failures(), history.error());
        }
        String reason = reasonIn(record);
        return Attempts.failed(
                Math.max(history.failures(), MessageRecord.reconsumeTimes(record, 0)),
                reason == null ? history.error() : FailureReport.oneLine(reason));
    }
}
