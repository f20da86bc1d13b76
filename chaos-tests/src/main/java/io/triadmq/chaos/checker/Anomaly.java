package io.triadmq.chaos.checker;

/** Classifies a violation. All classes except {@link #LATE} are safety violations, which no outside load excuses. */
public enum Anomaly {
    /** A read that reached the end of the data did not return an acknowledged message. */
    LOST,
    /**
     * A message had not arrived when the run stopped waiting for it. That proves a loss only if the cluster had
     * recovered, because a stuck cluster may still hold the message.
     */
    UNDELIVERED,
    DUPLICATED,
    REORDERED,
    /** Any other safety violation, such as changed bytes, or two leaders in one term. */
    OTHER,
    /** A time limit was missed. */
    LATE
}
