package io.triadmq.client.consume;

import io.triadmq.client.Filter;
import io.triadmq.client.RebalanceListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.internal.assignment.MemberTimeout;
import io.triadmq.client.consume.internal.fetch.PullPacer;
import io.triadmq.client.consume.internal.fetch.PullSettings;
import io.triadmq.client.route.Settings;
import io.triadmq.protocol.message.SystemTopic;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Settings of a {@link PullConsumer}. One that subscribes to topics shares their queues with the other members of its
 * consumer group. Any other reads the queues given to {@link PullConsumer#assign}. Not thread-safe.
 */
public final class PullConsumerBuilder extends MemberBuilder<PullConsumerBuilder> {
    AllocationStrategy strategy = AllocationStrategies.averagely();

    @Nullable
    RebalanceListener rebalanceListener;

    Duration requestTimeout = Duration.ofSeconds(10);
    int maxPollMessages = 512;
    int maxBufferedMessages = 4_096;

    /** 0: not set. */
    long maxBufferedBytes;

    PullSettings pull = PullSettings.DEFAULT;
    Duration maxPullPause = PullPacer.DEFAULT_MAX_PAUSE;
    MemberTimeout memberTimeout = MemberTimeout.DEFAULT;

    PullConsumerBuilder(String group) {
        super(group);
        startPosition = StartPosition.first();
    }

    @Override
    PullConsumerBuilder self() {
        return this;
    }

    /**
     * How long this member may be frozen or unreachable before the others get its queues; 6 s to 120 s, default 15 s.
     * The time between two polls does not count.
     *
     * @throws IllegalArgumentException if the value is out of range
     */
    public PullConsumerBuilder memberTimeout(Duration timeout) {
        memberTimeout = new MemberTimeout(timeout);
        return this;
    }

    /**
     * Where to start in a queue without a committed offset; default: with the first message.
     *
     * @throws IllegalArgumentException if the argument is null
     */
    @Override
    public PullConsumerBuilder startPosition(StartPosition position) {
        return super.startPosition(position);
    }

    /**
     * How the queues of subscribed topics are shared among the members; default {@link AllocationStrategies#averagely()}.
     */
    public PullConsumerBuilder allocation(AllocationStrategy value) {
        strategy = value;
        return this;
    }

    /**
     * Subscribes to the consumer group's retry topic too, which brings resent dead letters. All members must do the same. The
     * retry queues then appear in {@link PullConsumer#assignment()}, and each message names its original topic.
     */
    public PullConsumerBuilder readRetries() {
        subscriptions.put(SystemTopic.retryTopic(group), Filter.all());
        return this;
    }

    /**
     * The listener for assigned and revoked queues of subscribed topics; default: none.
     *
     * @throws IllegalArgumentException if the argument is null
     */
    public PullConsumerBuilder onRebalance(RebalanceListener listener) {
        rebalanceListener = Settings.given("listener", listener);
        return this;
    }

    /**
     * The timeout of an offset query or commit, including all retries; default 10 s.
     *
     * @throws IllegalArgumentException if the value is not positive
     */
    public PullConsumerBuilder requestTimeout(Duration timeout) {
        requestTimeout = Settings.positive("requestTimeout", timeout);
        return this;
    }

    /**
     * Messages that one poll returns at most; default 512.
     *
     * @throws IllegalArgumentException if the value is not positive
     */
    public PullConsumerBuilder maxPollMessages(int messages) {
        maxPollMessages = Settings.positive("maxPollMessages", messages);
        return this;
    }

    /**
     * Messages of one queue that are prefetched; default 4096. Reading stops above it, a last batch may exceed it.
     *
     * @throws IllegalArgumentException if the value is not positive
     */
    public PullConsumerBuilder maxBufferedMessages(int messages) {
        maxBufferedMessages = Settings.positive("maxBufferedMessages", messages);
        return this;
    }

    /**
     * Bytes of one queue that are prefetched; a last batch may exceed it. The default is 16 MiB, or less under {@link
     * #maxTotalBufferedBytes}. A consumer with this setting is outside that total, unless it sets the total too.
     *
     * @throws IllegalArgumentException if the value is not positive
     */
    public PullConsumerBuilder maxBufferedBytes(long bytes) {
        maxBufferedBytes = Settings.positive("maxBufferedBytes", bytes);
        return this;
    }

    /**
     * The messages and bytes in one pull request; default 256 and 512 KiB. Brokers may return less.
     *
     * @throws IllegalArgumentException if either value is not positive
     */
    public PullConsumerBuilder pullBatch(int messages, int bytes) {
        pull = pull.withBatch(messages, bytes);
        return this;
    }

    /**
     * The zone that this consumer runs in, spelt as in the brokers' setting {@code zone}; default: none. If the consumer group has the
     * attribute {@code read.in.zone}, the consumer reads from a node in that zone while one is up to date, and otherwise from the leader.
     *
     * @throws IllegalArgumentException if the name is null or blank
     */
    public PullConsumerBuilder zone(String name) {
        pull = pull.withZone(name);
        return this;
    }

    /**
     * The longest pause before the next pull of a queue that was read to its end; default 50 ms, at most 1 s. The
     * consumer pauses only above 5,000 small pulls per second, so that each pull brings more messages. Zero gives the
     * lowest latency, for more CPU time on the brokers and here.
     *
     * @throws IllegalArgumentException if the value is out of range
     */
    public PullConsumerBuilder maxPullPause(Duration pause) {
        maxPullPause = PullPacer.checkedMaxPause(pause);
        return this;
    }

    /**
     * Starts a consumer.
     *
     * @throws IllegalArgumentException if a broker rejects a filter, the NameServer list is empty or malformed, or a
     *     TLS file is unusable
     */
    public PullConsumer build() {
        return new PullConsumer(this);
    }
}
