package io.triadmq.protocol.internal;

import io.triadmq.protocol.explain.ConsumerWait;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The table of the reasons why a consumer group waits in a topic, with the state that each gives. The first one that applies counts. */
public enum WaitCause {
    PAUSED(ConsumerState.STUCK, "an operator has paused the consumer group"),
    GROUP_MISSING(ConsumerState.STUCK, "the consumer group does not exist, so the brokers refuse its consumers"),
    UNREADABLE(ConsumerState.STUCK, "a permission or the number of read queues keeps consumers from its messages"),
    REFUSED(ConsumerState.STUCK, "the brokers refuse a consumer's filter or message model"),
    BLOCKED(ConsumerState.STUCK, "a listener hangs or keeps failing on a message that holds up later ones"),
    CRASH_LOOP(ConsumerState.STUCK, "one consumer after another reads the same messages, and commits none"),
    DENIED(ConsumerState.STOPPED, "the user of its consumers lacks a right on the topic or the consumer group"),
    NO_MEMBER(ConsumerState.STOPPED, "messages wait, and no member subscribes to the topic"),
    FAILING(ConsumerState.FAILING, "most of its recent deliveries have failed"),
    RETRIES_UNREAD(ConsumerState.STOPPED, "no member reads its retries"),
    LEASE_LIMIT(ConsumerState.BEHIND, "too many messages are unacknowledged, so it gets no new ones"),
    BARRIER(ConsumerState.BEHIND, "the topic's queues have changed, and it must first finish the older messages"),
    ROLLOUT(ConsumerState.BEHIND, "its members have different subscriptions"),
    QUOTA(ConsumerState.BEHIND, "a quota refuses its reads"),
    OVERLOADED(ConsumerState.BEHIND, "the leader is overloaded or cannot read its store, and refuses reads"),
    NO_PROGRESS(ConsumerState.STUCK, "its members have finished no message for 5 minutes"),
    PASSED_OVER(ConsumerState.BEHIND, "a member's filter has left out messages that another member wanted"),
    SLOW(ConsumerState.BEHIND, "its oldest waiting message gets older");

    /** Sorts a cause of a later release first. */
    public static final Comparator<ConsumerWait> WORST_FIRST = Comparator.comparing(
            (ConsumerWait wait) -> find(wait.cause()).orElse(PAUSED),
            Comparator.comparing(WaitCause::state).reversed().thenComparing(Comparator.naturalOrder()));

    private final ConsumerState state;
    private final String meaning;

    WaitCause(ConsumerState state, String meaning) {
        this.state = state;
        this.meaning = meaning;
    }

    /** The cause with this {@link #label}; empty for one of a later release. */
    public static Optional<WaitCause> find(String label) {
        return Stream.of(values()).filter(cause -> cause.label().equals(label)).findFirst();
    }

    /** The word in commands, metrics and the console. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public ConsumerState state() {
        return state;
    }

    public String meaning() {
        return meaning;
    }
}
