package io.triadmq.broker.service.messaging.deadletter;

import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.DeadLetterRows;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.deadletter.DeadLetterState;
import io.triadmq.protocol.deadletter.DeadLetterStates;
import io.triadmq.protocol.message.SystemTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reads and changes the states of dead letters. A dead letter is "open" until an operator resends or discards it. It
 * counts by the offsets of the dead-letter topics, so the kind of consumer and the way into the topic do not matter.
 * Thread-safe; only {@link #openSince} touches the disk.
 */
public final class DeadLetterTracker {
    /** An open dead letter. */
    public record Letter(QueueId queue, long offset) {}

    /**
     * The dead letters of one consumer group in this broker group.
     *
     * @param total all since the dead-letter topic was created, with the expired ones
     * @param oldestOpen one for each queue that has open letters
     */
    public record Summary(String group, TopicSettings topic, long total, long open, List<Letter> oldestOpen) {}

    private final TopicTable topics;
    private final ConsumeQueueIndex index;
    private final DeadLetterRows rows;
    private final CommandProposer proposer;

    public DeadLetterTracker(
            TopicTable topics, ConsumeQueueIndex index, DeadLetterRows rows, CommandProposer proposer) {
        this.topics = topics;
        this.index = index;
        this.rows = rows;
        this.proposer = proposer;
    }

    public Outcome<DeadLetterStates> states(String topic, int queueNumber) {
        return queue(topic, queueNumber).map(rows::of);
    }

    /** Sets the state of the letters from {@code begin} to {@code end}, exclusive. A repeat changes nothing. Runs on the leader. */
    public void mark(
            String topic, int queueNumber, long begin, long end, DeadLetterState state, Consumer<Outcome<?>> done) {
        Outcome<QueueId> found = queue(topic, queueNumber);
        if (!(found instanceof Outcome.Done<QueueId> queue)) {
            done.accept(found);
            return;
        }
        QueueRange range = index.range(queue.value());
        if (begin < 0 || begin > end || end > range.next()) {
            // A state beyond the end would hide a later dead letter.
            done.accept(Outcome.refused(
                    Cause.INVALID_PARAMETER,
                    "expected offsets from 0 to " + range.next() + " in " + topic + ", got " + begin + " to " + end));
        } else {
            proposer.propose(new ConsumerCommand.MarkDeadLetters(queue.value(), begin, end, state, range.min()), done);
        }
    }

    /** One summary for each dead-letter topic. */
    public List<Summary> summaries() {
        return topics.all().stream()
                .filter(topic -> SystemTopic.isDeadLetter(topic.name()))
                .map(this::summary)
                .toList();
    }

    /** Counts the open dead letters that a consumer group has got since a log time. Reads from disk. */
    public long openSince(String group, long millis) {
        TopicSettings topic = topics.get(SystemTopic.deadLetterTopic(group));
        long open = 0;
        for (int number = 0; topic != null && number < topic.queueCount(); number++) {
            QueueId queue = new QueueId(topic.id(), number);
            QueueRange range = index.range(queue);
            DeadLetterStates states = rows.of(queue);
            if (states.firstOpen(range.min(), range.next()).isPresent()) {
                long first = Math.min(index.firstOffsetAtOrAfter(queue, millis), range.next());
                open += states.count(DeadLetterState.OPEN, first, range.next());
            }
        }
        return open;
    }

    private Summary summary(TopicSettings topic) {
        long total = 0;
        long open = 0;
        List<Letter> oldestOpen = new ArrayList<>();
        for (int number = 0; number < topic.queueCount(); number++) {
            QueueId queue = new QueueId(topic.id(), number);
            QueueRange range = index.range(queue);
            DeadLetterStates states = rows.of(queue);
            total += range.next();
            open += states.count(DeadLetterState.OPEN, range.min(), range.next());
            states.firstOpen(range.min(), range.next()).ifPresent(offset -> oldestOpen.add(new Letter(queue, offset)));
        }
        return new Summary(topic.name().substring(SystemTopic.DLQ_PREFIX.length()), topic, total, open, oldestOpen);
    }

    private Outcome<QueueId> queue(String name, int number) {
        TopicSettings topic = SystemTopic.isDeadLetter(name) ? topics.get(name) : null;
        if (topic == null) {
            return Outcome.refused(Cause.NO_SUCH_TOPIC, "there is no dead-letter topic " + name);
        }
        return number >= 0 && number < topic.queueCount()
                ? Outcome.done(new QueueId(topic.id(), number))
                : Outcome.refused(Cause.INVALID_PARAMETER, name + " has no queue " + number);
    }
}
