package io.triadmq.protocol.transport;

import io.triadmq.protocol.budget.Budget;
import java.time.Duration;
import java.util.List;

/**
 * Accepts connections on one or more ports and hands their requests to one {@link RequestHandler}. Implementation:
 * {@code NettyRpcServer}.
 */
public interface RpcServer extends AutoCloseable {
    /** The ports it listens on, in the order of the configuration; port 0 is replaced by the port chosen. */
    List<Integer> ports();

    /** Number of open connections. */
    int connectionCount();

    /** Number of connections that the server has closed because too many were open. */
    default long refusedConnections() {
        return 0;
    }

    /** The memory that its connections share. */
    default List<Budget> budgets() {
        return List.of();
    }

    /** Number of open connections that have finished a TLS handshake. */
    default int tlsConnectionCount() {
        return 0;
    }

    /** Number of open connections that have sent bytes without TLS. */
    default int plainConnectionCount() {
        return connectionCount();
    }

    /**
     * Runs {@code completions} on the calling thread; the connections that it answers are woken once, when it returns.
     * For a thread that completes many answers in a row. Others' answers to the same connections wait meanwhile, so it
     * must not block.
     */
    void coalesce(Runnable completions);

    /**
     * Stops accepting, and closes every connection without dropping the one-way requests that its peer has written. The
     * server ends its own output, and reads on until the peer closes the connection too, or falls silent. Call {@link
     * #close} afterwards.
     *
     * @param timeout the longest wait; the server then closes the remaining connections
     */
    default void drain(Duration timeout) {}

    /** Stops accepting, closes every connection, waits at most two seconds. */
    @Override
    void close();
}
