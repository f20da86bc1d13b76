package io.triadmq.broker.service.catalog.copy;

import io.triadmq.broker.service.access.sealing.UserRecords;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.CatalogCodec;
import io.triadmq.broker.store.catalog.CatalogRecord;
import io.triadmq.broker.store.catalog.Cluster;
import io.triadmq.broker.store.catalog.LocalRecord;
import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.HalfMessage;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.model.TrashEntry;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.HalfMessages;
import io.triadmq.broker.store.state.Settings;
import io.triadmq.broker.store.state.Timers;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.message.SystemTopic;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Translates a change of the catalog, the cluster-wide metadata, into commands for this broker group's own tables. For
 * example, a new topic record leads to a command that creates the topic's queues here. The commands are applied in the
 * same log entry as the records. Runs on the {@link CatalogWriter}'s thread, and may read from disk.
 *
 * <p>A broker group that was cut off can learn of a change late, after clients have gone on using the old state. The
 * parameter {@code awaited} is false in that case. A topic's "part" is its settings in one broker group, and the
 * "trash" keeps deleted topics and consumer groups for an undelete.
 */
public final class LocalEffects {

    /**
     * Bounds the scan of delayed and half messages. If there are more, a deleted topic is presumed to have late
     * messages.
     */
    private static final int MAX_SCANNED = 100_000;

    /** What the effects need from the services. */
    public interface Node {

        /**
         * Returns the commands that give a topic these settings.
         *
         * @param awaitedBy the consumer groups that start at the first message if the topic is new
         */
        List<GroupCommand> putting(TopicSettings wanted, List<String> awaitedBy);

        /** The consumer groups that have consumers of the topic in this broker group. */
        List<String> readersOf(String topic);

        boolean hasMembers(String consumerGroup);

        /** Completes when the buffered consumer offsets are in the log. */
        CompletableFuture<?> flushOffsets();

        /** Whether every member has answered in the last 3 s. */
        boolean inContact();
    }

    private final TopicTable topics;
    private final ConsumeQueueIndex index;
    private final HalfMessages halfMessages;
    private final Timers timerTable;
    private final Settings settings;
    private final Catalog catalog;
    private final FeatureLevel featureLevel;
    private final MembershipState membershipState;
    private final UserRecords users;
    private final Node node;
    private final Clock clock;

    public LocalEffects(
            TopicTable topics,
            ConsumeQueueIndex index,
            HalfMessages halfMessages,
            Timers timerTable,
            Settings settings,
            Catalog catalog,
            FeatureLevel featureLevel,
            MembershipState membershipState,
            UserRecords users,
            Node node,
            Clock clock) {
        this.topics = topics;
        this.index = index;
        this.halfMessages = halfMessages;
        this.timerTable = timerTable;
        this.settings = settings;
        this.catalog = catalog;
        this.featureLevel = featureLevel;
        this.membershipState = membershipState;
        this.users = users;
        this.node = node;
        this.clock = clock;
    }

    /**
     * Sorts the changes of one draft; a lower rank is applied first. Deletions come first, so they free their names.
     * Topics come after subscriptions, so a new topic knows its consumer groups. Undeletes come last, so they find
     * their entries in the trash.
     */
    static int rank(String key, @Nullable CatalogRecord record) {
        if (record instanceof Topic topic) {
            return topic.parts().values().stream().anyMatch(part -> part.restores() != 0) ? 4 : 3;
        }
        if (record instanceof CatalogRecord.Deletion || key.startsWith(Topic.PREFIX) || key.equals(Cluster.KEY)) {
            return 0;
        }
        return record instanceof CatalogRecord.Subscription ? 2 : 1;
    }

    /**
     * Returns the commands for the change of one key.
     *
     * @param awaited whether the request that made the change has not been answered yet
     */
    List<GroupCommand> of(String key, Draft draft, boolean awaited) {
        CatalogRecord after = draft.get(key);
        if (key.startsWith(Topic.PREFIX)) {
            return ofTopic(key.substring(Topic.PREFIX.length()), draft, awaited);
        }
        if (key.startsWith(CatalogRecord.ConsumerGroup.PREFIX)) {
            return ofGroup(key.substring(CatalogRecord.ConsumerGroup.PREFIX.length()), draft, awaited);
        }
        if (CatalogRecord.Rule.isKey(key)) {
            String text = after instanceof CatalogRecord.Rule rule ? rule.text() : "";
            return List.of(new MetadataCommand.PutSetting(
                    key, !text.isEmpty() && key.startsWith(CatalogRecord.Rule.USER) ? users.seal(key, text) : text));
        }
        // A broker group that is just joining ignores the cluster's earlier deletions, which cannot concern its own
        // data.
        boolean member = catalog.hasOwner()
                && catalog.cluster().id().equals(draft.cluster().id());
        return member && after instanceof CatalogRecord.Deletion deletion ? ofDeletion(deletion, awaited) : List.of();
    }

    /**
     * The local user topics that the catalog does not list for this broker group. They date from before the broker
     * group had a catalog.
     */
    public Stream<TopicSettings> unrecordedTopics() {
        return topics.all().stream()
                .filter(topic ->
                        membershipState.isCatalogTopic(topic.name()) && partOf(catalog.topic(topic.name())) == null)
                .sorted(Comparator.comparing(TopicSettings::name));
    }

    private Topic.@Nullable Part partOf(@Nullable Topic topic) {
        return topic == null ? null : topic.parts().get(membershipState.group());
    }

    private List<GroupCommand> ofTopic(String name, Draft draft, boolean awaited) {
        List<GroupCommand> commands = new ArrayList<>();
        Topic before = partOf(catalog.topic(name)) == null ? null : catalog.topic(name);
        Topic after = draft.topic(name);
        Topic.Part part = membershipState.isCatalogTopic(name) ? partOf(after) : null;
        TopicSettings local = membershipState.isCatalogTopic(name) ? topics.get(name) : null;
        long id = before == null ? CatalogRecord.derivedId(name) : before.id();
        // The topic has left this broker group, or was deleted and created again under another id.
        if (local != null && (part == null || Objects.requireNonNull(after).id() != id)) {
            commands.add(deleting(local, id, before == null ? "" : recordForTrash(before, draft), awaited));
            local = null;
        }
        if (part != null && (local == null || !local.numbered(0, name).equals(part.settings()))) {
            // Only a topic that is new here needs its readers, and they can be many.
            Set<String> readers = new TreeSet<>();
            if (local == null) {
                readers.addAll(node.readersOf(name));
                draft.subscriptions(name).forEach(subscription -> readers.add(subscription.group()));
            }
            if (local == null && part.restores() != 0) {
                commands.add(
                        new MetadataCommand.Undelete(/* ofTopic= */ true, part.restores(), name, List.copyOf(readers)));
            }
            commands.addAll(node.putting(part.settings(), List.copyOf(readers)));
        }
        KeyedTopics.removal(settings, after).ifPresent(commands::add);
        return commands;
    }

    /**
     * Encodes a deleted topic's record, and marks the broker groups that were already drained, so that an undelete need
     * not wait for them. A late update can bring a drain together with the deletion, in unknown order. So a broker
     * group counts only if it is drained both before and after the update.
     */
    private String recordForTrash(Topic topic, Draft draft) {
        Topic record = topic.withEntry(catalog.orderEntry(topic.name()));
        for (Map.Entry<String, Topic.Part> part : topic.parts().entrySet()) {
            String group = part.getKey();
            if (catalog.cluster().isDrained(group) && draft.cluster().isDrained(group)) {
                record = record.with(group, part.getValue().markedDrainedAtDeletion());
            }
        }
        return CatalogCodec.encode(record);
    }

    private GroupCommand deleting(TopicSettings topic, long id, String record, boolean awaited) {
        // The deletion arrives late, and this broker group may have acknowledged messages since.
        boolean cutOff = !awaited && hasMessagesSince(topic, contactPosition());
        return new MetadataCommand.DeleteTopic(topic.name(), new TrashEntry.Origin(id, cutOff, record));
    }

    private long contactPosition() {
        LocalRecord.Contact contact = catalog.local(LocalRecord.Contact.class);
        return contact == null ? 0 : contact.position();
    }

    /** Whether a topic has, or may have, a message from this log position on. */
    public boolean hasMessagesSince(TopicSettings topic, long position) {
        for (int number = 0; number < index.usedQueues(topic.id()); number++) {
            QueueId queue = new QueueId(topic.id(), number);
            QueueRange range = index.range(queue);
            IndexRow last = range.next() > range.min() ? index.get(queue, range.next() - 1) : null;
            if (last != null && last.visibleAt() >= position) {
                return true;
            }
        }
        List<HalfMessage> halves = halfMessages.unresolved(position, MAX_SCANNED);
        List<Timer> timers = timerTable.due(Long.MAX_VALUE, MAX_SCANNED);
        return Math.max(halves.size(), timers.size()) >= MAX_SCANNED
                || halves.stream().anyMatch(half -> half.queue().topicId() == topic.id())
                || timers.stream().anyMatch(timer -> timer.queue().topicId() == topic.id() && timer.id() >= position);
    }

    /**
     * Call before a consumer group's deletion is stored. Buffered offsets that were saved after the deletion would belong to the next
     * consumer group of that name.
     */
    void flushOffsets() {
        CatalogFailure.await(node.flushOffsets());
    }

    private List<GroupCommand> ofDeletion(CatalogRecord.Deletion deletion, boolean awaited) {
        String name = deletion.name();
        if (deletion.ofTopic()) {
            TopicSettings local = membershipState.isCatalogTopic(name) ? null : topics.get(name);
            return local == null ? List.of() : List.of(deleting(local, deletion.id(), "", awaited));
        }
        CatalogRecord.Deletion before = catalog.deletion(/* ofTopic= */ false, name);
        boolean withOffsets = deletion.offsetsDeleted() != (before == null ? 0 : before.offsetsDeleted());
        // If the deletion arrives late, consumers may have started from these offsets since. Without the offsets they
        // would skip to the end.
        boolean inUse = !awaited && node.hasMembers(name);
        return List.of(new MetadataCommand.DeleteGroup(name, withOffsets && !inUse, deletion.id()));
    }

    private List<GroupCommand> ofGroup(String name, Draft draft, boolean awaited) {
        CatalogRecord.ConsumerGroup before = catalog.group(name);
        CatalogRecord.ConsumerGroup after = draft.group(name);
        List<GroupCommand> commands = new ArrayList<>();
        if (after == null
                || (before != null
                        && before.changed() == after.changed()
                        && before.settings().equals(after.settings()))
                || after.removedIn().contains(membershipState.group())) {
            return commands;
        }
        if (after.restores() != 0 && (before == null || before.restores() != after.restores())) {
            commands.add(new MetadataCommand.Undelete(
                    /* ofTopic= */ true, after.restores(), SystemTopic.retryTopic(name), List.of()));
            commands.add(new MetadataCommand.Undelete(
                    /* ofTopic= */ true, after.restores(), SystemTopic.deadLetterTopic(name), List.of()));
            commands.add(new MetadataCommand.Undelete(/* ofTopic= */ false, after.restores(), name, List.of()));
        }
        commands.add(new MetadataCommand.PutGroup(after.settings(), /* onlyIfAbsent= */ false));
        if (before == null && !awaited && !node.inContact() && featureLevel.allows(Feature.RECORDED_STARTS)) {
            // The creation arrives late, and this broker group may have stored messages since.
            commands.add(new ConsumerCommand.BackdateCreation(name, contactPosition()));
        }
        return commands;
    }

    /**
     * Returns where a new subscription starts in this broker group: at the sync checkpoint, the last log position at
     * which the subscription is known not to have existed. Empty if the subscription is not new.
     */
    Optional<LocalRecord.Start> startOf(CatalogRecord.Subscription subscription) {
        boolean fromTheStart = subscription.epoch() == CatalogRecord.Subscription.FROM_THE_START;
        return !fromTheStart && catalog.get(subscription.key()) != null
                ? Optional.empty()
                : Optional.of(new LocalRecord.Start(
                        subscription.topic(),
                        subscription.group(),
                        fromTheStart ? 0 : contactPosition(),
                        !fromTheStart && node.inContact() ? clock.millis() + LocalRecord.Start.STARTING_MILLIS : 0));
    }
}
