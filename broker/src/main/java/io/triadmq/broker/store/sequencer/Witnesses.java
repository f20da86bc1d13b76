package io.triadmq.broker.store.sequencer;

import java.util.List;
import java.util.Optional;

/**
 * The clocks of machines outside the broker group at one moment: NameServers and the leaders of other broker groups.
 *
 * <p>They confirm or contradict a jump of the nodes' own clocks, before the broker group's time ({@link GroupClock})
 * follows it.
 *
 * <p>After a downtime, the broker group fires the timers that became due meanwhile. A clock that was set ahead must not
 * count as downtime. So the uptime of a machine that has not rebooted measures it, which needs Linux; a pause that a
 * virtual machine's uptime omits counts as a jump. If all machines have rebooted, or the store is restored, the nodes'
 * clocks or the witnesses' clocks measure it, whichever show less. If no NameServer answers then, a rebooted broker
 * group serves from the end of its log and adds the downtime later, while a restored one logs a warning and waits.
 *
 * <p>Timers can still fire early. A broker group that first started with clocks that were behind keeps that time. If an
 * operator corrects the clocks and then reboots all machines or restores the store, the correction counts as downtime.
 * Delays that began before it end early by that much. Otherwise timers fire early only if no uptime measures the
 * downtime, the lone node's clock or the majority was set ahead during it, and there is no witness or at least half of
 * the witnesses were set ahead too.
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

    /**
     * The median of the clocks that are not before {@code least}.
     *
     * @param hasOwnClock whether the caller takes a clock of the broker group instead, if that is earlier. That clock then
     *     decides a tie, and the result is the upper median. Otherwise it is the lower one, which makes nothing early.
     */
    public Optional<Long> median(long least, boolean hasOwnClock) {
        List<Long> possible = clocks.stream()
                .filter(clock -> clock >= least - ClockComparison.TOLERANCE_MILLIS)
                .toList();
        int middle = hasOwnClock ? possible.size() / 2 : (possible.size() - 1) / 2;
        return possible.isEmpty() ? Optional.empty() : Optional.of(possible.get(middle));
    }
}
