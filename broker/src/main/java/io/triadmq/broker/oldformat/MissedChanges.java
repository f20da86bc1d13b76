package io.triadmq.broker.oldformat;

import io.triadmq.broker.oldformat.format.CatalogEntry;
import io.triadmq.broker.oldformat.format.CatalogEntry.Origin;
import io.triadmq.broker.oldformat.store.CatalogKeys;
import io.triadmq.broker.oldformat.store.CatalogKeys.Kind;
import io.triadmq.broker.oldformat.store.EntryValues;
import io.triadmq.broker.oldformat.store.LegacyCatalog;
import io.triadmq.broker.service.catalog.copy.LocalEffects;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.Settings;
import io.triadmq.broker.store.state.TermHistory;
import io.triadmq.broker.store.state.TopicTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the commands with which this broker group catches up with the other copies of the merged catalog. Each command
 * stores an entry, and creates, changes or deletes the topic or consumer group that the entry describes. Reads from
 * disk.
 */
public final class MissedChanges {

    private static final Logger LOG = LoggerFactory.getLogger(MissedChanges.class);

    /** The setting with the log position from which an older leader could not reach all members. */
    private static final String ISOLATED_SINCE = "isolated-since";

    private final TopicTable topicTable;
    private final ConsumeQueueIndex index;
    private final ConsumerOffsets offsets;
    private final Settings settingTable;
    private final TermHistory terms;
    private final LegacyCatalog catalog;
    private final LocalEffects effects;
    private final Function<TopicSettings, List<GroupCommand>> putting;

    /** @param putting returns the commands that give a topic these settings in this broker group */
    public MissedChanges(
            TopicTable topicTable,
            ConsumeQueueIndex index,
            ConsumerOffsets offsets,
            Settings settingTable,
            TermHistory terms,
            LegacyCatalog legacyCatalog,
            LocalEffects effects,
            Function<TopicSettings, List<GroupCommand>> putting) {
        this.topicTable = topicTable;
        this.index = index;
        this.offsets = offsets;
        this.settingTable = settingTable;
        this.terms = terms;
        this.catalog = legacyCatalog;
        this.effects = effects;
        this.putting = putting;
    }

    List<GroupCommand> commandsFor(List<CatalogEntry> missed) {
        Set<String> placedAgain = missed.stream()
                .filter(entry -> Kind.of(entry.key()) == Kind.TOPIC && entry.hasValue())
                .filter(entry -> !catalog.get(entry.key()).values().containsAll(entry.values()))
                .map(entry -> CatalogKeys.topicOf(entry.key()))
                .collect(Collectors.toSet());
        // A topic that arrives here needs its subscribers first.
        return missed.stream()
                .sorted(Comparator.comparing(entry -> isOwnTopic(entry.key())))
                .map(entry -> commandFor(entry, placedAgain))
                .toList();
    }

    private GroupCommand commandFor(CatalogEntry theirs, Set<String> placedAgain) {
        CatalogEntry before = catalog.get(theirs.key());
        CatalogEntry after = before.merge(theirs);
        if (isOwnTopic(after.key())) {
            return topicCommand(before, after, placedAgain);
        }
        return new MetadataCommand.PutCatalogEntry(
                after, before.hash(), Kind.of(after.key()) == Kind.GROUP ? groupEffects(before, after) : List.of());
    }

    private boolean isOwnTopic(String key) {
        return Kind.of(key) == Kind.TOPIC
                && CatalogKeys.brokerGroupOf(key).equals(catalog.owner().group())
                && catalog.owner().shares(CatalogKeys.topicOf(key));
    }

    /** Whether a deleting broker group had seen every version that this topic or consumer group has here. */
    private static boolean destroys(CatalogEntry before, CatalogEntry after) {
        return before.hasValue() && before.values().stream().allMatch(after::purges);
    }

    private GroupCommand topicCommand(CatalogEntry before, CatalogEntry after, Set<String> placedAgain) {
        String name = CatalogKeys.topicOf(after.key());
        TopicSettings local = topicTable.get(name);
        List<GroupCommand> commands = new ArrayList<>();
        if (local != null && destroys(before, after)) {
            long deletedMillis = after.lastPurge();
            boolean existsAgain = placedAgain.contains(name)
                    || catalog.entriesOf(Kind.TOPIC, name)
                            .anyMatch(entry -> entry.hasValue() && entry.lastCounter() > deletedMillis);
            // Producers may have sent the new topic's messages to the old queues of this broker group.
            if (existsAgain && mayHoldLaterMessages(local, deletedMillis)) {
                LOG.warn(
                        "event=deletion-skipped topic={}: it was deleted and created again while this broker group took messages for it",
                        name);
                CatalogEntry kept = after.add(catalog.writer(), deletedMillis, Origin.INHERITED, EntryValues.of(local));
                return new MetadataCommand.PutCatalogEntry(
                        kept, before.hash(), putting.apply(EntryValues.topicIn(kept)));
            }
            commands.add(new MetadataCommand.DeleteTopic(name));
        }
        if (after.hasValue()) {
            commands.addAll(putting.apply(EntryValues.topicIn(after)));
        }
        return new MetadataCommand.PutCatalogEntry(after, before.hash(), commands);
    }

    private List<GroupCommand> groupEffects(CatalogEntry before, CatalogEntry after) {
        String name = Kind.GROUP.nameIn(after.key());
        if (!after.hasValue()) {
            return after.hasTombstone() && (before.hasValue() || after.wasPurged())
                    ? List.of(new MetadataCommand.DeleteGroup(name, after.wasPurged()))
                    : List.of();
        }
        GroupCommand put = new MetadataCommand.PutGroup(
                EntryValues.group(after.values().getFirst().text()), /* onlyIfAbsent= */ false);
        return destroys(before, after) && !readsLaterMessages(name, after.lastPurge())
                ? List.of(new MetadataCommand.DeleteGroup(name, /* withOffsets= */ true), put)
                : List.of(put);
    }

    /** Without its offsets, a consumer group that was deleted and created again could start behind such messages. */
    private boolean readsLaterMessages(String group, long deletedMillis) {
        return offsets.ofGroup(group).keySet().stream()
                .map(QueueId::topicId)
                .distinct()
                .flatMap(id -> Stream.ofNullable(topicTable.get(id)))
                .anyMatch(topic -> mayHoldLaterMessages(topic, deletedMillis));
    }

    /** @param deletedMillis by another broker group's clock. It covers a leader that crashed before it noticed its isolation */
    private boolean mayHoldLaterMessages(TopicSettings topic, long deletedMillis) {
        for (int number = 0; number < index.usedQueues(topic.id()); number++) {
            QueueId queue = new QueueId(topic.id(), number);
            QueueRange range = index.range(queue);
            IndexRow last = range.next() > range.min() ? index.get(queue, range.next() - 1) : null;
            if (last != null && last.storeTime() > deletedMillis) {
                return true;
            }
        }
        String isolated = settingTable.get(ISOLATED_SINCE);
        return effects.hasMessagesSince(
                topic,
                isolated != null
                        ? Long.parseLong(isolated)
                        : terms.terms().getLast().position());
    }
}
