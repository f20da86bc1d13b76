package io.triadmq.broker.service.messaging.health;

import io.triadmq.protocol.internal.WaitCause;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides why a consumer group waits in one topic of one broker group. The cause gives the state. No clock and no I/O.
 *
 * <p>A consumer group is failing while at least 10 messages wait after 3 failures or are open dead letters from the
 * last 10 minutes, and more of its recent messages have failed than succeeded. Recent messages are those of the last 90
 * to 120 s, and older ones until 10 have failed or 10 have succeeded. Dead letters that a listener asks for count as
 * failures. A busy consumer that fails only after a timeout, or that retries in order, falls behind instead. It is
 * failing once its lag is 30 s, almost all its messages have been retried for 90 s, and 10 of them wait or are dead
 * letters.
 *
 * <p>The rule adds up a consumer group's topics. A consumer group that fails on a small topic and succeeds on a larger
 * one is ok, and only {@code triad_consumer_retries_waiting} and its dead letters show the failures.
 *
 * <p>A consumer group is behind if its oldest waiting message is at least 30 s old, and gets older. One hung member
 * among working ones makes it behind, not stuck. A gRPC or POP message that waits for its retry counts as lag, so a few
 * bad messages can keep their consumer group behind. The messages that a pull consumer's filter leaves out count in its
 * backlog until its next commit, but do not age its lag. The brokers do not know a broadcasting consumer's progress, so
 * its consumer group is ok.
 *
 * <p>A consumer that has lost its right on the topic drops out, so its consumer group is stopped. A consumer with
 * assigned queues is no member, but counts as one for a minute after each delivery. A backlog in a topic that the
 * application has given up keeps the consumer group stopped there. Only a remoting consumer's heartbeat shows the cause
 * {@code denied}. A gRPC SDK without a right fails at its start instead. The leader knows only of the reads that it
 * refuses itself, not of those that a follower refuses.
 */
final class StateRule {
    /** Fewer failed messages may just be bad ones. */
    static final int FAILING_MESSAGES = 10;

    static final Duration DEAD_LETTER_WINDOW = Duration.ofMinutes(10);
    static final Duration STUCK_AFTER = Duration.ofMinutes(5);

    /**
     * @param recorded the causes that the {@code WaitReasons} hold
     * @param attended whether a member subscribes to the topic, or a consumer reads it without being a member
     * @param failing whether the consumer group {@linkplain #fails fails}, and the topic has a part in that
     */
    record Facts(Set<WaitCause> recorded, boolean attended, boolean failing, long backlog, Observation.Topic seen) {}

    private StateRule() {}

    /** Empty if the consumer group is ok in the topic. */
    static Optional<WaitCause> decide(Facts facts) {
        return Stream.of(WaitCause.values())
                .filter(cause -> applies(cause, facts))
                .findFirst();
    }

    private static boolean applies(WaitCause cause, Facts facts) {
        boolean recorded = facts.recorded().contains(cause);
        boolean hasBacklog = facts.backlog() > 0;
        boolean standsStill = hasBacklog && standsStill(facts.seen().standstill());
        boolean fallsBehind = hasBacklog && facts.seen().lagGrows();
        return switch (cause) {
            case GROUP_MISSING, REFUSED, BLOCKED, CRASH_LOOP, PASSED_OVER -> recorded;
            case PAUSED, UNREADABLE, RETRIES_UNREAD -> recorded && hasBacklog;
            // The refused user may be a stranger to a consumer group whose own members work.
            case DENIED -> recorded && !facts.attended();
            case NO_MEMBER -> hasBacklog && !facts.attended();
            case FAILING -> facts.failing();
            // A healthy consumer group meets these too, for a moment.
            case LEASE_LIMIT, BARRIER, ROLLOUT, QUOTA, OVERLOADED ->
                recorded && (standsStill ? !facts.seen().holdsMessages() : fallsBehind);
            case NO_PROGRESS -> standsStill;
            case SLOW -> fallsBehind;
        };
    }

    /** Whether a new leader cannot tell yet if the consumer group fails. */
    static boolean isUndecided(Observation seen) {
        return seen.recent() == RecentMessages.Verdict.UNKNOWN && seen.failed() >= FAILING_MESSAGES;
    }

    static boolean standsStill(Duration standstill) {
        return standstill.compareTo(STUCK_AFTER) >= 0;
    }

    static boolean fails(Observation seen) {
        return switch (seen.recent()) {
            case MOSTLY_FAILED -> seen.failed() >= FAILING_MESSAGES;
            // The retries of a consumer group that lags wait behind its backlog, so no message gets to a third failure.
            case ALMOST_ALL_FAILED ->
                (seen.lags() ? seen.retries().waiting() + seen.deadLetters() : seen.failed()) >= FAILING_MESSAGES;
            // A new leader may see only retries, and the last delivery of each has failed.
            case NONE -> seen.retries().failedOften() >= FAILING_MESSAGES;
            case UNKNOWN, MOSTLY_SUCCEEDED -> false;
        };
    }
}
