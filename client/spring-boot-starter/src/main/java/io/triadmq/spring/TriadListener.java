package io.triadmq.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Calls a {@code void} method of a singleton bean for each message. A return consumes the message, and an exception has it
 * retried. A malformed message becomes a dead letter.
 *
 * <p>The method may take a payload or Spring's {@code Message<T>}, parameters with {@code @Header} or {@code @Headers}, the {@code
 * ReceivedMessage} and, if it is orderly, an {@code OrderlyContext}. Text attributes may contain <code>${property}</code> and
 * <code>#{expression}</code>.
 *
 * <p>The methods of one consumer group share a consumer. They may differ only in topic, filter, {@link #batchSize}, {@link #once}
 * and {@link #errorHandler}. A property such as {@code triadmq.listener.groups.shipping.threads} replaces an attribute.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface TriadListener {
    /** One or more topics. */
    String[] topic();

    /** The consumer group. */
    String group();

    /**
     * States that the consumer group is the lane of this name, so that the listener does not start before that lane exists. Every
     * listener passes a message's lane on to the messages that its thread sends, with or without this attribute.
     */
    String lane() default "";

    /** Selects messages by tag: {@code paid || shipped}. Methods of one consumer group may divide a topic by tags. */
    String tags() default "*";

    /** Selects messages by an SQL92 expression over their properties, instead of by {@link #tags}. */
    String sql() default "";

    /** Delivers the messages of each queue, and so of each key, in order. A failing message blocks its queue. */
    boolean orderly() default false;

    /** Lets an orderly listener process different keys of one queue at the same time. */
    boolean keysInParallel() default false;

    /** The name of an {@code AllocationStrategy} bean that divides the queues among the members. The default is {@code averagely()}. */
    String allocation() default "";
    /** Has the members of the consumer group share messages instead of queues (POP). */
    boolean shared() default false;

    /**
     * Gives every process of the consumer group all messages. A failing message is retried in place, and blocks its queue meanwhile.
     * The offsets outlast the process only with {@code triadmq.listener.offset-directory}.
     */
    boolean broadcasting() default false;

    /**
     * Runs the method in a database transaction that also records the message's id, and skips duplicates. Its database changes and
     * its sends then happen exactly once. Every exception rolls that transaction back.
     */
    boolean once() default false;

    /**
     * With {@link #once}, lets up to 500 waiting messages share one transaction, also those of different keys with {@link
     * #keysInParallel}. Their calls share its locks and its snapshot. A call that registers a transaction callback ends its
     * batch, and an interceptor without {@link ListenerInterceptor#batchKey} turns batching off. After any failure the transaction
     * rolls back, and each message runs again in its own. Only a message that fails alone uses an attempt.
     */
    boolean batched() default false;

    /** With {@link #batched}, a transaction commits after this many milliseconds instead of beginning another call. */
    int batchMillis() default 250;

    /**
     * The most messages in one call; the method then takes a list for each parameter. The messages of a failed call are
     * retried one per call. The default, 0, passes a single message.
     */
    int batchSize() default 0;

    /**
     * The most threads that call the consumer group's methods. The default, 0, uses {@code triadmq.listener.threads}. If neither is set,
     * the listeners with {@link #once} together take less than half of their connection pool.
     */
    int threads() default 0;

    /**
     * Retries before a message becomes a dead letter. The default, -1, means no limit for an orderly listener, 16 for a
     * broadcasting one, and otherwise the consumer group's setting on the brokers.
     */
    int maxRetries() default -1;

    /** Starts a new consumer group at the oldest message, instead of at the consumer group's creation. */
    boolean fromBeginning() default false;

    /** The name of a {@link ListenerErrorHandler} bean. The default is the only or primary one, if there is one. */
    String errorHandler() default "";

    /** With {@code false}, the listener waits for {@link TriadListeners#start}. */
    String autoStartup() default "true";
}
