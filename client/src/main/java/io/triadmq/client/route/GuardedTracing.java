package io.triadmq.client.route;

import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.Tracing;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.PropertyName;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the exceptions of an application's {@link Tracing} from affecting messages. It is as thread-safe as its delegate.
 */
public final class GuardedTracing implements Tracing {
    private static final Logger LOG = LoggerFactory.getLogger(GuardedTracing.class);

    private static final Sending NO_SENDING = (stored, failure) -> {};
    private static final Consuming NO_CONSUMING = consumed -> {};

    private final Tracing guarded;
    private final AtomicLong failures = new AtomicLong();

    private GuardedTracing(Tracing guarded) {
        this.guarded = guarded;
    }

    /** @return null for null, so that a client without tracing has no overhead */
    public static @Nullable Tracing of(@Nullable Tracing tracing) {
        return tracing == null ? null : new GuardedTracing(tracing);
    }

    @Override
    public Sending sending(Send send, BiConsumer<String, String> properties) {
        return guardSend(() -> guarded.sending(send, checked(properties)));
    }

    private Sending guardSend(Supplier<Sending> begin) {
        try {
            Sending sending = begin.get();
            return (stored, failure) -> {
                try {
                    sending.ended(stored, failure);
                } catch (RuntimeException | LinkageError e) {
                    failed(e);
                }
            };
        } catch (RuntimeException | LinkageError e) { // a LinkageError comes from a wrong library version
            failed(e);
            return NO_SENDING;
        }
    }

    @Override
    public void writingToOutbox(Send send, BiConsumer<String, String> properties) {
        guard(() -> guarded.writingToOutbox(send, checked(properties)));
    }

    @Override
    public Sending relaying(Send send) {
        return guardSend(() -> guarded.relaying(send));
    }

    @Override
    public boolean supportsBatches() {
        return guarded.supportsBatches();
    }

    @Override
    public Consuming consuming(Consumption consumption) {
        try {
            Consuming consuming = guarded.consuming(consumption);
            return new Consuming() {
                @Override
                public void ended(boolean consumed) {
                    guard(() -> consuming.ended(consumed));
                }

                @Override
                public void suspend() {
                    guard(consuming::suspend);
                }

                @Override
                public void resume() {
                    guard(consuming::resume);
                }
            };
        } catch (RuntimeException | LinkageError e) {
            failed(e);
            return NO_CONSUMING;
        }
    }

    @Override
    public void refused(String group, Message message, SendRefusedException refusal) {
        guard(() -> guarded.refused(group, message, refusal));
    }

    @Override
    public void expired(String group, ReceivedMessage message) {
        guard(() -> guarded.expired(group, message));
    }

    private void guard(Runnable event) {
        try {
            event.run();
        } catch (RuntimeException | LinkageError e) {
            failed(e);
        }
    }

    /** Rejects a tracing's property that is reserved, or would corrupt the message's encoded properties. */
    private static BiConsumer<String, String> checked(BiConsumer<String, String> properties) {
        return (name, value) -> {
            String pair = name + value;
            if (name.isEmpty()
                    || value.isEmpty()
                    || PropertyName.RESERVED.contains(name)
                    || pair.indexOf(MessageProperties.NAME_SEPARATOR) >= 0
                    || pair.indexOf(MessageProperties.PAIR_SEPARATOR) >= 0) {
                throw new IllegalArgumentException("invalid message property: '" + name + "' = '" + value + "'");
            }
            properties.accept(name, value);
        };
    }

    /** Logs only the 1st, 2nd, 4th, 8th failure and so on, because a broken tracing fails for every message. */
    private void failed(Throwable why) {
        long count = failures.incrementAndGet();
        if (Long.bitCount(count) == 1) {
            LOG.warn(
                    "{} failed, {} time(s) so far; the message is not affected",
                    guarded.getClass().getName(),
                    count,
                    why);
        }
    }
}
