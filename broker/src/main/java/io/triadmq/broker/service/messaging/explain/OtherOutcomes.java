package io.triadmq.broker.service.messaging.explain;

import io.triadmq.broker.service.messaging.history.ReadDescription;
import io.triadmq.broker.store.history.ReadHistory;
import io.triadmq.broker.store.history.ReadHistoryTable;
import io.triadmq.broker.store.history.Rereads;
import io.triadmq.broker.store.state.MessageLookup;
import io.triadmq.protocol.explain.GroupStory;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides {@link GroupStory#mayBeProcessed}. The log has the outcome of one delivery, but a success writes nothing, so a second delivery
 * or an overdue call can process a message unseen. Reads from disk.
 *
 * @param rows the message's own row, and then its retries
 * @param ending the consumer group's newest ending
 * @param letters the consumer group's dead letters of the message
 */
record OtherOutcomes(
        ReadHistoryTable reads,
        String group,
        List<MessageLookup.Located> rows,
        @Nullable Ending ending,
        List<MessageLookup.Located> letters,
        FailureHistory failures) {
    boolean mayHaveProcessed(GroupStory story) {
        boolean known = story.mayBeProcessed() || story.rewoundMillis() > 0;
        return switch (story.state()) {
            case RESET_PAST -> true;
            case FILTERED, PASSED_OVER ->
                known || wasReread(Rereads::containsWithOtherFilter) || hasFailed() || hadPredecessor();
            case STARTED_AFTER -> known || wasReread(Rereads::contains) || hasFailed();
            case DEAD_LETTER, SKIPPED, PURGED ->
                known
                        || wasReread(Rereads::contains)
                        || failures.hasOverdueCall()
                        || endedBeforeHistory()
                        || wasReadUnderOlderRelease()
                        || hasLetterReader()
                        || hadPredecessor();
            default -> story.mayBeProcessed();
        };
    }

    /** A failure proves a delivery, also if the filter has changed before the retry. */
    private boolean hasFailed() {
        return rows.size() > 1 || !failures.notes().isEmpty();
    }

    private boolean hadPredecessor() {
        return hadPredecessor(reads, group, rows.get(0));
    }

    /** Whether the consumer group, or its subscription, was deleted after the message arrived. The earlier history is gone. */
    static boolean hadPredecessor(ReadHistoryTable reads, String group, MessageLookup.Located own) {
        return reads.erasedAt(group, own.queue().topicId()) > own.row().visibleAt();
    }

    /** Release 0.6.0 recorded no restart and no reread, so the history cannot rule out a second delivery. */
    private boolean wasReadUnderOlderRelease() {
        MessageLookup.Located own = rows.get(0);
        ReadHistory.Range range = reads.get(group, own.queue()).at(own.row().queueOffset());
        ReadDescription read = ReadDescription.decode(range.filter());
        return !read.filters().isEmpty() && read.consumers() == ReadDescription.Consumers.UNRECORDED;
    }

    private boolean hasLetterReader() {
        return letters.stream()
                .anyMatch(letter -> !reads.groupsOf(letter.queue().topicId()).isEmpty());
    }

    private boolean wasReread(BiPredicate<Rereads, Long> contains) {
        return rows.stream()
                .anyMatch(row -> contains.test(
                        reads.get(group, row.queue()).rereads(), row.row().queueOffset()));
    }

    /** Dead letters outlive their consumer group. Its deletion has taken the history of what followed the ending. */
    private boolean endedBeforeHistory() {
        ReadHistory history = reads.get(group, rows.get(0).queue());
        return history.restarts().isEmpty()
                ? history.firstRead().isEmpty()
                : ending != null
                        && ending.position() < history.restarts().get(0).position();
    }
}
