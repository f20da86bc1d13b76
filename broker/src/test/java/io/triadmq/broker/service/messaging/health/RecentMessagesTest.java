package io.triadmq.broker.service.messaging.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.service.messaging.health.RecentMessages.Verdict;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class RecentMessagesTest {
    private RecentMessages recent = new RecentMessages(Flow.NONE, 0);

    @Test
    void failures_areRememberedThroughHoursWithoutAMessage_until10Succeed() {
        after(5, sentBack(30).plus(finished(30)), 0);

        assertEquals(Verdict.ALMOST_ALL_FAILED, after(7_200, Flow.NONE, 0));
        after(5, finished(9), 0);
        assertEquals(Verdict.MOSTLY_FAILED, after(600, Flow.NONE, 0));
        after(5, finished(1), 0);
        assertEquals(Verdict.MOSTLY_SUCCEEDED, after(5, Flow.NONE, 0));
    }

    @Test
    void commitThatFollowsItsFailures_isNoSuccess() {
        after(5, sentBack(12), 12);
        after(5, finished(12), 0);
        for (int seconds : new int[] {10, 30, 60, 120}) {
            after(seconds, new Flow(12, 0, 12, 0, 0, 0), 12);
            after(5, finished(12), 0);
        }

        assertEquals(Verdict.ALMOST_ALL_FAILED, recent.verdict());
    }

    @Test
    void commitOfFilteredMessages_isNoSuccess() {
        after(5, sentBack(30).plus(new Flow(0, 4_970, 0, 0, 0, 0)), 5_000);

        assertEquals(Verdict.MOSTLY_FAILED, after(5, finished(5_000), 0));
    }

    @Test
    void commits_showWhatFollowersHaveDelivered() {
        assertEquals(Verdict.MOSTLY_SUCCEEDED, after(5, sentBack(30).plus(finished(5_000)), 0));
    }

    @Test
    void burstOfNewLeases_isNoSuccess_butEachAcknowledgementIs() {
        after(5, leasedAgain(30, 30), 30);

        assertEquals(Verdict.MOSTLY_FAILED, after(5, new Flow(1_000, 0, 0, 0, 0, 0), 1_030));
        assertEquals(Verdict.MOSTLY_SUCCEEDED, after(5, finished(30), 1_000));
    }

    @Test
    void popFailuresThatShowOneLookLater_countWithTheSuccessesOfTheirBatch() {
        recent = new RecentMessages(new Flow(300, 0, 0, 0, 0, 0), 12);
        after(30, leasedAgain(12, 12), 12);

        for (int minute = 0; minute < 60; minute++) {
            assertEquals(Verdict.MOSTLY_SUCCEEDED, after(60, leasedAgain(12, 0), 12));
        }
    }

    @Test
    void messagesBehindALongCall_mayHaveSucceeded_unlessTheyCameBack() {
        assertEquals(Verdict.MOSTLY_SUCCEEDED, after(5, sentBack(20), 200));
        assertEquals(Verdict.MOSTLY_FAILED, after(5, sentBack(400), 600));
    }

    @Test
    void prefetchedMessages_areNoSuccesses_whileTheCommitsPassTheFailures() {
        for (int second = 30; second <= 180; second += 30) {
            Verdict expected = second < 90 ? Verdict.MOSTLY_FAILED : Verdict.ALMOST_ALL_FAILED;
            assertEquals(expected, after(30, sentBack(10).plus(finished(10)), 1_000), "after " + second + " s");
        }
    }

    @Test
    void failuresThatNoCommitWillPass_hideNoLaterSuccess() {
        after(5, sentBack(30), 0);

        assertEquals(Verdict.MOSTLY_SUCCEEDED, after(5, finished(30), 0));
    }

    @Test
    void newLeader_waitsBeforeItSaysThatItSeesNothing() {
        assertEquals(Verdict.UNKNOWN, after(5, Flow.NONE, 0));
        assertEquals(Verdict.NONE, after(5, Flow.NONE, 0));
    }

    private Verdict after(int seconds, Flow flow, long inFlight) {
        recent.look(Duration.ofSeconds(seconds), flow, inFlight);
        return recent.verdict();
    }

    private static Flow sentBack(long messages) {
        return new Flow(messages, 0, messages, messages, 0, 0);
    }

    private static Flow leasedAgain(long messages, long firstFailures) {
        return new Flow(messages, 0, messages, firstFailures, messages, 0);
    }

    private static Flow finished(long messages) {
        return new Flow(0, 0, 0, 0, 0, messages);
    }
}
