package io.triadmq.broker;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.protocol.command.NodeCondition;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("system")
final class ConnectionLimitIT {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusedConnection_raisesAnError(boolean grpc, @TempDir Path root) throws Exception {
        List<Socket> clients = new ArrayList<>();
        try (TestCluster cluster = GrpcGroups.cluster(root, 1, Map.of("maxConnections", "10"))) {
            Broker broker = cluster.group(0).broker(0);
            String host = cluster.group(0).address(0).split(":", -1)[0];
            for (int i = 0; i < 20; i++) {
                clients.add(new Socket(host, grpc ? broker.grpcPort() : broker.port()));
            }

            Waits.until("the condition", () -> broker.status().conditions().stream()
                    .filter(NodeCondition::fails)
                    .anyMatch(condition -> condition.kind().equals("connection-limit")));
        } finally {
            for (Socket client : clients) {
                client.close();
            }
        }
    }
}
