package io.triadmq.nameserver.route;

import io.triadmq.protocol.budget.Budget;
import io.triadmq.protocol.cluster.ClusterClaim;
import io.triadmq.protocol.cluster.RouteRules;
import io.triadmq.protocol.command.NameConflict;
import io.triadmq.protocol.env.Ordered;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns claims and topic tables into {@link Routes}. Nothing is stored anywhere: a restarted NameServer learns
 * everything again from the brokers.
 *
 * <p>Thread-safe. Claims come once a second from each node, so one lock is enough; {@link #routes()} takes none.
 */
public final class Registry {
    private static final Logger LOG = LoggerFactory.getLogger(Registry.class);

    /** Far above any deployment; keeps a stray process from filling the memory with invented groups. */
    private static final int MAX_GROUPS = 10_000;

    /**
     * A group without any node is remembered for so long, with its term and its topics: all nodes may lose their
     * connections at once, and the first to return may be a leader that was deposed. After that it is forgotten, so
     * that another group may have its name.
     */
    private static final long GONE_NANOS = Duration.ofSeconds(30).toNanos();

    /** Nodes claim every second, so each group that lives has claimed within this time after another one. */
    private static final long ALL_CLAIM_NANOS = Duration.ofMillis(1_200).toNanos();

    /** Cluster DNS may give brokers the address of this server's predecessor for 30 s. */
    private static final long EXPECTED_GROUPS_NANOS = Duration.ofSeconds(45).toNanos();

    private final Map<String, GroupMembers> groups = new HashMap<>();
    /**
     * Names of groups that an operator keeps producers away from. Longer than the groups are remembered: they may be stopped
     * for as long as the work takes for which this was done.
     */
    private final Set<String> writeWiped = new HashSet<>();

    /** Topics that an operator keeps producers away from, whichever groups have them. Replaced, never changed. */
    private Set<String> closedTopics = Set.of();

    private final RegistrationBudget room = new RegistrationBudget(groups);
    private final NameGuard names = new NameGuard();
    private final KnownClusters clusters = new KnownClusters(groups);
    private volatile List<RouteRules> rules = List.of();

    /** By broker group: what {@link KnownClusters#problem} said at the last change. */
    private final Map<String, String> problems = new HashMap<>();

    private final LongSupplier nanoTime;
    private final long silenceNanos;
    /** When the process began, or when the first broker came back after all were lost. */
    private volatile long startedNanos;

    private final long graceNanos;
    private final List<Runnable> watchers = new ArrayList<>();
    private volatile Routes routes;

    /** Time after the start from which on this server is ready. */
    private volatile long readyAfterNanos;

    /** The number of broker groups that the start waits for; 0 once the wait is over. */
    private volatile int expectedGroups;

    /** Whether watchers know that it is. */
    private boolean saidReady;

    /** The wait after all were lost must not refuse a restored store: its own first claim begins that wait. */
    private boolean wasReady;

    /** No broker of any group is heard: this server may have been paused, or cut off from all. */
    private boolean alone;

    /**
     * Whether those that live are certain to claim within a second of each other. After a cut they are not: their attempts to
     * connect lie seconds apart.
     */
    private boolean allClaimSoon = true;

    /**
     * @param nanoTime a monotonic clock
     * @param silence a node that was not heard for so long is gone
     * @param grace for so long at most after the start, groups that live may not have claimed yet; 0: nobody knows any
     * @param firstRevision where revisions start: different after each start of the process, so that a client that
     *     watched the previous one notices
     */
    public Registry(LongSupplier nanoTime, Duration silence, Duration grace, long firstRevision) {
        this.nanoTime = nanoTime;
        this.silenceNanos = silence.toNanos();
        this.startedNanos = nanoTime.getAsLong();
        this.graceNanos = grace.toNanos();
        this.readyAfterNanos = graceNanos;
        this.saidReady = grace.isZero();
        this.routes = new Routes(firstRevision, new TreeMap<>());
    }

    /** It has no limit until the caller sets one. */
    public Budget budget() {
        return room.budget;
    }

    public Routes routes() {
        return routes;
    }

    /**
     * Whether the groups that live have had time to claim, after the start and after all were lost: at the end of the grace, or
     * when none has come for a while whose topics are not known. Before that, a client would take the queues of some groups for all that a topic has.
     */
    public boolean isReady() {
        return expectedGroups == 0 && nanoTime.getAsLong() - startedNanos >= readyAfterNanos;
    }

    /** Delays readiness until this many broker groups have sent their topics, for 45 s at most. Call before the first claim. */
    public void expectGroups(int count) {
        expectedGroups = count;
    }

    /** Called after every change of the routes, under the registry's lock: must be quick. Never removed. */
    public synchronized void onChange(Runnable watcher) {
        watchers.add(watcher);
    }

    /**
     * @param connection identity of the connection the claim came on; when it closes the node is gone
     * @return version of the group's topic table held here, -1 when none
     * @throws ClaimRefusedException another broker group has the name, or another node has the id
     */
    public long claim(Claim claim, Object connection) {
        return claim(claim, Set.of(), connection);
    }

    /** For a node whose catalog has no owner. */
    public long claim(Claim claim, Set<String> roster, Object connection) {
        return claim(claim, null, roster, connection);
    }

    /**
     * As {@link #claim(Claim, Object)}.
     *
     * @param roster node ids of the members, if the node leads and says them; else empty
     */
    public synchronized long claim(Claim claim, @Nullable ClusterClaim cluster, Set<String> roster, Object connection) {
        GroupMembers members = groups.get(claim.group());
        room.admitClaim(members, claim, roster);
        if (!joins(claim, cluster, members) || members == null) {
            if (members == null && groups.size() >= MAX_GROUPS) {
                throw new IllegalArgumentException("this NameServer already knows " + MAX_GROUPS + " broker groups");
            }
            members = new GroupMembers(claim.group(), members);
            groups.put(claim.group(), members);
        }
        if (alone) {
            alone = false;
            saidReady = false;
            startedNanos = nanoTime.getAsLong();
            readyAfterNanos = graceNanos;
            allClaimSoon = false;
        }
        if (allClaimSoon && !isReady() && members.tables().version() < 0) {
            long age = nanoTime.getAsLong() - startedNanos;
            readyAfterNanos = Math.min(graceNanos, age + ALL_CLAIM_NANOS);
        }
        boolean changed = members.accept(claim, connection, nanoTime.getAsLong());
        changed |= members.acceptCluster(claim, cluster);
        changed |= clusters.accept(claim, cluster);
        if (members.acceptRoster(claim, roster) || changed) {
            publish();
        }
        return members.tables().version();
    }

    private boolean joins(Claim claim, @Nullable ClusterClaim cluster, @Nullable GroupMembers holder) {
        wasReady |= isReady();
        try {
            clusters.requireAdmitted(claim, cluster, wasReady);
            return names.joins(claim, cluster != null && cluster.tentative(), holder, nanoTime.getAsLong());
        } catch (ClaimRefusedException refusal) {
            // The node may have been accepted while it did not know its identity.
            if (holder != null && holder.removeAt(claim, "it is refused")) {
                publish();
            }
            throw refusal;
        }
    }

    /**
     * One chunk of a group's topic table.
     *
     * @param connection identity of the connection it came on
     */
    public synchronized void topicTable(
            String group, Object connection, long version, int chunk, int chunks, List<TopicQueues> part) {
        GroupMembers members = claimed(group);
        room.admitChunk(members.tables(), connection, version, part);
        if (!members.isDisplaced(connection) && members.tables().accept(connection, version, chunk, chunks, part)) {
            publish();
        }
    }

    /**
     * What changed in a group's topics between two versions.
     *
     * @return version of the topic table held here now; lower than {@code version} when the changes do not fit it
     */
    public synchronized long topicChanges(
            String group, long since, long version, List<TopicQueues> changed, List<String> deleted) {
        TopicTables tables = claimed(group).tables();
        room.admitChanges(tables, changed, deleted);
        if (tables.change(since, version, changed, deleted)) {
            publish();
        }
        return tables.version();
    }

    private GroupMembers claimed(String group) {
        GroupMembers members = groups.get(group);
        if (members == null) {
            throw new IllegalArgumentException("topics of group '" + group + "', which has not registered yet");
        }
        return members;
    }

    public synchronized void leave(Claim claim) {
        GroupMembers members = groups.get(claim.group());
        if (members != null && members.removeLeaving(claim)) {
            publish();
        }
    }

    public synchronized void disconnected(Object connection) {
        long now = nanoTime.getAsLong();
        changeAll(members -> members.removeConnection(connection, now));
    }

    /** Removes silent nodes, and forgets groups that are gone for long; to be called about once a second. */
    public synchronized void expire() {
        long now = nanoTime.getAsLong();
        changeAll(members -> members.removeSilent(now, silenceNanos));
        // One group alone is whole when it is back.
        alone |= graceNanos > 0
                && groups.size() > 1
                && groups.values().stream().allMatch(members -> members.goneFor(now) > 0);
        groups.values().removeIf(members -> members.goneFor(now) > GONE_NANOS);
        if (clusters.expire()) {
            publish();
        }
        room.measure();
        long withTopics = groups.values().stream()
                .filter(members -> members.tables().version() >= 0)
                .count();
        if (withTopics >= expectedGroups || now - startedNanos >= EXPECTED_GROUPS_NANOS) {
            expectedGroups = 0;
        }
        if (!saidReady && isReady()) {
            saidReady = true;
            LOG.info("event=ready groups={}", groups.size());
            publish(); // clients that watch were refused, and ask again
        }
    }

    /**
     * Replaces the write bans of the catalogs without an owner, and tells the clients that watch. Clients see a topic's ban in all broker groups at once, so
     * that no keys move to those that are still open.
     */
    public synchronized void setWriteBans(Set<String> bannedGroups, Set<String> bannedTopics) {
        writeWiped.clear();
        writeWiped.addAll(bannedGroups);
        closedTopics = Ordered.copyOf(bannedTopics);
        publish();
    }

    /** Keeps the rules, unless it has newer ones of their cluster. */
    public synchronized void setRules(RouteRules offered) {
        room.admitRules(offered);
        if (clusters.accept(offered)) {
            publish();
        }
    }

    /** The rules of each cluster. Those of the cluster that came first take precedence, and are the first. Takes no lock. */
    public List<RouteRules> rules() {
        return rules;
    }

    /** Stops waiting for a broker group that is gone. */
    public synchronized void forget(String group) {
        GroupMembers members = groups.get(group);
        if (members != null && members.goneFor(nanoTime.getAsLong()) > 0 && !members.isUnowned()) {
            groups.remove(group);
        }
        clusters.forget(group);
        clusters.expire();
        publish();
    }

    /** See {@link NameConflict#NEWEST_GENERATION}. */
    public synchronized long newestGeneration(String group, long origin) {
        return names.newestGeneration(group, origin);
    }

    /** See {@link ClusterClaim#OUTSIDER}. */
    public synchronized @Nullable String outsider(Claim claim) {
        return clusters.outsider(claim);
    }

    /** What is wrong with the cluster of a registered broker group; null if nothing. */
    public synchronized @Nullable String problem(String group) {
        return problems.get(group);
    }

    /** The names of the clusters that have a broker group here whose catalog has an owner, or has none. */
    public synchronized Set<String> clusterNames(boolean owned) {
        return groups.values().stream()
                .filter(members -> members.isUnowned() != owned)
                .map(GroupMembers::clusterName)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The number of topics of a broker group that is registered, or was a moment ago; -1 for any other. */
    public synchronized int topicCount(String group) {
        GroupMembers members = groups.get(group);
        return members == null ? -1 : members.tables().topics().size();
    }

    /** The connections of all registered nodes. */
    public synchronized List<Object> connections() {
        return groups.values().stream().flatMap(GroupMembers::connections).toList();
    }

    private void changeAll(Predicate<GroupMembers> change) {
        boolean changed = false;
        for (GroupMembers members : groups.values()) {
            changed |= change.test(members);
        }
        if (changed) {
            publish();
        }
    }

    private void publish() {
        TreeMap<String, GroupView> views = new TreeMap<>();
        rules = clusters.rules();
        room.setRules(rules);
        Set<String> closedEverywhere = union(
                closedTopics,
                rules.stream().flatMap(each -> each.closedTopics().stream()).toList());
        problems.clear();
        groups.forEach((name, members) -> {
            problems.put(name, clusters.problem(name, members));
            boolean banned = writeWiped.contains(name)
                    || rules.stream().anyMatch(each -> each.closedGroups().contains(name));
            GroupView view = members.view(banned, union(closedEverywhere, clusters.collisions(name, members)));
            if (view != null) {
                views.put(name, view);
            }
        });
        routes = new Routes(routes.revision() + 1, Collections.unmodifiableSortedMap(views));
        watchers.forEach(Runnable::run);
    }

    private static Set<String> union(Set<String> names, Collection<String> more) {
        return more.isEmpty()
                ? names
                : Stream.concat(names.stream(), more.stream()).collect(Collectors.toCollection(TreeSet::new));
    }
}
