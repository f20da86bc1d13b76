package io.triadmq.ops.backup;

import static io.triadmq.ops.backup.BackupFixture.SEGMENT_BYTES;
import static io.triadmq.ops.backup.BackupFixture.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.Broker;
import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.produce.Producer;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Searches by key on a node whose messages are in a distant bucket. */
@Tag("system")
final class ColdReadsIT {
    private static final int MESSAGES = 96;

    @Test
    void searchByKey_fetchesItsHitsTogether_andKeepsToItsLimit(@TempDir Path directory) throws Exception {
        try (MemoryBucket bucket = new MemoryBucket(directory);
                BackupFixture fixture = new BackupFixture(directory);
                Admin admin = new Admin(fixture.nameServers(), Duration.ofSeconds(30));
                Producer producer = Producer.builder("shop")
                        .nameServers(fixture.nameServers())
                        .sendTimeout(Duration.ofSeconds(30))
                        .build()) {
            Broker broker = fixture.start(fixture.configure(
                    "node",
                    "archiveUrl=" + bucket.url("prod"),
                    "archiveInterval=100",
                    "archiveLocalBytes=" + SEGMENT_BYTES));
            for (int i = 0; i < MESSAGES; i++) {
                fixture.send(1);
                producer.send(
                        new Message("Orders", ByteBuffer.allocate(4).putInt(i).array()).withKeys(List.of("order-7")));
            }
            await(() -> broker.status().archivedOnlyBytes() >= 7 * SEGMENT_BYTES);
            bucket.rangeDelayMillis = 60;

            assertEquals(IntStream.range(MESSAGES - 30, MESSAGES).boxed().toList(), search(admin, 30));
            assertEquals(IntStream.range(0, MESSAGES).boxed().toList(), search(admin, 1_000));
            assertTrue(bucket.mostRangesAtOnce.get() >= 4, bucket.mostRangesAtOnce + " requests at once");
        }
    }

    private static List<Integer> search(Admin admin, int most) {
        return admin.messages().byKey("Orders", "order-7", 0, Long.MAX_VALUE, most).stream()
                .map(ReceivedMessage::body)
                .map(body -> ByteBuffer.wrap(body).getInt())
                .sorted()
                .toList();
    }
}
