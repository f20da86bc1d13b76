package io.triadmq.broker.store.entry;

import static io.triadmq.broker.store.entry.FieldCodec.bytes;
import static io.triadmq.broker.store.entry.FieldCodec.row;
import static io.triadmq.broker.store.model.Feature.BASE;
import static java.util.Objects.requireNonNull;

import io.triadmq.broker.store.entry.ConsumerCommand.DropSubscription;
import io.triadmq.broker.store.entry.ConsumerCommand.ForgetFormerOwner;
import io.triadmq.broker.store.entry.ConsumerCommand.LockQueues;
import io.triadmq.broker.store.entry.ConsumerCommand.MarkBroadcaster;
import io.triadmq.broker.store.entry.ConsumerCommand.MarkDeadLetters;
import io.triadmq.broker.store.entry.ConsumerCommand.RecordWipe;
import io.triadmq.broker.store.entry.ConsumerCommand.ReleaseLocks;
import io.triadmq.broker.store.entry.ConsumerCommand.ResumeAfterLoss;
import io.triadmq.broker.store.entry.ConsumerCommand.SaveOffsets;
import io.triadmq.broker.store.entry.ConsumerCommand.SaveProgress;
import io.triadmq.broker.store.entry.ConsumerCommand.UnlockQueues;
import io.triadmq.broker.store.entry.DelayCommand.FireTimer;
import io.triadmq.broker.store.entry.DelayCommand.PutDelayLevels;
import io.triadmq.broker.store.entry.DelayCommand.RecallTimer;
import io.triadmq.broker.store.entry.DelayCommand.SendBack;
import io.triadmq.broker.store.entry.GroupCommand.RaiseFeatureLevel;
import io.triadmq.broker.store.entry.GroupCommand.Refound;
import io.triadmq.broker.store.entry.GroupCommand.StartTerm;
import io.triadmq.broker.store.entry.GroupCommand.Together;
import io.triadmq.broker.store.entry.LeaseCommand.FinishMessages;
import io.triadmq.broker.store.entry.LeaseCommand.KeepMessage;
import io.triadmq.broker.store.entry.LeaseCommand.PostponeMessage;
import io.triadmq.broker.store.entry.LeaseCommand.TakeMessages;
import io.triadmq.broker.store.entry.MetadataCommand.DeleteGroup;
import io.triadmq.broker.store.entry.MetadataCommand.DeleteTopic;
import io.triadmq.broker.store.entry.MetadataCommand.PutGroup;
import io.triadmq.broker.store.entry.MetadataCommand.PutSetting;
import io.triadmq.broker.store.entry.MetadataCommand.PutTopic;
import io.triadmq.broker.store.entry.ProducerCommand.BeginTransaction;
import io.triadmq.broker.store.entry.ProducerCommand.CheckHalves;
import io.triadmq.broker.store.entry.ProducerCommand.ExpireParked;
import io.triadmq.broker.store.entry.ProducerCommand.ExpireProducers;
import io.triadmq.broker.store.entry.ProducerCommand.FenceProducer;
import io.triadmq.broker.store.entry.ProducerCommand.ForgetResolutions;
import io.triadmq.broker.store.entry.ProducerCommand.GiveUpHalf;
import io.triadmq.broker.store.entry.ProducerCommand.RecheckHalf;
import io.triadmq.broker.store.entry.ProducerCommand.ResolveHalf;
import io.triadmq.broker.store.model.FailureKind;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TrashEntry;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Declares each replicated command: its number in the log, the feature level (log format version) it needs, whether
 * later sends may overtake it ({@link GroupCommand#letsSendsPass}), and its codec. The number and the bytes of a
 * released command never change.
 *
 * <p>To add a command, add a record to the subject's subinterface of {@code GroupCommand}. Add a constant here, with an
 * unused number and a feature level that is not released yet. The {@code row} codec uses the fields of {@code
 * CommandRow}; add a field there if none fits. Add the constant's case to {@code CommandApplier.dispatch}, and pin its
 * bytes in {@code GoldenBytesTest}. A constant without a case does not compile. A record without a constant fails
 * {@code CommandDeclarationsTest}.
 *
 * <p>Apply runs on every replica and must give the same result there. It may read only the entry and RocksDB: no clock,
 * random source, setting of the node, or network. Use the entry's log time. A service proposes the command through
 * {@code CommandProposer}, and must handle the outcomes refused and unknown. {@code LevelGate} keeps the command out of
 * the log until the broker group has reached its level.
 */
@SuppressWarnings("ImmutableEnumChecker") // The functions are stateless.
public enum CommandType {
    START_TERM(
            1,
            needs(BASE),
            CommandType::sendsWait,
            row(
                    StartTerm.class,
                    (c, row) -> {
                        row.term = c.term();
                        row.nodeId = c.nodeId();
                        row.address = c.address();
                        row.segmentBytes = c.segmentBytes();
                    },
                    row -> new StartTerm(row.term, row.nodeId, row.address, row.segmentBytes))),

    STEP_TIME(
            65,
            needs(Feature.TIME_STEPS),
            CommandType::sendsWait,
            bytes(TimeCommand.StepTime.class, TimeRow::encode, TimeRow::step)),

    SHIFT_TIMERS(
            66,
            needs(Feature.TIME_STEPS),
            CommandType::sendsWait,
            bytes(TimeCommand.ShiftTimers.class, TimeRow::encode, TimeRow::shift)),

    MARK_BROADCASTER(
            88,
            needs(Feature.BROADCAST_POSITIONS),
            CommandType::sendsPass,
            bytes(MarkBroadcaster.class, MarkBroadcaster::encode, MarkBroadcaster::decode)),

    MARK_DEAD_LETTERS(
            96,
            needs(Feature.DEAD_LETTER_STATES),
            CommandType::sendsPass,
            bytes(MarkDeadLetters.class, MarkDeadLetters::encode, MarkDeadLetters::decode)),

    NOTE_READ(
            112,
            needs(Feature.CONSUMPTION_HISTORY),
            CommandType::sendsPass,
            bytes(ConsumerCommand.NoteRead.class, ConsumerCommand.NoteRead::encode, ConsumerCommand.NoteRead::decode)),
    NOTE_FAILURE(
            113,
            c -> c.kind() == FailureKind.RESET ? Feature.DROPPED_RETRIES : Feature.CONSUMPTION_HISTORY,
            CommandType::sendsPass,
            bytes(
                    ConsumerCommand.NoteFailure.class,
                    ConsumerCommand.NoteFailure::encode,
                    ConsumerCommand.NoteFailure::decode)),
    COUNT_FAILURE(
            114,
            needs(Feature.FAILURE_COUNTS),
            CommandType::sendsPass,
            bytes(
                    ConsumerCommand.CountFailure.class,
                    ConsumerCommand.CountFailure::encode,
                    ConsumerCommand.CountFailure::decode)),
    NOTE_REREAD(
            115,
            needs(Feature.DELIVERY_ENDINGS),
            CommandType::sendsPass,
            bytes(
                    ConsumerCommand.NoteReread.class,
                    ConsumerCommand.NoteReread::encode,
                    ConsumerCommand.NoteReread::decode)),
    NOTE_EXPIRED(
            141,
            needs(Feature.MESSAGE_EXPIRY),
            CommandType::sendsPass,
            bytes(
                    ConsumerCommand.NoteExpired.class,
                    ConsumerCommand.NoteExpired::encode,
                    ConsumerCommand.NoteExpired::decode)),
    RECORD_WIPE(
            89,
            needs(Feature.BROADCAST_POSITIONS),
            CommandType::sendsWait,
            bytes(RecordWipe.class, c -> new byte[0], fields -> new RecordWipe())),

    REFOUND(
            32,
            needs(Feature.RESTORE),
            CommandType::sendsWait,
            row(Refound.class, (c, row) -> row.name = c.groupId(), row -> new Refound(row.name))),

    PUT_TOPIC(
            2,
            needs(BASE),
            CommandType::sendsWait,
            row(
                    PutTopic.class,
                    (c, row) -> {
                        row.topic = TopicRow.of(c.settings());
                        row.onlyIfAbsent = c.onlyIfAbsent();
                        row.awaitedBy = c.awaitedBy();
                    },
                    row -> new PutTopic(
                            requireNonNull(row.topic).toSettings(),
                            row.onlyIfAbsent,
                            row.awaitedBy == null ? List.of() : row.awaitedBy))),

    DELETE_TOPIC(
            3,
            c -> c.origin() != null ? Feature.TRASH : BASE,
            CommandType::sendsWait,
            row(
                    DeleteTopic.class,
                    (c, row) -> {
                        row.name = c.name();
                        TrashEntry.Origin origin = c.origin();
                        if (origin != null) {
                            row.position = origin.id();
                            row.commit = origin.cutOff();
                            row.text = origin.record();
                        }
                    },
                    row -> new DeleteTopic(
                            row.name,
                            row.position == 0 ? null : new TrashEntry.Origin(row.position, row.commit, row.text)))),

    PUT_GROUP(
            4,
            needs(BASE),
            CommandType::sendsWait,
            row(
                    PutGroup.class,
                    (c, row) -> {
                        row.group = GroupRow.of(c.settings());
                        row.onlyIfAbsent = c.onlyIfAbsent();
                    },
                    row -> new PutGroup(requireNonNull(row.group).toSettings(), row.onlyIfAbsent))),

    DELETE_GROUP(
            5,
            c -> c.trashId() != 0 ? Feature.TRASH : BASE,
            CommandType::sendsWait,
            row(
                    DeleteGroup.class,
                    (c, row) -> {
                        row.name = c.name();
                        row.withOffsets = c.withOffsets();
                        row.position = c.trashId();
                    },
                    row -> new DeleteGroup(row.name, row.withOffsets, row.position))),

    START_CATALOG(38, needs(Feature.CATALOG), CommandType::sendsWait, LegacyCatalogCommands.START),

    PUT_CATALOG_ENTRY(39, needs(Feature.CATALOG), CommandType::sendsWait, LegacyCatalogCommands.PUT),

    SAVE_OFFSETS(
            6,
            needs(BASE),
            CommandType::sendsPass,
            row(
                    SaveOffsets.class,
                    (c, row) -> {
                        row.offsets =
                                c.offsets().stream().map(CommandType::toRow).toList();
                        row.reset = c.reset();
                        row.whileConsumed = c.whileConsumed();
                    },
                    row -> new SaveOffsets(
                            row.offsets == null
                                    ? List.of()
                                    : row.offsets.stream()
                                            .map(CommandType::toOffset)
                                            .toList(),
                            row.reset,
                            row.whileConsumed))),

    LOCK_QUEUES(
            7,
            needs(BASE),
            CommandType::sendsWait,
            row(
                    LockQueues.class,
                    (c, row) -> {
                        row.name = c.group();
                        row.owner = c.owner();
                        row.queues = c.queues().stream().map(QueueId::packed).toList();
                        row.leaseMillis = c.leaseMillis();
                        row.request = c.request();
                    },
                    row -> new LockQueues(row.name, row.owner, toQueues(row), row.leaseMillis, row.request))),

    UNLOCK_QUEUES(
            8,
            needs(BASE),
            CommandType::sendsWait,
            row(
                    UnlockQueues.class,
                    (c, row) -> {
                        row.name = c.group();
                        row.owner = c.owner();
                        row.queues = c.queues().stream().map(QueueId::packed).toList();
                        row.request = c.request();
                    },
                    row -> new UnlockQueues(row.name, row.owner, toQueues(row), row.request))),

    FENCE_PRODUCER(
            9,
            needs(BASE),
            CommandType::sendsWait,
            row(
                    FenceProducer.class,
                    (c, row) -> {
                        row.queues = List.of(c.queue().packed());
                        row.producerId = c.producerId();
                        row.epoch = c.newEpoch();
                        row.half = c.half();
                        row.placesFrom = c.placesFrom() + 1;
                    },
                    row -> new FenceProducer(
                            toQueues(row).get(0), row.producerId, row.epoch, row.half, row.placesFrom - 1))),

    EXPIRE_PRODUCERS(
            10,
            needs(BASE),
            CommandType::sendsWait,
            row(
                    ExpireProducers.class,
                    (c, row) -> row.notSinceMillis = c.notSinceMillis(),
                    row -> new ExpireProducers(row.notSinceMillis))),

    RAISE_FEATURE_LEVEL(
            11,
            needs(BASE),
            CommandType::sendsWait,
            row(RaiseFeatureLevel.class, (c, row) -> row.level = c.level(), row -> new RaiseFeatureLevel(row.level))),

    RELEASE_LOCKS(
            12,
            needs(BASE),
            CommandType::sendsWait,
            row(
                    ReleaseLocks.class,
                    (c, row) -> {
                        row.name = c.group();
                        row.owner = c.owner();
                        row.expiresBy = c.expiresBy();
                    },
                    row -> new ReleaseLocks(row.name, row.owner, row.expiresBy))),

    /** Sends wait behind a rollback: a retry of the transaction must not be mistaken for the earlier attempt. */
    RESOLVE_HALF(
            13,
            needs(BASE),
            ResolveHalf::commit,
            row(
                    ResolveHalf.class,
                    (c, row) -> {
                        row.position = c.position();
                        row.commit = c.commit();
                        row.name = c.producerGroup();
                    },
                    row -> new ResolveHalf(row.position, row.commit, row.name))),

    CHECK_HALVES(
            14,
            needs(BASE),
            CommandType::sendsPass,
            row(
                    CheckHalves.class,
                    (c, row) -> {
                        row.positions = c.positions();
                        row.nextCheckMillis = c.nextCheckMillis();
                    },
                    row -> new CheckHalves(row.positions == null ? List.of() : row.positions, row.nextCheckMillis))),

    GIVE_UP_HALF(
            15,
            needs(BASE),
            CommandType::sendsWait,
            row(
                    GiveUpHalf.class,
                    (c, row) -> {
                        row.position = c.position();
                        row.queues = List.of(c.target().packed());
                    },
                    row -> new GiveUpHalf(row.position, toQueues(row).get(0)))),

    RECHECK_HALF(
            33,
            needs(Feature.MANAGED_TRANSACTIONS),
            CommandType::sendsWait,
            row(RecheckHalf.class, (c, row) -> row.position = c.position(), row -> new RecheckHalf(row.position))),

    EXPIRE_PARKED(
            34,
            needs(Feature.MANAGED_TRANSACTIONS),
            CommandType::sendsWait,
            row(
                    ExpireParked.class,
                    (c, row) -> row.positions = c.positions(),
                    row -> new ExpireParked(row.positions == null ? List.of() : row.positions))),

    FORGET_RESOLUTIONS(
            16,
            needs(BASE),
            CommandType::sendsWait,
            row(
                    ForgetResolutions.class,
                    (c, row) -> row.position = c.beforePosition(),
                    row -> new ForgetResolutions(row.position))),

    FIRE_TIMER(
            17,
            needs(BASE),
            CommandType::sendsPass,
            bytes(FireTimer.class, TimerCommands::encode, TimerCommands::fired)),

    RECALL_TIMER(
            18,
            needs(BASE),
            CommandType::sendsPass,
            bytes(RecallTimer.class, TimerCommands::encode, TimerCommands::recalled)),

    ADVANCE_TIMERS(
            104,
            needs(Feature.ADVANCED_TIMERS),
            CommandType::sendsWait,
            bytes(DelayCommand.AdvanceTimers.class, TimerCommands::encode, TimerCommands::advanced)),

    SEND_BACK(
            19,
            c -> c.timer().timeToLive() == 0 ? BASE : Feature.MESSAGE_EXPIRY,
            CommandType::sendsPass,
            bytes(SendBack.class, TimerCommands::encode, TimerCommands::sentBack)),

    PUT_DELAY_LEVELS(
            20,
            needs(BASE),
            CommandType::sendsWait,
            row(
                    PutDelayLevels.class,
                    (c, row) -> {
                        row.name = c.levels();
                        row.onlyIfAbsent = c.onlyIfAbsent();
                    },
                    row -> new PutDelayLevels(row.name, row.onlyIfAbsent))),

    TOGETHER(
            21,
            CommandType::highestFeature,
            c -> c.commands().stream().allMatch(GroupCommand::letsSendsPass),
            new FieldCodec<>(Together.class, CommandCodec::encodeParts, CommandCodec::decodeParts)),

    PUT_SETTING(
            22,
            needs(BASE),
            CommandType::sendsWait,
            row(
                    PutSetting.class,
                    (c, row) -> {
                        row.name = c.name();
                        row.text = c.text();
                    },
                    row -> new PutSetting(row.name, row.text))),

    TAKE_MESSAGES(
            23,
            c -> c.keys() != null ? Feature.ORDER_PER_KEY : c.orderKeys().isEmpty() ? BASE : Feature.ORDERED_LEASES,
            CommandType::sendsPass,
            bytes(TakeMessages.class, PopCommands::encode, PopCommands::taken)),

    FINISH_MESSAGES(
            24,
            c -> c.acknowledged() ? Feature.ORDERED_LEASES : BASE,
            CommandType::sendsPass,
            bytes(FinishMessages.class, PopCommands::encode, PopCommands::finished)),

    POSTPONE_MESSAGE(
            25,
            needs(BASE),
            CommandType::sendsPass,
            bytes(PostponeMessage.class, PopCommands::encode, PopCommands::postponed)),

    KEEP_MESSAGE(
            26,
            needs(BASE),
            CommandType::sendsPass,
            new FieldCodec<>(KeepMessage.class, PopCommands::encode, PopCommands::kept)),

    COPY_RECORD(
            69,
            needs(Feature.RECORD_COPIES),
            CommandType::sendsPass,
            new FieldCodec<>(
                    GroupCommand.CopyRecord.class, GroupCommand.CopyRecord::encode, GroupCommand.CopyRecord::decode)),
    BEGIN_TRANSACTION(
            27,
            needs(BASE),
            CommandType::sendsWait,
            row(
                    BeginTransaction.class,
                    (c, row) -> {
                        row.position = c.position();
                        row.name = c.producerGroup();
                        row.nextCheckMillis = c.firstCheckMillis();
                    },
                    row -> new BeginTransaction(row.position, row.name, row.nextCheckMillis))),

    DROP_SUBSCRIPTION(
            101,
            needs(Feature.DROPPED_SUBSCRIPTIONS),
            CommandType::sendsPass,
            row(
                    DropSubscription.class,
                    (c, row) -> {
                        row.name = c.group();
                        row.position = c.topicId();
                    },
                    row -> new DropSubscription(row.name, (int) row.position))),

    RECORD_START(
            135,
            needs(Feature.RECORDED_STARTS),
            CommandType::sendsPass,
            row(
                    ConsumerCommand.RecordStart.class,
                    (c, row) -> {
                        row.name = c.group();
                        row.text = c.topic();
                        row.position = c.position();
                        row.passedLoss = c.passedLoss();
                        row.sinceCreation = c.sinceCreation();
                        row.mayReadOlder = c.mayReadOlder();
                    },
                    row -> new ConsumerCommand.RecordStart(
                            row.name,
                            row.text,
                            row.position,
                            requireNonNull(row.passedLoss),
                            requireNonNull(row.sinceCreation),
                            requireNonNull(row.mayReadOlder)))),

    BACKDATE_CREATION(
            136,
            needs(Feature.RECORDED_STARTS),
            CommandType::sendsPass,
            row(
                    ConsumerCommand.BackdateCreation.class,
                    (c, row) -> {
                        row.name = c.group();
                        row.position = c.position();
                    },
                    row -> new ConsumerCommand.BackdateCreation(row.name, row.position))),

    RESUME_AFTER_LOSS(
            36,
            needs(Feature.LOSS_RECORD),
            CommandType::sendsPass,
            row(
                    ResumeAfterLoss.class,
                    (c, row) -> {
                        row.name = c.group();
                        row.owner = c.client();
                        row.queues = List.of(c.queue().packed());
                        row.request = c.loss();
                        row.positions = List.of(c.from(), c.staleUpTo());
                    },
                    row -> new ResumeAfterLoss(
                            row.name,
                            row.owner,
                            toQueues(row).get(0),
                            row.request,
                            requireNonNull(row.positions).get(0),
                            requireNonNull(row.positions).get(1)))),
    UNDELETE(
            50,
            needs(Feature.TRASH),
            CommandType::sendsWait,
            row(
                    MetadataCommand.Undelete.class,
                    (c, row) -> {
                        row.position = c.trashId();
                        row.name = c.name();
                        row.commit = c.ofTopic();
                        row.awaitedBy = c.starts();
                    },
                    row -> new MetadataCommand.Undelete(
                            row.commit, row.position, row.name, row.awaitedBy == null ? List.of() : row.awaitedBy))),

    UPDATE_CATALOG(53, needs(Feature.OWNED_CATALOG), CommandType::sendsWait, CatalogCommands.UPDATE),

    PURGE_TRASH(
            52,
            needs(Feature.TRASH),
            CommandType::sendsWait,
            row(
                    MetadataCommand.PurgeTrash.class,
                    (c, row) -> {
                        row.position = c.id();
                        row.commit = c.expired();
                    },
                    row -> new MetadataCommand.PurgeTrash(row.position, row.commit))),

    APPEND_AUDIT(75, needs(Feature.AUDIT), CommandType::sendsPass, AuditCommand.CODEC),
    ADD_ARCHIVED_SEGMENT(79, needs(Feature.ARCHIVED_SEGMENTS), CommandType::sendsPass, ArchiveCommand.AddSegment.CODEC),
    DROP_ARCHIVED_SEGMENTS(
            80, needs(Feature.ARCHIVED_SEGMENTS), CommandType::sendsPass, ArchiveCommand.DropSegments.CODEC),
    SAVE_PROGRESS(
            46,
            needs(Feature.FINISHED_OFFSETS),
            CommandType::sendsPass,
            row(
                    SaveProgress.class,
                    (c, row) -> {
                        row.offsets = List.of(toRow(c.commit()));
                        row.text = c.finished();
                    },
                    row -> new SaveProgress(toOffset(requireNonNull(row.offsets).get(0)), row.text))),
    FORGET_FORMER_OWNER(
            28,
            needs(BASE),
            CommandType::sendsWait,
            row(
                    ForgetFormerOwner.class,
                    (c, row) -> {
                        row.name = c.group();
                        row.owner = c.client();
                        row.queues = List.of(c.queue().packed());
                    },
                    row -> new ForgetFormerOwner(
                            row.name, row.owner, toQueues(row).get(0))));

    private static final Map<Class<?>, CommandType> BY_RECORD =
            Stream.of(values()).collect(Collectors.toUnmodifiableMap(type -> type.codec.type(), type -> type));

    private final int number;
    private final Function<GroupCommand, Feature> needs;
    private final Predicate<GroupCommand> letsSendsPass;
    private final FieldCodec<?> codec;

    <C extends GroupCommand> CommandType(
            int number, Function<C, Feature> needs, Predicate<C> letsSendsPass, FieldCodec<C> codec) {
        this.number = number;
        this.needs = command -> needs.apply(codec.type().cast(command));
        this.letsSendsPass = command -> letsSendsPass.test(codec.type().cast(command));
        this.codec = codec;
    }

    static CommandType of(Class<?> record) {
        CommandType type = BY_RECORD.get(record);
        if (type == null) {
            throw new IllegalStateException(record.getName() + " has no constant in CommandType");
        }
        return type;
    }

    int number() {
        return number;
    }

    FieldCodec<?> codec() {
        return codec;
    }

    boolean letsSendsPass(GroupCommand command) {
        return letsSendsPass.test(command);
    }

    Feature featureOf(GroupCommand command) {
        return needs.apply(command);
    }

    private static <C> Function<C, Feature> needs(Feature feature) {
        return command -> feature;
    }

    private static boolean sendsPass(GroupCommand unused) {
        return true;
    }

    private static boolean sendsWait(GroupCommand unused) {
        return false;
    }

    private static Feature highestFeature(Together together) {
        Feature highest = BASE;
        for (GroupCommand command : together.commands()) {
            if (command.needs().level() > highest.level()) {
                highest = command.needs();
            }
        }
        return highest;
    }

    private static CommandRow.OffsetRow toRow(SaveOffsets.Offset offset) {
        CommandRow.OffsetRow row = new CommandRow.OffsetRow();
        row.group = offset.group();
        row.queue = offset.queue().packed();
        row.offset = offset.offset();
        row.savedBy = offset.savedBy();
        row.lockEpoch = offset.lockEpoch();
        row.lastReset = offset.lastReset() + 1;
        return row;
    }

    private static SaveOffsets.Offset toOffset(CommandRow.OffsetRow row) {
        return new SaveOffsets.Offset(
                row.group, QueueId.unpack(row.queue), row.offset, row.savedBy, row.lockEpoch, row.lastReset - 1);
    }

    private static List<QueueId> toQueues(CommandRow row) {
        return row.queues == null
                ? List.of()
                : row.queues.stream().map(QueueId::unpack).toList();
    }
}
