package io.triadmq.broker.store.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides which messages belong to a lane or to its parent. The parent is the consumer group that the lane was declared for. The
 * rule depends only on a message's log position and its property, so all nodes agree, and a message has at most one of the two.
 *
 * @param lane the lane's name; empty for the parent
 * @param switches the log positions at which the parent's lanes were switched on, off, on and so on
 */
public record LaneRule(String parent, String lane, List<Long> switches) {
    public boolean isLane() {
        return !lane.isEmpty();
    }

    /** Whether the parent has lanes now. */
    public boolean isOn() {
        return switches.size() % 2 == 1;
    }

    /** Whether the parent had lanes when a message became visible. */
    public boolean isOnAt(long position) {
        int passed = 0;
        while (passed < switches.size() && switches.get(passed) <= position) {
            passed++;
        }
        return passed % 2 == 1;
    }

    /**
     * @param visibleAt see {@link IndexRow#visibleAt}
     * @param named the message's lane; null or empty if it has none
     */
    public boolean takes(long visibleAt, @Nullable String named) {
        return lane.equals(named != null && isOnAt(visibleAt) ? named : "");
    }
}
