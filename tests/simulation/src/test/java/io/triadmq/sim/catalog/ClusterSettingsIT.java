package io.triadmq.sim.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.protocol.body.TopicRouteData;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a cluster of two broker groups remembers when all its NameServers restart. */
@Tag("system")
final class ClusterSettingsIT extends CatalogFixture {

    @Override
    void setUp() throws Exception {
        addAll("a", "b");
        succeed("triad topic create Orders --queues 2 --ordered");
        succeed("triad topic create Audit");
        until(
                "both leaders' reports",
                () -> admin.brokerGroups().expected().equals(Map.of("a", "Audit, Orders", "b", "Audit, Orders")));
    }

    private static TopicRouteData route(Admin one, String topic) {
        return one.route(topic).orElseThrow();
    }

    private static Map<String, Integer> permissions(Admin one, String topic) {
        Map<String, Integer> found = new HashMap<>();
        route(one, topic).queueDatas().forEach(queues -> found.put(queues.brokerName(), queues.perm()));
        return found;
    }

    @Test
    void bansAndOrderEntries_areInTheFirstRoutesAfterARestart_andDeletionsDoNotComeBack() {
        run(() -> {
            succeed("triad broker writes b off");
            succeed("triad topic writes Audit off");
            cluster.restartNameServers();
            awaitRegistered("a", "b");
            for (String address : cluster.nameServerAddresses()) {
                try (Admin one = new Admin(address, TIMEOUT)) {
                    assertEquals("a:2;b:2", route(one, "Orders").orderTopicConf());
                    assertEquals(Map.of("a", 6, "b", 4), permissions(one, "Orders"));
                    assertEquals(Map.of("a", 4, "b", 4), permissions(one, "Audit"));
                }
            }

            succeed("triad catalog own b");
            group("a").crash(); // it keeps the old versions
            succeed("triad broker writes b on");
            succeed("triad topic writes Audit on");
            succeed("triad kv delete ORDER_TOPIC_CONFIG Orders");
            awaitOutput("triad status", ExitCode.FAILED, "broker group a is gone");
            group("b").crash();
            cluster.restartNameServers();
            group("a").start(); // and is the first to tell them
            awaitRegistered("a");
            group("b").start();
            awaitRegistered("b");
            for (String address : cluster.nameServerAddresses()) {
                try (Admin one = new Admin(address, TIMEOUT)) {
                    // A node that was killed registers before it has replayed its log, so its first rules can be old
                    // too.
                    until("the owner's rules", () -> route(one, "Orders").orderTopicConf() == null);
                    until("both broker groups", () -> permissions(one, "Audit").size() == 2);
                    assertEquals(Map.of("a", 6, "b", 6), permissions(one, "Orders"));
                    assertEquals(Map.of("a", 6, "b", 6), permissions(one, "Audit"));
                }
            }
        });
    }

    @Test
    void changeAtOneNameServer_reachesTheOther() {
        run(() -> {
            try (Admin first = new Admin(cluster.nameServerAddresses().get(0), TIMEOUT);
                    Admin second = new Admin(cluster.nameServerAddresses().get(1), TIMEOUT)) {
                first.nodes().allowWrites("a", false);
                until("the ban", () -> permissions(second, "Audit").equals(Map.of("a", 4, "b", 6)));
                second.nodes().allowWrites("a", true);
                until("its end", () -> permissions(first, "Audit").equals(Map.of("a", 6, "b", 6)));
            }
        });
    }

    @Test
    void goneGroup_failsStatusAndDoctor_alsoAfterARestart_untilItIsForgotten() {
        run(() -> {
            assertEquals(ExitCode.FAILED, exitCode("triad broker forget b"));
            assertContains(output(), "is running");
            group("b").crash();
            awaitOutput(
                    "triad status", ExitCode.FAILED, "broker group b is gone, but still hosts topics (Audit, Orders)");
            cluster.restartNameServers();
            awaitRegistered("a");
            awaitOutput("triad status", ExitCode.FAILED, "broker group b is gone");
            awaitOutput("triad doctor", ExitCode.FAILED, "triad broker forget b");

            assertEquals(ExitCode.FAILED, exitCode("triad broker forget c"));
            assertContains(output(), "these are: b");
            succeed("triad broker forget b");
            awaitOutput("triad kv list ORDER_TOPIC_CONFIG -o json", ExitCode.OK, "\"a:2\"");
            cluster.restartNameServers();
            awaitRegistered("a");
            succeed("triad status");
            succeed("triad doctor");

            group("b").start();
            awaitOutput("triad status", ExitCode.FAILED, "triad broker add b");
            succeed("triad broker add b");
            awaitOutput("triad status", ExitCode.OK, "");
        });
    }

    @Test
    void producerThatStartsWhileAGroupIsDown_movesNoKeyOfAnOrderedTopic() {
        run(() -> {
            Map<String, MessageQueue> before = new HashMap<>();
            try (Producer producer = producer()) {
                for (String key : List.of("k0", "k1", "k2", "k3", "k4", "k5", "k6", "k7")) {
                    before.put(key, producer.send(keyed(key)).messageQueue());
                }
            }
            assertEquals(4, before.values().stream().distinct().count());
            group("b").crash();
            cluster.restartNameServers();
            awaitRegistered("a");
            try (Producer producer = producer()) {
                for (int i = 0; i < 4; i++) {
                    assertEquals(
                            "a",
                            producer.send(new Message("Orders", new byte[1]))
                                    .messageQueue()
                                    .brokerName());
                }
                before.forEach((key, queue) -> {
                    if (queue.brokerName().equals("a")) {
                        assertEquals(queue, producer.send(keyed(key)).messageQueue());
                    } else {
                        assertThrows(
                                SendRefusedException.class, () -> producer.send(keyed(key), Duration.ofMillis(200)));
                    }
                });
                succeed("triad topic show Orders");
                group("b").start();
                before.forEach((key, queue) ->
                        assertEquals(queue, producer.send(keyed(key)).messageQueue()));
            }
        });
    }

    private Producer producer() {
        return Producer.builder("p")
                .nameServers(cluster.addresses())
                .sendTimeout(TIMEOUT)
                .build();
    }

    private static Message keyed(String key) {
        return new Message("Orders", new byte[1]).withShardingKey(key);
    }
}
