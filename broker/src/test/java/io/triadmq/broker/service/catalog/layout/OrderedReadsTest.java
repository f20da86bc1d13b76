package io.triadmq.broker.service.catalog.layout;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.store.entry.ConsumerCommand.LockQueues;
import io.triadmq.broker.store.entry.ConsumerCommand.SaveOffsets;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.testing.MemoryCommitLog;
import io.triadmq.broker.testing.Records;
import io.triadmq.broker.testing.TestReplica;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OrderedReadsTest {
    @Test
    void topic_isReadInOrder_untilItsLastOrderlyConsumerGroupIsDeleted(@TempDir Path directory) throws Exception {
        MemoryCommitLog.Stored log = new MemoryCommitLog.Stored();
        QueueId locked;
        QueueId popped;
        try (TestReplica replica = TestReplica.start(directory, log)) {
            locked = new QueueId(replica.createTopic("locked", 1), 0);
            popped = new QueueId(replica.createTopic("popped", 1), 0);
            QueueId plain = new QueueId(replica.createTopic("plain", 1), 0);
            replica.propose(new MetadataCommand.PutGroup(Records.orderedPerKey("fifo", 16), false));
            // The second request of B renews its lock.
            for (String group : List.of("A", "B", "B")) {
                replica.propose(new MetadataCommand.PutGroup(GroupSettings.defaults(group), false));
                replica.propose(new LockQueues(group, "client", List.of(locked), 60_000, 0));
            }
            replica.propose(new SaveOffsets(
                    List.of(new SaveOffsets.Offset("fifo", popped, 0), new SaveOffsets.Offset("A", plain, 0)), false));
            assertOrdered(replica, Set.of(locked.topicId(), popped.topicId()));

            deleteGroup(replica, "A");
            assertOrdered(replica, Set.of(locked.topicId(), popped.topicId()));
            deleteGroup(replica, "B");
            assertOrdered(replica, Set.of(popped.topicId()));
            replica.propose(new LockQueues("fifo", "client", List.of(locked), 60_000, 0));
        }
        try (TestReplica restarted = TestReplica.start(directory, log)) {
            assertOrdered(restarted, Set.of(locked.topicId(), popped.topicId()));
            deleteGroup(restarted, "fifo");
            assertOrdered(restarted, Set.of());
        }
    }

    private static void deleteGroup(TestReplica replica, String group) throws Exception {
        replica.propose(new MetadataCommand.DeleteGroup(group, true));
    }

    private static void assertOrdered(TestReplica replica, Set<Integer> topicIds) {
        ReplicaState state = replica.state();
        OrderedReads reads = new OrderedReads(
                state.topics(), state.groups(), state.offsets(), state.locks(), state.settings(), state.catalog());
        assertEquals(topicIds, reads.topicIds());
        for (TopicSettings topic : state.topics().all()) {
            assertEquals(topicIds.contains(topic.id()), reads.includes(topic), topic.name());
        }
    }
}
