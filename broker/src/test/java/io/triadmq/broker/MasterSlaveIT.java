package io.triadmq.broker;

import static io.triadmq.broker.fixture.Waits.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.config.ConfigException;
import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Brokers with the keys of RocketMQ's master and slave files, and the ports and paths that two on one machine need. */
@Tag("system")
final class MasterSlaveIT {
    private static final String TOPIC = "orders";

    @TempDir
    Path root;

    private final WireClient wire = new WireClient();
    private TestCluster cluster;
    private TestGroup group;

    @BeforeEach
    void startNameServer() throws IOException {
        cluster = new TestCluster(root);
        group = cluster.addEmpty("broker-a");
    }

    @AfterEach
    void stop() {
        wire.close();
        cluster.close();
    }

    /** Starts a node with its former lines and these. */
    private Broker start(String node, String... lines) throws IOException {
        return group.nodeWithoutPeers(node).start(lines);
    }

    private Broker startSlave(String node, int brokerId) throws IOException {
        return start(node, "brokerRole=SLAVE", "brokerId=" + brokerId);
    }

    private void kill(String node) {
        group.node(node).kill();
    }

    private int send(Broker to, String body) {
        return wire.call(to.clientAddress(), WireClient.send(TOPIC, 0, body, ""))
                .join()
                .code();
    }

    private void store(Broker to, String body) throws Exception {
        until("a leader", () -> to.leadership().current().leaderAddress() != null);
        until(body + " is stored", () -> send(to, body) == ResponseCode.SUCCESS);
    }

    private void awaitMessages(Broker at, String... bodies) throws Exception {
        until(
                List.of(bodies) + " at " + at.status().nodeId(),
                () -> at.status().appliedIndex() > 0
                        && WireClient.bodies(wire.call(at.clientAddress(), WireClient.pull("G", TOPIC, 0, 0, 0))
                                        .join())
                                .stream()
                                .distinct()
                                .toList()
                                .equals(List.of(bodies)));
    }

    private static void awaitVoters(Broker at, String... ids) throws Exception {
        until(
                List.of(ids) + " vote",
                () -> Set.copyOf(at.status().voters()).equals(Set.of(ids))
                        && !at.roster().current().changing());
    }

    private static NodeCondition awaitCondition(Broker at, String kind, String words) throws Exception {
        NodeCondition[] found = {null};
        until(kind + ": " + words, () -> {
            found[0] = at.status().conditions().stream()
                    .filter(condition ->
                            condition.kind().equals(kind) && condition.problem().contains(words))
                    .findFirst()
                    .orElse(null);
            return found[0] != null;
        });
        return found[0];
    }

    @Test
    void syncPair_stopsWritesWithoutTheSlave_andFailsOverWithAThirdNode() throws Exception {
        Broker slave = startSlave("slave", 1);
        awaitCondition(slave, "slave-not-joined", "start its master");
        Broker master = start("master", "brokerRole=SYNC_MASTER", "brokerId=0");
        awaitVoters(master, "n0", "n1");
        store(master, "a");
        assertFalse(awaitCondition(master, "no-failover", "both nodes vote").fails());

        kill("slave");
        until("the master steps down", () -> !master.leadership().current().leading());
        assertEquals(ResponseCode.SERVICE_NOT_AVAILABLE, send(master, "refused"));

        Broker restarted = start("slave");
        Broker third = startSlave("third", 2);
        awaitVoters(third, "n0", "n1", "n2");
        until("the warning ends", () -> master.status().conditions().isEmpty());
        kill("master");
        until(
                "a slave leads",
                () -> restarted.status().serving() || third.status().serving());
        store(third, "b");

        Broker wiped = start("master", "storePathRootDir=" + root.resolve("new-disk"));
        awaitMessages(wiped, "a", "b");
        assertEquals(third.status().groupId(), wiped.status().groupId());
    }

    @Test
    void asyncSlave_staysALearner_restartsWithoutTheMaster_andVotesWithAThirdNode() throws Exception {
        Broker master = start("master", "brokerRole=ASYNC_MASTER", "brokerId=0");
        store(master, "a");
        Broker slave = startSlave("slave", 1);
        awaitMessages(slave, "a");
        awaitCondition(slave, "no-failover", "writes stop when n0 is down");
        kill("slave");
        store(master, "b");
        assertEquals(List.of("n0"), master.status().voters());
        slave = start("slave");
        awaitMessages(slave, "a", "b");

        kill("master");
        awaitOffsetQuery(slave);
        kill("slave");
        slave = start("slave");
        awaitOffsetQuery(slave);
        awaitMessages(slave, "a", "b");
        assertEquals(ResponseCode.SERVICE_NOT_AVAILABLE, send(slave, "refused"));

        master = start("master");
        awaitCondition(startSlave("twin", 1), "slave-not-joined", "a brokerId of its own");
        kill("twin");
        start("twin", "brokerId=2");
        awaitVoters(master, "n0", "n1", "n2");
    }

    private void awaitOffsetQuery(Broker survivor) throws Exception {
        until(
                "the survivor answers",
                () -> wire.call(
                                        survivor.clientAddress(),
                                        Command.request(RequestCode.QUERY_CONSUMER_OFFSET)
                                                .with("consumerGroup", "G")
                                                .with("topic", TOPIC)
                                                .with("queueId", 0))
                                .join()
                                .code()
                        == ResponseCode.SUCCESS);
    }

    @Test
    void withAuthentication_onlyASlaveWithTheNodeCredentialsJoins() throws Exception {
        String key = "innerClientAuthenticationCredentials";
        String right = "{\"accessKey\":\"node\",\"secretKey\":\"the right secret\"}";
        Broker master = start("master", "brokerRole=SYNC_MASTER", "authorizationEnabled=true", key + "=" + right);
        Broker stranger =
                start("slave", "brokerId=1", "authorizationEnabled=true", key + "=" + right.replace("right", "wrong"));
        awaitCondition(stranger, "slave-not-joined", key);
        assertEquals(Set.of("n0"), master.status().peers().keySet());

        kill("slave");
        start("slave", key + "=" + right);
        awaitVoters(master, "n0", "n1");
    }

    @Test
    void storeOfAGroupOfOne_keepsItsGroupUnderABrokerId_andIsRefusedToASlave() throws Exception {
        store(start("alone"), "a");
        group.node("alone").stop();

        Broker again = start("alone", "brokerId=1");
        store(again, "b");
        awaitMessages(again, "a", "b");
        assertEquals(List.of("n0"), again.status().voters());

        group.node("alone").stop();
        ConfigException refused = assertThrows(ConfigException.class, () -> startSlave("alone", 1));
        assertTrue(refused.getMessage().contains("its own storePathRootDir"), refused.getMessage());
    }
}
