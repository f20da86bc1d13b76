package io.triadmq.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.produce.Producer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;

final class TlsTest {
    private static final Path CA = Path.of("ca.crt");

    private final Properties system = new Properties();

    @Test
    void variables_turnTlsOnWithFullVerificationUnlessTheySayOtherwise() {
        assertEquals(Tls.off(), Tls.from(system, Map.of("TRIAD_TLS_CA", "")));
        assertEquals(Tls.on(), Tls.from(system, Map.of("TRIAD_TLS", "TRUE")));
        assertEquals(Tls.insecure(), Tls.from(system, Map.of("TRIAD_TLS", "insecure")));
        assertEquals(Tls.trusting(CA), Tls.from(system, Map.of("TRIAD_TLS_CA", "ca.crt")));
        assertEquals(Tls.off(), Tls.from(system, Map.of("TRIAD_TLS_CA", "ca.crt", "TRIAD_TLS", "false")));
        assertEquals(
                Tls.trusting(CA).withoutHostNameCheck(),
                Tls.from(system, Map.of("TRIAD_TLS_CA", "ca.crt", "TRIAD_TLS", "any-name")));
        assertThrows(IllegalArgumentException.class, () -> Tls.from(system, Map.of("TRIAD_TLS", "ture")));
        assertThrows(IllegalArgumentException.class, () -> Tls.from(system, Map.of("TRIAD_TLS_KEY", "alone.key")));
    }

    @Test
    void ownProperties_replaceAllVariables() {
        Map<String, String> variables = Map.of("TRIAD_TLS", "insecure", "TRIAD_TLS_CERT", "other.pem");
        system.setProperty("triad.tls", "false");
        assertEquals(Tls.off(), Tls.from(system, variables));

        system.setProperty("triad.tls", "true");
        system.setProperty("triad.tls.ca", "ca.crt");
        assertEquals(Tls.trusting(CA), Tls.from(system, variables));
    }

    @Test
    void rocketMqsProperties_countOnlyWithoutTheVariables() {
        system.setProperty("tls.enable", "true");
        system.setProperty("tls.client.trustCertPath", "ca.crt");

        assertEquals(Tls.trusting(CA), Tls.from(system, Map.of()));
        assertEquals(Tls.off(), Tls.from(system, Map.of("TRIAD_TLS", "false")));
    }

    @Test
    void missingFile_failsTheBuild_andNoTextShowsThePassword() {
        Tls tls = Tls.on().withCertificate(Path.of("absent.crt"), Path.of("absent.key"), "hunter2");

        String message = assertThrows(IllegalArgumentException.class, () -> Producer.builder("shop")
                        .nameServers("127.0.0.1:1")
                        .tls(tls)
                        .build())
                .getMessage();

        assertTrue(message.contains("absent.crt: it does not exist"), message);
        assertFalse(tls.toString().contains("hunter2"));
    }
}
