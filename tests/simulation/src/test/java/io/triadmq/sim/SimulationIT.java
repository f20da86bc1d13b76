package io.triadmq.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs fixed seeds. The output has a shrunk history for each seed that fails, and {@code .ci/sim SEED} replays it. */
final class SimulationIT {
    @Test
    void firstSeeds_breakNoPromise() {
        assertEquals(List.of(), Simulate.failingSeeds(1, 3, Duration.ofDays(1), new Coverage(), System.out));
    }

    @Test
    @Tag("long")
    void twoThousandSeeds_breakNoPromise() {
        Coverage coverage = new Coverage();
        assertEquals(List.of(), Simulate.failingSeeds(1, 2000, Duration.ofDays(1), coverage, System.out));
        assertTrue(coverage.report(System.out), "every guarantee and every kind of fault is reached");
    }

    @Test
    void sendToAMissingTopic_whileAllWritesAreOff_isRefused() {
        assertBreaksNoPromise("""
                seed 132
                broker groups of [1, 1, 1] nodes, 2 NameServer(s)
                triad topic create Orders --queues 2 -g broker-a
                start consumer group shared-Orders-from-last
                start a delayed producer of Orders
                start consumer group broadcasting-Orders-from-last
                start a keyed producer of Orders
                triad broker writes broker-a off
                triad broker writes broker-c off
                crash broker-b
                crash broker-a
                triad topic create Events --queues 2
                triad topic delete Events
                triad topic delete Orders
                triad topic create Events --queues 2 -g broker-b
                triad topic create Orders --queues 2 --ordered
                start a transactional producer of Events
                triad topic delete Orders
                """);
    }

    private static void assertBreaksNoPromise(String history) {
        Run run = Run.replay(History.parse(history));
        assertEquals(
                List.of(), run.findings().keySet().stream().map(run::describe).toList());
    }

    @Test
    void undeletedTopicAndConsumerGroup_getTheirMessages() {
        assertBreaksNoPromise("""
                seed 1
                broker groups of [1, 1] nodes, 1 NameServer(s)
                triad topic create Orders --queues 2
                start consumer group orderly-Orders-from-last
                start a keyed producer of Orders
                wait 2 s
                close the members of orderly-Orders-from-last, and delete it
                triad group undelete orderly-Orders-from-last
                triad topic delete Orders
                triad topic undelete Orders
                """);
    }

    @Test
    void brokerGroupThatStaysOff_isStartedAsTheStatusSays_andTheRunCountsAsExcused() {
        Function<Cluster, StepMenu.Source> planted = cluster -> menu -> menu.offer(
                StepMenu.Family.REMOVALS,
                text -> {
                    cluster.groups.get(1).stop();
                    cluster.groups.get(1).removed = true;
                },
                "stop broker-b, and leave it off");
        Run run = Run.replay(History.parse("""
                seed 1
                broker groups of [1, 1] nodes, 1 NameServer(s)
                triad topic create Orders --queues 2
                start a keyed producer of Orders
                wait 4 s
                stop broker-b, and leave it off
                """), planted);

        assertEquals(List.of(), run.violations, run.status);
        assertTrue(run.status.contains("broker-b"), run.status);
        assertTrue(run.excused);
    }

    /** Shows that the oracle sees a violation, also of an undeleted message, and that its report replays. */
    @Test
    void reportOfAViolation_replaysIt() {
        Function<Cluster, StepMenu.Source> planted = cluster -> menu -> menu.offer(
                StepMenu.Family.DELETIONS,
                text -> cluster.triad("triad topic delete Orders"),
                "delete Orders, and do not tell the oracle");
        Run run = Run.replay(History.parse("""
                seed 1
                broker groups of [1] nodes, 1 NameServer(s)
                triad topic create Orders --queues 2
                start a keyed producer of Orders
                triad topic delete Orders
                triad topic undelete Orders
                delete Orders, and do not tell the oracle
                """), planted);
        String cause = Violation.Kind.LOST.name();
        assertEquals(Set.of(cause), run.findings().keySet());
        String report = run.describe(cause);
        assertTrue(report.contains("LOST: audit-Orders did not get message 0"), report);
        assertEquals(report, Run.replay(History.parse(report), planted).describe(cause));
    }
}
