package io.triadmq.chaos.checker;

/**
 * A period that lasted longer than its limit allows. All values are nanoseconds, and times count from the start of the run.
 *
 * @param excess the time by which the limit was missed
 */
public record Overrun(long from, long to, long excess) {
    /** A wait with a limit on its length. */
    public static Overrun ofWait(long from, long to, long limit) {
        return new Overrun(from, to, to - from - limit);
    }

    /** A period with too little progress. The history does not say how much more time would have been enough. */
    public static Overrun ofPeriod(long from, long to) {
        return new Overrun(from, to, to - from);
    }
}
