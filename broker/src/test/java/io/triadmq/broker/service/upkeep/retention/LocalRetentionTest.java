package io.triadmq.broker.service.upkeep.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.triadmq.broker.config.ArchiveConfig;
import io.triadmq.broker.config.RetentionConfig;
import io.triadmq.broker.service.messaging.pull.QueueReader;
import io.triadmq.broker.service.messaging.pull.Selection;
import io.triadmq.broker.store.archived.ArchiveReadException;
import io.triadmq.broker.store.archived.ArchivedSegment;
import io.triadmq.broker.store.entry.ArchiveCommand;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.testing.MemoryCommitLog;
import io.triadmq.broker.testing.Records;
import io.triadmq.broker.testing.TestClock;
import io.triadmq.broker.testing.TestReplica;
import io.triadmq.broker.testing.TestRetention;
import io.triadmq.raftlog.CommittedEntry;
import io.triadmq.raftlog.SegmentInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica with a small disk, whose days and disk use the test sets. Each day has one segment with one message. */
final class LocalRetentionTest {
    private static final RetentionConfig CONFIG =
            new RetentionConfig(TestRetention.KEEP, Set.of(4), 0.75, 0.85, true, 0.90, /* deleteEarly= */ true);

    private volatile Instant now = Instant.parse("2026-05-01T04:00:00Z");
    private final Clock clock = new TestClock(() -> now);
    private final MemoryCommitLog.Stored stored = new MemoryCommitLog.Stored();
    private TestReplica test;
    private Replica replica;
    private TestRetention parts;
    private RetentionService retention;
    private Supplier<LocalRetention> local;
    private QueueId queue;
    private double used = 0.1;
    private boolean bucketDown;
    private long unreadablePosition = -1;
    private int failedReads;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        test = TestReplica.start(directory, stored, clock::millis);
        replica = test.replica();
        test.propose(new GroupCommand.RaiseFeatureLevel(FeatureLevel.KNOWN));
        queue = new QueueId(test.createTopic("orders", 1), 0);
        replica.wholeLog().readArchiveFrom(this::readArchive);
        parts = new TestRetention(test, clock, () -> used);
        UnreadMessages unread = new UnreadMessages(
                test.state().topics(),
                TestRetention.unfinishedWork(test.state(), replica.reader()),
                test.state().index(),
                test.state().keys(),
                replica.reader(),
                replica.lookup(),
                () -> 0);
        LiveRecords pending = new LiveRecords(
                replica,
                TestRetention.pointingToLog(replica.state()),
                replica.state().featureLevel(),
                unread,
                parts.timers,
                parts.deadLetters,
                CONFIG::keep,
                replica.log()::minPosition);
        Function<SegmentInfo, Duration> ageOf = segment -> Duration.between(segment.lastModified(), now);
        // A new one does not pause after a futile attempt.
        local = () -> new LocalRetention(
                replica,
                replica.state().leadership(),
                new ArchiveConfig.LocalLimits(Duration.ofHours(36), 0),
                replica.wholeLog().archived()::end,
                pending,
                () -> used,
                () -> CONFIG,
                ageOf);
        retention = new RetentionService(
                () -> CONFIG,
                replica.wholeLog(),
                local.get()::expireBefore,
                pending::neededFrom,
                (position, full) -> {},
                test.state().keys()::movedRecord,
                unread::firstBefore,
                () -> true,
                new UnreadTally(),
                local.get()::ratioForExpiry,
                clock,
                ageOf);
    }

    @AfterEach
    void stop() {
        parts.close();
        test.close();
    }

    private void readArchive(ArchivedSegment segment, long position, byte[] target, int offset, int length)
            throws ArchiveReadException {
        if (bucketDown || position == unreadablePosition) {
            failedReads++;
            throw new ArchiveReadException("down");
        }
        CommittedEntry entry = stored.entries().stream()
                .filter(it -> it.position() <= position)
                .reduce((a, b) -> b)
                .orElseThrow();
        int from = (int) (position - entry.position());
        System.arraycopy(entry.payload(), from, target, offset, Math.min(length, entry.payload().length - from));
    }

    private void days(int count) throws Exception {
        for (int day = 0; day < count; day++) {
            test.send(Records.request("orders", queue, null, 0, "message"));
            TestRetention.appendGarbage(test);
            stored.seal(now);
            now = now.plus(Duration.ofDays(1));
            for (SegmentInfo segment :
                    bucketDown ? List.<SegmentInfo>of() : replica.log().segments()) {
                if (segment.sealed()) {
                    test.propose(new ArchiveCommand.AddSegment(new ArchivedSegment(
                            segment.basePosition(),
                            segment.basePosition(),
                            segment.lastModified().toEpochMilli(),
                            List.of(new ArchivedSegment.Part(segment.endPosition(), "ab".repeat(32))))));
                }
            }
            local.get().check();
            retention.check();
            replica.forgetDeleted();
        }
    }

    private int readFrom(long offset) throws IOException {
        return new QueueReader(test.state().index(), replica.reader())
                .read(queue, offset, Selection.ALL, 100, 1 << 20)
                .count();
    }

    private long localSegments() {
        return replica.log().segments().stream().filter(SegmentInfo::sealed).count();
    }

    @Test
    void messages_outliveTheLocalLimit_andExpireWithTheRetentionTime() throws Exception {
        days(6);
        assertEquals(1, localSegments());
        assertEquals(new QueueRange(3, 6), test.state().index().range(queue));
        assertEquals(3, readFrom(3));
        assertEquals(3, replica.wholeLog().archived().between(0, Long.MAX_VALUE).size());
    }

    @Test
    void batch_endsBeforeTheFirstMessageThatTheArchiveLacks_afterOneMiss() throws Exception {
        days(6);
        unreadablePosition = test.state().index().scan(queue, 4, 1).get(0).position();
        assertEquals(1, readFrom(3));
        assertEquals(1, failedReads);
        assertThrows(ArchiveReadException.class, () -> readFrom(4));
        assertEquals(2, failedReads);
    }

    @Test
    void fullDiskWithoutABucket_dropsNothingThatIsUnread_andAFailedReadIsNoExpiry() throws Exception {
        test.propose(new MetadataCommand.PutGroup(GroupSettings.defaults("stopped"), false));
        test.propose(new ConsumerCommand.SaveOffsets(
                List.of(new ConsumerCommand.SaveOffsets.Offset("stopped", queue, 0)), false));
        days(3);
        bucketDown = true;
        used = 0.97;
        days(5);
        assertEquals(5, localSegments());
        assertEquals(new QueueRange(0, 8), test.state().index().range(queue));
        assertThrows(ArchiveReadException.class, () -> readFrom(0));

        // Listing a segment is the one write that a full disk allows, and frees it.
        bucketDown = false;
        replica.setDiskFull(true);
        SegmentInfo oldest = replica.log().segments().get(0);
        test.propose(new ArchiveCommand.AddSegment(new ArchivedSegment(
                oldest.basePosition(),
                oldest.basePosition(),
                0,
                List.of(new ArchivedSegment.Part(oldest.endPosition(), "ab".repeat(32))))));
        local.get().check();
        assertEquals(4, localSegments());
        assertEquals(8, readFrom(0));
    }
}
