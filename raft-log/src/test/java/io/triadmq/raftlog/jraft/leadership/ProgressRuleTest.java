package io.triadmq.raftlog.jraft.leadership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.raftlog.LogHealth;
import io.triadmq.raftlog.LogHealth.Stage;
import io.triadmq.raftlog.jraft.leadership.ProgressRule.Sample;
import io.triadmq.raftlog.jraft.node.Fitness;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

final class ProgressRuleTest {
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private ProgressRule rule = new ProgressRule(Duration.ofSeconds(1));

    private static Sample leader(long last, long written, long committed, long applied) {
        return new Sample(1, true, applied < last, false, false, last, written, committed, applied);
    }

    private static Sample follower(long committed, long applied) {
        return new Sample(0, true, false, false, false, committed, committed, committed, applied);
    }

    /** @param sample by the number of the step, of which a second has 5 */
    private void pass(int seconds, IntFunction<Sample> sample) {
        for (int step = 0; step < 5 * seconds; step++) {
            rule.sample(sample.apply(step), STEP_NANOS);
        }
    }

    @Test
    void hungApply_makesALeaderLagFirst_andThenResign() {
        pass(2, step -> leader(9, 9, 9, 8));
        assertEquals(Fitness.LAGGING, rule.fitness());
        assertNull(rule.reasonToResign());

        pass(2, step -> leader(9, 9, 9, 8));
        assertEquals(Stage.APPLY, rule.reasonToResign());
        assertEquals(Fitness.STALLED, rule.fitness());

        pass(1, step -> leader(9, 9, 9, 9));
        assertEquals(LogHealth.OK, rule.health());
        assertFalse(rule.isSteady());
        pass(8, step -> leader(9, 9, 9, 9));
        assertTrue(rule.isSteady());
    }

    @Test
    void hungLogDisk_isReported_andEndsLeadershipOnlyIfAMajorityWasFaster() {
        pass(5, step -> leader(9, 8, 8, 8));
        assertNull(rule.reasonToResign());

        pass(4, step -> leader(9, 8, 9, 8));
        assertEquals(Stage.APPLY, rule.reasonToResign());
        assertEquals(Stage.WRITE, rule.health().stalled());
    }

    @Test
    void logDiskThatHangsAloneOnTheLeader_endsLeadershipWithinRocketMqsSendTimeout() {
        pass(1, step -> leader(9, 8, 9, 8));
        assertNull(rule.reasonToResign());

        pass(1, step -> leader(9, 8, 9, 8));
        assertEquals(Stage.APPLY, rule.reasonToResign());
    }

    @Test
    void commitsThatOnlyTrickle_becomeOverdue() {
        pass(4, step -> leader(100, 100, step, step));
        assertNull(rule.reasonToResign());

        pass(1, step -> leader(100, 100, 20 + step, 20 + step));
        assertEquals(Stage.COMMIT, rule.reasonToResign());
        assertEquals(Stage.COMMIT, rule.health().stalled());
    }

    @Test
    void entryThatDelaysNoOther_getsMoreTimeToCommit() {
        pass(7, step -> leader(9, 9, 8, 8));
        assertNull(rule.reasonToResign());

        pass(1, step -> leader(9, 9, 8, 8));
        assertEquals(Stage.COMMIT, rule.reasonToResign());
    }

    @Test
    void entryThatDelaysQueuedProposals_getsNoMoreTime() {
        pass(5, step -> new Sample(1, true, true, true, false, 9, 9, 8, 8));

        assertEquals(Stage.COMMIT, rule.reasonToResign());
    }

    @Test
    void proposalsThatNeverReachTheLog_stallALeader_andKeepAFollowerUnfit() {
        pass(4, step -> new Sample(1, true, true, false, false, 9, 9, 9, 9));
        assertEquals(Stage.APPEND, rule.reasonToResign());

        pass(4, step -> new Sample(0, true, true, false, false, 9 + step, 9 + step, 9 + step, 9 + step));
        assertEquals(Fitness.STALLED, rule.fitness());
    }

    @Test
    void lockThatStaysTaken_isAStalledWrite() {
        pass(4, step -> new Sample(0, false, false, false, true, 9, 9, 9, 9));

        assertEquals(Stage.WRITE, rule.health().stalled());
    }

    @Test
    void overloadWithEveryStageAlwaysBusy_isNoStall() {
        pass(300, step -> {
            assertNull(rule.reasonToResign());
            assertEquals(LogHealth.OK, rule.health());
            return new Sample(1, true, true, false, true, step + 30, step + 20, step + 10, step);
        });
    }

    @Test
    void pauseOfTheProcess_isNoStall() {
        pass(1, step -> leader(9, 8, 8, 7));
        rule.sample(leader(9, 8, 8, 7), TimeUnit.MINUTES.toNanos(1));

        assertEquals(LogHealth.OK, rule.health());
    }

    @Test
    void truncatedEntries_areNotWaitedFor() {
        pass(1, step -> leader(20, 9, 9, 9));
        pass(10, step -> follower(9, 9));

        assertEquals(LogHealth.OK, rule.health());
    }

    @Test
    void followerWithABacklog_isHealthyWhileItMoves_butNoSuccessor() {
        pass(10, step -> follower(1000, step));
        assertEquals(LogHealth.OK, rule.health());
        assertTrue(rule.fitness().isSlow());

        pass(4, step -> follower(1000, 50));
        assertEquals(Stage.APPLY, rule.health().stalled());
    }

    @Test
    void resignedNode_holdsBackLongerEachTime() {
        for (int minutes : new int[] {1, 2, 4, 8, 16, 32, 32}) {
            rule.resigned();
            pass(60 * minutes - 1, step -> follower(9, 9));
            assertTrue(rule.defersElection());
            pass(2, step -> follower(9, 9));
            assertEquals(Fitness.FIT, rule.fitness());
        }
    }

    @Test
    void resignedNode_standsWhenNoOtherNodeWins() {
        rule.resigned();
        pass(2, step -> new Sample(0, false, false, false, false, 9, 9, 9, 9));

        assertFalse(rule.defersElection());
    }

    @Test
    void longerElectionTimeout_raisesTheLimits() {
        rule = new ProgressRule(Duration.ofSeconds(4));
        pass(11, step -> leader(9, 9, 9, 8));
        assertNull(rule.reasonToResign());

        pass(2, step -> leader(9, 9, 9, 8));
        assertEquals(Stage.APPLY, rule.reasonToResign());
    }
}
