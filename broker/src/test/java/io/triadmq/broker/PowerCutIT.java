package io.triadmq.broker;

import static io.triadmq.broker.fixture.Waits.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import apache.rocketmq.v2.Code;
import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.protocol.catalog.CatalogDelivery;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.RequestSignature;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.testing.disk.ForgetfulDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All machines lose power under ASYNC_FLUSH. broker-a has one node and owns the catalog; broker-b has three. */
@Tag("system")
final class PowerCutIT {

    private final WireClient wire = new WireClient();

    @TempDir
    Path root;

    private ForgetfulDisk disk;
    private TestCluster cluster;
    private TestGroup a;
    private TestGroup b;

    @BeforeEach
    void start() throws Exception {
        Map<String, String> settings = new HashMap<>(RootClient.SECURE);
        settings.put("flushDiskType", "ASYNC_FLUSH");
        settings.put("flushIntervalCommitLog", "60000");
        disk = new ForgetfulDisk(root, 1);
        cluster = GrpcGroups.cluster(disk.root(), 1, settings);
        a = cluster.group(0);
        RootClient.createTopic(a, "broker-a-orders", 1, "+message.type=FIFO");
        b = GrpcGroups.add(cluster, 3, settings);
        RootClient.createTopic(b, "broker-b-orders", 1, "+message.type=FIFO");
    }

    @AfterEach
    void stop() throws IOException {
        wire.close();
        cluster.close();
        disk.close();
    }

    @Test
    void eachBrokerGroup_servesLoginsAndKeyedSendsAlone_andKeepsTheLastRevocation() throws Exception {
        RootClient.createUser(a, "leaver", RootClient.allow("Topic:*", "Pub"));
        until("the user's first send", () -> sendAs("leaver", b, 0) == ResponseCode.SUCCESS);
        RootClient.execute(a, Command.request(RequestCode.AUTH_DELETE_USER).with("username", "leaver"));
        until(
                "the revocation in both broker groups",
                () -> CatalogDelivery.of(RootClient.ask(
                                a.address(0),
                                Command.request(ClusterCode.CATALOG_STATUS).with(CatalogDelivery.AWAIT, "true")))
                        .reached()
                        .equals(Set.of("broker-a", "broker-b")));
        cutPower();

        assertServesAlone(b, 3);
        cutPower();

        assertServesAlone(a, 1);
        RootClient.createTopic(a, "created-without-broker-b", 1, "");
    }

    private void assertServesAlone(TestGroup group, int nodes) throws Exception {
        group.start();
        for (int each = 0; each < nodes; each++) {
            int node = each;
            until("a login at " + group.name(), () -> {
                assertNotEquals(ResponseCode.SUCCESS, sendAs("leaver", group, node));
                return sendAs(RootClient.ROOT, group, node) == ResponseCode.SUCCESS;
            });
            assertEquals(ResponseCode.NO_PERMISSION, sendAs("leaver", group, node));
        }
        GrpcClient client = GrpcClient.of(group, group.leader(), RootClient.ROOT);
        until(
                "a keyed send at " + group.name(),
                () -> GrpcSends.codeOf(client, GrpcSends.fifo(group.name() + "-orders", "key")) == Code.OK);
    }

    private int sendAs(String user, TestGroup group, int node) {
        Command send = WireClient.send(group.name() + "-orders", 0, user, "");
        return wire.call(group.address(node), RequestSignature.sign(send, user, RootClient.passwordOf(user)))
                .join()
                .code();
    }

    /** The machines share one disk, so they lose power at the same moment. */
    private void cutPower() throws IOException {
        disk.cutPowerLosingAllUnsynced();
        a.close();
        b.close();
        disk.restart();
    }
}
