package io.triadmq.broker.durability;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.consume.internal.offset.LocalOffsets;
import io.triadmq.testing.disk.ForgetfulDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broadcasting consumer that has lost its offset file starts at the end, and skips the messages in between. */
final class BroadcastOffsetsTest {
    private static final String FILE = "offsets/billing/instance-1";

    @Test
    void committedOffset_inANewDirectory_survivesAPowerCut(@TempDir Path directory) throws Exception {
        try (ForgetfulDisk disk = new ForgetfulDisk(directory, 1)) {
            LocalOffsets offsets = new LocalOffsets(
                    disk.root().resolve(FILE), null, true, queue -> CompletableFuture.completedFuture(0L));
            MessageQueue queue = new MessageQueue("Orders", "broker-a", 0);
            offsets.save(queue, 16, 0, 0).get();
            offsets.save(queue, 17, 0, 0).get();

            disk.cutPowerLosingAllUnsynced();
            disk.restart();

            assertEquals(
                    List.of("Orders broker-a 0 17 0"),
                    Files.readAllLines(disk.root().resolve(FILE)));
        }
    }
}
