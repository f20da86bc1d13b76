package io.triadmq.broker;

import static io.triadmq.broker.GrpcConsumer.bodies;
import static io.triadmq.broker.fixture.Waits.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.protocol.deadletter.SkipResult;
import io.triadmq.protocol.explain.GroupState;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.testing.TestPorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Skips and failure counts for gRPC consumers. A body's first letter is its message group. */
@Tag("system")
final class GrpcSkipIT {
    private static final long AN_HOUR = 3_600_000;

    private static TestCluster cluster;
    private static Admin admin;
    private static int metricsPort;

    /** Of the topic and of the consumer group. */
    private String name;

    private GrpcConsumer consumer;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        metricsPort = TestPorts.ownPort();
        cluster = GrpcGroups.cluster(
                root,
                1,
                Map.of(
                        "metricsExporterType",
                        "PROM",
                        "metricsPromExporterHost",
                        TestPorts.OWN_HOST,
                        "metricsPromExporterPort",
                        Integer.toString(metricsPort)));
        admin = new Admin(cluster.nameServers(), Waits.TIMEOUT);
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    @BeforeEach
    void createTopic(TestInfo test) throws Exception {
        name = test.getTestMethod().orElseThrow().getName();
        RootClient.createTopic(cluster, name, 1);
        admin.consumerGroups().put(new GroupSpec(name, true, true, 16, true));
        consumer = new GrpcConsumer(GrpcClient.of(cluster.group(0), 0), name, name);
    }

    private void send(String... bodies) throws Exception {
        for (String body : bodies) {
            RootClient.execute(
                    cluster.group(0),
                    WireClient.send(
                            name, 0, body, WireClient.property(PropertyName.SHARDING_KEY, body.substring(0, 1))));
        }
    }

    private List<Message> next(int most) throws Exception {
        return consumer.await(
                1, consumer.simple().setBatchSize(most).setInvisibleDuration(GrpcConsumer.millis(AN_HOUR)));
    }

    private SkipResult skip(long offset) {
        return admin.consumerGroups()
                .skip(name, new MessageQueue(name, cluster.group(0).name(), 0), offset);
    }

    private List<GroupState> statesOf(String key) {
        return admin.stories().ofKey(key, name, null).messages().stream()
                .map(story -> story.in(name).orElseThrow().state())
                .toList();
    }

    private void assertRefused(long offset, String why) {
        String message =
                assertThrows(RequestFailedException.class, () -> skip(offset)).getMessage();
        assertTrue(message.contains(why), message);
    }

    private void awaitMetric(String metric, int value) throws Exception {
        URI page = URI.create("http://" + TestPorts.OWN_HOST + ":" + metricsPort + "/metrics");
        until(metric + " " + value, () -> {
            try (InputStream text = page.toURL().openStream()) {
                return new String(text.readAllBytes(), StandardCharsets.UTF_8)
                        .lines()
                        .anyMatch(line -> line.matches(metric + "\\{.*\"" + name + "\".*} " + value + "(\\.0)?"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private void awaitAdvice(String advice) throws Exception {
        until(advice, () -> cluster.group(0).broker(0).status().conditions().stream()
                .anyMatch(condition -> condition.subject().startsWith(name)
                        && condition.advice().contains(advice)));
    }

    @Test
    void failedFifoMessage_isSkippedOnce_andItsFailuresAreCounted() throws Exception {
        send("a0", "a1", "a2");
        assertEquals(Code.OK, consumer.retryAfter(next(1).get(0), 0));
        assertEquals(Code.OK, consumer.retryAfter(next(1).get(0), AN_HOUR));
        awaitMetric("triad_consumer_sent_back_total", 1);
        assertEquals(List.of(GroupState.FAILING, GroupState.BLOCKED, GroupState.BLOCKED), statesOf("a"));

        assertEquals(SkipResult.SKIPPED, skip(0));

        List<Message> following = next(1);
        assertEquals(List.of("a1"), bodies(following));
        assertEquals(SkipResult.ALREADY_FINISHED, skip(0));
        awaitMetric("triad_dead_letters_open", 1);

        assertEquals(Code.OK, consumer.moveToDeadLetters(GrpcConsumer.handleOf(following.get(0))));
        awaitMetric("triad_consumer_sent_back_total", 2);
        awaitMetric("triad_dead_letters_total", 2);
        assertEquals(
                List.of(GroupState.SKIPPED, GroupState.DEAD_LETTER),
                statesOf("a").subList(0, 2));
    }

    @Test
    void skipInABatch_leavesTheLaterMessagesWithTheirConsumer() throws Exception {
        send("a0", "a1", "a2");
        next(3).forEach(message -> assertEquals(Code.OK, consumer.retryAfter(message, 0)));
        List<Message> batch = next(3);
        assertRefused(1, "only waits for the message at offset 0");

        assertEquals(new SkipResult(true, 2), skip(0));

        assertRefused(1, "restart the consumer");
        batch.subList(1, 3).forEach(message -> assertEquals(Code.OK, consumer.ack(message)));
        send("a3");
        assertEquals(List.of("a3"), bodies(next(3)));
    }

    @Test
    @Tag("release")
    void firstDelivery_canBeSkippedOnceItIsReportedAsAStall() throws Exception {
        send("a0", "a1");
        next(1);

        awaitAdvice("triad group skip " + name + " --topic " + name + " --queue 0 --offset 0 --broker "
                + cluster.group(0).name());

        assertEquals(SkipResult.SKIPPED, skip(0));
        assertEquals(List.of("a1"), bodies(next(1)));
    }
}
