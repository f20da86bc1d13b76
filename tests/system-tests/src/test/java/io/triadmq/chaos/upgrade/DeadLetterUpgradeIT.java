package io.triadmq.chaos.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.chaos.program.LineProcess;
import io.triadmq.chaos.upgrade.MixedGroup.Ended;
import io.triadmq.chaos.upgrade.MixedGroup.Version;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Skips and the states of dead letters beside brokers and clients of release 0.4.0. */
@Tag("release")
final class DeadLetterUpgradeIT {
    private static final String[] SKIP = {
        "group", "skip", "orders", "--topic", "Orders", "--queue", "0", "--offset", "1"
    };

    /** Runs on the released client. It fails on offset 1, and prints the other offsets. */
    private static final String RELEASED_CONSUMER = """
            import io.triadmq.client.*;
            import io.triadmq.client.consume.PushConsumer;
            public class Blocked {
                public static void main(String[] args) throws Exception {
                    PushConsumer.builder("orders").nameServers(args[0]).startPosition(StartPosition.first())
                            .memberTimeout(java.time.Duration.ofSeconds(10)).subscribe("Orders", "*")
                            .startOrderly(messages -> {
                                if (messages.get(0).queueOffset() == 1) {
                                    return OrderlyListener.Result.SUSPEND;
                                }
                                System.out.println("consumed " + messages.get(0).queueOffset());
                                return OrderlyListener.Result.SUCCESS;
                            });
                    System.in.read();
                    System.exit(0);
                }
            }
            """;

    private MixedGroup group;

    @Test
    void oldDeadLettersAreOpenAfterTheUpgrade_andAReleasedClientCanBeUnblocked(@TempDir Path directory)
            throws Exception {
        try (MixedGroup started = new MixedGroup(directory, Release.V0_4_0.classPath())) {
            group = started;
            group.startAll(Version.RELEASED);
            group.awaitHealthy();
            storeDeadLetters();
            assertSays(0, " open ", "dlq", "list", "billing");
            assertSays(0, "resent 3 message(s)", "dlq", "resend", "billing", "--all");
            assertSays(1, "triad upgrade finalize", "dlq", "resend", "billing", "--open");
            assertSays(1, "cannot skip", SKIP);

            for (int node = 0; node < MixedGroup.NODES; node++) {
                group.stop(node);
                group.start(node, Version.CURRENT);
                group.awaitHealthy();
            }
            assertSays(1, "triad upgrade finalize", "dlq", "discard", "billing", "--all");
            skipInReleasedClient(directory);

            assertSays(0, "", "upgrade", "finalize");
            group.awaitLevel(FeatureLevel.KNOWN);
            assertSays(0, "consumer group billing has 3 open dead letters", "status");
            assertSays(0, "discarded 3 open", "dlq", "discard", "billing", "--before", "now");
        }
    }

    private void storeDeadLetters() throws Exception {
        try (Admin admin = group.admin();
                Producer producer = group.producer()) {
            admin.putTopic(TopicSpec.of("Orders", 1));
            for (int i = 0; i < 3; i++) {
                producer.send(new Message("Orders", new byte[] {(byte) i}));
            }
            try (PushConsumer unused = PushConsumer.builder("billing")
                    .nameServers(group.nameServer())
                    .startPosition(StartPosition.first())
                    .subscribe("Orders", "*")
                    .startConcurrent(messages -> ConcurrentListener.Result.DEAD_LETTER)) {
                group.await("dead letters", () -> admin.deadLetters().counts().getOrDefault("billing", 0L) == 3);
            }
        }
    }

    private void skipInReleasedClient(Path directory) throws Exception {
        Path source = Files.writeString(directory.resolve("Blocked.java"), RELEASED_CONSUMER);
        List<String> command = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                Release.V0_4_0.classPath(),
                source.toString(),
                group.nameServer());
        List<String> lines = new CopyOnWriteArrayList<>();
        try (LineProcess consumer = LineProcess.start(command, directory.resolve("blocked.txt"), lines::add);
                Admin admin = group.admin()) {
            group.await(
                    "the stall",
                    () -> !admin.consumerGroups().blockingMessages("orders").isEmpty());
            assertSays(0, "moved offset 1", SKIP);
            group.await("the next message", () -> lines.contains("consumed 2"));
            consumer.kill();
        }
        assertEquals(
                List.of("consumed 0", "consumed 2"),
                lines.stream().filter(line -> line.startsWith("consumed")).toList());
    }

    private void assertSays(int exitCode, String text, String... arguments) throws Exception {
        Ended ended = group.triad(Version.CURRENT, arguments);
        assertEquals(exitCode, ended.exitCode(), ended.output());
        assertTrue(ended.output().contains(text), ended.output());
    }
}
