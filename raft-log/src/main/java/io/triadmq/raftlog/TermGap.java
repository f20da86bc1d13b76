package io.triadmq.raftlog;

/**
 * Marks a possible loss of committed entries by a gap in the Raft terms. Terms are always fsynced and spread with every
 * vote, so the next leader's first entry shows the gap, whichever node accepted the loss.
 *
 * <p>The width of the gap tells what may be lost. A narrow gap, about 1,000 terms, follows a power cut, which takes
 * only entries that were not fsynced. A wide gap, 100,000 terms, follows any other loss, as in a restore or a recovery.
 * When both happen before the next leader, the wide gap remains.
 */
public final class TermGap {

    private static final long NARROW = 1_000;
    private static final long WIDE = 100_000;

    private TermGap() {}

    /** The lowest term in which a Raft group may continue a log that has lost its end, fsynced entries included. */
    public static long after(long lastEntryTerm) {
        return lastEntryTerm + WIDE;
    }

    /** As {@link #after}, for a log that still has every committed entry that was fsynced before its acknowledgement. */
    public static long afterPowerCut(long lastEntryTerm) {
        return lastEntryTerm + NARROW;
    }

    /**
     * Whether a gap lies between two terms. Half a gap counts, because the elected log may be some terms newer than the one that
     * the accepting node saw. Apply depends on this rule, so it must never change.
     */
    public static boolean isBetween(long earlier, long later) {
        return later - earlier >= NARROW / 2;
    }

    /** As {@link #isBetween}, for a wide gap. Apply depends on this rule too. */
    public static boolean isWideBetween(long earlier, long later) {
        return later - earlier >= WIDE / 2;
    }
}
