package io.triadmq.broker.service.messaging.health;

import io.triadmq.broker.service.messaging.deadletter.MemberCalls.Work;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Follows a consumer group's progress in one topic from look to look. No clock and no I/O. Not thread-safe.
 *
 * <p>Progress depends on the consumer. For push consumers, it is a commit, a retry, or a finished call. The leader asks
 * the members, because one slow call holds back the committed offset. If a member does not tell, or still has a free
 * thread, a delivery counts too. For POP, gRPC and shared consumers, it is an acknowledgement or a retry. For a {@code
 * SharedConsumer} with a free thread, a delivery counts too. For pull consumers, it is a delivery or a commit. Only the
 * messages that a pull consumer has not fetched count as waiting, so it need never commit.
 *
 * <p>One long call does not make a consumer group stuck while other calls go on, or no other message waits. Neither do
 * several, while TriadMQ's consumer has a free thread. Other long calls do if no call ends and none begins for 5
 * minutes, as with one thread and a backlog. So does a consumer that its application has paused, and a gRPC {@code
 * SimpleConsumer} that receives less often than that. A wait for which the leader holds or refuses the consumer group's
 * own reads has that cause instead, unless the members already hold messages that they do not finish.
 */
final class TopicWatch {
    /** Consumers commit every 5 s, and a long poll takes up to 20 s. A shorter lag means nothing. */
    private static final long NOTABLE_LAG_MILLIS = 30_000;

    /** The lag is compared over at least this time, because commits make it jump. */
    private static final Duration LAG_PERIOD = Duration.ofSeconds(25);

    /** Longer than the minute that {@link Work#finishing} covers, so that an answer is about the standstill alone. */
    private static final Duration ASK_AFTER = Duration.ofSeconds(75);

    private Reading.Topic last;
    private @Nullable Work lastWork;
    private Duration sinceCommit = Duration.ZERO;
    private Duration sinceFailure;

    // Both count only while messages wait. A member's word that it finishes messages counts as a finish.
    private Duration sinceFinish = Duration.ZERO;
    private Duration sinceDelivery = Duration.ZERO;

    private long comparedLagMillis;
    private Duration sinceCompared = Duration.ZERO;
    private boolean lagGrows = true;

    TopicWatch(Reading.Topic first, Flow lastMinute) {
        last = first;
        comparedLagMillis = first.lagMillis();
        sinceFailure = lastMinute.cameBack() > 0 ? Duration.ZERO : StateRule.DEAD_LETTER_WINDOW;
    }

    /** Whether only the members can tell a slow call, which pins the offset, from hung threads. */
    boolean needsMembersAnswer() {
        return sinceCommit.compareTo(ASK_AFTER) >= 0;
    }

    /**
     * @param work the members' latest answer; null if they were not asked, or if one does not tell
     * @param groupFinished whether the consumer group has finished a message of any topic since the last look
     */
    void look(Duration elapsed, Reading.Topic now, @Nullable Work work, boolean groupFinished) {
        Flow flow = now.totals().since(last.totals());
        boolean committed = now.totals().finished() != last.totals().finished() || flow.cameBack() > 0;
        sinceCommit = committed || now.backlog() == 0 ? Duration.ZERO : sinceCommit.plus(elapsed);
        sinceFailure = flow.cameBack() > 0 ? Duration.ZERO : sinceFailure.plus(elapsed);

        boolean keptWaiting = now.backlog() > 0
                && last.unfinished().hasWaiting(lastWork)
                && now.unfinished().hasWaiting(work);
        boolean saidFinished =
                work != null && (work.finishing() || (lastWork != null && lastWork.finishMark() != work.finishMark()));
        // A member's topics share its threads, so leased messages may wait behind those of another topic.
        boolean busyElsewhere = work == null && now.unfinished().leased() > 0 && groupFinished;
        boolean progressed = !keptWaiting || committed || saidFinished || busyElsewhere;
        sinceFinish = progressed ? Duration.ZERO : sinceFinish.plus(elapsed);
        sinceDelivery =
                progressed || flow.delivered() + flow.filtered() > 0 ? Duration.ZERO : sinceDelivery.plus(elapsed);

        lagGrows &= last.lagMillis() >= NOTABLE_LAG_MILLIS;
        sinceCompared = sinceCompared.plus(elapsed);
        if (sinceCompared.compareTo(LAG_PERIOD) >= 0) {
            lagGrows = now.lagMillis() >= comparedLagMillis;
            comparedLagMillis = now.lagMillis();
            sinceCompared = Duration.ZERO;
        }
        last = now;
        lastWork = work;
    }

    /** A delivery counts as progress, because some consumers never commit, unless the leader knows that it only fills a buffer. */
    Observation.Topic observation() {
        boolean prefetching = lastWork == null ? last.unfinished().popped() : !lastWork.hasFreeThread();
        boolean lags = last.lagMillis() >= NOTABLE_LAG_MILLIS;
        return new Observation.Topic(
                last.backlog(),
                prefetching ? sinceFinish : sinceDelivery,
                prefetching && (lastWork == null ? last.unfinished().leased() > 1 : lastWork.unfinished() > 0),
                lags,
                lags && lagGrows,
                sinceFailure.compareTo(StateRule.DEAD_LETTER_WINDOW) < 0);
    }
}
