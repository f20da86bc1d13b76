package io.triadmq.client.consume;

import io.triadmq.client.BatchingListener;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.ConsumerRefusal;
import io.triadmq.client.Filter;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.OrderlyContext;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.StartPosition;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.consume.internal.assignment.Admission;
import io.triadmq.client.consume.internal.assignment.AssignedQueue;
import io.triadmq.client.consume.internal.assignment.AssignedQueues;
import io.triadmq.client.consume.internal.assignment.LaneCheck;
import io.triadmq.client.consume.internal.assignment.LockedQueue;
import io.triadmq.client.consume.internal.assignment.QueueLocks;
import io.triadmq.client.consume.internal.assignment.Rebalancer;
import io.triadmq.client.consume.internal.assignment.SkipOrders;
import io.triadmq.client.consume.internal.assignment.Subscriptions;
import io.triadmq.client.consume.internal.concurrent.ConcurrentAssignedQueue;
import io.triadmq.client.consume.internal.concurrent.ConcurrentConsumption;
import io.triadmq.client.consume.internal.concurrent.ConcurrentWatch;
import io.triadmq.client.consume.internal.concurrent.RetriesInPlace;
import io.triadmq.client.consume.internal.fetch.FetchSink;
import io.triadmq.client.consume.internal.fetch.FlowLimits;
import io.triadmq.client.consume.internal.fetch.PullPacer;
import io.triadmq.client.consume.internal.fetch.QueueFetcher;
import io.triadmq.client.consume.internal.listener.BatchWatch;
import io.triadmq.client.consume.internal.listener.DropReports;
import io.triadmq.client.consume.internal.listener.ExpiredMessages;
import io.triadmq.client.consume.internal.listener.ListenerErrors;
import io.triadmq.client.consume.internal.listener.SendBack;
import io.triadmq.client.consume.internal.listener.TracedListeners;
import io.triadmq.client.consume.internal.listener.WorkPool;
import io.triadmq.client.consume.internal.offset.GroupOffsets;
import io.triadmq.client.consume.internal.offset.GroupStart;
import io.triadmq.client.consume.internal.offset.LocalOffsets;
import io.triadmq.client.consume.internal.offset.OffsetCalls;
import io.triadmq.client.consume.internal.offset.OffsetStore;
import io.triadmq.client.consume.internal.orderly.KeyedAssignedQueue;
import io.triadmq.client.consume.internal.orderly.ListenerWatch;
import io.triadmq.client.consume.internal.orderly.OrderlyAssignedQueue;
import io.triadmq.client.consume.internal.orderly.OrderlyConsumption;
import io.triadmq.client.consume.internal.orderly.StallCauses;
import io.triadmq.client.consume.internal.report.ConsumerReport;
import io.triadmq.client.consume.internal.report.MessageInspection;
import io.triadmq.client.internal.batch.CallProgress;
import io.triadmq.client.internal.batch.ProgressListener;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.Closing;
import io.triadmq.client.route.DaemonThreads;
import io.triadmq.client.route.Heartbeats;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.ConsumerData;
import io.triadmq.protocol.body.HeartbeatData;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.env.Ordered;
import io.triadmq.protocol.message.SystemTopic;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member of a consumer group. It shares the queues of its topics with the other members, and calls the application's
 * listener at least once for every message.
 *
 * <p><b>Leader changes.</b> While a broker group changes its leader, the consumer reads from the other nodes, and skips and
 * duplicates nothing. Every node of every broker group knows this member, so no rebalance is needed.
 *
 * <p><b>Redelivery.</b> A message is delivered again if the listener did not consume it, if it was consumed in the last
 * {@code saveInterval} before a crash, or if it is in flight when its queue moves to another member. After
 * {@link #close()}, no consumed message is delivered again.
 *
 * <p><b>Rebalancing.</b> When a queue moves, a concurrent member commits which later messages it has finished, and the
 * next owner leaves them out. The next owner repeats the calls that still run, after a crash also those since the last
 * commit, and after an offset reset the finished messages too. RocketMQ's consumers always repeat all messages from the
 * oldest unfinished one.
 *
 * <p>Other members consume the queues of a frozen member about 2 s after its {@code memberTimeout}. No queue moves when
 * a broker pauses. If a member is cut off from one broker group while another still hears it, two concurrent members
 * may consume some of its queues until the network heals. That does not happen to orderly consumers. An orderly
 * consumer that cannot renew its locks for 2/3 of the timeout waits until it can. While a concurrent call hangs, later
 * messages go on, but the queue's offset waits until the call returns or {@code consumeTimeout} ends.
 *
 * <p><b>Refusals.</b> A broker refuses a consumer whose consumer group is missing there or paused, whose permission is
 * missing, or whose topic is deleted. The consumer keeps running and retries every second. It logs the broker's reason
 * at WARN, at once and then at intervals that grow from 10 s to 10 minutes. Other failures, such as a failover, become
 * warnings after 30 s. A member without the right to one of its topics goes on with the others, and adds that topic
 * within seconds of the grant.
 *
 * <p><b>Subscriptions</b> can change while the consumer runs. After {@code unsubscribe}, the consumer group keeps its
 * offsets in the topic, and a later {@code subscribe} continues there. With {@code retention.protectUnread}, its unread
 * messages hold back the deletion of the log until you drop the topic from the consumer group.
 *
 * <p>No broker can order a concurrent listener, so {@code triad status} names one that reads a FIFO topic.
 *
 * <p>The consumer runs from its construction. Thread-safe.
 */
public final class PushConsumer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PushConsumer.class);

    private static final long LOOK_FOR_HUNG_MILLIS = 500;
    private static final long LOOK_FOR_RESETS_MILLIS = 5_000;
    private static final Duration OFFSET_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration LAST_SAVE = Duration.ofSeconds(2);

    private final PushConsumerBuilder config;
    private final boolean orderly;
    private final boolean broadcasting;
    private final int batchMessages;

    /** The filter of each topic, including the retry topic. Replaced as a whole, by one thread at a time. */
    private volatile Map<String, Filter> topics;

    private volatile long subscribedAt = Environment.current().currentTimeMillis();
    private final ClientRuntime runtime;
    private final OffsetCalls offsetCalls;
    private final PullPacer pacer;
    private final OffsetStore offsets;
    private final GroupStart groupStart;
    private final Heartbeats heartbeats;
    private final Admission admission;
    private final WorkPool pool;
    /** Null for an orderly listener. */
    private final @Nullable ConcurrentConsumption parallel;

    private final SkipOrders skips;
    private final StallCauses causes;
    private final ListenerErrors errors;
    private final AssignedQueues assigned;
    private final Rebalancer rebalancer;
    private final Closing closing = new Closing("triad-consumer-close");

    /** The consumer is no member any more, but may still hold messages for its listener. */
    private volatile boolean left;

    PushConsumer(
            PushConsumerBuilder config, @Nullable ConcurrentListener concurrent, @Nullable OrderlyListener inOrder) {
        this.config = config;
        this.orderly = inOrder != null;
        this.broadcasting = config.broadcastOffsets != null;
        this.batchMessages = messagesPerCall(config, inOrder != null ? inOrder : concurrent);
        Map<String, Filter> wanted = new HashMap<>(config.subscriptions);
        if (!broadcasting) {
            wanted.put(SystemTopic.retryTopic(config.group), Filter.all());
        }
        this.topics = Ordered.copyOf(wanted);
        this.runtime = new ClientRuntime(config.nameServers, config.credentials, config.namespace, config.tls);
        LaneCheck.require(runtime, config.group, config.lane);
        this.pacer = new PullPacer(
                runtime.timer(), runtime.rpc()::coalesce, Environment.current()::nanoTime, config.maxPullPause);
        this.offsetCalls = new OffsetCalls(runtime, config.group, OFFSET_TIMEOUT, !orderly);
        this.heartbeats = new Heartbeats(
                runtime,
                () -> left ? new HeartbeatData(runtime.clientId(), List.of(), List.of()) : heartbeat(),
                config.memberTimeout.value());
        this.admission = new Admission(runtime, config.group, heartbeats, () -> topics, this::permittedChanged);
        this.groupStart = new GroupStart(
                config.startPosition,
                config.startRequested || config.broadcastOffsets != null,
                Instant.ofEpochMilli(subscribedAt),
                heartbeats);
        try {
            Subscriptions.check(runtime, config.group, topics);
            this.offsets = offsetStore();
        } catch (RuntimeException e) {
            runtime.close();
            throw e;
        }
        this.pool = new WorkPool(
                config.threads, DaemonThreads.named("triad-consume"), runtime.rpc()::afterResponses, runtime.timer());
        boolean skipsFinished = config.keysInParallel || inOrder instanceof ProgressListener;
        QueueLocks locks = orderly && !broadcasting
                ? new QueueLocks(runtime, heartbeats, config.group, config.memberTimeout, skipsFinished)
                : null;
        this.skips = new SkipOrders(runtime);
        this.errors =
                new ListenerErrors(config.reportErrors, broadcasting ? null : new DropReports(runtime, config.group));
        this.causes = new StallCauses(config.memberTimeout.value(), config.suspendTime, errors);
        this.parallel = concurrent == null ? null : consumption(concurrent);
        this.assigned =
                new AssignedQueues(runtime, parallel != null ? parallel(parallel) : serial(inOrder), offsets, locks);
        this.rebalancer = new Rebalancer(
                runtime,
                config.group,
                () -> admission.permitted().keySet(),
                broadcasting ? null : config.strategy::allocate,
                assigned,
                heartbeats,
                groupStart);
        new ConsumerReport(runtime, pool, this::heartbeat, () -> ConsumerReport.states(assigned), orderly)
                .start(
                        concurrent != null
                                ? message -> concurrent
                                        .consume(List.of(message))
                                        .of(message)
                                        .isConsumed()
                                : message -> inOrder != null
                                        && inOrder.consume(List.of(message), new OrderlyContext(message.queue(), 0))
                                                .of(message)
                                                .isConsumed());
        begin(locks);
    }

    /**
     * Returns a builder for a consumer.
     *
     * @param group the consumer group to join
     * @throws IllegalArgumentException if the group's name is invalid
     */
    public static PushConsumerBuilder builder(String group) {
        return new PushConsumerBuilder(group);
    }

    private void begin(@Nullable QueueLocks locks) {
        runtime.routes().addListener(assigned);
        heartbeats.onCutOff(assigned::cutOff);
        if (locks != null) {
            skips.serve(assigned);
        }
        new MessageInspection(runtime, assigned, errors).start();
        heartbeats.start();
        groupStart.settle(runtime.routes(), config.subscriptions.keySet(), offsets);
        admission.start();
        rebalancer.start();
        long save = config.saveInterval.toMillis();
        runtime.every(save, assigned::saveAll);
        runtime.every(LOOK_FOR_RESETS_MILLIS, assigned::lookForResets);
        if (parallel != null && !broadcasting) {
            runtime.every(LOOK_FOR_HUNG_MILLIS, () -> timeOutCalls(parallel));
            QueueLocks reports =
                    new QueueLocks(runtime, heartbeats, config.group, config.memberTimeout, /* skipsFinished= */ false);
            runtime.every(
                    config.memberTimeout.renewMillis(),
                    new ConcurrentWatch(config.namespace, config.memberTimeout, assigned, reports)::check);
        }
        if (orderly) {
            runtime.every(config.memberTimeout.renewMillis(), assigned::renewLocks);
            runtime.every(
                    LOOK_FOR_HUNG_MILLIS,
                    new ListenerWatch(
                                    config.namespace,
                                    config.memberTimeout,
                                    config.abandonAfter,
                                    assigned,
                                    locks,
                                    causes)::check);
        }
    }

    private void permittedChanged() {
        rebalancer.topicsChanged();
    }

    private boolean isActive(MessageQueue queue) {
        return assigned.isActive(queue);
    }

    private void timeOutCalls(ConcurrentConsumption consumption) {
        consumption.timeOutCalls(
                assigned.assignedOrRevoking(), ClientRuntime.monotonicMillis() - config.consumeTimeout.toMillis());
    }

    private ConcurrentConsumption consumption(ConcurrentListener listener) {
        ConcurrentListener traced = new TracedListeners(config.tracing, config.group, runtime.clientId()).of(listener);
        return new ConcurrentConsumption(
                messages -> errors.observe(messages, () -> traced.consume(messages)),
                watchOf(listener, CallProgress.Order.NONE),
                pool,
                runtime,
                new SendBack(runtime, config.group, config.maxReconsumeTimes, errors),
                new ExpiredMessages(runtime, config.tracing, config.group),
                broadcasting ? new RetriesInPlace(config.maxReconsumeTimes, config.suspendTime) : null);
    }

    /** Starts to watch the calls of a batched {@code once} listener. Returns null for any other listener. */
    private @Nullable BatchWatch watchOf(Object listener, CallProgress.Order order) {
        if (!(listener instanceof ProgressListener batched)) {
            return null;
        }
        BatchWatch watch =
                new BatchWatch(batched, order, new TracedListeners(config.tracing, config.group, runtime.clientId()));
        runtime.every(LOOK_FOR_HUNG_MILLIS, watch::check);
        return watch;
    }

    private Function<MessageQueue, AssignedQueue> parallel(ConcurrentConsumption consumption) {
        return queue -> {
            FlowLimits limits = newLimits();
            return new ConcurrentAssignedQueue(
                    queue, batchMessages, limits, consumption, assigned -> fetcher(queue, limits, assigned));
        };
    }

    private Function<MessageQueue, AssignedQueue> serial(@Nullable OrderlyListener listener) {
        if (listener == null) {
            throw new IllegalArgumentException("a listener is needed");
        }
        ExpiredMessages expired = new ExpiredMessages(runtime, config.tracing, config.group);
        OrderlyConsumption consumption = new OrderlyConsumption(
                causes.observe(
                        new TracedListeners(config.tracing, config.group, runtime.clientId()).of(listener),
                        this::isActive,
                        expired),
                watchOf(listener, config.keysInParallel ? CallProgress.Order.KEY : CallProgress.Order.QUEUE),
                listener instanceof BatchingListener batching
                        ? () -> Math.max(1, Math.min(batchMessages, batching.messagesPerCall()))
                        : () -> batchMessages,
                pool,
                runtime,
                new SendBack(runtime, config.group, config.maxReconsumeTimes, errors),
                expired,
                skips,
                config.maxReconsumeTimes,
                config.suspendTime.toMillis());
        return queue -> {
            LockedQueue fresh = config.keysInParallel
                    ? byKey(queue, consumption, listener instanceof BatchingListener)
                    : asWhole(queue, consumption);
            if (broadcasting) {
                fresh.needsNoLock();
            }
            return fresh;
        };
    }

    private LockedQueue asWhole(MessageQueue queue, OrderlyConsumption consumption) {
        FlowLimits limits = newLimits();
        return new OrderlyAssignedQueue(
                queue,
                batchMessages,
                limits,
                assigned -> fetcher(queue, limits, assigned),
                consumption::schedule,
                ClientRuntime::monotonicMillis);
    }

    private LockedQueue byKey(MessageQueue queue, OrderlyConsumption consumption, boolean keysShareCalls) {
        FlowLimits limits = newLimits();
        return new KeyedAssignedQueue(
                queue,
                batchMessages,
                limits,
                assigned -> fetcher(queue, limits, assigned),
                keysShareCalls ? consumption.newSharingScheduler() : consumption::schedule,
                () -> offsetCalls.storesFinished(queue),
                ClientRuntime::monotonicMillis);
    }

    private static int messagesPerCall(PushConsumerBuilder config, @Nullable Object listener) {
        if (listener instanceof ProgressListener && config.tracing != null && !config.tracing.supportsBatches()) {
            LOG.warn(
                    "consumer group {} commits each message alone despite batching, because its Tracing may mix up the calls"
                            + " of a batch. See Tracing.supportsBatches",
                    config.group);
            return 1;
        }
        return config.batchMessagesFor(listener);
    }

    private FlowLimits newLimits() {
        return config.newFlowLimits(
                config.maxBufferedMessages,
                config.maxBufferedBytes,
                /* batchListener= */ batchMessages > 1,
                pool::hasFreeThread);
    }

    private QueueFetcher fetcher(MessageQueue queue, FlowLimits limits, FetchSink sink) {
        Filter filter = topics.getOrDefault(queue.topic(), Filter.all());
        return new QueueFetcher(runtime, config.group, queue, filter, config.pull, limits, pacer, offsetCalls, sink);
    }

    private OffsetStore offsetStore() {
        if (config.broadcastOffsets != null) {
            LocalOffsets file = new LocalOffsets(
                    config.broadcastOffsets,
                    offsetCalls,
                    config.startPosition.kind() == StartPosition.Kind.LAST,
                    queue -> groupStart.lookUp(queue, offsetCalls));
            offsetCalls.keepIn(file);
            return file;
        }
        return new GroupOffsets(runtime, heartbeats, groupStart, offsetCalls);
    }

    private HeartbeatData heartbeat() {
        ConsumerData member = Subscriptions.member(
                config.namespace,
                config.group,
                ConsumeType.CONSUME_PASSIVELY,
                broadcasting ? MessageModel.BROADCASTING : MessageModel.CLUSTERING,
                config.startPosition,
                admission.permitted(),
                subscribedAt);
        return new HeartbeatData(runtime.clientId(), List.of(), List.of(member));
    }

    /**
     * Asks the brokers whether they refuse this consumer, for example in a health check. If no broker answers within a few seconds,
     * the result has the last known refusals. The future completes on an I/O thread.
     */
    public CompletableFuture<List<ConsumerRefusal>> refusals() {
        return admission.refusals();
    }

    /** This member's id, unique among all clients. */
    public String clientId() {
        return runtime.clientId();
    }

    /** The queues that this member has at the moment, those of the retry topic too; none while it is suspended. */
    public Set<MessageQueue> assignment() {
        return new TreeSet<>(assigned.queues());
    }

    /**
     * Whether this member has the queue, and has no message left to consume before the offset. A message that went to the retry or
     * dead-letter topic counts as consumed. A test can wait for this instead of the committed offset, which follows seconds later.
     *
     * @throws RequestFailedException if this method must ask the brokers about the filter, and they do not answer
     */
    public boolean hasConsumed(MessageQueue queue, long endOffset) {
        return assigned.all().stream().anyMatch(each -> each.queue().equals(queue) && each.hasConsumed(endOffset));
    }

    /**
     * Starts no more listener calls until {@link #resume}. Returns at once, and running calls finish. The member stays in
     * its consumer group, so its queues wait for it. Use {@link #close} to release them to the other members.
     */
    public void suspend() {
        assigned.suspend();
    }

    /** Continues after {@link #suspend}, with the first message that is not consumed. */
    public void resume() {
        assigned.resume();
        rebalancer.topicsChanged();
    }

    /** As {@link #subscribe(String, Filter)}, by tags: {@code TagA || TagB}, or {@code *} for all messages. */
    public void subscribe(String topic, String tags) {
        subscribe(topic, Filter.tags(tags));
    }

    /**
     * Adds a topic, or changes the filter of a subscribed one. The consumer group continues at its committed offsets.
     * Without any, it starts at the configured start position, or with the first message that is sent after this method
     * returns. Waits for brokers as the start of a consumer does.
     *
     * <p>While this member's subscriptions cover those of the other members, it gets their queues. If no member covers
     * the others, the consumer group can miss messages.
     *
     * @throws IllegalArgumentException when a broker cannot use the filter
     * @throws RequestFailedException when this client has no right to the topic; the other topics are not affected
     * @throws TriadClientException if the consumer is closed
     */
    public synchronized void subscribe(String topic, Filter filter) {
        requireOpen();
        Subscriptions.requireName(topic);
        Subscriptions.check(runtime, config.group, Map.of(topic, filter));
        Map<String, Filter> wanted = new HashMap<>(topics);
        Filter before = wanted.put(topic, filter);
        if (before == null) {
            groupStart.subscribed(topic);
            publishOrRestore(wanted);
            groupStart.settle(runtime.routes(), Set.of(topic), offsets);
            rebalancer.topicsChanged();
        } else if (!before.equals(filter)) {
            publishOrRestore(wanted);
            assigned.queues().stream()
                    .filter(queue -> queue.topic().equals(topic))
                    .forEach(queue -> {
                        var unused = assigned.revoke(queue);
                    });
            rebalancer.topicsChanged(); // reacquires the queues after their running calls end
        }
    }

    /**
     * Ends a subscription: starts no more listener calls for the topic, commits its offsets, and releases its queues.
     * Returns at once. Pending retries of its messages are still delivered.
     *
     * @throws TriadClientException if the consumer is closed
     */
    public synchronized void unsubscribe(String topic) {
        requireOpen();
        Map<String, Filter> wanted = new HashMap<>(topics);
        if (wanted.remove(topic) != null) {
            publishSubscriptions(wanted);
            rebalancer.topicsChanged();
        }
    }

    /**
     * Sends the new subscriptions to the brokers, and restores the old ones if permission is denied. Brokers refuse a
     * whole heartbeat for one forbidden topic, so this member would otherwise lose all its queues.
     */
    private void publishOrRestore(Map<String, Filter> wanted) {
        Map<String, Filter> before = topics;
        publishSubscriptions(wanted);
        List<CompletableFuture<Optional<Heartbeats.Refusal>>> answers = runtime.routes().groups().stream()
                .map(group -> heartbeats.whenTold(group.target()))
                .toList();
        for (CompletableFuture<Optional<Heartbeats.Refusal>> answer : answers) {
            Heartbeats.Refusal refusal = Environment.current().join(answer).orElse(null);
            if (refusal != null && refusal.code() == ResponseCode.NO_PERMISSION) {
                publishSubscriptions(before);
                rebalancer.topicsChanged();
                throw new RequestFailedException(refusal.code(), refusal.remark());
            }
        }
    }

    private void publishSubscriptions(Map<String, Filter> wanted) {
        topics = Ordered.copyOf(wanted);
        subscribedAt = Environment.current().currentTimeMillis();
        heartbeats.subscriptionsChanged();
    }

    private void requireOpen() {
        if (closing.hasBegun()) {
            throw new TriadClientException("the consumer is closed");
        }
    }

    /**
     * Leaves the consumer group. It starts no more listener calls, waits up to {@code closeTimeout} for the running ones,
     * commits the offsets, and releases the queues. If a close is already running, this waits for it.
     *
     * <p>An orderly call that runs for longer keeps its queue until it returns or the process ends, so that no other member
     * overtakes it.
     *
     * <p>Called from the listener, this returns at once and closes on another thread. Otherwise the listener would wait for
     * itself, and its message would be delivered again.
     */
    @Override
    public void close() {
        closing.run(this::finish, pool.isCurrentThread());
    }

    private void finish() {
        rebalancer.close();
        CompletableFuture<Void> revoked = assigned.close();
        try {
            Environment.current().get(revoked, config.closeTimeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            LOG.warn(
                    "consumer group {}: closed while the listener was processing messages; {}",
                    config.group,
                    orderly && !broadcasting
                            ? "their queues stay locked until it returns"
                            : "they will be redelivered");
            commitProgress();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        left = true;
        heartbeats.unregister("consumerGroup", config.group);
        if (orderly && !broadcasting && stopCalls()) {
            var unused = revoked.thenRunAsync(this::shutDown, pool::submit);
        } else {
            shutDown();
        }
    }

    /** Returns whether a call of the orderly listener still runs. */
    private boolean stopCalls() {
        assigned.assignedOrRevoking().forEach(queue -> ((LockedQueue) queue).stopCalls());
        return !assigned.assignedOrRevoking().stream().allMatch(AssignedQueue::isQuiet);
    }

    private void shutDown() {
        pool.shutdown();
        runtime.close();
    }

    /** Commits the progress in queues whose listener calls outlast the close timeout, to limit redelivery. */
    private void commitProgress() {
        try {
            Environment.current().get(assigned.saveLeaving(), LAST_SAVE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            LOG.warn("consumer group {}: the last offsets are not saved", config.group);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
