package io.triadmq.broker.service.messaging.group;

import io.triadmq.protocol.body.SubscriptionData;
import io.triadmq.protocol.budget.Budget;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.env.Ordered;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the producers and consumers that are connected to this node. A client is registered from its first heartbeat
 * until it unregisters, its connection closes, or it has been silent for {@link #SILENCE}.
 *
 * <p>Several connections may have one client id: a client has reconnected before its old connection was seen to close,
 * or two clients chose the same id. A new connection supersedes an older one if it has all groups of the older one. The
 * older connection counts again after its next heartbeat.
 *
 * <p>A stock client is an unmodified Apache RocketMQ client.
 *
 * <p>Thread-safe. Changes take the registry's lock. {@link #memberOn} takes no lock, because every pull calls it.
 */
public final class ClientRegistry {
    /** Stock clients send a heartbeat every 30 seconds; four missed ones are what a stock broker waits for. */
    static final Duration SILENCE = Duration.ofSeconds(120);

    /** A connection that was silent for longer is probably dead: stock clients send a heartbeat every 30 seconds. */
    public static final Duration RECENT = Duration.ofSeconds(45);

    /**
     * How long a follower remembers the sender of a half message: twice the time that a stock producer needs to
     * register at a new leader.
     */
    static final Duration FOLLOWER_SENDER_TIMEOUT = Duration.ofSeconds(60);

    /** Bounds {@link #requesters}, whose client ids come unchecked from messages. */
    private static final int MAX_REQUESTERS = 20_000;

    private static final int MAX_REQUESTER_CHARS = 512;

    private final Clock clock;
    private final LongSupplier nanoClock;
    private final Map<ClientSession, Session> sessions = new ConcurrentHashMap<>();
    private final Budget budget =
            new Budget("subscription", Environment.current().maxHeapBytes() / 16, sessions::size);
    /** By client id: its connections, in the order of their first heartbeats. Guarded by this. */
    private final Map<String, List<ClientSession>> clients = new HashMap<>();

    /**
     * By consumer group: the connections whose session names it. Each change of a group asks for them, so a search of all sessions
     * would make a mass start quadratic. Guarded by this.
     */
    private final Map<String, Set<ClientSession>> consumerGroups = new HashMap<>();
    /** Connections that have sent no heartbeat since a newer one took their place. Guarded by this. */
    private final Set<ClientSession> superseded = new HashSet<>();

    /** Clients that sent a request on a connection and wait for its reply; their heartbeat may come later. */
    private final Map<String, ClientSession> requesters = new ConcurrentHashMap<>();

    private final TransactionSenders transactionSenders = new TransactionSenders();

    /** The time of the last half message of each producer that sent to this node while it was a follower. */
    private final Map<Sender, Long> followerSenders = new ConcurrentHashMap<>();

    /** Connections that have sent a half message or a transaction state, and so can answer transaction checks. */
    private final TransactionSenders answering = new TransactionSenders();

    private final List<MembershipListener> listeners = new CopyOnWriteArrayList<>();

    /**
     * @param clock gives the times that operators see
     * @param nanoClock measures silence; a step of the wall clock after a suspend would expire all clients
     */
    public ClientRegistry(Clock clock, LongSupplier nanoClock) {
        this.clock = clock;
        this.nanoClock = nanoClock;
    }

    public void addListener(MembershipListener listener) {
        listeners.add(listener);
    }

    /** The heap that heartbeats take. */
    public Budget budget() {
        return budget;
    }

    /**
     * Registers a heartbeat, which replaces the connection's previous one. Returns false if the {@link #budget} has no
     * room for it.
     */
    public boolean register(ClientSession connection, Heartbeat heartbeat) {
        return register(connection, heartbeat, null);
    }

    /** @param digest identifies the heartbeat's encoded form for {@link #registered}; null if it has none */
    synchronized boolean register(ClientSession connection, Heartbeat heartbeat, @Nullable String digest) {
        String clientId = heartbeat.clientId();
        Session old = sessions.get(connection);
        if (old != null && !old.clientId.equals(clientId)) {
            remove(old);
            old = null;
        }
        if (old == null && !connection.isOpen()) {
            return true; // it closed while its heartbeat was on the way here
        }
        if (old != null && changesNothing(old, digest)) {
            sessions.put(connection, old.seenAt(clock.millis(), nanoClock.getAsLong()));
            transactionSenders.forget(connection);
            return true;
        }
        Map<String, ConsumerMember> before = memberships(clientId);
        boolean known = clients.containsKey(clientId);
        Session session = Session.of(
                connection,
                heartbeat,
                digest,
                old == null ? before : old.consumers,
                clock.millis(),
                nanoClock.getAsLong());
        long bytes = session.bytes();
        if (!budget.tryAdd(bytes - (old == null ? 0 : old.bytes()), bytes)) {
            return false;
        }
        if (old == null) {
            sessionsOf(clientId).filter(session::covers).forEach(older -> superseded.add(older.connection));
            clients.computeIfAbsent(clientId, id -> new ArrayList<>(1)).add(connection);
        }
        put(session);
        superseded.remove(connection);
        // The heartbeat now defines which producer groups this client answers checks for. A half message that arrived
        // after its producer unregistered would otherwise attract checks that are never answered.
        transactionSenders.forget(connection);
        if (!known || !before.equals(memberships(clientId))) {
            changed(clientId);
        }
        if (!connection.isOpen()) {
            // The connection closed during the registration, and no second close event will come.
            closed(connection);
        }
        return true;
    }

    /** Whether a heartbeat repeats the previous one on its client's only connection, as nearly all do. */
    private boolean changesNothing(Session session, @Nullable String digest) {
        return digest != null
                && registered(session.connection, digest) != null
                && session.connection.isOpen()
                && !superseded.contains(session.connection)
                && clients.getOrDefault(session.clientId, List.of()).size() == 1;
    }

    /**
     * Removes a client from a producer group, a consumer group or both, on this connection only. A null group is
     * ignored.
     */
    public synchronized void unregister(
            ClientSession connection, String clientId, @Nullable String producerGroup, @Nullable String consumerGroup) {
        if (producerGroup != null) {
            transactionSenders.left(producerGroup, connection);
            answering.left(producerGroup, connection);
        }
        Session old = sessions.get(connection);
        if (old == null || !old.clientId.equals(clientId)) {
            return;
        }
        Session left = old.without(producerGroup, consumerGroup);
        if (left.producers.isEmpty() && left.consumers.isEmpty()) {
            remove(old);
            return;
        }
        put(left);
        budget.add(left.bytes() - old.bytes());
        if (!old.consumers.equals(left.consumers)) {
            changed(clientId);
        }
    }

    /** Forgets a closed connection and its client. */
    public synchronized void closed(ClientSession connection) {
        requesters.values().removeIf(connection::equals);
        transactionSenders.forget(connection);
        answering.forget(connection);
        Session session = sessions.get(connection);
        if (session != null) {
            remove(session);
        }
    }

    private void put(Session session) {
        Session old = sessions.put(session.connection, session);
        if (old != null) {
            leaveConsumerGroups(old);
        }
        for (String group : session.consumers.keySet()) {
            consumerGroups.computeIfAbsent(group, name -> new HashSet<>()).add(session.connection);
        }
    }

    private void leaveConsumerGroups(Session session) {
        for (String group : session.consumers.keySet()) {
            consumerGroups.computeIfPresent(group, (name, connections) -> {
                connections.remove(session.connection);
                return connections.isEmpty() ? null : connections;
            });
        }
    }

    private void remove(Session session) {
        Map<String, ConsumerMember> before = memberships(session.clientId);
        sessions.remove(session.connection);
        budget.add(-session.bytes());
        leaveConsumerGroups(session);
        superseded.remove(session.connection);
        clients.computeIfPresent(session.clientId, (id, connections) -> {
            connections.remove(session.connection);
            return connections.isEmpty() ? null : connections;
        });
        if (!clients.containsKey(session.clientId) || !before.equals(memberships(session.clientId))) {
            changed(session.clientId);
        }
    }

    /** All sessions with this id, the oldest first. */
    private Stream<Session> sessionsOf(String clientId) {
        return clients.getOrDefault(clientId, List.of()).stream()
                .map(sessions::get)
                .filter(Objects::nonNull);
    }

    private boolean counts(Session session) {
        return !superseded.contains(session.connection);
    }

    private Stream<Session> current() {
        return sessions.values().stream().filter(this::counts);
    }

    /**
     * Returns the client's memberships by consumer group. If several of its connections name a group, the newest wins.
     */
    private Map<String, ConsumerMember> memberships(String clientId) {
        Map<String, ConsumerMember> memberships = new HashMap<>();
        sessionsOf(clientId).filter(this::counts).forEachOrdered(session -> memberships.putAll(session.consumers));
        return memberships;
    }

    private @Nullable ClientSession newest(String clientId, Predicate<Session> wanted) {
        return sessionsOf(clientId)
                .filter(this::counts)
                .filter(wanted)
                .map(Session::connection)
                .reduce((older, newer) -> newer)
                .orElse(null);
    }

    private boolean isRecent(Session session) {
        return session.connection.isOpen() && nanoClock.getAsLong() - session.lastSeenNanos <= RECENT.toNanos();
    }

    /**
     * The oldest connection that has recently sent a heartbeat for this client id and consumer group; null when there is
     * none. A client sends heartbeats to all nodes, so they mostly name the same client.
     */
    public synchronized @Nullable ClientSession oldestConnectionOf(String group, String clientId) {
        return sessionsOf(clientId)
                .filter(session -> session.consumers.containsKey(group) && isRecent(session))
                .map(Session::connection)
                .findFirst()
                .orElse(null);
    }

    /** Members of one consumer group that have one client id and send heartbeats side by side; a list for each such pair. */
    public synchronized List<List<ConsumerMember>> duplicates() {
        List<List<ConsumerMember>> duplicates = new ArrayList<>();
        clients.forEach((clientId, connections) -> {
            if (connections.size() > 1) {
                sessionsOf(clientId)
                        .filter(session -> counts(session) && isRecent(session))
                        .flatMap(session -> session.consumers.values().stream())
                        .collect(Collectors.groupingBy(ConsumerMember::group, TreeMap::new, Collectors.toList()))
                        .values()
                        .stream()
                        .filter(members -> members.size() > 1)
                        .forEach(duplicates::add);
            }
        });
        return duplicates;
    }

    private boolean isSilent(Session session) {
        return nanoClock.getAsLong() - session.lastSeenNanos > SILENCE.toNanos();
    }

    /** Forgets clients that have been silent for too long. */
    public synchronized void expire() {
        List<Session> silent = sessions.values().stream().filter(this::isSilent).toList();
        silent.forEach(session -> closed(session.connection));
        long now = nanoClock.getAsLong();
        followerSenders.forEach((sender, last) -> {
            if (now - last > FOLLOWER_SENDER_TIMEOUT.toNanos() && followerSenders.remove(sender, last)) {
                transactionSenders.forget(sender.group, sender.connection);
            }
        });
    }

    /** The membership in {@code group} of the client on this connection; null when it has none (yet). */
    public @Nullable ConsumerMember memberOn(ClientSession connection, String group) {
        Session session = sessions.get(connection);
        return session == null ? null : session.consumers.get(group);
    }

    /** The heartbeat that is registered on this connection, if it had this digest; otherwise null. Takes no lock. */
    @Nullable
    Heartbeat registered(ClientSession connection, String digest) {
        Session session = sessions.get(connection);
        Source source = session == null ? null : session.source;
        return source != null && source.digest.equals(digest) ? source.heartbeat : null;
    }

    public boolean hasHeartbeat(ClientSession connection) {
        return sessions.containsKey(connection);
    }

    /** This client's memberships on this node; empty when it is not known here. */
    public synchronized Collection<ConsumerMember> membershipsOf(String clientId) {
        return memberships(clientId).values();
    }

    public synchronized Set<String> clientIds() {
        return current()
                .map(Session::clientId)
                .collect(Collectors.collectingAndThen(Collectors.toList(), Ordered::copyOf));
    }

    /** The connections of the group's members on this node. */
    public synchronized List<ClientSession> connectionsOf(String group) {
        return consumerGroups.getOrDefault(group, Set.of()).stream()
                .filter(connection -> !superseded.contains(connection))
                .toList();
    }

    /**
     * Records the connection of a request message whose sender waits for a reply. The connection may belong to another
     * client, because a consumer that resends the message keeps the requester's id in it.
     */
    public void waitsForReply(String clientId, ClientSession connection) {
        boolean room = (requesters.size() < MAX_REQUESTERS && clientId.length() <= MAX_REQUESTER_CHARS)
                || requesters.containsKey(clientId);
        if (room && !isOfAnother(connection, clientId)) {
            requesters.put(clientId, connection);
        }
    }

    private boolean isOfAnother(ClientSession connection, String clientId) {
        Session session = sessions.get(connection);
        return session != null && !session.clientId.equals(clientId);
    }

    /** The connection on which a client can be given a reply; null when it is not connected to this node. */
    public @Nullable ClientSession requester(String clientId) {
        synchronized (this) {
            ClientSession known = newest(clientId, session -> true);
            if (known != null) {
                return known;
            }
        }
        ClientSession asked = requesters.get(clientId);
        return asked == null || !asked.isOpen() || isOfAnother(asked, clientId) ? null : asked;
    }

    /** The connection of one member of a group; null when it is not connected to this node. */
    public synchronized @Nullable ClientSession connectionOf(String group, String clientId) {
        return newest(clientId, session -> session.consumers.containsKey(group));
    }

    public synchronized List<ProducerMember> producersOf(String group) {
        List<ProducerMember> members = new ArrayList<>();
        for (Session session : current().toList()) {
            if (session.producers.contains(group)) {
                members.add(session.producer(group));
            }
        }
        return members;
    }

    /** A half message of the group came on this connection. */
    public void sentHalf(String group, ClientSession connection) {
        transactionSenders.sent(group, connection);
        answering.sent(group, connection);
    }

    /**
     * Records a half message that reached this node as a follower. Stock producers send heartbeats only to the leader,
     * so a follower never learns that they left. The record therefore expires when the producer stops sending.
     */
    public void sentHalfToFollower(String group, ClientSession connection) {
        if (transactionSenders.sent(group, connection)) {
            followerSenders.put(new Sender(group, connection), nanoClock.getAsLong());
        }
    }

    private record Sender(String group, ClientSession connection) {}

    /** Records that a producer reported the state of a transaction, which may be "unknown". */
    public void reportedTransactionState(String group, ClientSession connection) {
        Session session = sessions.get(connection);
        if (session != null && session.canBeAsked(group)) { // ignore unregistered group names
            answering.sent(group, connection);
        }
    }

    /**
     * Returns the connections that are known to answer the producer group's transaction checks. The group may also have
     * non-transactional producers, which stock clients do not mark.
     */
    public Set<ClientSession> answering(String group) {
        return answering.of(group);
    }

    /** The connections whose heartbeat names the producer group, unless it says that they cannot answer checks. */
    public synchronized Set<ClientSession> announcedProducers(String group) {
        return current()
                .filter(session -> session.canBeAsked(group))
                .map(Session::connection)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** Returns the open connections that can receive the producer group's transaction checks. */
    public synchronized Set<ClientSession> connectionsOfProducers(String group) {
        Set<ClientSession> found = announcedProducers(group);
        found.addAll(transactionSenders.of(group));
        found.removeIf(connection -> !connection.isOpen());
        return found;
    }

    /** Returns the producer groups that have a connection for transaction checks. */
    public synchronized Set<String> groupsToAsk() {
        Set<String> groups = new HashSet<>(groupsWithChecks());
        groups.addAll(transactionSenders.groups());
        return groups;
    }

    /** Every producer on this node. */
    public synchronized List<ProducerMember> producers() {
        return current()
                .flatMap(session -> session.producers.stream().map(session::producer))
                .toList();
    }

    /** Returns the producer groups that can answer transaction checks on this node, according to heartbeats. */
    public synchronized Set<String> groupsWithChecks() {
        Set<String> groups = new TreeSet<>();
        current()
                .forEach(session ->
                        session.producers.stream().filter(session::canBeAsked).forEach(groups::add));
        return groups;
    }

    private void changed(String clientId) {
        listeners.forEach(listener -> listener.clientChanged(clientId));
    }

    /** The heartbeat from which a session was built. The two share their subscriptions. */
    private record Source(Heartbeat heartbeat, String digest) {}

    /** The registration of one client on one connection. Immutable. */
    private record Session(
            ClientSession connection,
            String clientId,
            String language,
            int version,
            Set<String> producers,
            Set<String> withoutChecks,
            Map<String, ConsumerMember> consumers,
            @Nullable Source source,
            long lastSeenMillis,
            long lastSeenNanos) {

        static Session of(
                ClientSession connection,
                Heartbeat heartbeat,
                @Nullable String digest,
                Map<String, ConsumerMember> before,
                long millis,
                long nanos) {
            Map<String, ConsumerMember> consumers = new HashMap<>();
            for (ConsumerMember member : heartbeat.consumers()) {
                ConsumerMember known = before.get(member.group());
                consumers.put(member.group(), heartbeat.withoutSubscriptions() && known != null ? known : member);
            }
            Set<String> producers = Ordered.copyOf(heartbeat.producerGroups());
            // The budget counts only the session, so a heartbeat with further content must not stay in memory.
            boolean holdsAllContent = !heartbeat.withoutSubscriptions()
                    && consumers.size() == heartbeat.consumers().size()
                    && producers.size() == heartbeat.producerGroups().size();
            return new Session(
                    connection,
                    heartbeat.clientId(),
                    heartbeat.language(),
                    heartbeat.version(),
                    producers,
                    heartbeat.withoutChecks(),
                    Ordered.copyOf(consumers),
                    digest != null && holdsAllContent ? new Source(heartbeat, digest) : null,
                    millis,
                    nanos);
        }

        Session seenAt(long millis, long nanos) {
            return new Session(
                    connection,
                    clientId,
                    language,
                    version,
                    producers,
                    withoutChecks,
                    consumers,
                    source,
                    millis,
                    nanos);
        }

        /** An estimate of its heap. */
        long bytes() {
            long bytes = 200L + clientId.length();
            for (String group : producers) {
                bytes += 60 + group.length();
            }
            for (ConsumerMember member : consumers.values()) {
                bytes += 400 + member.group().length();
                for (SubscriptionData each : member.subscriptions().values()) {
                    bytes += 200
                            + each.topic().length()
                            + 2L * each.subString().length()
                            + 100L * (each.tagsSet().size() + each.codeSet().size());
                }
            }
            return bytes;
        }

        /** Whether this session has all groups of the other one. */
        boolean covers(Session other) {
            return producers.containsAll(other.producers) && consumers.keySet().containsAll(other.consumers.keySet());
        }

        Session without(@Nullable String producerGroup, @Nullable String consumerGroup) {
            Map<String, ConsumerMember> keptConsumers = new HashMap<>(consumers);
            List<String> keptProducers = new ArrayList<>(producers);
            if (consumerGroup != null) {
                keptConsumers.remove(consumerGroup);
            }
            if (producerGroup != null) {
                keptProducers.remove(producerGroup);
            }
            return new Session(
                    connection,
                    clientId,
                    language,
                    version,
                    Ordered.copyOf(keptProducers),
                    withoutChecks,
                    Ordered.copyOf(keptConsumers),
                    /* source= */ null,
                    lastSeenMillis,
                    lastSeenNanos);
        }

        /** Whether this client answers the producer group's transaction checks. */
        boolean canBeAsked(String group) {
            return producers.contains(group) && !withoutChecks.contains(group);
        }

        ProducerMember producer(String group) {
            return new ProducerMember(group, clientId, connection, language, version, lastSeenMillis);
        }
    }
}
