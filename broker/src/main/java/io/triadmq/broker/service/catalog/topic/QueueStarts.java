package io.triadmq.broker.service.catalog.topic;

import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.store.entry.ConsumerCommand.SaveOffsets;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.TopicTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Saves start offsets for a topic's consumer groups before a change makes existing queues readable. Without an offset, a
 * consumer that starts at the end would skip the messages that were waiting there. Queues that a change adds get their start
 * offsets in apply. Thread-safe, never blocks.
 */
final class QueueStarts {
    /** Keeps a log entry within the smallest log segment, with the longest group names. */
    private static final int OFFSETS_PER_COMMAND = 150;

    private final TopicTable topicTable;
    private final ConsumeQueueIndex index;
    private final ConsumerOffsets offsets;
    private final TopicMaker topics;
    private final CommandProposer proposer;

    QueueStarts(
            TopicTable topicTable,
            ConsumeQueueIndex index,
            ConsumerOffsets offsets,
            TopicMaker topics,
            CommandProposer proposer) {
        this.topicTable = topicTable;
        this.index = index;
        this.offsets = offsets;
        this.topics = topics;
        this.proposer = proposer;
    }

    /** Runs {@code change} once the offsets are saved. If they cannot be saved, gives the reason to {@code failed}. */
    void saveThen(List<TopicSettings> wanted, Consumer<Outcome<?>> failed, Runnable change) {
        List<SaveOffsets> commands = commandsBefore(wanted);
        if (commands.isEmpty()) {
            change.run();
            return;
        }
        proposer.proposeAll(commands, outcome -> {
            if (outcome instanceof Outcome.Done<?>) {
                change.run();
            } else {
                failed.accept(outcome);
            }
        });
    }

    List<SaveOffsets> commandsBefore(List<TopicSettings> wanted) {
        List<SaveOffsets.Offset> starts = new ArrayList<>();
        wanted.forEach(topic -> addStarts(topic, starts));
        List<SaveOffsets> commands = new ArrayList<>();
        for (int from = 0; from < starts.size(); from += OFFSETS_PER_COMMAND) {
            int to = Math.min(starts.size(), from + OFFSETS_PER_COMMAND);
            commands.add(new SaveOffsets(List.copyOf(starts.subList(from, to)), /* reset= */ false));
        }
        return commands;
    }

    private void addStarts(TopicSettings wanted, List<SaveOffsets.Offset> starts) {
        TopicSettings before = topicTable.get(wanted.name());
        if (before == null || !wanted.readable()) {
            return;
        }
        int first = before.readable() ? before.readQueues() : 0;
        int end = Math.min(wanted.readQueues(), before.queueCount());
        if (first >= end) {
            return;
        }
        Set<String> groups = new TreeSet<>(offsets.groupsOf(before.id()));
        groups.addAll(topics.groupsSharing(before.name()));
        for (int number = first; number < end; number++) {
            QueueId queue = new QueueId(before.id(), number);
            for (String group : groups) {
                if (offsets.get(group, queue).isEmpty()) {
                    starts.add(new SaveOffsets.Offset(
                            group, queue, index.range(queue).min()));
                }
            }
        }
    }
}
