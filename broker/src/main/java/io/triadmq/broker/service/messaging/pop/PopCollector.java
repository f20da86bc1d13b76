package io.triadmq.broker.service.messaging.pop;

import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.budget.Budget;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.message.SystemTopic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Fills the response to one pop from the topic's queues, within the limits on its messages and bytes. Thread-safe;
 * reads from disk.
 */
public final class PopCollector {
    /** A response of this size is full. With a last message of several MiB, it still fits into a frame. */
    private static final int ENOUGH_BYTES = 1 << 20;

    /** Smaller offers need no budget, because the log limits the number of commands in flight. */
    private static final int UNCOUNTED_BYTES = 1 << 10;

    /** The memory of messages that were read, and whose leases the log has not applied yet. */
    final Budget unanswered = new Budget("pop-memory", Environment.current().maxHeapBytes() / 16);

    private final TopicTable topics;
    private final ConsumeQueueIndex index;
    private final LeaseChooser chooser;
    private final DueLeases dueLeases;
    private final LongSupplier logTime;
    private final MessagePeeker peeker;

    public PopCollector(
            TopicTable topics,
            ConsumeQueueIndex index,
            LeaseChooser chooser,
            DueLeases dueLeases,
            MessagePeeker peeker,
            LongSupplier logTime) {
        this.topics = topics;
        this.index = index;
        this.chooser = chooser;
        this.dueLeases = dueLeases;
        this.logTime = logTime;
        this.peeker = peeker;
    }

    /** Returns how many bytes the consumer's connection has room for; 0 if not even the next message fits. */
    int admitResponse(Pop pop, List<QueueId> queues) {
        return pop.connection()
                .admitResponse(
                        () -> queues.stream()
                                .mapToInt(queue -> peeker.nextSize(pop.validated(), queue, logTime.getAsLong()))
                                .max()
                                .orElse(0),
                        ENOUGH_BYTES);
    }

    /** Proposes leases, and returns one future for each queue that had messages. */
    List<CompletableFuture<PopBatch>> take(Pop pop, List<QueueId> queues, int room) throws IOException {
        ValidatedPop validated = pop.validated();
        List<CompletableFuture<PopBatch>> popBatches = new ArrayList<>();
        List<QueueId> turn = inTurn(validated, pop.readsRetries() ? withRetryQueues(validated, queues) : queues);
        int left = room < ENOUGH_BYTES ? 1 : validated.maxMessages();
        int bytes = 0;
        long popTime = logTime.getAsLong();
        IOException failure = null;
        for (int i = 0; i < turn.size() && left > 0 && bytes < ENOUGH_BYTES; i++) {
            Offer offer;
            try {
                offer = chooser.take(validated, turn.get(i), popTime, left, pop::isAllowed);
            } catch (IOException e) {
                failure = failure == null ? e : failure;
                if (validated.topic().hasPriorities()) {
                    break;
                }
                continue; // a queue that waits for the archive holds up no other
            }
            if (offer != null) {
                popBatches.add(
                        validated.isRetryQueue(turn.get(i))
                                ? offer.popBatch().thenApply(PopBatch::asRetries)
                                : offer.popBatch());
                // An ordered consumer stops at its first failure, which must not count against other queues.
                left = validated.inQueueOrder() && offer.count() > 0 ? 0 : left - offer.count();
                bytes += offer.bytes();
                countUntilLeased(offer);
            }
        }
        // What it has got already must reach the consumer.
        if (failure != null && popBatches.isEmpty()) {
            throw failure;
        }
        return popBatches;
    }

    /** Reads the messages that {@link #take} would lease. */
    List<PopBatch> peek(Pop pop, List<QueueId> queues) throws IOException {
        ValidatedPop validated = pop.validated();
        List<QueueId> all = pop.readsRetries() ? withRetryQueues(validated, queues) : queues;
        List<PopBatch> seen = new ArrayList<>();
        int left = validated.maxMessages();
        int bytes = 0;
        long now = logTime.getAsLong();
        for (int i = 0; i < all.size() && left > 0 && bytes < ENOUGH_BYTES; i++) {
            QueueId queue = all.get(i);
            byte[] records = validated.isRetryQueue(queue)
                    ? peeker.lookAt(validated, queue, chooser.dueRetries(validated, queue, now, left))
                    : peeker.look(validated, queue, now, left);
            bytes += records.length;
            if (records.length > 0) {
                seen.add(PopBatch.seen(queue, records, now));
                left -= seen.get(seen.size() - 1).offsets().size();
            }
        }
        return seen;
    }

    /** A retry does not wake a long poll, which finds it at its next periodic check. */
    private List<QueueId> withRetryQueues(ValidatedPop validated, List<QueueId> queues) {
        TopicSettings topic =
                topics.get(SystemTopic.retryTopic(validated.group().name()));
        if (topic == null
                || !topic.readable()
                || topic.id() == validated.topic().id()) {
            return queues;
        }
        List<QueueId> all = new ArrayList<>(queues);
        for (int number = 0; number < topic.readQueues(); number++) {
            QueueId queue = new QueueId(topic.id(), number);
            if (index.range(queue).next() > 0) {
                all.add(queue);
            }
        }
        return all;
    }

    /** Orders the queues: those of a lost response first, then by priority, or else from a random one on. */
    private List<QueueId> inTurn(ValidatedPop validated, List<QueueId> queues) {
        List<QueueId> turn = new ArrayList<>(queues);
        if (validated.topic().hasPriorities()) {
            Collections.reverse(turn);
        } else {
            Collections.rotate(turn, Environment.current().random().nextInt(Math.max(1, queues.size())));
        }
        if (!validated.attempt().isEmpty()) {
            turn.sort(Comparator.comparing(
                    queue -> dueLeases.repeatable(validated, queue).isEmpty()));
        }
        return turn;
    }

    private void countUntilLeased(Offer offer) {
        if (offer.bytes() > UNCOUNTED_BYTES) {
            unanswered.add(offer.bytes());
            var unused = offer.popBatch().whenComplete((batch, failure) -> unanswered.add(-offer.bytes()));
        }
    }
}
