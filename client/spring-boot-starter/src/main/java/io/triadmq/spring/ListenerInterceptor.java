package io.triadmq.spring;

import io.triadmq.client.ReceivedMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Surrounds each call of a listener method: it runs after the conversion, before the transaction begins, and until that has ended.
 * All beans of this type apply to all listeners, in their {@code @Order}. With {@link TriadListener#batched}, one
 * interception surrounds all calls that share a transaction, which they do only if every interceptor overrides
 * {@link #batchKey}. Must be thread-safe.
 *
 * <p>If any interceptor lacks {@code batchKey}, the starter does not batch, and logs a warning at startup. With
 * batches, the interceptors run outside the traces of the single calls. If an interceptor skips a batch or swallows its
 * failure, the starter redelivers the messages one by one.
 *
 * <p>An aspect on the listener bean can choose a tenant too. If the method is transactional, give the aspect an order,
 * so that it runs first.
 */
@FunctionalInterface
public interface ListenerInterceptor {
    /** One call of a listener method. */
    interface Call {
        /** The consumer group. */
        String group();

        /** One message, or those of a batch. A batch may commit early; after {@link #proceed}, this returns the committed ones. */
        List<ReceivedMessage> messages();

        /** Runs the further interceptors and the method. */
        void proceed() throws Exception;
    }

    /** A return consumes the messages, also without {@link Call#proceed}. An exception counts as the method's. */
    void intercept(Call call) throws Exception;

    /** Only messages with equal keys share a batch. An interceptor that chooses a tenant returns the tenant, and one that treats all messages alike a constant. */
    default @Nullable Object batchKey(ReceivedMessage message) {
        return null;
    }
}
