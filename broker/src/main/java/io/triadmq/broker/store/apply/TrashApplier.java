package io.triadmq.broker.store.apply;

import io.triadmq.broker.oldformat.store.LegacyApplier;
import io.triadmq.broker.store.catalog.CatalogRecord;
import io.triadmq.broker.store.deadletter.DeadLetterTable;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.history.ReadHistoryTable;
import io.triadmq.broker.store.index.IndexWriter;
import io.triadmq.broker.store.kv.StoreBatch;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.model.TrashEntry;
import io.triadmq.broker.store.state.LayoutRows;
import io.triadmq.broker.store.state.Trash;
import io.triadmq.broker.store.trash.TrashTable;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Applies the deletion of topics and consumer groups, and their undeletion from the {@link Trash}, where they stay
 * until they are purged. No step reads or writes a topic's messages, so its time does not depend on their number.
 * Deterministic; owned by the apply thread.
 */
final class TrashApplier {
    private static final CommandResult DONE = new CommandResult.Done();

    private final TopicRegistry topics;
    private final GroupRegistry groups;
    private final SettingRegistry settings;
    private final OffsetTable offsets;
    private final LockTable locks;
    private final SharedQueueTable shared;
    private final DeadLetterTable deadLetters;
    private final HistoryApplier notes;
    private final IndexWriter index;
    private final TimerTable timers;
    private final LegacyApplier catalog;
    private final FeatureLevel level;

    /**
     * Where a command stands in the log.
     *
     * @param ledTime the log time as {@link GaplessLogTime}
     */
    record At(long logIndex, long position, long logTime, long ledTime, StoreBatch batch) {}

    TrashApplier(
            TopicRegistry topics,
            GroupRegistry groups,
            SettingRegistry settings,
            CommandApplier.ConsumerTables consumers,
            HistoryApplier notes,
            IndexWriter index,
            TimerTable timers,
            LegacyApplier catalog,
            FeatureLevel level) {
        this.topics = topics;
        this.groups = groups;
        this.settings = settings;
        this.offsets = consumers.offsets();
        this.locks = consumers.locks();
        this.shared = consumers.shared();
        this.deadLetters = consumers.deadLetters();
        this.notes = notes;
        this.index = index;
        this.timers = timers;
        this.catalog = catalog;
        this.level = level;
    }

    CommandResult deleteTopic(MetadataCommand.DeleteTopic command, At at) {
        String name = command.name();
        TopicSettings topic = topics.get(name);
        if (topic != null) {
            boolean trashed = level.allows(Feature.TRASH);
            if (trashed) {
                TrashEntry.Origin origin = command.origin();
                add(name, topic, null, origin != null ? origin : originOf(name, 0), at);
            }
            topics.delete(name, at.logIndex, at.batch);
            offsets.starts.deleteTopic(name, at.batch);
            // A restarted node serves its flushed state at first. It must not take this topic for a later one of the
            // name.
            at.batch.flushSoon();
            if (!trashed) {
                destroy(topic, at);
            }
            // A barrier makes orderly consumers finish the messages from before a change of the topic's queues. After
            // an undelete, the leader works out again which consumer groups have passed it.
            LayoutRows.ofTopic(settings, name).forEach(row -> set(row, "", at));
        }
        catalog.topicDeleted(name, at.logTime, at.batch);
        return DONE;
    }

    /** A topic may have a million producers, so their rows age out like those of idle producers. */
    private void destroy(TopicSettings topic, At at) {
        index.removeTopic(topic.id(), at.batch);
        offsets.deleteTopic(topic.id(), at.batch);
        locks.deleteTopic(topic.id(), at.batch);
        shared.deleteTopic(topic.id(), at.batch);
        deadLetters.deleteTopic(topic.id(), at.batch);
        if (level.allows(Feature.NAMED_TIMERS)) {
            timers.forgetNames(topic.id(), at.batch);
        }
    }

    CommandResult deleteGroup(MetadataCommand.DeleteGroup command, At at) {
        String name = command.name();
        if (Trash.isHolder(name) && level.allows(Feature.TRASH)) {
            return DONE;
        }
        GroupSettings group = groups.get(name);
        if (level.allows(Feature.TRASH) && (group != null || (command.withOffsets() && hasOffsets(name)))) {
            add(
                    name,
                    null,
                    group == null ? GroupSettings.defaults(name) : group,
                    originOf(name, command.trashId()),
                    at);
            if (command.withOffsets()) {
                move(name, Trash.holder(at.position), at);
                notes.noteErasure(name, ReadHistoryTable.ALL_TOPICS, at.position, at.batch);
            }
        }
        groups.delete(name, at.logIndex, at.batch);
        offsets.starts.deleteGroup(name, at.batch);
        catalog.groupDeleted(name, at.logTime, at.batch);
        locks.deleteGroup(name, at.batch);
        if (command.withOffsets()) {
            destroy(name, at);
        }
        return DONE;
    }

    private void destroy(String group, At at) {
        offsets.deleteGroup(group, at.batch);
        shared.deleteGroup(group, at.batch);
        LayoutRows.ofConsumerGroup(settings, group).forEach(row -> set(row, "", at));
    }

    /** Nothing goes to the trash: the messages stay, and a reset brings the consumer group back to any of them. */
    CommandResult dropSubscription(ConsumerCommand.DropSubscription command, At at) {
        String group = command.group();
        TopicSettings topic = topics.get(command.topicId());
        if (topic != null) {
            offsets.deleteSubscription(group, topic.id(), at.batch);
            offsets.starts.deleteSubscription(group, topic, at.batch);
            notes.noteErasure(group, topic.id(), at.position, at.batch);
            locks.deleteSubscription(group, topic.id(), at.batch);
            shared.deleteSubscription(group, topic.id(), at.batch);
            String release = LayoutRows.release(topic.name(), group);
            if (settings.get(release) != null) {
                set(release, "", at);
            }
        }
        return DONE;
    }

    private boolean hasOffsets(String group) {
        return !offsets.ofGroup(group).isEmpty();
    }

    private void move(String from, String to, At at) {
        offsets.moveGroup(from, to, at.batch);
        shared.moveGroup(from, to, at.batch);
    }

    private static TrashEntry.Origin originOf(String name, long id) {
        return new TrashEntry.Origin(id != 0 ? id : CatalogRecord.derivedId(name), /* cutOff= */ false, "");
    }

    private void add(
            String name,
            @Nullable TopicSettings topic,
            @Nullable GroupSettings group,
            TrashEntry.Origin origin,
            At at) {
        String layout = topic == null ? "" : Objects.requireNonNullElse(settings.get(LayoutRows.STATE + name), "");
        TrashTable.put(
                topics.trash(),
                new TrashEntry(
                        at.position,
                        name,
                        topic,
                        group,
                        origin,
                        layout,
                        at.logTime,
                        at.ledTime,
                        /* closed= */ false,
                        "",
                        0),
                at.batch);
    }

    CommandResult undelete(MetadataCommand.Undelete command, At at) {
        String name = command.name();
        TrashEntry entry = topics.trash().find(command.ofTopic(), command.trashId(), name);
        if (entry == null || (command.ofTopic() && topics.get(name) != null)) {
            return DONE;
        }
        close(entry, name, at);
        if (entry.topic() != null) {
            restoreTopic(entry.topic(), entry.layout(), command, at);
        } else {
            restoreGroup(entry, name, at);
        }
        return DONE;
    }

    /** The topic appears last, so that no client finds it without its barriers and offsets. */
    private void restoreTopic(TopicSettings deleted, String layout, MetadataCommand.Undelete command, At at) {
        set(LayoutRows.STATE + command.name(), layout, at);
        for (String group : new TreeSet<>(offsets.groupsOf(deleted.id()))) {
            for (int number = 0; number < deleted.queueCount(); number++) {
                resume(group, new QueueId(deleted.id(), number), at);
            }
        }
        command.starts().forEach(group -> start(group, deleted, at));
        topics.restore(deleted, command.name(), at.logIndex, at.batch);
    }

    /** A consumer may have created the consumer group here again. Its offsets go to the trash. */
    private void restoreGroup(TrashEntry entry, String name, At at) {
        String holder = Trash.holder(entry.id());
        if (hasOffsets(holder)) {
            if (hasOffsets(name)) {
                add(
                        name,
                        null,
                        Objects.requireNonNullElse(groups.get(name), GroupSettings.defaults(name)),
                        originOf(name, 0),
                        at);
                move(name, Trash.holder(at.position), at);
            }
            destroy(name, at);
            move(holder, name, at);
            new TreeSet<>(offsets.ofGroup(name).keySet()).forEach(queue -> {
                resume(name, queue, at);
                if (level.allows(Feature.DELIVERY_ENDINGS)) {
                    offsets.noteLostHistory(name, queue, index.next(queue), at.batch);
                }
            });
        }
    }

    /** A reset to the saved offset, because a running member may stand further on, in another topic or consumer group of that name. */
    private void resume(String group, QueueId queue, At at) {
        if (shared.find(group, queue) == null) {
            offsets.get(group, queue)
                    .ifPresent(offset ->
                            offsets.reset(group, queue, offset, at.logIndex, /* whileConsumed= */ true, at.batch));
        }
    }

    private void start(String group, TopicSettings topic, At at) {
        for (int number = 0; number < topic.queueCount(); number++) {
            QueueId queue = new QueueId(topic.id(), number);
            if (offsets.get(group, queue).isEmpty()) {
                offsets.reset(group, queue, 0, at.logIndex, /* whileConsumed= */ true, at.batch);
            }
        }
    }

    CommandResult purge(MetadataCommand.PurgeTrash command, At at) {
        TrashEntry entry = topics.trash().get(command.id());
        if (entry == null) {
            return DONE;
        }
        if (!command.expired() && !entry.restoredAs().isEmpty()) {
            return new CommandResult.Rejected("it was undeleted as " + entry.restoredAs() + "; delete that first");
        }
        if (!entry.closed()) {
            if (entry.topic() != null) {
                destroy(entry.topic(), at);
            } else {
                destroy(Trash.holder(entry.id()), at);
            }
            close(entry, "", at);
        } else if (command.expired()) {
            TrashTable.remove(topics.trash(), entry, at.batch);
        }
        return DONE;
    }

    private void close(TrashEntry entry, String restoredAs, At at) {
        if (entry.topic() == null) {
            TrashTable.remove(topics.trash(), entry, at.batch);
        } else {
            TrashTable.put(topics.trash(), entry.closedAs(restoredAs), at.batch);
        }
    }

    private void set(String setting, String text, At at) {
        settings.put(setting, text, at.logIndex, at.batch);
    }
}
