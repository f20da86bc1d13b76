package io.triadmq.client.route;

import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.transport.RpcClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the broker groups that are in a cached route, but missing from a NameServer's latest response.
 *
 * <p>The NameServer may have just started, or be partitioned from a broker group that clients still reach. Dropping the
 * queues would reorder keys and cause needless rebalances. So the queues stay in the route until the broker group
 * denies having the topic, an operator forgets it, or neither its nodes nor a NameServer have shown it for {@link
 * #GONE}.
 *
 * <p>Thread-safe.
 */
final class MissingGroups {
    /** Longer than a restart of a whole broker group, or the repair of a network partition. */
    static final Duration GONE = Duration.ofMinutes(10);

    /** Longer than a NameServer takes to start, or a connection to be made again. */
    static final Duration SILENT = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(MissingGroups.class);

    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(2);

    private final RpcClient rpc;
    private final LongSupplier clock;
    private final UnreachableNodes unreachable;

    /** When each missing broker group last answered, or else when it went missing. */
    private final Map<TopicInGroup, Long> lastSeen = new ConcurrentHashMap<>();

    /** A topic in a group. */
    record TopicInGroup(String topic, String brokerName) {}

    /** @param clock monotonic milliseconds */
    MissingGroups(RpcClient rpc, LongSupplier clock) {
        this.rpc = rpc;
        this.clock = clock;
        this.unreachable = new UnreachableNodes(rpc, clock);
    }

    /**
     * Compares a known route with the groups that a NameServer names for the topic.
     *
     * @return the newly missing broker groups
     */
    List<TopicInGroup> update(TopicRoute known, Set<String> named, Set<String> forgotten) {
        lastSeen.keySet()
                .removeIf(location -> location.topic().equals(known.topic())
                        && (named.contains(location.brokerName()) || forgotten.contains(location.brokerName())));
        if (lastSeen.isEmpty()) {
            unreachable.clear();
        }
        List<TopicInGroup> newly = new ArrayList<>();
        for (String brokerName : known.removableGroups()) {
            TopicInGroup location = new TopicInGroup(known.topic(), brokerName);
            if (!named.contains(brokerName) && lastSeen.putIfAbsent(location, clock.getAsLong()) == null) {
                newly.add(location);
            }
        }
        return newly;
    }

    boolean contains(TopicInGroup location) {
        return lastSeen.containsKey(location);
    }

    /** Returns the topic's missing broker groups that have not answered for {@link #SILENT}. */
    Set<String> silent(String topic) {
        Set<String> silent = new HashSet<>();
        lastSeen.forEach((location, sign) -> {
            if (location.topic().equals(topic) && clock.getAsLong() - sign >= SILENT.toMillis()) {
                silent.add(location.brokerName());
            }
        });
        return silent;
    }

    /** Stops tracking a topic whose route was dropped. */
    void forget(String topic) {
        lastSeen.keySet().removeIf(location -> location.topic().equals(topic));
    }

    /**
     * Asks a missing broker group's nodes whether they have the topic.
     *
     * @param left runs once, if they lack the topic or have not answered for {@link #GONE}
     */
    void ask(TopicInGroup location, List<String> nodes, Runnable left) {
        Long sign = lastSeen.get(location);
        if (sign != null && clock.getAsLong() - sign >= GONE.toMillis()) {
            LOG.warn(
                    "broker group {} is treated as removed: no node of it has answered for {} minutes",
                    location.brokerName(),
                    GONE.toMinutes());
            end(location, left);
            return;
        }
        for (String node : nodes) {
            if (!unreachable.tryAcquire(node)) {
                continue;
            }
            Command question = Command.request(RequestCode.GET_MAX_OFFSET)
                    .with("topic", location.topic())
                    .with("queueId", 0);
            rpc.invoke(node, question, ASK_TIMEOUT).whenComplete((answer, failure) -> {
                unreachable.record(node, answer != null);
                if (answer != null && answer.code() == ResponseCode.TOPIC_NOT_EXIST) {
                    end(location, left);
                } else if (answer != null) {
                    lastSeen.replace(location, clock.getAsLong());
                }
            });
        }
    }

    private void end(TopicInGroup location, Runnable left) {
        if (lastSeen.remove(location) != null) {
            left.run();
        }
    }
}
