package io.triadmq.protocol.explain;

/** What one consumer group has done with one message. */
public enum GroupState {
    /** A listener's consumer has committed or acknowledged the message, and has reported no failure of its last delivery. */
    DONE,
    /** The consumer group's filter excludes the message. */
    FILTERED,
    /** When the message entered its queue, the consumer group took only its own lane's messages, or only those without a lane. */
    OTHER_LANE,
    /** The message names a lane that the consumer group has deleted, or that no consumer group has had. It waits until that lane is created. */
    LANE_MISSING,
    /** The consumer group began to read the queue after the message. */
    STARTED_AFTER,
    /** A reset has moved the consumer offset past the message. A listener may have had it before. */
    RESET_PAST,
    /** A member's filter has left the message out, although another version of the application wanted it. */
    PASSED_OVER,
    /** The members had conflicting filters, and only some took the message. It was dropped if one of the other members read its queue. */
    FILTER_CONFLICT,
    /** The consumer offset is past the message, but the broker does not know whether a consumer received or finished it. */
    PASSED,
    /** The consumer group has not committed the message yet, and the broker sees no obstacle. */
    WAITING,
    /** No connected member subscribes to the topic. */
    NO_MEMBER,
    /** An operator has paused the consumer group. */
    PAUSED,
    /** The topic's settings do not let consumers read the queue. */
    UNREADABLE,
    /** The message is kept for another version of the application. */
    ROLLOUT,
    /** The topic's queues have changed, and the consumer group must first finish the older messages. */
    BARRIER,
    /** An earlier message holds this one up; see {@link GroupStory#blocker}. */
    BLOCKED,
    /** A consumer has the message, and has not finished it. The call may hang; see {@link Attempts#seconds}. */
    IN_PROGRESS,
    /** An orderly listener fails on the message, and retries it in place. */
    FAILING,
    /** The listener has failed, and a retry is scheduled or due. */
    RETRYING,
    /** The consumer group has given the message up. */
    DEAD_LETTER,
    /** An operator has skipped the message, which made it a dead letter. */
    SKIPPED,
    /** The members broadcast, so only they know their offsets. */
    BROADCAST,
    /** The broker has sent a state that this client does not know. */
    UNKNOWN,
    /** A pull consumer has committed past the message. It also does that after a seek, or after a failure under auto-commit. */
    COMMITTED,
    /** RocketMQ's POP consumer has acknowledged a redelivery. Beyond its own retry limit, it does that without calling the listener. */
    ACKNOWLEDGED,
    /** The listener has failed, and the application's error handler has dropped the message. */
    DROPPED,
    /** The message's time to live has ended at {@link GroupStory#timeMillis}, and the broker does not deliver it any more. */
    TTL_EXPIRED,
    /** As {@link #DONE}, but the time to live is over now. The message may have expired before it reached the listener. */
    DONE_OR_EXPIRED,
    /** The consumer group or an operator has given the message up, and its dead letter was purged, or deleted by retention. */
    PURGED
}
