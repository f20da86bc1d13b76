package io.triadmq.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SendResult;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs a consumer with default settings in a JVM whose heap is smaller than the backlog. */
final class SmallHeapIT {
    @RegisterExtension
    static final TriadMqExtension MQ = TriadMqExtension.singleBroker();

    /** Takes the NameServers, the topic, and the number of messages to consume. */
    static final class Application {
        private Application() {}

        public static void main(String[] arguments) throws Exception {
            String topic = arguments[1];
            CountDownLatch remaining = new CountDownLatch(Integer.parseInt(arguments[2]));
            CountDownLatch databaseIsBack = new CountDownLatch(1);
            try (PushConsumer consumer = PushConsumer.builder(topic + "-readers")
                    .nameServers(arguments[0])
                    .startPosition(StartPosition.first())
                    .subscribe(topic, "*")
                    .startConcurrent(messages -> {
                        ReceivedMessage message = messages.get(0);
                        // The first message of each queue is slow, so the consumer has time to read ahead.
                        if (message.queueOffset() == 0 && !databaseIsBack.await(3, TimeUnit.SECONDS)) {
                            databaseIsBack.countDown();
                        }
                        if (message.body().length > 0) {
                            remaining.countDown();
                        }
                        return ConcurrentListener.Result.SUCCESS;
                    })) {
                remaining.await();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "Backlog, 32, 2000, 50000, false",
        "ManyQueues, 250, 2000, 50000, false",
        "Compressed, 1, 500, 400000, true"
    })
    @Timeout(180)
    void backlog_isConsumedWithoutAnOutOfMemoryError(
            String topic, int queues, int messages, int bodyBytes, boolean compressible, @TempDir Path directory)
            throws Exception {
        MQ.createTopic(topic, queues);
        byte[] body = new byte[bodyBytes];
        if (!compressible) {
            new Random(1).nextBytes(body);
        }
        try (Producer producer = Producer.builder("senders")
                .nameServers(MQ.nameServers())
                .compressionThreshold(compressible ? 1 : Integer.MAX_VALUE)
                .sendTimeout(Duration.ofSeconds(60))
                .build()) {
            List<CompletableFuture<SendResult>> sends = new ArrayList<>();
            for (int i = 0; i < messages; i++) {
                sends.add(producer.sendAsync(new Message(topic, body)));
            }
            sends.forEach(CompletableFuture::join);
        }

        Path output = directory.resolve("output.txt");
        Process application = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx64m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Application.class.getName(),
                        MQ.nameServers(),
                        topic,
                        String.valueOf(messages))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertEquals(0, application.waitFor(), Files.readString(output));
        } finally {
            application.destroyForcibly();
        }
    }
}
