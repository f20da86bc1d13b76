package io.triadmq.broker.oldformat.format;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One key of the cluster's catalog: a version vector, with the values that no later write has replaced. Several values
 * mean concurrent writes. {@link #merge} is commutative, associative and idempotent, so all broker groups reach the
 * same entry.
 *
 * <p>This is the format of the merged catalog, in which every broker group may change the cluster's topics, consumer
 * groups and users. A plain deletion writes a tombstone. A {@link #purge} also allows the messages or offsets of the
 * versions that it has seen to be destroyed.
 *
 * @param versions the last write of each writer, sorted by writer; empty for a key that was never written
 */
public record CatalogEntry(String key, List<Version> versions) {
    /** The value that a deletion writes. */
    public static final String TOMBSTONE = "";

    /** Why a version was written. Among concurrent versions, a later constant wins. */
    public enum Origin {
        /** A broker created it by itself. */
        AUTOMATIC,
        /** It existed before the broker group joined the catalog, at an upgrade or a restore. */
        INHERITED,
        REQUESTED
    }

    /**
     * One write.
     *
     * @param writer a broker group's name, {@code @}, and one of its terms. A restored store thus never reuses a version
     * @param counter the writer's time in milliseconds, or more if the entry had a higher counter
     * @param purged a deletion has named this writer's versions up to this counter, so their data may be destroyed; 0 if none has
     * @param value null once a later write has replaced it
     */
    public record Version(
            String writer,
            long counter,
            long purged,
            Origin origin,
            @Nullable String value) {
        public Version {
            writer = writer.intern();
        }

        public String group() {
            return writer.substring(0, writer.lastIndexOf('@'));
        }

        /** The value of a version that is not replaced. */
        public String text() {
            return Objects.requireNonNull(value);
        }

        public Version with(@Nullable String other) {
            return new Version(writer, counter, purged, origin, other);
        }

        private Version merge(Version other) {
            Version last = other.counter > counter || (other.counter == counter && other.value == null) ? other : this;
            return new Version(writer, last.counter, Math.max(purged, other.purged), last.origin, last.value);
        }

        /** Leaves out the value, which may hold a password. */
        @Override
        public String toString() {
            return writer + " " + counter + " " + purged + (value == null ? " replaced" : " current");
        }
    }

    private static final Comparator<Version> WINNER_FIRST = Comparator.comparing(Version::origin)
            .thenComparingLong(Version::counter)
            .thenComparing(Version::writer)
            .reversed();

    public CatalogEntry {
        versions = List.copyOf(versions);
    }

    public static CatalogEntry absent(String key) {
        return new CatalogEntry(key, List.of());
    }

    public CatalogEntry merge(CatalogEntry other) {
        Map<String, Version> merged = new TreeMap<>();
        versions.forEach(version -> merged.put(version.writer, version));
        other.versions.forEach(version -> merged.merge(version.writer, version, Version::merge));
        return new CatalogEntry(key, List.copyOf(merged.values()));
    }

    /** Adds a version beside the current ones, as if it were concurrent with them. */
    public CatalogEntry add(String writer, long millis, Origin origin, String value) {
        return merge(new CatalogEntry(
                key, List.of(new Version(writer, Math.max(millis, lastCounter() + 1), 0, origin, value))));
    }

    /** Replaces all versions of this entry, and no version that it does not know. */
    public CatalogEntry write(String writer, long millis, Origin origin, String value) {
        return map(version -> version.with(null)).add(writer, millis, origin, value);
    }

    /** Writes a tombstone, and names all versions of this entry as the incarnation whose data is destroyed. */
    public CatalogEntry purge(String writer, long millis) {
        return write(writer, millis, Origin.REQUESTED, TOMBSTONE)
                .map(each -> new Version(each.writer, each.counter, each.counter, each.origin, each.value));
    }

    /** Whether a deletion has named this version. */
    public boolean purges(Version version) {
        return versions.stream().anyMatch(own -> own.writer.equals(version.writer) && own.purged >= version.counter);
    }

    public CatalogEntry map(UnaryOperator<Version> change) {
        return new CatalogEntry(key, versions.stream().map(change).toList());
    }

    /** The current versions that are not tombstones, the winner first. */
    public List<Version> values() {
        return versions.stream()
                .filter(version -> version.value != null && !version.value.equals(TOMBSTONE))
                .sorted(WINNER_FIRST)
                .toList();
    }

    public boolean hasValue() {
        return versions.stream().anyMatch(version -> version.value != null && !version.value.equals(TOMBSTONE));
    }

    public boolean hasTombstone() {
        return versions.stream().anyMatch(version -> TOMBSTONE.equals(version.value));
    }

    /** Whether the last write was a {@link #purge}. */
    public boolean wasPurged() {
        return !hasValue() && versions.stream().anyMatch(version -> version.value != null && purges(version));
    }

    /** The counter of the last {@link #purge}; 0 if there was none. */
    public long lastPurge() {
        return versions.stream().mapToLong(Version::purged).max().orElse(0);
    }

    public long lastCounter() {
        return versions.stream().mapToLong(Version::counter).max().orElse(0);
    }

    /**
     * 0 for an absent entry. Part of the format: every broker must compute the same number. It leaves out the values, because each
     * broker group seals a user differently. A writer and a counter identify a value.
     */
    public long hash() {
        long hash = 0;
        for (Version version : versions) {
            hash = mix(mix(hash, key), version.writer);
            hash = mix(mix(mix(hash, version.counter), version.purged), version.value == null ? 1 : 2);
        }
        return hash;
    }

    private static long mix(long start, String text) {
        long hash = start;
        for (int i = 0; i < text.length(); i++) {
            hash = mix(hash, text.charAt(i));
        }
        return mix(hash, text.length());
    }

    private static long mix(long hash, long number) {
        long product = (hash + number) * 0x9e3779b97f4a7c15L;
        return product ^ (product >>> 29);
    }
}
