package io.triadmq.broker.service.catalog.copy;

import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.CatalogRecord;
import io.triadmq.broker.store.catalog.CatalogView;
import io.triadmq.broker.store.entry.GroupCommand;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects changes of the catalog, the cluster-wide metadata, before {@link CatalogWriter} stores them. A read of the
 * draft sees the catalog with those changes. Owned by one thread.
 */
public final class Draft implements CatalogView {

    private final Catalog catalog;

    /** The new record of each changed key; empty for a removal. */
    private final SortedMap<String, Optional<CatalogRecord>> changes = new TreeMap<>();

    private final List<GroupCommand> commands = new ArrayList<>();

    public Draft(Catalog catalog) {
        this.catalog = catalog;
    }

    /** A draft with the same changes, on which a further change can be tried. */
    Draft copy() {
        Draft copy = new Draft(catalog);
        copy.changes.putAll(changes);
        copy.commands.addAll(commands);
        return copy;
    }

    /** Adds or replaces a record. A record that equals the stored record is no change. */
    public void put(CatalogRecord record) {
        if (record.equals(catalog.get(record.key()))) {
            changes.remove(record.key());
        } else {
            changes.put(record.key(), Optional.of(record));
        }
    }

    public void remove(String key) {
        if (catalog.get(key) != null || CatalogRecord.Rule.isKey(key)) {
            changes.put(key, Optional.empty());
        } else {
            changes.remove(key);
        }
    }

    public void removeAll(Stream<? extends CatalogRecord> records) {
        records.toList().forEach(record -> remove(record.key()));
    }

    /** Makes the writer apply the {@link LocalEffects} of a key, even if the key's record is unchanged. */
    void reapplyEffects(String key) {
        changes.putIfAbsent(key, Optional.ofNullable(catalog.get(key)));
    }

    /**
     * Adds a command that is applied in the same log entry as the changes. Only {@link CatalogWriter#writeLocal} stores
     * such commands.
     */
    public void addCommand(GroupCommand command) {
        commands.add(command);
    }

    /** The sequence number that the owner gives these changes. */
    public long sequence() {
        return catalog.cluster().sequence() + 1;
    }

    Set<String> keys() {
        return changes.keySet();
    }

    List<GroupCommand> commands() {
        return commands;
    }

    @Override
    public @Nullable CatalogRecord get(String key) {
        Optional<CatalogRecord> changed = changes.get(key);
        return changed == null ? catalog.get(key) : changed.orElse(null);
    }

    @Override
    public Stream<CatalogRecord> startingWith(String prefix) {
        return Stream.concat(
                        catalog.startingWith(prefix).filter(record -> !changes.containsKey(record.key())),
                        changes.subMap(prefix, prefix + Character.MAX_VALUE).values().stream()
                                .flatMap(Optional::stream))
                .sorted(Comparator.comparing(CatalogRecord::key));
    }
}
