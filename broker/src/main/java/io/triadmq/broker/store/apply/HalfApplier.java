package io.triadmq.broker.store.apply;

import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.MessageBatchCursor;
import io.triadmq.broker.store.entry.ProducerCommand;
import io.triadmq.broker.store.entry.SendResult;
import io.triadmq.broker.store.entry.SendResult.Status;
import io.triadmq.broker.store.index.IndexWriter;
import io.triadmq.broker.store.kv.StoreBatch;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.HalfMessage;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.Move;
import io.triadmq.broker.store.model.NameChange;
import io.triadmq.broker.store.model.OrderKey;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.LayoutRows;
import io.triadmq.broker.store.state.Settings;
import io.triadmq.broker.store.time.TimeStepTable;
import io.triadmq.broker.store.trash.TrashTable;
import io.triadmq.protocol.message.MessageRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies the life cycle of half messages: store, check, commit, roll back and park. The first resolution in log order
 * wins, and later ones get its result. A commit writes an index row that points at the existing record, so the body is
 * not copied. The commit of a delayed half message sets a timer instead.
 *
 * <p>Deterministic; owned by the apply thread.
 *
 * <p>A parked message has run out of transaction checks, and waits for an operator. A waiting message is committed, but
 * held behind an earlier transaction with the same key. A name identifies a delayed message that can be replaced or
 * cancelled, and a timer is the entry of a pending delayed message.
 */
final class HalfApplier {
    /** Longer than a command takes from its proposal to the log. */
    private static final long REOPENED_MILLIS = 60_000;

    private static final CommandResult COMMITTED_BEFORE =
            new CommandResult.Resolved(/* committed= */ true, -1, /* now= */ false);

    private final TopicRegistry topics;
    private final HalfTable halves;
    private final TimerTable timers;
    private final IndexWriter index;
    private final Settings settings;
    private final FeatureLevel level;
    private final TimeStepTable timeSteps;

    HalfApplier(
            TopicRegistry topics,
            HalfTable halves,
            TimerTable timers,
            IndexWriter index,
            Settings settings,
            FeatureLevel level,
            TimeStepTable timeSteps) {
        this.level = level;
        this.timeSteps = timeSteps;
        this.settings = settings;
        this.topics = topics;
        this.halves = halves;
        this.timers = timers;
        this.index = index;
    }

    /**
     * Stores the message that the cursor stands on.
     *
     * @param previous position of the producer's half message before this one
     */
    SendResult store(MessageBatchCursor request, long entryPosition, long logTime, long previous) {
        long position = entryPosition + request.recordAt();
        HalfMessage half = new HalfMessage(
                position,
                new QueueId(request.topicId(), request.queueNumber()),
                request.recordBytes(),
                request.tagHash(),
                logTime,
                0,
                halves.led(logTime) + request.firstCheckMillis(),
                /* begun= */ false,
                request.producerGroup(),
                previous,
                HalfMessage.State.OPEN,
                request.untilResolved(),
                request.orderKey(),
                request.later() ? request.dueMillis() : HalfMessage.NOT_DELAYED,
                isRelative(request),
                request.named(),
                request.timeToLive());
        halves.addNew(half);
        return new SendResult(Status.STORED, position, new long[] {position}, logTime, 0);
    }

    private boolean isRelative(MessageBatchCursor request) {
        return request.later()
                && level.allows(Feature.TIME_STEPS)
                && Timer.isRelative(request.dueMillis(), request.payload(), request.recordAt());
    }

    /**
     * Stores the change of a name as waiting if an earlier change of that name is pending. The cursor stands on the message.
     *
     * @return false if the change may take effect now
     */
    boolean holdBack(MessageBatchCursor request, NameChange change, long position, long logTime, long previous) {
        if (halves.order().sizeOfName(request.topicId(), change.name()) == 0) {
            return false;
        }
        QueueId queue = new QueueId(request.topicId(), request.queueNumber());
        halves.addNew(HalfMessage.waitingSend(
                        position,
                        queue,
                        request.recordBytes(),
                        request.tagHash(),
                        logTime,
                        previous,
                        OrderKey.ofName(change.name()),
                        request.timeToLive())
                .changing(change, request.dueMillis(), isRelative(request)));
        return true;
    }

    /** Whether the timer must not fire yet, because a pending transaction changes its name. */
    boolean holds(Timer timer) {
        return halves.order().holds(timer);
    }

    /** Whether a message of the request may have to wait for its key. If not, apply need not read its records. */
    boolean mayHoldBack(MessageBatchCursor request) {
        return request.keyOrder() && halves.order().hasAny(new QueueId(request.topicId(), request.queueNumber()));
    }

    /**
     * Stores a message of the request as waiting if an earlier message of its key is pending.
     *
     * @param recordAt of the message in the entry's payload
     * @param previous the {@code ProducerChain} reference to the producer's message before this one
     * @return false if the message may enter its queue now
     */
    boolean holdBack(
            MessageBatchCursor request,
            int recordAt,
            int tagHash,
            long timeToLive,
            long entryPosition,
            long logTime,
            long previous) {
        QueueId queue = new QueueId(request.topicId(), request.queueNumber());
        long key = OrderKey.ofRecord(request.payload(), recordAt);
        if (halves.order().sizeOf(queue, key) == 0) {
            return false;
        }
        int size = MessageRecord.totalSize(request.payload(), recordAt);
        halves.addNew(HalfMessage.waitingSend(
                entryPosition + recordAt, queue, size, tagHash, logTime, previous, key, timeToLive));
        return true;
    }

    /**
     * Records that the local transaction begins. Returns {@link CommandResult.Unresolved} if it may run, and otherwise
     * the message's resolution or a rejection.
     */
    CommandResult begin(ProducerCommand.BeginTransaction command, long logTime, StoreBatch batch) {
        HalfMessage half = halves.find(command.position());
        if (half == null) {
            return known(command.position());
        }
        if (!half.producerGroup().equals(command.producerGroup())) {
            return ofAnotherGroup(half, command.producerGroup());
        }
        if (half.state() == HalfMessage.State.WAITING) {
            return COMMITTED_BEFORE;
        }
        if (!half.begun() && !half.isUnchecked()) {
            halves.resolve(half, /* committed= */ false, -1, logTime, batch);
            return new CommandResult.Resolved(/* committed= */ false, -1, /* now= */ true);
        }
        if (!half.begun()) { // A late duplicate must not move the check.
            long firstCheck = halves.led(logTime) + Math.max(0, command.firstCheckMillis());
            halves.update(half.begunWithFirstCheckAt(firstCheck), batch);
        }
        return new CommandResult.Unresolved(List.of(half.position()));
    }

    private static CommandResult ofAnotherGroup(HalfMessage half, String group) {
        return new CommandResult.Rejected("the half message at position " + half.position() + " is of group "
                + half.producerGroup() + ", not " + group);
    }

    /**
     * A commit behind an earlier message of its order key makes the message wait. Another commit releases it once it is the first.
     *
     * @param position of the command in the CommitLog
     */
    CommandResult resolve(ProducerCommand.ResolveHalf command, long position, long logTime, StoreBatch batch) {
        HalfMessage half = halves.find(command.position());
        if (half == null) {
            return known(command.position());
        }
        if (!half.producerGroup().equals(command.producerGroup())) {
            return ofAnotherGroup(half, command.producerGroup());
        }
        boolean waiting = half.state() == HalfMessage.State.WAITING;
        boolean blocked = halves.order().firstOfKey(half) < half.position();
        if (waiting && (blocked || !command.commit())) {
            return COMMITTED_BEFORE;
        }
        if (blocked && command.commit()) {
            halves.update(half.waiting(), batch);
            return new CommandResult.Resolved(/* committed= */ true, -1, /* now= */ true);
        }
        long offset = -1;
        if (command.commit() && half.isDelayed()) {
            setTimer(half, position, logTime, batch);
        } else if (command.commit()) {
            offset = show(half, queueOf(half), IndexRow.deadline(logTime, half.timeToLive()), position, logTime, batch);
        }
        halves.resolve(half, command.commit(), offset, logTime, batch);
        return new CommandResult.Resolved(command.commit(), offset, !waiting);
    }

    /** Also if the due time has passed: the leader then fires the timer, and appends an old record again first. */
    private void setTimer(HalfMessage half, long position, long logTime, StoreBatch batch) {
        if (topics.stored(half.queue().topicId()) != null) {
            long at = half.position();
            // A clock jump has moved the half message already, so a shift of timers that is in progress must skip this
            // one.
            long previous = timeSteps.current().shift() == null ? Timer.NONE : position;
            NameChange named = half.named();
            Timer timer = new Timer(
                    half.due(),
                    at,
                    half.queue(),
                    at,
                    half.size(),
                    half.tagHash(),
                    null,
                    previous,
                    named == null ? null : named.name(),
                    TimerApplier.lifeAfter(half.due(), half.timeToLive(), logTime));
            if (named == null) {
                timers.add(timer, batch);
            } else {
                timers.change(named, timer, batch);
            }
        }
    }

    /** Whether the half message at this position is known to be rolled back. */
    boolean isRolledBack(long position) {
        HalfTable.Resolution known = halves.resolution(position);
        return known != null && !known.committed();
    }

    private CommandResult known(long position) {
        HalfTable.Resolution known = halves.resolution(position);
        return known == null
                ? new CommandResult.Rejected("no half message at position " + position
                        + ": there never was one, or it was resolved long ago")
                : new CommandResult.Resolved(known.committed(), known.queueOffset(), /* now= */ false);
    }

    /**
     * Whether no check is due. The leader may have proposed one before it saw a transaction begin, or the clock step.
     */
    private boolean hasNoCheckDue(HalfMessage half, long logTime) {
        return !half.isOpen() || half.nextCheck() > halves.led(logTime);
    }

    /**
     * Shows the message in the topic for transactions that ran out of checks.
     *
     * @param parks whether the feature level allows parking; otherwise the message is rolled back
     */
    CommandResult giveUp(
            ProducerCommand.GiveUpHalf command, boolean parks, long position, long logTime, StoreBatch batch) {
        HalfMessage half = halves.find(command.position());
        if (half == null) {
            return known(command.position());
        }
        // A message that was just reopened is due, but has had no check yet.
        boolean reopened = half.state() == HalfMessage.State.REOPENED && half.checks() == 0;
        if (half.untilResolved()
                || topics.isDeleted(half.queue().topicId())
                || hasNoCheckDue(half, logTime)
                || (reopened && halves.led(logTime) - half.nextCheck() < REOPENED_MILLIS)) {
            return new CommandResult.Unresolved(List.of(half.position()));
        }
        show(half, command.target(), IndexRow.NEVER, position, logTime, batch);
        if (parks) {
            halves.move(half, half.parked(halves.led(logTime)), batch);
            return new CommandResult.Unresolved(List.of(half.position()));
        }
        halves.resolve(half, /* committed= */ false, -1, logTime, batch);
        return new CommandResult.Resolved(/* committed= */ false, -1, /* now= */ true);
    }

    /** Leaves a message alone before its first check, because its transaction may still run. */
    CommandResult recheck(long position, long logTime, StoreBatch batch) {
        HalfMessage half = halves.find(position);
        if (half == null) {
            return known(position);
        }
        if (half.state() == HalfMessage.State.WAITING) {
            return COMMITTED_BEFORE;
        }
        if (!half.isUnchecked()) {
            halves.move(half, half.reopened(halves.led(logTime)), batch);
        }
        return new CommandResult.Unresolved(List.of(position));
    }

    CommandResult expire(List<Long> positions, long logTime, StoreBatch batch) {
        for (long position : positions) {
            HalfMessage half = halves.find(position);
            if (half != null
                    && (half.state() == HalfMessage.State.PARKED
                            || topics.isDeleted(half.queue().topicId()))) {
                TrashTable.countDropped(topics.trash(), half.queue().topicId(), batch);
                halves.resolve(half, /* committed= */ false, -1, logTime, batch);
            }
        }
        return new CommandResult.Done();
    }

    /**
     * Returns the queue for a committed message. If the topic's queues changed while it was pending, it enters a
     * designated queue, where orderly consumers get it after the older messages and before the newer ones.
     */
    private QueueId queueOf(HalfMessage half) {
        TopicSettings topic = topics.get(half.queue().topicId());
        LayoutRows.LateQueue late = topic == null ? null : LayoutRows.lateQueue(settings, topic.name());
        return late != null && half.position() < late.beforePosition()
                ? new QueueId(half.queue().topicId(), late.number())
                : half.queue();
    }

    private long show(HalfMessage half, QueueId queue, long expiresAt, long position, long logTime, StoreBatch batch) {
        TopicSettings topic = topics.stored(queue.topicId());
        if (topic == null) {
            return -1;
        }
        // The topic may have fewer queues by now.
        long offset = index.open(queue.topicId(), queue.number() < topic.queueCount() ? queue.number() : 0);
        Move move = new Move(position, !half.isPlainSend(), null);
        index.appendMoved(move, half.position(), half.size(), half.tagHash(), expiresAt, logTime, batch);
        return offset;
    }

    /** Counts a check for each message that is open and due, and returns their positions. */
    CommandResult checked(ProducerCommand.CheckHalves command, long logTime, StoreBatch batch) {
        List<Long> unresolved = new ArrayList<>();
        for (long position : command.positions()) {
            HalfMessage half = halves.find(position);
            if (half != null && !hasNoCheckDue(half, logTime)) {
                halves.update(half.checked(halves.led(logTime) + Math.max(0, command.nextCheckMillis())), batch);
                unresolved.add(position);
            }
        }
        return new CommandResult.Unresolved(unresolved);
    }
}
