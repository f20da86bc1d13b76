package io.triadmq.sim.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.triadmq.client.Message;
import io.triadmq.client.SendException;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.SendResult;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cli.output.ExitCode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The commands that move the catalog's ownership, give a catalog its first owner, and ask every NameServer. */
@Tag("system")
final class CatalogOwnerIT extends CatalogFixture {

    private void start(String... groups) throws Exception {
        addAll(groups);
        succeed("triad catalog own a");
    }

    private String owner() {
        return admin.catalog().ownership().orElseThrow().owner();
    }

    @Test
    void changes_needTheOwner_whichMovesByCommand() {
        run(() -> {
            start("a", "b");
            assertPrints("triad catalog own b", ExitCode.OK, "made b the owner");
            assertPrints("triad catalog status -o json", ExitCode.OK, "\"owner\" : \"b\"");
            succeed("triad topic create Orders --queues 1");

            crashAndAwaitRoutes("b");
            for (String change :
                    List.of("topic create New", "topic delete Orders", "group create billing", "catalog own a")) {
                assertPrints("triad " + change, ExitCode.FAILED, "broker forget b");
                assertFalse(output().contains("already changed"), this::output);
            }
            try (Producer producer =
                    Producer.builder("p").nameServers(cluster.addresses()).build()) {
                // The producer retries until its deadline. If an attempt is in flight then, the outcome is unknown.
                AtomicReference<SendException> failure = new AtomicReference<>();
                until("a refusal", () -> {
                    failure.set(
                            assertThrows(SendException.class, () -> producer.send(new Message("New", new byte[1]))));
                    return failure.get() instanceof SendRefusedException;
                });
                assertContains(failure.get().getMessage(), "broker forget b");
            }
            assertEquals(Map.of(), admin.catalog().placement("New"));

            group("b").start();
            awaitOneCatalog("a", "b");
            succeed("triad catalog own a");
            crashAndAwaitRoutes("b");
            assertPrints("triad topic delete Orders", ExitCode.OK, "Broker group b has yet to get this change");
        });
    }

    @Test
    void lostOwner_isReplacedWhenAllOtherMembersRunOrAreForgotten_andAWaitingProducerGoesOn() {
        run(() -> {
            start("a", "b", "c");
            succeed("triad topic create Orders --queues 1");
            try (Producer producer = Producer.builder("p")
                    .nameServers(cluster.addresses())
                    .sendTimeout(TIMEOUT.multipliedBy(10))
                    .build()) {
                Message ofA = new Message("Orders", new byte[1]).withShardingKey("0");
                assertEquals("a", producer.send(ofA).messageQueue().brokerName());
                crashAndAwaitRoutes("a");
                crashAndAwaitRoutes("c");
                CompletableFuture<SendResult> waiting = producer.sendAsync(ofA);

                assertPrints("triad broker forget a", ExitCode.OK, "That needs c");
                assertPrints("triad topic create New", ExitCode.FAILED, "broker forget");
                assertPrints("triad broker forget c", ExitCode.OK, "Forgot broker group c");

                assertEquals("b", owner());
                assertEquals("b", get(waiting).messageQueue().brokerName());
            }
            succeed("triad topic create New");
            awaitOutput("triad status", ExitCode.OK, "");
        });
    }

    @Test
    void nameServerThatLacksABrokerGroup_isNamed_andTheBrokerGroupIsNotGone() {
        run(() -> {
            start("a", "b");
            succeed("triad topic create Orders --queues 1");
            String incomplete = cluster.nameServerAddresses().get(1);
            group("b").useNameServers(cluster.nameServerAddresses().get(0));
            try (Admin one = new Admin(incomplete, TIMEOUT)) {
                until("the end of b there", () -> one.route("b").isEmpty());
            }

            for (String line : List.of("status", "doctor", "broker forget b")) {
                assertPrints(
                        "triad " + line, ExitCode.FAILED, "NameServer " + incomplete + " does not know broker group b");
                assertFalse(output().contains("is gone"), this::output);
            }
            assertContains(output(), "b is running");
        });
    }
}
