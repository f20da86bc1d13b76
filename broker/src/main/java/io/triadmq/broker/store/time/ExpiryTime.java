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
        long deadline = row.expiresAt();
        for (int i = 0; row.expires() && i < steps.steps().size(); i++) {
            TimeSteps.Step step = steps.steps().get(i);
            if (step.position() > row.visibleAt() && (step.running() || step.gap() < 0)) {
                deadline += step.gap();
            }
        }
        return deadline;
    }

    public boolean isExpired(IndexRow row) {
        return deadlineOf(row) <= nowMillis;
    }
}
