package io.triadmq.sim;

/**
 * A named exception to a guarantee. A judge calls {@link Oracle#allow} when it accepts something that it would otherwise report, and
 * {@link Coverage} fails a batch in which too many seeds have needed the same allowance.
 *
 * <p>A timeout that applies to every seed is part of its guarantee, and is no allowance.
 *
 * <p>A cap limits the share of a batch's seeds that need the allowance, however often each seed does. Except for the
 * excuses, a cap is the share that was measured in 423 seeds plus 2 standard deviations of a batch of 100 seeds, and at
 * least 1 %. {@code .ci/sim 910001 500} prints the shares in other seeds.
 *
 * <p>{@link #REMEDY}, {@link #TRASH} and {@link #EARLY_BY_WRONG_CLOCKS} are the excuses. Two kinds of history are known
 * to need one. In the first, a broker group misses a deletion, and runs while every broker group that knows of the
 * deletion is down. In the second, a restore takes a {@code triad broker forget} back.
 *
 * <p>{@code EARLY_BY_WRONG_CLOCKS} applies to an early delayed message in these cases:
 *
 * <ul>
 *   <li>Its broker group was rebooted or restored with a majority of its clocks ahead, and so was a clock of another
 *       broker group.
 *   <li>Its broker group had started empty with a majority behind.
 *   <li>Its broker group's clocks were wrong, and the message is early by less than a witness's round trip of 2.5 s.
 * </ul>
 */
enum Allowance {
    /** Traffic stayed stuck until the run carried out a remedy from {@code triad status}. */
    REMEDY(2),
    /** A broker group acknowledged a message after a deletion that it had not confirmed, and an undelete found the message. */
    TRASH(2),
    /** A delayed message came early, because too many clocks were wrong. See {@link Faults#excuses}. */
    EARLY_BY_WRONG_CLOCKS(2),

    /** No new consumer group got an acknowledged message, because an operator or retention had given the message up. */
    GIVEN_UP(49),
    /** After a deletion or a lost store, a key's message is missing although a later message of the key is there. */
    GAP_AFTER_LOSS(2),
    /** The consumer groups needed longer than the audit's timeout to catch up, and made progress all the time. */
    SLOW_CATCH_UP(6),
    /** A wrong clock has moved a due time or an age, so a recall, a change of a name or {@code explain} disagrees with the true clock. */
    WRONG_CLOCK(1),

    /** A message that was sent before a reset came again. */
    REPEAT_AFTER_RESET(16),
    /** A later message came again, and a reset had failed with an unknown outcome. Such a reset may take effect at any time. */
    REPEAT_AFTER_FAILED_RESET(1),
    /** A message came again after a member had crashed or frozen. */
    REPEAT_AFTER_MEMBER_FAULT(38),
    /** A message came again after commits or acknowledgements may have failed. */
    REPEAT_AFTER_FAILED_REQUESTS(10),
    /** A message came again after a failover, in a shared consumer group or during an orderly consumer group's rebalance. */
    REPEAT_AFTER_FAILOVER(1),
    /** A concurrent or broadcasting consumer got a message again in a rebalance. */
    REPEAT_IN_REBALANCE(9),
    /** A queue's new owner did not continue the former owner's retry delay or count of attempts. */
    RETRY_AT_NEW_OWNER(24),
    /** An orderly member called its listener again, because it could not store a dead letter during an outage. */
    DEFERRED_DEAD_LETTER(1),

    /** A POP response with the message was lost, and used 1 attempt. */
    ATTEMPT_OF_LOST_RESPONSE(15),
    /** A shared member received the message, and a fault let the lease expire. That used 1 attempt. */
    ATTEMPT_OF_EXPIRED_LEASE(22),
    /** A leader may have stored a lease and lost its leadership before the response. That used 1 attempt. */
    ATTEMPT_IN_FAILOVER(10),
    /** A concurrent member was suspended during a call for longer than its consume timeout, and counted the call as failed. */
    CONSUME_TIMEOUT(1),
    /** A shared consumer group's offset passed a message that no listener had finished, and that may be a dead letter. */
    OFFSET_PASSES_DEAD_LETTER(12),

    /** A frozen member's call continued beside the queue's new owner. */
    FROZEN_OWNER(14),
    /** After a reset to now, a running member worked through older messages that it had fetched. */
    BUFFERED_AFTER_RESET(3),
    /** A skip stored no dead letter and said that there was nothing to skip, because a reset to now had passed the message. */
    SKIP_AFTER_RESET(2),
    /** After a reset to the beginning, a shared consumer group did not get one of its dead letters again. */
    DEAD_LETTER_AFTER_RESET(1),
    /** An orderly consumer group waited for a crashed member's locks to expire, because the leader had started after the crash. */
    LOCK_OF_UNSEEN_CRASH(1),
    /** After keys had moved, a transaction in doubt held up the later transactions of its key. */
    KEY_BEHIND_TRANSACTION(7),
    /** While a broker group was down, keyed sends were not required, because the queues were changing or the layout was out of reach. */
    KEYS_WAIT_FOR_LAYOUT(5),
    /** While a broker group was down, an orderly consumer group was not required to progress, because keys may have moved. */
    ORDER_WAITS_FOR_BROKER_GROUP(7),
    /** Beside a sick member, the healthy members handled less than their share, but within the tolerance. */
    UNEVEN_SHARE(1),
    /** A restarted leader waited for a version with a removed tag, because a failover may have kept its departure out of the log. */
    ABSENT_VERSION(1),

    /** An expired segment stayed, and a retry may point at it. */
    SEGMENT_KEPT_FOR_RETRY(1),
    /** A replica lacked messages or index rows that its retention may have deleted. */
    TRIMMED_REPLICA(12),

    /** A node accepted a revoked password, and could not know of the revocation. */
    UNKNOWN_REVOCATION(2),
    /** A user's rights were not judged at the end, because the last change was unconfirmed or a store was lost. */
    UNCONFIRMED_RIGHTS(10),

    /** A leader got one more round of checks, because a second fault had delayed its scrub of the archive. */
    DELAYED_SCRUB(2, 17),
    /** A leader that had started while uploads were denied got more time to repair the archive. */
    SLOW_ARCHIVE_REPAIR(4, 34),
    /** A restore reached a later moment than the leader reported, and the leader then moved its moment. */
    LATE_RESTORABLE_MOMENT(1, 6),
    /** The restorable moment was not judged, because the leader changed during the round of checks. */
    ARCHIVE_WITHOUT_LEADER(1, 6),

    /** {@code explain} named a reason for an uncommitted message that {@link GroupTruth} does not check. */
    EXPLAIN_UNCHECKED_STATE(76),
    /** {@code explain} reported a failed attempt that no listener had, and a lease or a call may have timed out. */
    EXPLAIN_TIMED_OUT_ATTEMPT(6),
    /** {@code explain} named a blocker that no listener was holding, and a fault may have left its lease or its last report behind. */
    EXPLAIN_ABANDONED_BLOCKER(1),
    /** {@code explain} wrongly said "given up" of a message that a node had served again without a leader, which records such reads. */
    EXPLAIN_UNRECORDED_READ(1);

    /** The highest share of a batch's seeds that may need this allowance. */
    final int capPercent;

    /** The same for a batch with {@code sim.archiveDamage}. */
    final int archiveDamageCapPercent;

    Allowance(int capPercent) {
        this(capPercent, capPercent);
    }

    Allowance(int capPercent, int archiveDamageCapPercent) {
        this.capPercent = capPercent;
        this.archiveDamageCapPercent = archiveDamageCapPercent;
    }

    /** Whether a seed with this allowance counts as excused. The excuses also share one cap, {@link Coverage#EXCUSED_CAP_PERCENT}. */
    boolean isExcuse() {
        return this == REMEDY || this == TRASH || this == EARLY_BY_WRONG_CLOCKS;
    }
}
