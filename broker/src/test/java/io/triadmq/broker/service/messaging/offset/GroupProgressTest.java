package io.triadmq.broker.service.messaging.offset;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.service.messaging.consume.GroupReads;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.lane.Share;
import io.triadmq.broker.store.entry.LeaseCommand.FinishMessages;
import io.triadmq.broker.store.entry.LeaseCommand.TakeMessages;
import io.triadmq.broker.store.model.LeaseId;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.testing.MemoryCommitLog;
import io.triadmq.broker.testing.Records;
import io.triadmq.broker.testing.TestConsumers;
import io.triadmq.broker.testing.TestReplica;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.ConsumeFromWhere;
import io.triadmq.protocol.body.ConsumeStats;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.body.SubscriptionData;
import io.triadmq.protocol.message.TagExpression;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class GroupProgressTest {
    private static ConsumerMember member(String group, MessageModel model) {
        return new ConsumerMember(
                group,
                "c1",
                "1.1.1.1:1",
                "JAVA",
                513,
                ConsumeType.CONSUME_PASSIVELY,
                model,
                ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET,
                Map.of("orders", SubscriptionData.ofTags("orders", TagExpression.ALL, 1)));
    }

    /** Broadcasting consumers store their offsets locally, so the broker would report a backlog that never shrinks. */
    @Test
    void groupThatBroadcasts_hasNothingLeft(@TempDir Path directory) throws Exception {
        GroupDirectory members = new GroupDirectory();
        try (TestReplica replica = TestReplica.start(directory, new MemoryCommitLog.Stored())) {
            QueueId queue = new QueueId(replica.createTopic("orders", 1), 0);
            replica.send(Records.fill("orders", queue, 10));
            members.update(
                    "n1",
                    "c1",
                    List.of(member("sharing", MessageModel.CLUSTERING), member("each", MessageModel.BROADCASTING)));
            GroupProgress progress = new GroupProgress(
                    replica.state().topics(),
                    replica.state().groups(),
                    replica.state().index(),
                    replica.state().offsets(),
                    replica.state().shared(),
                    TestConsumers.starts(replica.state()),
                    TestConsumers.recorded(replica.replica()),
                    members,
                    new GroupReads(),
                    Share.Source.NONE,
                    "broker-a");
            assertEquals(Map.of("orders", 10L), progress.left("sharing"));
            assertEquals(Map.of(), progress.left("each"));
        }
    }

    /** This happens when dead letters are resent to a consumer group that has never consumed a retry. */
    @Test
    void retriesOfAGroupThatHasReadNone_areLeft(@TempDir Path directory) throws Exception {
        try (TestReplica replica = TestReplica.start(directory, new MemoryCommitLog.Stored())) {
            QueueId queue = new QueueId(replica.createTopic("%RETRY%G", 1), 0);
            GroupProgress progress = new GroupProgress(
                    replica.state().topics(),
                    replica.state().groups(),
                    replica.state().index(),
                    replica.state().offsets(),
                    replica.state().shared(),
                    TestConsumers.starts(replica.state()),
                    TestConsumers.recorded(replica.replica()),
                    new GroupDirectory(),
                    new GroupReads(),
                    Share.Source.NONE,
                    "broker-a");
            assertEquals(Map.of(), progress.left("G"));
            replica.send(Records.fill("%RETRY%G", queue, 3));
            assertEquals(Map.of("%RETRY%G", 3L), progress.left("G"));
        }
    }

    private static long taken(GroupProgress progress, TopicSettings topic) {
        return progress.of("G", topic).values().iterator().next().pullOffset();
    }

    @Test
    void messagesThatMembersHaveAndDidNotFinish_areUnderWay_whileThereAreMembers(@TempDir Path directory)
            throws Exception {
        GroupDirectory members = new GroupDirectory();
        GroupReads pulled = new GroupReads();
        try (TestReplica replica = TestReplica.start(directory, new MemoryCommitLog.Stored())) {
            QueueId queue = new QueueId(replica.createTopic("orders", 1), 0);
            replica.send(Records.fill("orders", queue, 10));
            TopicSettings topic = replica.state().topics().get("orders");
            GroupProgress progress = new GroupProgress(
                    replica.state().topics(),
                    replica.state().groups(),
                    replica.state().index(),
                    replica.state().offsets(),
                    replica.state().shared(),
                    TestConsumers.starts(replica.state()),
                    TestConsumers.recorded(replica.replica()),
                    members,
                    pulled,
                    Share.Source.NONE,
                    "broker-a");
            pulled.recordPulled("G", queue, 4);
            assertEquals(0, taken(progress, topic), "nobody is there to finish them");
            members.update("n1", "c1", List.of(member("G", MessageModel.CLUSTERING)));
            assertEquals(4, taken(progress, topic));

            replica.propose(
                    new TakeMessages("G", queue, 1, 60_000, 0, 6, List.of(0L, 1L, 2L, 3L, 4L, 5L), List.of(), ""));
            assertEquals(6, taken(progress, topic), "taken one by one");
        }
    }

    @Test
    void messagesAcknowledgedBehindAnOpenOne_areNeitherBacklogNorInFlight(@TempDir Path directory) throws Exception {
        GroupDirectory members = new GroupDirectory();
        members.update("n1", "c1", List.of(member("G", MessageModel.CLUSTERING)));
        try (TestReplica replica = TestReplica.start(directory, new MemoryCommitLog.Stored())) {
            QueueId queue = new QueueId(replica.createTopic("orders", 1), 0);
            replica.send(Records.fill("orders", queue, 205));
            List<Long> taken = LongStream.range(0, 200).boxed().toList();
            replica.propose(new TakeMessages("G", queue, 1, 60_000, 0, 200, taken, List.of()));
            replica.propose(new FinishMessages(
                    "G",
                    taken.stream()
                            .skip(1)
                            .map(offset -> new LeaseId(queue, offset, 1))
                            .toList()));
            GroupProgress progress = new GroupProgress(
                    replica.state().topics(),
                    replica.state().groups(),
                    replica.state().index(),
                    replica.state().offsets(),
                    replica.state().shared(),
                    TestConsumers.starts(replica.state()),
                    TestConsumers.recorded(replica.replica()),
                    members,
                    new GroupReads(),
                    Share.Source.NONE,
                    "broker-a");

            assertEquals(Map.of("orders", 6L), progress.left("G"));
            assertEquals(6, progress.lags("G").get(0).backlog());
            assertEquals(1, progress.lags("G").get(0).inFlight());
            byte[] json =
                    new ConsumeStats(progress.of("G", replica.state().topics().get("orders")), 0).toJson();
            ConsumeStats.OffsetWrapper told = BodyCodec.decode(json, ConsumeStats.class)
                    .offsetTable()
                    .values()
                    .iterator()
                    .next();
            assertEquals(6, told.backlog());
            assertEquals(0, told.consumerOffset());
        }
    }
}
