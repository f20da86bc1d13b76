package io.triadmq.broker.service.messaging.health;

import io.triadmq.broker.service.messaging.deadletter.MemberCalls;
import org.jspecify.annotations.Nullable;

/**
 * The part of a backlog that the members should be working on.
 *
 * @param undelivered messages that the members could have, and have not fetched
 * @param leased POP messages in their first attempt
 * @param pulled messages that push consumers have pulled and not committed. Some may be finished behind a slow one
 * @param untraced the push consumers' backlog in queues whose pulls the leader has not seen
 * @param popped whether the members lease their messages, so that the leader sees each acknowledgement
 */
record Unfinished(long undelivered, long leased, long pulled, long untraced, boolean popped) {
    static final Unfinished NONE = new Unfinished(0, 0, 0, 0, /* popped= */ false);

    Unfinished plus(Unfinished other) {
        return new Unfinished(
                undelivered + other.undelivered,
                leased + other.leased,
                pulled + other.pulled,
                untraced + other.untraced,
                popped || other.popped);
    }

    /**
     * Whether messages wait. A call may take long, so a single message does not count, and neither do the calls of a member that has
     * a free thread.
     *
     * @param work the members' own answer, which is more exact than their offsets; null if there is none
     */
    boolean hasWaiting(MemberCalls.@Nullable Work work) {
        long held = work == null ? pulled + untraced : work.unfinished() > 0 ? work.unfinished() : untraced;
        return undelivered > 0 || leased + held > Math.max(1, work == null ? 0 : work.running());
    }
}
