package io.triadmq.chaos.stock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.compatibility.Chapter;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.security.ClientAccess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stock clients with TLS. It writes its chapter of the compatibility page. */
@Tag("interop")
@Tag("release")
final class StockTlsIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    @Test
    void stockClients_useTlsAsWithRocketMq() throws Exception {
        List<String> testMode = new ArrayList<>(List.of("`tls.enable` alone, with servers that have no TLS setting"));
        List<String> verified = new ArrayList<>(List.of("verified servers that enforce TLS and a client certificate"));
        try (LocalCluster plain = LocalCluster.start(ClusterSpec.in(directory.resolve("plain"))
                        .nodesPerGroup(1)
                        .build());
                // The stock driver signs no requests.
                LocalCluster secure = LocalCluster.start(ClusterSpec.in(directory.resolve("secure"))
                        .nodesPerGroup(1)
                        .secure(true)
                        .brokerProperty("authenticationEnabled", "false")
                        .brokerProperty("authorizationEnabled", "false")
                        .build())) {
            plain.awaitReady(PATIENCE);
            secure.awaitReady(PATIENCE);
            ClientAccess access = secure.clientAccess().orElseThrow();
            try (Admin ofPlain = new Admin(plain.nameServerAddresses(), PATIENCE);
                    Admin ofSecure = new Admin(secure.nameServerAddresses(), PATIENCE, null, access.tls())) {
                for (StockVersion version : StockVersion.values()) {
                    testMode.add(sendsAndPulls(version, plain, ofPlain, List.of("-Dtls.enable=true")));
                    verified.add(sendsAndPulls(version, secure, ofSecure, access.stockOptions()));
                }
            }
            try (StockClient client = StockClient.start(StockVersion.V5_5_1, secure.nameServerAddresses(), directory)) {
                String failure = assertThrows(AssertionError.class, () -> client.pull("readers", "TV5_5_1"))
                        .getMessage();
                assertTrue(failure.contains("accepts only TLS"), failure);
            }
        }
        List<String> head = Stream.concat(
                        Stream.of(""), Stream.of(StockVersion.values()).map(StockVersion::number))
                .toList();
        new Chapter("TLS").requireSaying(Chapter.head(head) + Chapter.row(testMode) + Chapter.row(verified));
    }

    private String sendsAndPulls(StockVersion version, LocalCluster cluster, Admin admin, List<String> options)
            throws Exception {
        String topic = "T" + version.name();
        admin.putTopic(TopicSpec.of(topic, 1));
        admin.awaitRoute(topic, List.of("broker-a"));
        List<String> all = new ArrayList<>(options);
        all.add("-Ddriver.sendTimeoutMillis=30000");
        try (StockClient client =
                StockClient.start(version, cluster.nameServerAddresses(), directory, all.toArray(String[]::new))) {
            List<String> sent = bodies(client.send("lasting", topic, "A", "m", 5));

            assertEquals(5, sent.size());
            assertEquals(sent, bodies(client.pull("readers", topic)));
        }
        return "pass";
    }

    private static List<String> bodies(List<StockMessage> messages) {
        return messages.stream().map(StockMessage::body).distinct().sorted().toList();
    }
}
