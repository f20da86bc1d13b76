package io.triadmq.protocol.internal;

/** The header field that continues a QUERY_MESSAGE. RocketMQ and brokers before 0.9.0 never send it. */
public final class KeySearchField {
    /**
     * In a response: the search has stopped at a limit, so older messages may match too. The same request with this field and its value
     * continues the search. Messages that arrive in between cause duplicates, which the client removes.
     */
    public static final String SKIP = "skipCandidates";

    private KeySearchField() {}
}
