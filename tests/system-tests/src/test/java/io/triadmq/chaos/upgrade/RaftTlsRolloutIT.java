package io.triadmq.chaos.upgrade;

import static io.triadmq.chaos.upgrade.MixedGroup.NODES;
import static io.triadmq.chaos.upgrade.MixedGroup.TIMEOUT;
import static io.triadmq.chaos.upgrade.MixedGroup.Version.CURRENT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.security.CertificateAuthority;
import io.triadmq.ops.security.CertificateSpec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Follows {@code docs/operate/security.md#tls} from a plain group to mutual TLS and a new CA, under load. */
@Tag("long")
final class RaftTlsRolloutIT {
    private static final String PING = "01010000010000000001ffffffff0000000000000000";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private MixedGroup group;
    private SteadyLoad load;

    @Test
    @Timeout(600)
    void plainGroup_turnsTlsOnNodeByNode_andNoSendFails() throws Exception {
        issueCertificates();
        try (MixedGroup started = new MixedGroup(directory, "")) {
            group = started;
            group.startAll(CURRENT);
            group.awaitHealthy();
            try (Admin admin = group.admin();
                    Producer producer = group.producer()) {
                admin.putTopic(TopicSpec.of("Load", 2));
                try (SteadyLoad running = new SteadyLoad(producer, "Load")) {
                    load = running;
                    rollOut();
                    load.stop();
                    group.await("the outcomes of all sends", load::isDrained);
                    assertEquals(List.of(), load.failures());
                }
            }
        }
    }

    private void rollOut() throws Exception {
        for (int node = 0; node < NODES; node++) {
            restart(node, "permissive");
        }
        for (int node = 0; node < NODES; node++) {
            assertTrue(answersWithoutTls(node));
            restart(node, "enforcing");
            assertFalse(answersWithoutTls(node));
        }

        // The restarted node trusts only the new CA, so it catches up only if the other two have reloaded their files.
        issueCertificates();
        restart(0, "enforcing");
    }

    private void issueCertificates() throws IOException {
        CertificateAuthority authority = CertificateAuthority.create("Raft CA " + System.nanoTime());
        Files.writeString(directory.resolve("ca.crt"), authority.pem());
        for (int node = 0; node < NODES; node++) {
            CertificateSpec spec = new CertificateSpec(MixedGroup.id(node), List.of(), true);
            Files.writeString(certificate(node), authority.issue(spec, Duration.ofDays(1)));
        }
    }

    private Path certificate(int node) {
        return directory.resolve(MixedGroup.id(node) + ".pem");
    }

    private void restart(int node, String mode) throws Exception {
        group.stop(node);
        group.start(
                node,
                CURRENT,
                "raftTlsMode=" + mode,
                "raftTlsCertPath=" + certificate(node),
                "raftTlsTrustCertPath=" + directory.resolve("ca.crt"));
        group.awaitHealthy();
        int goal = load.acknowledged() + 20;
        group.await(
                "more sends",
                () -> load.acknowledged() >= goal || !load.failures().isEmpty());
        assertEquals(List.of(), load.failures());
    }

    private boolean answersWithoutTls(int node) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), group.raftPort(node))) {
            socket.setSoTimeout(Math.toIntExact(TIMEOUT.toMillis()));
            socket.getOutputStream().write(HexFormat.of().parseHex(PING));
            return socket.getInputStream().read() >= 0;
        }
    }
}
