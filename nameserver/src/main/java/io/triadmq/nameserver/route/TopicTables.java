package io.triadmq.nameserver.route;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Holds one broker group's topic table, which brokers upload in chunks or update incrementally. An update applies
 * atomically, and only if its version is higher. So clients never see a partial table, and a lagging node changes
 * nothing.
 *
 * <p>Chunks are assembled per sender, because another node may split the same table differently.
 *
 * <p>Owned by {@link Registry}, under its lock.
 */
final class TopicTables {
    /** The maximum number of concurrent uploads. A further upload evicts the oldest. */
    private static final int MAX_SENDERS = 8;

    private static final int MAX_CHUNKS = 10_000;

    // Estimates of the heap.
    private static final int TOPIC_BYTES = 120;
    private static final int CHUNK_BYTES = 100;

    /** @param bytes of all chunks that have arrived, also those that came twice */
    private record Assembly(long version, int chunks, Map<Integer, List<TopicQueues>> parts, AtomicLong bytes) {}

    /** The incomplete uploads by connection, oldest first. Each connection uploads one table at a time. */
    private final Map<Object, Assembly> assemblies = new LinkedHashMap<>();

    /**
     * A table that stays newer than the leader's for this long is discarded. Requests in flight cannot explain that, so
     * the broker group has lost changes, as in a power cut under ASYNC_FLUSH.
     */
    private static final long STALE_NANOS = Duration.ofSeconds(3).toNanos();

    private TopicMap topics = TopicMap.EMPTY;
    private long topicsBytes;
    private long version = -1;
    private boolean newerThanLeader;
    private long newerSinceNanos;

    long version() {
        return version;
    }

    TopicMap topics() {
        return topics;
    }

    private static long bytesOf(Stream<String> names) {
        return names.mapToLong(name -> TOPIC_BYTES + name.length()).sum();
    }

    static long bytesOfChunk(List<TopicQueues> part) {
        return CHUNK_BYTES + bytesOf(part.stream().map(TopicQueues::topic));
    }

    /** The heap of the current table and of the incomplete uploads. */
    long bytes() {
        return topicsBytes
                + assemblies.values().stream()
                        .mapToLong(each -> each.bytes.get())
                        .sum();
    }

    /** The bytes by which a sender's upload, with this chunk, exceeds the current table plus 1%; never negative. */
    long excess(Object sender, long newVersion, List<TopicQueues> part) {
        Assembly begun = assemblies.get(sender);
        long before = begun == null || begun.version != newVersion ? 0 : begun.bytes.get();
        return Math.max(0, before + bytesOfChunk(part) - topicsBytes - topicsBytes / 100);
    }

    /** By how much these changes enlarge the table. */
    long growth(List<TopicQueues> changed, List<String> deleted) {
        return bytesOf(changed.stream().map(TopicQueues::topic).filter(name -> !topics.containsKey(name)))
                - bytesOf(deleted.stream().distinct().filter(topics::containsKey));
    }

    /**
     * Compares the table's version with the leader's.
     *
     * @return whether the table was discarded as stale
     */
    boolean leaderHolds(long leadersVersion, long nowNanos) {
        if (leadersVersion >= version) {
            newerThanLeader = false;
            return false;
        }
        if (!newerThanLeader) {
            newerThanLeader = true;
            newerSinceNanos = nowNanos;
        }
        if (nowNanos - newerSinceNanos < STALE_NANOS) {
            return false;
        }
        newerThanLeader = false;
        topics = TopicMap.EMPTY;
        topicsBytes = 0;
        version = -1;
        assemblies.clear();
        return true;
    }

    /**
     * Adds a chunk to a sender's upload.
     *
     * @param sender identity of the connection
     * @param chunk number of this chunk, from 0
     * @param chunks number of chunks of this version
     * @return whether the upload is complete and has replaced the table
     */
    boolean accept(Object sender, long newVersion, int chunk, int chunks, List<TopicQueues> part) {
        if (chunks < 1 || chunks > MAX_CHUNKS || chunk < 0 || chunk >= chunks) {
            throw new IllegalArgumentException(
                    "a topic table has 1 to " + MAX_CHUNKS + " chunks, got chunk " + chunk + " of " + chunks);
        }
        if (newVersion <= version) {
            assemblies.remove(sender);
            return false;
        }
        Assembly assembly = assemblies.get(sender);
        if (assembly == null || assembly.version != newVersion || assembly.chunks != chunks) {
            assembly = new Assembly(newVersion, chunks, new HashMap<>(), new AtomicLong());
            assemblies.remove(sender);
            assemblies.put(sender, assembly);
        }
        assembly.parts.put(chunk, part);
        assembly.bytes.addAndGet(bytesOfChunk(part));
        if (assembly.parts.size() < chunks) {
            while (assemblies.size() > MAX_SENDERS) {
                assemblies.remove(assemblies.keySet().iterator().next());
            }
            return false;
        }
        List<TopicQueues> assembled =
                assembly.parts.values().stream().flatMap(List::stream).toList();
        install(TopicMap.EMPTY.with(assembled, List.of()), newVersion);
        return true;
    }

    /**
     * Applies an incremental update.
     *
     * @param since the update has all changes after this version, so it applies to any table that is at least as new
     * @return whether the table has advanced to {@code newVersion}
     */
    boolean change(long since, long newVersion, List<TopicQueues> changed, List<String> deleted) {
        if (newVersion <= version || since > version) {
            return false;
        }
        install(topics.with(changed, deleted), newVersion);
        return true;
    }

    private void install(TopicMap table, long newVersion) {
        Set<String> changed = table.differences(topics);
        topicsBytes += bytesOf(changed.stream().filter(table::containsKey))
                - bytesOf(changed.stream().filter(topics::containsKey));
        topics = table;
        version = newVersion;
        assemblies.values().removeIf(other -> other.version <= newVersion);
    }

    /** Drops the incomplete upload of a closed connection. */
    void forget(Object sender) {
        assemblies.remove(sender);
    }
}
