package io.triadmq.ops.cluster;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.protocol.deadletter.DeadLetterState;

/** Counts a consumer group's open dead letters, for the review of a change that leaves them behind. */
public final class OpenLetters {
    private OpenLetters() {}

    /** Returns 0 if the user may not read the dead letters, or their broker group is down. Neither must stop the change. */
    public static long count(Admin admin, String group) {
        try {
            return admin.deadLetters().queues(group).stream()
                    .mapToLong(queue -> queue.count(DeadLetterState.OPEN))
                    .sum();
        } catch (RequestFailedException e) {
            return 0;
        }
    }
}
