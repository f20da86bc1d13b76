package io.triadmq.broker.store.entry;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.oldformat.format.CatalogEntry;
import io.triadmq.broker.oldformat.format.CatalogEntry.Origin;
import io.triadmq.broker.store.archived.ArchivedSegment;
import io.triadmq.broker.store.bytes.ByteSink;
import io.triadmq.broker.store.model.FailureKind;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.LeaseId;
import io.triadmq.broker.store.model.Move;
import io.triadmq.broker.store.model.ProducerStamp;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.Retry;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.model.TrashEntry;
import io.triadmq.broker.testing.Records;
import io.triadmq.protocol.deadletter.DeadLetterState;
import io.triadmq.protocol.message.MessageRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

class EntryPayloadProperties {
    @Provide
    Arbitrary<SendRequest> requests() {
        Arbitrary<QueueId> queues = Combinators.combine(
                        Arbitraries.integers().greaterOrEqual(0),
                        Arbitraries.integers().greaterOrEqual(0))
                .as(QueueId::new);
        Arbitrary<ProducerStamp> stamps = Combinators.combine(
                        Arbitraries.longs(),
                        Arbitraries.integers().greaterOrEqual(0),
                        Arbitraries.longs().greaterOrEqual(0))
                .as(ProducerStamp::new)
                .injectNull(0.4);
        Arbitrary<SendRequest.Message> messages = Combinators.combine(
                        Arbitraries.integers().between(0, 300), Arbitraries.integers())
                .as((bytes, tag) -> new SendRequest.Message(Records.record("t", 0, new byte[bytes]), tag));
        return Combinators.combine(queues, messages.list().ofMinSize(1).ofMaxSize(5), stamps)
                .as(SendRequest::new);
    }

    @Property(tries = 300)
    void messageBatch_comesBackAsItWas(
            @ForAll("requests") SendRequest first,
            @ForAll("requests") SendRequest second,
            @ForAll long logTime,
            @ForAll boolean withCommands) {
        List<SendRequest> requests = List.of(first, second, first);
        GroupCommand[] commands =
                withCommands ? new GroupCommand[] {new ProducerCommand.ResolveHalf(1, true, "g")} : new GroupCommand[0];
        byte[] payload = Payloads.batch(logTime, requests, commands);
        assertEquals(withCommands ? EntryFormat.BOTH : EntryFormat.MESSAGES, EntryFormat.kindOf(payload));
        assertEquals(logTime, EntryFormat.logTimeOf(payload));
        MessageBatchCursor cursor = new MessageBatchCursor();
        cursor.open(payload);
        assertEquals(requests.size(), cursor.requestCount());
        for (SendRequest request : requests) {
            cursor.nextRequest();
            assertEquals(request.queue(), new QueueId(cursor.topicId(), cursor.queueNumber()));
            assertEquals(request.stamp(), cursor.stamp());
            assertEquals(request.messages().size(), cursor.messageCount());
            for (SendRequest.Message message : request.messages()) {
                cursor.nextMessage();
                assertEquals(message.tagHash(), cursor.tagHash());
                byte[] stored =
                        Arrays.copyOfRange(payload, cursor.recordAt(), cursor.recordAt() + cursor.recordBytes());
                assertEquals(logTime, MessageRecord.storeTimestamp(stored, 0));
                MessageRecord.setStoreTimestamp(stored, 0, 0);
                assertArrayEquals(message.record(), stored);
            }
        }
        List<GroupCommand> behind =
                withCommands ? new CommandCodec().decode(payload, cursor.end(), at -> {}) : List.of();
        assertEquals(List.of(commands), behind);
        assertTrue(withCommands || cursor.end() == payload.length, "nothing else is behind the records");
    }

    @Property(tries = 500)
    void damagedBatch_isRefused_neverMisread(@ForAll("requests") SendRequest request, @ForAll Random random) {
        byte[] payload = Payloads.batch(5, List.of(request, request));
        byte[] cut = Arrays.copyOf(
                payload, EntryFormat.PREFIX_BYTES + random.nextInt(payload.length - EntryFormat.PREFIX_BYTES));
        assertThrows(UnreadableEntryException.class, () -> walk(cut));
    }

    private static void walk(byte[] payload) {
        MessageBatchCursor cursor = new MessageBatchCursor();
        cursor.open(payload);
        for (int r = 0; r < cursor.requestCount(); r++) {
            cursor.nextRequest();
            cursor.skipMessages();
        }
    }

    @Example
    void oneKibibyteMessages_costLittleMoreThanTheirRecords() {
        List<SendRequest> requests = new ArrayList<>();
        int recordBytes = 0;
        for (int i = 0; i < 100; i++) {
            SendRequest request = Records.request(
                    "orders", new QueueId(300, 7), new ProducerStamp(-1L, 3, 1_000_000 + i), 99, "x".repeat(1024));
            recordBytes += request.messages().get(0).record().length;
            requests.add(request);
        }
        int batch = Payloads.batch(System.currentTimeMillis(), requests).length;
        int alone = Payloads.batch(System.currentTimeMillis(), requests.subList(0, 1)).length;
        assertTrue(batch <= recordBytes * 1.03, batch + " bytes for " + recordBytes);
        assertTrue(alone <= recordBytes / 100 * 1.05, alone + " bytes for " + recordBytes / 100);
    }

    @Example
    void everyCommand_comesBackAsItWas() {
        List<QueueId> queues = List.of(new QueueId(1, 2), new QueueId(3, 0));
        List<GroupCommand> commands = List.of(
                new GroupCommand.StartTerm(7, "n1", "h:1", 1 << 30),
                new MetadataCommand.PutTopic(
                        new TopicSettings(0, "t", 4, 8, 6, 1, true, Map.of("a", "b", "c", "d")),
                        true,
                        List.of("g", "h")),
                new MetadataCommand.DeleteTopic("t"),
                new MetadataCommand.PutGroup(GroupSettings.defaults("g"), false),
                new MetadataCommand.DeleteGroup("g", true),
                new MetadataCommand.DeleteTopic("t", new TrashEntry.Origin(7, true, "{}")),
                new MetadataCommand.DeleteGroup("g", true, 7),
                new MetadataCommand.Undelete(true, 7, "t", List.of("g")),
                new MetadataCommand.UpdateCatalog(
                        3,
                        Map.of("k", "v"),
                        new GroupCommand.Together(List.of(new MetadataCommand.DeleteTopic("t")), List.of(9))),
                new MetadataCommand.PurgeTrash(7, true),
                new TimeCommand.StepTime(1, 5, -7, "n0", 9),
                new TimeCommand.ShiftTimers(List.of(1L, 2L), List.of()),
                new AuditCommand(3, 7, "{}"),
                new ArchiveCommand.AddSegment(
                        new ArchivedSegment(0, 1, 7, List.of(new ArchivedSegment.Part(90, "ab".repeat(32))))),
                new ArchiveCommand.DropSegments(90),
                new ConsumerCommand.SaveOffsets(
                        List.of(new ConsumerCommand.SaveOffsets.Offset("g", queues.get(0), Long.MAX_VALUE)), true),
                new ConsumerCommand.SaveOffsets(
                        List.of(new ConsumerCommand.SaveOffsets.Offset("g", queues.get(0), 4, "c", 2, 1L << 40)),
                        false),
                new ConsumerCommand.SaveOffsets(List.of(), false),
                new ConsumerCommand.LockQueues("g", "c", queues, 60_000, 7),
                new ConsumerCommand.UnlockQueues("g", "c", queues, 8),
                new ConsumerCommand.ReleaseLocks("g", "c", 1_700_000_060_000L),
                new ConsumerCommand.ForgetFormerOwner("g", "c", new QueueId(1, 2)),
                new ConsumerCommand.SaveProgress(
                        new ConsumerCommand.SaveOffsets.Offset("g", new QueueId(1, 2), 3, "c", 4, 5), "1,z"),
                new ConsumerCommand.MarkBroadcaster(-1, 2, 3, 4),
                new ConsumerCommand.MarkDeadLetters(new QueueId(1, 2), 3, 4, DeadLetterState.DISCARDED, 2),
                new ConsumerCommand.NoteRead("g", new QueueId(1, 2), 3, 4, "TAG a"),
                new ConsumerCommand.NoteFailure("g", 5, 6, "no VAT rate", FailureKind.SKIP, 4),
                new ConsumerCommand.CountFailure("g", 5, 7),
                new ConsumerCommand.NoteReread("g", new QueueId(1, 2), 3, 4),
                new ConsumerCommand.NoteExpired("g", new QueueId(1, 2), 3, 4, 5),
                new ConsumerCommand.RecordWipe(),
                new ConsumerCommand.DropSubscription("g", 3),
                new ConsumerCommand.RecordStart("g", "t", 5, 7, true, false),
                new ConsumerCommand.BackdateCreation("g", 5),
                new ConsumerCommand.ResumeAfterLoss("g", "c", new QueueId(1, 2), 3, 4, 5),
                new ProducerCommand.FenceProducer(queues.get(0), -5, 2, false, -1),
                new ProducerCommand.ExpireProducers(123),
                new ProducerCommand.FenceProducer(queues.get(1), 5, 3, true, 40),
                new ProducerCommand.ResolveHalf(Long.MAX_VALUE, true, "pg"),
                new ProducerCommand.BeginTransaction(1L << 40, "p", 6_000),
                new ProducerCommand.CheckHalves(List.of(1L, 1L << 40), 30_000),
                new ProducerCommand.GiveUpHalf(77, queues.get(1)),
                new ProducerCommand.RecheckHalf(77),
                new ProducerCommand.ExpireParked(List.of(77L, 78L)),
                new ProducerCommand.ForgetResolutions(88),
                new DelayCommand.FireTimer(1L << 41, 1L << 40, queues.get(0)),
                new DelayCommand.AdvanceTimers(1_800_000),
                new DelayCommand.RecallTimer(1L << 41, 0),
                new DelayCommand.SendBack(
                        new Timer(0, Timer.NONE, queues.get(1), 1L << 40, 91, -7, new Retry(16, 5), Timer.NONE), true),
                new DelayCommand.SendBack(
                        new Timer(9, Timer.NONE, queues.get(1), 1L << 40, 91, -7, new Retry(1, 5), Timer.NONE), false),
                new LeaseCommand.TakeMessages(
                        "g",
                        queues.get(1),
                        1L << 41,
                        60_000,
                        1L << 40,
                        (1L << 40) + 9,
                        List.of(1L << 40, (1L << 40) + 7),
                        List.of(new LeaseId(queues.get(1), 5, 1L << 40))),
                new LeaseCommand.FinishMessages("g", List.of(new LeaseId(queues.get(0), 1L << 40, 1L << 41))),
                new LeaseCommand.PostponeMessage("g", new LeaseId(queues.get(1), 0, 0), 10_000),
                new LeaseCommand.PostponeMessage("g", new LeaseId(queues.get(1), 0, 0), 10_000, true),
                new LeaseCommand.TakeMessages("g", queues.get(0), 1, 2, 3, 3, List.of(), List.of(), "attempt"),
                kept(queues.get(1)),
                // The record follows 3 bytes of framing and 3 of fields.
                new GroupCommand.CopyRecord(5, 9, new QueueId(0, 1), ByteBuffer.wrap(new byte[] {1, 2}), 6),
                new DelayCommand.PutDelayLevels("1s 2d", true),
                new MetadataCommand.PutSetting("user/a", "{}"),
                new MetadataCommand.StartCatalog("C", "a", true),
                new MetadataCommand.PutCatalogEntry(
                        CatalogEntry.absent("user/ä").purge("a@1", 5).write("b@2", 1, Origin.REQUESTED, "{}"),
                        -7,
                        List.of(new MetadataCommand.DeleteTopic("t"))),
                new GroupCommand.Refound("restored-0123456789abcdef"),
                together(new MetadataCommand.DeleteTopic("t"), new DelayCommand.RecallTimer(1, 2)),
                new GroupCommand.RaiseFeatureLevel(1));
        byte[] payload = Payloads.commands(9, commands.toArray(new GroupCommand[0]));
        assertEquals(EntryFormat.COMMANDS, EntryFormat.kindOf(payload));
        assertEquals(commands, decode(payload));
        assertEquals(
                CommandRecords.all().length,
                commands.stream().map(Object::getClass).distinct().count(),
                "none forgotten");
    }

    /** Builds the decoded form, which has the byte offset of each inner command after the 3-byte header. */
    private static GroupCommand together(GroupCommand first, GroupCommand second) {
        return new GroupCommand.Together(
                List.of(first, second), List.of(3, 3 + new CommandCodec().encode(first).length));
    }

    /** Builds the decoded form, which has the byte offset of the record at the command's end. */
    private static GroupCommand kept(QueueId queue) {
        byte[] record = {1, 2, 3};
        IndexRow row = new IndexRow(5, 1L << 40, record.length, -7, 1000, new Move(1L << 40, false, null));
        GroupCommand inNoLog = new LeaseCommand.KeepMessage("g", queue, row, ByteBuffer.wrap(record), 0);
        int at = new CommandCodec().encode(inNoLog).length - record.length;
        return new LeaseCommand.KeepMessage("g", queue, row, ByteBuffer.wrap(record), at);
    }

    private static byte[] command(int level, int number, byte[] fields) {
        byte[] one = new ByteSink(64)
                .putVarint(level)
                .putVarint(number)
                .putVarint(fields.length)
                .putBytes(fields)
                .toArray();
        return CommandCodec.payload(List.of(one), 1);
    }

    private static List<GroupCommand> decode(byte[] payload) {
        return new CommandCodec().decode(payload, EntryFormat.PREFIX_BYTES, at -> {});
    }

    @Example
    void unknownFields_areSkipped() {
        // Field 3000 of a later version, a varint, before the known field 8, a string.
        byte[] fields = new ByteSink(16)
                .putVarint(3000 << 3)
                .putVarint(5)
                .putVarint(8 << 3 | 2)
                .putVarint(1)
                .putByte('t')
                .toArray();
        assertEquals(List.of(new MetadataCommand.DeleteTopic("t")), decode(command(1, 3, fields)));
    }

    @Example
    void unknownCommand_stopsTheReplica_unlessItMayBeSkipped() {
        UnreadableEntryException e = assertThrows(
                UnreadableEntryException.class, () -> decode(command(FeatureLevel.KNOWN + 1, 99, new byte[0])));
        assertTrue(e.getMessage().contains("needs feature level " + (FeatureLevel.KNOWN + 1)), e.getMessage());
        assertThrows(NewerEntryException.class, () -> decode(command(FeatureLevel.KNOWN + 1, 3, new byte[0])));
        assertThrows(NewerEntryException.class, () -> decode(command(2, 99, new byte[0])));
        assertEquals(Arrays.asList((GroupCommand) null), decode(command(0, 99, new byte[] {1, 2, 3})));
        byte[] unknownKind = command(1, 3, new byte[0]);
        unknownKind[0] = 9;
        assertThrows(UnreadableEntryException.class, () -> EntryFormat.kindOf(unknownKind));
    }
}
