package io.triadmq.broker.store.sequencer;

import java.util.List;
import java.util.Optional;

/**
 * The clocks of machines outside the broker group at one moment: NameServers and the leaders of other broker groups.
 *
 * @param clocks the distance of each from the broker group's time in milliseconds, ascending
 * @param silent whether NameServers are configured, and none has answered lately
 * @param pending whether the first call to some NameServer has not ended
 */
public record Witnesses(List<Long> clocks, boolean silent, boolean pending) {
    /** Whether at least half of the witnesses agree with this clock. True if there are none, and none are missing. */
    public boolean allow(long clock) {
        long agreeing = clocks.stream()
                .filter(witness -> ClockComparison.agree(witness, clock))
                .count();
        return !silent && 2 * agreeing >= clocks.size();
    }

    /** The upper median of the clocks that are not before {@code least}. A node's own clock outvotes one witness of two. */
    public Optional<Long> median(long least) {
        List<Long> possible = clocks.stream()
                .filter(clock -> clock >= least - ClockComparison.TOLERANCE_MILLIS)
                .toList();
        return possible.stream().skip(possible.size() / 2).findFirst();
    }
}
