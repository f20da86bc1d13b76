package io.triadmq.sim;

/** The guarantees that a run can exercise. A judge notes one when the run has reached the situation in which it could break. */
enum Guarantee {
    DELIVERY,
    KEY_ORDER,
    DELAY,
    TAG_FILTER,
    ROLLBACK,
    /** A producer has retried a send that was already stored. */
    STORED_ONCE,
    /** A queue has moved between the members of an orderly consumer group. */
    ONE_OWNER,
    FORMER_OWNER_FENCED,
    NO_REDELIVERY,
    /** A saved offset was read before and after a change of leader. */
    OFFSETS_NEVER_FALL,
    /** A saved offset was read while its queue had an unfinished message. */
    OFFSETS_WAIT,
    RESET_TO_BEGIN,
    RESET_TO_NOW,
    RETRY,
    DEAD_LETTER,
    /** An operator has skipped a message that blocked a queue or a key. */
    SKIP,
    PARKED_TRANSACTION,
    /** A node that leads a second time has checked a half message from its earlier term. */
    CHECK_AFTER_LEADING_AGAIN,
    MESSAGES_EXPIRE,
    YOUNG_MESSAGES_STAY,
    UNREAD_MESSAGES_STAY,
    /** A message has outlived its time to live before a listener got it. */
    TIME_TO_LIVE,
    ATOMIC_BATCH,
    /** A strict producer has sent a message behind one that failed. */
    STRICT_PRODUCER,
    RECALL,
    /** A named message was replaced or cancelled before it was due. */
    NAME_REMOVED,
    /** The same by a transaction that was still in doubt at the due time. */
    NAME_HELD,
    /** The same after the name had moved to another broker group. */
    NAME_MOVED,
    /** A named message has arrived after an earlier cancel of its name, or a later one that rolled back. */
    NAME_SURVIVED,
    REVOKED_LOGIN,
    REVOKED_RIGHT,
    EQUAL_REPLICAS,
    /** Two versions of an application with different subscriptions have run side by side. */
    ROLLOUT,
    ROLLOUT_IN_FAILOVER,
    /** A lane was created, used, left without a member, deleted and created again. */
    LANES,
    /** The progress of healthy members was judged beside a sick one. */
    SICK_MEMBER,
    /** Healthy members were judged after a rollback, a repair or malformed messages. */
    HEALTHY_CONSUMER,
    /** Objects of the archive were damaged, and it could be restored up to the present all the same, or again. */
    ARCHIVE_STAYS_FRESH,
    /** The restorable moment has stood still or moved back. */
    RESTORABLE_EARLIER,
    /** No restore from the damaged archive was possible. */
    RESTORABLE_NONE,
    /** Traffic was judged while a node was down, frozen or isolated. */
    AVAILABILITY,
    /** {@code explain} was asked about a message on which a listener had failed. */
    EXPLAINED_FAILURE,
    /** {@code explain} has named the message that blocks a queue or a key. */
    EXPLAINED_BLOCKER,
    /** {@code explain} was asked about a message that a listener had given up, and has handled later. */
    EXPLAINED_SECOND_DELIVERY
}
