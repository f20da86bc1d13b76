package io.triadmq.chaos.run.load;

/**
 * The counters of a set of processors, or of a CPU quota, in ticks of 10 ms.
 *
 * @param capacity all time that was available
 * @param used the time in which a process ran
 * @param stolen the time in which the hypervisor ran another virtual machine, although this one had work
 */
record CpuTime(long capacity, long used, long stolen) {
    /** {@code USER_HZ} is 100 on all Linux platforms that run a JDK. */
    static final long NANOS_PER_TICK = 10_000_000;

    /**
     * The share of the capacity that the run has lost since an earlier reading, in percent. Other processes cost the run
     * nothing while as much capacity is idle, so the idle time is deducted from their time.
     *
     * @param own the ticks that the run has used meanwhile
     */
    int percentLostSince(CpuTime earlier, long own) {
        long all = capacity - earlier.capacity;
        long busy = used - earlier.used;
        long steal = Math.max(0, stolen - earlier.stolen);
        long idle = Math.max(0, all - busy - steal);
        long lost = steal + Math.max(0, busy - own - idle);
        return all <= 0 ? 0 : (int) Math.min(100, 100 * lost / all);
    }
}
