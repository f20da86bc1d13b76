package io.triadmq.broker.store.replica;

import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.CatalogRecord;
import io.triadmq.broker.store.catalog.CatalogRecord.Subscription;
import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.LeaseCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.entry.SendResult;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.model.TrashEntry;
import io.triadmq.broker.store.sequencer.Proposals;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.GroupRows;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.broker.store.state.QueueLocks;
import io.triadmq.broker.store.state.Settings;
import io.triadmq.broker.store.state.SharedQueues;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.budget.Budget;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.raftlog.AppendOutcome;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the commands that would add rows to the heap of every replica beyond a budget: topics, consumer groups, their
 * offsets, subscriptions, locks and POP queues, and users, ACLs and quotas. Existing rows can always change. The leader
 * decides, because apply must not depend on a node's heap.
 *
 * <p>An admitted command counts at once, and {@link #measure} replaces these guesses by the applied state. Thread-safe;
 * never blocks.
 *
 * <p>At the limit, existing consumer groups still get their retry and dead-letter topics, only those with few rows get
 * more offsets, and heartbeats with many new topics are refused. Existing users and rules can still grow a little, so
 * an operator can disable a user.
 *
 * <p>Two related budgets are enforced elsewhere. At the limit of leases, only redeliveries and queues with few leases
 * go on. Of the half messages, one key gets a quarter of the limit, and the last quarter is kept for producer groups
 * that hold less than a quarter.
 */
public final class StateBudget implements Proposals {
    // Estimates of the heap that a row takes, with its entry in the catalog, the cluster's shared metadata.
    private static final int TOPIC_BYTES = 1_000;
    private static final int QUEUE_BYTES = 128;
    private static final int GROUP_BYTES = 800;
    private static final int NAME_BYTES = 300;
    private static final int OFFSET_BYTES = 150;
    private static final int LOCK_BYTES = 400;
    /** Without its leases, which have their own budget in the same memory pool. Order per key needs the most. */
    private static final int POP_QUEUE_BYTES = 1_150;

    /** The stored text, and the parsed form that the access check keeps. */
    private static final int RULE_BYTES_PER_CHAR = 4;

    private static final String REQUEST_MODE = "request-mode:";

    private final TopicTable topicTable;
    private final GroupTable groupTable;
    private final ConsumerOffsets offsets;
    private final QueueLocks locks;
    private final SharedQueues sharedQueues;
    private final Settings settings;
    private final Catalog catalog;
    private final Proposals next;
    private final Budget topics;
    private final Budget groups;
    private final Budget progress;
    private final Budget rules;

    StateBudget(
            TopicTable topicTable,
            GroupTable groupTable,
            ConsumerOffsets offsets,
            QueueLocks locks,
            SharedQueues sharedQueues,
            Settings settings,
            Catalog catalog,
            long heapBytes,
            Proposals next) {
        this.topicTable = topicTable;
        this.groupTable = groupTable;
        this.offsets = offsets;
        this.locks = locks;
        this.sharedQueues = sharedQueues;
        this.settings = settings;
        this.catalog = catalog;
        this.next = next;
        this.topics = new Budget("topic", heapBytes / 8);
        this.groups = new Budget("consumer-group", heapBytes / 16);
        this.progress =
                new Budget("offset", heapBytes / 8, () -> offsets.byGroup().size());
        // A copy of the whole catalog must fit one frame.
        this.rules = new Budget("access-rule", Math.min(heapBytes / 32, 16 << 20));
        measure();
    }

    public List<Budget> all() {
        return List.of(topics, groups, progress, rules);
    }

    /** What frees room in one of {@link #all}. */
    public static String advice(Budget full) {
        return full.name().equals("access-rule")
                ? "delete unused users, ACLs and quotas"
                : "delete and purge unused topics and consumer groups";
    }

    /** To be called every second. The trash counts, because its rows stay in the heap. */
    public void measure() {
        long ofTopics = catalog.all(Topic.PREFIX, Topic.class)
                .mapToLong(StateBudget::largestPart)
                .sum();
        long ofGroups = groupTable.all().stream().mapToLong(StateBudget::bytes).sum();
        for (TopicSettings topic : topicTable.all()) {
            if (groupOf(topic) == null) {
                ofTopics += catalog.topic(topic.name()) == null ? bytes(topic) : 0;
            } else {
                ofGroups += bytes(topic);
            }
        }
        for (TrashEntry entry : topicTable.trash().all()) {
            TopicSettings topic = entry.topic();
            ofTopics += topic != null && !entry.closed() ? bytes(topic) : NAME_BYTES;
        }
        topics.set(ofTopics);
        groups.set(ofGroups);
        rules.set(CatalogRecord.Rule.PREFIXES.stream()
                .filter(prefix -> !prefix.equals(REQUEST_MODE))
                .flatMap(prefix -> settings.startingWith(prefix).entrySet().stream())
                .mapToLong(rule -> ruleBytes(rule.getKey(), rule.getValue()))
                .sum());
        progress.set(bytes(offsets, OFFSET_BYTES)
                + NAME_BYTES * catalog.startingWith(Subscription.PREFIX).count()
                + bytes(locks, LOCK_BYTES)
                + bytes(sharedQueues, POP_QUEUE_BYTES)
                + settings.startingWith(REQUEST_MODE).keySet().stream()
                        .mapToLong(StateBudget::bytes)
                        .sum());
    }

    private static long bytes(String name) {
        return NAME_BYTES + 2L * name.length();
    }

    private static long ruleBytes(String name, @Nullable String text) {
        return text == null || text.isEmpty() ? 0 : bytes(name) + (long) RULE_BYTES_PER_CHAR * text.length();
    }

    private static long bytes(Map<String, String> attributes) {
        return attributes.entrySet().stream()
                .mapToLong(each ->
                        100 + 2L * (each.getKey().length() + each.getValue().length()))
                .sum();
    }

    private static long bytes(@Nullable TopicSettings topic) {
        return topic == null
                ? 0
                : TOPIC_BYTES
                        + 2L * topic.name().length()
                        + (long) QUEUE_BYTES * topic.queueCount()
                        + bytes(topic.attributes());
    }

    /** Every member counts the same, so the owner's budget also protects the others. */
    private static long largestPart(@Nullable Topic topic) {
        return topic == null
                ? 0
                : topic.parts().values().stream()
                        .mapToLong(part -> bytes(part.settings()))
                        .max()
                        .orElse(0);
    }

    private static long bytes(@Nullable GroupSettings group) {
        return group == null
                ? 0
                : GROUP_BYTES
                        + 2L
                                * (group.name().length()
                                        + String.valueOf(group.retryPolicy()).length())
                        + bytes(group.attributes());
    }

    private static long bytes(GroupRows table, int rowBytes) {
        return table.byGroup().entrySet().stream()
                .mapToLong(each ->
                        bytes(each.getKey()) + (long) rowBytes * each.getValue().size())
                .sum();
    }

    /** The consumer group of a retry or dead-letter topic; null for any other topic. */
    private static @Nullable String groupOf(TopicSettings topic) {
        String name = topic.name();
        return SystemTopic.isRetry(name) || SystemTopic.isDeadLetter(name)
                ? name.substring(name.indexOf('%', 1) + 1)
                : null;
    }

    @Override
    public void inOneEntry(Runnable work) {
        next.inOneEntry(work);
    }

    @Override
    public void send(SendRequest request, Consumer<AppendOutcome<SendResult>> done) {
        next.send(request, done);
    }

    @Override
    public void propose(GroupCommand command, Consumer<AppendOutcome<CommandResult>> done) {
        Budget full = refusing(command);
        if (full == null) {
            next.propose(command, done);
        } else {
            done.accept(new AppendOutcome.Refused<>(AppendOutcome.Reason.BUSY, refusal(full), null));
        }
    }

    /**
     * Admits a command for the catalog's owner, the broker group that decides all metadata changes. Returns the reason
     * of a refusal, or null.
     */
    public @Nullable String commandRefusal(GroupCommand command) {
        Budget full = refusing(command);
        return full == null ? null : refusal(full);
    }

    /** As {@link #commandRefusal}, for a topic's record. A member never refuses the copy of a decision. */
    public @Nullable String topicRefusal(Topic changed) {
        long more = largestPart(changed) - largestPart(catalog.topic(changed.name()));
        return more <= 0 || topics.tryAdd(more) ? null : refusal(topics);
    }

    private static String refusal(Budget full) {
        return "the broker group has no memory for this: " + full + "; " + advice(full);
    }

    /**
     * Admits the topics of a consumer's heartbeat, because the catalog records each of them for its consumer group. Heartbeats repeat,
     * so only the records count.
     *
     * @return the reason of a refusal, or null
     */
    public @Nullable String subscriptionRefusal(String group, Set<String> subscribed) {
        long room = progress.limit() - progress.used();
        if ((long) NAME_BYTES * subscribed.size() <= room) {
            return null;
        }
        long more = NAME_BYTES
                * subscribed.stream()
                        .filter(topic ->
                                catalog.topic(topic) != null && catalog.get(Subscription.keyOf(topic, group)) == null)
                        .count();
        if (more <= Math.max(0, room)
                || SystemTopic.TOOL_GROUPS.contains(group)
                || (more <= progress.assured() && !progress.isOverrunBy(Long.MAX_VALUE))) {
            return null;
        }
        progress.refuse();
        return refusal(progress);
    }

    /**
     * Admits a consumer's offset before it is buffered, because one log entry carries the offsets of many consumer groups.
     *
     * @return the reason of a refusal; null if the offset can be saved
     */
    public @Nullable String offsetRefusal(String group, QueueId queue) {
        Budget full = refusingRows(offsets, group, List.of(queue), OFFSET_BYTES);
        return full == null ? null : refusal(full);
    }

    private @Nullable Budget refusing(GroupCommand command) {
        if (command instanceof LeaseCommand.TakeMessages take) {
            return refusingRows(sharedQueues, take.group(), List.of(take.queue()), POP_QUEUE_BYTES);
        }
        if (command instanceof ConsumerCommand.LockQueues lock) {
            return refusingRows(locks, lock.group(), lock.queues(), LOCK_BYTES);
        }
        if (command instanceof ConsumerCommand.UnlockQueues unlock) {
            return refusingRows(locks, unlock.group(), unlock.queues(), LOCK_BYTES);
        }
        if (command instanceof ConsumerCommand.SaveOffsets save
                && save.reset()
                && !save.offsets().isEmpty()) {
            return refusingRows(
                    offsets,
                    save.offsets().get(0).group(),
                    save.offsets().stream()
                            .map(ConsumerCommand.SaveOffsets.Offset::queue)
                            .toList(),
                    OFFSET_BYTES);
        }
        if (command instanceof MetadataCommand.PutTopic put) {
            return refusing(put.settings(), put.onlyIfAbsent());
        }
        if (command instanceof MetadataCommand.PutGroup put) {
            GroupSettings known = groupTable.get(put.settings().name());
            return (known != null && put.onlyIfAbsent()) || groups.tryAdd(bytes(put.settings()) - bytes(known))
                    ? null
                    : groups;
        }
        if (command instanceof MetadataCommand.PutSetting put
                && put.name().startsWith(REQUEST_MODE)
                && settings.get(put.name()) == null) {
            return progress.tryAdd(bytes(put.name())) ? null : progress;
        }
        if (command instanceof MetadataCommand.PutSetting put
                && CatalogRecord.Rule.isKey(put.name())
                && !put.name().startsWith(REQUEST_MODE)) {
            // An operator must still be able to disable a user, or to add a denial.
            long known = ruleBytes(put.name(), settings.get(put.name()));
            long more = ruleBytes(put.name(), put.text()) - known;
            return rules.tryAdd(more, known == 0 ? Long.MAX_VALUE : more) ? null : rules;
        }
        return null;
    }

    /** The broker's own topics are never refused. Nor are those that an existing consumer group needs for its failed messages. */
    private @Nullable Budget refusing(TopicSettings topic, boolean onlyIfAbsent) {
        TopicSettings known = topicTable.get(topic.name());
        String group = groupOf(topic);
        if (onlyIfAbsent
                && (known != null
                        || SystemTopic.isSystem(topic.name())
                        || (group != null && groupTable.get(group) != null))) {
            return null;
        }
        Budget budget = group == null ? topics : groups;
        return budget.tryAdd(bytes(topic) - bytes(known)) ? null : budget;
    }

    /** Beyond the limit, only an existing consumer group with few rows gets more. */
    private @Nullable Budget refusingRows(GroupRows table, String group, List<QueueId> queues, int rowBytes) {
        Map<Long, ?> rows = table.byGroup().get(group);
        long more = rows == null ? bytes(group) : 0;
        for (QueueId queue : queues) {
            more += rows != null && rows.containsKey(queue.packed()) ? 0 : rowBytes;
        }
        if (more == 0) {
            return null;
        }
        long own = groupTable.get(group) == null
                ? Long.MAX_VALUE
                : more + (rows == null ? 0 : (long) rowBytes * rows.size());
        return progress.tryAdd(more, own) ? null : progress;
    }
}
