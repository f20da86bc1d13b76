package io.triadmq.client.consume;

import io.triadmq.client.BatchingListener;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.consume.internal.assignment.MemberTimeout;
import io.triadmq.client.consume.internal.fetch.PullPacer;
import io.triadmq.client.consume.internal.fetch.PullSettings;
import io.triadmq.client.route.Settings;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Settings of a {@link PushConsumer}. Not thread-safe.
 *
 * <p>With {@code keysInParallel()}, the committed offset stays at a failing message, and the backlog still counts the
 * later messages that are finished. An offset reset discards the list of those finished messages, and so does an
 * orderly owner without {@code keysInParallel}.
 *
 * <p>A busy key, like a failing one, does not hold up the others. If a key has more than a twentieth of the buffer and
 * its messages wait there for 1.5 s, the consumer reads past its backlog. It keeps only those offsets in memory, and
 * reads the messages a second time when their turn comes. The whole queue waits once blocked and busy keys have 10
 * times {@code maxBufferedMessages} messages in it, 10,000 by default. It also waits when about 200 blocked keys, or 20
 * busy ones, fill the buffer. Large messages reach a limit in bytes sooner.
 */
public final class PushConsumerBuilder extends ListenerBuilder<PushConsumerBuilder> {
    AllocationStrategy strategy = AllocationStrategies.averagely();

    @Nullable
    Path broadcastOffsets;

    boolean keysInParallel;

    /** 0: not set. */
    private int batchMessages;

    /** -1: not set. */
    int maxReconsumeTimes = -1;

    int maxBufferedMessages = 1_000;

    /** 0: not set. */
    long maxBufferedBytes;

    Duration suspendTime = Duration.ofSeconds(1);
    Duration saveInterval = Duration.ofSeconds(5);
    Duration consumeTimeout = Duration.ofMinutes(15);
    PullSettings pull = PullSettings.DEFAULT;
    Duration maxPullPause = PullPacer.DEFAULT_MAX_PAUSE;
    MemberTimeout memberTimeout = MemberTimeout.DEFAULT;

    @Nullable
    Duration abandonAfter;

    PushConsumerBuilder(String group) {
        super(group);
    }

    @Override
    PushConsumerBuilder self() {
        return this;
    }

    /** How queues are shared among the members; default {@link AllocationStrategies#averagely()}. */
    public PushConsumerBuilder allocation(AllocationStrategy value) {
        strategy = value;
        return this;
    }

    /**
     * Gives every member all messages instead of sharing them. Offsets are then kept in a file of this member. The
     * member retries a failed message itself, after {@link #suspendTime}, and writes a dead letter of its own at {@link
     * #maxReconsumeTimes}. For a concurrent listener that limit is 16 by default.
     *
     * @param offsetFile where this member keeps its offsets; its directory is created if need be
     */
    public PushConsumerBuilder broadcasting(Path offsetFile) {
        broadcastOffsets = offsetFile;
        return this;
    }

    /**
     * Lets an orderly listener consume different sharding keys of one queue in parallel; each key's messages are still
     * delivered one at a time, and messages without a key keep their order among each other. A message that fails blocks
     * only its key, until ten times {@link #maxBufferedMessages} messages of the queue wait for failing keys. Each offset
     * commit includes the later messages that are consumed, so the queue's next owner skips them.
     */
    public PushConsumerBuilder keysInParallel() {
        keysInParallel = true;
        return this;
    }

    /**
     * Messages per call of the listener, at most; default 1, or 500 for a {@link BatchingListener}.
     *
     * @throws IllegalArgumentException if the value is not positive
     */
    public PushConsumerBuilder batchMessages(int count) {
        batchMessages = Settings.positive("batchMessages", count);
        return this;
    }

    int batchMessagesFor(@Nullable Object listener) {
        if (batchMessages > 0) {
            return batchMessages;
        }
        return listener instanceof BatchingListener ? BatchingListener.MAX_MESSAGES : 1;
    }

    /**
     * How often a message is retried before it goes to the dead-letter topic. For concurrent listeners the default is
     * the consumer group's setting, which is initially 16. For orderly listeners there is no limit by default.
     *
     * @throws IllegalArgumentException if the value is negative
     */
    public PushConsumerBuilder maxReconsumeTimes(int times) {
        if (times < 0) {
            throw new IllegalArgumentException("maxReconsumeTimes must not be negative, got " + times);
        }
        maxReconsumeTimes = times;
        return this;
    }

    /**
     * Messages of one queue that are prefetched; default 1000.
     *
     * @throws IllegalArgumentException if the value is not positive
     */
    public PushConsumerBuilder maxBufferedMessages(int messages) {
        maxBufferedMessages = Settings.positive("maxBufferedMessages", messages);
        return this;
    }

    /**
     * Bytes of one queue that are prefetched; a last batch may exceed it. The default is 16 MiB, or less under {@link
     * #maxTotalBufferedBytes}. A consumer with this setting is outside that total, unless it sets the total too.
     *
     * @throws IllegalArgumentException if the value is not positive
     */
    public PushConsumerBuilder maxBufferedBytes(long bytes) {
        maxBufferedBytes = Settings.positive("maxBufferedBytes", bytes);
        return this;
    }

    /**
     * How long an orderly queue or a broadcasting consumer waits before a message that failed is tried again; default 1 s.
     *
     * @throws IllegalArgumentException if the value is not positive
     */
    public PushConsumerBuilder suspendTime(Duration time) {
        suspendTime = Settings.positive("suspendTime", time);
        return this;
    }

    /**
     * How often offsets are committed; default 5 s. After a crash, the messages of up to this time may be delivered
     * again.
     *
     * @throws IllegalArgumentException if the value is not positive
     */
    public PushConsumerBuilder saveInterval(Duration interval) {
        saveInterval = Settings.positive("saveInterval", interval);
        return this;
    }

    /**
     * How long one call of a concurrent listener may take; default 15 minutes. Its messages are then retried later by
     * any member, and the call's result is ignored. Its thread stays occupied until it returns. This does not apply to
     * broadcasting, or to orderly listeners, whose messages no other member may get.
     *
     * @throws IllegalArgumentException if the value is not positive
     */
    public PushConsumerBuilder consumeTimeout(Duration timeout) {
        consumeTimeout = Settings.positive("consumeTimeout", timeout);
        return this;
    }

    /**
     * How long this member may be frozen or unreachable before the others get its queues; 6 s to 120 s, default 15 s. A
     * slow listener does not count, but {@code triad status} names an orderly listener that blocks on a message for
     * this long.
     *
     * @throws IllegalArgumentException if the value is out of range
     */
    public PushConsumerBuilder memberTimeout(Duration timeout) {
        memberTimeout = new MemberTimeout(timeout);
        return this;
    }

    /**
     * Delivers the messages of an orderly call again, under a new fencing token, when the call has not returned in this
     * time; default: never. The abandoned call keeps its thread, and its effects can happen out of order unless their
     * target checks the token.
     *
     * @throws IllegalArgumentException if the value is not positive
     */
    public PushConsumerBuilder abandonOrderlyCallsAfter(Duration time) {
        abandonAfter = Settings.positive("abandonOrderlyCallsAfter", time);
        return this;
    }

    /**
     * The messages and bytes in one pull request; default 256 and 512 KiB. Brokers may return less.
     *
     * @throws IllegalArgumentException if either value is not positive
     */
    public PushConsumerBuilder pullBatch(int messages, int bytes) {
        pull = pull.withBatch(messages, bytes);
        return this;
    }

    /**
     * The zone that this consumer runs in, spelt as in the brokers' setting {@code zone}; default: none. If the consumer group has the
     * attribute {@code read.in.zone}, the consumer reads from a node in that zone while one is up to date, and otherwise from the leader.
     *
     * @throws IllegalArgumentException if the name is null or blank
     */
    public PushConsumerBuilder zone(String name) {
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
    public PushConsumerBuilder maxPullPause(Duration pause) {
        maxPullPause = PullPacer.checkedMaxPause(pause);
        return this;
    }

    /**
     * Starts a consumer that calls this listener, several threads at once.
     *
     * @throws IllegalArgumentException if there is no subscription, a broker rejects a filter, the NameServer list is
     *     empty or malformed, or a TLS file is unusable; also after {@link #keysInParallel}
     * @throws io.triadmq.client.TriadClientException if the offset file for broadcasting cannot be read
     */
    public PushConsumer start(ConcurrentListener listener) {
        if (keysInParallel) {
            throw new IllegalArgumentException("keysInParallel is for orderly listeners; this one keeps no order");
        }
        return new PushConsumer(subscribed(), listener, null);
    }

    /**
     * Starts a consumer that calls this listener for one message of a queue, or of a key, after the other.
     *
     * @throws IllegalArgumentException if there is no subscription, a broker rejects a filter, the NameServer list is
     *     empty or malformed, or a TLS file is unusable
     * @throws io.triadmq.client.TriadClientException if the offset file for broadcasting cannot be read
     */
    public PushConsumer start(OrderlyListener listener) {
        return new PushConsumer(subscribed(), null, listener);
    }

    /** As {@link #start(ConcurrentListener)}. A lambda needs this name, because it fits both kinds of listener. */
    public PushConsumer startConcurrent(ConcurrentListener listener) {
        return start(listener);
    }

    /** As {@link #start(OrderlyListener)}. A lambda needs this name, because it fits both kinds of listener. */
    public PushConsumer startOrderly(OrderlyListener listener) {
        return start(listener);
    }
}
