package io.triadmq.broker.service.messaging.health;

import java.time.Duration;

/**
 * Follows the time since a consumer group last showed successes. A busy consumer that fails after a timeout falls behind, and its retries
 * wait behind the backlog. So its messages reach no third failure, and most of its deliveries only fill its buffer. Not thread-safe.
 */
final class FailureStreak {
    private static final Duration LONG_ENOUGH = Duration.ofSeconds(90);

    /** More than one success for so many failures ends the streak. */
    private static final int FAILURES_PER_SUCCESS = 10;

    private Reading start;
    private long waitingAtStart;
    private Duration sinceFirstFailure = Duration.ZERO;

    FailureStreak(Reading first) {
        start = first;
        waitingAtStart = first.retries().waiting();
    }

    /**
     * Returns whether almost all messages have come back for long enough.
     *
     * @param waiting the waiting retries, with those that are due
     * @param popped whether the members acknowledge each success. A commit passes the failed messages too
     */
    boolean look(Duration elapsed, Reading now, long waiting, boolean popped) {
        Flow flow = now.totals().since(start.totals());
        long succeeded = popped ? flow.finished() : flow.finished() - flow.cameBack();
        if (flow.cameBack() == 0 || succeeded * FAILURES_PER_SUCCESS > flow.cameBack()) {
            start = now;
            waitingAtStart = waiting;
            sinceFirstFailure = Duration.ZERO;
            return false;
        }
        sinceFirstFailure = sinceFirstFailure.plus(elapsed);
        // Behind one long call, the commits show no successes.
        boolean showsSuccesses = popped || now.committed() - start.committed() >= StateRule.FAILING_MESSAGES;
        // An orderly consumer retries in place, so its failed messages show only as dead letters.
        long failedMessages = Math.max(waiting - waitingAtStart, Math.min(now.deadLetters(), flow.cameBack()));
        return showsSuccesses
                && sinceFirstFailure.compareTo(LONG_ENOUGH) >= 0
                && failedMessages >= StateRule.FAILING_MESSAGES;
    }
}
