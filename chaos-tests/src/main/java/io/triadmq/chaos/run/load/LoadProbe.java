package io.triadmq.chaos.run.load;

import java.util.OptionalInt;

/** Measures which share of its time a run loses to something outside the run. Used by one thread. */
public interface LoadProbe {
    /**
     * Waits for about a second, and returns the share of the time since the previous call, in percent. Empty if the
     * share cannot be measured.
     */
    OptionalInt measure() throws InterruptedException;
}
