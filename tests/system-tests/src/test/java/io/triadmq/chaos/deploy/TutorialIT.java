package io.triadmq.chaos.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of RocketMQ's quick start and Docker tutorials work, on their usual ports and paths. A container needs one more variable. */
@Tag("long")
final class TutorialIT {
    @TempDir
    static Path directory;

    private static Lan lan;

    @BeforeAll
    static void createNetwork() throws Exception {
        lan = Lan.create(directory, UnpackedRelease.unpack(directory));
    }

    @AfterAll
    static void closeNetwork() throws Exception {
        if (lan != null) {
            lan.close();
        }
    }

    @Test
    void localCluster_takesTheUsualPorts_andSpreadsAThousandMessagesOverBothGroups() throws Exception {
        try (Machine laptop = lan.add("laptop")) {
            QuickStart user = new QuickStart(laptop, "localhost:9876");
            String started = user.start("triad", "cluster", "start", "--groups=2", "--nodes=1", "--dir=/tmp/cluster")
                    .succeed();
            assertTrue(started.contains("127.0.0.1:9876") && started.contains("127.0.0.1:10911"), started);

            String sent = user.start("tools.sh", QuickStart.PRODUCER).succeed();
            assertEquals(1000, QuickStart.messageIds(sent).size());
            long onFirst =
                    sent.lines().filter(line -> line.contains("broker-a")).count();
            assertTrue(onFirst >= 475 && onFirst <= 525, onFirst + " of 1000 went to broker-a");

            Outsider.on(lan).assertGetsNothingFrom(laptop);

            Program consumer = user.start("tools.sh", QuickStart.CONSUMER);
            Program.await(
                    "1000 messages",
                    List.of(consumer),
                    () -> QuickStart.messageIds(consumer.output()).size() >= 1000);
            consumer.stop();
            assertEquals(QuickStart.messageIds(sent), QuickStart.messageIds(consumer.output()));

            // The one example that needs most of examples/lib.
            user.start("../examples/run", "spring-boot").succeed();
        }
    }

    @Test
    void toolsScript_namesAMisspeltVariable_andAnExampleThatItLacks() throws Exception {
        String tools = Machine.BIN + "tools.sh";
        String misspelt = lan.host()
                .start("env", "NAME_ADDR=localhost:9876", tools, QuickStart.PRODUCER)
                .endWith(2);
        assertTrue(misspelt.contains("set NAMESRV_ADDR (NAME_ADDR is set"), misspelt);

        String unknown =
                lan.host().start(tools, "org.apache.rocketmq.example.Other").endWith(2);
        assertTrue(unknown.contains("Other is not part of TriadMQ"), unknown);
    }

    @Test
    void dockerTutorial_usesVolumesBelowRoot_onceTheyAreWritable() throws Exception {
        try (Machine namesrvMachine = lan.add("namesrv");
                Machine brokerMachine = lan.add("broker")) {
            Program namesrv = new Container(
                            namesrvMachine, Map.of("MAX_POSSIBLE_HEAP", "100000000", "TRIAD_ALLOW_ANONYMOUS", "true"))
                    .run(List.of("sh", "mqnamesrv"));
            Container container = new Container(
                    brokerMachine,
                    Map.of(
                            "NAMESRV_ADDR",
                            "namesrv:9876",
                            "MAX_POSSIBLE_HEAP",
                            "200000000",
                            "TRIAD_ALLOW_ANONYMOUS",
                            "true"));
            List<String> command = List.of("sh", "mqbroker", "-c", "../conf/broker.conf");

            brokerMachine.shell("mkdir /root/store /root/logs");
            String refusal = container.run(command).endWith(2);
            assertTrue(refusal.contains("cannot write to /root/logs") && refusal.contains("3000:3000"), refusal);

            brokerMachine.shell("chown 3000:3000 /root/store /root/logs");
            Program broker = container.run(command);
            namesrv.awaitOutput("boot success");
            broker.awaitOutput("leads in term");
            QuickStart user = new QuickStart(brokerMachine, "namesrv:9876");
            user.assertReceives(user.send(10));
            broker.stop();

            assertTrue(Files.isDirectory(brokerMachine.file("/root/store/commitlog")));
            assertFalse(Files.exists(brokerMachine.file("/home/rocketmq/store/commitlog")));
            assertTrue(Files.size(brokerMachine.file("/root/logs/rocketmqlogs/broker-a/broker.log")) > 0);
            assertTrue(Files.size(namesrvMachine.file("/home/rocketmq/logs/rocketmqlogs/namesrv.log")) > 0);
            assertTrue(broker.output().contains(" INFO "), "the log also goes to standard output: " + broker);
        }
    }

    @Test
    void environmentVariables_becomeSettings_withTheirTextUnchanged() throws Exception {
        Map<String, String> variables = Map.of(
                "TRIAD_CONF_zone", "rack \"3\" \\ $(id)",
                "TRIAD_CONF_FLUSH_DISK_TYPE", "SYNC_FLUSH",
                "TRIAD_CONF_retention__protectUnread", "false");
        try (Machine machine = lan.add("settings")) {
            List<String> printed = new Container(machine, variables)
                    .run(List.of("broker", "-p"))
                    .succeed()
                    .lines()
                    .toList();

            List<String> expected = List.of(
                    "zone=" + variables.get("TRIAD_CONF_zone"),
                    "flushDiskType=SYNC_FLUSH",
                    "retention.protectUnread=false",
                    "storePathRootDir=/home/rocketmq/store");
            assertTrue(printed.containsAll(expected), printed::toString);
        }
    }
}
