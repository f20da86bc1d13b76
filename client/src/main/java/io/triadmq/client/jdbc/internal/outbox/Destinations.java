package io.triadmq.client.jdbc.internal.outbox;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.SendRefusedException;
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
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    /** For this long after a timeout, ready rows for that destination are held without an attempt, unless a retry succeeds. */
    private static final long AVOID_MILLIS = 60_000;

    private record Destination(String topic, String brokerGroup) {
        static Destination of(MessageQueue queue) {
            return new Destination(queue.topic(), queue.brokerName());
        }
    }

    private record Failure(String error, long atMillis, long tookMillis) {}

    private final ClientRuntime runtime;
    private final Map<Destination, Failure> failures = new ConcurrentHashMap<>();
    private final Set<String> probedGroups = ConcurrentHashMap.newKeySet();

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
        List<BrokerGroup> down =
                groups.stream().filter(group -> !group.isAvailable()).toList();
        down.forEach(this::probe);
        return down.size() == groups.size() ? "all broker groups are down: " + down : null;
    }

    /** Any answer of the leader makes its broker group available again. */
    private void probe(BrokerGroup group) {
        if (probedGroups.add(group.name())) {
            Supplier<Command> request = () -> Command.request(RequestCode.GET_MAX_OFFSET)
                    .with("topic", SystemTopic.SELF_TEST)
                    .with("queueId", 0);
            var unused = runtime.calls()
                    .call(group, request, PROBE_TIMEOUT)
                    .whenComplete((answer, failure) -> probedGroups.remove(group.name()));
        }
    }

    /** Returns why a topic has no queue to write to; null if it has one, or if a send can create it. Asks a NameServer if necessary. */
    @Nullable
    String problemOf(String topic) {
        try {
            TopicRoute route = runtime.routes().find(topic, PROBE_TIMEOUT.toMillis());
            if (route != null && route.writeQueues().isEmpty()) {
                var unused = runtime.routes().refresh(topic);
                return "topic " + topic + " is read-only, or its broker groups are drained or closed for writes";
            }
            if (route == null) {
                route = runtime.routes().find(SystemTopic.TEMPLATE, PROBE_TIMEOUT.toMillis());
            }
            return route == null || route.writeQueues().isEmpty()
                    ? "no broker offers topic " + topic
                            + ", and sending may not create it; create it with: triad topic create " + topic
                    : null;
        } catch (RequestFailedException e) {
            return "the queues of topic " + topic + " are not known: " + e.getMessage();
        }
    }

    /** Throws a {@link SendRefusedException} if a row of this kind must not be sent to the queue now. */
    void requireOpen(MessageQueue queue, RowQueue.Kind kind) {
        if (!runtime.routes().group(queue.brokerName()).isAvailable()) {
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
    }

    /**
     * Forgets a timeout from before the start of a successful send. While a broker group is down, a success proves too little:
     * the route may lack that broker group, and its keys then move there only after their sends have started.
     */
    void stored(MessageQueue queue, long startMillis) {
        if (!failures.isEmpty() && runtime.routes().groups().stream().allMatch(BrokerGroup::isAvailable)) {
            failures.computeIfPresent(
                    Destination.of(queue), (destination, failure) -> failure.atMillis < startMillis ? null : failure);
        }
    }

    void forgetTimeouts() {
        failures.clear();
    }
}
