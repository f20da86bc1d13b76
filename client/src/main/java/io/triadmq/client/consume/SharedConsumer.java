package io.triadmq.client.consume;

import io.triadmq.client.ConsumerRefusal;
import io.triadmq.client.Filter;
import io.triadmq.client.SharedListener;
import io.triadmq.client.consume.internal.assignment.Admission;
import io.triadmq.client.consume.internal.assignment.LaneCheck;
import io.triadmq.client.consume.internal.assignment.SkipOrders;
import io.triadmq.client.consume.internal.assignment.Subscriptions;
import io.triadmq.client.consume.internal.listener.DropReports;
import io.triadmq.client.consume.internal.listener.ExpiredMessages;
import io.triadmq.client.consume.internal.listener.ListenerErrors;
import io.triadmq.client.consume.internal.listener.SendBack;
import io.triadmq.client.consume.internal.listener.TracedListeners;
import io.triadmq.client.consume.internal.listener.WorkPool;
import io.triadmq.client.consume.internal.offset.GroupOffsets;
import io.triadmq.client.consume.internal.offset.GroupStart;
import io.triadmq.client.consume.internal.offset.OffsetCalls;
import io.triadmq.client.consume.internal.report.ConsumerReport;
import io.triadmq.client.consume.internal.shared.LeaseCalls;
import io.triadmq.client.consume.internal.shared.MessageTaker;
import io.triadmq.client.consume.internal.shared.MessageTaker.TakeSettings;
import io.triadmq.client.consume.internal.shared.MessageTakers;
import io.triadmq.client.consume.internal.shared.ReadAhead;
import io.triadmq.client.consume.internal.shared.SharedConsumption;
import io.triadmq.client.route.BrokerGroup;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.Closing;
import io.triadmq.client.route.Heartbeats;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.HeartbeatData;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.message.SystemTopic;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member of a consumer group whose members share messages instead of queues. RocketMQ calls this POP. There may be more
 * members than queues, and a slow message blocks only its thread. Either all members consume in this way, or none. Messages
 * arrive in no particular order, unless the consumer group has order per key ({@code GroupSpec.withOrderPerKey}).
 *
 * <p>One member leases each message for the {@code invisibleTime}, and renews the lease while the listener runs. It
 * acknowledges the message when the listener has consumed it. If the member dies, another one gets the message when the
 * lease expires.
 *
 * <p><b>Redelivery.</b> A message is delivered again if the listener did not consume it or its member died, and
 * occasionally if it was in flight from a broker that died. After {@link #close()}, no consumed message is delivered
 * again. A crash or a lost response also uses one of the message's attempts.
 *
 * <p>The consumer holds one message for each thread and one {@code takeBatch} more, and at most another batch for each
 * further topic and broker group. Of large messages it holds fewer, down to one for each thread. Messages whose results
 * are in flight to the broker do not count, up to the same number again. The default
 * {@link SharedConsumerBuilder#takeBatch takeBatch} grows while the listener is fast.
 *
 * <p>The consumer runs from its construction. Thread-safe.
 */
public final class SharedConsumer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SharedConsumer.class);

    private static final Duration OFFSET_TIMEOUT = Duration.ofSeconds(10);

    /** The minimum timeout of an acknowledgement or renewal, which must outlast a slow election. */
    private static final Duration SHORTEST_CALL = Duration.ofSeconds(30);

    /**
     * How long a close waits for pending long polls. TriadMQ's brokers answer them when the member unregisters; other
     * brokers may hold them for 15 s.
     */
    private static final Duration LAST_ANSWERS = Duration.ofSeconds(3);

    /** How often per lease period the consumer checks for leases that are half over, and so need renewal. */
    private static final int CHECKS_PER_LEASE = 10;

    private final SharedConsumerBuilder config;

    /** The filter of each topic. Includes the retry topic, where earlier push consumers may have left messages. */
    private final Map<String, Filter> topics = new LinkedHashMap<>();

    private final long subscribedAt = Environment.current().currentTimeMillis();
    private final ClientRuntime runtime;
    private final Heartbeats heartbeats;
    private final Admission admission;
    private final WorkPool pool;
    private final LeaseCalls calls;
    private final SharedConsumption consumption;
    private final MessageTakers takers;
    private final Closing closing = new Closing("triad-consumer-close");

    /** The consumer is no member any more, but may still hold messages for its listener. */
    private volatile boolean left;

    SharedConsumer(SharedConsumerBuilder config, SharedListener listener) {
        this.config = config;
        topics.putAll(config.subscriptions);
        topics.put(SystemTopic.retryTopic(config.group), Filter.all());
        this.runtime = new ClientRuntime(config.nameServers, config.credentials, config.namespace, config.tls);
        LaneCheck.require(runtime, config.group, config.lane);
        try {
            Subscriptions.check(runtime, config.group, topics);
        } catch (RuntimeException e) {
            runtime.close();
            throw e;
        }
        this.heartbeats = new Heartbeats(
                runtime, () -> left ? new HeartbeatData(runtime.clientId(), List.of(), List.of()) : heartbeat());
        this.admission = new Admission(runtime, config.group, heartbeats, () -> topics, () -> {});
        GroupStart groupStart = new GroupStart(
                config.startPosition, config.startRequested, Instant.ofEpochMilli(subscribedAt), heartbeats);
        GroupOffsets offsets = new GroupOffsets(
                runtime, heartbeats, groupStart, new OffsetCalls(runtime, config.group, OFFSET_TIMEOUT));
        this.pool = new WorkPool(config.threads, "triad-consume", runtime.timer());
        Duration lease = config.invisibleTime;
        this.calls = new LeaseCalls(runtime, config.group, lease.compareTo(SHORTEST_CALL) > 0 ? lease : SHORTEST_CALL);
        ListenerErrors errors = new ListenerErrors(config.reportErrors, new DropReports(runtime, config.group));
        this.consumption = new SharedConsumption(
                new TracedListeners(config.tracing, config.group, runtime.clientId()).of(listener),
                pool,
                new SendBack(runtime, config.group, -1, errors),
                new ExpiredMessages(runtime, config.tracing, config.group),
                errors,
                new ReadAhead(config.takeBatch, config.readAheadGrows),
                config.newBudgetShare(/* batchListener= */ false),
                config.consumeTimeout,
                this::madeRoom);
        this.takers = new MessageTakers(runtime, topics.keySet(), groupStart, offsets, this::taker);
        new ConsumerReport(
                        runtime,
                        pool,
                        this::heartbeat,
                        () -> ConsumerReport.states(consumption.all()),
                        /* orderly= */ false)
                .start(message -> listener.consume(message).fate().isConsumed());
        SkipOrders.serve(runtime, consumption::answerSkip);
        heartbeats.start();
        groupStart.settle(runtime.routes(), config.subscriptions.keySet(), offsets);
        admission.start();
        takers.start();
        runtime.every(lease.toMillis() / CHECKS_PER_LEASE, consumption::renew);
    }

    /**
     * Returns a builder for a consumer.
     *
     * @param group the consumer group to join
     * @throws IllegalArgumentException if the group's name is invalid
     */
    public static SharedConsumerBuilder builder(String group) {
        return new SharedConsumerBuilder(group);
    }

    private MessageTaker taker(String topic, BrokerGroup group) {
        return new MessageTaker(
                runtime,
                new TakeSettings(config.group, config.invisibleTime),
                topic,
                topics.getOrDefault(topic, Filter.all()),
                group,
                heartbeats,
                calls,
                consumption);
    }

    private void madeRoom() {
        takers.resume();
    }

    private HeartbeatData heartbeat() {
        return new HeartbeatData(
                runtime.clientId(),
                List.of(),
                List.of(Subscriptions.member(
                        config.namespace,
                        config.group,
                        ConsumeType.CONSUME_POP,
                        MessageModel.CLUSTERING,
                        config.startPosition,
                        admission.permitted(),
                        subscribedAt)));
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

    /**
     * Starts no more listener calls until {@link #resume}; the other members get the messages. Returns at once, and running
     * calls finish.
     */
    public void suspend() {
        consumption.suspend();
    }

    /** Continues after {@link #suspend}. */
    public void resume() {
        consumption.resume();
    }

    /**
     * Leaves the consumer group. It starts no more listener calls, and releases the buffered messages and any that still
     * arrive to the other members. It waits up to {@code closeTimeout} for the running calls, and reports their outcomes to
     * the brokers. If a close is already running, this waits for it.
     *
     * <p>A call that runs for longer keeps its message, for up to {@code consumeTimeout} as usual, so that no other member
     * of an orderly consumer group overtakes it.
     *
     * <p>Called from the listener, this returns at once and closes on another thread.
     */
    @Override
    public void close() {
        closing.run(this::finish, pool.isCurrentThread());
    }

    private void finish() {
        CompletableFuture<Void> drained = consumption.close();
        if (!completesWithin(drained, config.closeTimeout)) {
            LOG.warn(
                    "consumer group {}: closed while the listener was processing messages; it keeps them until it returns",
                    config.group);
        }
        left = true;
        heartbeats.unregister("consumerGroup", config.group); // the brokers now answer the pending long polls
        if (!completesWithin(consumption.silence(), LAST_ANSWERS)) {
            LOG.info(
                    "consumer group {}: closed with responses pending; their messages will be redelivered",
                    config.group);
        }
        if (drained.isDone()) {
            shutDown();
        } else {
            var unused = Environment.current()
                    .completeOnTimeout(drained, null, config.consumeTimeout.toMillis(), TimeUnit.MILLISECONDS)
                    .thenRunAsync(this::shutDown, pool::submit);
        }
    }

    private void shutDown() {
        pool.shutdown();
        runtime.close();
    }

    private static boolean completesWithin(CompletableFuture<Void> what, Duration timeout) {
        try {
            Environment.current().get(what, timeout.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException | ExecutionException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
