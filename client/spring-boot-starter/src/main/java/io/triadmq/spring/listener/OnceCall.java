package io.triadmq.spring.listener;

import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.internal.batch.ExpiryChecks;
import io.triadmq.spring.transaction.OnceTransaction;
import java.lang.reflect.Method;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.TargetSource;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopContext;
import org.springframework.aop.framework.DefaultAdvisorChainFactory;
import org.springframework.aop.framework.ReflectiveMethodInvocation;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.util.ReflectionUtils;

/**
 * Calls a listener method with {@code once} through the advice of its bean's proxy, so that an aspect can choose the database first.
 * The transaction begins where {@code @Transactional} would begin it, or else after all advice. The marks come directly before the method.
 *
 * <p>The call runs the proxy's advice itself. Advice added to the proxy would reach every other caller too, and would lie outside
 * a proxy that is nested in it, as in a scoped bean.
 */
record OnceCall(
        OnceTransaction once,
        boolean limitedByPool,
        Method method,
        List<ReceivedMessage> messages,
        Function<List<ReceivedMessage>, @Nullable Object[]> arguments) {

    private interface Work {
        void run() throws Throwable;
    }

    /** A checked exception is the cause of an {@code UndeclaredThrowableException}. */
    void run(Object bean) {
        unchecked(() -> call(bean, arguments.apply(messages)));
    }

    /** @param given the arguments for all messages, which an aspect may have replaced */
    private void call(Object bean, @Nullable Object[] given) throws Throwable {
        if (!(bean instanceof Advised proxy)) {
            inTransaction(() -> callWithLive(bean, given));
            return;
        }
        TargetSource source = proxy.getTargetSource();
        Object target = Objects.requireNonNull(source.getTarget(), "the listener's proxy has no target");
        Object exposed = proxy.isExposeProxy() ? expose(proxy) : null;
        try {
            new ReflectiveMethodInvocation(proxy, target, method, given, target.getClass(), advice(proxy, target)) {
                @Override
                protected @Nullable Object invokeJoinpoint() throws Throwable {
                    call(Objects.requireNonNull(getThis()), getArguments());
                    return null;
                }
            }.proceed();
        } finally {
            if (proxy.isExposeProxy()) {
                expose(exposed);
            }
            source.releaseTarget(target);
        }
    }

    private List<Object> advice(Advised proxy, Object target) {
        List<Object> chain = new ArrayList<>();
        for (Object advice : DefaultAdvisorChainFactory.INSTANCE.getInterceptorsAndDynamicInterceptionAdvice(
                proxy, method, target.getClass())) {
            if (advice instanceof TransactionInterceptor) {
                chain.add((MethodInterceptor) invocation -> {
                    inTransaction(() -> once.surround(() -> unchecked(invocation::proceed)));
                    return null;
                });
            }
            chain.add(advice);
        }
        return chain;
    }

    private void inTransaction(Runnable transaction) throws Throwable {
        checked(limitedByPool ? () -> once.whenPoolHasRoom(transaction) : transaction);
    }

    /** The wait for the pool comes after the consumer's own check. */
    private void callWithLive(Object bean, @Nullable Object[] given) {
        List<ReceivedMessage> live =
                messages.stream().filter(message -> !ExpiryChecks.drop(message)).toList();
        if (!live.isEmpty()) {
            once.run(
                    live,
                    fresh -> ReflectionUtils.invokeMethod(
                            method, bean, fresh.size() == messages.size() ? given : arguments.apply(fresh)));
        }
    }

    /** Sets {@link AopContext#currentProxy}, which has no public setter, and returns its former value. */
    private static @Nullable Object expose(@Nullable Object proxy) throws NoSuchMethodException {
        Method setter = AopContext.class.getDeclaredMethod("setCurrentProxy", Object.class);
        ReflectionUtils.makeAccessible(setter);
        return ReflectionUtils.invokeMethod(setter, null, proxy);
    }

    private static void unchecked(Work work) {
        try {
            work.run();
        } catch (Throwable e) {
            ReflectionUtils.rethrowRuntimeException(e);
        }
    }

    /** Aspects are to see the exception that the method threw. */
    private static void checked(Runnable work) throws Throwable {
        try {
            work.run();
        } catch (UndeclaredThrowableException e) {
            throw Objects.requireNonNullElse(e.getUndeclaredThrowable(), e);
        }
    }
}
