package io.triadmq.broker.service.outcome;

/** Why a service refused a request. Each protocol maps these to its own status codes. */
public enum Cause {
    /** The request contradicts itself or the broker's state. */
    INVALID_REQUEST,
    /** One parameter is outside its allowed range. */
    INVALID_PARAMETER,
    /** A message is too large, malformed or has contradictory properties. */
    ILLEGAL_MESSAGE,
    /** A setting of the broker, the topic or the consumer group forbids the request. */
    FORBIDDEN,
    NO_SUCH_TOPIC,
    NO_SUCH_GROUP,
    NO_SUCH_USER,
    /** The operation does not apply to the message that it names, for example a recall after the delivery. */
    ILLEGAL_OPERATION,
    /** The object has changed since the sender of a conditional change read it. */
    STALE_CHANGE,
    /** The broker does not know the consumer's subscription yet. The client may retry after its next heartbeat. */
    NO_SUBSCRIPTION,
    /** A filter expression has a syntax error. */
    INVALID_FILTER,
    /** The consumer no longer holds the popped message, or never did. */
    NOT_LEASED,
    /** The request names a mode that this broker does not have. */
    UNSUPPORTED,
    /** The broker lacks information that it needs, for example the members of a consumer group. The client may retry. */
    NOT_READY,
    /** The broker could not read its store. */
    READ_FAILED,
    /** Too much work is queued. The client may retry later. */
    OVERLOADED,
    /** The user or the topic has used up a rate quota. The client may retry later. */
    OVER_QUOTA,
    /** The topic's keys are being moved to other queues. The client may retry in a moment. */
    LAYOUT_CHANGING,
    /** The key belongs in another queue. The detail is a {@code QueueLayout.asRefusal()}. */
    LAYOUT_CHANGED,
    DISK_FULL
}
