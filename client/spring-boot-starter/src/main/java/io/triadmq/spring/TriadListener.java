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
 *
 * <p><b>Validation.</b> A wrong annotation fails the start and names the method. The brokers check {@code sql} at the
 * start if the topic exists, and otherwise later, with a warning in the log. {@code shared} excludes {@code orderly},
 * {@code batchSize}, {@code maxRetries} and {@code batched}, and {@code broadcasting} excludes {@code shared} and
 * {@code once}.
 *
 * <p><b>Parameters.</b> Without {@code batchSize}, a {@code List} parameter is one JSON array. A header is converted to
 * its parameter's type, and may be absent with {@code required = false}, a {@code defaultValue} or an {@code Optional}.
 * A parameter of the type {@code MessageHeaders} gets the user properties and the headers of {@code TriadHeaders}.
 *
 * <p><b>Failures.</b> Without an error handler, a message is retried if the method or an interceptor throws, and is
 * delivered again in a batch of its own. It becomes a dead letter if its body or a header is malformed, a required
 * header is missing, or the code throws {@code DeadLetterException}. {@code triad dlq show} prints the reason as
 * {@code DLQ_REASON}. Where the delivery is ordered, a message that cannot be converted is retried like any failure, so
 * its key does not go on without it. That applies to an {@code orderly} listener, and to a {@code shared} one with
 * order per key. To give such a message up, add the rule {@code .giveUp(DeadLetterException.class)}.
 *
 * <p><b>Once.</b> With {@code once}, the transaction begins where {@code @Transactional} would begin it, so the bean's
 * aspects run before it unless they are ordered after Spring's transaction advice. Add {@code @Transactional} only for
 * such aspects, or to choose the transaction manager, isolation or timeout. The starter marks the message as consumed
 * before it calls the method, so the database refuses {@code SET TRANSACTION ISOLATION LEVEL} inside the method. SQL
 * that ran earlier in the transaction, such as an aspect's {@code SET LOCAL}, stays in effect with every connection
 * pool. If the method rolls its connection back, the call fails.
 *
 * <p><b>Batches.</b> With {@code batched}, the starter flushes and clears JPA's persistence context and MyBatis's
 * session between the calls. Where calls cannot share a transaction safely, it commits earlier and logs the reason
 * once. A batch commits after a call that registers a transaction callback or binds a resource, as a transactional
 * event does, that changes a setting or filter of the {@code EntityManager}, or that leaves work to Hibernate's commit,
 * as the optimistic lock modes do. A call that uses {@code REQUIRES_NEW} rolls its batch back, and runs again alone. If
 * the transaction manager has a {@code TransactionExecutionListener} of the application, each call commits alone. A
 * call that is rolled back gets its rollback callbacks, even if it then succeeds alone.
 *
 * <p>A transaction's timeout applies to the whole batch. An aspect that would run before the transaction fails the
 * startup, because the aspect could no longer choose the database.
 *
 * <p><b>Broadcasting.</b> A broadcasting process starts at the next message, or at the oldest with
 * {@code fromBeginning}. Each running process needs its own {@code triadmq.listener.offset-directory}; the start fails
 * if another holds it. Each process that gives up on a message writes a dead letter of its own.
 *
 * <p><b>From rocketmq-spring.</b> A method with this annotation replaces a {@code RocketMQMessageListener} class, and
 * {@code ReceivedMessage} replaces {@code MessageExt}. An error handler replaces {@code delayLevelWhenNextConsume} and
 * {@code suspendCurrentQueueTimeMillis}. The local offsets of a broadcasting listener are not taken over.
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
