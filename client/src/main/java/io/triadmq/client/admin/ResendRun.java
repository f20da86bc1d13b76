package io.triadmq.client.admin;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.copy.MessageContent;
import io.triadmq.protocol.deadletter.DeadLetterState;
import io.triadmq.protocol.deadletter.DeadLetterStates;
import io.triadmq.protocol.deadletter.ResendBatch;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.internal.LateResend;
import io.triadmq.protocol.message.PropertyName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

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

    /** Bounds a request and the dead letters in memory. A larger message has a request of its own. */
    private static final int MAX_BATCH_BYTES = 2 << 20;

    private final DeadLetters deadLetters;
    private final String group;
    private final boolean dryRun;
    private final Set<Identity> sent = new HashSet<>();

    /** Read once per queue. A closed dead letter never opens again, and the broker refuses one that has been closed since. */
    private final Map<MessageQueue, DeadLetterStates> states = new HashMap<>();

    private final Map<MessageQueue, Boolean> takesBatches = new HashMap<>();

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
        resendNow(letter, /* again= */ false);
    }

    /** As {@link #resend}, but also for a dead letter that is already resent or discarded. Each run delivers the message once more. */
    public void resendAgain(ReceivedMessage letter) {
        resendNow(letter, /* again= */ true);
    }

    private void resendNow(ReceivedMessage letter, boolean again) {
        Batch batch = batch(again, _ -> {});
        batch.add(letter);
        batch.flush();
    }

    /**
     * Starts to resend many dead letters with few requests.
     *
     * @param again as {@link #resendAgain}, instead of {@link #resend}
     * @param finished gets each added dead letter, in order, once it is resent or left out
     */
    public Batch batch(boolean again, Consumer<ReceivedMessage> finished) {
        return new Batch(again, finished);
    }

    /** A dead letter in a batch. */
    private static final class Item {
        final ReceivedMessage letter;
        final Identity identity;
        boolean leftOut;

        /** Whether the broker has closed the dead letter together with the send, so that it needs no mark. */
        boolean closedBySend;

        Item(ReceivedMessage letter) {
            this.letter = letter;
            this.identity = Identity.of(letter);
        }
    }

    /**
     * Collects dead letters, and resends up to 500 with one request, in the order of {@link #add}. Call {@link #flush} after the last.
     * The run counts a dead letter only when it is finished. After a failure, the batch drops its unfinished dead letters.
     */
    public final class Batch {
        private final boolean again;
        private final Consumer<ReceivedMessage> finished;

        /** All of one queue. */
        private final Deque<Item> waiting = new ArrayDeque<>();

        private final Set<Identity> toSend = new HashSet<>();
        private long bytes;
        private BooleanSupplier isStopped = () -> false;

        private Batch(boolean again, Consumer<ReceivedMessage> finished) {
            this.again = again;
            this.finished = finished;
        }

        /** Sends no further request once the condition holds. The dead letters that still wait then stay open. */
        public Batch until(BooleanSupplier stopped) {
            isStopped = stopped;
            return this;
        }

        /** Adds a dead letter. If the batch is full, this call first resends the earlier ones. */
        public void add(ReceivedMessage letter) {
            long size = (long) letter.storedBody().length
                    + MessageContent.of(letter).propertiesText().length();
            if (toSend.size() == ResendBatch.MAX_LETTERS
                    || bytes + size > MAX_BATCH_BYTES
                    || (!waiting.isEmpty() && !waiting.getFirst().letter.queue().equals(letter.queue()))) {
                flush();
            }
            Item item = new Item(letter);
            item.leftOut = !again && stateOf(letter) != DeadLetterState.OPEN;
            waiting.add(item);
            bytes += size;
            if (needsSend(item)) {
                toSend.add(item.identity);
            }
        }

        /** Whether the run has sent the letter's message, or this batch is about to. */
        public boolean covers(ReceivedMessage letter) {
            return hasSent(letter) || toSend.contains(Identity.of(letter));
        }

        /** Resends the dead letters that have been added. */
        public void flush() {
            if (waiting.isEmpty()) {
                return;
            }
            ReceivedMessage first = waiting.getFirst().letter;
            boolean own = DeadLetters.isLetterOf(group, first);
            try (LetterSender sender = deadLetters.sender(group, first.queue(), own && !again)) {
                // An older broker does not close a dead letter with its send. One at a time keeps the gap to the mark
                // small.
                boolean together = dryRun
                        || (own
                                && toSend.size() > 1
                                && takesBatches.computeIfAbsent(first.queue(), deadLetters::takesBatches));
                while (!waiting.isEmpty() && !isStopped.getAsBoolean()) {
                    send(sender, nextToSend(together ? ResendBatch.MAX_LETTERS : 1), together && !again);
                    finishFirstOnes(own && !dryRun);
                }
            } finally {
                waiting.clear();
                toSend.clear();
                bytes = 0;
            }
        }

        private boolean needsSend(Item item) {
            return !item.leftOut && !sent.contains(item.identity);
        }

        private List<Item> nextToSend(int max) {
            Set<Identity> chosen = new HashSet<>();
            return waiting.stream()
                    .filter(item -> needsSend(item) && chosen.add(item.identity))
                    .limit(max)
                    .toList();
        }

        private void send(LetterSender sender, List<Item> items, boolean closes) {
            if (items.isEmpty()) {
                return;
            }
            deadLetters.checkResend(group, items.getFirst().letter);
            int stored = dryRun
                    ? items.size()
                    : sender.send(items.stream().map(item -> item.letter).toList());
            long now = Environment.current().currentTimeMillis();
            for (Item item : items.subList(0, stored)) {
                item.closedBySend = closes;
                sent.add(item.identity);
                late += LateResend.isLate(item.letter.bornTimestamp(), now) ? 1 : 0;
            }
            if (stored == 0) {
                items.getFirst().leftOut = true;
                if (items.size() > 1) {
                    leaveOutClosed(items.getFirst().letter.queue());
                }
            }
        }

        /** Another operator is at work. Without the new states, each closed dead letter would cost a request. */
        private void leaveOutClosed(MessageQueue queue) {
            DeadLetterStates now = deadLetters.statesOf(queue).orElse(DeadLetterStates.ALL_OPEN);
            waiting.forEach(item -> item.leftOut |= now.of(item.letter.queueOffset()) != DeadLetterState.OPEN);
        }

        /** Finishes the dead letters before the first one that still needs a send. Their marks share fsyncs. */
        private void finishFirstOnes(boolean marks) {
            List<Item> done = new ArrayList<>();
            while (!waiting.isEmpty() && !needsSend(waiting.getFirst())) {
                done.add(waiting.removeFirst());
            }
            List<ReceivedMessage> unmarked = done.stream()
                    .filter(item -> !item.leftOut && !item.closedBySend)
                    .map(item -> item.letter)
                    .toList();
            if (marks) {
                deadLetters.markResent(unmarked);
            }
            for (Item item : done) {
                leftOut += item.leftOut ? 1 : 0;
                finished.accept(item.letter);
            }
        }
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
