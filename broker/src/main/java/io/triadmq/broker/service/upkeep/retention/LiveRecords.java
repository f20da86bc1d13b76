package io.triadmq.broker.service.upkeep.retention;

import io.triadmq.broker.service.messaging.pop.DeadLetters;
import io.triadmq.broker.service.messaging.pop.HeldMessages;
import io.triadmq.broker.service.messaging.timer.OldRecords;
import io.triadmq.broker.service.messaging.timer.TimerService;
import io.triadmq.broker.store.entry.DelayCommand;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.LeaseCommand;
import io.triadmq.broker.store.entry.ProducerCommand;
import io.triadmq.broker.store.entry.RecordChecksum;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.HalfMessage;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.store.sequencer.Proposals;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.HalfMessages;
import io.triadmq.broker.store.state.MessageLookup;
import io.triadmq.broker.store.state.MessageReader;
import io.triadmq.broker.store.state.SharedQueues;
import io.triadmq.broker.store.state.Timers;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.raftlog.AppendOutcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the records that retention must not delete, each with the step that frees its segment: half messages, timers,
 * leases and unread messages. Thread-safe; reads from disk.
 *
 * <p>A step appends a copy of the record at the log's end, or drops the record. A timer is a pending delayed message, a
 * lease is an unacknowledged POP message, and a parked half message has run out of transaction checks.
 */
public final class LiveRecords {
    private static final Logger LOG = LoggerFactory.getLogger(LiveRecords.class);

    /** The cost of a record that cannot be appended again: more than any segment frees. */
    static final long IMMOVABLE = 1L << 40;

    /** More unread messages are a backlog. Each copy takes a row in RocksDB, and slows its reader down. */
    static final int MAX_UNREAD = 200_000;

    /** More than a copy takes in the log beside its record. Otherwise the last copies would look like free space. */
    private static final int OVERHEAD_BYTES = 128;

    private static final int HALVES_AT_ONCE = 1_000;

    /** A search for local records ends after so many others. Those that it misses are read from the archive later. */
    private static final int MAX_SKIPPED = 100_000;

    private final TopicTable topics;
    private final ConsumeQueueIndex index;
    private final SharedQueues sharedQueues;
    private final HalfMessages halfMessages;
    private final Timers timerTable;
    private final FeatureLevel featureLevel;
    private final MessageReader messages;
    private final MessageLookup lookup;
    private final Proposals proposals;
    private final HeldMessages held;
    private final UnreadMessages unread;
    private final TimerService timers;
    private final DeadLetters deadLetters;
    private final LongSupplier logTime;
    private final Supplier<Duration> keep;

    /** Where the local log starts, if only the records on this disk count. */
    private final @Nullable LongSupplier localStart;

    /**
     * A record that pins a segment.
     *
     * @param place the first log position that the record depends on; it may precede the log's start
     * @param cost the bytes that its step appends; 0 if the step drops the record
     * @param holder names the record's kind and owner, in the plural
     */
    record Live(long place, long cost, String holder, Step step) {}

    /** Which messages in queues count as live, beside half messages, timers and leases. */
    enum Queued {
        NONE,
        /** The backlogs. */
        UNFINISHED,
        /** Those that a full disk must spare. */
        UNREAD
    }

    /** The tables whose rows point to records in the log. */
    public record Tables(
            TopicTable topics,
            ConsumeQueueIndex index,
            SharedQueues sharedQueues,
            HalfMessages halves,
            Timers timers) {}

    /** Unpins a record's segment, by proposing a copy of the record or its removal. */
    interface Step {
        /** @param done learns whether the proposal was applied */
        void start(Consumer<Boolean> done) throws IOException;
    }

    /** @param keep how long the log is kept */
    public LiveRecords(
            Replica replica,
            Tables tables,
            FeatureLevel featureLevel,
            UnreadMessages unread,
            TimerService timers,
            DeadLetters deadLetters,
            Supplier<Duration> keep) {
        this(replica, tables, featureLevel, unread, timers, deadLetters, keep, null);
    }

    /**
     * @param localStart the start of the log on this disk, if older segments stay readable from the archive. Only
     *     records from there on that can be copied are then listed, because removing a local segment drops no message
     */
    public LiveRecords(
            Replica replica,
            Tables tables,
            FeatureLevel featureLevel,
            UnreadMessages unread,
            TimerService timers,
            DeadLetters deadLetters,
            Supplier<Duration> keep,
            @Nullable LongSupplier localStart) {
        this.localStart = localStart;
        this.topics = tables.topics();
        this.index = tables.index();
        this.sharedQueues = tables.sharedQueues();
        this.halfMessages = tables.halves();
        this.timerTable = tables.timers();
        this.featureLevel = featureLevel;
        this.messages = replica.waitingReader();
        this.lookup = replica.waitingLookup();
        this.proposals = replica.proposals();
        this.held = new HeldMessages(sharedQueues, index, messages::minPosition);
        this.unread = unread;
        this.timers = timers;
        this.deadLetters = deadLetters;
        this.logTime = replica.logClock()::millis;
        this.keep = keep;
    }

    /** The first position that a half message, a timer or a lease depends on; {@link Long#MAX_VALUE} when there is none. */
    public long neededFrom() {
        long leased = held.oldestPosition();
        // Half messages first: a commit turns a delayed one into a timer.
        long half = halfMessages.oldestPosition(index::placeOf);
        return Math.min(leased, Math.min(half, timerTable.oldestPosition()));
    }

    /** The queued messages that the expiry of a segment copies forward. The archive keeps those of a local segment. */
    Queued copiedOnExpiry() {
        return localStart == null && unread.keepsUnfinished() ? Queued.UNFINISHED : Queued.NONE;
    }

    /** As {@link #neededFrom}, with queued messages. Later positions than {@code end} may be missed. */
    long firstBefore(long end, Queued queued) {
        if (localStart != null && neededFrom() < end) {
            long[] first = {Long.MAX_VALUE};
            visit(end, Queued.NONE, live -> (first[0] = Math.min(first[0], live.place())) >= 0);
            return first[0];
        }
        return Math.min(neededFrom(), firstQueuedBefore(end, queued));
    }

    /** The first position before {@code end} that a queued message depends on; {@link Long#MAX_VALUE} when there is none. */
    long firstQueuedBefore(long end, Queued queued) {
        return queued == Queued.NONE ? Long.MAX_VALUE : unread.firstBefore(end, queued == Queued.UNFINISHED);
    }

    /**
     * Visits the records that depend on the log before {@code end}, until the visitor returns false. The visitor must
     * not block.
     */
    void visit(long end, Queued queued, Predicate<Live> visitor) {
        boolean[] open = {true};
        long start = localStart == null ? 0 : localStart.getAsLong();
        int[] skipped = {0};
        Consumer<Live> show = live -> {
            if (localStart != null && (live.place() < start || live.cost() == 0)) {
                open[0] = open[0] && ++skipped[0] < MAX_SKIPPED;
            } else {
                open[0] = open[0] && (live.place() >= end || visitor.test(live));
            }
        };
        Predicate<Live> shown = live -> {
            show.accept(live);
            return open[0];
        };
        visitHalves(end, from -> halfMessages.unresolved(from, HALVES_AT_ONCE), shown);
        visitHalves(end, from -> halfMessages.parked(from, HALVES_AT_ONCE), shown);
        timerTable.forEachBelow(end, timer -> shown.test(of(timer)));
        held.forEachBelow(end, one -> show.accept(of(one)));
        if (queued != Queued.NONE && open[0]) {
            int[] count = {0};
            unread.visit(end, queued == Queued.UNFINISHED, one -> {
                if (++count[0] > MAX_UNREAD) {
                    show.accept(new Live(0, IMMOVABLE, one.holder(), done -> done.accept(false)));
                    return 0;
                }
                return shown.test(copy(
                                one.place(),
                                one.queue(),
                                one.row().position(),
                                one.row().visibleAt(),
                                one.row().size(),
                                one.holder()))
                        ? end
                        : 0;
            });
        }
    }

    private void visitHalves(long end, LongFunction<List<HalfMessage>> page, Predicate<Live> visitor) {
        for (List<HalfMessage> halves = page.apply(0);
                !halves.isEmpty();
                halves = page.apply(halves.get(halves.size() - 1).position() + 1)) {
            for (HalfMessage half : halves) {
                if (half.position() >= end || !visitor.test(of(half))) {
                    return;
                }
            }
        }
    }

    private Live of(HalfMessage half) {
        long position = half.position();
        long place = index.placeOf(position);
        boolean parked = half.state() == HalfMessage.State.PARKED;
        String holder = half.isPlainSend()
                ? "sends that wait for a transaction"
                : (parked ? "parked" : "open") + " transactions of producer group " + half.producerGroup();
        // Unless unfinished work is kept, a parked message stays as long as any other that became visible late.
        long parkedMillis =
                keep.get().minus(keep.get().dividedBy(OldRecords.OLD_PART)).toMillis();
        boolean expired = parked && !unread.keepsUnfinished() && logTime.getAsLong() - half.nextCheck() >= parkedMillis;
        if (topics.isDeleted(half.queue().topicId()) || expired) {
            return new Live(place, 0, holder, done -> {
                LOG.warn(
                        "retention rolls back the half message at position {} of producer group {}",
                        position,
                        half.producerGroup());
                propose(new ProducerCommand.ExpireParked(List.of(position)), done);
            });
        }
        return copy(place, half.queue(), position, position, half.size(), holder);
    }

    private Live copy(long place, QueueId queue, long position, long visibleAt, int size, String holder) {
        return new Live(
                place,
                size + OVERHEAD_BYTES,
                holder,
                done -> propose(
                        new GroupCommand.CopyRecord(position, visibleAt, queue, forLog(lookup.readIntact(position)), 0),
                        done));
    }

    private Live of(Timer timer) {
        TopicSettings topic = topics.get(timer.queue().topicId());
        if (topic == null) {
            return new Live(
                    timer.position(),
                    0,
                    "delayed messages of a deleted topic",
                    done -> propose(new DelayCommand.RecallTimer(timer.due(), timer.id()), done));
        }
        return new Live(
                timer.position(),
                timer.size() + OVERHEAD_BYTES,
                "delayed messages of topic " + topic.name(),
                done -> proposals.send(
                        timers.copyOf(timer, topic), outcome -> done.accept(outcome instanceof AppendOutcome.Applied)));
    }

    /** Unless unfinished work is kept, a message that no consumer has asked for during a whole retention period becomes a dead letter. */
    private Live of(HeldMessages.Held one) {
        IndexRow row = one.row();
        return new Live(
                row.position(),
                row.size() + OVERHEAD_BYTES + one.group().length(),
                "unacknowledged messages of consumer group " + one.group(),
                done -> {
                    byte[] record = messages.read(one.queue(), List.of(row));
                    if (deadLetters.finishIfExpired(one, record, done)) {
                        return;
                    }
                    if (!unread.keepsUnfinished()
                            && one.unusedSince() + keep.get().toMillis() < logTime.getAsLong()) {
                        deadLetters.bury(
                                one.group(),
                                one.lease().idIn(one.queue()),
                                row,
                                one.lease().deliveries(),
                                done);
                    } else {
                        propose(new LeaseCommand.KeepMessage(one.group(), one.queue(), row, forLog(record), 0), done);
                    }
                });
    }

    private ByteBuffer forLog(byte @Nullable [] record) throws IOException {
        if (record == null || record.length == 0) {
            throw new IOException("the record is missing");
        }
        RecordChecksum.extend(record, 0, featureLevel);
        return ByteBuffer.wrap(record);
    }

    private void propose(GroupCommand command, Consumer<Boolean> done) {
        proposals.propose(command, outcome -> done.accept(outcome instanceof AppendOutcome.Applied));
    }
}
