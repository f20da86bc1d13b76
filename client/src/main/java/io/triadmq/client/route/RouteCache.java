package io.triadmq.client.route;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.route.RouteLookups.Attempt;
import io.triadmq.protocol.cluster.RouteRules;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.internal.WatchedRoute;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.transport.RpcClient;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the routes of the topics in use, and the state of their broker groups.
 *
 * <p>A broker group is <i>troubled</i> from a failed request until its leader answers again. It is <i>silent</i> when
 * it is missing from the NameServers' routes and has not answered for 30 s, and <i>forgotten</i> when an operator has
 * removed it from the cluster.
 *
 * <p>It refreshes a route periodically, when a watch reports a change, and when a node of its broker group fails or is
 * not the leader. In that case it asks at once, and then polls while the broker group does not answer.
 * At most one request per topic is in flight. It never caches that a topic does not exist. A known route stays
 * if the NameServers forget it or one of its broker groups ({@link MissingGroups}).
 *
 * <p>Thread-safe. Only {@link #find} blocks.
 */
public final class RouteCache {
    private static final Logger LOG = LoggerFactory.getLogger(RouteCache.class);

    /** The route refresh interval while a broker group has no leader. It is short compared with an election. */
    private static final long TROUBLE_POLL_MILLIS = 40;

    /** While the watch would report a new leader, only one in this many fast polls asks a NameServer. */
    private static final int POLLS_PER_WATCHED_REQUEST = 25;

    /** While the watch would report a new leader, this many fast polls share one wake-up of the timer. */
    private static final int POLLS_PER_WATCHED_WAKE_UP = 5;

    /** After so many polls (about 4 s) the group is not electing but down. */
    private static final int FAST_POLLS = 100;

    /** The interval between checks whether a broker group that is down has answered. */
    private static final long SLOW_POLL_MILLIS = 1_000;

    /** In a lasting outage, only one in this many checks asks a NameServer. The watch reports the outage's end. */
    private static final int CHECKS_PER_REQUEST = 5;

    /** The interval between probes of a broker group that is missing from a route. */
    private static final long LOOK_MILLIS = 2_000;

    /** The interval between NameServer switches while a route has only a minority of a broker group's nodes. */
    private static final long ASK_ANOTHER_MILLIS = 1_000;

    private final NameServers nameServers;
    private final RouteReader reader;
    private final ScheduledExecutorService timer;
    private final LongSupplier clock;
    private final MissingGroups missing;
    private final RouteLookups lookups;
    private final Map<String, TopicRoute> routes = new ConcurrentHashMap<>();
    private final Map<String, BrokerGroup> groups = new ConcurrentHashMap<>();

    /** For each cached route, the digest of a NameServer's latest response. */
    private final Map<String, Long> digests = new ConcurrentHashMap<>();

    private final Map<String, Parsed> lastParsed = new ConcurrentHashMap<>();
    private final List<Runnable> digestListeners = new CopyOnWriteArrayList<>();

    /** The broker groups that have left all cached routes. */
    private final Set<String> removed = ConcurrentHashMap.newKeySet();

    private final Map<String, Attempt<Optional<TopicRoute>>> inFlight = new ConcurrentHashMap<>();

    /** The uncached lookups in flight. Each thread that waits for a topic polls, so the threads share these requests. */
    private final Map<String, Attempt<Command>> peeks = new ConcurrentHashMap<>();

    private final Set<String> troubled = ConcurrentHashMap.newKeySet();
    private final Set<MissingGroups.TopicInGroup> lookedFor = ConcurrentHashMap.newKeySet();

    /** When another NameServer was last asked for each missing broker group. All its topics share that request. */
    private final Map<String, Long> lastSearch = new ConcurrentHashMap<>();

    /** By topic, the silent groups that listeners know of. */
    private final Map<String, Set<String>> notifiedSilent = new ConcurrentHashMap<>();

    private final AtomicBoolean askingAnother = new AtomicBoolean();
    private final List<RouteListener> listeners = new CopyOnWriteArrayList<>();

    private volatile Predicate<String> isWatched = topic -> false;

    @SuppressWarnings("ArrayRecordComponent") // never compared or changed
    private record Parsed(byte[] body, RouteReader.Answer answer) {}

    /** @param clock monotonic milliseconds */
    RouteCache(
            NameServers nameServers,
            RpcClient rpc,
            RouteReader reader,
            ScheduledExecutorService timer,
            LongSupplier clock) {
        this.nameServers = nameServers;
        this.reader = reader;
        this.timer = timer;
        this.clock = clock;
        this.missing = new MissingGroups(rpc, clock);
        this.lookups = new RouteLookups(nameServers.addresses().size(), timer, clock);
    }

    public void addListener(RouteListener listener) {
        listeners.add(listener);
    }

    public void removeListener(RouteListener listener) {
        listeners.remove(listener);
    }

    /** The cached route, without a request. */
    public @Nullable TopicRoute cached(String topic) {
        return routes.get(topic);
    }

    /** The broker group, which is created at its first use. */
    public BrokerGroup group(String brokerName) {
        return groups.computeIfAbsent(brokerName, name -> new BrokerGroup(name, clock));
    }

    /** Records members of a broker group that come from a source other than a topic's route. */
    public void learn(String brokerName, SortedMap<Long, String> members) {
        updateGroup(new RouteReader.Group(brokerName, members, group(brokerName).zone()), /* hasLeader= */ true);
    }

    /** Returns the known broker groups, except those that have left all cached routes. */
    public List<BrokerGroup> groups() {
        return groups.values().stream()
                .filter(group -> !removed.contains(group.name()))
                .toList();
    }

    /**
     * The route of a topic, asked for if not known.
     *
     * @return null when the NameServers answer that there is no such topic
     * @throws RequestFailedException when none answers in time
     */
    public @Nullable TopicRoute find(String topic, long timeoutMillis) {
        TopicRoute known = routes.get(topic);
        if (known != null) {
            return known;
        }
        return await(lookUp(topic, Duration.ofMillis(timeoutMillis)), topic, timeoutMillis)
                .orElse(null);
    }

    private <T> T await(CompletableFuture<T> lookup, String topic, long timeoutMillis) {
        try {
            return Environment.current().get(lookup, timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new RequestFailedException(
                    "no NameServer of " + nameServers.addresses() + " answered in the " + timeoutMillis
                            + " ms that were left",
                    e);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw cause instanceof RequestFailedException unanswered
                    ? unanswered
                    : new RequestFailedException("cannot use the route of " + topic + ": " + cause, cause);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RequestFailedException("interrupted while asking for the route of " + topic, e);
        }
    }

    /**
     * Whether any broker has registered its topics. If not, a missing route proves nothing.
     *
     * @throws RequestFailedException if no NameServer answers in time
     */
    boolean knowBrokers(long timeoutMillis) {
        // Every broker has this topic. Bypass the cache, because the answer must be current.
        return peek(SystemTopic.SELF_TEST, timeoutMillis).code() == ResponseCode.SUCCESS;
    }

    /** Waits for a NameServer's answer, and does not cache it. */
    private Command peek(String topic, long timeoutMillis) {
        CompletableFuture<Command> answer =
                lookups.run(timeoutEach -> startOrJoinPeek(topic, timeoutEach), Duration.ofMillis(timeoutMillis));
        return await(answer, topic, timeoutMillis);
    }

    private Attempt<Command> startOrJoinPeek(String topic, Duration timeoutEach) {
        Attempt<Command> mine = new Attempt<>(new CompletableFuture<>(), clock.getAsLong() + timeoutEach.toMillis());
        Attempt<Command> other = peeks.putIfAbsent(topic, mine);
        if (other != null) {
            return other;
        }
        var _ = nameServers.ask(() -> routeRequest(topic), timeoutEach).whenComplete((answer, failure) -> {
            peeks.remove(topic, mine);
            if (failure == null) {
                mine.result().complete(answer);
            } else {
                mine.result().completeExceptionally(failure);
            }
        });
        return mine;
    }

    /**
     * The broker groups that a NameServer names for a topic now. The answer is not cached, so no send uses a route that is
     * still growing.
     *
     * @throws RequestFailedException when no NameServer answers in time
     */
    public Set<String> peekGroups(String topic, long timeoutMillis) {
        Command answer = peek(topic, timeoutMillis);
        byte[] body = answer.body();
        if (answer.code() != ResponseCode.SUCCESS || body == null) {
            return Set.of();
        }
        return reader.read(topic, body).groups().stream()
                .map(RouteReader.Group::name)
                .collect(Collectors.toSet());
    }

    /** Addresses of the NameServers. */
    List<String> nameServers() {
        return nameServers.addresses();
    }

    /** Asks for the route now; joins a request that is in flight. Empty: there is no such topic. */
    public CompletableFuture<Optional<TopicRoute>> refresh(String topic) {
        return startOrJoin(topic, RouteLookups.FIRST_TIMEOUT).result();
    }

    /** As {@link #refresh}, and retries until the timeout while the NameServers are slow. */
    public CompletableFuture<Optional<TopicRoute>> lookUp(String topic, Duration timeout) {
        return lookups.run(timeoutEach -> startOrJoin(topic, timeoutEach), timeout);
    }

    private Attempt<Optional<TopicRoute>> startOrJoin(String topic, Duration timeoutEach) {
        CompletableFuture<Optional<TopicRoute>> mine = new CompletableFuture<>();
        Attempt<Optional<TopicRoute>> attempt = new Attempt<>(mine, clock.getAsLong() + timeoutEach.toMillis());
        Attempt<Optional<TopicRoute>> other = inFlight.putIfAbsent(topic, attempt);
        if (other != null) {
            return other;
        }
        var unused = nameServers.ask(() -> routeRequest(topic), timeoutEach).handle((answer, failure) -> {
            inFlight.remove(topic, attempt);
            try {
                if (failure != null) {
                    mine.completeExceptionally(failure);
                } else {
                    TopicRoute route = accept(topic, answer);
                    if (route != null) {
                        recordDigest(topic, answer);
                    }
                    mine.complete(Optional.ofNullable(route));
                }
            } catch (RequestFailedException e) {
                mine.completeExceptionally(e);
            } catch (Throwable e) { // even an Error must complete the future
                LOG.warn("cannot use the route of {}: {}", topic, e.toString());
                mine.completeExceptionally(e);
            }
            return answer;
        });
        return attempt;
    }

    private void recordDigest(String topic, Command answer) {
        Long digest = WatchedRoute.digestOf(answer.body(), answer.fields().get(RouteRules.FORGOTTEN));
        if (!digest.equals(digests.put(topic, digest))) {
            digestListeners.forEach(Runnable::run);
        }
    }

    /** Adds a listener that runs when a route enters the cache or gets another digest. It must not block. */
    void onNewDigest(Runnable listener) {
        digestListeners.add(listener);
    }

    /** Sets the test whether a NameServer reports the changes of a topic's route. It must not block. */
    void watchedIf(Predicate<String> test) {
        isWatched = test;
    }

    /** Whether a NameServer would report a new leader of the broker group. */
    boolean isWatched(BrokerGroup group) {
        String topic = topicOn(group.name());
        return topic != null && isWatched.test(topic);
    }

    /** The digest of a cached route; 0 if there is none yet. */
    long digest(String topic) {
        return digests.getOrDefault(topic, 0L);
    }

    /** The latest route that a NameServer has returned for a cached topic. */
    RouteReader.@Nullable Answer lastAnswer(String topic) {
        Parsed last = lastParsed.get(topic);
        return last == null ? null : last.answer();
    }

    /** The topics with a cached route. */
    List<String> topics() {
        return List.copyOf(routes.keySet());
    }

    /** As {@link #refresh}, but waits for a request in flight and asks again: its response may predate the change. */
    CompletableFuture<Optional<TopicRoute>> refreshAfterChange(String topic) {
        Attempt<Optional<TopicRoute>> earlier = inFlight.get(topic);
        return earlier == null
                ? refresh(topic)
                : earlier.result().handle((route, failure) -> topic).thenCompose(this::refresh);
    }

    /** Asks for all routes in use. */
    void refreshAll() {
        routes.keySet().forEach(this::refresh);
    }

    /** Drops a route because a broker reported that the topic does not exist. The next use requests it again. */
    public void forget(String topic) {
        routes.remove(topic);
        digests.remove(topic);
        lastParsed.remove(topic);
        missing.forget(topic);
    }

    /** No member of the group is known. */
    void lost(BrokerGroup group) {
        group.lost();
        watchTrouble(group.name());
    }

    /** A node of the group could not be reached or was silent. */
    public void failed(BrokerGroup group, String address) {
        group.failed(address);
        watchTrouble(group.name());
    }

    /** Records that a node is not the leader, and the leader that it named, if any. */
    public void notLeader(BrokerGroup group, String address, @Nullable String leader) {
        boolean news = group.notLeader(address, leader);
        watchTrouble(group.name());
        if (news) {
            listeners.forEach(each -> each.leaderChanged(group));
        }
    }

    private void watchTrouble(String brokerName) {
        if (troubled.add(brokerName)) {
            pollTrouble(brokerName, 0);
        }
    }

    private void pollTrouble(String brokerName, int polls) {
        if (!group(brokerName).isTroubled()) {
            troubled.remove(brokerName);
            return;
        }
        String topic = topicOn(brokerName);
        // While the route has a minority of the nodes, askAnother refreshes it every second.
        if (topic != null && !group(brokerName).isLastingMinority() && isRequestDue(topic, polls)) {
            refresh(topic);
        }
        if (!timer.isShutdown()) {
            boolean skipsPolls = polls < FAST_POLLS && topic != null && isWatched.test(topic);
            int step = skipsPolls ? POLLS_PER_WATCHED_WAKE_UP - polls % POLLS_PER_WATCHED_WAKE_UP : 1;
            long pause = polls < FAST_POLLS ? step * TROUBLE_POLL_MILLIS : SLOW_POLL_MILLIS;
            var unused = timer.schedule(() -> pollTrouble(brokerName, polls + step), pause, TimeUnit.MILLISECONDS);
        }
    }

    private boolean isRequestDue(String topic, int polls) {
        if (polls >= FAST_POLLS) {
            return polls % CHECKS_PER_REQUEST == 0;
        }
        return polls % POLLS_PER_WATCHED_REQUEST == 0 || !isWatched.test(topic);
    }

    private @Nullable String topicOn(String brokerName) {
        for (TopicRoute route : routes.values()) {
            if (hasQueueOn(route.readQueues(), brokerName) || hasQueueOn(route.writeQueues(), brokerName)) {
                return route.topic();
            }
        }
        return null;
    }

    private static boolean hasQueueOn(List<MessageQueue> queues, String brokerName) {
        for (MessageQueue queue : queues) {
            if (queue.brokerName().equals(brokerName)) {
                return true;
            }
        }
        return false;
    }

    private static Command routeRequest(String topic) {
        return Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC)
                .with("topic", topic)
                .with("acceptStandardJsonOnly", "true");
    }

    private @Nullable TopicRoute accept(String topic, Command answer) {
        byte[] body = answer.body();
        Set<String> forgotten = groupsIn(answer, RouteRules.FORGOTTEN);
        if (answer.code() == ResponseCode.SUCCESS && body != null) {
            RouteReader.Answer read = parse(topic, body);
            Set<String> leaderless = groupsIn(answer, RouteRules.LEADERLESS);
            read.groups().forEach(group -> updateGroup(group, !leaderless.contains(group.name())));
            return updateRoute(read, forgotten);
        }
        if (answer.code() == ResponseCode.TOPIC_NOT_EXIST) {
            TopicRoute known = routes.get(topic);
            if (known != null && !forgotten.isEmpty() && forgotten.containsAll(known.groups())) {
                forget(topic);
                known.groups().forEach(this::giveUp);
            }
            return routes.get(topic); // keep the cached route: the NameServers may have just started
        }
        throw new RequestFailedException(
                answer.code(), "route of " + topic + ": " + answer.remark() + " (code " + answer.code() + ")");
    }

    private static Set<String> groupsIn(Command answer, String field) {
        String names = answer.fields().get(field);
        return names == null ? Set.of() : new TreeSet<>(List.of(names.split(",", -1)));
    }

    /** Reuses the topic's previous result, because nearly every periodic refresh returns the same bytes. */
    private RouteReader.Answer parse(String topic, byte[] body) {
        Parsed last = lastParsed.get(topic);
        if (last == null || !Arrays.equals(last.body(), body)) {
            last = new Parsed(body, reader.read(topic, body));
            lastParsed.put(topic, last);
        }
        return last.answer();
    }

    private void updateGroup(RouteReader.Group fresh, boolean hasLeader) {
        BrokerGroup group = group(fresh.name());
        removed.remove(fresh.name());
        lastSearch.remove(fresh.name());
        group.setForgotten(false);
        for (BrokerGroup other : groups.values()) {
            if (other != group) {
                other.withdraw(fresh.members().values());
            }
        }
        if (group.acceptRoute(fresh.members().values(), hasLeader) && group.update(fresh.members(), fresh.zone())) {
            LOG.info("broker group {}: leader is {}", group, group.leader());
            listeners.forEach(each -> each.leaderChanged(group));
        }
        if (group.mayBeLedElsewhere() && !timer.isShutdown() && askingAnother.compareAndSet(false, true)) {
            timer.schedule(this::askAnother, ASK_ANOTHER_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Switches the NameServer once, and refreshes all routes without a leader or a majority. Another incomplete route
     * schedules this again.
     */
    private void askAnother() {
        askingAnother.set(false);
        if (groups.values().stream().noneMatch(BrokerGroup::mayBeLedElsewhere)) {
            return; // An ordinary election has ended.
        }
        nameServers.next();
        groups.values().stream()
                .filter(BrokerGroup::mayBeLedElsewhere)
                .map(group -> topicOn(group.name()))
                .filter(Objects::nonNull)
                .distinct()
                .forEach(this::refresh);
    }

    /**
     * @param forgotten broker groups that an operator has removed from the cluster, whose queues are dropped at once
     */
    private TopicRoute updateRoute(RouteReader.Answer answer, Set<String> forgotten) {
        TopicRoute known = routes.get(answer.route().topic());
        if (known == null) {
            return replace(answer.route());
        }
        Set<String> named =
                answer.groups().stream().map(RouteReader.Group::name).collect(Collectors.toSet());
        TopicRoute kept = forgotten.isEmpty() ? known : known.withoutAny(forgotten);
        List<MissingGroups.TopicInGroup> newlyMissing = missing.update(kept, named, forgotten);
        TopicRoute fresh = answer.route().inOrderOf(kept).with(kept, brokerName -> !named.contains(brokerName));
        if (!fresh.equals(known)) {
            replace(fresh);
            known.groups().stream()
                    .filter(name -> forgotten.contains(name) && !named.contains(name))
                    .forEach(this::giveUp);
        }
        newlyMissing.forEach(this::lookFor);
        notifySilentGroups(fresh.topic());
        return routes.getOrDefault(fresh.topic(), fresh);
    }

    /**
     * Notifies the listeners when the silent broker groups change, so that all members rebalance at about the same
     * time.
     */
    private void notifySilentGroups(String topic) {
        Set<String> silent = missing.silent(topic);
        Set<String> before = silent.isEmpty() ? notifiedSilent.remove(topic) : notifiedSilent.put(topic, silent);
        TopicRoute route = routes.get(topic);
        if (route != null && !silent.equals(before == null ? Set.of() : before)) {
            listeners.forEach(each -> each.queuesChanged(route));
        }
    }

    private TopicRoute replace(TopicRoute fresh) {
        routes.put(fresh.topic(), fresh);
        listeners.forEach(each -> each.queuesChanged(fresh));
        return fresh;
    }

    /** Probes a missing broker group and the other NameServers, until it is back in the route or counts as removed. */
    private void lookFor(MissingGroups.TopicInGroup location) {
        if (timer.isShutdown() || !missing.contains(location)) {
            return;
        }
        notifySilentGroups(location.topic());
        if (lookedFor.add(location)) {
            Runnable again = () -> {
                lookedFor.remove(location);
                lookFor(location);
            };
            timer.schedule(again, LOOK_MILLIS, TimeUnit.MILLISECONDS);
        }
        missing.ask(location, group(location.brokerName()).members(), () -> {
            TopicRoute known = routes.get(location.topic());
            if (known != null) {
                LOG.info("topic {} has left broker group {}", location.topic(), location.brokerName());
                replace(known.without(location.brokerName()));
                removeIfUnused(location.brokerName());
            }
        });
        long now = clock.getAsLong();
        Long searched = lastSearch.get(location.brokerName());
        if (searched == null || now - searched >= LOOK_MILLIS * 3 / 4) { // allows for the timer's jitter
            lastSearch.put(location.brokerName(), now);
            nameServers.next();
            var unused = refresh(location.topic());
        }
    }

    private void giveUp(String brokerName) {
        group(brokerName).setForgotten(true);
        removeIfUnused(brokerName);
    }

    private void removeIfUnused(String brokerName) {
        if (topicOn(brokerName) == null) {
            removed.add(brokerName);
        }
    }

    /**
     * Groups that have queues of a topic as far as this client knows, while for some time no NameServer has named them and no
     * node of them has answered. Members of a consumer group that have started since do not know those queues.
     */
    public Set<String> silentGroups(String topic) {
        return missing.silent(topic);
    }
}
