package io.triadmq.broker.store.time;

import io.triadmq.broker.store.model.IndexRow;

/**
 * Decides whether a message is expired at one moment of the broker group's clock. A correction of that clock moves the deadlines of
 * the earlier messages with it, so it neither shortens nor extends their life. A downtime counts as time that has passed.
 *
 * @param steps the steps that {@code nowMillis} includes
 */
public record ExpiryTime(long nowMillis, TimeSteps steps) {
    /** For a node that does not know the time. No message is expired there. */
    public static final ExpiryTime UNKNOWN = new ExpiryTime(0, TimeSteps.NONE);

    /** The time at which the message expires by the clock as it runs now, or {@link IndexRow#NEVER}. */
    public long deadlineOf(IndexRow row) {
        return row.expires() ? corrected(row.expiresAt(), row.visibleAt()) : IndexRow.NEVER;
    }

    /** A time that the log has recorded at a position, by the clock as it runs now. */
    public long corrected(long millis, long position) {
        long time = millis;
        for (int i = 0; i < steps.steps().size(); i++) {
            TimeSteps.Step step = steps.steps().get(i);
            if (step.position() > position && (step.running() || step.gap() < 0)) {
                time += step.gap();
            }
        }
        return time;
    }

    public boolean isExpired(IndexRow row) {
        return deadlineOf(row) <= nowMillis;
    }
}
