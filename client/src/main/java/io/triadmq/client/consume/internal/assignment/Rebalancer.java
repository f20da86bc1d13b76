package io.triadmq.client.consume.internal.assignment;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.consume.internal.fetch.Outage;
import io.triadmq.client.consume.internal.offset.GroupStart;
import io.triadmq.client.route.BrokerGroup;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.Heartbeats;
import io.triadmq.client.route.RetryingCalls;
import io.triadmq.client.route.RouteListener;
import io.triadmq.client.route.TopicRoute;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.ConsumerList;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.transport.Responder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Computes this member's share of the queues, and applies it to {@link AssignedQueues}. A rebalance runs when the
 * members or queues change, and every 20 s. A missing topic or a failed request causes a retry with backoff, and the
 * member keeps its queues meanwhile.
 *
 * <p>Thread-safe; works on its own thread, which may block.
 */
public final class Rebalancer implements RouteListener, AutoCloseable {
    /** Calls the application's {@code AllocationStrategy}, which this package cannot import without a cycle. */
    public interface Allocator {
        List<MessageQueue> allocate(String self, List<MessageQueue> queues, List<String> members);
    }

    private static final Logger LOG = LoggerFactory.getLogger(Rebalancer.class);

    /** The periodic rebalance covers a lost notification from the brokers. */
    private static final long PERIOD_MILLIS = 20_000;

    /** Every node reports the same change. This delay merges their notifications into one rebalance. */
    private static final long GATHER_MILLIS = 50;

    /** The first retry delay. It doubles with each retry, because there may be thousands of members. */
    private static final long RETRY_MILLIS = 500;

    /** Bounds the time until a waiting consumer finds a new topic. */
    private static final long LONGEST_RETRY_MILLIS = 2_000;

    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(3);

    /** Longer than a heartbeat waits for its answer. */
    private static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(4);

    private final ClientRuntime runtime;
    private final String consumerGroup;
    private final Supplier<Set<String>> topics;
    private final @Nullable Allocator strategy;
    private final AssignedQueues assigned;
    private final Heartbeats heartbeats;
    private final GroupStart groupStart;
    private final ScheduledExecutorService thread = Environment.current().newScheduler("triad-rebalance-1");
    private final AtomicBoolean woken = new AtomicBoolean();

    /** Owned by the rebalance thread. */
    private final Outage outage = new Outage(ClientRuntime::monotonicMillis);

    /** The scheduled retry. Owned by the rebalance thread. */
    private @Nullable Future<?> retry;

    private volatile boolean closed;

    /**
     * @param topics supplies the subscribed topics
     * @param strategy null for broadcasting, where every member gets all queues
     */
    public Rebalancer(
            ClientRuntime runtime,
            String consumerGroup,
            Supplier<Set<String>> topics,
            @Nullable Allocator strategy,
            AssignedQueues assigned,
            Heartbeats heartbeats,
            GroupStart groupStart) {
        this.runtime = runtime;
        this.consumerGroup = consumerGroup;
        this.topics = topics;
        this.strategy = strategy;
        this.assigned = assigned;
        this.heartbeats = heartbeats;
        this.groupStart = groupStart;
    }

    public void start() {
        runtime.onServerRequest(RequestCode.NOTIFY_CONSUMER_IDS_CHANGED, this::membersChanged);
        runtime.routes().addListener(this);
        thread.scheduleWithFixedDelay(this::wake, PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
        wake(0);
    }

    private void membersChanged(Command request, Responder responder) {
        if (runtime.namespace().onWire(consumerGroup).equals(request.fields().get("consumerGroup"))) {
            wake();
        }
    }

    @Override
    public void queuesChanged(TopicRoute route) {
        if (topics.get().contains(route.topic())) {
            wake();
        }
    }

    /** Revokes the queues of unsubscribed topics, and starts a rebalance. */
    public void topicsChanged() {
        revokeUnsubscribed();
        wake(0);
    }

    private void revokeUnsubscribed() {
        Set<String> wanted = topics.get();
        assigned.queues().stream()
                .filter(queue -> !wanted.contains(queue.topic()))
                .forEach(queue -> {
                    var unused = assigned.revoke(queue);
                });
    }

    /** Schedules a rebalance after a short delay, unless one is already scheduled. */
    private void wake() {
        wake(GATHER_MILLIS);
    }

    private void wake(long millis) {
        if (!closed && woken.compareAndSet(false, true)) {
            try {
                var unused = later(millis, () -> {
                    woken.set(false);
                    revokeUnsubscribed(); // an assignment may have raced with an unsubscribe
                    look(topics.get(), RETRY_MILLIS);
                });
            } catch (Error e) {
                woken.set(false);
                throw e;
            }
        }
    }

    private @Nullable Future<?> later(long millis, Runnable look) {
        try {
            return thread.schedule(look, millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.trace("closed", e);
            return null;
        }
    }

    /** @param pause the milliseconds until the retry of the topics that remain incomplete */
    private void look(Collection<String> wanted, long pause) {
        if (retry != null) {
            retry.cancel(false); // this run covers the retry's topics
        }
        List<String> incomplete = new ArrayList<>();
        Map<Set<String>, Members> memberLists = new HashMap<>();
        RuntimeException failure = null;
        for (String topic : wanted) {
            try {
                if (closed || !rebalance(topic, memberLists)) {
                    incomplete.add(topic);
                }
            } catch (RuntimeException e) {
                incomplete.add(topic);
                failure = e;
            } catch (Error e) { // for example from the application's strategy; continue with the other topics
                incomplete.add(topic);
                failure = new IllegalStateException("the queues of " + topic + " cannot be rebalanced", e);
            }
        }
        if (!closed) {
            logOutcome(failure);
        }
        if (!incomplete.isEmpty()) {
            retry = later(pause, () -> look(incomplete, Math.min(2 * pause, LONGEST_RETRY_MILLIS)));
        }
    }

    private void logOutcome(@Nullable RuntimeException failure) {
        if (failure == null) {
            if (outage.over()) {
                LOG.info("consumer group {} can rebalance again, after {} s", consumerGroup, outage.seconds());
            }
        } else if (outage.failed()) {
            LOG.warn(
                    "consumer group {} cannot rebalance; it keeps its queues and retries: {}",
                    consumerGroup,
                    failure instanceof RequestFailedException known ? known.getMessage() : failure.toString());
        }
    }

    /**
     * Rebalances one topic. Returns false if a retry is needed.
     *
     * @param memberLists what this rebalance has fetched so far; topics in the same broker groups share a list
     */
    private boolean rebalance(String topic, Map<Set<String>, Members> memberLists) {
        TopicRoute route = runtime.routes().find(topic, ASK_TIMEOUT.toMillis());
        List<MessageQueue> queues = route == null ? List.of() : route.readQueues();
        groupStart.seen(topic, queues);
        if (route == null) {
            groupStart.isMissing(topic);
        }
        if (queues.isEmpty()) {
            var unused = groupStart.awaits(topic); // new broker groups may have started
            return false;
        }
        List<MessageQueue> mine = queues;
        boolean alone = true;
        if (strategy != null) {
            Set<String> brokerNames =
                    queues.stream().map(MessageQueue::brokerName).collect(Collectors.toSet());
            Members known = memberLists.computeIfAbsent(brokerNames, unused -> members(queues));
            List<String> members = known.ids();
            if (!members.contains(runtime.clientId())) {
                if (known.excludesThisMember()) {
                    change(topic, Set.of(), /* alone= */ false);
                }
                memberLists.remove(brokerNames);
                heartbeats.tellAll();
                return false;
            }
            alone = members.size() == 1;
            mine = divide(topic, queues, members, strategy);
        }
        change(topic, new HashSet<>(mine), alone);
        return true;
    }

    /**
     * Allocates the queues, except those of broker groups that are down. Members that started during the outage do not
     * know those queues, so including them would give some queues two owners and others none. Each member keeps the
     * queues that it already has in such a broker group.
     */
    private List<MessageQueue> divide(String topic, List<MessageQueue> queues, List<String> members, Allocator by) {
        Set<String> silent = runtime.routes().silentGroups(topic);
        List<MessageQueue> known = queues.stream()
                .filter(queue -> !silent.contains(queue.brokerName()))
                .toList();
        if (known.isEmpty() || known.size() == queues.size()) {
            return by.allocate(runtime.clientId(), queues, members);
        }
        List<MessageQueue> mine = new ArrayList<>(by.allocate(runtime.clientId(), known, members));
        assigned.queues().stream()
                .filter(queue -> queue.topic().equals(topic) && silent.contains(queue.brokerName()))
                .forEach(mine::add);
        return mine;
    }

    private void change(String topic, Set<MessageQueue> mine, boolean alone) {
        if (!topics.get().contains(topic)) {
            return; // unsubscribed meanwhile
        }
        for (MessageQueue queue : assigned.queues()) {
            if (queue.topic().equals(topic) && !mine.contains(queue)) {
                var unused = assigned.revoke(queue);
            }
        }
        Set<MessageQueue> present = assigned.queues();
        for (MessageQueue queue : mine) {
            if (!present.contains(queue)) {
                assigned.take(queue, !alone);
            }
        }
    }

    /**
     * @param ids the sorted client ids
     * @param refused whether the node has just refused this client's heartbeat
     */
    private record Members(List<String> ids, boolean refused) {
        /**
         * Whether the other members share the queues without this one. Absence from the list is not enough, because a
         * new leader may not have had a heartbeat yet.
         */
        boolean excludesThisMember() {
            return refused && !ids.isEmpty();
        }
    }

    /**
     * Fetches the consumer group's members from the first of the topic's broker groups that answers. Broker groups with
     * recent failures are tried last.
     */
    private Members members(List<MessageQueue> queues) {
        RequestFailedException failure = null;
        List<BrokerGroup> groups = queues.stream()
                .map(MessageQueue::brokerName)
                .distinct()
                .map(runtime.routes()::group)
                .sorted(Comparator.comparing(BrokerGroup::isTroubled))
                .toList();
        for (BrokerGroup group : groups) {
            try {
                // Send a heartbeat first, or the list would lack this member until the next rebalance.
                boolean refused = RetryingCalls.await(heartbeats.whenTold(group.target()), HEARTBEAT_TIMEOUT)
                        .isPresent();
                Command answer = runtime.calls()
                        .callAndWait(
                                group,
                                () -> Command.request(RequestCode.GET_CONSUMER_LIST_BY_GROUP)
                                        .with("consumerGroup", consumerGroup),
                                ASK_TIMEOUT);
                if (answer.code() == ResponseCode.SUCCESS) {
                    return new Members(
                            BodyCodec.decode(answer.body(), ConsumerList.class).consumerIdList().stream()
                                    .sorted()
                                    .toList(),
                            refused);
                }
                return new Members(List.of(), refused); // the broker knows no member
            } catch (RequestFailedException e) {
                failure = e;
            }
        }
        throw failure == null ? new RequestFailedException(0, "no queues") : failure;
    }

    @Override
    public void close() {
        closed = true;
        thread.shutdownNow();
    }
}
