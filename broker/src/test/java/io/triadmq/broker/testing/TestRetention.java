package io.triadmq.broker.testing;

import io.triadmq.broker.config.RetentionConfig;
import io.triadmq.broker.service.messaging.backlog.TopicBacklog;
import io.triadmq.broker.service.messaging.backlog.UnfinishedWork;
import io.triadmq.broker.service.messaging.lane.LaneScans;
import io.triadmq.broker.service.messaging.pop.DeadLetters;
import io.triadmq.broker.service.messaging.timer.OldRecords;
import io.triadmq.broker.service.messaging.timer.TimerService;
import io.triadmq.broker.service.messaging.timer.TimerShift;
import io.triadmq.broker.service.upkeep.retention.DiskUse;
import io.triadmq.broker.service.upkeep.retention.LiveRecords;
import io.triadmq.broker.service.upkeep.retention.LogCompactor;
import io.triadmq.broker.service.upkeep.retention.RetentionService;
import io.triadmq.broker.service.upkeep.retention.UnreadMessages;
import io.triadmq.broker.service.upkeep.retention.UnreadTally;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.store.state.MessageReader;
import io.triadmq.broker.store.state.ReplicaState;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Retention of a {@link TestReplica}, assembled as in a broker, on a disk and a clock of the test's. */
public final class TestRetention implements AutoCloseable {
    public static final Duration KEEP = Duration.ofDays(3);

    public final TimerService timers;
    public final DeadLetters deadLetters;
    public final LogCompactor compactor;
    public final RetentionService service;

    private final TestScheduler thread = new TestScheduler();

    public TestRetention(TestReplica replica, Clock clock, DiskUse disk) {
        Replica whole = replica.replica();
        ReplicaState state = replica.state();
        OldRecords old = new OldRecords(whole.log(), () -> KEEP, clock);
        RetentionConfig config = new RetentionConfig(KEEP, Set.of(4), 0.75, 0.85, true, 0.90, /* deleteEarly= */ true);
        deadLetters = new DeadLetters(
                whole.proposals(), old, state.index(), group -> state.topics().get("%DLQ%" + group));
        timers = new TimerService(
                clock,
                state.leadership(),
                state.topics(),
                state.timers(),
                state.halves().order(),
                whole.lookup(),
                whole.proposals(),
                old,
                new TimerShift(whole.clock()::steps, state.timers(), whole.lookup()),
                thread.get());
        UnfinishedWork work = unfinishedWork(state, whole.reader());
        UnreadMessages unread = new UnreadMessages(
                state.topics(),
                work,
                state.index(),
                state.keys(),
                whole.reader(),
                whole.lookup(),
                () -> clock.millis() - KEEP.toMillis());
        LiveRecords live = new LiveRecords(
                whole,
                pointingToLog(whole.state()),
                whole.state().featureLevel(),
                unread,
                timers,
                deadLetters,
                () -> KEEP);
        compactor = new LogCompactor(
                whole.log(),
                live,
                state.leadership(),
                () -> config,
                () -> TimeUnit.MILLISECONDS.toNanos(clock.millis()));
        service = new RetentionService(
                () -> config,
                whole.log(),
                whole::deleteLogBefore,
                live::neededFrom,
                compactor::release,
                state.keys()::movedRecord,
                unread::firstBefore,
                work::isKept,
                new UnreadTally(),
                disk,
                clock,
                segment -> Duration.between(segment.lastModified(), clock.instant()));
    }

    /** For consumer groups that have nothing but their offsets. */
    public static UnfinishedWork unfinishedWork(ReplicaState state, MessageReader reader) {
        UnfinishedWork.Readers readers = new UnfinishedWork.Readers() {
            @Override
            public Set<String> startedTopics(String group) {
                return Set.of();
            }

            @Override
            public OptionalLong recordedStart(String group, QueueId queue) {
                return OptionalLong.empty();
            }

            @Override
            public OptionalLong start(String group, QueueId queue) {
                return OptionalLong.empty();
            }

            @Override
            public boolean assignsQueues(String group, Set<QueueId> read) {
                return false;
            }

            @Override
            public List<TopicBacklog> passedOver(String group) {
                return List.of();
            }
        };
        return new UnfinishedWork(
                state.topics(),
                state.groups(),
                state.index(),
                state.offsets(),
                state.shared(),
                state.deadLetters(),
                readers,
                new LaneScans(
                        state.groups().lanes(),
                        state.topics(),
                        state.index(),
                        reader,
                        state.offsets(),
                        state.starts(),
                        state.losses()),
                state.featureLevel(),
                () -> true);
    }

    /** Appends about 4 KiB that nothing refers to. */
    public static void appendGarbage(TestReplica replica) throws Exception {
        replica.propose(new MetadataCommand.DeleteTopic("x".repeat(4_096)));
    }

    @Override
    public void close() {
        thread.close();
    }

    public static LiveRecords.Tables pointingToLog(ReplicaState state) {
        return new LiveRecords.Tables(state.topics(), state.index(), state.shared(), state.halves(), state.timers());
    }
}
