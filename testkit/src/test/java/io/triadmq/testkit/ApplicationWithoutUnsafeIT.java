package io.triadmq.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Compression;
import io.triadmq.client.produce.Producer;
import io.triadmq.testing.JvmWithoutUnsafe;
import io.triadmq.testing.JvmWithoutUnsafe.Result;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application's JVM may deny {@code sun.misc.Unsafe}. The client must work there, and the testkit must say what it needs. */
@Tag("release")
final class ApplicationWithoutUnsafeIT {
    private static final String TOPIC = "Orders";

    @TempDir
    private Path directory;

    /** Takes the NameServers. Sends a message with each kind of compression, and ends when all have arrived intact. */
    static final class Application {
        private Application() {}

        public static void main(String[] arguments) throws InterruptedException {
            byte[] body = new byte[10_000];
            Arrays.fill(body, (byte) 'x');
            for (Compression compression : Compression.values()) {
                try (Producer producer = Producer.builder("senders")
                        .nameServers(arguments[0])
                        .compression(compression)
                        .compressionThreshold(1)
                        .sendTimeout(Duration.ofSeconds(60))
                        .build()) {
                    producer.send(new Message(TOPIC, body));
                }
            }
            CountDownLatch remaining = new CountDownLatch(Compression.values().length);
            try (PushConsumer consumer = PushConsumer.builder("readers")
                    .nameServers(arguments[0])
                    .startPosition(StartPosition.first())
                    .subscribe(TOPIC, "*")
                    .startConcurrent(messages -> {
                        messages.stream()
                                .filter(message -> Arrays.equals(body, message.body()))
                                .forEach(message -> remaining.countDown());
                        return ConcurrentListener.Result.SUCCESS;
                    })) {
                remaining.await();
            }
        }
    }

    @Test
    void client_sendsAndReceives() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1, Map.of())) {
            cluster.createTopic(TOPIC, 1);

            Result result = JvmWithoutUnsafe.run(directory, Application.class, cluster.nameServers());

            assertEquals(0, result.exitCode(), result.out() + result.err());
        }
    }

    /** Does not catch the failure, so the JVM ends only if the cluster has stopped its threads. */
    static final class ClusterStarter {
        private ClusterStarter() {}

        public static void main(String[] arguments) {
            EmbeddedCluster.start(1, Map.of()).close();
        }
    }

    @Test
    void cluster_failsWithAnErrorThatNamesTheOption() throws Exception {
        Result result = JvmWithoutUnsafe.run(directory, ClusterStarter.class);

        assertEquals(1, result.exitCode());
        assertTrue(
                result.err()
                        .lines()
                        .anyMatch(line -> line.startsWith("Exception in thread \"main\"")
                                && line.contains("start Java with --sun-misc-unsafe-memory-access=allow")),
                result.err());
    }
}
