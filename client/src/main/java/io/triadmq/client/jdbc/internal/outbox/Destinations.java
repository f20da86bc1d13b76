package io.triadmq.client.jdbc.internal.outbox;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.produce.internal.transaction.LeaderProbe;
import io.triadmq.client.route.BrokerGroup;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.TopicRoute;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.message.SystemTopic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells without waiting which topics and broker groups take no messages now. A round waits for its slowest message, so a message
 * that would only time out must not join a round. Thread-safe.
 */
final class Destinations {
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(2);

    /** Enough for one attempt at a silent leader, and another at a follower. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(4);

    /** The pause between the probes of a leader that answers through a follower. */
    private static final long REPROBE_MILLIS = 1_000;

    /** For this long after a timeout, ready rows for that destination are held without an attempt, unless a retry succeeds. */
    private static final long AVOID_MILLIS = 60_000;

    private record Destination(String topic, String brokerGroup) {
        static Destination of(MessageQueue queue) {
            return new Destination(queue.topic(), queue.brokerName());
        }
    }

    private record Failure(String error, long atMillis, long tookMillis) {
        static Failure now(String error) {
            return new Failure(error, ClientRuntime.monotonicMillis(), /* tookMillis= */ 0);
        }

        boolean isRecent() {
            return ClientRuntime.monotonicMillis() - atMillis < AVOID_MILLIS;
        }
    }

    private final ClientRuntime runtime;
    private final Map<Destination, Failure> failures = new ConcurrentHashMap<>();
    private final Set<String> probedGroups = ConcurrentHashMap.newKeySet();

    /** The broker groups whose leader has answered the latest probe only through a follower, with the time of that answer. */
    private final Map<String, Long> forwardedGroups = new ConcurrentHashMap<>();

    /** By topic, the latest failure that another instance might not have had. A later successful send removes it. */
    private final Map<String, Failure> ownFailures = new ConcurrentHashMap<>();

    /** The failure of the latest lookup of a route; null once a NameServer has answered. */
    private volatile @Nullable Failure lookupFailure;

    Destinations(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    /** Returns why no broker group is available; null if one is. Also probes the unavailable ones in the background. */
    @Nullable
    String outage() {
        List<BrokerGroup> groups = runtime.routes().groups();
        if (groups.isEmpty()) {
            return "no NameServer of " + runtime.nameServers().addresses() + " answers and knows a broker";
        }
        groups.forEach(this::probeIfDue);
        List<BrokerGroup> down = groups.stream().filter(this::isDown).toList();
        return down.size() == groups.size() ? "all broker groups are down: " + down : null;
    }

    private boolean isDown(BrokerGroup group) {
        return !group.isAvailable() && !forwardedGroups.containsKey(group.name());
    }

    /** Returns why another instance may be able to send more than this one; null if there is no sign of that. */
    @Nullable
    String impairment() {
        for (BrokerGroup group : runtime.routes().groups()) {
            if (!group.isAvailable()) {
                return "the leader of broker group " + group + " does not answer";
            }
        }
        ownFailures.values().removeIf(failure -> !failure.isRecent());
        return ownFailures.values().stream().map(Failure::error).findAny().orElse(null);
    }

    /** Any answer of the leader makes its broker group available again. */
    private void probeIfDue(BrokerGroup group) {
        if (group.isAvailable()) {
            forwardedGroups.remove(group.name());
            return;
        }
        Long forwardedAt = forwardedGroups.get(group.name());
        boolean due = forwardedAt == null || ClientRuntime.monotonicMillis() - forwardedAt >= REPROBE_MILLIS;
        if (due && probedGroups.add(group.name())) {
            Supplier<Command> request = () -> Command.request(RequestCode.GET_MAX_OFFSET)
                    .with("topic", SystemTopic.SELF_TEST)
                    .with("queueId", 0);
            var unused = runtime.calls()
                    .call(group, request, PROBE_TIMEOUT)
                    .thenCompose(answer -> LeaderProbe.confirm(runtime, group))
                    .whenComplete((serves, failure) -> {
                        if (failure == null && serves) {
                            forwardedGroups.put(group.name(), ClientRuntime.monotonicMillis());
                        } else {
                            forwardedGroups.remove(group.name());
                        }
                        probedGroups.remove(group.name());
                    });
        }
    }

    /** Returns why a topic has no queue to write to; null if it has one, or if a send can create it. Asks a NameServer if necessary. */
    @Nullable
    String problemOf(String topic) {
        Failure earlier = lookupFailure;
        if (earlier != null && earlier.isRecent() && runtime.routes().cached(topic) == null) {
            // Each round would wait for the silent NameServers again, and keep its turn meanwhile.
            var unused = runtime.routes().lookUp(topic, LOOKUP_TIMEOUT).thenRun(() -> lookupFailure = null);
            return lookupFailed(topic, earlier.error);
        }
        try {
            TopicRoute route = runtime.routes().find(topic, LOOKUP_TIMEOUT.toMillis());
            if (route != null && route.writeQueues().isEmpty()) {
                var unused = runtime.routes().refresh(topic);
                return "topic " + topic + " is read-only, or its broker groups are drained or closed for writes";
            }
            if (route == null) {
                route = runtime.routes().find(SystemTopic.TEMPLATE, LOOKUP_TIMEOUT.toMillis());
            }
            return route == null || route.writeQueues().isEmpty()
                    ? "no broker offers topic " + topic
                            + ", and sending may not create it; create it with: triad topic create " + topic
                            + " (if the name is wrong, see docs/develop/outbox.md#correcting-a-topic-or-a-key)"
                    : null;
        } catch (RequestFailedException e) {
            String error = String.valueOf(e.getMessage());
            lookupFailure = Failure.now(error);
            return lookupFailed(topic, error);
        }
    }

    private String lookupFailed(String topic, String cause) {
        String error = "the queues of topic " + topic + " are not known: " + cause;
        failedHere(topic, error);
        return error;
    }

    /** Records a failure that may come from this instance's network or credentials. */
    void failedHere(String topic, String error) {
        ownFailures.put(topic, Failure.now(error));
    }

    /** Throws a {@link SendRefusedException} if a row of this kind must not be sent to the queue now. */
    void requireOpen(MessageQueue queue, RowQueue.Kind kind) {
        if (isDown(runtime.routes().group(queue.brokerName()))) {
            throw refusal("broker group " + queue.brokerName() + " is down");
        }
        Failure failure = failures.get(Destination.of(queue));
        // Retries pause for as long as the failure took, which leaves half of the time to other held rows.
        if (failure != null
                && ClientRuntime.monotonicMillis() - failure.atMillis
                        < (kind == RowQueue.Kind.READY ? AVOID_MILLIS : failure.tookMillis)) {
            throw refusal("a recent send to this topic has failed: " + failure.error);
        }
    }

    private static SendRefusedException refusal(String why) {
        return new SendRefusedException(SendRefusedException.Reason.TIMED_OUT, SendRefusedException.NO_CODE, why);
    }

    void timedOut(MessageQueue queue, String error, long startMillis) {
        long now = ClientRuntime.monotonicMillis();
        failures.put(Destination.of(queue), new Failure(error, now, now - startMillis));
        failedHere(queue.topic(), error);
    }

    /**
     * Forgets a timeout from before the start of a successful send. While a broker group is down, a success proves too little:
     * the route may lack that broker group, and its keys then move there only after their sends have started.
     */
    void stored(MessageQueue queue, long startMillis) {
        ownFailures.computeIfPresent(
                queue.topic(), (topic, failure) -> failure.atMillis < startMillis ? null : failure);
        if (!failures.isEmpty() && runtime.routes().groups().stream().noneMatch(this::isDown)) {
            failures.computeIfPresent(
                    Destination.of(queue), (destination, failure) -> failure.atMillis < startMillis ? null : failure);
        }
    }

    void forgetTimeouts() {
        failures.clear();
    }
}
