package io.triadmq.protocol.deadletter;

/** The requests about blocking messages and dead letters. They share the number range of TriadMQ's other requests. */
public final class DeadLetterCode {
    /**
     * Tool to leader: moves the message that blocks a queue or a key to the dead letters. Fields {@code group}, {@code topic}, {@code
     * queueId} and {@code queueOffset}. Answer: {@link SkipResult}. ILLEGAL_OPERATION says why the message cannot be skipped now.
     */
    public static final int SKIP_MESSAGE = 21230;

    /** Tool to leader. Field {@code group}. Answer: a JSON list of {@link BlockingMessage}. */
    public static final int LIST_BLOCKING_MESSAGES = 21231;

    /** Tool to leader. Fields {@code topic} and {@code queueId}. Answer: {@link DeadLetterStates}, and the field {@link #TRACKED}. */
    public static final int GET_DEAD_LETTER_STATES = 21232;

    /**
     * Tool to leader: sets the {@code state} of the dead letters from {@code beginOffset} to {@code endOffset}, exclusive. Further
     * fields: {@code topic} and {@code queueId}.
     */
    public static final int MARK_DEAD_LETTERS = 21233;

    /**
     * Leader to TriadMQ's consumer: give up a message. Fields {@code topic}, {@code brokerName}, {@code queueId} and {@code
     * queueOffset}. Answer: the field {@link #ANSWER}.
     */
    public static final int SKIP_IN_CONSUMER = 21234;

    /** The name of a {@link SkipAnswer}. */
    public static final String ANSWER = "answer";

    /**
     * A field of a send to a retry topic, with {@link #LETTER_QUEUE} and {@link #LETTER_POSITION}: the message is stored only if the
     * consumer group's dead letter at this offset is open. Otherwise the answer is ILLEGAL_OPERATION.
     */
    public static final String LETTER_OFFSET = "letterOffset";

    public static final String LETTER_QUEUE = "letterQueueId";

    /** The dead letter's position in the log. */
    public static final String LETTER_POSITION = "letterPosition";

    /**
     * A field of a send to a retry topic: the number of dead letters in the body, which is a {@link ResendBatch}. With {@link
     * #LETTER_QUEUE}, each is stored only if it is open. The answer has the field {@link #STORED}, or is the failure of the first.
     */
    public static final String LETTERS = "letters";

    /** How many of the first dead letters of a batch are stored. */
    public static final String STORED = "stored";

    /** In the answer to {@link #GET_DEAD_LETTER_STATES}: every node understands {@link #LETTERS} and {@link #LETTER_OFFSET}. */
    public static final String TAKES_BATCHES = "takesBatches";

    /** Always true. Clients of 0.8.0 need it. */
    public static final String TRACKED = "tracked";

    private DeadLetterCode() {}
}
