package io.triadmq.ops.cli.perf;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.admin.QueueProgress;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.ops.cli.OneBrokerFixture;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.perf.PerfResources;
import io.triadmq.ops.perf.PerfSpec;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.protocol.transaction.TransactionFilter;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** {@code triad perf} against a real broker. */
@Tag("system")
final class PerfCommandIT extends OneBrokerFixture {
    @Test
    void latency_deliversEveryMessage_andLeavesNothingBehind() throws IOException {
        everyTest_countsEveryMessage("latency", "ordered");
    }

    @ParameterizedTest
    @CsvSource({"send,plain", "send,transactional", "consume,plain", "consume,ordered", "latency,transactional"})
    void everyTest_countsEveryMessage(String test, String type) throws IOException {
        JsonNode result = perf(ExitCode.OK, test + " --type " + type + " --messages 50 --warm-up 0");

        assertEquals(List.of(50, 0, 0), outcomes(result));
        assertEquals(50, result.path("measuredMessages").asInt());
        assertEquals(test.equals("send") ? 0 : 50, result.path("received").asInt());
        assertEquals(!test.equals("consume"), result.path("p99Millis").asDouble() > 0);
        assertFalse(admin.topicSettings(admin.groups().get(0).brokerName())
                .keySet()
                .toString()
                .contains("triad-perf-"));
        done("group", "list");
        assertFalse(cluster.out().contains("triad-perf-"), cluster.out());
    }

    @Test
    void usersTopic_keepsItsMessagesAndItsConsumersOffsets() throws IOException {
        done("topic", "create", "Used", "--queues", "1");
        done("group", "create", "billing");
        for (int i = 0; i < 3; i++) {
            producer.send(message("Used", "x"));
        }
        admin.setOffsets("billing", Map.of(producer.queues("Used").get(0), 1L));
        List<QueueProgress> before = admin.progress("billing", "Used");

        assertEquals(
                3,
                perf(ExitCode.OK, "consume --topic Used --type ordered")
                        .path("received")
                        .asInt());
        assertEquals(before, admin.progress("billing", "Used"));
        assertEquals(
                5,
                perf(ExitCode.OK, "latency --topic Used --messages 5")
                        .path("received")
                        .asInt());
        assertEquals(8, browse("Used").size());
        assertEquals(Set.of("billing"), admin.consumersOf("Used"));
    }

    @Test
    @Tag("long")
    void refusedSends_areCounted_andFailTheRun() throws IOException {
        done("topic", "create", "ReadOnly", "--permission", "4");
        JsonNode result = perf(ExitCode.FAILED, "send --topic ReadOnly --messages 1");

        assertEquals(List.of(0, 1, 0), outcomes(result));
        assertTrue(result.path("p99Millis").isNull());
    }

    @Test
    void cleanUp_rollsBackOnlyTheRunsHalfMessages() {
        PerfResources resources = new PerfResources(
                admin,
                new PerfSpec(
                        PerfSpec.Test.SEND,
                        PerfSpec.Type.TRANSACTIONAL,
                        "Orders",
                        1,
                        8,
                        1,
                        0,
                        1,
                        1,
                        Duration.ZERO,
                        TIMEOUT));
        resources.create();
        for (String group : List.of(resources.name(), "payments")) {
            try (TransactionProducer sender = TransactionProducer.builder(group)
                    .nameServers(cluster.nameServers())
                    .sendTimeout(TIMEOUT)
                    .check((message, id) -> Resolution.UNKNOWN)
                    .build()) {
                sender.send(message("Orders", "x"), (message, id) -> Resolution.UNKNOWN);
            }
        }

        assertEquals(List.of(), resources.delete());
        assertEquals(
                List.of("payments"),
                admin.transactions().list(TransactionFilter.ALL, 10).messages().stream()
                        .map(message -> message.producerGroup())
                        .toList());
    }

    @Test
    void wrongArguments_areNamed() {
        Map.of("latency --size 7", "--size takes 8", "--messages 0", "--messages takes 1", "--keys 2", "--type ordered")
                .forEach((arguments, expected) -> {
                    assertEquals(ExitCode.USAGE, cluster.run(("perf " + arguments).split(" ", -1)));
                    assertTrue(cluster.err().contains(expected), cluster.err());
                });
        assertEquals(ExitCode.FAILED, cluster.run("perf", "--topic", "Missing"));
        assertTrue(cluster.err().contains("there is no topic Missing"), cluster.err());
    }

    private JsonNode perf(int exitCode, String arguments) throws IOException {
        assertEquals(exitCode, cluster.run(("perf " + arguments + " -o json").split(" ", -1)), cluster.err());
        return JsonMappers.plain().readTree(cluster.out());
    }

    private static List<Integer> outcomes(JsonNode result) {
        return Stream.of("acknowledged", "refused", "unknown")
                .map(name -> result.required(name).asInt())
                .toList();
    }
}
