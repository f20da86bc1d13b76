package io.triadmq.broker.service.messaging.group;

import io.triadmq.broker.config.SubscriptionPolicy.Conflicts;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.state.Leadership;
import io.triadmq.protocol.env.Ordered;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Provides the member list of each consumer group for rebalancing, once that list is known to be complete.
 *
 * <p>Consumers divide the queues by this list. Two consumers with different lists read a queue twice or not at all. An
 * incomplete list is therefore worse than an error, after which every client keeps its queues. Except for {@link
 * #listOnSurvivor}, only the leader answers, and only when both conditions hold:
 *
 * <ul>
 *   <li>Every follower has reported its clients in this term, or {@link #REPORT_TIMEOUT} has passed. A silent follower is
 *       then presumed dead; its clients are connected to the other nodes too.
 *   <li>No unregistered connection pulls for the consumer group. Such a client registered before this node restarted,
 *       and its next heartbeat will come within {@link #UNKNOWN_PULLER}.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class GroupMembership {
    /** Longer than an election and a connect take together; short against the 20 seconds between rebalances. */
    static final Duration REPORT_TIMEOUT = Duration.ofSeconds(3);

    /** Slightly more than the heartbeat interval of stock clients. */
    static final Duration UNKNOWN_PULLER = Duration.ofSeconds(35);

    /** Followers report every two seconds. One that is silent for longer holds on to clients that may have left. */
    static final Duration SILENT_PEER = Duration.ofSeconds(8);

    /** A longer gap between two checks means that this node was paused, so the followers' silence does not count. */
    private static final Duration PAUSE = Duration.ofSeconds(3);

    /** Limits the unregistered connections that are tracked. Above it, an arbitrary one is forgotten. */
    private static final int MAX_UNKNOWN = 10_000;

    private final LongSupplier nanoClock;
    private final Leadership leadership;
    private final ClientRegistry registry;
    private final GroupDirectory directory;
    private Set<String> peers;

    /** Term of the reports below. */
    private long term;

    private long termStartNanos;
    private long lookedNanos;
    private final Map<String, PeerView> views = new HashMap<>();
    /** By connection: the groups it pulls for without being registered, and since when, nanoseconds. */
    private final Map<ClientSession, Map<String, Long>> unknownPullers = new HashMap<>();

    private final Conflicts conflicts;

    /** The consumer groups whose member list omits the narrower members. */
    private final Set<String> displacing = ConcurrentHashMap.newKeySet();

    private final Map<String, Seniority> seniorities = new ConcurrentHashMap<>();

    /** Creates an instance that allows conflicting subscriptions. */
    public GroupMembership(
            LongSupplier nanoClock,
            Leadership leadership,
            ClientRegistry registry,
            GroupDirectory directory,
            Collection<String> peers) {
        this(nanoClock, leadership, registry, directory, peers, Conflicts.ALLOW);
    }

    /**
     * @param peers node ids of the other members
     * @param conflicts which members with another subscription are refused
     */
    public GroupMembership(
            LongSupplier nanoClock,
            Leadership leadership,
            ClientRegistry registry,
            GroupDirectory directory,
            Collection<String> peers,
            Conflicts conflicts) {
        this.conflicts = conflicts;
        this.nanoClock = nanoClock;
        this.leadership = leadership;
        this.registry = registry;
        this.directory = directory;
        this.peers = Ordered.copyOf(peers);
        registry.addListener(
                clientId -> directory.update(GroupDirectory.SELF, clientId, registry.membershipsOf(clientId)));
    }

    /** Returns the members that are not refused. Empty while the list is incomplete or this node does not lead. */
    public Optional<List<ConsumerMember>> members(String group) {
        return all(group).map(all -> coverage(group, all).admitted().members());
    }

    /** Returns all members, also the refused ones. Empty in the same cases. */
    Optional<List<ConsumerMember>> registered(String group) {
        return all(group).map(MemberList::members);
    }

    /** The members that divide the queues; empty in the same cases. */
    public Optional<MemberList> list(String group) {
        // Compare subscriptions outside this object's lock: it is contended, and large groups take long.
        return all(group).map(all -> coverage(group, all).readers(isDisplacing(group)));
    }

    /** Whether only the members with the widest subscription get queues. */
    public boolean isDisplacing(String group) {
        return displacing.contains(group);
    }

    /**
     * Starts or ends giving all queues to the members with the widest subscription. Returns whether this is a change,
     * after which the members rebalance.
     */
    public boolean setDisplacing(String group, boolean active) {
        boolean changed = active ? displacing.add(group) : displacing.remove(group);
        if (changed) {
            directory.announceChange(group);
        }
        return changed;
    }

    /** Compares the members that this node knows, which may not be all. Takes no lock unless they have changed. */
    public Coverage coverage(String group) {
        return coverage(group, directory.list(group));
    }

    /** Compares the members as if these further ones had joined last. Skips those with a known interest. Changes nothing. */
    public Coverage coverageWith(String group, List<ConsumerMember> further) {
        List<MemberList.Entry> entries = new ArrayList<>(directory.list(group).entries());
        for (ConsumerMember member : further) {
            Interest interest = new Interest(member);
            if (entries.stream().noneMatch(entry -> entry.interest().equals(interest))) {
                entries.add(new MemberList.Entry(member, interest));
            }
        }
        return coverage(group, new MemberList(entries));
    }

    private Coverage coverage(String group, MemberList members) {
        return members.coverage(conflicts, seniority(group));
    }

    /** Only the leader has any. */
    public Seniority seniority(String group) {
        return seniorities.getOrDefault(group, Seniority.NONE);
    }

    /** The consumer groups in which the join order alone does not decide which members are refused. */
    public Set<String> groupsWithSeniority() {
        return Ordered.copyOf(seniorities.keySet());
    }

    /** Starts a rebalance if this admits or refuses a member. */
    public void setSeniority(String group, Seniority seniority) {
        Set<String> refusedBefore = coverage(group).refusals().keySet();
        seniorities.compute(group, (_, _) -> seniority.equals(Seniority.NONE) ? null : seniority);
        if (!coverage(group).refusals().keySet().equals(refusedBefore)) {
            directory.announceChange(group);
        }
    }

    /**
     * Lists the members on a survivor: a node that runs while its broker group has no majority, and so no leader.
     * Consumers send heartbeats to all nodes, so each survivor gives the same list. Empty while a consumer pulls here
     * whose heartbeat has not come.
     */
    public Optional<MemberList> listOnSurvivor(String group) {
        synchronized (this) {
            if (hasUnknownPuller(group)) {
                return Optional.empty();
            }
        }
        return Optional.of(coverage(group).readers(/* displacing= */ false));
    }

    /** Drops what followers reported while this node led. Without a leader nobody would report that those clients left. */
    public synchronized void forgetReports() {
        views.clear();
        directory.forgetOthers();
    }

    private synchronized Optional<MemberList> all(String group) {
        Leadership.View view = leadership.current();
        if (!view.leading()) {
            return Optional.empty();
        }
        enter(view.term());
        if (!complete() || hasUnknownPuller(group)) {
            return Optional.empty();
        }
        return Optional.of(directory.list(group));
    }

    /**
     * Returns why a consumer is refused, as text for the user. Empty if it is admitted, or the members are not known
     * yet.
     */
    public Optional<String> refusal(String group, String clientId) {
        String reason = coverage(group).refusals().get(clientId);
        return reason != null && all(group).isPresent() ? Optional.of(reason) : Optional.empty();
    }

    /** Why a member gets no queues although it is not refused; empty when it gets some, and while {@link #list} does not know. */
    public Optional<String> displacement(String group, String clientId) {
        Coverage coverage = coverage(group);
        ConsumerMember member = isDisplacing(group) ? directory.member(group, clientId) : null;
        if (member == null) {
            return Optional.empty();
        }
        MemberList.Entry entry = new MemberList.Entry(member, new Interest(member));
        return coverage.canBeDisplaced(entry.interest()) && all(group).isPresent()
                ? coverage.differenceTo(entry).map(reason -> "in consumer group " + group + ", " + reason)
                : Optional.empty();
    }

    /** A member as any node knows it; null if none does. */
    public @Nullable ConsumerMember member(String group, @Nullable String clientId) {
        return directory.member(group, clientId);
    }

    /** Returns the refused members of all consumer groups. */
    public RefusedMembers refused() {
        Map<String, List<String>> refused = new HashMap<>();
        if (conflicts != Conflicts.ALLOW) {
            for (String group : directory.groups()) {
                List<String> ids = List.copyOf(coverage(group).refusals().keySet());
                if (!ids.isEmpty()) {
                    refused.put(group, ids);
                }
            }
        }
        return new RefusedMembers(refused);
    }

    /** The membership of a session's client in a consumer group; null before its heartbeat. Takes no lock. */
    public @Nullable ConsumerMember memberOn(ClientSession session, String group) {
        return registry.memberOn(session, group);
    }

    /** Whether a client has registered on this session, with or without memberships. Takes no lock. */
    public boolean hasHeartbeat(ClientSession session) {
        return registry.hasHeartbeat(session);
    }

    /** The refusal of a request that needs the members while {@link #members} is empty. */
    public static <T> Outcome<T> membersUnknown(String group) {
        return Outcome.refused(
                Cause.NOT_READY,
                "the members of group " + group
                        + " are not all known yet: the leader is new, or a consumer's heartbeat has not arrived; ask again");
    }

    /** Whether all followers have reported their clients to this leader, or the wait for them has timed out. */
    public synchronized boolean complete() {
        return views.values().stream().filter(view -> view.complete).count() >= peers.size()
                || nanoClock.getAsLong() - termStartNanos >= REPORT_TIMEOUT.toNanos();
    }

    /**
     * The members of the broker group have changed. Forgets the clients that a removed node has reported.
     *
     * @param others node ids of the other members; read under the lock, so that the last call takes the newest
     */
    public synchronized void setPeers(Supplier<List<String>> others) {
        peers = Ordered.copyOf(others.get());
        for (String node : List.copyOf(views.keySet())) {
            if (!peers.contains(node)) {
                views.remove(node);
                directory.replace(node, Map.of());
            }
        }
    }

    /** Connections that the followers opened to this leader. */
    public synchronized List<FollowerSession> connectionsOfPeers() {
        return views.values().stream().map(view -> view.connection).toList();
    }

    /** Returns the followers' connections by node id. */
    public synchronized Map<String, FollowerSession> connectionsByPeer() {
        Map<String, FollowerSession> connections = new HashMap<>();
        views.forEach((node, view) -> connections.put(node, view.connection));
        return connections;
    }

    /** Node ids of the followers that are connected to this leader. */
    public synchronized Set<String> connectedPeers() {
        return Ordered.copyOf(views.keySet());
    }

    /** Closes the connections of followers that have stopped reporting; to be called about once a second. */
    public void closeSilentPeers() {
        List<FollowerSession> silent = new ArrayList<>();
        synchronized (this) {
            if (leadership.current().term() != term || !leadership.current().leading()) {
                return; // The followers report to another leader, or soon will.
            }
            long now = nanoClock.getAsLong();
            boolean paused = now - lookedNanos > PAUSE.toNanos();
            lookedNanos = now;
            for (PeerView view : views.values()) {
                if (paused) {
                    view.heardNanos = now;
                } else if (now - view.heardNanos > SILENT_PEER.toNanos()) {
                    silent.add(view.connection);
                }
            }
        }
        silent.forEach(connection -> connection.close(
                "this node follows and has not reported its clients for " + SILENT_PEER.toSeconds() + " s"));
    }

    /** Records a pull on a connection that has not registered for the consumer group. */
    public synchronized void pulledUnregistered(ClientSession connection, String group) {
        unknownPullers.computeIfAbsent(connection, c -> new HashMap<>()).putIfAbsent(group, nanoClock.getAsLong());
        if (unknownPullers.size() > MAX_UNKNOWN) {
            Iterator<ClientSession> any = unknownPullers.keySet().iterator();
            any.next();
            any.remove();
        }
    }

    /** Starts a term as leader, and forgets the followers' reports from earlier terms. */
    public synchronized void leaderStarted(long newTerm) {
        enter(newTerm);
    }

    /**
     * Applies a follower's report.
     *
     * @return false if the follower must start over with a full report, or this node does not lead that term
     */
    public synchronized boolean report(FollowerSession connection, MembershipReport report) {
        Leadership.View current = leadership.current();
        if (!current.leading() || current.term() != report.term() || !peers.contains(report.node())) {
            return false;
        }
        enter(report.term());
        PeerView view = report.reset() ? new PeerView(connection) : views.get(report.node());
        if (view == null || !view.connection.equals(connection)) {
            return false;
        }
        views.put(report.node(), view);
        view.heardNanos = nanoClock.getAsLong();
        view.producerGroups = Ordered.copyOf(report.producerGroups());
        for (MembershipReport.Client client : report.clients()) {
            if (view.complete) {
                directory.update(report.node(), client.clientId(), client.memberships());
            } else {
                view.building.put(client.clientId(), client.memberships());
            }
        }
        if (report.complete() && !view.complete) {
            view.complete = true;
            directory.replace(report.node(), view.building);
            view.building = Map.of();
        }
        return true;
    }

    /** Forgets the pulls of an unregistered client whose session has ended. */
    public synchronized void clientClosed(ClientSession session) {
        unknownPullers.remove(session);
    }

    /** A connection closed: if a follower reported over it, what it reported no longer holds. */
    public synchronized void closed(FollowerSession connection) {
        Set<String> gone = new HashSet<>();
        views.forEach((node, view) -> {
            if (view.connection.equals(connection)) {
                gone.add(node);
            }
        });
        for (String node : gone) {
            views.remove(node);
            directory.replace(node, Map.of());
        }
    }

    /** The groups of which followers have producers. */
    public synchronized Set<String> producerGroupsOfFollowers() {
        Set<String> groups = new HashSet<>();
        views.values().forEach(view -> groups.addAll(view.producerGroups));
        return groups;
    }

    /** Connections of the followers that have producers of the group. */
    public synchronized List<FollowerSession> followersWithProducer(String group) {
        return views.values().stream()
                .filter(view -> view.producerGroups.contains(group))
                .map(view -> view.connection)
                .toList();
    }

    private boolean hasUnknownPuller(String group) {
        long now = nanoClock.getAsLong();
        for (Iterator<Map.Entry<ClientSession, Map<String, Long>>> all =
                        unknownPullers.entrySet().iterator();
                all.hasNext(); ) {
            Map.Entry<ClientSession, Map<String, Long>> puller = all.next();
            Long since = puller.getValue().get(group);
            if (since != null && registry.memberOn(puller.getKey(), group) != null) {
                // The client has registered. Remove it, or every request would scan thousands of such entries.
                puller.getValue().remove(group);
                if (puller.getValue().isEmpty()) {
                    all.remove();
                }
            } else if (since != null
                    && now - since <= UNKNOWN_PULLER.toNanos()
                    && puller.getKey().isOpen()) {
                return true;
            }
        }
        return false;
    }

    private void enter(long newTerm) {
        if (newTerm > term) {
            term = newTerm;
            termStartNanos = nanoClock.getAsLong();
            views.clear();
            directory.forgetOthers();
        }
    }

    /** What one follower has reported. */
    private static final class PeerView {
        final FollowerSession connection;
        long heardNanos;
        Map<String, Collection<ConsumerMember>> building = new HashMap<>();
        boolean complete;
        Set<String> producerGroups = Set.of();

        PeerView(FollowerSession connection) {
            this.connection = connection;
        }
    }
}
