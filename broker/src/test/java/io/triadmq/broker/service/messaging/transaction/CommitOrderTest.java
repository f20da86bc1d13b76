package io.triadmq.broker.service.messaging.transaction;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.ProducerCommand;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.model.HalfMessage;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.ProducerStamp;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.testing.MemoryCommitLog;
import io.triadmq.broker.testing.Records;
import io.triadmq.broker.testing.TestReplica;
import io.triadmq.broker.testing.TestScheduler;
import io.triadmq.testing.Waiter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commit order per key on one replica, with the leader's releaser. */
final class CommitOrderTest {
    private final MemoryCommitLog.Stored stored = new MemoryCommitLog.Stored();
    private Path directory;
    private TestReplica replica;
    private TestScheduler thread;
    private QueueId queue;

    @BeforeEach
    void start(@TempDir Path root) throws Exception {
        directory = root;
        lead();
        queue = new QueueId(replica.createTopic("orders", 1), 0);
    }

    private void lead() throws Exception {
        replica = TestReplica.start(directory, stored);
        thread = new TestScheduler();
        new WaitingReleaser(
                        replica.state().halves().order(),
                        replica.state().leadership(),
                        replica.replica().proposals(),
                        thread.get())
                .start();
    }

    @AfterEach
    void stop() {
        thread.close();
        replica.close();
    }

    private long[] send(List<Long> keys) throws Exception {
        SendRequest.Message message =
                Records.request("orders", queue, null, 0, "m").messages().get(0);
        return replica.send(new SendRequest(
                        queue,
                        Collections.nCopies(keys.size(), message),
                        new ProducerStamp(1, 0, 0),
                        new SendRequest.Half("p", 6_000, keys)))
                .positions();
    }

    private boolean resolve(long position, boolean commit) throws Exception {
        return ((CommandResult.Resolved) replica.propose(new ProducerCommand.ResolveHalf(position, commit, "p")))
                .committed();
    }

    private List<IndexRow> delivered(int atLeast) {
        Waiter.within(Duration.ofMinutes(1))
                .everyMillis(1)
                .until(
                        () -> "fewer than " + atLeast + " messages are delivered",
                        () -> replica.state().index().range(queue).next() >= atLeast);
        return replica.state().index().scan(queue, 0, 10_000);
    }

    @Test
    void randomResolutionsAndRestarts_deliverEachKeyUpToItsFirstOpenMessage() throws Exception {
        Random random = new Random(1);
        List<Long> keys = random.longs(150, 1, 25).boxed().toList();
        long[] positions = send(keys);
        Map<Long, Boolean> outcomes = new HashMap<>();
        for (int step = 1; outcomes.size() < positions.length; step++) {
            long position = positions[random.nextInt(positions.length)];
            boolean commit = random.nextInt(4) > 0;
            assertEquals(outcomes.computeIfAbsent(position, first -> commit), resolve(position, commit));
            if (step == 100 || step == 250) {
                stop();
                lead();
            }
            Set<Long> blocked = new HashSet<>();
            List<Long> expected = new ArrayList<>();
            for (int i = 0; i < positions.length; i++) {
                Boolean committed = outcomes.get(positions[i]);
                if (committed == null) {
                    blocked.add(keys.get(i));
                } else if (committed && !blocked.contains(keys.get(i))) {
                    expected.add(positions[i]);
                }
            }
            Function<Long, Long> keyOf = at -> keys.get(Arrays.binarySearch(positions, at));
            assertEquals(
                    expected.stream().collect(Collectors.groupingBy(keyOf)),
                    delivered(expected.size()).stream().map(IndexRow::position).collect(Collectors.groupingBy(keyOf)));
        }
        assertEquals(0, replica.state().halves().order().size());
    }

    @Test
    void hotKey_isReleasedInFewEntries_andEachMessageHasItsOwnId() throws Exception {
        long[] positions = send(Collections.nCopies(501, 7L));
        for (int i = 500; i > 0; i--) {
            resolve(positions[i], true);
        }
        long before = replica.replica().log().status().lastIndex();
        resolve(positions[0], false);
        List<IndexRow> rows = delivered(500);
        assertEquals(before + 2, replica.replica().log().status().lastIndex());
        for (int i = 0; i < rows.size(); i++) {
            assertEquals(positions[i + 1], rows.get(i).position());
            assertNotNull(replica.replica().lookup().find(rows.get(i).visibleAt()));
        }
    }

    @Test
    void retriedBatch_getsItsPositions_andAMessageWithoutKeyDoesNotWait() throws Exception {
        List<Long> keys = Collections.nCopies(3, HalfMessage.UNORDERED);
        long[] positions = send(keys);
        resolve(positions[1], true);
        assertEquals(positions[1], delivered(1).get(0).position());
        assertArrayEquals(positions, send(keys));
    }
}
