package io.triadmq.broker.golden;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.archive.ArchivePlace;
import io.triadmq.broker.oldformat.format.CatalogEntry;
import io.triadmq.broker.oldformat.format.CatalogEntry.Origin;
import io.triadmq.broker.service.catalog.setting.AgreedSettings;
import io.triadmq.broker.store.archived.ArchivedSegment;
import io.triadmq.broker.store.catalog.CatalogCodec;
import io.triadmq.broker.store.catalog.CatalogRecord;
import io.triadmq.broker.store.catalog.Cluster;
import io.triadmq.broker.store.catalog.LocalRecord;
import io.triadmq.broker.store.catalog.Member;
import io.triadmq.broker.store.catalog.StoreId;
import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.broker.store.entry.ArchiveCommand;
import io.triadmq.broker.store.entry.AuditCommand;
import io.triadmq.broker.store.entry.CommandRecords;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.entry.DelayCommand;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.LeaseCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.entry.ProducerCommand;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.entry.TimeCommand;
import io.triadmq.broker.store.kv.Table;
import io.triadmq.broker.store.model.FailureKind;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.LeaseId;
import io.triadmq.broker.store.model.NameChange;
import io.triadmq.broker.store.model.OrderKey;
import io.triadmq.broker.store.model.ProducerStamp;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.Retry;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.model.TrashEntry;
import io.triadmq.broker.testing.ApplyDriver;
import io.triadmq.broker.testing.Records;
import io.triadmq.protocol.body.Quota;
import io.triadmq.protocol.deadletter.DeadLetterState;
import io.triadmq.protocol.layout.QueueLayout;
import io.triadmq.protocol.message.MessageRecordBuilder;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Pins the bytes of every command, entry and state row to {@code src/test/resources/golden/level-N.txt}.
 *
 * <p>The file of a released level never changes: a difference means that replicas of two versions would drift apart. Put
 * the change behind the newest level ({@code model.Feature}), use it in that level's history below, and copy the lines
 * that the failure shows into that level's file.
 */
final class GoldenBytesTest {
    private static final Path MODULE = Path.of(System.getProperty("basedir", "."));
    private static final Pattern DECLARATION = Pattern.compile("(field|constant|table|writer) .*");

    @TempDir
    Path directory;

    private static void levelTwo(Transcript log) {
        log.commands("raise", new GroupCommand.RaiseFeatureLevel(2));
    }

    private static void levelThree(Transcript log) {
        log.commands("raise", new GroupCommand.RaiseFeatureLevel(3));
        String quota =
                new String(new Quota(Quota.TOPIC, "T", 1L, 2L, 3L, Quota.UNLIMITED).toJson(), StandardCharsets.UTF_8);
        log.commands(
                "sealing key and quota",
                new MetadataCommand.PutSetting("sealing/key", "53491695581a151b"),
                new MetadataCommand.PutSetting("quota/topic/T", quota));
        log.commands("refound", new GroupCommand.Refound("restored-0123456789abcdef"));
    }

    private static void levelFour(Transcript log) {
        log.commands("raise", new GroupCommand.RaiseFeatureLevel(4));
        orderedLeases(log);
        QueueId resumed = new QueueId(1, 0);
        long loss = log.now() * 1_000;
        log.commands(
                "term after a loss",
                new GroupCommand.StartTerm(1_005, "n0", "10.0.0.1:10911", ApplyDriver.SEGMENT_BYTES));
        log.commands("resumption", new ConsumerCommand.ResumeAfterLoss("billing", "stock@1", resumed, 7, 5, 9));
        log.commands(
                "lock after a loss", new ConsumerCommand.LockQueues("late", "stock@1", List.of(resumed), 60_000, 0));
        log.commands("second resumption", new ConsumerCommand.ResumeAfterLoss("billing", "stock@2", resumed, 7, 5, 12));
        orderPerKey(log);
        managedTransactions(log);
        finishedOffsets(log, loss);
        catalog(log);
        lateHalfMessage(log);
    }

    private static void levelFive(Transcript log) {
        log.commands("raise", new GroupCommand.RaiseFeatureLevel(5));
        waitingSends(log);
        delayedHalfMessage(log);
        trash(log);
        timeSteps(log);
        log.commands("mark a broadcaster", new ConsumerCommand.MarkBroadcaster(-7, 1, 5, 9));
        log.commands(
                "copy a record",
                new GroupCommand.CopyRecord(
                        70,
                        90,
                        new QueueId(1, 1),
                        ByteBuffer.wrap(MessageRecordBuilder.of(Records.record("Orders", 1, new byte[] {1}), 0)
                                .properties("KEYS\u0001k\u0002".getBytes(StandardCharsets.UTF_8))
                                .build()),
                        0));
        log.commands("audit", new AuditCommand(0, 7, "{}"), new AuditCommand(0, 8, "{}"), new AuditCommand(3, 7, "{}"));
        List<ArchivedSegment.Part> parts = List.of(new ArchivedSegment.Part(90, "ab".repeat(32)));
        log.commands(
                "archive segments",
                new ArchiveCommand.AddSegment(new ArchivedSegment(0, 0, 7, parts)),
                new ArchiveCommand.AddSegment(
                        new ArchivedSegment(128, 130, 8, List.of(new ArchivedSegment.Part(200, "cd".repeat(32))))),
                new ArchiveCommand.DropSegments(90));
        log.commands("record a wipe", new ConsumerCommand.RecordWipe());
    }

    private static void levelSix(Transcript log) {
        log.commands("raise", new GroupCommand.RaiseFeatureLevel(6));
        log.commands(
                "term after a power cut",
                new GroupCommand.StartTerm(2_006, "n0", "10.0.0.1:10911", ApplyDriver.SEGMENT_BYTES));
        log.commands(
                "term after a recovery",
                new GroupCommand.StartTerm(102_007, "n0", "10.0.0.1:10911", ApplyDriver.SEGMENT_BYTES));
        log.commands(
                "agree on settings and the archive",
                new MetadataCommand.PutSetting(
                        "agreed/settings",
                        CatalogCodec.encode(new AgreedSettings.Row(5, Map.of("fileReservedTime", "72")))),
                new MetadataCommand.PutSetting(
                        "agreed/archive", CatalogCodec.encode(new ArchivePlace.Mark(5, "/archive", "t", 90, "n0"))));
        log.commands("drop a subscription", new ConsumerCommand.DropSubscription("billing", 1));
        log.commands(
                "mark dead letters",
                new ConsumerCommand.MarkDeadLetters(new QueueId(1, 0), 2, 3, DeadLetterState.RESENT, 1),
                new ConsumerCommand.MarkDeadLetters(new QueueId(1, 0), 1, 300, DeadLetterState.DISCARDED, 1));
        namedTimers(log);
    }

    private static void levelSeven(Transcript log) {
        log.commands("raise", new GroupCommand.RaiseFeatureLevel(7));
        consumptionHistory(log);
        // TopicRolloutTest checks that the leader writes a start with this text.
        log.commands("start on request", new MetadataCommand.PutSetting("rollout/late", """
                {"topics":{"T":{"topicId":1,"start":{"position":2,"leftAt":3,"onRequest":true},"wanted":[],\
                "passedOver":{"queues":{},"missedBy":[],"lastMillis":0}}}}"""));
    }

    private static void levelNine(Transcript log) {
        log.commands("raise", new GroupCommand.RaiseFeatureLevel(9));
        log.commands("create a consumer group", new MetadataCommand.PutGroup(GroupSettings.defaults("starter"), false));
        log.commands("backdate its creation", new ConsumerCommand.BackdateCreation("starter", 64));
        log.commands("record a start", new ConsumerCommand.RecordStart("starter", "Awaited", 900, 7, true, true));
        log.commands(
                "start in all queues",
                new MetadataCommand.PutTopic(Records.topic("Awaited", 1), false, List.of("starter")));
        resends(log);
        log.commands(
                "note a dropped retry", new ConsumerCommand.NoteFailure("starter", 99, 2, "", FailureKind.RESET, 0));
        expiry(log);
    }

    private static void expiry(Transcript log) {
        log.commands("topic for expiry", new MetadataCommand.PutTopic(Records.topic("Offers", 1), false));
        QueueId queue = new QueueId(log.topicId("Offers"), 0);
        byte[] record = Records.record("Offers", 0, new byte[] {1});
        SendRequest.Message lasting = new SendRequest.Message(record, 0);
        List<SendRequest.Message> one = List.of(new SendRequest.Message(record, 0, 30_000));
        long first = log.sends(
                "messages with and without a time to live",
                new SendRequest(queue, List.of(lasting, one.get(0), lasting), null));
        long due = log.now() + 1_500;
        long timer = log.sends(
                "delayed message that expires",
                new SendRequest(queue, one, null, null, new SendRequest.Later(due, Timer.NONE, true)));
        log.commands("timer with a deadline", new DelayCommand.FireTimer(due, timer, queue));
        long half = log.sends(
                "half message that expires", new SendRequest(queue, one, null, new SendRequest.Half("payers", 0)));
        log.commands("commit that sets a deadline", new ProducerCommand.ResolveHalf(half, true, "payers"));
        IndexRow failed = new IndexRow(0, first, record.length, 0, log.now());
        QueueId retries = new QueueId(log.topicId("%RETRY%starter"), 0);
        log.commands(
                "retry that keeps its deadline",
                new DelayCommand.SendBack(Timer.redelivering(
                        failed, retries, log.now() + 10_000, new Retry(1, first), log.now() + 20_000)));
        log.commands(
                "read before expiry",
                new ConsumerCommand.NoteRead("drivers", queue, 0, log.lastReset("drivers", queue), "TAG *"));
        log.commands("note expired messages", new ConsumerCommand.NoteExpired("drivers", queue, 1, 3, log.now()));
    }

    private static void resends(Transcript log) {
        log.commands("topic for dead letters", new MetadataCommand.PutTopic(Records.topic("%DLQ%starter", 1), false));
        log.commands("topic for resends", new MetadataCommand.PutTopic(Records.topic("%RETRY%starter", 1), false));
        QueueId letters = new QueueId(log.topicId("%DLQ%starter"), 0);
        QueueId retries = new QueueId(log.topicId("%RETRY%starter"), 0);
        log.sends("dead letter to resend", Records.request("%DLQ%starter", letters, null, 0, "bad"));
        SendRequest.Letter letter = new SendRequest.Letter(letters, 0, 0);
        log.sends(
                "resend of an open dead letter",
                Records.request("%RETRY%starter", retries, new ProducerStamp(91, 1, 0), 0, "bad")
                        .resending(letter));
        log.sends(
                "resend of a closed dead letter",
                Records.request("%RETRY%starter", retries, new ProducerStamp(92, 1, 0), 0, "bad")
                        .resending(letter));
    }

    private static void levelEight(Transcript log) {
        log.commands("raise", new GroupCommand.RaiseFeatureLevel(8));
        log.commands("count a failure", new ConsumerCommand.CountFailure("late", 90, 4));
        log.commands("note a drop", new ConsumerCommand.NoteFailure("late", 95, 1, "duplicate", FailureKind.DROP, 0));
        log.commands(
                "note an unconfirmed acknowledgement",
                new ConsumerCommand.NoteFailure("late", 96, 2, "", FailureKind.UNCONFIRMED_ACK, 0));
        log.commands("topic for restarts", new MetadataCommand.PutTopic(Records.topic("Restarts", 1), false));
        QueueId queue = new QueueId(log.topicId("Restarts"), 0);
        log.commands(
                "first read", new ConsumerCommand.NoteRead("again", queue, 0, log.lastReset("again", queue), "TAG *"));
        log.commands(
                "reset with a restart",
                new ConsumerCommand.SaveOffsets(
                        List.of(new ConsumerCommand.SaveOffsets.Offset("again", queue, 0)), true));
        rereads(log, queue);
        log.commands("erase a history", new ConsumerCommand.DropSubscription("again", queue.topicId()));
    }

    private static void rereads(Transcript log, QueueId queue) {
        log.sends("message to read again", Records.request("Restarts", queue, null, 0, "twice"));
        log.commands("note a reread", new ConsumerCommand.NoteReread("again", queue, 0, 1));
        log.commands(
                "read again with another filter",
                new ConsumerCommand.NoteRead("again", queue, 0, log.lastReset("again", queue), "TAG paid"));
        log.commands(
                "note an overdue call", new ConsumerCommand.NoteFailure("again", 97, 1, "", FailureKind.OVERDUE, 0));
        log.commands(
                "note an unwanted message",
                new ConsumerCommand.NoteFailure("again", 98, 0, "", FailureKind.UNWANTED, 0));
        log.commands(
                "seek",
                new ConsumerCommand.SaveOffsets(
                        List.of(new ConsumerCommand.SaveOffsets.Offset("again", queue, 1)), true));
    }

    private static void consumptionHistory(Transcript log) {
        log.commands("topic for a history", new MetadataCommand.PutTopic(Records.topic("Stories", 1), false));
        QueueId queue = new QueueId(log.topicId("Stories"), 0);
        log.sends("message before a start", Records.request("Stories", queue, null, 0, "early"));
        log.commands(
                "first offset",
                new ConsumerCommand.SaveOffsets(
                        List.of(new ConsumerCommand.SaveOffsets.Offset("late", queue, 1)), false));
        log.commands(
                "note a read",
                new ConsumerCommand.NoteRead("late", queue, 1, log.lastReset("late", queue), "TAG paid"));
        log.commands(
                "reset past",
                new ConsumerCommand.SaveOffsets(
                        List.of(new ConsumerCommand.SaveOffsets.Offset("moved", queue, 1)), true));
        log.commands(
                "note a failure", new ConsumerCommand.NoteFailure("late", 70, 3, "no VAT rate", FailureKind.ERROR, 0));
        log.commands(
                "note a skip, and forget", new ConsumerCommand.NoteFailure("late", 90, 0, "", FailureKind.SKIP, 80));
        log.commands("drop a history", new ConsumerCommand.DropSubscription("moved", queue.topicId()));
        log.commands("delete a topic with a history", new MetadataCommand.DeleteTopic("Stories"));
        log.commands("purge a history", new MetadataCommand.PurgeTrash(log.lastTrashEntry(), false));
    }

    private static void namedTimers(Transcript log) {
        log.commands("topic for names", new MetadataCommand.PutTopic(Records.topic("Timeouts", 1), false));
        QueueId queue = new QueueId(log.topicId("Timeouts"), 0);
        List<SendRequest.Message> one =
                Records.request("Timeouts", queue, null, 0, "later").messages();
        long due = log.now() + 600_000;
        SendRequest.Later set = new SendRequest.Later(due, Timer.NONE, true, new NameChange("n", false));
        SendRequest.Later cancel = new SendRequest.Later(0, Timer.NONE, true, new NameChange("n", true));
        log.sends("named message", new SendRequest(queue, one, null, null, set));
        long half = log.sends(
                "half message that cancels a name",
                new SendRequest(
                        queue, one, null, new SendRequest.Half("payers", 0, List.of(OrderKey.ofName("n"))), cancel));
        long waiting = log.sends("named message that waits", new SendRequest(queue, one, null, null, set));
        log.commands("advance the timers", new DelayCommand.AdvanceTimers(1_000));
        log.commands("commit a cancel", new ProducerCommand.ResolveHalf(half, true, "payers"));
        log.commands("release a named message", new ProducerCommand.ResolveHalf(waiting, true, ""));
        log.commands("delete a topic with a name", new MetadataCommand.DeleteTopic("Timeouts"));
        log.commands("purge a name", new MetadataCommand.PurgeTrash(log.lastTrashEntry(), false));
    }

    private static void timeSteps(Transcript log) {
        QueueId queue = new QueueId(1, 1);
        long due = log.now() + 600_000;
        long id = log.sends(
                "timer before a step",
                new SendRequest(
                        queue,
                        Records.request("Orders", queue, null, 0, "later").messages(),
                        null,
                        null,
                        new SendRequest.Later(due, Timer.NONE, true)));
        log.commands("step back", new TimeCommand.StepTime(1, log.now() - 100_000, -100_000, "n0", 0));
        log.commands("shift timers", new TimeCommand.ShiftTimers(List.of(due, id), List.of(due, id)));
        log.commands("end the shift", new TimeCommand.ShiftTimers(List.of(), List.of()));
        log.commands("step forward", new TimeCommand.StepTime(2, log.now() + 100_000, 100_000, "", 1));
    }

    private static void trash(Transcript log) {
        log.commands("layout", new MetadataCommand.PutSetting("layout/Orders", "{}"));
        log.commands(
                "topic into the trash",
                new MetadataCommand.DeleteTopic("Orders", new TrashEntry.Origin(41, true, "{}")));
        long topic = log.lastTrashEntry();
        log.commands("undelete a topic", new MetadataCommand.Undelete(true, 41, "Old", List.of("waiting")));
        log.commands("consumer group into the trash", new MetadataCommand.DeleteGroup("billing", true, 42));
        log.commands("undelete a consumer group", new MetadataCommand.Undelete(false, 42, "back", List.of()));
        log.commands("delete it again", new MetadataCommand.DeleteGroup("back", true));
        log.commands("purge", new MetadataCommand.PurgeTrash(log.lastTrashEntry(), false));
        log.commands("expire", new MetadataCommand.PurgeTrash(topic, true));
        ownedCatalog(log);
    }

    /** One record of each kind, because their JSON is part of the format. */
    private static void ownedCatalog(Transcript log) {
        StoreId store = new StoreId(5, 0);
        Member member = new Member(Member.State.SERVING, Member.Ban.NONE, store, List.of("a:1"), 8);
        Cluster cluster = new Cluster(
                        "id", "C", 5, true, "a", 1, 0, List.of(), new TreeMap<>(Map.of("a", member)), true, 0)
                .next(9);
        Topic topic = Topic.empty(43, "T")
                .with("a", new Topic.Part(Records.topic("T", 2)))
                .with(QueueLayout.parse("a:2"), new Topic.Move(1, 44, List.of("a"), 0, List.of(7L)))
                .sealed(new Topic.Seal(45, 0));
        Map<String, String> rows = new TreeMap<>();
        Stream.of(
                        cluster,
                        topic,
                        new CatalogRecord.ConsumerGroup(GroupSettings.defaults("g"), 1, List.of("b"), 42),
                        new CatalogRecord.Subscription("T", "g", 1),
                        new CatalogRecord.Deletion(true, "Orders", 41, 1, 0),
                        new CatalogRecord.OrderEntry("T", "a:2"),
                        new CatalogRecord.TopicBan("T"),
                        new LocalRecord.Home("a", store, List.of("n:1"), 5),
                        new LocalRecord.Promise(2, "b", List.of("c")),
                        new LocalRecord.Copied(),
                        new LocalRecord.Transfer(cluster.version()),
                        new LocalRecord.Joining("id"),
                        new LocalRecord.Contact(100, -1, store),
                        new LocalRecord.Start("T", "g", 100, 5),
                        new LocalRecord.Hold(9, 100, new TreeSet<>(List.of(7L))))
                .forEach(record -> rows.put(record.key(), CatalogCodec.encode(record)));
        GroupCommand.Together effects =
                new GroupCommand.Together(List.of(new MetadataCommand.PutTopic(Records.topic("T", 2), false)));
        log.commands("first catalog with an owner", new MetadataCommand.UpdateCatalog(0, rows, effects));
        log.commands(
                "remove a record",
                new MetadataCommand.UpdateCatalog(1, Map.of("ban/T", ""), new GroupCommand.Together(List.of())));
    }

    private static void waitingSends(Transcript log) {
        QueueId queue = new QueueId(1, 1);
        List<SendRequest.Message> three =
                Records.keyed("Orders", queue, List.of("other", "k", "")).messages();
        long key = OrderKey.ofRecord(three.get(1).record(), 0);
        long half = log.sends(
                "half message with a key",
                new SendRequest(queue, three.subList(1, 2), null, new SendRequest.Half("payers", 0, List.of(key))));
        long first = log.sends(
                "send that waits", new SendRequest(queue, three, new ProducerStamp(12, 0, 0), null, null, true));
        log.commands(
                "release of a send",
                new ProducerCommand.ResolveHalf(half, false, "payers"),
                new ProducerCommand.ResolveHalf(first + three.get(0).size(), true, ""));
    }

    private static void delayedHalfMessage(Transcript log) {
        QueueId queue = new QueueId(1, 1);
        long due = log.now() + 1_500;
        long half = log.sends(
                "delayed half message",
                new SendRequest(
                        queue,
                        Records.request("Orders", queue, null, 0, "later").messages(),
                        null,
                        new SendRequest.Half("payers", 0),
                        new SendRequest.Later(due, Timer.NONE, true)));
        log.commands("commit that sets a timer", new ProducerCommand.ResolveHalf(half, true, "payers"));
        log.commands("timer of a half message", new DelayCommand.FireTimer(due, half, queue));
    }

    private static void lateHalfMessage(Transcript log) {
        QueueId queue = new QueueId(1, 0);
        long half = log.sends(
                "half message before a layout change",
                new SendRequest(
                        queue,
                        Records.request("Orders", queue, null, 0, "late").messages(),
                        null,
                        new SendRequest.Half("payers", 0)));
        log.commands(
                "late queue",
                new MetadataCommand.PutSetting("layout-late/Orders", (half + 1) + " 1 0"),
                new MetadataCommand.PutSetting("layout-release/Orders/passed", "3 0 0"));
        log.commands("commit into the late queue", new ProducerCommand.ResolveHalf(half, true, "payers"));
        log.commands("end of a release", new MetadataCommand.DeleteGroup("passed", true));
    }

    private static void catalog(Transcript log) {
        log.commands("start the catalog", new MetadataCommand.StartCatalog("C", "a", true));
        CatalogEntry merged = CatalogEntry.absent("acl/u").write("b@1.x", 5, Origin.REQUESTED, "{}");
        log.commands(
                "merge",
                new MetadataCommand.PutCatalogEntry(merged, 0, List.of(new MetadataCommand.PutSetting("acl/u", "{}"))));
        log.commands(
                "merge too late",
                new MetadataCommand.PutCatalogEntry(CatalogEntry.absent("acl/u"), merged.hash() + 1, List.of()));
        log.commands(
                "recorded changes",
                new MetadataCommand.PutSetting("acl/u", ""),
                new MetadataCommand.PutTopic(new TopicSettings(0, "shared", 1, 1, 6, 0, false, Map.of()), true),
                new MetadataCommand.PutGroup(GroupSettings.defaults("shared"), false));
        log.commands(
                "recorded deletions",
                new MetadataCommand.DeleteTopic("shared"),
                new MetadataCommand.DeleteGroup("shared", true));
    }

    private static void finishedOffsets(Transcript log, long loss) {
        ConsumerCommand.SaveOffsets.Offset commit =
                new ConsumerCommand.SaveOffsets.Offset("parallel", new QueueId(1, 1), 0, "", 0, loss);
        log.commands("finished offsets", new ConsumerCommand.SaveProgress(commit, "1,2"));
        log.commands("no finished offsets", new ConsumerCommand.SaveProgress(commit, ""));
    }

    private static void orderPerKey(Transcript log) {
        QueueId queue = new QueueId(1, 1);
        TreeMap<Long, Long> keys = new TreeMap<>(Map.of(0L, -7L, 1L, -7L, 2L, 9L));
        log.commands(
                "take by key",
                new LeaseCommand.TakeMessages(
                        "keyed",
                        queue,
                        log.now(),
                        5_000,
                        0,
                        3,
                        List.of(0L, 1L),
                        List.of(),
                        "attempt-1",
                        List.of(),
                        keys));
    }

    private static void managedTransactions(Transcript log) {
        QueueId queue = new QueueId(1, 0);
        List<SendRequest.Message> two =
                Records.request("Orders", queue, null, 0, "a", "b").messages();
        long first = log.sends(
                "ordered half messages",
                new SendRequest(
                        queue, two, new ProducerStamp(11, 0, 0), new SendRequest.Half("payers", 0, List.of(-7L, -7L))));
        GroupCommand commitSecond =
                new ProducerCommand.ResolveHalf(first + two.get(0).size(), true, "payers");
        log.commands("commit that waits", commitSecond);
        log.commands("release", new ProducerCommand.ResolveHalf(first, true, "payers"), commitSecond);
        long plain = log.sends(
                "half messages to park",
                new SendRequest(queue, two, new ProducerStamp(11, 0, 2), new SendRequest.Half("payers", 0)));
        long other = plain + two.get(0).size();
        log.commands(
                "park", new ProducerCommand.GiveUpHalf(plain, queue), new ProducerCommand.GiveUpHalf(other, queue));
        log.commands("recheck", new ProducerCommand.RecheckHalf(plain));
        log.commands("expire parked", new ProducerCommand.ExpireParked(List.of(plain, other)));
    }

    private static void orderedLeases(Transcript log) {
        QueueId queue = new QueueId(1, 1);
        long popTime = log.now();
        log.commands(
                "take in order",
                new LeaseCommand.TakeMessages(
                        "fifo", queue, popTime, 0, 0, 3, List.of(0L, 1L, 2L), List.of(), "", List.of(-7, -7, 9)));
        log.commands(
                "acknowledge early",
                new LeaseCommand.FinishMessages(
                        "fifo", List.of(new LeaseId(queue, 1, popTime), new LeaseId(queue, 2, popTime)), true));
        log.commands(
                "take again in order",
                new LeaseCommand.TakeMessages(
                        "fifo",
                        queue,
                        log.now(),
                        5_000,
                        3,
                        3,
                        List.of(),
                        List.of(new LeaseId(queue, 0, popTime)),
                        "attempt-2",
                        List.of(-7)));
    }

    @Test
    void entriesAndRows_haveTheirGoldenBytes_andEveryCommandIsAmongThem() throws IOException {
        assertEquals(Set.of(CommandRecords.all()), replay(Integer.MAX_VALUE));
    }

    @Test
    void rowsThatAreReadBackAfterRestarts_leadToTheSameBytes() throws IOException {
        replay(3);
    }

    private Set<Class<?>> replay(int entriesPerStart) throws IOException {
        try (Transcript log = new Transcript(directory, entriesPerStart)) {
            new GoldenHistory(log).levelOne();
            assertHistory(1, log.take());
            levelTwo(log);
            assertHistory(2, log.take());
            levelThree(log);
            assertHistory(3, log.take());
            levelFour(log);
            assertHistory(4, log.take());
            levelFive(log);
            assertHistory(5, log.take());
            levelSix(log);
            assertHistory(6, log.take());
            levelSeven(log);
            assertHistory(7, log.take());
            levelEight(log);
            assertHistory(8, log.take());
            levelNine(log);
            assertHistory(9, log.take());
            return log.commandsUsed();
        }
    }

    private static void assertHistory(int level, List<String> actual) throws IOException {
        List<String> golden = golden(level).stream()
                .filter(DECLARATION.asMatchPredicate().negate())
                .toList();
        String entry = "";
        for (int i = 0; i < Math.min(golden.size(), actual.size()); i++) {
            entry = golden.get(i).startsWith("entry ") ? golden.get(i).split(":", 2)[0] : entry;
            assertEquals(golden.get(i), actual.get(i), "level " + level + ", " + entry);
        }
        assertEquals(String.join("\n", golden), String.join("\n", actual), "level " + level);
    }

    @Test
    void everyFieldLimitTableAndWriterOfRows_isInAGoldenFile() throws Exception {
        Set<String> declared = Declarations.of(MODULE.resolve("src/main/java"));
        Set<String> golden = new TreeSet<>(
                allGolden().stream().filter(DECLARATION.asMatchPredicate()).toList());

        assertEquals(List.of(), without(declared, golden), "new, and in no golden file");
        assertEquals(List.of(), without(golden, declared), "in a golden file, and gone or changed");
    }

    @Test
    void everyTableAndRowKind_hasGoldenBytes() throws Exception {
        List<String> kinds = new ArrayList<>();
        for (Table table : Table.values()) {
            kinds.add(table + " .*");
        }
        for (Object number :
                Class.forName("io.triadmq.broker.store.apply.MetaRow").getEnumConstants()) {
            kinds.add("META " + hex(number.toString()) + " .*");
        }
        for (String prefix : List.of("APPLIED", "DELAY_LEVELS", "TERM/", "ADDRESS/")) {
            kinds.add("META " + hex(prefix) + ".*");
        }
        for (Field kind : Class.forName("io.triadmq.broker.store.key.KeyRows").getDeclaredFields()) {
            kind.setAccessible(true);
            kinds.add("KEYS %02x.*".formatted(kind.getInt(null)));
        }
        // POPS: next offset, last attempt, lease, lease of a message that was written again.
        kinds.addAll(List.of("POPS \\w*f{16} .*", "POPS \\w*f{15}e .*", "POPS \\w+ \\w{48}", "POPS \\w+ \\w{128}"));
        // OFFSETS: with and without the number of a reset, and with and without the mark that it is unnoticed.
        List.of(16, 18, 32, 34).forEach(digits -> kinds.add("OFFSETS \\w+ \\w{" + digits + "}"));
        kinds.add("LOCKS \\w+ \\w{48}(\\w\\w)+ff\\w+");
        List<String> golden = allGolden();
        for (String kind : kinds) {
            assertTrue(golden.stream().anyMatch(line -> line.matches("\\+ " + kind)), "no golden row like " + kind);
        }
    }

    private static String hex(String text) {
        return HexFormat.of().formatHex(text.getBytes(StandardCharsets.US_ASCII));
    }

    private static List<String> without(Set<String> all, Set<String> known) {
        return all.stream().filter(line -> !known.contains(line)).toList();
    }

    private static List<String> allGolden() throws IOException {
        List<String> lines = new ArrayList<>();
        for (int level = FeatureLevel.FIRST; level <= FeatureLevel.KNOWN; level++) {
            lines.addAll(golden(level));
        }
        return lines;
    }

    private static List<String> golden(int level) throws IOException {
        return Files.readAllLines(MODULE.resolve("src/test/resources/golden/level-" + level + ".txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
    }
}
