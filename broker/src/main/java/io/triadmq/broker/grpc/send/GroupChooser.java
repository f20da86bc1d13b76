package io.triadmq.broker.grpc.send;

import apache.rocketmq.v2.Code;
import io.triadmq.broker.grpc.base.CallRefusal;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.protocol.body.BrokerData;
import io.triadmq.protocol.body.QueueData;
import io.triadmq.protocol.body.TopicRouteData;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the broker group of a message that has no message group. Thread-safe; never blocks.
 *
 * <p>An SDK spreads its sends over the endpoints of a route, so a message normally stays in the broker group that
 * received it. In a topic with {@code dedup.uniqKey} the message id decides: an SDK retries at another broker group,
 * and only the first one would recognise the retry.
 *
 * <p>A message with a message group goes to the broker group and queue that remoting producers choose for the same
 * sharding key. Its sends fail while that broker group is down, until it is back or forgotten. Other sends of a client
 * behind a load balancer, or of the Python, C# or Rust SDK, go to any broker group. Write permissions, drains, quotas
 * and {@code rejectTransactionMessage} apply as to remoting. Despite {@code dedup.uniqKey}, a retry can be stored twice
 * if its broker group leaves the route, or has no leader for 10 s.
 */
final class GroupChooser {
    /** An SDK's 3 attempts take 9 s at most. After that, no retry of a message that the last leader stored is in flight. */
    private static final Duration RETRIES_END = Duration.ofSeconds(10);

    private final String ownGroup;
    private final LongSupplier nanoClock;

    /** By broker group: when a route first showed it without a leader. */
    private final Map<String, Long> leaderlessSince = new ConcurrentHashMap<>();

    GroupChooser(String ownGroup, LongSupplier nanoClock) {
        this.ownGroup = ownGroup;
        this.nanoClock = nanoClock;
    }

    /**
     * @param local the topic in this node's broker group; null if it is not there
     * @param hasOneEndpoint whether the client reaches all broker groups at one endpoint, and so cannot spread its sends itself
     * @throws CallRefusal if no broker group takes messages for the topic
     */
    String choose(
            String topic,
            @Nullable TopicSettings local,
            TopicRouteData route,
            String messageId,
            BooleanSupplier hasOneEndpoint) {
        List<QueueData> groups = route.queueDatas();
        if (groups.isEmpty()) {
            return ownGroup; // the topic may be newer than the route; the leader knows
        }
        boolean mayDeduplicate = local == null || local.uniqueKeyWindowMillis() > 0;
        if (isOwnWritable(groups) && (groups.size() == 1 || !(mayDeduplicate || hasOneEndpoint.getAsBoolean()))) {
            return ownGroup;
        }
        // Rendezvous hashing: when a broker group leaves the route, the ids of the others stay.
        // Without deduplication the key is random, so that a retry can avoid a broker group that has failed.
        int key = mayDeduplicate
                ? messageId.hashCode()
                : ThreadLocalRandom.current().nextInt();
        String best = null;
        long bestScore = Long.MIN_VALUE;
        for (QueueData queues : groups) {
            if (isWritable(queues)) {
                String group = queues.brokerName();
                long score = score(group, key);
                // Rank a broker group without a leader below all others.
                score -= isPassedOver(group, route, mayDeduplicate) ? 1L << Integer.SIZE : 0;
                if (score > bestScore) {
                    best = group;
                    bestScore = score;
                }
            }
        }
        if (best == null) {
            throw noWritableQueue(topic);
        }
        return best;
    }

    private boolean isOwnWritable(List<QueueData> groups) {
        for (QueueData queues : groups) {
            if (queues.brokerName().equals(ownGroup)) {
                return isWritable(queues);
            }
        }
        return false;
    }

    private boolean isPassedOver(String group, TopicRouteData route, boolean mayDeduplicate) {
        for (BrokerData nodes : route.brokerDatas()) {
            if (nodes.brokerName().equals(group) && nodes.leaderAddress() != null) {
                leaderlessSince.remove(group);
                return false;
            }
        }
        long now = nanoClock.getAsLong();
        long since = leaderlessSince.computeIfAbsent(group, unused -> now);
        return !mayDeduplicate || now - since > RETRIES_END.toNanos();
    }

    /** From 0 to 2^32 - 1. All nodes must compute the same number, also during an upgrade. The mix is SplitMix64's. */
    private static long score(String group, int key) {
        long bits = ((long) group.hashCode() << Integer.SIZE) ^ Integer.toUnsignedLong(key);
        bits = (bits ^ (bits >>> 30)) * 0xbf58476d1ce4e5b9L;
        bits = (bits ^ (bits >>> 27)) * 0x94d049bb133111ebL;
        return (bits ^ (bits >>> 31)) >>> Integer.SIZE;
    }

    static boolean isWritable(QueueData queues) {
        return (queues.perm() & TopicSettings.PERM_WRITE) != 0 && queues.writeQueueNums() > 0;
    }

    static CallRefusal noWritableQueue(String topic) {
        return new CallRefusal(
                Code.FORBIDDEN,
                "no broker group takes messages for topic " + topic
                        + ": it is read-only, or its broker groups are drained or closed for writes");
    }
}
