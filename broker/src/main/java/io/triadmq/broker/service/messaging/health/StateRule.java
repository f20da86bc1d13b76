package io.triadmq.broker.service.messaging.health;

import io.triadmq.protocol.internal.ConsumerState;
import java.time.Duration;

/** Decides the state of a consumer group in one broker group. No clock and no I/O. */
final class StateRule {
    /** Fewer failed messages may just be bad ones. */
    static final int FAILING_MESSAGES = 10;

    static final Duration DEAD_LETTER_WINDOW = Duration.ofMinutes(10);
    static final Duration STUCK_AFTER = Duration.ofMinutes(5);

    /**
     * @param blocked whether a condition {@linkplain ConditionKind#blocks blocks} the consumer group
     * @param waitExplained whether another condition, or a quota, makes it wait
     * @param attended whether it has a member, or reads without one
     */
    record Facts(boolean blocked, boolean waitExplained, boolean attended, long backlog, Observation seen) {}

    private StateRule() {}

    static ConsumerState decide(Facts facts) {
        if (facts.blocked()) {
            return ConsumerState.STUCK;
        }
        if (facts.backlog() > 0 && !facts.attended()) {
            return ConsumerState.STOPPED;
        }
        if (fails(facts.seen())) {
            return ConsumerState.FAILING;
        }
        if (facts.backlog() == 0) {
            return ConsumerState.OK;
        }
        if (!facts.waitExplained() && standsStill(facts.seen())) {
            return ConsumerState.STUCK;
        }
        return facts.seen().lagGrows() ? ConsumerState.BEHIND : ConsumerState.OK;
    }

    /** A quick test that is false if no other fact could make the consumer group failing, or stuck without a block. */
    static boolean mayWarn(Observation seen) {
        return fails(seen) || standsStill(seen);
    }

    /** Whether a new leader cannot tell yet if the consumer group fails. */
    static boolean isUndecided(Observation seen) {
        return seen.recent() == Observation.Deliveries.UNKNOWN && seen.failed() >= FAILING_MESSAGES;
    }

    private static boolean standsStill(Observation seen) {
        return withoutProgress(seen.standstill()).compareTo(STUCK_AFTER) >= 0;
    }

    /** Retries wait up to 2 hours, so a new leader may see no delivery. The last delivery of each waiting retry has come back. */
    private static boolean fails(Observation seen) {
        return switch (seen.recent()) {
            case MOSTLY_CAME_BACK -> seen.failed() >= FAILING_MESSAGES;
            case ALMOST_ALL_CAME_BACK -> seen.retries().waiting() + seen.deadLetters() >= FAILING_MESSAGES;
            case NONE -> seen.retries().failedOften() >= FAILING_MESSAGES;
            case UNKNOWN, MOSTLY_SUCCEEDED -> false;
        };
    }

    /** A delivery counts as progress unless the leader knows better, because some consumers never commit. */
    static Duration withoutProgress(Observation.Standstill standstill) {
        return standstill.prefetching() || standstill.sinceFinish().compareTo(standstill.sinceDelivery()) < 0
                ? standstill.sinceFinish()
                : standstill.sinceDelivery();
    }
}
