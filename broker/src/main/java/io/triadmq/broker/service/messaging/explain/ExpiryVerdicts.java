package io.triadmq.broker.service.messaging.explain;

import io.triadmq.broker.service.messaging.consume.GroupReads;
import io.triadmq.broker.service.messaging.history.ReadNotes;
import io.triadmq.broker.store.history.ReadHistory;
import io.triadmq.broker.store.history.ReadHistoryTable;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.SharedQueues;
import io.triadmq.broker.store.time.ExpiryTime;
import io.triadmq.protocol.explain.Attempts;
import io.triadmq.protocol.explain.GroupState;
import io.triadmq.protocol.explain.GroupStory;

/**
 * Corrects the verdict on a message whose time to live is over. The log records the reads that have passed expired
 * messages, but not when a consumer has finished a message, or has dropped it from its buffer. Runs on the leader.
 * Thread-safe; reads from disk.
 *
 * <p>So a committed message whose deadline is over gets {@code DONE_OR_EXPIRED}, unless a read has passed it as
 * expired.
 */
public final class ExpiryVerdicts {
    private final ConsumeQueueIndex index;
    private final ReadHistoryTable histories;
    private final GroupReads groupReads;
    private final SharedQueues shared;
    private final ReadNotes notes;

    public ExpiryVerdicts(
            ConsumeQueueIndex index,
            ReadHistoryTable histories,
            GroupReads groupReads,
            SharedQueues shared,
            ReadNotes notes) {
        this.index = index;
        this.histories = histories;
        this.groupReads = groupReads;
        this.shared = shared;
        this.notes = notes;
    }

    /** @param story the verdict on the message's current row, as if it had no time to live */
    GroupStory of(GroupMessage message, GroupStory story) {
        ExpiryTime time = index.expiryTime();
        if (!time.isExpired(message.row())) {
            return story;
        }
        boolean neverLive = wasNeverLive(message.row(), story);
        GroupStory verdict = ofExpired(message, story, time, neverLive);
        return neverLive && verdict.state() == GroupState.TTL_EXPIRED
                ? verdict.withMayBeProcessed(false).withRewoundMillis(0)
                : verdict;
    }

    /** Whether the message was expired when it first entered a queue, as is an outbox row that has waited too long. */
    private static boolean wasNeverLive(IndexRow row, GroupStory story) {
        boolean retried = row.origin() != row.visibleAt() || story.attempts().failures() > 0;
        return !retried && row.expiresAt() <= row.storeTime();
    }

    private GroupStory ofExpired(GroupMessage message, GroupStory story, ExpiryTime time, boolean neverLive) {
        long deadline = time.deadlineOf(message.row());
        ReadHistory history = histories.get(message.group(), message.queue());
        boolean passed = neverLive || history.hasPassedAsExpired(message.row(), time);
        boolean leased = shared.lease(message.group(), message.queue(), message.offset()) != null;
        boolean fetched = !passed && !leased && groupReads.pulled(message.group(), message.queue()) > message.offset();
        boolean readBefore = story.mayBeProcessed()
                || story.rewoundMillis() > 0
                || history.rereads().contains(message.offset());
        GroupStory expired = as(GroupState.TTL_EXPIRED, story, deadline);
        return switch (story.state()) {
            case DONE ->
                passed ? expired.withMayBeProcessed(readBefore) : as(GroupState.DONE_OR_EXPIRED, story, deadline);
            case COMMITTED, PASSED, IN_PROGRESS -> passed ? expired.withMayBeProcessed(readBefore) : story;
            case RETRYING -> expired.withMayBeProcessed(readBefore || (fetched && story.timeMillis() == 0));
            // A member has the message, and RocketMQ's client would still call its listener.
            case WAITING, BLOCKED ->
                fetched ? story : expired.withMayBeProcessed(readBefore || mayBeUnrecorded(message, history, passed));
            case NO_MEMBER, PAUSED, UNREADABLE, ROLLOUT, BARRIER ->
                expired.withMayBeProcessed(fetched
                        || leased
                        || (passed ? history.rereads().contains(message.offset()) : readBefore)
                        || mayBeUnrecorded(message, history, passed));
            default -> story;
        };
    }

    /** A new leader does not know how far the members had pulled. Its first read records that doubt as a reread, and pops are in the log. */
    private boolean mayBeUnrecorded(GroupMessage message, ReadHistory history, boolean passed) {
        return !passed
                && shared.next(message.group(), message.queue()).isEmpty()
                && !notes.hasServed(message.group(), message.queue())
                && history.at(message.offset()).kind() == ReadHistory.Kind.READ;
    }

    private static GroupStory as(GroupState state, GroupStory story, long deadline) {
        Attempts attempts = story.state() == GroupState.BLOCKED
                ? Attempts.NONE
                : Attempts.failed(story.attempts().failures(), story.attempts().error());
        return GroupStory.of(story.group(), state)
                .withAttempts(attempts)
                .withTimeMillis(deadline)
                .withLetter(story.letter())
                .withRewoundMillis(story.rewoundMillis());
    }
}
