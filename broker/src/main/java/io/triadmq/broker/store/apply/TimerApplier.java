package io.triadmq.broker.store.apply;

import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.DelayCommand;
import io.triadmq.broker.store.entry.MessageBatchCursor;
import io.triadmq.broker.store.entry.SendResult;
import io.triadmq.broker.store.entry.SendResult.Status;
import io.triadmq.broker.store.entry.UnreadableEntryException;
import io.triadmq.broker.store.index.IndexWriter;
import io.triadmq.broker.store.index.RecordCopies;
import io.triadmq.broker.store.kv.StoreBatch;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.Move;
import io.triadmq.broker.store.model.NameChange;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.trash.TrashTable;

/**
 * Applies the life cycle of timers, which are pending delayed messages and retries. A timer fires, is recalled, or is
 * replaced by a message with the same name, and the first of these in log order wins. Firing writes an index row that
 * points at the existing record.
 *
 * <p>Deterministic: the leader decides which timers are due, and this class uses only log time, the leader's timestamp
 * on each entry. Owned by the apply thread.
 */
final class TimerApplier {
    private static final CommandResult DONE = new CommandResult.Done();

    /** The key prefix under which {@link UniqueKeyTable} remembers a recalled timer. */
    private static final String RECALLED = "recalled ";

    private final TopicRegistry topics;
    private final TimerTable timers;
    private final HalfApplier halves;
    private final UniqueKeyTable keys;
    private final IndexWriter index;
    private final FeatureLevel level;

    TimerApplier(
            TopicRegistry topics,
            TimerTable timers,
            HalfApplier halves,
            UniqueKeyTable keys,
            IndexWriter index,
            FeatureLevel level) {
        this.level = level;
        this.topics = topics;
        this.timers = timers;
        this.halves = halves;
        this.keys = keys;
        this.index = index;
    }

    /** Whether a request's message has to wait; one whose time has come is stored like any other, unless it has a name. */
    static boolean waits(MessageBatchCursor request, long logTime) {
        return request.later() && (request.named() != null || request.isBeforeItsTime(logTime));
    }

    /** The deadline of the message that the cursor stands on, if it enters its queue now. The copy of a timer keeps the timer's. */
    static long expiresAt(MessageBatchCursor request, long logTime) {
        boolean isCopy = request.later() && request.instead() != Timer.NONE;
        return IndexRow.deadline(isCopy ? request.dueMillis() : logTime, request.timeToLive());
    }

    /** The {@link Timer#timeToLive} of a new timer. A due time in the past does not shorten the message's life. */
    static long lifeAfter(long due, long timeToLive, long logTime) {
        return timeToLive <= IndexRow.NO_TIME_LEFT ? timeToLive : timeToLive + Math.max(0, logTime - due);
    }

    /** Ends the timer that a request's message is to replace, if any; false when that has ended already. */
    boolean makeRoom(MessageBatchCursor request, StoreBatch batch) {
        if (!request.later() || request.instead() == Timer.NONE) {
            return true;
        }
        Timer before = timers.find(request.dueMillis(), request.instead());
        if (before == null || before.isRecalled()) {
            return false;
        }
        timers.remove(before, batch);
        return true;
    }

    /**
     * Stores the message that the cursor stands on, the only one of its request.
     *
     * @param previous id of the timer that the producer set before this one
     */
    SendResult set(MessageBatchCursor request, long entryPosition, long logTime, long previous, StoreBatch batch) {
        if (request.messageCount() != 1) {
            throw new UnreadableEntryException(
                    "a request of " + request.messageCount() + " delayed messages, expected 1");
        }
        long position = entryPosition + request.recordAt();
        NameChange named = request.named();
        Timer timer = new Timer(
                request.dueMillis(),
                request.instead() == Timer.NONE ? position : request.instead(),
                new QueueId(request.topicId(), request.queueNumber()),
                position,
                request.recordBytes(),
                request.tagHash(),
                null,
                previous,
                named == null ? null : named.name(),
                request.instead() == Timer.NONE
                        ? lifeAfter(request.dueMillis(), request.timeToLive(), logTime)
                        : request.timeToLive());
        if (named == null || request.instead() != Timer.NONE) {
            timers.add(timer, batch);
        } else if (!halves.holdBack(request, named, position, logTime, previous)) {
            timers.change(named, timer, batch);
        }
        if (timer.id() != position && level.allows(Feature.RECORD_COPIES)) {
            RecordCopies.put(timer.id(), new RecordCopies.Replacement(position, null), batch);
        }
        return new SendResult(Status.STORED, position, new long[] {position}, logTime, 0);
    }

    /** @param position of the command in the CommitLog */
    CommandResult fire(DelayCommand.FireTimer command, long position, long logTime, StoreBatch batch) {
        Timer timer = timers.find(command.due(), command.id());
        if (timer != null && timer.due() <= logTime && !halves.holds(timer)) {
            timers.remove(timer, batch);
            show(timer, command.queue(), position, logTime, batch);
        }
        return DONE;
    }

    void shift(long due, long id, long millis, StoreBatch batch) {
        Timer timer = timers.find(due, id);
        if (timer != null) {
            timers.remove(timer, batch);
            timers.add(timer.dueAt(Math.max(1, due + millis)), batch);
        }
    }

    /** Brings every timer forward. */
    void advance(long millis, StoreBatch batch) {
        timers.all().forEach(timer -> shift(timer.due(), timer.id(), -millis, batch));
    }

    CommandResult recall(DelayCommand.RecallTimer command, long logTime, StoreBatch batch) {
        Timer timer = timers.find(command.due(), command.id());
        if (timer == null) {
            return new CommandResult.Rejected("the message was delivered before");
        }
        timers.remove(timer, batch);
        timers.add(timer.recalled(), batch);
        if (!timer.isRecalled()) {
            TrashTable.countDropped(topics.trash(), timer.queue().topicId(), batch);
        }
        TopicSettings topic = topics.get(timer.queue().topicId());
        if (topic != null && topic.uniqueKeyWindowMillis() > 0) {
            long expiry = keys.expiry(logTime, topic.uniqueKeyWindowMillis());
            keys.put(topic.id(), RECALLED + timer.id(), new UniqueKeyTable.Row(logTime, expiry, 0, 0, 0, 0), batch);
        }
        return new CommandResult.Recalled();
    }

    /**
     * Whether a message was recalled within its topic's deduplication window. Another send with its key is then not a
     * duplicate.
     *
     * @param id of the message's timer
     */
    boolean isRecalled(int topicId, long id, long logTime) {
        return keys.get(topicId, RECALLED + id, 0, logTime) != null;
    }

    /**
     * Delivers a retry at once if its due time is 0, and otherwise sets a timer, so that the leader can copy an old
     * record first. Commands without {@code once} compare with log time instead.
     */
    CommandResult sendBack(DelayCommand.SendBack command, long position, long logTime, StoreBatch batch) {
        Timer timer = command.timer().setAt(position);
        if (command.once() ? timer.due() == 0 : timer.due() <= logTime) {
            show(timer, timer.queue(), position, logTime, batch);
        } else {
            timers.add(timer, batch);
        }
        return DONE;
    }

    /** A message whose topic was deleted meanwhile goes with it: into the trash, or nowhere. */
    private void show(Timer timer, QueueId queue, long position, long logTime, StoreBatch batch) {
        TopicSettings topic = topics.stored(queue.topicId());
        if (!timer.isRecalled() && topic != null) {
            // The topic may have fewer queues than the leader knew.
            index.open(queue.topicId(), queue.number() < topic.queueCount() ? queue.number() : 0);
            Move move = new Move(position, /* wasHalf= */ false, timer.retry());
            index.appendMoved(move, timer.position(), timer.size(), timer.tagHash(), timer.expiresAt(), logTime, batch);
        }
    }
}
