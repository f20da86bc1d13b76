package io.triadmq.client.consume;

import io.triadmq.client.SharedListener;
import io.triadmq.client.route.Settings;
import java.time.Duration;

/** Settings of a {@link SharedConsumer}. Not thread-safe. */
public final class SharedConsumerBuilder extends ListenerBuilder<SharedConsumerBuilder> {
    /** A shorter lease could expire during a brief pause of the process or the network. */
    private static final Duration SHORTEST_INVISIBLE = Duration.ofSeconds(1);

    /** The brokers' limit. */
    private static final Duration LONGEST_INVISIBLE = Duration.ofDays(3);

    int takeBatch = 32;

    /** False once the application has set {@link #takeBatch}. */
    boolean readAheadGrows = true;

    Duration invisibleTime = Duration.ofSeconds(60);
    Duration consumeTimeout = Duration.ofMinutes(15);

    SharedConsumerBuilder(String group) {
        super(group);
    }

    @Override
    SharedConsumerBuilder self() {
        return this;
    }

    /**
     * The messages leased from a broker in one request, of which brokers grant at most 256. This many may wait here for a
     * free thread, and no other member gets them meanwhile. Use 1 for listeners that take seconds.
     *
     * <p>The default is 32. It grows to as many messages as the listener has finished within 50 ms, up to 512. If the
     * listener slows down again, the consumer releases the surplus within a tenth of the {@link #invisibleTime}.
     *
     * @throws IllegalArgumentException if the value is not positive
     */
    public SharedConsumerBuilder takeBatch(int messages) {
        takeBatch = Settings.positive("takeBatch", messages);
        readAheadGrows = false;
        return this;
    }

    /**
     * The length of a message's lease, during which no other member gets it; default 60 s, from 1 s to 3 days. The
     * consumer renews the lease while the listener runs. So this decides how soon the other members get the messages of
     * one that has died.
     *
     * @throws IllegalArgumentException if the value is out of range
     */
    public SharedConsumerBuilder invisibleTime(Duration time) {
        if (Settings.given("invisibleTime", time).compareTo(SHORTEST_INVISIBLE) < 0
                || time.compareTo(LONGEST_INVISIBLE) > 0) {
            throw new IllegalArgumentException("invisibleTime must be 1 s to 3 days, got " + time);
        }
        invisibleTime = time;
        return this;
    }

    /**
     * How long the listener may take for a message; default 15 minutes. The consumer then stops renewing the lease, and
     * the message is delivered again. The thread stays occupied until the listener returns.
     *
     * <p>A message that has waited this long for a free thread is released without an attempt; see {@link #takeBatch}.
     *
     * @throws IllegalArgumentException if the value is not positive
     */
    public SharedConsumerBuilder consumeTimeout(Duration timeout) {
        consumeTimeout = Settings.positive("consumeTimeout", timeout);
        return this;
    }

    /**
     * Starts a consumer that calls this listener, several threads at once.
     *
     * @throws IllegalArgumentException if there is no subscription, a broker rejects a filter, the NameServer list is
     *     empty or malformed, or a TLS file is unusable
     */
    public SharedConsumer start(SharedListener listener) {
        return new SharedConsumer(subscribed(), Settings.given("listener", listener));
    }
}
