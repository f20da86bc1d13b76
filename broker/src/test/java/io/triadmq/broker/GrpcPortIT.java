package io.triadmq.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.InsecureChannelCredentials;
import io.grpc.StatusRuntimeException;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.GrpcConfig;
import io.triadmq.broker.config.NetworkConfig;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.broker.grpc.base.Statuses;
import io.triadmq.protocol.transport.TlsAcceptor;
import io.triadmq.testing.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a single broker does with its gRPC port at the start. */
final class GrpcPortIT {
    @TempDir
    Path root;

    private BrokerConfig config(int grpcPort, Map<String, String> more) {
        Map<String, String> keys = new HashMap<>(more);
        keys.put("bindAddress", TestPorts.OWN_HOST);
        keys.put("listenPort", "0");
        keys.put("grpcPort", Integer.toString(grpcPort));
        keys.put("storePathRootDir", root.toString());
        keys.put("mappedFileSizeCommitLog", Integer.toString(1 << 20));
        return BrokerConfig.of(keys, root);
    }

    /** The default port belongs to whatever else runs on this machine, so the test gives another port its role. */
    private static BrokerConfig asDefaultPort(BrokerConfig config) {
        NetworkConfig network = config.network();
        return new BrokerConfig(
                config.identity(),
                new NetworkConfig(
                        network.bindAddress(),
                        network.advertisedHost(),
                        network.listenPort(),
                        network.vipPort(),
                        network.maxConnections(),
                        network.aliases(),
                        new GrpcConfig(network.grpc().port(), false)),
                config.store(),
                config.retention(),
                config.topics(),
                config.sends(),
                config.pulls(),
                config.transactions(),
                config.delayLevels(),
                config.access(),
                config.metrics(),
                List.of(),
                null,
                config.effective(),
                List.of(),
                List.of(),
                config.mistakes(),
                config.restrictions(),
                config.discovery(),
                config.tls());
    }

    private static Broker start(BrokerConfig config) throws IOException {
        return Broker.start(config, cause -> {
            throw new AssertionError("broken", cause);
        });
    }

    @Test
    void takenPort_stopsTheStartOnlyIfItWasSet() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName(TestPorts.OWN_HOST))) {
            BrokerConfig config = config(taken.getLocalPort(), Map.of());
            String error = assertThrows(IOException.class, () -> start(config)).getMessage();
            assertTrue(error.contains(":" + taken.getLocalPort()) && error.contains("set grpcPort"), error);

            try (Broker broker = start(asDefaultPort(config))) {
                assertEquals(0, broker.grpcPort());
                assertNull(broker.status().grpcAddress());
                Waits.until(
                        "the condition",
                        () -> broker.status().conditions().stream()
                                .anyMatch(
                                        condition -> condition.kind().equals("grpc-port-taken") && !condition.fails()));
            }
        }
    }

    @Test
    @Tag("system")
    void enforcingBrokerWithoutNameServers_servesTlsClients_andNoPlainOnes() throws Exception {
        try (Broker broker = start(config(TestPorts.ownPort(), Map.of("tls.server.mode", "enforcing")));
                GrpcClient tls = new GrpcClient(TestPorts.OWN_HOST, broker.grpcPort(), GrpcClient.trustingTls());
                GrpcClient plain =
                        new GrpcClient(TestPorts.OWN_HOST, broker.grpcPort(), InsecureChannelCredentials.create())) {
            Waits.until("a route", () -> tls.route("orders").getStatus().equals(Statuses.OK));
            assertEquals(
                    tls.accessPoint(),
                    tls.route("orders").getMessageQueues(0).getBroker().getEndpoints());
            assertEquals(
                    io.grpc.Status.Code.UNAVAILABLE,
                    assertThrows(StatusRuntimeException.class, plain::heartbeat)
                            .getStatus()
                            .getCode());
        }
    }

    @Test
    void alpn_keepsAnEnginesChecksOfItsPeer() throws Exception {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        SSLParameters strict = engine.getSSLParameters();
        strict.setNeedClientAuth(true);
        strict.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(strict);
        SSLParameters after = TlsAcceptor.withHttp2(engine).getSSLParameters();
        assertEquals(List.of("h2"), List.of(after.getApplicationProtocols()));
        assertTrue(after.getNeedClientAuth());
        assertEquals("HTTPS", after.getEndpointIdentificationAlgorithm());
    }
}
