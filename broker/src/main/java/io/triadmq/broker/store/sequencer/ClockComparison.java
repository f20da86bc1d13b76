package io.triadmq.broker.store.sequencer;

import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The wall clocks of a broker group at one moment, each as its distance from the broker group's time in milliseconds.
 *
 * <p>The broker group's time is the {@link GroupClock}, which does not follow a jump of one machine's clock by itself.
 * The comparison shows whether that time or a node's clock is wrong.
 *
 * @param own this node's clock
 * @param heard by node id, the clocks of the voters that have answered lately, with this node's if it votes
 * @param voters the number of Raft voters
 * @param witnesses the clocks of NameServers and of other broker groups' leaders, which confirm or contradict a jump
 */
public record ClockComparison(long own, SortedMap<String, Long> heard, int voters, Witnesses witnesses) {
    /** Two clocks agree if they differ by no more than this. */
    public static final long TOLERANCE_MILLIS = 5_000;

    static boolean agree(long clock, long other) {
        return Math.abs(clock - other) <= TOLERANCE_MILLIS;
    }

    public boolean isAlone() {
        return voters <= 1;
    }

    /** The median of the largest set of clocks that agree; null unless that is a majority. */
    public @Nullable Long majority() {
        List<Long> sorted = heard.values().stream().sorted().toList();
        for (int size = sorted.size(); size > voters / 2; size--) {
            for (int from = 0; from + size <= sorted.size(); from++) {
                if (sorted.get(from + size - 1) - sorted.get(from) <= TOLERANCE_MILLIS) {
                    long median = sorted.get(from + (size - 1) / 2);
                    // Prefer this node's clock if it is close to the median, because it is read without network delay.
                    return Math.abs(median - own) <= GroupClock.FOLLOWED_MILLIS ? own : median;
                }
            }
        }
        return null;
    }
}
