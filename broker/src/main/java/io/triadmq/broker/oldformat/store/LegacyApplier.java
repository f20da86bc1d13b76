package io.triadmq.broker.oldformat.store;

import io.triadmq.broker.oldformat.format.CatalogEntry;
import io.triadmq.broker.oldformat.format.CatalogEntry.Origin;
import io.triadmq.broker.oldformat.format.CatalogEntry.Version;
import io.triadmq.broker.oldformat.format.EntryCodec;
import io.triadmq.broker.oldformat.store.CatalogKeys.Kind;
import io.triadmq.broker.store.bytes.ByteCursor;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.kv.StateStore;
import io.triadmq.broker.store.kv.StoreBatch;
import io.triadmq.broker.store.kv.StoreCursor;
import io.triadmq.broker.store.kv.Table;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.protocol.message.NameRules;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records this broker group's changes in the {@link LegacyCatalog}, in the batch that makes them. Owned by the apply thread; reads no clock.
 *
 * <p>That catalog is the older way to share topics, consumer groups and users: each broker group changes its own copy,
 * and the leaders merge their copies. Its {@code Owner} only names the broker group that holds this copy.
 *
 * <p>The rows are in table SETTINGS, because they hold users, and a key rotation rewrites the files of that table.
 *
 * <pre>
 * catalog/      the owner: founding time, "upgraded" or "new", broker group and cluster, one a line
 * catalog/KEY   an entry ({@link EntryCodec})
 * </pre>
 */
public final class LegacyApplier {
    public static final String ROW_PREFIX = "catalog/";

    private final LegacyCatalog catalog;
    private final LongSupplier founded;

    /** The entry whose effects are being applied; else null. */
    private @Nullable CatalogEntry merging;

    /** @param term tells the current term from all others, also from those of a copy of this store */
    public LegacyApplier(LongSupplier founded, Supplier<String> term) {
        this.founded = founded;
        this.catalog = new LegacyCatalog(founded, term);
    }

    public LegacyCatalog catalog() {
        return catalog;
    }

    public void load(StateStore store) {
        LegacyCatalog.Entries entries = new LegacyCatalog.Entries();
        LegacyCatalog.Owner owner = null;
        try (StoreCursor rows = store.cursor(Table.SETTINGS)) {
            for (boolean more = rows.seek(row("")); more; more = rows.next()) {
                String name = new String(rows.key(), 0, rows.keyLength(), StandardCharsets.UTF_8);
                if (name.equals(ROW_PREFIX)) {
                    String[] lines =
                            new String(rows.value(), 0, rows.valueLength(), StandardCharsets.UTF_8).split("\n", 4);
                    owner = new LegacyCatalog.Owner(
                            lines[3], lines[2], lines[1].equals(LegacyCatalog.UPGRADED), Long.parseLong(lines[0]));
                } else if (name.startsWith(ROW_PREFIX)) {
                    entries.put(EntryCodec.decode(new ByteCursor().over(rows.value(), 0, rows.valueLength())));
                } else {
                    break;
                }
            }
        }
        catalog.entries = entries;
        catalog.owner = owner;
    }

    /**
     * Enters what the broker group holds. After a restore, each topic gets a version that no deletion has named, so the other broker
     * groups cannot delete it again. A store that moves to another cluster drops the old cluster's entries.
     */
    public void start(
            MetadataCommand.StartCatalog command,
            Collection<TopicSettings> topics,
            Collection<GroupSettings> groups,
            Map<String, String> settings,
            long logTime,
            StoreBatch batch) {
        LegacyCatalog.Owner before = catalog.owner;
        boolean upgraded = command.upgraded();
        if (before != null && before.cluster().equals(command.cluster())) {
            if (catalog.isStarted() && before.group().equals(command.group())) {
                return;
            }
            upgraded = before.upgraded();
            if (!before.group().equals(command.group())) {
                // No tombstone: if the original still exists, the other broker groups bring its entry back.
                store(CatalogEntry.absent(Kind.MEMBER.key(before.group())), batch);
            }
        } else {
            catalog.all().toList().forEach(entry -> store(CatalogEntry.absent(entry.key()), batch));
        }
        LegacyCatalog.Owner owner =
                new LegacyCatalog.Owner(command.cluster(), command.group(), upgraded, founded.getAsLong());
        Map<String, String> held = new TreeMap<>(settings);
        held.keySet().removeIf(name -> !Kind.of(name).isSetting());
        groups.forEach(group -> held.put(Kind.GROUP.key(group.name()), EntryValues.of(group)));
        held.keySet().removeIf(key -> catalog.get(key).hasValue());
        topics.stream()
                .filter(topic -> owner.shares(topic.name()))
                .forEach(topic -> held.put(Kind.TOPIC.key(topic.name(), owner.group()), EntryValues.of(topic)));
        held.put(Kind.MEMBER.key(owner.group()), owner.memberValue());

        // Readers must not find the catalog started before it has all entries.
        catalog.owner = new LegacyCatalog.Owner(owner.cluster(), owner.group(), upgraded, -1);
        String writer = catalog.writer();
        Origin origin = command.upgraded() ? Origin.INHERITED : Origin.AUTOMATIC;
        held.forEach(
                (key, value) -> store(catalog.get(key).add(writer, catalog.counterAt(logTime), origin, value), batch));
        String text =
                String.join("\n", Long.toString(owner.founded()), owner.memberValue(), owner.group(), owner.cluster());
        batch.put(Table.SETTINGS, row(""), text.getBytes(StandardCharsets.UTF_8));
        catalog.owner = owner;
    }

    /** The entry changes after its effects, so a leader that reads the entry first cannot overwrite a change that it has missed. */
    public CommandResult put(MetadataCommand.PutCatalogEntry command, Consumer<GroupCommand> apply, StoreBatch batch) {
        String key = command.entry().key();
        if (key.isEmpty() || catalog.get(key).hash() != command.expectedHash()) {
            return new CommandResult.Rejected(key + " was changed at the same time; try again");
        }
        merging = command.entry();
        command.effects().forEach(apply);
        merging = null;
        store(command.entry(), batch);
        return new CommandResult.Done();
    }

    public void topicPut(TopicSettings topic, boolean automatic, long logTime, StoreBatch batch) {
        if (records() && catalog.owner().shares(topic.name())) {
            write(
                    Kind.TOPIC.key(topic.name(), catalog.owner().group()),
                    EntryValues.of(topic),
                    automatic,
                    logTime,
                    batch);
        }
    }

    /** The catalog has an owner now. The rows go, because they hold old passwords. */
    public void stop(StoreBatch batch) {
        if (catalog.owner != null) {
            catalog.owner = null;
            catalog.all().toList().forEach(entry -> store(CatalogEntry.absent(entry.key()), batch));
            batch.delete(Table.SETTINGS, row(""));
        }
    }

    /** Also for a topic that this broker group did not have, so that no gRPC client creates it here. */
    public void topicDeleted(String topic, long logTime, StoreBatch batch) {
        if (!records() || !catalog.owner().shares(topic) || NameRules.topicProblem(topic) != null) {
            return;
        }
        String group = catalog.owner().group();
        CatalogEntry entry = catalog.get(Kind.TOPIC.key(topic, group));
        if (!entry.wasPurged()) {
            store(entry.purge(catalog.writer(), catalog.counterAt(logTime)), batch);
        }
        catalog.entriesOf(Kind.SUBSCRIPTION, topic)
                .filter(each -> CatalogKeys.brokerGroupOf(each.key()).equals(group))
                .toList()
                .forEach(each -> write(each.key(), CatalogEntry.TOMBSTONE, /* automatic= */ false, logTime, batch));
    }

    /**
     * Returns the settings to store. A consumer that returns to a broker group from which its consumer group was deleted gets the
     * cluster's settings.
     */
    public GroupSettings groupToPut(MetadataCommand.PutGroup command) {
        List<Version> known =
                catalog.get(Kind.GROUP.key(command.settings().name())).values();
        return command.onlyIfAbsent() && !known.isEmpty()
                ? EntryValues.group(known.get(0).text())
                : command.settings();
    }

    public void groupPut(GroupSettings group, boolean automatic, long logTime, StoreBatch batch) {
        if (catalog.isStarted()) {
            deleteIfPresent(Kind.GROUP_REMOVAL.key(group.name(), catalog.owner().group()), logTime, batch);
        }
        String key = Kind.GROUP.key(group.name());
        if (records() && !(automatic && catalog.get(key).hasValue())) {
            write(key, EntryValues.of(group), automatic, logTime, batch);
        }
    }

    /** The command concerns one broker group. The cluster keeps the consumer group until every member has deleted it. */
    public void groupDeleted(String group, long logTime, StoreBatch batch) {
        if (!records() || !catalog.get(Kind.GROUP.key(group)).hasValue()) {
            return;
        }
        String own = Kind.GROUP_REMOVAL.key(group, catalog.owner().group());
        List<String> removals = catalog.members().stream()
                .map(member -> Kind.GROUP_REMOVAL.key(group, member))
                .toList();
        if (removals.stream()
                .allMatch(key -> key.equals(own) || catalog.get(key).hasValue())) {
            deleteIfPresent(Kind.GROUP.key(group), logTime, batch);
            removals.forEach(key -> deleteIfPresent(key, logTime, batch));
        } else {
            write(own, "removed", /* automatic= */ false, logTime, batch);
        }
    }

    private void deleteIfPresent(String key, long logTime, StoreBatch batch) {
        if (catalog.get(key).hasValue()) {
            write(key, CatalogEntry.TOMBSTONE, /* automatic= */ false, logTime, batch);
        }
    }

    /** @param text empty for a deletion */
    public void settingPut(String name, String text, long logTime, StoreBatch batch) {
        if (records() && Kind.of(name).isSetting()) {
            write(name, text, /* automatic= */ false, logTime, batch);
        }
    }

    private boolean records() {
        return merging == null && catalog.isStarted();
    }

    private void write(String key, String value, boolean automatic, long logTime, StoreBatch batch) {
        CatalogEntry entry = catalog.get(key);
        boolean repeatsDeletion = value.equals(CatalogEntry.TOMBSTONE) && entry.hasTombstone() && !entry.hasValue();
        if (!repeatsDeletion) {
            store(
                    entry.write(
                            catalog.writer(),
                            catalog.counterAt(logTime),
                            automatic ? Origin.AUTOMATIC : Origin.REQUESTED,
                            value),
                    batch);
        }
    }

    private void store(CatalogEntry entry, StoreBatch batch) {
        if (entry.versions().isEmpty()) {
            batch.delete(Table.SETTINGS, row(entry.key()));
        } else {
            batch.put(Table.SETTINGS, row(entry.key()), EntryCodec.encode(entry));
        }
        catalog.entries.put(entry);
    }

    private static byte[] row(String key) {
        return (ROW_PREFIX + key).getBytes(StandardCharsets.UTF_8);
    }
}
