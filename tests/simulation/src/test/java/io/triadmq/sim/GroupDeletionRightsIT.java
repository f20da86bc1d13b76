package io.triadmq.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.triadmq.client.Credentials;
import io.triadmq.client.Message;
import io.triadmq.client.produce.Producer;
import io.triadmq.sim.kernel.SimProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The guards of {@code triad group delete} and {@code prune} hold for a user who may delete consumer groups, but not read them. */
final class GroupDeletionRightsIT extends AdviceFixture {
    private static final Credentials JANITOR = new Credentials("janitor", "janitor-secret");

    @AfterEach
    void signOut() {
        System.clearProperty("triad.accessKey");
        System.clearProperty("triad.secretKey");
    }

    @Test
    void prune_keepsAHiddenLane_andDeletesAHiddenOrdinaryConsumerGroup() {
        runWithUsers(() -> {
            succeed("triad acl create janitor Cluster:* Update");
            succeed("triad group create billing");
            succeed("triad group create billing-test --lane-of billing --lane test");
            runOnce("billing", "Orders");
            runOnce("audit", "Orders");
            try (Producer producer =
                    Producer.builder("shop").nameServers(cluster.addresses()).build()) {
                producer.send(new Message("Orders", new byte[1]).withLane("test"));
            }
            sim.sleep(Duration.ofSeconds(30));
            shutDownFor(Duration.ofHours(80));

            signIn(JANITOR);
            String report = succeed("triad group prune");

            assertContains(lineOf(report, "billing-test "), "drop topic");
            assertContains(lineOf(report, "audit "), "delete group");
            signIn(Cluster.ROOT);
            assertContains(succeed("triad group list"), "billing-test");
        });
    }

    @Test
    void delete_isRefusedWhileAMemberRuns_andNeedsNoOtherRight() {
        runWithUsers(() -> {
            Runnable stop = consume("billing", "Orders", "*", new ArrayList<>());
            sim.sleep(Duration.ofSeconds(7));

            signIn(JANITOR);
            assertPrints("triad group delete billing", 1, "billing has 1 member(s)");
            stop.run();
            assertEquals("deleted consumer group billing", succeed("triad group delete billing"));

            signIn(Cluster.ROOT);
            assertFalse(succeed("triad group list").contains("billing"), this::output);
        });
    }

    private void runWithUsers(SimProcess.Action script) {
        simulate(new History.Setup(List.of(1), 1, /* authentication= */ true), () -> {
            signIn(Cluster.ROOT);
            cluster.moreSettings.put("authorizationEnabled", "true");
            cluster.start();
            sim.sleep(Duration.ofSeconds(5));
            succeed("triad topic create Orders --queues 1");
            succeed("triad user create janitor --password " + JANITOR.secretKey());
            succeed("triad acl create janitor Group:* Delete");
            script.run();
        });
    }

    private static void signIn(Credentials user) {
        System.setProperty("triad.accessKey", user.accessKey());
        System.setProperty("triad.secretKey", user.secretKey());
    }

    private static String lineOf(String report, String start) {
        return report.lines()
                .filter(line -> line.startsWith(start))
                .findFirst()
                .orElseThrow(() -> new AssertionError(report));
    }
}
