package io.triadmq.broker.service.messaging.rollout;

import io.triadmq.broker.service.messaging.group.Coverage;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.service.messaging.group.TopicFilter;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.broker.store.state.Settings;
import io.triadmq.broker.store.state.TermHistory;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.env.Environment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link TopicRollout}s of all consumer groups up to date on the leader, and replicates them.
 *
 * <p>The leader proposes a row while it handles the heartbeat that changes it. So the row precedes, in the log, every
 * message that is sent after that heartbeat. A follower or a later leader that has such a message knows the row,
 * whichever heartbeats it has had. Below {@link Feature#ROLLOUTS} the state is only in the leader's memory.
 *
 * <p>A rollout is a rolling change of subscriptions. A consumer group's row stores which filters its members want,
 * where added topics start, and which wanted messages another member's filter has passed over. After the last member
 * with a wider filter leaves, its messages are held for the {@code grace} period.
 *
 * <p>Thread-safe; never touches the disk. {@link #of} takes no lock, because every pull and pop calls it.
 */
public final class RolloutTracker {
    /** How often to call {@link #tick}. */
    public static final long TICK_MILLIS = 1_000;

    /** A changed setting empties the caches of users and quotas, so a mere count is written only this often. */
    private static final long COUNTS_MILLIS = 10_000;

    /** How long the last subscriptions of a consumer group without members are kept, to compare them with the next ones. */
    private static final Duration EMPTY_KEPT = Duration.ofHours(1);

    /** The replicated state that the tracker reads. */
    public record Tables(
            TopicTable topics,
            GroupTable groups,
            ConsumeQueueIndex index,
            ConsumerOffsets offsets,
            Settings settings,
            TermHistory terms,
            FeatureLevel featureLevel) {}

    /** The present end and time of the log. */
    public record LogState(LongSupplier endPosition, LongSupplier millis) {}

    private final Tables tables;
    private final LogState log;
    private final Leadership leadership;
    private final GroupDirectory directory;
    private final GroupMembership membership;
    private final RemoteMembers remote;
    private final CommandProposer proposer;
    private final Duration grace;
    private final RolloutRows rows;

    /** Guarded by this. */
    private final AwaitedMembers awaited = new AwaitedMembers();

    /** Guarded by this. */
    private boolean stopped;

    /** Clients choose the names, so consumer groups without members are forgotten beyond this number. */
    private final int maxGroups = Environment.current().tableSize(20_000, 2_000);

    private final Map<String, Tracked> groups = new ConcurrentHashMap<>();

    /** The term that {@link #groups} belongs to; 0 while this node does not lead. */
    private volatile long term;

    /** One consumer group. The fields that are not volatile are guarded by the tracker. */
    private static final class Tracked {
        volatile Map<String, TopicRollout> topics;

        /** The row as last proposed; null after a failure. */
        volatile @Nullable Map<String, TopicRollout> proposed;

        long proposedMillis;

        /** The members at the last look, and at the last look that found any. */
        @Nullable
        Coverage seen;

        @Nullable
        Coverage before;

        final LostConnections lostConnections = new LostConnections();
        final AbsentVersionWait absentVersion = new AbsentVersionWait();
        volatile Returns returns = Returns.NONE;
        long beforeMillis;
        long lastDeletion;

        Tracked(Map<String, TopicRollout> stored, long lastDeletion) {
            Map<String, TopicRollout> renewed = new TreeMap<>(stored);
            renewed.replaceAll((topic, rollout) -> rollout.inNewTerm());
            this.topics = renewed;
            this.proposed = stored;
            this.lastDeletion = lastDeletion;
        }

        /** The row keeps a departure until the version is back. Otherwise the next leader would count it among the {@link AwaitedMembers}. */
        Map<String, TopicRollout> row() {
            Map<String, TopicRollout> last = proposed;
            Coverage members = seen;
            if (last == null || members == null) {
                return topics;
            }
            Map<String, TopicRollout> row = new TreeMap<>(topics);
            last.forEach((topic, stored) -> row.computeIfPresent(
                    topic,
                    (name, rollout) ->
                            rollout.lacksCoveringMember(name, members) ? rollout.withDepartureIn(stored) : rollout));
            return row;
        }
    }

    public RolloutTracker(
            Tables tables,
            LogState log,
            Leadership leadership,
            GroupDirectory directory,
            GroupMembership membership,
            RemoteMembers remote,
            CommandProposer proposer,
            Duration grace) {
        this.tables = tables;
        this.log = log;
        this.leadership = leadership;
        this.directory = directory;
        this.membership = membership;
        this.remote = remote;
        this.proposer = proposer;
        this.grace = grace;
        this.rows = new RolloutRows(tables.settings());
    }

    /** By topic; nearly always empty. A follower answers from its applied state. */
    Map<String, TopicRollout> of(String group) {
        Leadership.View view = leadership.current();
        Tracked tracked = view.leading() && view.term() == term ? groups.get(group) : null;
        return tracked == null ? rows.get(group) : tracked.topics;
    }

    /** The log position at which a member first named a topic in which its consumer group lacks offsets. */
    public OptionalLong joinedAt(String group, String topic) {
        return startPosition(group, topic, /* onRequest= */ false);
    }

    /** As {@link #joinedAt}, for a member whose heartbeat does not tell whether it starts at the end. */
    public OptionalLong joinedWithUnknownStartAt(String group, String topic) {
        return startPosition(group, topic, /* onRequest= */ true);
    }

    private OptionalLong startPosition(String group, String topic, boolean onRequest) {
        TopicRollout rollout = of(group).get(topic);
        return rollout == null || rollout.start() == null || rollout.start().onRequest() != onRequest
                ? OptionalLong.empty()
                : OptionalLong.of(rollout.start().position());
    }

    /** By consumer group: the topics whose start is to be saved as offsets. Empty on a follower. */
    Map<String, List<String>> startsToSave() {
        long now = log.millis().getAsLong();
        Map<String, List<String>> found = new TreeMap<>();
        for (String group : groups()) {
            of(group).forEach((topic, rollout) -> {
                if (rollout.start() != null
                        && rollout.start().isToBeSaved(now)
                        && tables.groups().get(group) != null
                        && !membership.coverage(group).topics().contains(topic)) {
                    found.computeIfAbsent(group, name -> new ArrayList<>()).add(topic);
                }
            });
        }
        return found;
    }

    /** Whether this leader has seen the members with a filter come and go as in a crash loop. */
    boolean looksLikeCrashLoop(String group, String topic, TopicFilter filter) {
        Tracked tracked = groups.get(group);
        return tracked != null && tracked.returns.looksLikeCrashLoop(topic, filter);
    }

    /** A reader of the consumer group has reached a reserved message. */
    void readerStopped(String group) {
        Tracked tracked = groups.get(group);
        if (tracked != null) {
            tracked.absentVersion.readerStopped(log.millis().getAsLong());
        }
    }

    /** See {@link AbsentVersionWait}. */
    List<String> topicsHeldForAbsentVersion(String group) {
        Tracked tracked = groups.get(group);
        return tracked == null
                ? List.of()
                : tracked.absentVersion.overdueTopics(grace, log.millis().getAsLong());
    }

    /** The consumer groups that the leader tracks; empty on a follower. */
    Set<String> groups() {
        return leadership.current().leading() ? new TreeSet<>(groups.keySet()) : Set.of();
    }

    /** Looks at a consumer group whose members may have changed. */
    public synchronized void update(String group) {
        awaited.see(group, membership.coverage(group));
        if (!stopped && enterTerm()) {
            look(group, log.endPosition());
        }
    }

    /** Looks at all consumer groups. Also call it when the leadership changes. */
    public void tick() {
        synchronized (this) {
            awaited.expire(directory.groups(), Environment.current().nanoTime());
            if (!enterTerm()) {
                return;
            }
        }
        Set<String> names = groups();
        names.addAll(directory.groups());
        names.forEach(this::update);
    }

    /** Call it before a stopping node closes its connections. Otherwise it would record that their members have left. */
    public synchronized void stop() {
        stopped = true;
    }

    /** Returns whether this node leads. */
    private boolean enterTerm() {
        Leadership.View view = leadership.current();
        long leading = view.leading() ? view.term() : 0;
        if (leading != term) {
            term = 0;
            groups.clear();
            if (view.leading()) {
                // These members joined before the election, so they are owed the messages of this term.
                List<TermHistory.Term> terms = tables.terms().terms();
                LongSupplier termStart = terms.isEmpty() ? log.endPosition() : terms.get(terms.size() - 1)::position;
                Set<String> names = new TreeSet<>(rows.groups());
                names.addAll(directory.groups());
                for (String group : names) {
                    awaited.beginTerm(
                            group, rows.get(group), Environment.current().nanoTime());
                    look(group, termStart);
                }
            }
            term = leading;
        }
        return view.leading();
    }

    private void look(String group, LongSupplier position) {
        long lastDeletion = tables.groups().lastDeletion(group);
        Tracked tracked = groups.computeIfAbsent(group, name -> new Tracked(rows.get(name), lastDeletion));
        if (lastDeletion > tracked.lastDeletion) {
            tracked.lastDeletion = lastDeletion;
            tracked.topics = Map.of();
            tracked.seen = null;
            tracked.before = null;
        }
        Coverage members = remote.coverage(group);
        long now = log.millis().getAsLong();
        boolean hasMembers = !members.topics().isEmpty();
        if (!members.equals(tracked.seen) || !tracked.topics.isEmpty()) {
            Coverage before = tracked.before == null ? members : tracked.before;
            boolean complete = membership.list(group).isPresent() && !awaited.isWaiting(group);
            tracked.topics = tracked.lostConnections.restore(tracked.topics, tracked.seen, members, now);
            tracked.returns = tracked.returns.after(tracked.topics, members, now, grace);
            TopicRollout.View view = new TopicRollout.View(members, before, tracked.returns, complete, now, grace);
            tracked.topics = next(group, tracked.topics, view, position);
            tracked.seen = members;
            tracked.absentVersion.updateTopics(tracked.topics, members);
        }
        if (hasMembers) {
            tracked.before = members;
            tracked.beforeMillis = now;
        }
        if (needsWriting(group, tracked, now)) {
            write(group, tracked, outcome -> {});
        }
        boolean outdated = now - tracked.beforeMillis > EMPTY_KEPT.toMillis() || groups.size() > maxGroups;
        // A start never expires, so a heartbeat for a consumer group that does not exist would be remembered for ever.
        boolean worthKeeping = !tracked.topics.isEmpty() && tables.groups().get(group) != null;
        if (!hasMembers && outdated && !worthKeeping && rows.get(group).isEmpty()) {
            groups.remove(group);
        }
    }

    private Map<String, TopicRollout> next(
            String group, Map<String, TopicRollout> known, TopicRollout.View view, LongSupplier position) {
        Set<String> names = new TreeSet<>(known.keySet());
        names.addAll(view.members().topics());
        Map<String, TopicRollout> next = new TreeMap<>();
        for (String name : names) {
            TopicSettings topic = tables.topics().get(name);
            if (topic == null) {
                continue; // the entry that creates a topic saves the start of its members
            }
            TopicRollout rollout = known.get(name);
            if (rollout == null || rollout.topicId() != topic.id()) {
                rollout = TopicRollout.none(topic.id());
            }
            Set<TopicFilter> crashLoops = rollout.crashLoops();
            rollout = withStart(group, topic, rollout, view.members(), position).after(name, view);
            rollout = rollout.withCrashLoops(filter -> view.returns().looksLikeCrashLoop(name, filter)
                    || (crashLoops.contains(filter) && !view.returns().hasStayedAGrace(name, filter)));
            if (!rollout.isEmpty()) {
                next.put(name, rollout);
            }
        }
        return next;
    }

    private TopicRollout withStart(
            String group, TopicSettings topic, TopicRollout rollout, Coverage members, LongSupplier position) {
        boolean onRequest = members.isAddedWithUnknownStart(topic.name());
        if (rollout.start() == null && !members.startsAtEnd(topic.name()) && !onRequest) {
            return rollout;
        }
        List<QueueId> withoutOffset = IntStream.range(0, topic.readQueues())
                .mapToObj(number -> new QueueId(topic.id(), number))
                .filter(queue -> tables.offsets().get(group, queue).isEmpty())
                .toList();
        if (withoutOffset.isEmpty()) {
            return rollout.with((TopicRollout.Start) null);
        }
        // A member that gets its queues at once starts at 0 in an empty queue anyway.
        boolean matters = !members.isUniform()
                || withoutOffset.stream()
                        .anyMatch(queue -> tables.index().range(queue).next() > 0);
        return rollout.start() == null && matters
                ? rollout.with(new TopicRollout.Start(position.getAsLong(), TopicRollout.PRESENT, onRequest))
                : rollout;
    }

    /** A row for a consumer group that does not exist would let any client fill the store. */
    private boolean needsWriting(String group, Tracked tracked, long now) {
        Map<String, TopicRollout> proposed = tracked.proposed;
        Map<String, TopicRollout> row = tracked.row();
        if (row.equals(proposed) || (tables.groups().get(group) == null && !tracked.topics.isEmpty())) {
            return false;
        }
        return proposed == null
                || Math.abs(now - tracked.proposedMillis) >= COUNTS_MILLIS
                || !withoutCounts(proposed).equals(withoutCounts(row));
    }

    /** Keeps the queues that have a count, because a replay needs their first offsets. */
    private static List<?> withoutCounts(Map<String, TopicRollout> topics) {
        return new TreeMap<>(topics)
                .entrySet().stream()
                        .map(topic -> List.of(
                                topic.getKey(),
                                topic.getValue().with(PassedOver.NONE),
                                topic.getValue().passedOver().queues().keySet()))
                        .toList();
    }

    private void write(String group, Tracked tracked, Consumer<Outcome<?>> done) {
        Map<String, TopicRollout> row = tracked.row();
        tracked.proposed = row;
        tracked.proposedMillis = log.millis().getAsLong();
        proposer.propose(RolloutRows.put(group, row), outcome -> {
            if (!(outcome instanceof Outcome.Done)) {
                tracked.proposed = null;
            }
            done.accept(outcome);
        });
    }

    /** A consumer group was reset. It has no longer passed over the messages of a queue that it reads again. */
    public void offsetsReset(String group, String topic, Map<Integer, Long> offsets) {
        change(
                group,
                topic,
                rollout -> rollout.with(rollout.passedOver().withoutQueues(queue -> {
                    long oldest = tables.index()
                            .range(new QueueId(rollout.topicId(), queue.getKey()))
                            .min();
                    return offsets.getOrDefault(queue.getKey(), Long.MAX_VALUE)
                            <= Math.max(oldest, queue.getValue().first());
                })),
                outcome -> {});
    }

    /**
     * Changes what is remembered about a topic, if anything is. A first count enters the log before the offset that passes the message.
     *
     * @param done called when the log has the change, or at once if it need not wait for the log
     */
    synchronized void change(
            String group, String topic, UnaryOperator<TopicRollout> change, Consumer<Outcome<?>> done) {
        if (!enterTerm()) {
            done.accept(proposer.outcomes().notLeader());
            return;
        }
        Tracked tracked = groups.get(group);
        TopicRollout known = tracked == null ? null : tracked.topics.get(topic);
        if (tracked != null && known != null) {
            Map<String, TopicRollout> topics = new TreeMap<>(tracked.topics);
            topics.put(topic, change.apply(known));
            topics.values().removeIf(TopicRollout::isEmpty);
            tracked.topics = topics;
        }
        if (tracked != null && needsWriting(group, tracked, log.millis().getAsLong())) {
            write(group, tracked, done);
        } else {
            done.accept(Outcome.done(group));
        }
    }
}
