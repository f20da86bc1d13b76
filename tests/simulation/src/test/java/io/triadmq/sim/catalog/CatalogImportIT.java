package io.triadmq.sim.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.client.Message;
import io.triadmq.client.SendException;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.sim.Cluster.Node;
import io.triadmq.sim.kernel.Servers;
import io.triadmq.sim.kernel.SimProcess;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two broker groups start on stores that have topics and consumer groups, and no catalog with an owner. */
@Tag("system")
final class CatalogImportIT extends CatalogFixture {

    @Test
    void missingBrokerGroup_isNamedToClientsAndOperators_untilItStarts() {
        run(() -> {
            startWithoutB();
            try (Producer producer = producer()) {
                assertContains(
                        assertThrows(SendException.class, () -> producer.send(order()))
                                .getMessage(),
                        "waits for broker group b");
                assertPrints("triad topic create New", ExitCode.FAILED, "triad broker forget b");

                group("b").start();
                awaitOneCatalog("a", "b");
                producer.send(order());
            }
            assertEquals(Set.of("a", "b"), admin.catalog().placement("Orders").keySet());
        });
    }

    @Test
    void lostBrokerGroup_isForgotten() {
        run(() -> {
            startWithoutB();
            succeed("triad broker forget b");
            awaitOneCatalog("a");
            try (Producer producer = producer()) {
                assertEquals("a", producer.send(order()).messageQueue().brokerName());
            }
        });
    }

    @Test
    void copiesThatDiffer_stopTheImport_untilOneIsAdopted() {
        run(() -> {
            writeOldStore("a", 1);
            writeOldStore("b", 2);
            cluster.start();
            awaitOutput("triad status", ExitCode.FAILED, "triad catalog adopt group/torn --from GROUP");
            assertPrints("triad catalog adopt group/tron --from a", ExitCode.FAILED, "no copies of group/tron differ");

            succeed("triad catalog adopt group/torn --from b");
            awaitOneCatalog("a", "b");
            for (String group : List.of("a", "b")) {
                assertEquals(
                        2, admin.consumerGroups().settings(group).get("torn").retryMaxTimes());
            }
        });
    }

    private void startWithoutB() throws Exception {
        writeOldStore("a", 1);
        writeOldStore("b", 1);
        group("a").start();
        awaitOutput("triad status", ExitCode.FAILED, "waits for broker group b");
    }

    /** Stores what a broker group had before broker groups shared a catalog. */
    private void writeOldStore(String group, int retries) {
        List<GroupCommand> commands = List.of(
                new MetadataCommand.PutTopic(
                        new TopicSettings(0, "Orders", 1, 1, 6, 0, false, Map.of()), /* onlyIfAbsent= */ false),
                new MetadataCommand.PutGroup(withRetries(retries), /* onlyIfAbsent= */ false),
                new MetadataCommand.PutSetting("cluster/expected-group/a", "1=Orders"),
                new MetadataCommand.PutSetting("cluster/expected-group/b", "1=Orders"));
        Node node = configure(group, 1).nodes.get(0);
        SimProcess release = sim.newProcess("earlier release", node.host);
        release.run(() -> {
            try (Replica replica = Servers.startReplica(node.config(), node.address(), cluster.logs::open)) {
                until("a leader", () -> replica.state().leadership().current().leading());
                commands.forEach(command -> replica.proposals().propose(command, outcome -> {}));
                until(
                        "the stored data",
                        () -> replica.state()
                                        .settings()
                                        .startingWith("cluster/")
                                        .size()
                                == 2);
            }
        });
        release.crash();
    }

    private static GroupSettings withRetries(int retries) {
        return new GroupSettings("torn", true, true, true, false, 1, retries, 15, true, null, 0, 1, Map.of());
    }

    private Producer producer() {
        return Producer.builder("shop").nameServers(cluster.addresses()).build();
    }

    private static Message order() {
        return new Message("Orders", new byte[1]);
    }
}
