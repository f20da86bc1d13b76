package io.triadmq.spring;

/** The same tests in outbox mode, for CI. The release gate runs all classes in that mode, through {@link SendMode}. */
final class TimeoutsInOutboxModeIT extends TimeoutsIT {
    @Override
    boolean outbox() {
        return true;
    }
}
