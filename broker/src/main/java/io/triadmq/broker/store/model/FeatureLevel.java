package io.triadmq.broker.store.model;

/**
 * The feature level of the broker group, as of the last applied entry. The level says which formats may be written into
 * the log, so that nodes of an older release can still apply it. It never falls. Thread-safe, never blocks.
 *
 * <p>Until a level is raised, snapshots work between the two releases in both directions, so a disk can be replaced
 * during an upgrade. New brokers also work with the NameServers of the last release. An older release stops at its
 * start, or when it reaches a higher level in the log, and leaves the store intact. A broker group that is created,
 * restored or repaired by a release is at that release's level, so an operator who may want to go back restores with
 * the old release.
 */
@FunctionalInterface
public interface FeatureLevel {
    /** The level at which every log begins. */
    int FIRST = 1;

    /**
     * The lowest level at which a broker group serves. A leader raises a lower level in the first entry of its term, so only apply
     * and the code that reads old formats see one. Every supported release knows this level.
     */
    int FLOOR = 8;

    /** The highest level that this version can apply. */
    int KNOWN = 9;

    int current();

    /** Whether every member understands the feature. Inside apply, every replica gets the same answer. */
    default boolean allows(Feature feature) {
        return current() >= feature.level();
    }
}
