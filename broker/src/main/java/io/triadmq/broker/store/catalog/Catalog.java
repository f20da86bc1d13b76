package io.triadmq.broker.store.catalog;

import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.kv.StateStore;
import io.triadmq.broker.store.kv.StoreBatch;
import io.triadmq.broker.store.kv.StoreCursor;
import io.triadmq.broker.store.kv.Table;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * This broker group's copy of the catalog, as of the last applied entry. Any thread reads; the apply thread changes.
 *
 * <p>Each record is a row {@code owned/KEY} of table SETTINGS. The row {@code owned/} counts the updates.
 */
public final class Catalog implements CatalogView {

    public static final String ROW_PREFIX = "owned/";

    /** A member that has missed the changes of more keys gets the whole catalog. */
    private static final int MAX_RECENT = 4_096;

    private volatile ConcurrentSkipListMap<String, CatalogRecord> records = new ConcurrentSkipListMap<>();

    /** Every keyed send reads these three. */
    private volatile Map<String, Topic> topics = new ConcurrentHashMap<>();

    private volatile Map<Integer, LocalRecord.Hold> holds = new ConcurrentHashMap<>();
    private volatile @Nullable Cluster cluster;

    private volatile long revision;

    // Guarded by this. By key, oldest first: a sequence number that is not below that of the key's last change.
    private final Map<String, Long> recent = new LinkedHashMap<>();
    /**
     * The sequence numbers that this copy has had, as far back as {@link #recent} is complete. A member that jumps over versions
     * sees no key that has changed and changed back, so it cannot tell what differs from those.
     */
    private final NavigableSet<Long> held = new TreeSet<>();

    public synchronized void load(StateStore store) {
        Catalog loaded = new Catalog();
        try (StoreCursor rows = store.cursor(Table.SETTINGS)) {
            for (boolean more = rows.seek(row("")); more; more = rows.next()) {
                String name = new String(rows.key(), 0, rows.keyLength(), StandardCharsets.UTF_8);
                if (!name.startsWith(ROW_PREFIX)) {
                    break;
                }
                String text = new String(rows.value(), 0, rows.valueLength(), StandardCharsets.UTF_8);
                if (name.equals(ROW_PREFIX)) {
                    loaded.revision = Long.parseLong(text);
                } else {
                    loaded.put(name.substring(ROW_PREFIX.length()), text);
                }
            }
        }
        records = loaded.records;
        topics = loaded.topics;
        holds = loaded.holds;
        cluster = loaded.cluster;
        revision = loaded.revision;
        forgetRecent();
    }

    private void forgetRecent() {
        recent.clear();
        held.clear();
        noteVersion();
    }

    private void noteVersion() {
        if (isStarted() && local(LocalRecord.Transfer.class) == null) {
            held.add(cluster().sequence());
        }
        if (held.size() > MAX_RECENT) {
            held.pollFirst();
        }
    }

    /**
     * Stores the rows after their effects, so a request that finds a topic's record also finds its queues. Reads no clock.
     *
     * @return false if another update came first
     */
    public synchronized boolean apply(MetadataCommand.UpdateCatalog command, Runnable effects, StoreBatch batch) {
        if (command.revision() != revision) {
            return false;
        }
        Cluster before = cluster;
        effects.run();
        command.rows().forEach((key, text) -> {
            if (text.isEmpty()) {
                batch.delete(Table.SETTINGS, row(key));
            } else {
                batch.put(Table.SETTINGS, row(key), text.getBytes(StandardCharsets.UTF_8));
            }
            put(key, text);
        });
        command.rows().keySet().forEach(this::changed);
        for (GroupCommand effect : command.effects().commands()) {
            if (effect instanceof MetadataCommand.PutSetting setting && CatalogRecord.Rule.isKey(setting.name())) {
                changed(setting.name());
            }
        }
        if (isStarted()
                && (before == null
                        || !before.id().equals(cluster().id())
                        || !cluster().follows(before.version()))) {
            forgetRecent();
        }
        noteVersion();
        revision = command.revision() + 1;
        batch.put(Table.SETTINGS, row(""), Long.toString(revision).getBytes(StandardCharsets.UTF_8));
        return true;
    }

    private void put(String key, String text) {
        CatalogRecord record = text.isEmpty() ? null : CatalogCodec.decode(text, CatalogRecord.class);
        CatalogRecord before = record == null ? records.remove(key) : records.put(key, record);
        CatalogRecord either = record == null ? before : record;
        if (either instanceof Topic topic) {
            topics.compute(topic.name(), (name, known) -> (Topic) record);
        } else if (either instanceof LocalRecord.Hold hold) {
            holds.compute(hold.topicId(), (id, known) -> (LocalRecord.Hold) record);
        } else if (either instanceof Cluster) {
            cluster = (Cluster) record;
        }
    }

    private void changed(String key) {
        if (key.equals(Cluster.KEY) || key.startsWith(LocalRecord.PREFIX)) {
            return;
        }
        // The change lies somewhere up to the version that the update, or the transfer that it is a part of, reaches.
        LocalRecord.Transfer transfer = local(LocalRecord.Transfer.class);
        recent.remove(key);
        recent.put(
                key,
                transfer != null
                        ? transfer.target().sequence()
                        : isStarted() ? cluster().sequence() : 0);
        if (recent.size() > MAX_RECENT) {
            Map.Entry<String, Long> oldest = recent.entrySet().iterator().next();
            held.headSet(oldest.getValue()).clear();
            recent.remove(oldest.getKey());
        }
    }

    private static byte[] row(String key) {
        return (ROW_PREFIX + key).getBytes(StandardCharsets.UTF_8);
    }

    /** Runs a read between two updates. It holds up the apply thread, so it only gathers references. */
    public synchronized <T> T atOnce(Supplier<T> read) {
        return read.get();
    }

    /** The keys that may have changed since a version; null if this copy cannot tell. */
    public synchronized @Nullable List<String> changedSince(Version version) {
        if (version.equals(Version.NONE)
                || !held.contains(version.sequence())
                || !cluster().follows(version)) {
            return null;
        }
        return recent.entrySet().stream()
                .filter(entry -> entry.getValue() > version.sequence())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** False below feature level 5, and until the broker group has founded, joined or imported a cluster's catalog. */
    public boolean isStarted() {
        return cluster != null;
    }

    /** Counts the updates, also those of local records. */
    public long revision() {
        return revision;
    }

    public boolean hasHolds() {
        return !holds.isEmpty();
    }

    public LocalRecord.@Nullable Hold hold(int topicId) {
        return holds.get(topicId);
    }

    @Override
    public Cluster cluster() {
        return Objects.requireNonNull(cluster, "the catalog has no owner yet");
    }

    @Override
    public @Nullable Topic topic(String name) {
        return topics.get(name);
    }

    @Override
    public @Nullable CatalogRecord get(String key) {
        return records.get(key);
    }

    @Override
    public Stream<CatalogRecord> startingWith(String prefix) {
        return records.subMap(prefix, prefix + Character.MAX_VALUE).values().stream();
    }
}
