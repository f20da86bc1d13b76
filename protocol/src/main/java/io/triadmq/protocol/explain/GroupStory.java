package io.triadmq.protocol.explain;

import io.triadmq.protocol.deadletter.DeadLetterState;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What has happened to one message in one consumer group.
 *
 * @param attempts on this message; for {@link GroupState#BLOCKED}, on the blocker
 * @param blocker the message that holds up the queue or the key: an earlier message for {@link GroupState#BLOCKED}, or else this one
 * @param timeMillis of the next retry, the dead letter, the skip, the reset or the start, as the state says; 0 if there is none
 * @param ahead the offsets between the consumer offset and an unfinished message; -1 if that is unknown or does not apply
 * @param filter the tag or SQL92 expression that excludes the message
 * @param letter the state of the message's newest dead letter; null if it has none. After a resend or a reset, {@code state} is that of
 *     the new delivery
 * @param rewoundMillis when the consumer group last went back to the message, as at an offset reset; 0 if it never did. A delivery before
 *     that time may have had an effect, whatever {@code state} says
 * @param mayBeProcessed whether a listener may have processed the message, although {@code state} says that it was left out, was given up
 *     or waits. A crash, a rebalance, a reset or a changed filter can cause another delivery, and a call can succeed without a commit or
 *     after its timeout
 * @param wanted for a message that only a reset can deliver, whether the filter of a current member takes it; null for any other message,
 *     and if no member is connected
 * @param nonNumber the property that {@code filter} compares with a number although it is none, as {@code name=value}; null if there is
 *     none
 * @param waiting for an unfinished message, why the consumer group is not ok in its topic and broker group; otherwise null
 */
public record GroupStory(
        String group,
        GroupState state,
        Attempts attempts,
        @Nullable MessageRef blocker,
        long timeMillis,
        long ahead,
        @Nullable String filter,
        @Nullable DeadLetterState letter,
        long rewoundMillis,
        boolean mayBeProcessed,
        @Nullable Boolean wanted,
        @Nullable String nonNumber,
        @Nullable ConsumerWait waiting) {
    /** RocketMQ's gRPC consumers retry an ordered message within its lease, so only the lease's age shows their failures. */
    private static final long STUCK_LEASE_SECONDS = 60;

    /** Replaces a state of a later release with {@link GroupState#UNKNOWN}. */
    public GroupStory {
        state = Objects.requireNonNullElse(state, GroupState.UNKNOWN);
    }

    /** A story without further facts. */
    public static GroupStory of(String group, GroupState state) {
        return new GroupStory(
                group, state, Attempts.NONE, null, 0, -1, null, null, 0, /* mayBeProcessed= */ false, null, null, null);
    }

    /** Returns a copy with another {@link #attempts}. */
    public GroupStory withAttempts(Attempts changed) {
        return new GroupStory(
                group,
                state,
                changed,
                blocker,
                timeMillis,
                ahead,
                filter,
                letter,
                rewoundMillis,
                mayBeProcessed,
                wanted,
                nonNumber,
                waiting);
    }

    /** Returns a copy with another {@link #blocker}. */
    public GroupStory withBlocker(@Nullable MessageRef changed) {
        return new GroupStory(
                group,
                state,
                attempts,
                changed,
                timeMillis,
                ahead,
                filter,
                letter,
                rewoundMillis,
                mayBeProcessed,
                wanted,
                nonNumber,
                waiting);
    }

    /** Returns a copy with another {@link #timeMillis}. */
    public GroupStory withTimeMillis(long changed) {
        return new GroupStory(
                group,
                state,
                attempts,
                blocker,
                changed,
                ahead,
                filter,
                letter,
                rewoundMillis,
                mayBeProcessed,
                wanted,
                nonNumber,
                waiting);
    }

    /** Returns a copy with another {@link #ahead}. */
    public GroupStory withAhead(long changed) {
        return new GroupStory(
                group,
                state,
                attempts,
                blocker,
                timeMillis,
                changed,
                filter,
                letter,
                rewoundMillis,
                mayBeProcessed,
                wanted,
                nonNumber,
                waiting);
    }

    /** Returns a copy with another {@link #filter}. */
    public GroupStory withFilter(@Nullable String changed) {
        return new GroupStory(
                group,
                state,
                attempts,
                blocker,
                timeMillis,
                ahead,
                changed,
                letter,
                rewoundMillis,
                mayBeProcessed,
                wanted,
                nonNumber,
                waiting);
    }

    /** Returns a copy with another {@link #letter}. */
    public GroupStory withLetter(@Nullable DeadLetterState changed) {
        return new GroupStory(
                group,
                state,
                attempts,
                blocker,
                timeMillis,
                ahead,
                filter,
                changed,
                rewoundMillis,
                mayBeProcessed,
                wanted,
                nonNumber,
                waiting);
    }

    /** Returns a copy with another {@link #rewoundMillis}. */
    public GroupStory withRewoundMillis(long changed) {
        return new GroupStory(
                group,
                state,
                attempts,
                blocker,
                timeMillis,
                ahead,
                filter,
                letter,
                changed,
                mayBeProcessed,
                wanted,
                nonNumber,
                waiting);
    }

    /** Returns a copy with another {@link #mayBeProcessed}. */
    public GroupStory withMayBeProcessed(boolean changed) {
        return new GroupStory(
                group,
                state,
                attempts,
                blocker,
                timeMillis,
                ahead,
                filter,
                letter,
                rewoundMillis,
                changed,
                wanted,
                nonNumber,
                waiting);
    }

    /** Returns a copy with another {@link #wanted}. */
    public GroupStory withWanted(@Nullable Boolean changed) {
        return new GroupStory(
                group,
                state,
                attempts,
                blocker,
                timeMillis,
                ahead,
                filter,
                letter,
                rewoundMillis,
                mayBeProcessed,
                changed,
                nonNumber,
                waiting);
    }

    /** Returns a copy with another {@link #nonNumber}. */
    public GroupStory withNonNumber(@Nullable String changed) {
        return new GroupStory(
                group,
                state,
                attempts,
                blocker,
                timeMillis,
                ahead,
                filter,
                letter,
                rewoundMillis,
                mayBeProcessed,
                wanted,
                changed,
                waiting);
    }

    /** Returns a copy with another {@link #waiting}. */
    public GroupStory withWaiting(@Nullable ConsumerWait changed) {
        return new GroupStory(
                group,
                state,
                attempts,
                blocker,
                timeMillis,
                ahead,
                filter,
                letter,
                rewoundMillis,
                mayBeProcessed,
                wanted,
                nonNumber,
                changed);
    }

    /** What an operator can do. */
    public NextStep next() {
        return switch (state) {
            case DONE, DONE_OR_EXPIRED -> letter == DeadLetterState.OPEN ? NextStep.DISCARD : NextStep.NONE;
            case OTHER_LANE, LANE_MISSING, RETRYING, BROADCAST, UNKNOWN, COMMITTED, ACKNOWLEDGED, DROPPED ->
                NextStep.NONE;
            case FILTERED -> Boolean.TRUE.equals(wanted()) ? NextStep.REWIND : NextStep.INSPECT_MEMBERS;
            case FILTER_CONFLICT, PASSED, NO_MEMBER, ROLLOUT -> NextStep.INSPECT_MEMBERS;
            case STARTED_AFTER, RESET_PAST, PASSED_OVER, PURGED ->
                Boolean.FALSE.equals(wanted()) ? NextStep.INSPECT_MEMBERS : NextStep.REWIND;
            case WAITING, TTL_EXPIRED -> NextStep.INSPECT_GROUP;
            case PAUSED -> NextStep.RESUME_GROUP;
            case UNREADABLE -> NextStep.INSPECT_TOPIC;
            case BARRIER -> NextStep.INSPECT_BARRIERS;
            case BLOCKED, FAILING, IN_PROGRESS -> nextForListener();
            case DEAD_LETTER, SKIPPED -> letter == DeadLetterState.OPEN ? NextStep.RESEND : NextStep.NONE;
        };
    }

    private NextStep nextForListener() {
        boolean longLease = attempts.clientId() == null && attempts.seconds() >= STUCK_LEASE_SECONDS;
        if (blocker != null && (attempts.failures() > 0 || !attempts.running() || longLease)) {
            return NextStep.SKIP;
        }
        return attempts.clientId() == null ? NextStep.INSPECT_MEMBERS : NextStep.INSPECT_CLIENT;
    }
}
