package io.triadmq.chaos.workload.pop;

import java.util.HashSet;
import java.util.Set;

/**
 * Tracks the POP messages that were delivered but not acknowledged, so that the workload can wait for their redelivery.
 * Thread-safe.
 */
final class Unacknowledged {
    private final Set<Long> values = new HashSet<>();
    private final Set<Long> finished = new HashSet<>();

    synchronized void given(long value) {
        // A delayed response may hold a message that another consumer has acknowledged since.
        if (!finished.contains(value)) {
            values.add(value);
        }
    }

    /** @param certainly whether the broker has confirmed it */
    synchronized void acknowledged(long value, boolean certainly) {
        values.remove(value);
        if (certainly) {
            finished.add(value);
        }
    }

    synchronized int size() {
        return values.size();
    }
}
