package io.triadmq.protocol.internal;

import java.util.Locale;

/**
 * The state of a consumer group, from the best to the worst. {@code docs/operate/consumer-states.md} defines each.
 *
 * <p>Each topic of a consumer group has its own state, and the consumer group has the worst state of its topics and
 * broker groups. {@code triad status}, {@code triad group list}, {@code triad group show}, {@code triad explain}, the
 * console and {@code triad_consumer_group_state} all show the same state and cause. The alert of a stuck consumer group
 * is that of its condition, and a pause has none. A leader before 0.8.0 gives no states, and the tools then show only a
 * bad state from another broker group.
 */
public enum ConsumerState {
    OK,
    BEHIND,
    STOPPED,
    FAILING,
    STUCK;

    /** The word in commands, metrics and the console's addresses. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Whether the state is worth reporting even if that of another broker group is unknown. */
    public boolean isBad() {
        return isWorseThan(BEHIND);
    }

    public boolean isWorseThan(ConsumerState other) {
        return compareTo(other) > 0;
    }
}
