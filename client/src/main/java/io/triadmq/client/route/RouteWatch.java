package io.triadmq.client.route;

import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.internal.WatchedRoute;
import java.time.Duration;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one long poll open at a NameServer, and refreshes the cached routes that it reports as outdated.
 *
 * <p>The long poll lists the cached routes with their digests, and is replaced when that list changes. A NameServer may
 * ignore the list, and report only that the revision of all its routes has changed. Then all routes are refreshed.
 *
 * <p>A change of a broker group's nodes outdates all its topics' routes in all clients, twice in a failover. One route
 * tells a client the new nodes, so it postpones the others for a random time.
 *
 * <p>All routes are also refreshed every 30 s, or every 3 s if the NameServer does not support the long poll.
 * Thread-safe.
 */
final class RouteWatch {
    private static final Logger LOG = LoggerFactory.getLogger(RouteWatch.class);

    /** The duration of a long poll; far below the idle timeout of connections. */
    private static final long WAIT_MILLIS = 15_000;

    /** Added to the long poll's duration to give the request timeout. */
    private static final long SLACK_MILLIS = 3_000;

    private static final long RETRY_MILLIS = 300;

    /** After this many long polls in a row that no NameServer has answered, the retries slow down. */
    private static final int FAST_RETRIES = 10;

    /** The slow retry interval per NameServer, because each retry tries all of them. */
    private static final long SLOW_RETRY_MILLIS = 1_500;

    /** The pause after a topic's fruitless refresh doubles up to this, so that an overloaded NameServer recovers. */
    private static final long LONGEST_PAUSE_MILLIS = 10_000;

    /** Changes of the list within this time share one new long poll. */
    private static final long GATHER_MILLIS = 100;

    /** The range of the delay of postponed refreshes. An election has usually ended by then. */
    private static final int MIN_POSTPONE_MILLIS = 2_000;

    private static final int MAX_POSTPONE_MILLIS = 10_000;

    /** The stock clients' refresh interval, which covers a missed notification. */
    private static final long POLL_MILLIS = 30_000;

    /** Without a watch this bounds the time in which a change goes unnoticed. */
    private static final long POLL_WITHOUT_WATCH_MILLIS = 3_000;

    private final NameServers nameServers;
    private final RouteCache routes;
    private final ScheduledExecutorService timer;
    private final Namespace namespace;
    private final AtomicBoolean renewalScheduled = new AtomicBoolean();
    private final AtomicInteger unanswered = new AtomicInteger();

    /** The outdated topics whose refresh is in flight. Long polls omit them, so a slow refresh delays no other topic. */
    private final Set<String> refreshing = ConcurrentHashMap.newKeySet();

    /** The part of {@link #refreshing} whose requests are not sent yet. */
    private final Set<String> postponed = ConcurrentHashMap.newKeySet();

    /** The latest pause of each topic whose latest refresh brought no change. */
    private final Map<String, Long> pauses = new ConcurrentHashMap<>();

    /** The field {@code rev} of the latest response. Guarded by this, like the fields below. */
    private String revision = "";

    /** The routes that the open long poll lists; null if no long poll is open. */
    private @Nullable List<WatchedRoute> listed;

    /** The number of the latest long poll. The response to a replaced one is ignored. */
    private long latestPoll;

    /** True from a failed long poll until its retry. */
    private boolean paused;

    RouteWatch(NameServers nameServers, RouteCache routes, Namespace namespace, ScheduledExecutorService timer) {
        this.nameServers = nameServers;
        this.routes = routes;
        this.namespace = namespace;
        this.timer = timer;
    }

    void start() {
        timer.scheduleWithFixedDelay(routes::refreshAll, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
        routes.onNewDigest(this::renewSoon);
        routes.watchedIf(this::watches);
        renew();
    }

    private synchronized boolean watches(String topic) {
        boolean waitsForRetry = refreshing.contains(topic) && pauses.containsKey(topic);
        return !paused && !waitsForRetry && revision.equals(WatchedRoute.BY_TOPIC);
    }

    private void renewSoon() {
        if (renewalScheduled.compareAndSet(false, true)) {
            schedule(GATHER_MILLIS, () -> {
                renewalScheduled.set(false);
                renew();
            });
        }
    }

    /** Opens a long poll, unless the open one covers the cached routes. */
    private void renew() {
        List<WatchedRoute> held;
        String known;
        long poll;
        synchronized (this) {
            boolean watchesAllRoutes = listed != null && !revision.equals(WatchedRoute.BY_TOPIC);
            if (paused || watchesAllRoutes || timer.isShutdown()) {
                return;
            }
            held = routes.topics().stream()
                    .filter(topic -> !refreshing.contains(topic))
                    .map(topic -> new WatchedRoute(topic, routes.digest(topic)))
                    .toList();
            if (held.equals(listed)) {
                return;
            }
            listed = held;
            known = revision;
            poll = ++latestPoll;
        }
        var unused = nameServers
                .ask(() -> request(known, held), Duration.ofMillis(WAIT_MILLIS + SLACK_MILLIS))
                .whenComplete((answer, failure) -> answered(poll, held, answer));
    }

    private Command request(String known, List<WatchedRoute> held) {
        Command request =
                Command.request(TriadCode.WATCH_ROUTES).with("rev", known).with("waitMillis", WAIT_MILLIS);
        byte[] body = WatchedRoute.encode(held.stream()
                .map(route -> new WatchedRoute(namespace.onWire(route.topic()), route.digest()))
                .toList());
        return body.length > WatchedRoute.MAX_BYTES
                ? request
                : request.with(WatchedRoute.LISTED, "true").withBody(body);
    }

    private void answered(long poll, List<WatchedRoute> held, @Nullable Command answer) {
        boolean failed = answer == null || answer.code() != ResponseCode.SUCCESS;
        String seen = answer == null ? null : answer.fields().get("rev");
        boolean byTopic = WatchedRoute.BY_TOPIC.equals(seen);
        List<WatchedRoute> outdated = answer != null && byTopic ? outdated(held, answer) : List.of();
        boolean allOutdated;
        synchronized (this) {
            if (poll != latestPoll || timer.isShutdown()) {
                return;
            }
            allOutdated = seen != null && !byTopic && !revision.isEmpty() && !seen.equals(revision);
            revision = seen == null ? revision : seen;
            listed = null;
            paused = failed;
            unanswered.updateAndGet(count -> answer == null ? count + 1 : 0);
            outdated.forEach(route -> refreshing.add(route.topic()));
        }
        if (allOutdated) {
            for (String topic : routes.topics()) {
                var unused = routes.refreshAfterChange(topic);
            }
        }
        outdated.stream()
                .collect(Collectors.groupingBy(this::brokerGroupsOf, LinkedHashMap::new, Collectors.toList()))
                .values()
                .forEach(this::refreshAlike);
        if (failed) {
            retryLater(answer);
        } else if (outdated.isEmpty()) {
            renew();
        } else {
            renewSoon();
        }
    }

    /** The routes that the response marks, except those that the cache has dropped or replaced since. */
    private List<WatchedRoute> outdated(List<WatchedRoute> held, Command answer) {
        byte[] positions = answer.body();
        if (positions == null) {
            return List.of();
        }
        return BitSet.valueOf(positions).get(0, held.size()).stream()
                .mapToObj(held::get)
                .filter(route -> routes.cached(route.topic()) != null && isHeld(route))
                .toList();
    }

    private boolean isHeld(WatchedRoute route) {
        return routes.digest(route.topic()) == route.digest();
    }

    private Set<String> brokerGroupsOf(WatchedRoute watched) {
        TopicRoute route = routes.cached(watched.topic());
        return route == null ? Set.of() : route.groups();
    }

    /** Refreshes routes of the same broker groups. The first one stays watched, and so reports the next leader. */
    private void refreshAlike(List<WatchedRoute> alike) {
        WatchedRoute first = alike.get(0);
        List<WatchedRoute> others = alike.subList(1, alike.size());
        RouteReader.Answer before = routes.lastAnswer(first.topic());
        var unused = routes.refreshAfterChange(first.topic()).whenComplete((route, failure) -> {
            if (failure != null || differsOnlyInNodes(before, routes.lastAnswer(first.topic()))) {
                postpone(others);
            } else {
                others.forEach(this::refresh);
            }
            refreshed(first);
        });
    }

    private static boolean differsOnlyInNodes(RouteReader.@Nullable Answer before, RouteReader.@Nullable Answer after) {
        return before != null
                && after != null
                && before.route().equals(after.route())
                && !before.groups().equals(after.groups());
    }

    private void postpone(List<WatchedRoute> outdated) {
        if (outdated.isEmpty()) {
            return;
        }
        outdated.forEach(route -> postponed.add(route.topic()));
        schedule(Environment.current().random().nextInt(MIN_POSTPONE_MILLIS, MAX_POSTPONE_MILLIS), () -> {
            outdated.forEach(route -> postponed.remove(route.topic()));
            outdated.forEach(this::refresh);
        });
    }

    private void refresh(WatchedRoute outdated) {
        if (isHeld(outdated)) {
            var unused =
                    routes.refreshAfterChange(outdated.topic()).whenComplete((route, failure) -> refreshed(outdated));
        } else {
            refreshed(outdated);
        }
    }

    private void refreshed(WatchedRoute outdated) {
        if (isHeld(outdated)) {
            // The request failed, or the NameServers disagree. The next long poll would return at once.
            long pause = pauses.merge(
                    outdated.topic(), RETRY_MILLIS, (last, first) -> Math.min(2 * last, LONGEST_PAUSE_MILLIS));
            schedule(pause, () -> watchAgain(outdated.topic()));
        } else {
            pauses.remove(outdated.topic());
            watchAgain(outdated.topic());
        }
    }

    private void watchAgain(String topic) {
        refreshing.remove(topic);
        if (postponed.containsAll(refreshing)) {
            renew();
        } else {
            renewSoon();
        }
    }

    private void retryLater(@Nullable Command answer) {
        if (answer != null && answer.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
            LOG.info("the NameServers do not push route changes; polling every {} ms", POLL_WITHOUT_WATCH_MILLIS);
            var unused = timer.scheduleWithFixedDelay(
                    routes::refreshAll, POLL_WITHOUT_WATCH_MILLIS, POLL_WITHOUT_WATCH_MILLIS, TimeUnit.MILLISECONDS);
            return;
        }
        long usual = unanswered.get() > FAST_RETRIES
                ? SLOW_RETRY_MILLIS * nameServers.addresses().size()
                : RETRY_MILLIS;
        // A NameServer at its limit of long polls responds with a delay.
        long asked = answer == null ? usual : answer.fields().longOr("retryMillis", RETRY_MILLIS);
        schedule(Math.max(RETRY_MILLIS, Math.min(asked, POLL_MILLIS)), () -> {
            synchronized (this) {
                paused = false;
            }
            renew();
        });
    }

    private void schedule(long delayMillis, Runnable task) {
        try {
            var unused = timer.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("the client is closing, and watches no more routes");
        }
    }
}
