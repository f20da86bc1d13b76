package io.triadmq.raftlog.jraft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.raftlog.jraft.transport.CountingDeflate;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CompressionIT {
    private static final String LARGE = "order ".repeat(2_000);

    @Test
    void mixedGroup_storesEqualLogs_andNoEventLoopCompresses(@TempDir Path root) throws Exception {
        CountingDeflate[] nodes = {new CountingDeflate(), new CountingDeflate(), null};
        try (Group group = new Group(root, 3)) {
            group.compression = node -> nodes[node];
            group.notPreferred = Set.of(1, 2);
            group.startAll();
            Group.awaitTrue("n0 leads", () -> group.awaitLeader() == 0);
            Group.awaitTrue("n1 gets a compressed entry", () -> {
                group.mustAppend(LARGE);
                return nodes[1].expanded.get() > 0;
            });
            group.awaitEqual();

            int before = nodes[1].expanded.get();
            group.mustAppend(LARGE, 10);
            group.awaitEqual();
            assertTrue(nodes[1].expanded.get() >= before + 10);

            group.stop(1);
            group.mustAppend(LARGE, 10);
            group.start(1);
            group.awaitEqual();

            assertEquals(
                    0,
                    nodes[0].compressedOn.stream()
                            .filter(thread -> thread.startsWith("raft-client"))
                            .count());
            Group.awaitTrue("the round trip is known", () -> group.log(0).roundTripNanos() > 0);
        }
    }
}
