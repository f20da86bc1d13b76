package io.triadmq.broker.service.messaging.rollout;

import io.triadmq.broker.service.messaging.group.Coverage;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.service.messaging.rollout.Displacement.Vote;
import io.triadmq.broker.service.messaging.rollout.StallFinder.Stall;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.protocol.env.Environment;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the consumer groups that have narrower and wider members. It applies each one's {@link Displacement} to the
 * member list, and runs its {@link StallFinder}.
 *
 * <p>The state is only in the leader's memory. A new leader lets all members share the queues, until a narrower member
 * reaches a reserved message again. Thread-safe; never blocks, because a pool reads the queues.
 *
 * <p>During a rolling deployment, a consumer group can have wider members, whose subscription takes more messages, and
 * narrower ones. A message that only the wider members want is reserved for them. A displacement gives all queues to
 * the wider members, so that those messages are consumed.
 */
public final class RolloutMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(RolloutMonitor.class);

    private static final Duration STALL_CHECK_INTERVAL = Duration.ofSeconds(5);

    private final Leadership leadership;
    private final GroupDirectory directory;
    private final GroupMembership membership;
    private final RemoteMembers remote;
    private final GroupQueues queues;
    private final ReservedMessages reserved;
    private final LongSupplier logMillis;
    private final Predicate<Runnable> pool;
    private final Map<String, Watched> groups = new ConcurrentSkipListMap<>();

    /** The term that {@link #groups} belongs to; 0 while this node does not lead. Guarded by this. */
    private long term;

    private final class Watched {
        final String group;
        final Displacement displacement = new Displacement();
        volatile @Nullable Stall stall;
        volatile List<String> topicsWithOlderMessages = List.of();

        /** Set while a look is queued or runs. That look owns the fields below. */
        final AtomicBoolean looking = new AtomicBoolean();

        final ReservedSearch added;
        final StallFinder stalls;
        long stallCheckNanos = Environment.current().nanoTime();

        Watched(String group, long sinceMillis) {
            this.group = group;
            this.added = new ReservedSearch(group, queues, reserved);
            this.stalls = new StallFinder(group, queues, reserved, displacement, sinceMillis);
        }
    }

    /** @param pool runs work that reads from disk, and returns false if it is full */
    public RolloutMonitor(
            Leadership leadership,
            GroupDirectory directory,
            GroupMembership membership,
            RemoteMembers remote,
            GroupQueues queues,
            ReservedMessages reserved,
            LongSupplier logMillis,
            Predicate<Runnable> pool) {
        this.leadership = leadership;
        this.directory = directory;
        this.membership = membership;
        this.remote = remote;
        this.queues = queues;
        this.reserved = reserved;
        this.logMillis = logMillis;
        this.pool = pool;
    }

    /** Looks at all watched consumer groups. Call it every {@link RolloutTracker#TICK_MILLIS}, and when the leadership changes. */
    public synchronized void tick() {
        enterTerm();
        groups.keySet().forEach(this::watchOrForget);
    }

    /** Begins or ends the watch of a consumer group whose members may have changed. */
    public void update(String group) {
        if (differs(group) != groups.containsKey(group)) {
            watchOrForget(group);
        }
    }

    private synchronized void watchOrForget(String group) {
        enterTerm();
        if (term != 0 && differs(group)) {
            lookSoon(groups.computeIfAbsent(group, name -> new Watched(name, logMillis.getAsLong())));
        } else {
            forget(group);
        }
    }

    private boolean differs(String group) {
        return !remote.coverage(group).coveringFilters().isEmpty();
    }

    private void forget(String group) {
        groups.remove(group);
        membership.setDisplacing(group, /* active= */ false);
    }

    private void enterTerm() {
        Leadership.View view = leadership.current();
        long leading = view.leading() ? view.term() : 0;
        if (leading == term) {
            return;
        }
        term = leading;
        groups.keySet().forEach(this::forget);
        for (String group : view.leading() ? directory.groups() : Set.<String>of()) {
            if (differs(group)) {
                // The whole age of a message counts, so that a failover hides no stall.
                groups.put(group, new Watched(group, 0));
                // The former leader may have given another member list.
                directory.announceChange(group);
            }
        }
    }

    private void lookSoon(Watched watched) {
        if (watched.looking.compareAndSet(false, true) && !pool.test(() -> look(watched))) {
            watched.looking.set(false);
        }
    }

    private void look(Watched watched) {
        try {
            Coverage members = remote.coverage(watched.group);
            long nanos = Environment.current().nanoTime();
            long millis = logMillis.getAsLong();
            Set<String> wider = new TreeSet<>(members.displacingMembers());
            // A member that only another broker group reports cannot read the queues of this one.
            wider.retainAll(membership.coverage(watched.group).displacingMembers());
            watched.displacement.look(
                    wider,
                    members.displacingMembers().isEmpty()
                            ? List.of()
                            : queues.backlogs(watched.group, members, watched.added, watched.displacement, millis),
                    nanos);
            apply(watched);
            watched.topicsWithOlderMessages = queues.topicsWithOlderMessages(watched.group, members);
            if (nanos - watched.stallCheckNanos >= 0) {
                watched.stallCheckNanos = nanos + STALL_CHECK_INTERVAL.toNanos();
                watched.stall = watched.stalls.find(members, millis);
            }
        } catch (IOException e) {
            LOG.debug("cannot read the waiting messages of consumer group {} now", watched.group, e);
        } finally {
            watched.looking.set(false);
        }
    }

    private synchronized void apply(Watched watched) {
        boolean active = watched.displacement.isActive();
        if (watched.equals(groups.get(watched.group)) && membership.setDisplacing(watched.group, active)) {
            LOG.info(
                    "event={} group={} vote={}",
                    active ? "displacement-began" : "displacement-ended",
                    watched.group,
                    watched.displacement.vote());
        }
    }

    void narrowerMemberWaits(String group) {
        Watched watched = groups.get(group);
        if (watched != null && watched.displacement.narrowerMemberWaits()) {
            lookSoon(watched);
        }
    }

    void widerMemberPulls(String group, String clientId, QueueId queue, long offset) {
        Watched watched = groups.get(group);
        if (watched != null) {
            watched.displacement.widerMemberPulls(clientId, queue, offset);
        }
    }

    @Nullable
    Stall stallOf(String group) {
        Watched watched = groups.get(group);
        return watched == null ? null : watched.stall;
    }

    /** See {@link GroupQueues#topicsWithOlderMessages}; as of the last look. */
    List<String> topicsWithOlderMessages(String group) {
        Watched watched = groups.get(group);
        return watched == null ? List.of() : watched.topicsWithOlderMessages;
    }

    /** This broker group's own vote for each consumer group in which members could be displaced. */
    public Map<String, Vote> votes() {
        Map<String, Vote> votes = new TreeMap<>();
        groups.forEach((group, watched) -> {
            if (!remote.coverage(group).displacingMembers().isEmpty()) {
                votes.put(group, watched.displacement.vote());
            }
        });
        return votes;
    }

    /** Takes the combined vote of the other broker groups. */
    public void othersVote(String group, Vote vote) {
        Watched watched = groups.get(group);
        if (watched != null) {
            watched.displacement.othersVote(vote);
            apply(watched);
        }
    }
}
