package io.triadmq.ops.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.client.Credentials;
import io.triadmq.protocol.transport.RpcClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A local cluster whose first user is given in the broker settings. */
@Tag("release")
final class FirstUserIT {
    @Test
    void readyCluster_acceptsTheConfiguredUser(@TempDir Path directory) throws Exception {
        ClusterSpec spec = ClusterSpec.in(directory)
                .secure(true)
                .brokerProperty("initAuthenticationUser", "{\"username\":\"own\",\"password\":\"own-secret\"}")
                .build();
        try (LocalCluster cluster = LocalCluster.start(spec);
                RpcClient own = RpcClients.create(
                        new Credentials("own", "own-secret"),
                        cluster.clientAccess().orElseThrow().tls())) {
            cluster.awaitReady(Duration.ofMinutes(2));
            assertEquals(List.of(), LocalSecurity.withoutFirstUser(cluster.view(), own));
        }
    }
}
