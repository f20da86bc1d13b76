package io.triadmq.ops.doctor;

import static io.triadmq.testing.TestPorts.freePort;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.Broker;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.client.Credentials;
import io.triadmq.client.admin.GroupMembers;
import io.triadmq.nameserver.NameServer;
import io.triadmq.nameserver.NameServerConfig;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.transport.RpcClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real servers: a broker with authentication and no cluster key, and a NameServer without authentication. */
final class AccessCheckIT {
    @Test
    void upgradedClusterWithUsers_isWarnedOfItsOpenNameServer_andUnsealedPasswords(@TempDir Path directory)
            throws Exception {
        Map<String, String> settings = Map.of(
                "bindAddress", "127.0.0.1",
                "listenPort", "0",
                "raftPort", Integer.toString(freePort()),
                "mappedFileSizeCommitLog", "1048576",
                "storePathRootDir", directory.toString(),
                "authenticationEnabled", "true",
                "authorizationEnabled", "false",
                "innerClientAuthenticationCredentials", "{\"accessKey\":\"node\",\"secretKey\":\"hidden\"}");
        try (NameServer nameServer = NameServer.start(new NameServerConfig("127.0.0.1", 0, 5_000));
                Broker broker = Broker.start(BrokerConfig.of(settings, directory), cause -> {
                    throw new AssertionError("broken", cause);
                });
                RpcClient signed = RpcClients.create(new Credentials("node", "hidden"));
                RpcClient unsigned = RpcClients.create((Credentials) null)) {
            List<GroupMembers> groups = List.of(
                    new GroupMembers("broker-a", "DefaultCluster", new TreeMap<>(Map.of(0L, broker.clientAddress()))));
            List<String> nameServers = List.of("127.0.0.1:" + nameServer.port());

            assertEquals(
                    List.of("WARN passwords of broker-a", "WARN NameServer access"),
                    names(new AccessCheck(signed).look(groups, nameServers)));
            assertEquals(List.of("WARN NameServer access"), names(new AccessCheck(unsigned).look(groups, nameServers)));
            assertEquals(List.of(), new AccessCheck(unsigned).look(List.of(), nameServers));
        }
    }

    private static List<String> names(List<Finding> findings) {
        return findings.stream()
                .map(finding -> finding.verdict().name() + " " + finding.check())
                .toList();
    }
}
