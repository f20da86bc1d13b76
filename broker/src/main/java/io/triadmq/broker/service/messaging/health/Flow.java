package io.triadmq.broker.service.messaging.health;

/**
 * A consumer group's running totals, or the difference between two looks.
 *
 * @param delivered by this node
 * @param filtered left out by this node
 * @param firstFailures the part of {@code cameBack} whose messages had not come back before
 * @param leasedAgain the part of {@code cameBack} that stays unfinished in its queue, under a new lease
 * @param finished the sum of the committed offsets and of the acknowledgements beyond them
 */
record Flow(long delivered, long filtered, long cameBack, long firstFailures, long leasedAgain, long finished) {
    static final Flow NONE = new Flow(0, 0, 0, 0, 0, 0);

    Flow plus(Flow other) {
        return new Flow(
                delivered + other.delivered,
                filtered + other.filtered,
                cameBack + other.cameBack,
                firstFailures + other.firstFailures,
                leasedAgain + other.leasedAgain,
                finished + other.finished);
    }

    /** A total falls when a topic is dropped or its counter is forgotten, which is no negative traffic. */
    Flow since(Flow earlier) {
        return new Flow(
                Math.max(0, delivered - earlier.delivered),
                Math.max(0, filtered - earlier.filtered),
                Math.max(0, cameBack - earlier.cameBack),
                Math.max(0, firstFailures - earlier.firstFailures),
                Math.max(0, leasedAgain - earlier.leasedAgain),
                Math.max(0, finished - earlier.finished));
    }

    /** The messages that will count as {@link #finished} although no listener has succeeded with them. */
    long unsuccessful() {
        return filtered + Math.max(0, cameBack - leasedAgain);
    }
}
