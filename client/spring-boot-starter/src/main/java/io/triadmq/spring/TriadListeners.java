package io.triadmq.spring;

import java.time.Duration;
import java.util.Set;

/**
 * Controls this process's listeners by their consumer group. Thread-safe; listeners and error handlers may call it too. An unknown
 * consumer group causes an {@code IllegalArgumentException}.
 *
 * <p>The listeners start before the web server and before any {@code ApplicationRunner}, but after the beans'
 * initialization methods. With {@code triadmq.listener.auto-startup=false}, the application starts them through the
 * {@code Lifecycle} bean {@code triadListeners}. When the application stops, running calls finish and offsets are
 * saved, after the web server stops and before any bean is destroyed.
 *
 * <p>{@code awaitIdle} waits for asynchronous sends, rows in the outbox table, transactions that have begun to commit,
 * and the retries of orderly and broadcasting listeners. It does not wait for one-way sends, for the application's own
 * threads, or for concurrent listeners' retries that are not due. With authentication, the user needs Get on the
 * cluster, the topics and the consumer groups.
 */
public interface TriadListeners {
    /** The consumer groups of all {@link TriadListener} methods. */
    Set<String> groups();

    /**
     * Begins no more calls until {@link #resume}, and returns at once. The listener stays a member, so its queues wait for it; the
     * messages of a shared listener go to the other members. A pause lasts through a stop and a start.
     */
    void pause(String group);

    void resume(String group);

    boolean isPaused(String group);

    /** Joins the consumer group, unless the listener runs already. A paused listener joins when it is resumed. */
    void start(String group);

    /** Leaves the consumer group, whose other members take over. It waits for running calls, unless one of them calls it. */
    void stop(String group);

    boolean isRunning(String group);

    /**
     * For tests: waits until the listeners have processed all messages that were sent or committed so far, and all messages that
     * those calls have sent in turn. It does not wait for a paused or stopped listener, or for a delayed message that is not due. A
     * listener must not call it.
     *
     * @throws IllegalStateException after the timeout or an interrupt; the message names the unfinished work
     */
    default void awaitIdle(Duration timeout) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot wait for its listeners");
    }
}
