package io.triadmq.spring.listener;

import io.triadmq.client.Filter;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.internal.intercept.PassedLane;
import io.triadmq.spring.ListenerErrorHandler;
import io.triadmq.spring.ListenerInterceptor;
import io.triadmq.spring.transaction.OnceTransaction;
import java.lang.reflect.Method;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * A validated {@link TriadListener} method.
 *
 * @param name class and method, for errors
 * @param batchSize the most messages in one call, or in one transaction of a {@code batched} method; at least 1
 * @param bean the proxy, if the bean has one
 * @param limitedByPool whether the connection pool limits the calls with {@code once}, because the application has set no threads
 */
record ListenerMethod(
        String name,
        List<String> topics,
        Filter filter,
        int batchSize,
        Object bean,
        Method method,
        Signature signature,
        @Nullable OnceTransaction once,
        boolean limitedByPool,
        List<ListenerInterceptor> interceptors,
        @Nullable ListenerErrorHandler errorHandler) {

    /**
     * Calls the method through the interceptors.
     *
     * @param arguments returns the method's arguments for some or all of the messages
     */
    void call(
            String group, List<ReceivedMessage> messages, Function<List<ReceivedMessage>, @Nullable Object[]> arguments)
            throws Exception {
        intercept(group, () -> messages, () -> {
            if (once == null) {
                ReflectionUtils.invokeMethod(method, bean, arguments.apply(messages));
            } else {
                new OnceCall(once, limitedByPool, method, messages, arguments).run(bean);
            }
        });
    }

    /** Runs work on the messages inside the interceptors. The work wraps a checked exception in an {@code UndeclaredThrowableException}. */
    void intercept(String group, Supplier<List<ReceivedMessage>> messages, Runnable work) throws Exception {
        try (PassedLane _ = PassedLane.of(messages.get().getFirst())) {
            new Step(this, group, messages, work, 0).proceed();
        }
    }

    /** Equal for the messages that may share a call. The sends of a call can have only one lane. */
    List<@Nullable Object> batchKey(ReceivedMessage message) {
        return batchSize == 1
                ? List.of()
                : Stream.<@Nullable Object>concat(
                                Stream.of(message.lane()), interceptors.stream().map(each -> each.batchKey(message)))
                        .toList();
    }

    private record Step(
            ListenerMethod listener,
            String group,
            Supplier<List<ReceivedMessage>> covered,
            Runnable work,
            int interceptor)
            implements ListenerInterceptor.Call {
        @Override
        public List<ReceivedMessage> messages() {
            return covered.get();
        }

        @Override
        public void proceed() throws Exception {
            if (interceptor < listener.interceptors.size()) {
                listener.interceptors
                        .get(interceptor)
                        .intercept(new Step(listener, group, covered, work, interceptor + 1));
                return;
            }
            try {
                work.run();
            } catch (UndeclaredThrowableException e) {
                throw e.getUndeclaredThrowable() instanceof Exception checked ? checked : e;
            }
        }
    }
}
