package io.triadmq.chaos.plant;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Bugs that other systems have had. The harness injects them into brokers to show that its checkers can fail. Each constant
 * names the class with the bug's hooks, and the methods of the product that call them.
 *
 * <p>{@code BugAgentTest} runs in the default tier and fails when a method or field that a bug needs is gone. Then
 * update {@code PlantedBug} or the bug's hooks in {@code io.triadmq.chaos.plant}. A node whose agent cannot inject a
 * bug exits with code 1.
 */
@SuppressWarnings("ImmutableEnumChecker") // The list and the patches are immutable.
public enum PlantedBug {
    /** The leader acknowledges a send when it hands the send to the log, before a majority holds it. */
    ACK_BEFORE_QUORUM(
            AckBeforeQuorum.class,
            new Patch.OnEntry("broker.store.sequencer.Appender", "append", "acknowledge"),
            new Patch.OnEntry("broker.store.sequencer.Pending$Send", "complete", "isAcknowledged")),

    /** Consumers get messages that are not committed yet. */
    SERVE_UNCOMMITTED(
            ServeUncommitted.class,
            new Patch.OnEntry("broker.store.sequencer.Appender", "append", "appended"),
            new Patch.OnEntry("broker.store.sequencer.InFlight", "accept", "completed"),
            new Patch.OnEntry("broker.service.messaging.pull.PullProcessor", "waitForMessages", "serve"),
            new Patch.OnEntry("broker.service.messaging.pull.PullProcessor", "confirmEnd", "skipReadBarrier")),

    /** A retry of a stored send is stored again. */
    FORGET_SEQUENCES(
            ForgetSequences.class,
            new Patch.OnResult("broker.store.apply.SendApplier", "applyRequest", "judge", "acceptDuplicate"),
            new Patch.OnEntry("broker.store.apply.DuplicateOffsetLookup", "answer", "skipLookup")),

    /** The leader ignores sequence numbers and delays some sends, so later sends of the same producer overtake them. */
    REORDER_SENDS(ReorderSends.class, new Patch.OnEntry("broker.store.sequencer.Sequencer", "send", "delaySome")),

    /** A new leader does not know the consumer offsets that earlier leaders saved. */
    OFFSETS_OUTSIDE_LOG(
            OffsetsOutsideLog.class, new Patch.OnEntry("broker.store.apply.Applier", "onLeaderStart", "forget")),

    /** A replica leaves a random message out of its index. */
    APPLY_DIFFERENTLY(ApplyDifferently.class, new Patch.OnEntry("broker.store.index.IndexWriter", "append", "skip")),

    /** A new leader does not fire the delayed messages and the retries that earlier leaders accepted. */
    FORGET_TIMERS(
            ForgetTimers.class,
            new Patch.OnEntry("broker.store.apply.Applier", "onLeaderStart", "noteTermStart"),
            new Patch.OnEntry("broker.service.messaging.timer.TimerService", "propose", "dropOlder")),

    /** Some timers stay in the table when they have fired, and fire again. */
    FIRE_TWICE(FireTwice.class, new Patch.OnEntry("broker.store.apply.TimerTable", "remove", "keep")),

    /** The due time of a delayed message is rounded down to the second. */
    FIRE_EARLY(FireEarly.class, new Patch.OnResult("broker.store.apply.TimerApplier", "set", "dueMillis", "roundDown")),

    /** A new leader takes the leased messages of shared queues for acknowledged. */
    FORGET_LEASES(ForgetLeases.class, new Patch.OnEntry("broker.store.apply.Applier", "onLeaderStart", "forget")),

    /** After a failover, the new leader answers no send for 8 seconds. It loses nothing. */
    STALL_NEW_LEADER(
            StallNewLeader.class,
            new Patch.OnEntry("broker.store.apply.Applier", "onFollowing", "noteLeader"),
            new Patch.OnEntry("broker.store.apply.Applier", "onLeaderStart", "stall"),
            new Patch.OnEntry("broker.store.sequencer.Sequencer", "send", "enqueue")),

    /** The log is fsynced only every 2 seconds, and the state is never flushed in the background. */
    NO_FSYNC(
            NoFsync.class,
            new Patch.OnEntry("raftlog.segment.Forcer", "forceLocked", "pretend"),
            new Patch.OnResult("broker.store.kv.StateFlusher", "run", "unflushedBytes", "nothingToFlush"),
            new Patch.OnResult("raftlog.jraft.identity.IdentityGuard", "compareStores", "isBehind", "hideRollback")),

    /** Checksums are written but not verified. */
    NO_CRC(
            NoCrc.class,
            new Patch.OnResult("raftlog.segment.EntryCursor", "look", "crcMatches", "matches"),
            new Patch.OnResult("raftlog.segment.EntryDecoder", "check", "crcMatches", "matches"),
            new Patch.OnResult("raftlog.segment.RangeCheck", "endEntry", "crcMatches", "matches"),
            new Patch.OnResult("broker.store.entry.RecordChecksum", "restoreAndVerify", "isBodyIntact", "matches")),

    /** A node reports that a site takeover has sealed it, and goes on with Raft. */
    NO_SEAL(NoSeal.class, new Patch.OnEntry("raftlog.jraft.Replica", "seal", "skip")),
    /** {@code triad site takeover} gives its proof however few voters answer. */
    PROOF_FROM_ONE_NODE(
            ProofFromOneNode.class,
            new Patch.OnResult("ops.site.Proof", "blocksEveryMajority", "count", "ignoreMissingVoters")),
    /** A node truncates the last entries of its log when it starts, although they may be committed. */
    DROP_TAIL(
            DropTail.class,
            new Patch.OnEntry("raftlog.jraft.CorruptTailRecovery", "fill", "truncate"),
            new Patch.OnResult("raftlog.jraft.identity.IdentityGuard", "compareStores", "isBehind", "hideRollback"));

    /** The system property that asks for bugs: their {@linkplain #word names}, separated by commas. */
    public static final String PROPERTY = "triad.plant";

    private final Class<?> hooks;
    private final List<Patch> patches;

    PlantedBug(Class<?> hooks, Patch... patches) {
        this.hooks = hooks;
        this.patches = List.of(patches);
    }

    /** The name in {@value #PROPERTY}: lower case, with hyphens. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * Parses a value of {@value #PROPERTY}.
     *
     * @throws IllegalArgumentException a name is unknown
     */
    static Set<PlantedBug> parse(String names) {
        Set<PlantedBug> bugs = EnumSet.noneOf(PlantedBug.class);
        for (String name : names.split(",", -1)) {
            if (!name.isBlank()) {
                bugs.add(named(name.strip()));
            }
        }
        return bugs;
    }

    private static PlantedBug named(String name) {
        return Arrays.stream(values())
                .filter(bug -> bug.word().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("-D" + PROPERTY + " names the unknown bug '" + name
                        + "'; expected one of "
                        + String.join(
                                ", ",
                                Arrays.stream(values()).map(PlantedBug::word).toList())));
    }

    Class<?> hooks() {
        return hooks;
    }

    List<Patch> patches() {
        return patches;
    }
}
