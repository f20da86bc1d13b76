package io.triadmq.sim;

import org.jspecify.annotations.Nullable;

/**
 * A broken promise.
 *
 * @param at when the violation was certain
 */
record Violation(Kind kind, String text, long at, Oracle.@Nullable Sent message) {
    enum Kind {
        /** A new consumer group that reads everything does not get an acknowledged message. */
        LOST,
        /** The message is stored, but a consumer group does not get it. */
        NOT_DELIVERED,
        REORDERED,
        EARLY,
        /** A message arrives with another body, tag, key or property than it was sent with. */
        ALTERED,
        /** The message was refused, its transaction has not committed, or it does not match the subscription. */
        MUST_NOT_ARRIVE,
        /** A new consumer group gets a message of a deleted topic. */
        DELETED_ARRIVES,
        /** A message has two offsets, or an offset has two messages. */
        NOT_STORED_ONCE,
        TWO_OWNERS,
        FORMER_OWNER_SAVES,
        /** A consumer group gets a finished message again, although none of its members has failed. */
        REDELIVERED,
        OFFSET_FALLS,
        OFFSET_PASSES_UNFINISHED,
        RESET_IGNORED,
        /** A retry comes early, or a message gets too many or too few attempts. */
        WRONG_RETRY,
        DEAD_LETTER_MISSING,
        /** A skip fails, stores no dead letter, or does not keep its message away. */
        WRONG_SKIP,
        /** A transaction is parked too early or too late, or stays open although its producer knows the outcome. */
        WRONG_CHECKS,
        NEVER_EXPIRES,
        /** A listener gets a message after its time to live. */
        DELIVERED_LATE,
        /** A consumer group passes a message whose time to live is not over. */
        EXPIRED_EARLY,
        BATCH_TORN,
        STRICT_ORDER_BROKEN,
        RECALL_BROKEN,
        /** A named message arrives although it was replaced or cancelled in time. */
        NAME_IGNORED,
        REPLICAS_DIFFER,
        /** During a fault, something does not flow that the fault does not concern. */
        STALLED,
        /** A sick member costs its consumer group more than its own share, or a safeguard delays healthy members. */
        HELD_UP,
        REVOKED_LOGIN,
        /** A node allows a request that the user's rules deny, or the reverse. */
        WRONG_RIGHTS,
        /** A restore does not reach the moment that the leader reports, or reaches a later one. */
        WRONG_RESTORABLE_MOMENT,
        /** {@code explain} says "done" of a message that no listener of the consumer group has finished. */
        FALSE_DONE,
        /** {@code explain} says that a consumer group has left out a message that it got. */
        FALSE_LEFT_OUT,
        /** {@code explain} says "given up" of a message that never was, or that a listener has handled since. */
        FALSE_GIVEN_UP,
        /** {@code explain} names another false state or cause. */
        FALSE_STATE,
        /** The next step that {@code explain} names would repeat an effect, and has no warning. */
        UNSAFE_ADVICE,
        /** {@code explain} has searched everything, and misses a stored message. */
        NOT_FOUND,
        /** Sends still fail after the faults. */
        SENDS_FAIL,
        /** A server, a client, a command or the simulation itself threw. */
        CRASH
    }
}
