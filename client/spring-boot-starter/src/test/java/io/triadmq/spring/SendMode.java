package io.triadmq.spring;

/**
 * Tells the mode of the applications in this test run. Spring reads {@code TRIADMQ_TRANSACTION_OUTBOX=true} from the environment, so
 * that variable runs all tests in outbox mode. A test may branch on the mode only for a difference that the manual lists.
 */
public final class SendMode {
    public static final String PROPERTY = "triadmq.transaction.outbox";
    public static final boolean OUTBOX = Boolean.parseBoolean(System.getenv("TRIADMQ_TRANSACTION_OUTBOX"));

    private SendMode() {}
}
