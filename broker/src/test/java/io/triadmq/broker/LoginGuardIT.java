package io.triadmq.broker;

import static io.triadmq.broker.fixture.Waits.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.RequestSignature;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.testing.Waiter;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Logins during routine work. broker-a owns the catalog, and has the user alice. */
@Tag("system")
final class LoginGuardIT {

    private final WireClient wire = new WireClient();
    private TestCluster cluster;
    private TestGroup a;

    @BeforeEach
    void start(@TempDir Path root) throws Exception {
        cluster = GrpcGroups.cluster(root, 1, RootClient.SECURE);
        a = cluster.group(0);
        RootClient.createUser(a, "alice", RootClient.allow("Cluster:DefaultCluster", "Get"));
    }

    @AfterEach
    void stop() {
        wire.close();
        cluster.close();
    }

    private Command logIn(TestGroup group, int node) {
        Command request = Command.request(RequestCode.GET_BROKER_CONFIG);
        return wire.call(group.address(node), RequestSignature.sign(request, "alice", RootClient.passwordOf("alice")))
                .join();
    }

    private void awaitLogin(TestGroup group, int node) throws Exception {
        Waiter.within(Waits.TIMEOUT)
                .until(
                        () -> "a login, but got " + logIn(group, node) + " from "
                                + group.broker(node).status(),
                        () -> logIn(group, node).code() == ResponseCode.SUCCESS);
    }

    @Test
    void newBrokerGroup_servesTheClustersUsers_whileTheOwnerIsDown() throws Exception {
        TestGroup b = GrpcGroups.add(cluster, 1, RootClient.SECURE);
        awaitLogin(b, 0);
        RootClient.createTopic(b, "Orders", 1, "");
        a.node(0).stop();

        awaitLogin(GrpcGroups.add(cluster, 1, RootClient.SECURE), 0);
    }

    @Test
    void nodeThatRestartsWithoutAMajorityAndWithoutTheOwner_servesLogins() throws Exception {
        TestGroup b = GrpcGroups.add(cluster, 3, RootClient.SECURE);
        RootClient.createTopic(b, "Orders", 1, "");
        int last = b.follower();
        awaitLogin(b, last);
        a.node(0).stop();
        Waiter.within(Waits.TIMEOUT).until("a crash without an entry in flight", () -> crashAll(b, last));

        b.node(last).start();

        awaitLogin(b, last);
    }

    /**
     * Crashes all nodes, and returns whether the last one had applied its whole log. A leader writes entries of its own at any time. A
     * node with an uncommitted entry refuses logins until it has a leader, because that entry could revoke a right.
     */
    private static boolean crashAll(TestGroup group, int last) throws Exception {
        TestGroup brokers = group;
        brokers.start();
        group.awaitApplied();
        int leader = brokers.leader();
        // A follower goes first, so that no election adds an entry.
        int first = (last + 1) % 3 == leader ? (last + 2) % 3 : (last + 1) % 3;
        brokers.node(first).kill();
        brokers.node(3 - last - first).kill();
        // A candidate can still win with a vote that is in flight, and would then write an entry.
        until("the end of the leader's term and of any election", () -> {
            NodeStatus now = brokers.broker(last).status();
            return now.leaderId() == null && now.role().equals("FOLLOWER");
        });
        NodeStatus status = brokers.broker(last).status();
        brokers.node(last).crash();
        return status.appliedIndex() == status.lastIndex();
    }

    @Test
    void loginsWaitForCatalog_refusesOnlyBetweenARestartAndTheOwnersReturn() throws Exception {
        Map<String, String> settings = new HashMap<>(RootClient.SECURE);
        settings.put("loginsWaitForCatalog", "true");
        TestGroup b = GrpcGroups.add(cluster, 1, settings);
        RootClient.createTopic(b, "Orders", 1, "");
        awaitLogin(b, 0);
        a.node(0).stop();
        assertEquals(ResponseCode.SUCCESS, logIn(b, 0).code());

        b.node(0).stop();
        b.node(0).start();
        until("the refusal", () -> String.valueOf(logIn(b, 0).remark()).contains("loginsWaitForCatalog=true"));

        a.node(0).start();
        awaitLogin(b, 0);
    }
}
