package io.triadmq.broker.service.messaging.pop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.service.messaging.consume.WaitReasons;
import io.triadmq.broker.store.entry.LeaseCommand.FinishMessages;
import io.triadmq.broker.store.entry.LeaseCommand.TakeMessages;
import io.triadmq.broker.store.model.LeaseId;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.state.SharedQueues;
import io.triadmq.broker.testing.MemoryCommitLog;
import io.triadmq.broker.testing.Records;
import io.triadmq.broker.testing.TestReplica;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LeaseLimitTest {
    @Test
    void conditionsAndPops_doNotCountAllLeasesOncePerQueue(@TempDir Path directory) throws Exception {
        int groups = 100;
        try (TestReplica replica = TestReplica.start(directory, new MemoryCommitLog.Stored())) {
            QueueId queue = new QueueId(replica.createTopic("orders", 1), 0);
            replica.send(Records.fill("orders", queue, 2));
            for (int group = 0; group < groups; group++) {
                replica.propose(new TakeMessages("G" + group, queue, 1, 60_000, 0, 1, List.of(0L), List.of()));
            }
            List<String> calls = new ArrayList<>();
            SharedQueues recorded = (SharedQueues) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {SharedQueues.class}, (proxy, method, arguments) -> {
                        calls.add(method.getName());
                        return method.invoke(replica.state().shared(), arguments);
                    });
            LeaseLimit limit = new LeaseLimit(
                    replica.state().topics(),
                    replica.state().groups(),
                    replica.state().index(),
                    recorded,
                    replica.state().leadership(),
                    groups);

            assertEquals(groups, limit.conditions(0, new WaitReasons()).size());
            for (int group = 0; group < groups; group++) {
                assertTrue(limit.isReached("G" + group, queue));
                assertTrue(limit.stopsLookahead("G" + group, queue));
            }

            // Two counts are normal. A pause of the JVM adds one, because the cached share expires.
            int counts = Collections.frequency(calls, "leasedInAll");
            assertTrue(counts < groups / 2, counts + " counts");

            replica.propose(new FinishMessages("G0", List.of(new LeaseId(queue, 0, 1))));
            assertFalse(limit.isReached("G1", queue), "an acknowledgement makes room at once");
            replica.propose(new TakeMessages("new", queue, 1, 60_000, 0, 1, List.of(0L), List.of()));
            assertTrue(limit.isReached("G1", queue), "a pop takes the room at once");
        }
    }

    @Test
    void limit_stopsOnlyTheConsumerGroupThatFillsIt_andIsAnErrorWhileMessagesWait(@TempDir Path directory)
            throws Exception {
        int count = LeaseLimit.GUARANTEED_PER_QUEUE;
        try (TestReplica replica = TestReplica.start(directory, new MemoryCommitLog.Stored())) {
            QueueId queue = new QueueId(replica.createTopic("orders", 1), 0);
            for (int sent = 0; sent < count; sent += 1_000) {
                replica.send(Records.fill("orders", queue, 1_000));
            }
            replica.propose(new TakeMessages(
                    "G",
                    queue,
                    1,
                    60_000,
                    0,
                    count,
                    LongStream.range(0, count).boxed().toList(),
                    List.of()));
            LeaseLimit limit = new LeaseLimit(
                    replica.state().topics(),
                    replica.state().groups(),
                    replica.state().index(),
                    replica.state().shared(),
                    replica.state().leadership(),
                    count);

            assertFalse(new LeaseLimit(
                            replica.state().topics(),
                            replica.state().groups(),
                            replica.state().index(),
                            replica.state().shared(),
                            replica.state().leadership(),
                            count + 1L)
                    .isReached("G", queue));
            assertTrue(limit.isReached("G", queue));
            assertFalse(limit.isReached("other", queue));
            assertEquals(List.of(), limit.conditions(0, new WaitReasons()));

            replica.send(Records.fill("orders", queue, 1));
            assertEquals("G", limit.conditions(0, new WaitReasons()).get(0).subject());
            assertTrue(limit.conditions(0, new WaitReasons()).get(0).fails());

            replica.propose(new FinishMessages("G", List.of(new LeaseId(queue, 5, 1))));
            assertEquals(List.of(), limit.conditions(0, new WaitReasons()));
        }
    }
}
