package io.triadmq.sim;

import io.triadmq.client.MessageQueue;
import io.triadmq.protocol.explain.MessageRef;
import io.triadmq.protocol.explain.MessageState;
import io.triadmq.protocol.explain.MessageStory;
import io.triadmq.sim.Oracle.Sent;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/** Compares the state that {@code explain} gives a message with what its producer and its consumers have seen. */
record MessageTruth(Cluster cluster, Oracle oracle, Sent message, ExplainJudge.Span span) {
    static final Set<MessageState> NEVER_DELIVERED =
            EnumSet.of(MessageState.ROLLED_BACK, MessageState.REPLACED, MessageState.CANCELLED, MessageState.WITHDRAWN);

    /** Whether a broker group certainly had the message during the whole question. */
    boolean isStored() {
        return message.stored < span.began() && isIntact() && !message.expired;
    }

    /** A restore or a deletion may take back what has happened to a message. */
    private boolean isIntact() {
        return message.queue != null && oracle.isIntact(message.queue);
    }

    /** Says why the state is false; empty if it may be true. */
    Optional<String> objectionTo(MessageStory story) {
        boolean mayBeTransactional = message.transaction != null || message.name != null;
        return switch (story.state()) {
            case IN_QUEUE -> objectionToQueue(story.message());
            case TRANSACTION_OPEN, TRANSACTION_PARKED ->
                unless(mayBeTransactional, "it has no transaction").or(this::ifDelivered);
            case BEHIND_TRANSACTION ->
                unless(message.key != null || message.name != null, "it has no key")
                        .or(this::ifDelivered);
            case SCHEDULED ->
                unless(message.due > 0, "it has no delay").or(this::ifRecalled).or(this::ifDelivered);
            case ROLLED_BACK ->
                unless(mayBeTransactional && !message.mayArrive, "it has no transaction that rolled back");
            case REPLACED ->
                unless(message.mayBeReplaced, "no later message has its name").or(this::ifOwed);
            case CANCELLED ->
                unless(message.name == null ? message.due > 0 : message.mayBeCancelled, "nobody has cancelled it")
                        .or(this::ifOwed);
            case WITHDRAWN -> unless(message.due > 0, "it has no delay").or(this::ifOwed);
            case CANCELLATION -> Optional.of("it cancels nothing");
            case EXPIRED -> unless(message.expired || allowsWrongClock(), "it is too young");
            case TOPIC_DELETED -> unless(!isIntact(), "nobody has deleted its topic");
            case UNKNOWN -> {
                oracle.allow(Allowance.EXPLAIN_UNCHECKED_STATE);
                yield Optional.empty();
            }
        };
    }

    private boolean allowsWrongClock() {
        return oracle.allows(Allowance.WRONG_CLOCK, cluster.hadWrongClocks);
    }

    private Optional<String> objectionToQueue(MessageRef found) {
        Position position =
                new Position(new MessageQueue(found.topic(), found.brokerName(), found.queueId()), found.queueOffset());
        // A dead letter or a retry stands in for a message that has left its queue.
        boolean comparable =
                message.position != null && isIntact() && found.topic().equals(message.topic);
        return unless(message.mayArrive, "it was refused, or its transaction has not committed")
                .or(() -> unless(message.due <= span.ended() || allowsWrongClock(), "it is not due"))
                .or(this::ifRecalled)
                .or(() -> unless(!comparable || position.equals(message.position), "it is not at " + position));
    }

    private Optional<String> ifRecalled() {
        return unless(message.recalled >= span.began() || !isIntact(), "it was recalled");
    }

    private Optional<String> ifOwed() {
        return unless(!message.mustArrive || !isIntact(), "nothing has withdrawn it")
                .or(this::ifDelivered);
    }

    private Optional<String> ifDelivered() {
        return message.calls.stream()
                .filter(call -> call.began < span.began() && isIntact())
                .findFirst()
                .map(call -> call.reader + " got it in " + call);
    }

    private static Optional<String> unless(boolean holds, String objection) {
        return holds ? Optional.empty() : Optional.of(objection);
    }
}
