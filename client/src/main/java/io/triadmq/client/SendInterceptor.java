package io.triadmq.client;

/**
 * Adds properties to every message that an application sends, such as the tenant or a request id. It runs once for each message, on
 * the thread that calls the send. It does not run for a {@linkplain Message#cancellation cancellation} or a reply. Must be thread-safe.
 *
 * <p>With Spring Boot, every bean of this type runs in its order for the sends of {@code TriadTemplate} and of the
 * starter's {@code Producer}, also inside a transaction. Such a bean must not depend on {@code TriadTemplate}; a static
 * bean method keeps it independent of its configuration class.
 */
@FunctionalInterface
public interface SendInterceptor {
    /**
     * May set user properties, the tag and the index keys. The send throws an {@code IllegalStateException} if this method changes the
     * sharding key, the priority, the name or the delay. If this method throws, the send throws the same exception and sends nothing.
     *
     * @param message a copy of the application's message
     */
    void intercept(Message message);
}
