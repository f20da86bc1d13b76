package io.triadmq.client.consume;

import io.triadmq.client.Credentials;
import io.triadmq.client.Filter;
import io.triadmq.client.StartPosition;
import io.triadmq.client.Tls;
import io.triadmq.client.Tracing;
import io.triadmq.client.consume.internal.assignment.Subscriptions;
import io.triadmq.client.consume.internal.fetch.FlowLimits;
import io.triadmq.client.consume.internal.fetch.ReadAheadBudget;
import io.triadmq.client.route.NameServers;
import io.triadmq.client.route.Namespace;
import io.triadmq.client.route.Settings;
import io.triadmq.protocol.internal.LaneNames;
import io.triadmq.protocol.message.NameRules;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Settings shared by all kinds of consumers.
 *
 * <p><b>Memory.</b> A consumer prefetches until it reaches {@code maxBufferedMessages} or {@code maxBufferedBytes} in a
 * queue, or until all consumers of the JVM reach {@code maxTotalBufferedBytes}. That {@linkplain #maxTotalBufferedBytes
 * total} only shortens the read-ahead: a queue with an empty buffer always fetches, and so does a concurrent consumer
 * with a free thread. So a paused consumer does not stop another one. A consumer that sets {@code maxBufferedBytes} is
 * outside the total, unless it sets both.
 *
 * <p><b>Batches.</b> A batch holds only prefetched messages. So the queues of all batch listeners have equal parts of a
 * reserve, which a slow consumer cannot take. The reserve is a quarter of the total, and comes on top of it. With a
 * heap of 512 MiB and 32 such queues, each part is about 500 KiB. Beyond its part, a queue competes for the total. A
 * concurrent listener's batch comes from one pull, of at most 512 KiB by default. Such pulls shrink only if one pull
 * for each queue of all batch listeners exceeds the total: above about 120 queues with a heap of 512 MiB. Beside other
 * consumers' backlogs, these pulls can double the prefetched bytes. If batches are too small, raise the total, or set
 * that consumer's {@code maxBufferedBytes}.
 *
 * <p><b>Large messages.</b> The limits count stored sizes, and a response has at least one message. With large
 * messages, the heap must therefore hold one stored message for each queue, and one decompressed body for each listener
 * thread. For example, 32 queues of 4 MiB messages need 128 MiB for their buffers. With {@code keysInParallel}, each
 * failing key keeps its first message in memory. These messages may take twice the total on top, which is a quarter of
 * the heap by default. Beyond that, or at a queue's {@code maxBufferedBytes}, the other keys wait. One failing message
 * alone never blocks them.
 *
 * @param <B> the concrete builder
 */
abstract class MemberBuilder<B extends MemberBuilder<B>> {
    private static final long DEFAULT_QUEUE_BYTES = 16L << 20;

    final String group;
    final Map<String, Filter> subscriptions = new LinkedHashMap<>();
    String nameServers = NameServers.fromEnvironment();

    @Nullable
    Credentials credentials = Credentials.fromEnvironment();

    @Nullable
    Tracing tracing;

    Tls tls = Tls.fromEnvironment();
    Namespace namespace = Namespace.NONE;
    StartPosition startPosition = StartPosition.last();

    /** Whether the application has set {@link #startPosition}. Otherwise the end stands for the start that the brokers have recorded. */
    boolean startRequested;

    /** Null unless the application has stated that the consumer group is a lane. */
    @Nullable
    String lane;

    /** 0: not set. */
    private long maxTotalBufferedBytes;

    MemberBuilder(String group) {
        String problem = NameRules.groupProblem(group);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
        this.group = group;
    }

    abstract B self();

    /**
     * The NameServers as {@code host:port}, several separated by {@code ;}; without a port it is 9876. Default: the
     * system property {@code rocketmq.namesrv.addr}, or else the variable {@code NAMESRV_ADDR}.
     *
     * @throws IllegalArgumentException if the argument is null
     */
    public B nameServers(String list) {
        nameServers = Settings.given("nameServers", list);
        return self();
    }

    /** The user for brokers with authentication. Default: {@link Credentials#fromEnvironment()}. */
    public B credentials(Credentials user) {
        credentials = user;
        return self();
    }

    /**
     * Whether its connections are encrypted, and with which certificates. Default: {@link Tls#fromEnvironment()}.
     *
     * @throws IllegalArgumentException if the argument is null
     */
    public B tls(Tls value) {
        tls = Settings.given("tls", value);
        return self();
    }

    /**
     * Separates the client's topics and groups from those of other namespaces. Brokers see them as {@code NAME%topic},
     * and the application without the prefix. RocketMQ's clients do the same, so both kinds can share a namespace.
     * Default: none.
     *
     * @throws IllegalArgumentException if the name is invalid
     */
    public B namespace(String name) {
        namespace = Namespace.of(name);
        return self();
    }

    /**
     * Subscribes to a topic, or replaces its filter. All members of a consumer group must have the same subscriptions.
     *
     * @param tags {@code TagA || TagB}, or {@code *} for all messages
     * @throws IllegalArgumentException if the topic's name is invalid
     */
    public B subscribe(String topic, String tags) {
        return subscribe(topic, Filter.tags(tags));
    }

    /** As {@link #subscribe(String, String)}, with any kind of filter. */
    public B subscribe(String topic, Filter filter) {
        Subscriptions.requireName(topic);
        subscriptions.put(topic, filter);
        return self();
    }

    /**
     * Where to start in a queue without a committed offset. By default a new consumer group gets every message since
     * its creation, and a topic that it adds later is read from that subscription on. With {@link StartPosition#last()}, it
     * starts with the first message sent after {@code start} returns. That method waits up to 3 s for the brokers to store
     * the offsets. In both cases, a queue that is created later is read from its first message.
     *
     * @throws IllegalArgumentException if the argument is null
     */
    public B startPosition(StartPosition position) {
        startPosition = Settings.given("startPosition", position);
        startRequested = true;
        return self();
    }

    /**
     * States that the consumer group is the lane of this name. The consumer then starts only if a broker confirms that, and otherwise
     * throws a {@link io.triadmq.client.TriadClientException}. Without this call, a canary that starts before its lane exists
     * creates an ordinary consumer group, which gets all messages.
     *
     * @throws IllegalArgumentException if the name is invalid
     */
    public B lane(String name) {
        lane = LaneNames.require(name);
        return self();
    }

    /**
     * Observes every message that a listener gets or a poll returns; default: none. The consumer does not close it.
     *
     * @throws IllegalArgumentException if the argument is null
     */
    public B tracing(Tracing listener) {
        tracing = Settings.given("tracing", listener);
        return self();
    }

    /**
     * Bytes that all consumers of this JVM prefetch together; default: an eighth of the maximum heap. This consumer prefetches less as
     * the total nears this value, so give every consumer the same one. A queue with an empty buffer always fetches at least one message.
     *
     * @throws IllegalArgumentException if the value is not positive
     */
    public B maxTotalBufferedBytes(long bytes) {
        maxTotalBufferedBytes = Settings.positive("maxTotalBufferedBytes", bytes);
        return self();
    }

    final ReadAheadBudget.Share newBudgetShare(boolean batchListener) {
        ReadAheadBudget budget = ReadAheadBudget.ofThisProcess();
        long bytes = maxTotalBufferedBytes > 0 ? maxTotalBufferedBytes : ReadAheadBudget.defaultBytes();
        return batchListener ? budget.newBatchShare(bytes) : budget.newShare(bytes);
    }

    /**
     * Returns the limits for one queue.
     *
     * @param queueBytes 0 if the application has not set it
     */
    final FlowLimits newFlowLimits(
            int queueMessages, long queueBytes, boolean batchListener, BooleanSupplier hasFreeThread) {
        if (queueBytes > 0 && maxTotalBufferedBytes == 0) {
            return new FlowLimits(queueMessages, queueBytes);
        }
        return new FlowLimits(
                queueMessages,
                queueBytes > 0 ? queueBytes : DEFAULT_QUEUE_BYTES,
                newBudgetShare(batchListener),
                hasFreeThread);
    }
}
