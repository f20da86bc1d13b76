package io.triadmq.broker.wiring;

import io.triadmq.broker.archive.Archiver;
import io.triadmq.broker.cluster.peer.DiskPressure;
import io.triadmq.broker.cluster.peer.FollowerStates;
import io.triadmq.broker.config.ArchiveConfig;
import io.triadmq.broker.config.DevelopmentMode;
import io.triadmq.broker.config.StoreConfig;
import io.triadmq.broker.service.catalog.trash.TrashUpkeep;
import io.triadmq.broker.service.messaging.lane.LaneScans;
import io.triadmq.broker.service.upkeep.backlog.BacklogConditions;
import io.triadmq.broker.service.upkeep.members.LeaderTransfer;
import io.triadmq.broker.service.upkeep.retention.DiskSpace;
import io.triadmq.broker.service.upkeep.retention.DiskUse;
import io.triadmq.broker.service.upkeep.retention.DiskWatch;
import io.triadmq.broker.service.upkeep.retention.FollowerDisks;
import io.triadmq.broker.service.upkeep.retention.LiveRecords;
import io.triadmq.broker.service.upkeep.retention.LocalRetention;
import io.triadmq.broker.service.upkeep.retention.LogCompactor;
import io.triadmq.broker.service.upkeep.retention.LogDiskUse;
import io.triadmq.broker.service.upkeep.retention.RetentionService;
import io.triadmq.broker.service.upkeep.retention.TopicRetention;
import io.triadmq.broker.service.upkeep.retention.UnreadMessages;
import io.triadmq.broker.service.upkeep.retention.UnreadTally;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.threads.BrokerThreads;
import io.triadmq.protocol.env.Environment;
import io.triadmq.raftlog.LogStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.ZoneId;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assembles and schedules retention and the disk space check. */
final class RetentionTasks {
    private static final Logger LOG = LoggerFactory.getLogger(RetentionTasks.class);

    private static final long RETENTION_MILLIS = 10_000;

    private static final long BACKLOGS_MILLIS = 10_000;

    private static final long ROOM_MILLIS = 1_000;
    /** Topics keep messages for whole hours. */
    private static final long TOPICS_MILLIS = 600_000;
    /** Short, because a fast disk can write several gigabytes between two checks. */
    private static final long DISK_MILLIS = 2_000;

    final UnreadTally unreadTally = new UnreadTally();
    final DiskPressure disks;
    final LogCompactor compactor;
    final BacklogAssembly backlogs;

    private final NodeBase node;
    private final Replica replica;
    private final LeaderTransfer leaderTransfer;
    private final DiskWatch diskWatch;
    private final Map<Path, FileStore> fileStores = new ConcurrentHashMap<>();
    private final RetentionService log;
    private final LocalRetention local;
    private final TopicRetention topics;
    private final TrashUpkeep trash;
    private final FollowerDisks followerDisks;
    private final BacklogConditions backlogConditions;

    RetentionTasks(NodeBase node, ServiceLayer services, FollowerStates followers, Optional<Archiver> archiver) {
        this.node = node;
        this.replica = node.replica();
        this.leaderTransfer = services.leaderTransfer;
        ReplicaState state = node.state();
        StoreConfig store = node.config().store();
        followerDisks = new FollowerDisks(() -> node.roster().current().voters().size());
        disks = new DiskPressure(
                replica, replica.state().leadership(), services.producing.sends, followers, followerDisks);
        Clock clock = node.clock().withZone(ZoneId.systemDefault());
        LongSupplier now = () -> Math.min(replica.appliedTime(), services.clocks.expiryMillis());
        LongSupplier expiredBefore = () -> now.getAsLong() - node.live().keep().toMillis();
        trash = new TrashUpkeep(
                state.topics(), state.leadership(), services.proposer, replica.wholeLog()::minPosition, expiredBefore);
        services.conditions.watch(trash::conditions);
        backlogs = new BacklogAssembly(node, services);
        UnreadMessages unread = new UnreadMessages(
                state.topics(),
                backlogs.work,
                state.index(),
                state.keys(),
                replica.waitingReader(),
                replica.waitingLookup(),
                expiredBefore);
        LiveRecords live = new LiveRecords(
                replica,
                pointingToLog(node.state()),
                node.state().featureLevel(),
                unread,
                services.producing.timers,
                services.consuming.deadLetters,
                node.live()::keep);
        compactor = new LogCompactor(
                replica.wholeLog(), live, node.leadership(), node.live()::retention, Environment.current()::nanoTime);
        services.conditions.watch(compactor::conditions);

        double stopWrites = node.config().retention().stopWrites();
        DiskUse disk = new LogDiskUse(
                () -> Math.max(used(store.logDirectory()), used(store.stateDirectory())),
                stopWrites,
                replica.log()::lastSegmentUse);
        diskWatch = new DiskWatch(stopWrites, disk, clock, disks::setRoom, this::transferLeadership);
        backlogConditions = new BacklogConditions(
                backlogs.work,
                backlogs.survey,
                backlogs.idle,
                state.leadership(),
                disk,
                services.producing.sends::isDiskFull,
                services.producing.sends::setCauseOfFullDisk);
        services.conditions.watch(backlogConditions::current);

        ArchiveConfig archive = ArchiveConfig.of(node.config());
        local = new LocalRetention(
                replica,
                replica.state().leadership(),
                archive == null ? null : archive.local(),
                () -> archiver.map(Archiver::storedUpTo).orElse(0L),
                new LiveRecords(
                        replica,
                        pointingToLog(node.state()),
                        node.state().featureLevel(),
                        unread,
                        services.producing.timers,
                        services.consuming.deadLetters,
                        node.live()::keep,
                        replica.log()::minPosition),
                disk,
                node.live()::retention,
                services.clocks::ageOf);
        log = new RetentionService(
                node.live()::retention,
                replica.wholeLog(),
                local::expireBefore,
                () -> Math.min(
                        live.neededFrom(),
                        unlessFull(
                                local::ratioForExpiry,
                                archiver.map(Archiver::neededFrom).orElse(Long.MAX_VALUE))),
                compactor::release,
                (end, from) -> state.keys()
                        .movedRecord(end, from, at -> !replica.waitingLookup().movedIntoDeletedTopic(at)),
                unread::firstBefore,
                backlogs.work::isKept,
                unreadTally,
                local::ratioForExpiry,
                clock,
                services.clocks::ageOf);
        topics = new TopicRetention(state.topics(), state.index(), state.shared(), now, replica::dropIndexBefore);
    }

    /**
     * Drops the archiver's pin on a nearly full disk, so that a lagging archive does not stop sends. The archive then
     * resumes after a gap, with a new checkpoint. This does not apply in small-disk mode.
     */
    private long unlessFull(DiskUse disk, long position) {
        try {
            return position == Long.MAX_VALUE
                            || disk.ratio() >= node.live().retention().cleanForcibly()
                    ? Long.MAX_VALUE
                    : position;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void start() {
        BrokerThreads threads = node.threads();
        repeat(threads.retention(), this::forgetDeleted, 0, RETENTION_MILLIS);
        repeat(threads.retention(), backlogs::scanLanes, 0, LaneScans.SCAN_MILLIS);
        repeat(threads.retention(), topics::check, 0, TOPICS_MILLIS);
        repeat(threads.retention(), log::check, 0, RETENTION_MILLIS);
        repeat(threads.retention(), backlogConditions::check, 0, BACKLOGS_MILLIS);
        repeat(threads.retention(), backlogs.unreadTopics::check, RETENTION_MILLIS, RETENTION_MILLIS);
        repeat(threads.retention(), trash::expire, RETENTION_MILLIS, RETENTION_MILLIS);
        repeat(
                threads.retention(),
                () -> {
                    local.check();
                    log.checkRoom();
                },
                ROOM_MILLIS,
                ROOM_MILLIS);
        repeat(
                threads.retention(),
                () -> compactor.compact(followerDisks.wantedBefore(), /* forWantOfRoom= */ true),
                ROOM_MILLIS,
                ROOM_MILLIS);
        repeat(threads.checks(), diskWatch::check, 1_000, DISK_MILLIS);
        repeat(threads.timer(), disks::askFollowers, DiskPressure.ASK_MILLIS, DiskPressure.ASK_MILLIS);
    }

    private static void repeat(ScheduledExecutorService thread, Runnable work, long firstMillis, long delayMillis) {
        var unused = thread.scheduleWithFixedDelay(work, firstMillis, delayMillis, TimeUnit.MILLISECONDS);
    }

    /** Starts to delete expired data, whatever the hour. */
    void deleteExpired() {
        node.threads().retention().execute(log::deleteExpired);
        node.threads().retention().execute(topics::check);
    }

    private void forgetDeleted() {
        try {
            replica.forgetDeleted();
        } catch (RuntimeException e) {
            LOG.error("the index still has entries of deleted messages; retrying", e);
        }
    }

    /** Caches the {@link FileStore}, because each lookup parses the whole mount table. */
    private double used(Path directory) throws IOException {
        FileStore disk = fileStores.get(directory);
        if (disk == null) {
            disk = Files.getFileStore(directory);
            fileStores.put(directory, disk);
        }
        return DiskSpace.of(disk).ratioForLimits(DevelopmentMode.isOn(node.config()));
    }

    private boolean transferLeadership() {
        // The Raft role decides: a node without room for the first entry of its term is elected, but never serves as
        // leader.
        boolean leads = replica.log().status().role() == LogStatus.Role.LEADER
                && node.roster().hasOtherVoter();
        if (leads) {
            var unused = leaderTransfer.start("");
        }
        return leads;
    }

    private static LiveRecords.Tables pointingToLog(ReplicaState state) {
        return new LiveRecords.Tables(state.topics(), state.index(), state.shared(), state.halves(), state.timers());
    }
}
