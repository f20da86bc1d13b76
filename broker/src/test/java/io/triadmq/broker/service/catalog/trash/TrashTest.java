package io.triadmq.broker.service.catalog.trash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.service.messaging.pop.HeldMessages;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.ProposalOutcomes;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.entry.DelayCommand;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.LeaseCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.entry.ProducerCommand;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.entry.SendResult;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.Lease;
import io.triadmq.broker.store.model.ProducerStamp;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.broker.store.model.TrashEntry;
import io.triadmq.broker.store.state.MessageLookup;
import io.triadmq.broker.store.state.MessageReader;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.store.state.SharedQueues;
import io.triadmq.broker.store.state.Trash;
import io.triadmq.broker.testing.ApplyDriver;
import io.triadmq.broker.testing.MemoryCommitLog;
import io.triadmq.broker.testing.Records;
import io.triadmq.broker.testing.TestClock;
import io.triadmq.broker.testing.TestReplica;
import io.triadmq.broker.testing.TestRetention;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.SystemTopic;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The trash of one broker group, judged by what clients can read. */
final class TrashTest {
    private static final List<String> TOPICS = List.of("A", "B", "LongerName");
    private static final List<String> GROUPS = List.of("g", "h");

    private final MemoryCommitLog.Stored log = new MemoryCommitLog.Stored();
    private final AtomicLong clock = new AtomicLong(1_700_000_000_000L);
    private final Random random = new Random(0);
    private final List<Topic> topics = new ArrayList<>();
    private final List<Group> groups = new ArrayList<>();

    /** A producer numbers its sends by topic name. */
    private final Map<String, ProducerStamp> lanes = new HashMap<>();

    @TempDir
    Path directory;

    private TestReplica replica;
    private long deletions;

    /** A topic or a consumer group. Without a name it is deleted; without an entry as well, it is purged. */
    private static class Named {
        @Nullable
        String name;

        long entry = -1;
    }

    private static final class Topic extends Named {
        QueueId queue = new QueueId(0, 0);
        final List<String> bodies = new ArrayList<>();
        final Map<Long, String> sentAt = new HashMap<>();
        final Map<GroupCommand, String> pending = new LinkedHashMap<>();
    }

    private static final class Group extends Named {
        final Map<Topic, Long> offsets = new HashMap<>();
    }

    @BeforeEach
    void start() throws Exception {
        replica = TestReplica.start(directory, log, clock::get);
    }

    @AfterEach
    void stop() {
        replica.close();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void randomHistory_showsClientsExactlyWhatIsNotDeleted_andReplicasAgree(long seed) throws Exception {
        random.setSeed(seed);
        for (int step = 0; step < 400; step++) {
            clock.addAndGet(10);
            step("m" + step);
            if (step % 150 == 149) {
                stop();
                start();
            }
            check("seed " + seed + ", step " + step);
        }
        try (ApplyDriver single = new ApplyDriver(directory.resolve("single"));
                ApplyDriver batched = new ApplyDriver(directory.resolve("batched"))) {
            single.applyRest(log.entries(), entry -> true);
            batched.applyRest(log.entries(), entry -> random.nextInt(20) == 0);
            assertEquals(single.dump(), batched.dump());
        }
    }

    private void step(String body) throws Exception {
        String topicName = TOPICS.get(random.nextInt(TOPICS.size()));
        String groupName = GROUPS.get(random.nextInt(GROUPS.size()));
        Topic topic = named(topics, topicName);
        Group group = named(groups, groupName);
        int choice = random.nextInt(12);
        if (choice == 0) {
            changeLife(topics, topic, topicName, new MetadataCommand.DeleteTopic(topicName));
        } else if (choice == 1) {
            changeLife(groups, group, groupName, new MetadataCommand.DeleteGroup(groupName, true));
        } else if (choice < 4) {
            // Timers fire and producers commit, whatever has become of their topic.
            for (Topic each : topics) {
                for (GroupCommand end :
                        each.pending.keySet().stream().limit(random.nextInt(2)).toList()) {
                    clock.addAndGet(10);
                    replica.propose(end);
                    each.bodies.add(each.pending.remove(end));
                }
            }
        } else if (topic == null) {
            if (choice < 6) {
                create(topicName);
            } else {
                changeLife(topics, null, topicName, new MetadataCommand.DeleteTopic(topicName));
            }
        } else if (choice < 6) {
            if (group == null) {
                group = new Group();
                group.name = groupName;
                groups.add(group);
                replica.propose(new MetadataCommand.PutGroup(GroupSettings.defaults(groupName), false));
            }
            long offset = random.nextInt(topic.bodies.size() + 1);
            replica.propose(new ConsumerCommand.SaveOffsets(
                    List.of(new ConsumerCommand.SaveOffsets.Offset(groupName, topic.queue, offset)), true));
            group.offsets.put(topic, offset);
        } else {
            send(topic, body, choice - 6);
        }
    }

    private static <T extends Named> @Nullable T named(List<T> all, String name) {
        return all.stream().filter(each -> name.equals(each.name)).findFirst().orElse(null);
    }

    private Topic create(String name) throws Exception {
        Topic topic = new Topic();
        topic.name = name;
        topic.queue = new QueueId(replica.createTopic(name, 1), 0);
        topics.add(topic);
        return topic;
    }

    /** Deletes the holder of a name. If the name is free, gives it to something from the trash, or purges that. */
    private void changeLife(List<? extends Named> all, @Nullable Named holder, String name, GroupCommand deletion)
            throws Exception {
        List<? extends Named> trashed =
                all.stream().filter(each -> each.entry >= 0).toList();
        if (holder != null) {
            holder.entry = delete(deletion);
            holder.name = null;
        } else if (!trashed.isEmpty()) {
            Named chosen = trashed.get(random.nextInt(trashed.size()));
            if (random.nextInt(4) == 0) {
                replica.propose(new MetadataCommand.PurgeTrash(chosen.entry, false));
                undelete(chosen.entry, name);
            } else {
                undelete(chosen.entry, name);
                chosen.name = name;
            }
            chosen.entry = -1;
        }
    }

    private long delete(GroupCommand deletion) throws Exception {
        long origin = ++deletions;
        replica.propose(
                deletion instanceof MetadataCommand.DeleteGroup group
                        ? new MetadataCommand.DeleteGroup(group.name(), true, origin)
                        : new MetadataCommand.DeleteTopic(
                                ((MetadataCommand.DeleteTopic) deletion).name(),
                                new TrashEntry.Origin(origin, false, "")));
        return trash().all().stream().mapToLong(TrashEntry::id).max().orElseThrow();
    }

    private Trash trash() {
        return replica.state().topics().trash();
    }

    private void undelete(long entry, String name) throws Exception {
        TrashEntry found = trash().all().stream()
                .filter(each -> each.id() == entry)
                .findFirst()
                .orElse(null);
        if (found != null) {
            replica.propose(new MetadataCommand.Undelete(
                    found.topic() != null, found.origin().id(), name, List.of()));
        }
        if (found != null && found.group() != null && !found.closed()) {
            replica.propose(new MetadataCommand.PutGroup(GroupSettings.defaults(name), false));
        }
    }

    /** @param kind 0 is a half message, 1 a delayed one, and any other an idempotent send */
    private void send(Topic topic, String body, int kind) throws Exception {
        String name = Objects.requireNonNull(topic.name);
        List<SendRequest.Message> messages =
                Records.request(name, topic.queue, null, 0, body).messages();
        long position;
        if (kind == 0) {
            position = replica.send(new SendRequest(topic.queue, messages, null, new SendRequest.Half("payers", 0)))
                    .positions()[0];
            topic.pending.put(new ProducerCommand.ResolveHalf(position, true, "payers"), body);
        } else if (kind == 1) {
            long due = clock.get() + 5;
            position = replica.send(new SendRequest(
                            topic.queue, messages, null, null, new SendRequest.Later(due, Timer.NONE, true)))
                    .positions()[0];
            topic.pending.put(new DelayCommand.FireTimer(due, position, topic.queue), body);
        } else {
            ProducerStamp stamp = lanes.getOrDefault(name, new ProducerStamp(7, 0, 0));
            SendResult result = replica.send(new SendRequest(topic.queue, messages, stamp));
            while (result.status() == SendResult.Status.SEQUENCE_GAP || result.status() == SendResult.Status.FENCED) {
                stamp = new ProducerStamp(7, stamp.epoch() + 1, 0);
                result = replica.send(new SendRequest(topic.queue, messages, stamp));
            }
            assertEquals(SendResult.Status.STORED, result.status());
            lanes.put(name, new ProducerStamp(7, stamp.epoch(), stamp.firstSequence() + 1));
            position = result.positions()[0];
            topic.bodies.add(body);
        }
        topic.sentAt.put(position, body);
    }

    private static String text(byte[] records, int at) {
        return MessageRecord.topic(records, at) + ":"
                + new String(
                        records,
                        MessageRecord.bodyAt(records, at),
                        MessageRecord.bodyLength(records, at),
                        StandardCharsets.UTF_8);
    }

    private void check(String where) throws IOException {
        ReplicaState state = replica.state();
        MessageReader reader = replica.replica().reader();
        MessageLookup lookup = replica.replica().lookup();
        for (Topic topic : topics) {
            List<IndexRow> rows = state.index().scan(topic.queue, 0, 1_000);
            if (topic.name != null) {
                assertEquals(
                        topic.queue.topicId(),
                        Objects.requireNonNull(state.topics().get(topic.name)).id(),
                        where);
                byte[] records = reader.read(topic.queue, rows);
                List<String> pulled = new ArrayList<>();
                for (int at = 0; at < records.length; at += MessageRecord.totalSize(records, at)) {
                    pulled.add(text(records, at));
                }
                assertEquals(
                        topic.bodies.stream()
                                .map(body -> topic.name + ":" + body)
                                .toList(),
                        pulled,
                        where);
            } else {
                assertNull(state.topics().get(topic.queue.topicId()), where);
            }
            Map<Long, String> ids = new HashMap<>(topic.sentAt);
            rows.forEach(row -> ids.put(row.visibleAt(), topic.bodies.get((int) row.queueOffset())));
            for (Map.Entry<Long, String> id : ids.entrySet()) {
                byte[] record = lookup.readAt(id.getKey());
                assertEquals(
                        topic.name == null ? null : topic.name + ":" + id.getValue(),
                        record == null ? null : text(record, 0),
                        where);
                assertTrue(topic.name != null || lookup.findExpired(id.getKey()) == null, where);
            }
            for (String name : topic.name == null ? List.<String>of() : GROUPS) {
                Group group = named(groups, name);
                assertEquals(group != null, state.groups().get(name) != null, where);
                assertEquals(
                        group == null ? -1 : group.offsets.getOrDefault(topic, -1L),
                        state.offsets().get(name, topic.queue).orElse(-1),
                        where);
            }
        }
        assertTrue(GROUPS.containsAll(state.offsets().groups()), where);
    }

    @Test
    void leases_holdNoLogInTheTrash_andComeBackWithTheirConsumerGroupOrTopic() throws Exception {
        Topic topic = create("A");
        send(topic, "leased", 2);
        replica.propose(new MetadataCommand.PutGroup(GroupSettings.defaults("g"), false));
        replica.propose(
                new LeaseCommand.TakeMessages("g", topic.queue, clock.get(), 60_000, 0, 1, List.of(0L), List.of(), ""));
        SharedQueues shared = replica.state().shared();
        HeldMessages held = new HeldMessages(shared, replica.state().index(), () -> 0);
        Lease lease = Objects.requireNonNull(shared.lease("g", topic.queue, 0));

        long group = delete(new MetadataCommand.DeleteGroup("g", true));
        assertEquals(Long.MAX_VALUE, held.oldestPosition());
        assertNull(shared.lease("g", topic.queue, 0));
        undelete(group, "h");
        long trashed = delete(new MetadataCommand.DeleteTopic("A"));
        assertEquals(Long.MAX_VALUE, held.oldestPosition());
        assertEquals(0, shared.leasedInAll());
        undelete(trashed, "B");

        assertEquals(lease, shared.lease("h", topic.queue, 0));
        assertEquals(topic.sentAt.keySet(), Set.of(held.oldestPosition()));
    }

    @Test
    void retention_isNotHeldBack_countsWhatItTakes_andEmptiesTheTrash() throws Exception {
        Topic topic = create("A");
        for (int kind : new int[] {1, 0, 0, 2}) {
            send(topic, "m", kind);
        }
        List<GroupCommand> ends = List.copyOf(topic.pending.keySet());
        long entry = delete(new MetadataCommand.DeleteTopic("A"));
        replica.propose(ends.get(1));
        ReplicaState state = replica.state();
        MessageLookup lookup = replica.replica().lookup();
        assertTrue(lookup.movedIntoDeletedTopic(
                Objects.requireNonNull(state.index().get(topic.queue, 1)).visibleAt()));
        assertEquals(entry, state.topics().trash().all().iterator().next().id());
        CommandProposer proposer = new CommandProposer(
                replica.replica().proposals(), new ProposalOutcomes(state.leadership(), () -> false));
        AtomicLong logStart = new AtomicLong();
        TrashUpkeep upkeep =
                new TrashUpkeep(state.topics(), state.leadership(), proposer, logStart::get, () -> Long.MAX_VALUE);

        TestRetention.appendGarbage(replica);
        log.seal(Instant.ofEpochMilli(clock.get()));
        try (TestRetention retention =
                new TestRetention(replica, new TestClock(() -> Instant.ofEpochMilli(clock.get())), () -> 0.86)) {
            retention.compactor.compact(Long.MAX_VALUE, true);
        }
        upkeep.expire();
        assertEquals(
                Long.MAX_VALUE,
                Math.min(state.halves().oldestPosition(), state.timers().oldestPosition()));
        assertEquals(
                2,
                Objects.requireNonNull(trash().ofTopic(topic.queue.topicId())).dropped());

        logStart.set(entry + 1);
        for (int round = 0; round < 2; round++) {
            upkeep.expire();
            replica.createTopic("B", 1);
        }
        assertEquals(List.of(), List.copyOf(trash().all()));
        assertEquals(0, state.index().usedQueues(topic.queue.topicId()));
    }

    @Test
    void halfMessageInTheTrash_isNotShownAsGivenUp() throws Exception {
        Topic topic = create("A");
        QueueId givenUp = create(SystemTopic.TRANSACTION_GIVEN_UP).queue;
        send(topic, "m", 0);
        delete(new MetadataCommand.DeleteTopic("A"));
        clock.addAndGet(1_000);

        replica.propose(
                new ProducerCommand.GiveUpHalf(topic.sentAt.keySet().iterator().next(), givenUp));

        assertEquals(0, replica.state().index().range(givenUp).next());
        assertFalse(replica.state().halves().unresolved(0, 1).isEmpty());
    }
}
