package io.triadmq.client.admin;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.protocol.deadletter.DeadLetterState;
import io.triadmq.protocol.deadletter.DeadLetterStates;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.internal.LateResend;
import io.triadmq.protocol.message.PropertyName;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Resends several dead letters of a consumer group, and each message only once. A message that failed again after an earlier resend
 * has several dead letters. Not thread-safe.
 */
public final class ResendRun {
    /** An application can give different messages one id, so the id alone does not identify a message. */
    private record Identity(String topic, String id, int contentHash) {
        static Identity of(ReceivedMessage letter) {
            String id = letter.property(PropertyName.UNIQ_KEY);
            if (id == null) {
                id = Objects.requireNonNullElse(letter.property(PropertyName.ORIGIN_MESSAGE_ID), letter.msgId());
            }
            return new Identity(
                    letter.topic(),
                    id,
                    Objects.hash(
                            Arrays.hashCode(letter.storedBody()), letter.tag(), letter.keys(), letter.shardingKey()));
        }
    }

    private final DeadLetters deadLetters;
    private final String group;
    private final boolean dryRun;
    private final Set<Identity> sent = new HashSet<>();

    /** Read once per queue. A closed dead letter never opens again, and the broker refuses one that has been closed since. */
    private final Map<MessageQueue, DeadLetterStates> states = new HashMap<>();

    private int late;
    private int leftOut;

    ResendRun(DeadLetters deadLetters, String group, boolean dryRun) {
        this.deadLetters = deadLetters;
        this.group = group;
        this.dryRun = dryRun;
    }

    /**
     * Resends an open dead letter's message unless this run has sent it, and marks the letter as resent. {@linkplain #leftOut Leaves out}
     * a dead letter that is not open. See {@link DeadLetters#resend}.
     */
    public void resend(ReceivedMessage letter) {
        if (stateOf(letter) != DeadLetterState.OPEN || !send(letter, DeadLetters.isLetterOf(group, letter))) {
            leftOut++;
        }
    }

    /** As {@link #resend}, but also for a dead letter that is already resent or discarded. Each run delivers the message once more. */
    public void resendAgain(ReceivedMessage letter) {
        send(letter, /* onlyIfOpen= */ false);
    }

    /** Returns false if the broker has found the dead letter closed. */
    private boolean send(ReceivedMessage letter, boolean onlyIfOpen) {
        if (!hasSent(letter)) {
            deadLetters.checkResend(group, letter);
            if (!dryRun && !deadLetters.send(group, letter, onlyIfOpen)) {
                return false;
            }
            sent.add(Identity.of(letter));
            late += LateResend.isLate(
                            letter.bornTimestamp(), Environment.current().currentTimeMillis())
                    ? 1
                    : 0;
        }
        if (!dryRun) {
            deadLetters.markResent(group, letter);
        }
        return true;
    }

    /** The dead letter's state when this run first read its queue. It is open if the broker group stores no states. */
    public DeadLetterState stateOf(ReceivedMessage letter) {
        if (!DeadLetters.isLetterOf(group, letter)) {
            return DeadLetterState.OPEN;
        }
        return states.computeIfAbsent(
                        letter.queue(), queue -> deadLetters.statesOf(queue).orElse(DeadLetterStates.ALL_OPEN))
                .of(letter.queueOffset());
    }

    /** The number of dead letters that {@link #resend} has left out, because they were already resent or discarded. */
    public int leftOut() {
        return leftOut;
    }

    /** Whether this run has sent the letter's message, from this dead letter or from another. */
    public boolean hasSent(ReceivedMessage letter) {
        return sent.contains(Identity.of(letter));
    }

    /** The number of messages sent so far. */
    public int sent() {
        return sent.size();
    }

    /**
     * How many of the sent messages are at least 6 days old. Such a message can take effect twice, if the consumer
     * deduplicates with an inbox table and has deleted the message's key. A dry run counts them too.
     */
    public int late() {
        return late;
    }
}
