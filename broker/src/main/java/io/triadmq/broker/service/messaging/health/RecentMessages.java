package io.triadmq.broker.service.messaging.health;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Counts how a consumer group's most recent messages have fared. A message fails when it comes back for the first time,
 * and succeeds when a commit or an acknowledgement finishes it. A retry that fails counts for nothing, because on a
 * quiet topic all deliveries soon are retries of the same few bad messages. No clock and no I/O. Not thread-safe.
 *
 * <p>The count has these limits:
 *
 * <ul>
 *   <li>A new leader has not seen the earlier messages. On a quiet topic, 10 bad messages then count as failing until
 *       others succeed, or until they become dead letters.
 *   <li>Failures within a minute of many successes can count with those. If the topic then falls quiet, it takes 10
 *       further failures to be failing.
 *   <li>A long call hides the successes behind it in its queue. While the commits pass fewer than half of the failures,
 *       all other uncommitted messages count as successes. Otherwise the bad messages behind the call can outnumber the
 *       successes of the other queues.
 * </ul>
 */
final class RecentMessages {
    /** How the most recent messages have fared. */
    enum Verdict {
        /** The leader has only begun to look. */
        UNKNOWN,
        /** The leader has seen no message fail for the first time, and none succeed. */
        NONE,
        MOSTLY_SUCCEEDED,
        MOSTLY_FAILED,
        /** Almost all messages have failed, for the whole window. */
        ALMOST_ALL_FAILED
    }

    private static final Duration WINDOW = Duration.ofSeconds(90);

    /**
     * The window moves in these steps. A POP failure shows only with its retry, and still belongs to the successes of its batch. A step is
     * shorter than the 30 s between two looks, so that a look which comes a little early does not double it.
     */
    private static final Duration STEP = Duration.ofSeconds(25);

    /** A quiet topic's window reaches back until it has this many messages of one outcome. */
    private static final int ENOUGH_MESSAGES = StateRule.FAILING_MESSAGES;

    private static final int ALMOST_ALL_FAILURES_PER_SUCCESS = 10;

    /** A new leader needs this long to see the messages of a busy consumer group. */
    private static final Duration FIRST_SIGHT = Duration.ofSeconds(10);

    /** @param start since the first look */
    private record Step(Duration start, long failed, long succeeded) {
        Step plus(Step later) {
            return new Step(start, failed + later.failed, succeeded + later.succeeded);
        }
    }

    /** The oldest first. None is empty. */
    private final List<Step> steps = new ArrayList<>();

    private Duration age = Duration.ZERO;

    /** The messages that the members have fetched and not finished. */
    private long inFlight;

    /** The part of {@link #inFlight} that was sent back or filtered out. The commits that pass those messages show no success. */
    private long uncommitted;

    /** @param lastMinute the traffic before the first look, which may have caused the failures. It has no commits */
    RecentMessages(Flow lastMinute, long inFlight) {
        this.inFlight = inFlight;
        uncommitted = Math.min(lastMinute.unsuccessful(), inFlight);
        count(lastMinute.firstFailures(), Math.max(0, lastMinute.delivered() - lastMinute.cameBack() - inFlight));
    }

    /** @param flow since the last look */
    void look(Duration elapsed, Flow flow, long nowInFlight) {
        long unsuccessful = uncommitted + flow.unsuccessful();
        count(flow.firstFailures(), Math.max(0, flow.finished() - unsuccessful));
        inFlight = nowInFlight;
        uncommitted = Math.clamp(unsuccessful - flow.finished(), 0, inFlight);
        age = age.plus(elapsed);
        while (isOldestStepNeedless()) {
            steps.removeFirst();
        }
    }

    Verdict verdict() {
        if (steps.isEmpty()) {
            return age.compareTo(FIRST_SIGHT) < 0 ? Verdict.UNKNOWN : Verdict.NONE;
        }
        Step sum = sumFrom(0);
        // A long call keeps the commits from passing the failures behind it. It hides the successes between them too.
        boolean commitsStandStill = 2 * uncommitted > sum.failed();
        long succeeded = sum.succeeded() + (commitsStandStill ? inFlight - uncommitted : 0);
        if (sum.failed() <= succeeded) {
            return Verdict.MOSTLY_SUCCEEDED;
        }
        boolean lasts = steps.stream().anyMatch(step -> step.failed() > 0 && startsBeforeWindow(step));
        return lasts && sum.failed() >= ALMOST_ALL_FAILURES_PER_SUCCESS * Math.max(1, succeeded)
                ? Verdict.ALMOST_ALL_FAILED
                : Verdict.MOSTLY_FAILED;
    }

    private void count(long failed, long succeeded) {
        Step latest = new Step(age, failed, succeeded);
        if (!steps.isEmpty() && age.minus(steps.getLast().start()).compareTo(STEP) < 0) {
            steps.add(steps.removeLast().plus(latest));
        } else if (failed + succeeded > 0) {
            steps.add(latest);
        }
    }

    private boolean isOldestStepNeedless() {
        if (steps.size() < 2 || !startsBeforeWindow(steps.get(1))) {
            return false;
        }
        Step later = sumFrom(1);
        return Math.max(later.failed(), later.succeeded()) >= ENOUGH_MESSAGES;
    }

    private boolean startsBeforeWindow(Step step) {
        return age.minus(step.start()).compareTo(WINDOW) >= 0;
    }

    private Step sumFrom(int first) {
        return steps.stream().skip(first).reduce(Step::plus).orElseThrow();
    }
}
