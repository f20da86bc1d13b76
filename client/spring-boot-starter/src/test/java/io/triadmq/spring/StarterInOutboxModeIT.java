package io.triadmq.spring;

/** The same tests in outbox mode, for CI. The release gate runs all classes in that mode, through {@link SendMode}. */
final class StarterInOutboxModeIT extends StarterIT {
    @Override
    boolean outbox() {
        return true;
    }
}
