package io.triadmq.chaos.run.profile;

import io.triadmq.ops.cluster.FlushMode;

/** The defaults of each fault profile for flush mode, heap, rate and slaves. Command-line options override them. */
public final class ProfileDefaults {
    /** Acknowledged before the first fault, so that there is something to lose. */
    public static final long WARM_UP = 500;

    static final int NODES_PER_GROUP = 3;

    /** The heap of each broker in all profiles but {@code full}, and in scenarios. */
    public static final int HEAP_MIB = 256;

    /** The heap that the start scripts give a broker on the smallest documented machine, which has 512 MB. */
    private static final int SMALLEST_HEAP_MIB = 128;

    private ProfileDefaults() {}

    /** The brokers' own default, except where the profile tests that a minority's unsynced writes do not matter. */
    public static FlushMode flush(String profile) {
        return profile.equals("minority-power") ? FlushMode.ASYNC : FlushMode.SYNC;
    }

    public static int heapMiB(String profile) {
        return profile.equals("full") ? SMALLEST_HEAP_MIB : HEAP_MIB;
    }

    public static int groups(String profile) {
        return profile.equals(Profiles.TWO_SITES) ? 2 : 1;
    }

    /** Messages per second of each workload that sends. */
    public static int rate(String profile) {
        return switch (profile) {
            case Profiles.DEPLOY -> 60;
            case Profiles.PIPELINE -> 400;
            case Profiles.SOAK, Profiles.TWO_SITES -> 100;
            default -> 2000;
        };
    }

    /** Three consecutive seeds of {@code full} cover broker groups with 0, 1 and 2 slaves. */
    public static int slaves(String profile, long seed) {
        return profile.equals("full") ? Math.floorMod(seed, NODES_PER_GROUP) : 0;
    }
}
