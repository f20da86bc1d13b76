package io.triadmq.chaos.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.grpc.SdkFixture.Scene;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the Go SDK against brokers that use the JDK's TLS, as they do with some keys and on some platforms. */
@Tag("interop")
final class GoSdkOnJdkTlsIT {
    /** The SDK sends its whole list of endpoints as the server name, which is no legal host name. */
    @Test
    void listOfEndpoints_connects(@TempDir Path directory) throws Exception {
        try (SdkFixture fixture = new SdkFixture(directory)) {
            // BoringSSL cannot be limited to one cipher of TLS 1.3.
            fixture.start(spec -> spec.brokerProperty("tls.ciphers", "TLS_AES_128_GCM_SHA256"));
            Scene scene = fixture.scene(Sdk.GO, "NORMAL");

            String id = scene.producer().send(scene.message("secret")).id();

            assertEquals(id, scene.simple(Fields.NONE).receive(1).get(0).id());
            StringBuilder logs = new StringBuilder();
            for (var node : fixture.cluster().nodes()) {
                logs.append(Files.readString(node.logFile()));
            }
            assertTrue(logs.toString().contains("using the JDK's TLS"), logs::toString);
        }
    }
}
