package io.triadmq.broker.oldformat.store;

import io.triadmq.broker.oldformat.format.CatalogEntry;
import io.triadmq.broker.oldformat.store.CatalogKeys.Kind;
import io.triadmq.protocol.cluster.UserTopics;
import io.triadmq.protocol.message.SystemTopic;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds this broker group's copy of the merged catalog, as of the last applied entry. Any thread may read; only the
 * apply thread writes.
 *
 * <p>The merged catalog is the older way to share topics, consumer groups and users: each broker group changes its own
 * copy, and the leaders merge their copies. It is kept only to replay old logs, and for the import.
 */
public final class LegacyCatalog {
    /** The value of a member that has served without a catalog. */
    public static final String UPGRADED = "upgraded";

    static final String NEW = "new";

    /**
     * The broker group that holds this copy. The merged catalog has no owner in the sense of feature level 5.
     *
     * @param founded the broker group's founding time when it joined the catalog; a restore changes that time
     */
    public record Owner(String cluster, String group, boolean upgraded, long founded) {
        /** The value of its member entry. */
        public String memberValue() {
            return upgraded ? UPGRADED : NEW;
        }

        /** False for the topics that each broker group creates for itself. */
        public boolean shares(String topic) {
            return topic.indexOf('/') < 0
                    && (UserTopics.includes(topic, cluster, group)
                            || SystemTopic.isRetry(topic)
                            || SystemTopic.isDeadLetter(topic));
        }
    }

    /** The entries, by bucket. A snapshot replaces them as a whole. */
    static final class Entries {
        private final List<ConcurrentSkipListMap<String, CatalogEntry>> buckets = Stream.generate(
                        () -> new ConcurrentSkipListMap<String, CatalogEntry>())
                .limit(CatalogKeys.BUCKETS)
                .toList();

        void put(CatalogEntry entry) {
            Map<String, CatalogEntry> bucket = buckets.get(CatalogKeys.bucketOf(entry.key()));
            if (entry.versions().isEmpty()) {
                bucket.remove(entry.key());
            } else {
                bucket.put(entry.key(), entry);
            }
        }
    }

    private final LongSupplier founded;
    private final Supplier<String> term;

    volatile Entries entries = new Entries();
    volatile @Nullable Owner owner;

    LegacyCatalog(LongSupplier founded, Supplier<String> term) {
        this.founded = founded;
        this.term = term;
    }

    /** Whether the store holds a merged catalog, even one from before a restore. */
    public boolean exists() {
        return owner != null;
    }

    /** False below feature level 4, and for a moment after the level rose or the store was restored. */
    public boolean isStarted() {
        Owner known = owner;
        return known != null && known.founded() == founded.getAsLong();
    }

    /** Only for a catalog that is started. */
    public Owner owner() {
        return Objects.requireNonNull(owner, "the catalog is not started");
    }

    /** Names this broker group's writes in the current term. */
    public String writer() {
        return owner().group() + "@" + term.get();
    }

    /** The lowest counter for a write at this time. A slow clock must not write a tombstone that has already expired. */
    public long counterAt(long millis) {
        return Math.max(millis, horizon() + 1);
    }

    private long horizon() {
        return get(CatalogKeys.HORIZON).values().stream()
                .mapToLong(version -> Long.parseLong(version.text()))
                .max()
                .orElse(0);
    }

    /** An entry without versions for an unknown key. */
    public CatalogEntry get(String key) {
        CatalogEntry entry = entries.buckets.get(CatalogKeys.bucketOf(key)).get(key);
        return entry == null ? CatalogEntry.absent(key) : entry;
    }

    public Stream<CatalogEntry> all() {
        return entries.buckets.stream().flatMap(bucket -> bucket.values().stream());
    }

    /** A topic's placements or subscriptions, or a consumer group's removals. Includes tombstones. */
    public Stream<CatalogEntry> entriesOf(Kind kind, String name) {
        String prefix = kind.key(name, "");
        return startingWith(entries.buckets.get(CatalogKeys.bucketOf(prefix)), prefix);
    }

    private static Stream<CatalogEntry> startingWith(SortedMap<String, CatalogEntry> bucket, String prefix) {
        return bucket.tailMap(prefix).values().stream()
                .takeWhile(entry -> entry.key().startsWith(prefix));
    }

    /** The broker groups that share the catalog, without those that are drained or forgotten. */
    SortedSet<String> members() {
        return startingWith(entries.buckets.get(0), Kind.MEMBER.key())
                .filter(CatalogEntry::hasValue)
                .map(entry -> Kind.MEMBER.nameIn(entry.key()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The consumer groups that read a topic. A cluster of one broker group records none. */
    public SortedSet<String> subscribers(String topic) {
        return entriesOf(Kind.SUBSCRIPTION, topic)
                .filter(CatalogEntry::hasValue)
                .filter(entry -> get(Kind.TOPIC.key(topic, CatalogKeys.brokerGroupOf(entry.key())))
                        .hasValue())
                .map(entry -> CatalogKeys.consumerGroupOf(entry.key()))
                .filter(group -> !get(Kind.GROUP.key(group)).wasPurged())
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
