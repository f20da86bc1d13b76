package io.triadmq.ops.cli.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.SendException;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cli.OneBroker;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.testing.Waiter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** {@code triad quota} and TriadMQ's client against a real broker. */
@Tag("system")
final class QuotaCommandIT {
    private static OneBroker cluster;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new OneBroker(directory);
        cluster.runUntilDone("quota", "set", "topic", "Paced", "--send-messages", "40", "--consume-messages", "40");
        cluster.runUntilDone("topic", "create", "Paced");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void quota_isSet_changed_listedAndDeleted() throws Exception {
        assertEquals(0, cluster.run("quota", "set", "user", "*", "--send-bytes", "10M", "--send-messages", "5"));
        assertEquals(0, cluster.run("quota", "set", "user", "*", "--send-messages", "unlimited"));

        assertEquals(0, cluster.run("quota", "list"));
        assertTrue(
                Pattern.compile("broker-a +user +\\* +unlimited +10485760 +- +-")
                        .matcher(cluster.out())
                        .find(),
                cluster.out());
        assertEquals(0, cluster.run("quota", "list", "-o", "json"));
        JsonNode rows = JsonMappers.plain().readTree(cluster.out());
        assertEquals(List.of("Paced", "*"), rows.findValuesAsString("name"));

        assertEquals(0, cluster.run("quota", "delete", "user", "*"));
        assertEquals(1, cluster.run("quota", "delete", "user", "*"));
        assertTrue(cluster.err().contains("user * has no quota"), cluster.err());
    }

    @Test
    void badLimits_areUsageErrors() {
        assertEquals(2, cluster.run("quota", "set", "topic", "T"));
        assertEquals(2, cluster.run("quota", "set", "group", "T", "--send-bytes", "1"));
        for (String bad : List.of("0", "1.5M", "10X", "99999999999999999999", "9999999G")) {
            assertEquals(2, cluster.run("quota", "set", "topic", "T", "--send-bytes", bad), bad);
            assertTrue(cluster.err().contains("'" + bad + "' is not"), cluster.err());
        }
    }

    @Test
    void throttledClients_deliverEveryMessageOnce_inOrder() throws Exception {
        List<String> expected =
                IntStream.range(0, 90).mapToObj(i -> "%0100d".formatted(i)).toList();
        try (Producer producer = Producer.builder("pacers")
                .nameServers(cluster.nameServers())
                .sendTimeout(Duration.ofSeconds(60))
                .maxRequestBytes(4096)
                .build()) {
            MessageQueue queue = new MessageQueue("Paced", "broker-a", 0);
            expected.stream()
                    .map(body -> producer.sendAsync(new Message("Paced", body.getBytes(StandardCharsets.UTF_8)), queue))
                    .toList()
                    .forEach(CompletableFuture::join);
        }

        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        PushConsumer consumer = PushConsumer.builder("paced-readers")
                .nameServers(cluster.nameServers())
                .subscribe("Paced", "*")
                .startPosition(StartPosition.first())
                .threads(1)
                .startConcurrent(messages -> {
                    messages.forEach(message -> received.add(new String(message.body(), StandardCharsets.UTF_8)));
                    return ConcurrentListener.Result.SUCCESS;
                });
        try {
            for (String body : expected) {
                assertEquals(body, received.poll(60, TimeUnit.SECONDS));
            }
        } finally {
            consumer.close();
        }
    }

    @Test
    void sendThatStaysOverQuota_isRefusedWithTheFlowControlCode() throws Exception {
        cluster.runUntilDone("topic", "create", "Blocked");
        assertEquals(0, cluster.run("quota", "set", "topic", "Blocked", "--send-bytes", "1"));
        try (Producer producer =
                Producer.builder("blocked").nameServers(cluster.nameServers()).build()) {
            producer.send(new Message("Blocked", new byte[1000]), Duration.ofSeconds(60));

            // The last attempt has 375 ms for its response. After a longer stall, the outcome is unknown.
            SendRefusedException refusal = (SendRefusedException) Waiter.within(Duration.ofSeconds(60))
                    .await()
                    .until(
                            () -> assertThrows(
                                    SendException.class,
                                    () -> producer.send(new Message("Blocked", new byte[1]), Duration.ofMillis(1500))),
                            SendRefusedException.class::isInstance);

            assertEquals(ResponseCode.FLOW_CONTROL, refusal.code());
        } finally {
            cluster.run("quota", "delete", "topic", "Blocked");
        }
    }

    @Test
    void quotaOfAnUnknownName_isSetWithAWarning() {
        for (String kind : List.of("topic", "user")) {
            assertEquals(0, cluster.run("quota", "set", kind, "Pcaed", "--send-messages", "5"));
            String warning = cluster.err();
            assertEquals(0, cluster.run("quota", "delete", kind, "Pcaed"));
            assertTrue(warning.contains("there is no " + kind + " Pcaed"), warning);
        }
        assertEquals(0, cluster.run("quota", "set", "topic", "Paced", "--send-messages", "40"));
        assertEquals("", cluster.err());
    }
}
