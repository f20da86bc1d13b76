package io.triadmq.ops.cli.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cli.TriadCli;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sets the teams of topics and consumer groups, and reads their verdicts from {@code triad status}. */
final class TeamsIT {
    private static final String BROKER = "broker-a";

    private static TestCluster cluster;
    private static TriadCli triad;
    private static Admin admin;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new TestCluster(directory);
        cluster.add(BROKER, 1).awaitFounding();
        triad = new TriadCli(cluster);
        admin = new Admin(cluster.nameServers(), Duration.ofSeconds(60));
        triad.await("topic create Quiet --team idle", ExitCode.OK, "Quiet");
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    @Test
    void status_judgesEachScopeAndTeamApart() {
        triad.ok("topic create Orders --queues 1 --team shop");
        triad.ok("group create billing --team pay --paused");
        admin.setOffsets("billing", Map.of(new MessageQueue("Orders", BROKER, 0), 0L));
        try (Producer producer = Producer.builder("shop")
                .nameServers(cluster.nameServers())
                .sendTimeout(Duration.ofSeconds(60))
                .build()) {
            producer.send(new Message("Orders", new byte[1]));
        }
        triad.await("status", ExitCode.OK, "Applications: BLOCKED: 1 warning, 1 blocked consumer group");
        assertFalse(triad.said().contains("Healthy"), triad.said());

        triad.ok("topic create Orders --permission 2");
        triad.await("status --team shop", ExitCode.FAILED, "NOT HEALTHY: 1 error (only team shop)");
        triad.await("status", ExitCode.FAILED, "Cluster:      healthy");
        triad.await("status --scope application -o json", ExitCode.FAILED, "Owner:   team shop");
        triad.await("status --scope cluster", ExitCode.OK, "Healthy (only scope cluster)");
        triad.await("status --team idle", ExitCode.OK, "Healthy (only team idle)");
        assertFalse(triad.said().contains("billing"), triad.said());

        triad.ok("topic create %DLQ%billing --queues 1 --attributes=+queue.type=BatchCQ");
        triad.await("status --team pay", ExitCode.OK, "topic %DLQ%billing");

        triad.ok("topic create Orders --team=");
        triad.await("status --without-team", ExitCode.FAILED, "unreadable-queues");
    }

    @Test
    void wrongSelection_isNeverHealthy() {
        triad.await("status --team idel", ExitCode.USAGE, "idle");
        for (String options :
                List.of("--team=", "--scope app", "--scope cluster --team idle", "--team idle --without-team")) {
            assertEquals(ExitCode.USAGE, triad.run("status " + options), triad.said());
        }
    }

    @Test
    void clusterWithoutALeader_isUnknownToATeam(@TempDir Path directory) throws Exception {
        try (TestCluster empty = new TestCluster(directory)) {
            TriadCli cli = new TriadCli(empty);

            cli.await("status --team pay", ExitCode.FAILED, "Applications: UNKNOWN");
            cli.await("status --scope application", ExitCode.FAILED, "ERROR no-broker-group");
        }
    }

    @Test
    void team_survivesOtherUpdatesAndTheTrash() {
        admin.putTopic(TopicSpec.of("Mails", 1).withTeam("mail"));
        admin.consumerGroups().put(GroupSpec.of("mailer").withTeam("mail"));

        triad.ok("topic create Mails --queues 2");
        admin.consumerGroups().put(SubscriptionGroupConfig.defaults("mailer"), List.of(BROKER)); // as mqadmin does
        admin.deleteTopic("Mails");
        admin.consumerGroups().delete("mailer", true);
        triad.ok("topic undelete Mails");
        triad.ok("group undelete mailer");

        assertTeam("mail", "Mails", "mailer");
        assertEquals("mail", admin.teams().ofTopic("%RETRY%mailer"));
        triad.await("topic create %DLQ%mailer --team other", ExitCode.FAILED, "team of consumer group mailer");

        admin.putTopic(TopicSpec.of("Mails", 2).withTeam(""));
        admin.consumerGroups().put(GroupSpec.of("mailer").withTeam(""));
        assertTeam("", "Mails", "mailer");
    }

    @Test
    void import_removesATeam_andRestoresTheExportedOne(@TempDir Path directory) throws Exception {
        triad.ok("topic create Pages --team search");
        triad.ok("group create indexer --team search");
        Path exported = directory.resolve("exported.yaml");
        triad.ok("config export -o yaml --file " + exported);

        for (String removal : List.of("team", "-team")) {
            Path file = Files.writeString(directory.resolve("removal.yaml"), """
                    - {topicName: Pages, attributes: {"KEY": ""}}
                    - {groupName: indexer, attributes: {"KEY": ""}}
                    """.replace("KEY", removal));
            triad.ok("config import " + file);
            assertTeam("", "Pages", "indexer");

            triad.ok("config import " + exported);
            assertTeam("search", "Pages", "indexer");
        }
    }

    private static void assertTeam(String team, String topic, String group) {
        assertEquals(team, admin.teams().ofTopic(topic));
        assertEquals(team, admin.teams().ofConsumerGroup(group));
    }
}
