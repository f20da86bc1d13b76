package io.triadmq.broker.service.upkeep.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.store.entry.ConsumerCommand.SaveOffsets;
import io.triadmq.broker.store.entry.DelayCommand;
import io.triadmq.broker.store.entry.LeaseCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.Retry;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.testing.MemoryCommitLog;
import io.triadmq.broker.testing.Records;
import io.triadmq.broker.testing.TestReplica;
import io.triadmq.broker.testing.TestRetention;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UnreadMessagesTest {
    private static final long NONE = Long.MAX_VALUE;

    private TestReplica replica;
    private UnreadMessages unread;
    private QueueId queue;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        replica = TestReplica.start(directory, new MemoryCommitLog.Stored());
        ReplicaState state = replica.state();
        unread = new UnreadMessages(
                state.topics(),
                TestRetention.unfinishedWork(state, replica.replica().reader()),
                state.index(),
                state.keys(),
                replica.replica().reader(),
                replica.replica().lookup(),
                () -> 0);
        queue = new QueueId(replica.createTopic("orders", 1), 0);
        replica.send(Records.fill("orders", queue, 10));
    }

    @AfterEach
    void stop() {
        replica.close();
    }

    private long position(int offset) {
        return replica.state().index().scan(queue, offset, 1).get(0).position();
    }

    private void read(String group, QueueId from, long offset) throws Exception {
        replica.propose(new MetadataCommand.PutGroup(GroupSettings.defaults(group), true));
        replica.propose(new SaveOffsets(List.of(new SaveOffsets.Offset(group, from, offset)), false));
    }

    private void sendBack(QueueId retries, int offset) throws Exception {
        Retry retry = new Retry(1, position(offset));
        replica.propose(new DelayCommand.SendBack(
                new Timer(0, Timer.NONE, retries, position(offset), 100, 0, retry, Timer.NONE)));
    }

    @Test
    void whatNobodyReads_isUnread() {
        assertEquals(position(0), unread.firstBefore(NONE, false));
        assertEquals(NONE, unread.firstBefore(position(0), false));
    }

    @Test
    void slowestGroup_decides() throws Exception {
        read("fast", queue, 10);
        assertEquals(NONE, unread.firstBefore(NONE, false));
        read("slow", queue, 4);
        assertEquals(position(4), unread.firstBefore(NONE, false));
    }

    /** Otherwise one message that is never acknowledged would keep all later messages from deletion. */
    @Test
    void messagesOfASharedQueue_areReadWhenTheyAreTaken() throws Exception {
        replica.propose(new MetadataCommand.PutGroup(GroupSettings.defaults("g"), true));
        replica.propose(new LeaseCommand.TakeMessages("g", queue, 1, 60_000, 0, 4, List.of(0L, 1L, 2L, 3L), List.of()));
        assertEquals(0, replica.state().offsets().get("g", queue).orElseThrow());
        assertEquals(position(4), unread.firstBefore(NONE, true));
    }

    @Test
    void groupThatHasBegunOnAnotherQueue_hasReadNothingOfThisOne() throws Exception {
        QueueId first = new QueueId(replica.createTopic("pairs", 2), 0);
        QueueId second = new QueueId(first.topicId(), 1);
        read("g", queue, 10);
        replica.send(Records.fill("pairs", first, 1));
        replica.send(Records.fill("pairs", second, 1));
        read("g", first, 1);
        long expected = replica.state().index().scan(second, 0, 1).get(0).position();
        assertEquals(expected, unread.firstBefore(NONE, false));
    }

    @Test
    void topicThatNoGroupReads_isNotAwaited_exceptRetriesOfAGroup() throws Exception {
        assertEquals(NONE, unread.firstBefore(NONE, true));
        QueueId retries = new QueueId(replica.createTopic("%RETRY%g", 1), 0);
        sendBack(retries, 7);
        assertEquals(NONE, unread.firstBefore(NONE, true));
        replica.propose(new MetadataCommand.PutGroup(GroupSettings.defaults("g"), true));
        assertEquals(position(7), unread.firstBefore(NONE, true));
        read("g", queue, 4);
        assertEquals(position(4), unread.firstBefore(NONE, true));
    }

    /** A retry queue is ordered by redelivery, so the positions of its records need not increase. */
    @Test
    void retriedMessage_isFoundBehindOneThatWasStoredLater() throws Exception {
        QueueId retries = new QueueId(replica.createTopic("%RETRY%g", 1), 0);
        read("g", queue, 10);
        sendBack(retries, 7);
        sendBack(retries, 3);
        assertEquals(position(3), unread.firstBefore(NONE, false));
        read("g", retries, 2);
        assertEquals(NONE, unread.firstBefore(NONE, false));
    }
}
