package io.triadmq.broker.service.messaging.history;

import io.triadmq.broker.service.messaging.consume.BoundedMap;
import io.triadmq.broker.service.messaging.consume.GroupQueue;
import io.triadmq.broker.service.messaging.consume.ReadListener;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.Coverage;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.service.messaging.group.TopicFilter;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.message.SystemTopic;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Records in the log from which offset, and with which filter, a consumer group reads a queue. The leader proposes one note at the first
 * read of its term, and one after each reset, forward seek or change of the filter or the kind of consumer. It also notes a read that goes
 * back to uncommitted offsets before those notes, and the offsets that are read again ({@link RereadSpan}). Only callers of
 * {@link #logRead} wait for a note. Thread-safe; never blocks.
 */
public final class ReadNotes implements ReadListener {
    private static final int MAX_EXPIRED_NOTES_PER_SECOND = 1_000;
    private static final CompletableFuture<Boolean> NOT_LOGGED = CompletableFuture.completedFuture(false);

    /**
     * @param deletions see {@link ConsumerOffsets#deletions}
     * @param servedUpTo the end of the furthest read if the consumer may seek; else {@link Long#MAX_VALUE}
     */
    private record Noted(
            long term, long lastReset, ReadDescription how, boolean hasOffset, long deletions, long servedUpTo) {
        /** Whether a later, covered read changes nothing. Readers that lag behind another one must not cause notes. */
        boolean includes(Noted later) {
            return hasOffset == later.hasOffset && later.servedUpTo <= servedUpTo;
        }

        Noted upTo(long next) {
            return new Noted(term, lastReset, how, hasOffset, deletions, next);
        }

        boolean covers(Noted later) {
            return term == later.term
                    && lastReset == later.lastReset
                    && how.equals(later.how)
                    && deletions == later.deletions
                    && (later.hasOffset || !hasOffset);
        }

        /** A consumer group without an offset may have had one, which was deleted together with its history. */
        boolean isFirstReadAfter(long currentDeletions) {
            return !hasOffset && deletions == currentDeletions;
        }
    }

    /**
     * @param lowest the lowest offset that the notes of this read describe
     * @param logged the result of the reader's last note, as in {@link #logRead}
     */
    private record Proposal(Noted read, long lowest, CompletableFuture<Boolean> logged) {}

    /** A new term, or a deletion of the consumer group's history, starts the notes of rereads anew. */
    private record Reread(long term, long deletions, RereadSpan span) {}

    /** At about 170 bytes per entry. A full map is emptied, which only repeats notes. */
    private final BoundedMap<GroupQueue, Reread> rereads =
            new BoundedMap<>(Environment.current().tableSize(100_000, 170));

    /** At about 180 bytes per entry. A full map is emptied, which only repeats notes. */
    private final BoundedMap<GroupQueue, Proposal> noted =
            new BoundedMap<>(Environment.current().tableSize(100_000, 180));

    private final TopicTable topics;
    private final ConsumerOffsets offsets;
    private final Leadership leadership;
    private final GroupMembership membership;
    private final GroupDirectory directory;
    private final CommandProposer proposer;
    private final LongSupplier nanoClock;

    /** The reads of expired messages in one second of {@link #nanoClock}. Guarded by this. */
    private int expiredNotes;

    private long expiredNotesSecond;

    public ReadNotes(
            TopicTable topics,
            ConsumerOffsets offsets,
            Leadership leadership,
            GroupMembership membership,
            GroupDirectory directory,
            CommandProposer proposer,
            LongSupplier nanoClock) {
        this.topics = topics;
        this.offsets = offsets;
        this.leadership = leadership;
        this.membership = membership;
        this.directory = directory;
        this.proposer = proposer;
        this.nanoClock = nanoClock;
    }

    @Override
    public void read(String group, QueueId queue, long from, long next, boolean unfiltered) {
        // A pull that was admitted before a reset must not describe the offsets that the reset has moved past.
        long first = Math.max(from, offsets.resetTo(group, queue).orElse(0));
        var unused = note(group, queue, first, Math.max(first, next), unfiltered);
    }

    /**
     * As {@link #read}, for a read that a follower has reported. The members' filters may have changed since. So a read that continues the
     * noted ones only extends them; the leader itself serves the first read after such a change.
     */
    public void readOn(String group, QueueId queue, long from, long next, boolean unfiltered) {
        GroupQueue reader = new GroupQueue(group, queue);
        Proposal last = noted.get(reader);
        if (last == null || !continues(last, reader, from)) {
            read(group, queue, from, next, unfiltered);
        } else if (next > last.read().servedUpTo()) {
            noted.replace(reader, last, new Proposal(last.read().upTo(next), last.lowest(), last.logged()));
        }
    }

    private boolean continues(Proposal last, GroupQueue reader, long from) {
        Noted read = last.read();
        return read.term() == leadership.current().term()
                && read.lastReset() == offsets.lastReset(reader.group(), reader.queue())
                && read.deletions() == offsets.deletions(reader.group())
                && from >= last.lowest()
                && from <= read.servedUpTo();
    }

    @Override
    public void reread(String group, QueueId queue, long from, long until) {
        Leadership.View view = leadership.current();
        if (!view.leading() || !records(group)) {
            return;
        }
        GroupQueue reader = new GroupQueue(group, queue);
        long deletions = offsets.deletions(group);
        Reread last = rereads.get(reader);
        RereadSpan span;
        if (last == null || last.term() != view.term() || last.deletions() != deletions) {
            span = RereadSpan.first(from, until, nanoClock.getAsLong());
        } else if (last.span().covers(from, until)) {
            return;
        } else {
            span = last.span().next(from, until, nanoClock.getAsLong());
        }
        rereads.put(reader, new Reread(view.term(), deletions, span));
        proposer.propose(new ConsumerCommand.NoteReread(group, queue, span.from(), span.until()), outcome -> {
            if (!(outcome instanceof Outcome.Done<?>)) {
                rereads.remove(reader);
            }
        });
    }

    @Override
    public void expired(String group, QueueId queue, long from, long until, long millis) {
        if (leadership.current().leading() && records(group) && mayNoteExpired()) {
            proposer.propose(new ConsumerCommand.NoteExpired(group, queue, from, until, millis), outcome -> {});
        }
    }

    /** A missing note only makes an explanation less certain, so a flood of them must not slow the log. */
    private synchronized boolean mayNoteExpired() {
        long second = TimeUnit.NANOSECONDS.toSeconds(nanoClock.getAsLong());
        expiredNotes = second == expiredNotesSecond ? expiredNotes + 1 : 1;
        expiredNotesSecond = second;
        return expiredNotes <= MAX_EXPIRED_NOTES_PER_SECOND;
    }

    /**
     * Notes a read before it happens; the read itself then adds no note. Completes with true once the log has the note,
     * and also if the disk is full, because a full disk must not stop consumers.
     */
    public CompletableFuture<Boolean> logRead(String group, QueueId queue, long from, boolean unfiltered) {
        return note(group, queue, from, from, unfiltered);
    }

    /** Whether this leader has logged a read of a consumer group that has no offset in the queue. */
    public boolean isFirstReadLogged(String group, QueueId queue) {
        Proposal last = noted.get(new GroupQueue(group, queue));
        return last != null
                && last.read().term() == leadership.current().term()
                && last.read().isFirstReadAfter(offsets.deletions(group))
                && last.logged().getNow(false);
    }

    /** Whether leaders note the reads of a consumer group. */
    public boolean records(String group) {
        return !savesNoOffsets(group);
    }

    private CompletableFuture<Boolean> note(String group, QueueId queue, long from, long next, boolean unfiltered) {
        Leadership.View view = leadership.current();
        TopicSettings topic = topics.get(queue.topicId());
        if (!view.leading() || topic == null || !records(group)) {
            return NOT_LOGGED;
        }
        GroupQueue reader = new GroupQueue(group, queue);
        long lastReset = offsets.lastReset(group, queue);
        OptionalLong saved = offsets.get(group, queue);
        Noted now = new Noted(
                view.term(),
                lastReset,
                new ReadDescription(
                        filtersOf(group, topic.name(), unfiltered), consumersOf(group, next == Long.MAX_VALUE)),
                saved.isPresent(),
                offsets.deletions(group),
                maySeek(group) ? next : Long.MAX_VALUE);
        Proposal before = noted.get(reader);
        if (before == null || !before.read().covers(now)) {
            return propose(reader, now, from, from, now.how());
        }
        // After a reset, for example, the first note can come from a long poll that was waiting at the queue's end.
        // A pull consumer without an offset may only look at the messages before its start.
        boolean isUncommitted = saved.isPresent() ? from >= saved.getAsLong() : !maySeek(group);
        if (from < before.lowest() && isUncommitted) {
            return propose(reader, now, from, from, now.how());
        }
        if (before.read().includes(now)) {
            return before.logged();
        }
        if (from <= before.read().servedUpTo()) {
            noted.replace(reader, before, new Proposal(now, before.lowest(), before.logged()));
            return before.logged();
        }
        var unused = propose(reader, now, before.lowest(), before.read().servedUpTo(), ReadDescription.UNKNOWN);
        return propose(reader, now, before.lowest(), from, now.how());
    }

    private CompletableFuture<Boolean> propose(
            GroupQueue reader, Noted now, long lowest, long from, ReadDescription how) {
        CompletableFuture<Boolean> logged = new CompletableFuture<>();
        noted.put(reader, new Proposal(now, lowest, logged));
        proposer.propose(
                new ConsumerCommand.NoteRead(reader.group(), reader.queue(), from, now.lastReset(), how.encode()),
                outcome -> {
                    if (outcome instanceof Outcome.Done<?>) {
                        logged.complete(true);
                    } else {
                        noted.remove(reader);
                        logged.complete(
                                outcome instanceof Outcome.Refused<?> refused && refused.cause() == Cause.DISK_FULL);
                    }
                });
        return logged;
    }

    /** Whether this leader has noted a read in its present term. */
    public boolean hasServed(String group, QueueId queue) {
        Proposal last = noted.get(new GroupQueue(group, queue));
        return last != null && last.read().term() == leadership.current().term();
    }

    /** Whether a consumer that may seek has last read before this offset. Its next read will record the gap. */
    public boolean isBeyondLastRead(String group, QueueId queue, long offset) {
        Proposal last = noted.get(new GroupQueue(group, queue));
        return last != null
                && last.read().term() == leadership.current().term()
                && offset >= last.read().servedUpTo();
    }

    /** RocketMQ's pull consumers commit a seek like any progress. One with assigned queues pulls before its first heartbeat. */
    private boolean maySeek(String group) {
        List<ConsumerMember> members = directory.members(group);
        return members.isEmpty() || members.get(0).consumeType() == ConsumeType.CONSUME_ACTIVELY;
    }

    private ReadDescription.Consumers consumersOf(String group, boolean pop) {
        if (!pop && directory.members(group).isEmpty()) {
            return ReadDescription.Consumers.UNREGISTERED;
        }
        return hasPullConsumer(group) ? ReadDescription.Consumers.PULLING : ReadDescription.Consumers.CONFIRMING;
    }

    /** Whether a current member is a pull consumer. */
    public boolean hasPullConsumer(String group) {
        for (ConsumerMember member : directory.members(group)) {
            if (member.consumeType() == ConsumeType.CONSUME_ACTIVELY) {
                return true;
            }
        }
        return false;
    }

    /** Whether the consumer group has members, and none is a pull consumer. */
    public boolean hasPushConsumer(String group) {
        return !directory.members(group).isEmpty() && !hasPullConsumer(group);
    }

    /** True for tools and broadcasting consumers. */
    public boolean savesNoOffsets(String group) {
        List<ConsumerMember> members = directory.members(group);
        return SystemTopic.TOOL_GROUPS.contains(group)
                || (!members.isEmpty() && members.get(0).messageModel() == MessageModel.BROADCASTING);
    }

    /**
     * The widest filter counts, because a narrower member stops at the messages that only a wider one takes. Without a widest filter,
     * all filters count: members may take turns on a queue, and each turn would need a note. Empty if the filter is unknown.
     */
    private List<TopicFilter> filtersOf(String group, String topic, boolean unfiltered) {
        Coverage members = membership.coverage(group);
        Collection<TopicFilter> filters = members.filters(topic);
        if (filters.size() > 1) {
            TopicFilter widest = members.widestFilter(topic);
            return widest == null ? members.admittedFilters(topic) : List.of(widest);
        }
        if (unfiltered) {
            return List.of(TopicFilter.ALL);
        }
        // A pull can carry a filter that its consumer has not registered.
        return filters.contains(TopicFilter.ALL) ? List.of() : List.copyOf(filters);
    }
}
