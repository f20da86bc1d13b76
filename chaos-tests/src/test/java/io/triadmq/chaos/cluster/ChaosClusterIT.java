package io.triadmq.chaos.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.ops.cluster.ClusterSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The life cycle of a chaos cluster. {@code NemesisIT} tests its faults. */
@Tag("release")
final class ChaosClusterIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    /** A paused or hung client does not notice that its standard input was closed. */
    @Test
    void clientThatWasAdopted_endsWithTheCluster() throws Exception {
        Process client = new ProcessBuilder("sleep", "600").start();
        try {
            try (ChaosCluster cluster = ChaosCluster.start(
                    ChaosSpec.of(ClusterSpec.in(directory).nodesPerGroup(1).build()))) {
                cluster.adopt(client.pid());
            }
            assertTrue(client.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        } finally {
            client.destroyForcibly();
        }
    }
}
