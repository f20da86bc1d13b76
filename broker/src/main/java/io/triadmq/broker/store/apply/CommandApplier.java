package io.triadmq.broker.store.apply;

import io.triadmq.broker.oldformat.store.LegacyApplier;
import io.triadmq.broker.store.archived.ArchivedSegments;
import io.triadmq.broker.store.audit.AuditTable;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.deadletter.DeadLetterTable;
import io.triadmq.broker.store.entry.ArchiveCommand;
import io.triadmq.broker.store.entry.AuditCommand;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.entry.DelayCommand;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.LeaseCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.entry.NewerEntryException;
import io.triadmq.broker.store.entry.ProducerCommand;
import io.triadmq.broker.store.entry.TimeCommand;
import io.triadmq.broker.store.history.FailureTable;
import io.triadmq.broker.store.history.ReadHistoryTable;
import io.triadmq.broker.store.index.IndexWriter;
import io.triadmq.broker.store.index.RecordCopies;
import io.triadmq.broker.store.kv.StateStore;
import io.triadmq.broker.store.kv.StoreBatch;
import io.triadmq.broker.store.model.BroadcastPosition;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.HalfMessage;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.time.TimeStepTable;
import io.triadmq.broker.store.time.TimeSteps;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Applies replicated commands, by dispatching each to the table or applier of its subject. Deterministic; owned by the
 * apply thread.
 *
 * <p>A command is a log record that is not a message, such as an offset commit. Log time is the timestamp that the
 * leader puts on each log entry. The feature level says which formats a broker group may write into its log. A loss is
 * an event, such as a restore from a backup, in which the broker group gives up acknowledged messages and then reuses
 * their queue offsets.
 */
final class CommandApplier {
    private static final CommandResult DONE = new CommandResult.Done();

    /**
     * Topics, consumer groups, settings, and the catalog, which is their cluster-wide record. {@code catalog} is its
     * older form, and {@code owned} the form in which one broker group decides all changes.
     */
    record MetadataTables(
            TopicRegistry topics,
            GroupRegistry groups,
            SettingRegistry settings,
            LevelSetting levels,
            LegacyApplier catalog,
            Catalog owned) {}

    /** The progress of consumer groups. */
    record ConsumerTables(OffsetTable offsets, LockTable locks, SharedQueueTable shared, DeadLetterTable deadLetters) {}

    /** Stored, pending and delayed messages, and what detects their duplicates. */
    record MessageTables(
            IndexWriter index,
            HalfTable halfTable,
            TimerTable timers,
            ProducerTable producers,
            UniqueKeyTable uniqueKeys,
            DuplicateOffsetLookup duplicateOffsets) {}

    /** The history of the log: its time, terms and losses, the audit trail, the archived segments, and what consumers did. */
    record HistoryTables(
            GaplessLogTime gaplessTime,
            TimeStepTable timeSteps,
            TermTable terms,
            LossTable losses,
            AuditTable audit,
            ArchivedSegments archived,
            ReadHistoryTable reads,
            FailureTable failures) {}

    private final TopicRegistry topics;
    private final OffsetTable offsets;
    private final LockTable locks;
    private final SharedQueueTable shared;
    private final DeadLetterTable deadLetters;
    private final PopApplier pops;
    private final ProducerTable producers;
    private final GaplessLogTime gaplessTime;
    private final TimeStepTable timeSteps;
    private final TermTable terms;
    private final LossTable losses;
    private final IndexWriter index;
    private final HalfTable halfTable;
    private final HalfApplier halves;
    private final DuplicateOffsetLookup duplicateOffsets;
    private final TimerApplier timers;
    private final SendBackDeduplicator sendBacks;
    private final LevelSetting levels;
    private final MetadataApplier metadata;
    private final TrashApplier trash;
    private final GroupRegistry groups;
    private final LaneApplier lanes;
    private final LegacyApplier catalog;
    private final AuditTable audit;
    private final ArchivedSegments archived;
    private final HistoryApplier notes;
    /** Read by any thread. */
    private volatile int featureLevel = FeatureLevel.FIRST;

    private long previousLogTime;

    CommandApplier(
            MetadataTables metadataTables,
            ConsumerTables consumerTables,
            MessageTables messageTables,
            HistoryTables history) {
        this.topics = metadataTables.topics();
        this.offsets = consumerTables.offsets();
        this.locks = consumerTables.locks();
        this.shared = consumerTables.shared();
        this.deadLetters = consumerTables.deadLetters();
        this.producers = messageTables.producers();
        this.gaplessTime = history.gaplessTime();
        this.timeSteps = history.timeSteps();
        this.terms = history.terms();
        this.losses = history.losses();
        this.index = messageTables.index();
        this.halfTable = messageTables.halfTable();
        this.duplicateOffsets = messageTables.duplicateOffsets();
        this.catalog = metadataTables.catalog();
        this.levels = metadataTables.levels();
        this.audit = history.audit();
        this.archived = history.archived();

        this.notes = new HistoryApplier(
                topics, offsets, shared, index, history.reads(), history.failures(), this::featureLevel);
        this.pops = new PopApplier(topics, shared, offsets, gaplessTime, this::featureLevel);
        this.metadata = new MetadataApplier(
                topics, metadataTables.groups(), metadataTables.settings(), offsets, catalog, metadataTables.owned());
        this.groups = metadataTables.groups();
        this.lanes = new LaneApplier(groups.lanes(), metadataTables.settings(), topics, offsets, index);
        this.trash = new TrashApplier(
                topics,
                metadataTables.groups(),
                metadataTables.settings(),
                consumerTables,
                notes,
                index,
                messageTables.timers(),
                catalog,
                this::featureLevel);
        this.halves = new HalfApplier(
                topics,
                halfTable,
                messageTables.timers(),
                index,
                metadataTables.settings(),
                this::featureLevel,
                timeSteps);
        this.timers = new TimerApplier(
                topics, messageTables.timers(), halves, messageTables.uniqueKeys(), index, this::featureLevel);
        this.sendBacks = new SendBackDeduplicator(topics, messageTables.uniqueKeys());
    }

    void load(StateStore store) {
        int stored = (int) MetaRow.FEATURE_LEVEL.get(store, FeatureLevel.FIRST);
        if (stored > FeatureLevel.KNOWN) {
            throw NewerEntryException.ofLevel("the state is at", stored);
        }
        featureLevel = stored;
        audit.load();
    }

    /** @param before log time of the entry before the one whose commands follow */
    void startEntry(long before) {
        previousLogTime = before;
    }

    TimerApplier timers() {
        return timers;
    }

    HalfApplier halves() {
        return halves;
    }

    int featureLevel() {
        return featureLevel;
    }

    /** @param position of the command in the CommitLog */
    CommandResult apply(GroupCommand command, long logIndex, long position, long logTime, StoreBatch batch) {
        return new Dispatch(logIndex, position, logTime, batch).dispatch(command);
    }

    /** Applies one command at its position in the log. */
    private final class Dispatch {
        private final long logIndex;
        private final long position;
        private final long logTime;
        private final StoreBatch batch;

        Dispatch(long logIndex, long position, long logTime, StoreBatch batch) {
            this.logIndex = logIndex;
            this.position = position;
            this.logTime = logTime;
            this.batch = batch;
        }

        /** The switch has no default, so a command type without a case does not compile. */
        CommandResult dispatch(GroupCommand command) {
            return switch (command.type()) {
                case SAVE_OFFSETS ->
                    saveOffsets((ConsumerCommand.SaveOffsets) command, logIndex, position, logTime, batch);
                case SAVE_PROGRESS -> saveProgress((ConsumerCommand.SaveProgress) command);
                case RESOLVE_HALF -> halves.resolve((ProducerCommand.ResolveHalf) command, position, logTime, batch);
                case BEGIN_TRANSACTION -> halves.begin((ProducerCommand.BeginTransaction) command, logTime, batch);
                case CHECK_HALVES -> halves.checked((ProducerCommand.CheckHalves) command, logTime, batch);
                case GIVE_UP_HALF ->
                    halves.giveUp(
                            (ProducerCommand.GiveUpHalf) command,
                            featureLevel >= Feature.MANAGED_TRANSACTIONS.level(),
                            position,
                            logTime,
                            batch);
                case RECHECK_HALF -> recheckHalf((ProducerCommand.RecheckHalf) command);
                case EXPIRE_PARKED -> expireParked((ProducerCommand.ExpireParked) command);
                case FORGET_RESOLUTIONS -> forgetResolutions((ProducerCommand.ForgetResolutions) command);
                case LOCK_QUEUES -> lockQueues((ConsumerCommand.LockQueues) command, position, logTime, batch);
                case UNLOCK_QUEUES -> unlockQueues((ConsumerCommand.UnlockQueues) command);
                case RELEASE_LOCKS -> releaseLocks((ConsumerCommand.ReleaseLocks) command);
                case FORGET_FORMER_OWNER -> forgetFormerOwner((ConsumerCommand.ForgetFormerOwner) command);
                case FENCE_PRODUCER -> fenceProducer((ProducerCommand.FenceProducer) command, logTime, batch);
                case EXPIRE_PRODUCERS -> expireProducers((ProducerCommand.ExpireProducers) command);
                case PUT_TOPIC -> putTopic((MetadataCommand.PutTopic) command);
                case DELETE_TOPIC -> deleteTopic((MetadataCommand.DeleteTopic) command);
                case PUT_GROUP -> putGroup((MetadataCommand.PutGroup) command);
                case DELETE_GROUP -> deleteGroup((MetadataCommand.DeleteGroup) command);
                case DROP_SUBSCRIPTION -> dropSubscription((ConsumerCommand.DropSubscription) command);
                case RECORD_START -> recordStart((ConsumerCommand.RecordStart) command);
                case BACKDATE_CREATION -> backdateCreation((ConsumerCommand.BackdateCreation) command);
                case UNDELETE -> undelete((MetadataCommand.Undelete) command);
                case UPDATE_CATALOG -> updateCatalog((MetadataCommand.UpdateCatalog) command);
                case PURGE_TRASH -> purgeTrash((MetadataCommand.PurgeTrash) command);
                case STEP_TIME -> stepTime((TimeCommand.StepTime) command);
                case SHIFT_TIMERS -> shiftTimers((TimeCommand.ShiftTimers) command);
                case REFOUND -> refound();
                case ADD_ARCHIVED_SEGMENT -> addSegment((ArchiveCommand.AddSegment) command);
                case DROP_ARCHIVED_SEGMENTS -> dropSegments((ArchiveCommand.DropSegments) command);
                case START_TERM -> startTerm((GroupCommand.StartTerm) command);
                case NOTE_READ -> notes.noteRead((ConsumerCommand.NoteRead) command, position, logTime, batch);
                case NOTE_FAILURE -> notes.noteFailure((ConsumerCommand.NoteFailure) command, position, batch);
                case COUNT_FAILURE -> notes.countFailure((ConsumerCommand.CountFailure) command, position, batch);
                case NOTE_REREAD -> notes.noteReread((ConsumerCommand.NoteReread) command, batch);
                case NOTE_EXPIRED -> notes.noteExpired((ConsumerCommand.NoteExpired) command, position, batch);
                case RECORD_WIPE -> recordWipe();
                case MARK_BROADCASTER -> markBroadcaster((ConsumerCommand.MarkBroadcaster) command);
                case MARK_DEAD_LETTERS -> markDeadLetters((ConsumerCommand.MarkDeadLetters) command);
                case RESUME_AFTER_LOSS -> resumeAfterLoss((ConsumerCommand.ResumeAfterLoss) command);
                case PUT_SETTING -> metadata.putSetting((MetadataCommand.PutSetting) command, logIndex, logTime, batch);
                case START_CATALOG -> metadata.startCatalog((MetadataCommand.StartCatalog) command, logTime, batch);
                case PUT_CATALOG_ENTRY -> putCatalogEntry((MetadataCommand.PutCatalogEntry) command);
                case RAISE_FEATURE_LEVEL -> enterFeatureLevel((GroupCommand.RaiseFeatureLevel) command);
                case APPEND_AUDIT -> appendAudit((AuditCommand) command);
                case TOGETHER -> applyTogether((GroupCommand.Together) command);
                case FIRE_TIMER -> timers.fire((DelayCommand.FireTimer) command, position, logTime, batch);
                case SEND_BACK -> sendBack((DelayCommand.SendBack) command);
                case RECALL_TIMER -> timers.recall((DelayCommand.RecallTimer) command, logTime, batch);
                case ADVANCE_TIMERS -> advanceTimers((DelayCommand.AdvanceTimers) command);
                case PUT_DELAY_LEVELS -> putDelayLevels((DelayCommand.PutDelayLevels) command, batch);
                case TAKE_MESSAGES -> pops.take((LeaseCommand.TakeMessages) command, logTime, batch);
                case FINISH_MESSAGES -> pops.finish((LeaseCommand.FinishMessages) command, logTime, batch);
                case POSTPONE_MESSAGE -> pops.postpone((LeaseCommand.PostponeMessage) command, logTime, batch);
                case KEEP_MESSAGE -> pops.keep((LeaseCommand.KeepMessage) command, position, batch);
                case COPY_RECORD -> copyRecord((GroupCommand.CopyRecord) command);
            };
        }

        private CommandResult saveProgress(ConsumerCommand.SaveProgress c) {
            CommandResult result = dispatch(new ConsumerCommand.SaveOffsets(List.of(c.commit()), /* reset= */ false));
            if (result instanceof CommandResult.Done) {
                offsets.saveFinished(c.commit(), c.finished(), batch);
            }
            return result;
        }

        private CommandResult recheckHalf(ProducerCommand.RecheckHalf c) {
            return halves.recheck(c.position(), logTime, batch);
        }

        private CommandResult expireParked(ProducerCommand.ExpireParked c) {
            return halves.expire(c.positions(), logTime, batch);
        }

        private CommandResult forgetResolutions(ProducerCommand.ForgetResolutions c) {
            halfTable.forgetBefore(c.beforePosition(), batch);
            return DONE;
        }

        private CommandResult unlockQueues(ConsumerCommand.UnlockQueues c) {
            locks.unlock(c, position, batch);
            return DONE;
        }

        private CommandResult releaseLocks(ConsumerCommand.ReleaseLocks c) {
            locks.release(c.group(), c.owner(), c.expiresBy(), batch);
            return DONE;
        }

        private CommandResult forgetFormerOwner(ConsumerCommand.ForgetFormerOwner c) {
            locks.forget(c, batch);
            return DONE;
        }

        private CommandResult expireProducers(ProducerCommand.ExpireProducers c) {
            producers.expire(gaplessTime.at(c.notSinceMillis()), batch);
            return DONE;
        }

        private CommandResult putTopic(MetadataCommand.PutTopic c) {
            beforeCreating(c.settings().name());
            return metadata.putTopic(c, logIndex, logTime, batch);
        }

        private CommandResult putGroup(MetadataCommand.PutGroup c) {
            String name = c.settings().name();
            boolean isNew = !metadata.hasGroup(name) && offsets.ofGroup(name).isEmpty();
            if (c.onlyIfAbsent() && groups.lanes().formerLane(name) != null) {
                return DONE; // A running canary must not bring its deleted lane back as a consumer group that reads
                // everything.
            }
            CommandResult result = metadata.putGroup(c, logIndex, logTime, batch, group -> {
                if (featureLevel >= Feature.LANES.level()) {
                    lanes.putting(group, at());
                }
            });
            if (isNew && metadata.hasGroup(name) && featureLevel >= Feature.RECORDED_STARTS.level()) {
                offsets.starts.created(name, position, batch);
            }
            return result;
        }

        private CommandResult recordStart(ConsumerCommand.RecordStart c) {
            offsets.recordStart(c, batch);
            return DONE;
        }

        private CommandResult backdateCreation(ConsumerCommand.BackdateCreation c) {
            offsets.starts.backdate(c, batch);
            return DONE;
        }

        private CommandResult deleteTopic(MetadataCommand.DeleteTopic c) {
            // The rows of the commands before are still being gathered.
            index.endEntry(logTime, batch);
            TopicSettings topic = topics.get(c.name());
            if (topic != null && featureLevel >= Feature.BROADCAST_POSITIONS.level()) {
                losses.topicDeleted(c.name(), offsets.groupsOf(topic.id()), logIndex, logTime, batch);
            }
            return trash.deleteTopic(c, at());
        }

        private void beforeCreating(String topic) {
            if (topics.get(topic) == null) {
                losses.topicCreated(topic, logTime, batch);
            }
        }

        private CommandResult undelete(MetadataCommand.Undelete c) {
            if (c.ofTopic()) {
                beforeCreating(c.name());
            }
            return trash.undelete(c, at());
        }

        private CommandResult updateCatalog(MetadataCommand.UpdateCatalog c) {
            return metadata.updateCatalog(c, () -> dispatch(c.effects()), batch);
        }

        private CommandResult purgeTrash(MetadataCommand.PurgeTrash c) {
            index.endEntry(logTime, batch);
            return trash.purge(c, at());
        }

        private TrashApplier.At at() {
            return new TrashApplier.At(logIndex, position, logTime, gaplessTime.at(logTime), batch);
        }

        private CommandResult stepTime(TimeCommand.StepTime c) {
            if (timeSteps.step(c, position, previousLogTime, batch)) {
                locks.startTerm(previousLogTime, logTime, batch);
                gaplessTime.startTerm(previousLogTime, logTime, batch);
                TimeSteps.Shift shift = timeSteps.current().shift();
                if (shift != null) {
                    halfTable.shift(shift.fromId(), c.shiftMillis(), batch);
                }
            }
            return DONE;
        }

        private CommandResult shiftTimers(TimeCommand.ShiftTimers c) {
            for (int i = 0; i < c.timers().size(); i += 2) {
                timers.shift(
                        c.timers().get(i),
                        c.timers().get(i + 1),
                        timeSteps.current().shiftMillis(),
                        batch);
            }
            timeSteps.shifted(c.last(), batch);
            return DONE;
        }

        private CommandResult advanceTimers(DelayCommand.AdvanceTimers c) {
            timers.advance(c.millis(), batch);
            halfTable.shift(0, HalfMessage::isDelayed, -c.millis(), batch);
            return DONE;
        }

        private CommandResult refound() {
            terms.refound(batch);
            archived.refound(logIndex, batch);
            return DONE;
        }

        private CommandResult addSegment(ArchiveCommand.AddSegment c) {
            archived.add(c.segment(), batch);
            return DONE;
        }

        private CommandResult dropSegments(ArchiveCommand.DropSegments c) {
            archived.dropBefore(c.before(), batch);
            return DONE;
        }

        private CommandResult startTerm(GroupCommand.StartTerm c) {
            boolean lost = featureLevel >= Feature.LOSS_RECORD.level() && terms.followsLoss(c.term());
            boolean keptCatalog = featureLevel >= Feature.FSYNCED_CATALOG.level() && terms.keptFsyncedEntries(c.term());
            terms.start(c, position, logTime, batch);
            locks.startTerm(previousLogTime, logTime, batch);
            gaplessTime.startTerm(previousLogTime, logTime, batch);
            if (featureLevel >= Feature.TIME_STEPS.level()) {
                timeSteps.startTerm(position, previousLogTime, logTime, batch);
            }
            if (lost) {
                losses.add(index.ends(), position, logTime, keptCatalog, batch);
                locks.fenceLostOwners(batch);
                if (featureLevel >= Feature.BROADCAST_POSITIONS.level()) {
                    offsets.broadcasts.recordsBeginAfter(index.ends().keySet(), batch);
                }
            }
            return DONE;
        }

        /** A later consumer group of the name may fail on the same messages, and its send-backs are no duplicates. */
        private CommandResult deleteGroup(MetadataCommand.DeleteGroup c) {
            if (featureLevel >= Feature.DELIVERY_ENDINGS.level()) {
                sendBacks.groupReset(c.name(), logTime, batch);
            }
            return lanes.deleting(c.name(), at(), () -> trash.deleteGroup(c, at()));
        }

        private CommandResult dropSubscription(ConsumerCommand.DropSubscription c) {
            lanes.dropping(c, at());
            return trash.dropSubscription(c, at());
        }

        private CommandResult recordWipe() {
            losses.recordWipe(logIndex, logTime, batch);
            return DONE;
        }

        private CommandResult markBroadcaster(ConsumerCommand.MarkBroadcaster c) {
            offsets.broadcasts.put(
                    c.reader(), new BroadcastPosition(c.topicId(), c.lastStale(), c.highestStale()), batch);
            return DONE;
        }

        private CommandResult markDeadLetters(ConsumerCommand.MarkDeadLetters c) {
            return topics.hasQueue(c.queue())
                    ? deadLetters.mark(c, batch)
                    : new CommandResult.Rejected("the dead letters have just been purged");
        }

        private CommandResult resumeAfterLoss(ConsumerCommand.ResumeAfterLoss c) {
            losses.resume(c, batch);
            return DONE;
        }

        private CommandResult putCatalogEntry(MetadataCommand.PutCatalogEntry c) {
            return catalog.put(c, this::dispatch, batch);
        }

        private CommandResult enterFeatureLevel(GroupCommand.RaiseFeatureLevel c) {
            int level = Feature.BROADCAST_POSITIONS.level();
            if (featureLevel < level && c.level() >= level && c.level() <= FeatureLevel.KNOWN) {
                offsets.broadcasts.recordsBeginAfter(index.ends().keySet(), batch);
            }
            int pending = Feature.PENDING_LOSSES.level();
            if (featureLevel < pending && c.level() >= pending && c.level() <= FeatureLevel.KNOWN) {
                losses.keepPending(logTime, batch);
            }
            int withLanes = Feature.LANES.level();
            if (featureLevel < withLanes && c.level() >= withLanes && c.level() <= FeatureLevel.KNOWN) {
                lanes.catchUp(groups.all(), at());
            }
            return raiseFeatureLevel(c, batch);
        }

        private CommandResult appendAudit(AuditCommand c) {
            audit.append(c, batch);
            return DONE;
        }

        private CommandResult applyTogether(GroupCommand.Together c) {
            for (int i = 0; i < c.commands().size(); i++) {
                CommandResult result = apply(
                        c.commands().get(i), logIndex, position + c.starts().get(i), logTime, batch);
                if (result instanceof CommandResult.Finished ended && ended.finished() == 0) {
                    return result;
                }
            }
            return DONE;
        }

        private CommandResult sendBack(DelayCommand.SendBack c) {
            return c.once() && !sendBacks.isNew(c.timer(), logTime, batch)
                    ? DONE
                    : timers.sendBack(c, position, logTime, batch);
        }

        private CommandResult copyRecord(GroupCommand.CopyRecord c) {
            RecordCopies.put(c, position, batch);
            return DONE;
        }
    }

    private CommandResult putDelayLevels(DelayCommand.PutDelayLevels command, StoreBatch batch) {
        try {
            levels.put(command.levels(), command.onlyIfAbsent(), batch);
            return DONE;
        } catch (IllegalArgumentException e) {
            return new CommandResult.Rejected(String.valueOf(e.getMessage()));
        }
    }

    private CommandResult saveOffsets(
            ConsumerCommand.SaveOffsets command, long logIndex, long position, long logTime, StoreBatch batch) {
        Set<ConsumerCommand.SaveOffsets.Offset> notOwned = new HashSet<>();
        Set<String> resetGroups = new LinkedHashSet<>();
        for (ConsumerCommand.SaveOffsets.Offset one : command.offsets()) {
            // The topic may have been deleted while the command was on its way.
            if (topics.get(one.queue().topicId()) == null) {
                continue;
            }
            // The offsets of a deleted lane's canary would move the start of the next lane.
            if (groups.get(one.group()) == null && groups.lanes().formerLane(one.group()) != null) {
                continue;
            }
            if (!command.reset()) {
                offsets.startIfLost(one, batch);
            }
            boolean sought = command.reset() && one.lastReset() == ConsumerCommand.SaveOffsets.Offset.NOT_SAID;
            if (sought && !locks.maySave(one.group(), one.queue(), one.savedBy(), one.lockEpoch(), logTime)) {
                notOwned.add(one);
            } else if (command.reset()) {
                notes.noteReset(one, sought && !command.whileConsumed(), position, logTime, batch);
                long number = sought ? 0 : logIndex;
                offsets.reset(one.group(), one.queue(), one.offset(), number, command.whileConsumed(), batch);
                shared.reset(one.group(), one.queue(), one.offset(), batch);
                resetGroups.add(one.group());
            } else if (!locks.maySave(one.group(), one.queue(), one.savedBy(), one.lockEpoch(), logTime)) {
                notOwned.add(one);
            } else if (one.offset() <= index.next(one.queue())) {
                notes.noteStartIfFirst(one.group(), one.queue(), one.offset(), logTime, batch);
                // Beyond the end it belongs to a deleted topic of the same name, and would hide what comes now.
                offsets.save(one.group(), one.queue(), one.offset(), one.lastReset(), batch);
                shared.finishedBelow(
                        one.group(),
                        one.queue(),
                        offsets.get(one.group(), one.queue()).orElse(0),
                        batch);
            }
        }
        resetGroups.forEach(group -> sendBacks.groupReset(group, logTime, batch));
        return notOwned.isEmpty() ? DONE : new CommandResult.NotOwned(notOwned);
    }

    private CommandResult lockQueues(
            ConsumerCommand.LockQueues command, long position, long logTime, StoreBatch batch) {
        if (command.owner().isEmpty()) {
            return new CommandResult.Rejected("lock without an owner");
        }
        List<QueueId> existing = command.queues().stream()
                .filter(queue -> topics.get(queue.topicId()) != null)
                .toList();
        ConsumerCommand.LockQueues possible = new ConsumerCommand.LockQueues(
                command.group(), command.owner(), existing, command.leaseMillis(), command.request());
        return new CommandResult.Locked(locks.lock(possible, position, logTime, batch));
    }

    private CommandResult fenceProducer(ProducerCommand.FenceProducer command, long logTime, StoreBatch batch) {
        if (!topics.hasQueue(command.queue())) {
            return new CommandResult.Rejected("no queue " + command.queue());
        }
        if (command.newEpoch() < 0) {
            return new CommandResult.Rejected("epoch " + command.newEpoch());
        }
        long queue =
                ProducerTable.lane(command.queue().topicId(), command.queue().number(), command.half());
        ProducerRow row = producers.get(queue, command.producerId());
        if (row == null) {
            row = new ProducerRow(command.newEpoch());
        } else if (command.newEpoch() > row.epoch) {
            row.startEpoch(command.newEpoch());
        } else if (command.newEpoch() < row.epoch) {
            return new CommandResult.Overtaken(row.epoch);
        }
        row.lastSentMillis = gaplessTime.at(logTime);
        producers.changed(queue, command.producerId(), row, batch);
        long wanted = command.placesFrom() < 0 ? 0 : row.endedSequence - command.placesFrom() + 1;
        return new CommandResult.Fenced(
                row.endedEpoch,
                row.endedSequence,
                duplicateOffsets.places(command.queue(), command.half(), row.endedQueueOffset, wanted));
    }

    private CommandResult raiseFeatureLevel(GroupCommand.RaiseFeatureLevel command, StoreBatch batch) {
        if (command.level() > FeatureLevel.KNOWN) {
            throw NewerEntryException.ofLevel("the broker group continues with", command.level());
        }
        if (command.level() > featureLevel) {
            featureLevel = command.level();
            MetaRow.FEATURE_LEVEL.put(batch, featureLevel);
        }
        return DONE;
    }
}
