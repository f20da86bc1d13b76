package io.triadmq.client.consume;

import io.triadmq.client.Filter;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.QueuePosition;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.StartPosition;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.consume.internal.assignment.Admission;
import io.triadmq.client.consume.internal.assignment.LaneCheck;
import io.triadmq.client.consume.internal.assignment.QueueLocks;
import io.triadmq.client.consume.internal.assignment.Rebalancer;
import io.triadmq.client.consume.internal.assignment.Subscriptions;
import io.triadmq.client.consume.internal.fetch.PullPacer;
import io.triadmq.client.consume.internal.fetch.QueueFetcher;
import io.triadmq.client.consume.internal.listener.ExpiredMessages;
import io.triadmq.client.consume.internal.listener.TracedListeners;
import io.triadmq.client.consume.internal.offset.GroupOffsets;
import io.triadmq.client.consume.internal.offset.GroupStart;
import io.triadmq.client.consume.internal.offset.OffsetCalls;
import io.triadmq.client.consume.internal.offset.OffsetStore;
import io.triadmq.client.consume.internal.polled.PolledQueue;
import io.triadmq.client.consume.internal.polled.PolledQueues;
import io.triadmq.client.consume.internal.report.ConsumerReport;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.Closing;
import io.triadmq.client.route.Heartbeats;
import io.triadmq.client.route.RetryingCalls;
import io.triadmq.client.route.Settings;
import io.triadmq.client.route.TopicRoute;
import io.triadmq.client.route.TopicSearch;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.HeartbeatData;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.env.Ordered;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns messages when the application polls, in the order of each queue, and commits offsets on request.
 *
 * <p><b>Queues.</b> The application either assigns them ({@link #assign}), or subscribes to topics
 * ({@link PullConsumerBuilder#subscribe}). A subscribing consumer shares the queues with the other members of its consumer
 * group, and a queue has one owner at a time. A queue moves to another member when its owner polls, because the owner has
 * then processed its earlier messages. The new owner continues at the committed offset: nothing is lost, and only
 * uncommitted messages are delivered again. To get no duplicate, commit before each poll, or when a
 * {@link PullConsumerBuilder#onRebalance listener} reports that queues are revoked. All members must poll, and must have
 * the same subscriptions.
 *
 * <p>The consumer prefetches a bounded number of messages in the background. A leader change skips and duplicates nothing.
 * Only {@link #commit()} commits offsets, apart from the start offsets of a subscribing consumer group.
 *
 * <p>Thread-safe. Threads that poll share the messages, and the application must then make sure that {@link #commit()}
 * covers only processed ones.
 *
 * <p>Among threads that wait in {@code poll}, the one that has waited longest wakes first.
 *
 * <p>While members run without {@code readRetries()}, {@code triad dlq resend} refuses to resend the consumer group's
 * dead letters.
 */
public final class PullConsumer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PullConsumer.class);

    private static final Duration LAST_UNLOCK = Duration.ofSeconds(1);

    private final PullConsumerBuilder config;
    private final ClientRuntime runtime;
    private final OffsetCalls offsets;
    private final Heartbeats heartbeats;
    private final Admission admission;
    private final TracedListeners traced;
    private final ExpiredMessages expired;
    private final PolledQueues queues;
    private final Closing closing = new Closing("triad-consumer-close");

    /** Null: the application assigns queues. */
    private final @Nullable Rebalancer rebalancer;

    /** The filter of each topic. */
    private volatile Map<String, Filter> topics;

    /**
     * Whether heartbeats register this consumer as a member. False until it reads or commits, so that the other members
     * leave no queues to a consumer that only queries offsets.
     */
    private volatile boolean member;

    private final long subscribedAt = Environment.current().currentTimeMillis();

    PullConsumer(PullConsumerBuilder config) {
        this.config = config;
        this.topics = Ordered.copyOf(config.subscriptions);
        this.runtime = new ClientRuntime(config.nameServers, config.credentials, config.namespace, config.tls);
        LaneCheck.require(runtime, config.group, config.lane);
        this.offsets = new OffsetCalls(runtime, config.group, config.requestTimeout, topics.isEmpty());
        this.member = !topics.isEmpty();
        this.heartbeats = new Heartbeats(
                runtime,
                () -> member ? heartbeat() : new HeartbeatData(runtime.clientId(), List.of(), List.of()),
                config.memberTimeout.value());
        this.admission = new Admission(runtime, config.group, heartbeats, () -> topics, this::permittedChanged);
        this.traced = new TracedListeners(config.tracing, config.group, runtime.clientId());
        this.expired = new ExpiredMessages(runtime, config.tracing, config.group);
        if (topics.isEmpty()) {
            this.queues = queues(assignedStarts(), null);
            this.rebalancer = null;
            begin();
            return;
        }
        try {
            Subscriptions.check(runtime, config.group, topics);
        } catch (RuntimeException e) {
            runtime.close();
            throw e;
        }
        GroupStart groupStart = new GroupStart(
                config.startPosition, config.startRequested, Instant.ofEpochMilli(subscribedAt), heartbeats);
        OffsetStore starts = new GroupOffsets(runtime, heartbeats, groupStart, offsets);
        this.queues = queues(
                starts,
                new QueueLocks(runtime, heartbeats, config.group, config.memberTimeout, /* skipsFinished= */ false));
        // queues.taken() holds the queues that are assigned to this member. The rebalancer changes that assignment.
        this.rebalancer = new Rebalancer(
                runtime,
                config.group,
                () -> admission.permitted().keySet(),
                config.strategy::allocate,
                queues.taken(),
                heartbeats,
                groupStart);
        begin();
        heartbeats.onCutOff(queues.taken()::cutOff);
        groupStart.settle(runtime.routes(), topics.keySet(), starts);
        admission.start();
        rebalancer.start();
        runtime.every(config.memberTimeout.renewMillis(), queues.taken()::renewLocks);
    }

    private void permittedChanged() {
        Objects.requireNonNull(rebalancer).topicsChanged();
    }

    private PolledQueues queues(OffsetStore starts, @Nullable QueueLocks locks) {
        PullPacer pacer = new PullPacer(
                runtime.timer(), runtime.rpc()::coalesce, Environment.current()::nanoTime, config.maxPullPause);
        return new PolledQueues(
                runtime,
                () -> config.newFlowLimits(
                        config.maxBufferedMessages, config.maxBufferedBytes, /* batchListener= */ false, () -> false),
                (queue, limits, sink) -> new QueueFetcher(
                        runtime,
                        config.group,
                        queue,
                        topics.getOrDefault(queue.topic(), Filter.all()),
                        config.pull,
                        limits,
                        pacer,
                        offsets,
                        sink),
                starts,
                locks,
                config.rebalanceListener);
    }

    /** Returns the offset store for manually assigned queues, which commits nothing automatically. */
    private OffsetStore assignedStarts() {
        return new OffsetStore() {
            @Override
            public CompletableFuture<Long> start(MessageQueue queue) {
                return offsets.start(queue, config.startPosition);
            }

            @Override
            public CompletableFuture<Void> save(MessageQueue queue, long offset, long lockEpoch, long lastReset) {
                return CompletableFuture.completedFuture(null);
            }
        };
    }

    private void begin() {
        new ConsumerReport(
                        runtime,
                        /* listenerPool= */ null,
                        this::heartbeat,
                        () -> ConsumerReport.states(queues.taken()),
                        /* orderly= */ false)
                .start();
        runtime.routes().addListener(queues.taken());
        heartbeats.start();
    }

    /**
     * Returns a builder for a consumer.
     *
     * @param group the consumer group that owns the committed offsets
     * @throws IllegalArgumentException if the group's name is invalid
     */
    public static PullConsumerBuilder builder(String group) {
        return new PullConsumerBuilder(group);
    }

    /**
     * The queues of a topic that can be read, sorted; empty when there is no such topic. Blocks until that is certain:
     * while NameServers or brokers are just starting, up to the request timeout.
     *
     * @throws RequestFailedException when it is not known by then
     * @throws TriadClientException if the consumer is closed
     */
    public List<MessageQueue> queues(String topic) {
        queues.requireOpen();
        long timeout = config.requestTimeout.toMillis();
        return new TopicSearch(runtime.routes(), ClientRuntime::monotonicMillis)
                .run(
                        () -> {
                            TopicRoute route = runtime.routes().find(topic, timeout);
                            return route == null ? List.of() : route.readQueues();
                        },
                        ClientRuntime.monotonicMillis() + timeout);
    }

    /** {@link #assign(Collection, Filter)} of all messages. */
    public void assign(Collection<MessageQueue> queues) {
        assign(queues, Filter.all());
    }

    /**
     * {@link #assign(Collection, Filter)} by tags.
     *
     * @param tags {@code TagA || TagB}, or {@code *}
     */
    public void assign(Collection<MessageQueue> queues, String tags) {
        assign(queues, Filter.tags(tags));
    }

    /**
     * Reads only these queues from now on. A queue that was already assigned with the same filter keeps its position.
     * The others start at the committed offset, or at the start position if there is none. Returns at once, and looks
     * up the start in the background.
     *
     * @throws IllegalArgumentException when a broker cannot use the filter
     * @throws IllegalStateException when the consumer subscribes to topics, because its consumer group then assigns the
     *     queues
     * @throws RequestFailedException if a topic's route is not cached, and no NameServer answers
     * @throws TriadClientException if the consumer is closed
     */
    public void assign(Collection<MessageQueue> queues, Filter filter) {
        this.queues.requireOpen();
        if (rebalancer != null) {
            throw new IllegalStateException(
                    "consumer group " + config.group + " shares the queues of " + topics.keySet());
        }
        Map<String, Filter> wanted = new HashMap<>();
        for (MessageQueue queue : queues) {
            runtime.routes().find(queue.topic(), config.requestTimeout.toMillis());
            wanted.put(queue.topic(), filter);
        }
        Subscriptions.check(runtime, config.group, wanted);
        assign(Ordered.copyOf(queues), wanted);
        member = true;
        heartbeats.subscriptionsChanged();
    }

    private synchronized void assign(Set<MessageQueue> wanted, Map<String, Filter> filters) {
        Map<String, Filter> before = topics;
        topics = filters;
        queues.assign(
                wanted,
                queue -> filters.getOrDefault(queue.topic(), Filter.all()).equals(before.get(queue.topic())));
    }

    /** This consumer's id, unique among all clients. */
    public String clientId() {
        return runtime.clientId();
    }

    /**
     * The queues that this consumer reads, in order.
     *
     * @throws TriadClientException if the consumer is closed
     */
    public Set<MessageQueue> assignment() {
        return queues.names();
    }

    /**
     * Continues at this offset, and drops the prefetched messages. The consumer treats an offset beyond the end as one
     * of lost messages, or of a deleted topic with this name. It then continues at the committed offset, or else with
     * the first message. To wait for the next message, use {@link #seekToEnd}. To continue where the application
     * has stored its progress, use {@link #seek(MessageQueue, QueuePosition)}, because a loss of data reuses offsets.
     *
     * @throws IllegalArgumentException if the offset is negative, or the queue is not assigned to this consumer
     * @throws TriadClientException if the consumer is closed
     */
    public void seek(MessageQueue queue, long offset) {
        if (offset < 0) {
            throw new IllegalArgumentException("an offset must be at least 0, got " + offset);
        }
        queues.seek(queue, offset);
    }

    /**
     * Continues at a position from {@link #storablePosition}, and drops the prefetched messages. If the broker group has lost
     * messages before that position, the consumer continues where the new messages begin. If the topic was created again, it
     * continues with the first message. Blocks.
     *
     * @throws IllegalArgumentException if the queue is not assigned to this consumer
     * @throws RequestFailedException if the broker refuses the query, or does not answer within the request timeout
     * @throws TriadClientException if the consumer is closed
     */
    public void seek(MessageQueue queue, QueuePosition position) {
        seek(queue, validOffset(queue, position));
    }

    private long validOffset(MessageQueue queue, QueuePosition position) {
        queues.requireOpen();
        long offset = await(offsets.validOffset(queue, position));
        if (offset < position.offset()) {
            LOG.warn("{} has reused offsets since position {}; using offset {}", queue.describe(), position, offset);
        }
        return offset;
    }

    /**
     * Continues at the oldest message. Blocks.
     *
     * @throws IllegalArgumentException if the queue is not assigned to this consumer
     * @throws RequestFailedException if the broker refuses the query, or does not answer within the request timeout
     * @throws TriadClientException if the consumer is closed
     */
    public void seekToBegin(MessageQueue queue) {
        seek(queue, beginOffset(queue));
    }

    /**
     * Continues with the next message that arrives. Blocks.
     *
     * @throws IllegalArgumentException if the queue is not assigned to this consumer
     * @throws RequestFailedException if the broker refuses the query, or does not answer within the request timeout
     * @throws TriadClientException if the consumer is closed
     */
    public void seekToEnd(MessageQueue queue) {
        seek(queue, endOffset(queue));
    }

    /**
     * Stops returning messages of these queues, from the next poll until {@link #resume}. Their positions stay, also
     * for {@link #commit()}. The pause ends when a queue moves to another member.
     *
     * @throws IllegalArgumentException when one is not assigned to this consumer
     * @throws TriadClientException if the consumer is closed
     */
    public void pause(Collection<MessageQueue> queues) {
        this.queues.pause(queues);
    }

    /**
     * Returns messages of these queues again. A queue that is not paused is not affected.
     *
     * @throws TriadClientException if the consumer is closed
     */
    public void resume(Collection<MessageQueue> queues) {
        this.queues.resume(queues);
    }

    /**
     * Waits for messages, and leaves out those that have expired in the buffer. An interrupted thread gets the available messages without waiting, and stays interrupted, so
     * a polling loop must check that flag.
     *
     * @return messages of one or more queues, in order for each queue; empty if none arrived in time
     * @throws TriadClientException if none arrived, and this host cannot load the library that expands a queue's next
     *     message. The position stays at that message. Also if the consumer is closed.
     */
    public List<ReceivedMessage> poll(Duration timeout) {
        long end = Environment.current().nanoTime() + Settings.bounded(timeout).toNanos();
        List<ReceivedMessage> buffered;
        List<ReceivedMessage> messages;
        do {
            buffered = queues.poll(config.maxPollMessages, end);
            messages = expired.dropFrom(buffered);
        } while (messages.isEmpty() && !buffered.isEmpty());
        traced.polled(messages);
        return messages;
    }

    /**
     * Offset of the next message that a poll returns from this queue; -1 while the start is being looked up.
     *
     * @throws IllegalArgumentException if the queue is not assigned to this consumer
     * @throws TriadClientException if the consumer is closed
     */
    public long position(MessageQueue queue) {
        return queues.get(queue).position();
    }

    /**
     * As {@link #position}, in a form that the application can store with its own data, and later pass to {@link
     * #seek(MessageQueue, QueuePosition)}. Empty while the start is being looked up.
     *
     * @throws IllegalArgumentException if the queue is not assigned to this consumer
     * @throws TriadClientException if the consumer is closed
     */
    public Optional<QueuePosition> storablePosition(MessageQueue queue) {
        // Before the offset, so that an offset from before a loss never gets that loss's number.
        long followed = Math.max(0, offsets.lastReset(queue));
        String epoch = offsets.epoch(queue);
        long offset = position(queue);
        return offset < 0
                ? Optional.empty()
                : Optional.of(QueuePosition.parse(offset + ":" + followed + (epoch == null ? "" : ":" + epoch)));
    }

    /**
     * Commits the positions of all queues for the consumer group, and blocks until a majority has them. After a {@link
     * #seek}, this can move the committed offset back. Otherwise that offset only grows, whichever member commits.
     *
     * @throws RequestFailedException if the outcome is unknown at the request timeout, and a retry is safe; or if
     *     another member now owns one of the queues, because this one was disconnected or paused
     * @throws TriadClientException if the consumer is closed
     */
    public void commit() {
        CompletableFuture<Void> start = new CompletableFuture<>();
        List<CompletableFuture<Void>> saves = new ArrayList<>();
        for (PolledQueue queue : queues.all()) {
            long lastReset = offsets.lastReset(queue.queue()); // before the position
            long position = queue.position();
            if (position >= 0) {
                saves.add(save(queue.queue(), position, lastReset, queue, start));
            }
        }
        awaitAsBatch(start, saves);
    }

    /**
     * Commits these offsets, each of which is the next message to consume in its queue. Blocks as {@link #commit()}
     * does.
     *
     * @throws RequestFailedException if a commit is refused, or its outcome is unknown
     * @throws TriadClientException if the consumer is closed
     */
    public void commit(Map<MessageQueue, Long> nextOffsets) {
        Map<MessageQueue, PolledQueue> known = new HashMap<>();
        queues.all().forEach(queue -> known.put(queue.queue(), queue));
        CompletableFuture<Void> start = new CompletableFuture<>();
        List<CompletableFuture<Void>> saves = new ArrayList<>();
        nextOffsets.forEach(
                (queue, offset) -> saves.add(save(queue, offset, offsets.lastReset(queue), known.get(queue), start)));
        awaitAsBatch(start, saves);
    }

    /** Starts the commits on the thread that sends their batches. The first one would otherwise leave alone, and cost an fsync. */
    private void awaitAsBatch(CompletableFuture<Void> start, List<CompletableFuture<Void>> saves) {
        try {
            runtime.timer().execute(() -> start.complete(null));
        } catch (RejectedExecutionException _) {
            start.complete(null); // each commit then fails, because the consumer is closed
        }
        saves.forEach(this::await);
    }

    /**
     * Commits a position from {@link #storablePosition}, but no offset beyond the point of a later loss of data. Blocks as
     * {@link #commit()} does.
     *
     * @throws RequestFailedException if the commit is refused, or its outcome is unknown
     * @throws TriadClientException if the consumer is closed
     */
    public void commit(MessageQueue queue, QueuePosition position) {
        commit(Map.of(queue, validOffset(queue, position)));
    }

    /**
     * Commits one queue's offset, once the broker has had a heartbeat and so knows this consumer as a member.
     *
     * <p>Brokers ignore a commit that lowers the offset, unless it is flagged as following a seek. A seek sets the
     * queue's "sought" flag. This method takes (reads and clears) the flag, and gives it back if the commit fails.
     *
     * @param known the queue's local state; null if the queue is not assigned to this consumer
     * @param start the commit waits for this
     */
    private CompletableFuture<Void> save(
            MessageQueue queue,
            long offset,
            long lastReset,
            @Nullable PolledQueue known,
            CompletableFuture<Void> start) {
        boolean sought;
        try {
            sought = known != null && known.takeSought();
        } catch (RequestFailedException e) {
            return CompletableFuture.failedFuture(e); // the other queues are still committed
        }
        if (!member) {
            member = true;
            heartbeats.tellAll();
        }
        long lockEpoch = known == null ? 0 : known.lockEpoch();
        return offsets.located(queue)
                .thenCompose(group -> heartbeats.whenTold(group.target()))
                .thenCompose(_ -> start)
                .thenCompose(_ -> sought
                        ? offsets.saveSought(queue, offset, lockEpoch, lastReset)
                        : offsets.save(queue, offset, lockEpoch, lastReset))
                .whenComplete((done, failure) -> {
                    if (known == null) {
                        return;
                    }
                    if (failure == null) {
                        known.markSaved(offset, known.moves());
                    } else if (sought) {
                        known.giveBackSought();
                    }
                });
    }

    /**
     * The consumer group's committed offset in a queue; empty if there is none. Blocks.
     *
     * @throws RequestFailedException if the broker refuses the query, or does not answer within the request timeout
     * @throws TriadClientException if the consumer is closed
     */
    public OptionalLong committed(MessageQueue queue) {
        queues.requireOpen();
        return await(offsets.saved(queue));
    }

    /**
     * The offset of a queue's oldest message. Blocks.
     *
     * @throws RequestFailedException if the broker refuses the query, or does not answer within the request timeout
     * @throws TriadClientException if the consumer is closed
     */
    public long beginOffset(MessageQueue queue) {
        queues.requireOpen();
        return await(offsets.begin(queue));
    }

    /**
     * The offset of a queue's next message. Blocks.
     *
     * @throws RequestFailedException if the broker refuses the query, or does not answer within the request timeout
     * @throws TriadClientException if the consumer is closed
     */
    public long endOffset(MessageQueue queue) {
        queues.requireOpen();
        return await(offsets.end(queue));
    }

    /**
     * The offset of the first message stored at or after a time; {@link #endOffset} if there is none. Blocks.
     *
     * @throws RequestFailedException if the broker refuses the query, or does not answer within the request timeout
     * @throws TriadClientException if the consumer is closed
     */
    public long offsetAt(MessageQueue queue, Instant time) {
        queues.requireOpen();
        return await(offsets.atTime(queue, time.toEpochMilli()));
    }

    private <T> T await(CompletableFuture<T> answer) {
        try {
            return RetryingCalls.await(answer, config.requestTimeout.plusSeconds(2));
        } catch (RequestFailedException e) {
            queues.requireOpen(); // report a concurrent close instead
            throw e;
        }
    }

    private HeartbeatData heartbeat() {
        boolean subscribes = rebalancer != null;
        return new HeartbeatData(
                runtime.clientId(),
                List.of(),
                List.of(Subscriptions.member(
                        config.namespace,
                        config.group,
                        ConsumeType.CONSUME_ACTIVELY,
                        MessageModel.CLUSTERING,
                        // The start position of manually assigned queues does not apply to the consumer group.
                        subscribes ? config.startPosition : StartPosition.first(),
                        admission.permitted(),
                        subscribedAt)));
    }

    /**
     * Stops reading, and releases shared queues to the other members. Commits nothing. Waits for at most about 2 s, also
     * for a close that is already running.
     */
    @Override
    public void close() {
        closing.run(this::finish, /* isAwaited= */ false);
    }

    private void finish() {
        queues.close();
        if (rebalancer != null) {
            rebalancer.close();
        }
        try {
            Environment.current().get(queues.taken().close(), LAST_UNLOCK.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            LOG.info(
                    "consumer group {}: the brokers have not yet confirmed that this consumer released its queues",
                    config.group);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        heartbeats.unregister("consumerGroup", config.group);
        runtime.close();
    }
}
