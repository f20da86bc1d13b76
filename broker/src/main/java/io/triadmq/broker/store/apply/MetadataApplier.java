package io.triadmq.broker.store.apply;

import io.triadmq.broker.oldformat.store.LegacyApplier;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.CatalogRecord;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.kv.StoreBatch;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Applies the commands that create or change topics, consumer groups and settings, and records them in the catalog. The
 * catalog is the cluster-wide record of topics, consumer groups and users. It has two forms: the older {@code catalog}
 * is used until one broker group becomes the owner, which decides all changes; {@code owned} is used from then on.
 *
 * <p>Deterministic; owned by the apply thread.
 */
final class MetadataApplier {
    private static final CommandResult DONE = new CommandResult.Done();

    private final TopicRegistry topics;
    private final GroupRegistry groups;
    private final SettingRegistry settings;
    private final OffsetTable offsets;
    private final LegacyApplier catalog;
    private final Catalog owned;

    MetadataApplier(
            TopicRegistry topics,
            GroupRegistry groups,
            SettingRegistry settings,
            OffsetTable offsets,
            LegacyApplier catalog,
            Catalog owned) {
        this.owned = owned;
        this.topics = topics;
        this.groups = groups;
        this.settings = settings;
        this.offsets = offsets;
        this.catalog = catalog;
    }

    CommandResult putTopic(MetadataCommand.PutTopic command, long logIndex, long logTime, StoreBatch batch) {
        TopicSettings wanted = command.settings();
        TopicSettings before = topics.get(wanted.name());
        TopicSettings now = topics.put(wanted, command.onlyIfAbsent(), logIndex, batch);
        if (now == null) {
            return new CommandResult.Rejected("topic " + wanted.name() + " with " + wanted.queueCount() + " queues");
        }
        if (before == null) {
            Set<String> awaitedBy = new LinkedHashSet<>(command.awaitedBy());
            awaitedBy.addAll(catalog.catalog().subscribers(now.name()));
            startNewTopic(now, awaitedBy, logIndex, batch);
        } else if (now.queueCount() > before.queueCount()) {
            startNewQueues(now, before.queueCount(), batch);
        }
        if (before == null || !command.onlyIfAbsent()) {
            catalog.topicPut(now, command.onlyIfAbsent(), logTime, batch);
        }
        return new CommandResult.Topic(now);
    }

    /**
     * Starts the subscribed consumer groups at offset 0. This is a reset, because members may hold offsets of a deleted
     * topic with the same name.
     */
    private void startNewTopic(TopicSettings topic, Set<String> awaitedBy, long logIndex, StoreBatch batch) {
        for (int queue = 0; queue < topic.queueCount(); queue++) {
            for (String group : awaitedBy) {
                offsets.reset(group, new QueueId(topic.id(), queue), 0, logIndex, /* whileConsumed= */ true, batch);
            }
        }
    }

    /**
     * Starts the topic's consumer groups at offset 0 of its new queues. An offline group could otherwise start at the
     * end and skip messages.
     */
    private void startNewQueues(TopicSettings topic, int from, StoreBatch batch) {
        for (String group : offsets.holdersOf(topic.id())) {
            for (int number = from; number < topic.queueCount(); number++) {
                QueueId queue = new QueueId(topic.id(), number);
                // A queue that existed before the topic was shrunk keeps its offset.
                if (offsets.get(group, queue).isEmpty()) {
                    offsets.save(group, queue, 0, ConsumerCommand.SaveOffsets.Offset.NOT_SAID, batch);
                }
            }
        }
    }

    boolean hasGroup(String name) {
        return groups.get(name) != null;
    }

    /** @param beforePut gets the settings that are about to be stored */
    CommandResult putGroup(
            MetadataCommand.PutGroup command,
            long logIndex,
            long logTime,
            StoreBatch batch,
            Consumer<GroupSettings> beforePut) {
        if (command.settings().name().isEmpty()) {
            return new CommandResult.Rejected("group without a name");
        }
        if (!command.onlyIfAbsent() || groups.get(command.settings().name()) == null) {
            // A consumer that returns to a broker group from which its consumer group was deleted gets the cluster's
            // settings.
            CatalogRecord.ConsumerGroup shared =
                    command.onlyIfAbsent() ? owned.group(command.settings().name()) : null;
            GroupSettings group = shared != null ? shared.settings() : catalog.groupToPut(command);
            beforePut.accept(group);
            groups.put(group, /* onlyIfAbsent= */ false, logIndex, batch);
            catalog.groupPut(group, command.onlyIfAbsent(), logTime, batch);
        }
        return DONE;
    }

    CommandResult putSetting(MetadataCommand.PutSetting command, long logIndex, long logTime, StoreBatch batch) {
        settings.put(command.name(), command.text(), logIndex, batch);
        catalog.settingPut(command.name(), command.text(), logTime, batch);
        return DONE;
    }

    CommandResult startCatalog(MetadataCommand.StartCatalog command, long logTime, StoreBatch batch) {
        if (!owned.hasOwner()) {
            catalog.start(command, topics.all(), groups.all(), settings.startingWith(""), logTime, batch);
        }
        return DONE;
    }

    CommandResult updateCatalog(MetadataCommand.UpdateCatalog command, Runnable effects, StoreBatch batch) {
        if (!owned.apply(command, effects, batch)) {
            return new CommandResult.Rejected("the catalog was changed at the same time; try again");
        }
        if (owned.hasOwner()) {
            catalog.stop(batch);
        }
        return DONE;
    }
}
