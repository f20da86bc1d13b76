package io.triadmq.nameserver.route;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * The topic table of one group, assembled from chunks. A table, or a list of changes, comes into force only as a whole
 * and only when its version is higher, so clients never see half a table and a member that is behind changes nothing.
 *
 * <p>Chunks of one version are joined only when they came from one sender: another member may cut the same table
 * differently.
 *
 * <p>Owned by {@link Registry}, under its lock.
 */
final class TopicTables {
    /** Members of a group that may send at once; one more displaces the sender that began first. */
    private static final int MAX_SENDERS = 8;

    private static final int MAX_CHUNKS = 10_000;

    // Estimates of the heap.
    private static final int TOPIC_BYTES = 120;
    private static final int CHUNK_BYTES = 100;

    /** @param bytes of all chunks that have arrived, also those that came twice */
    private record Assembly(long version, int chunks, Map<Integer, List<TopicQueues>> parts, AtomicLong bytes) {}

    /** By connection: each sends one table at a time. In order of beginning. */
    private final Map<Object, Assembly> assemblies = new LinkedHashMap<>();

    /**
     * A leader has all that its group has, so a table that is newer than its own for longer than messages are under way has
     * changes that the group lost, in a power cut under ASYNC_FLUSH.
     */
    private static final long STALE_NANOS = Duration.ofSeconds(3).toNanos();

    private Map<String, TopicQueues> topics = Map.of();
    private long topicsBytes;
    private long version = -1;
    private boolean newerThanLeader;
    private long newerSinceNanos;

    long version() {
        return version;
    }

    Map<String, TopicQueues> topics() {
        return topics;
    }

    private static long bytesOf(Stream<String> names) {
        return names.mapToLong(name -> TOPIC_BYTES + name.length()).sum();
    }

    static long bytesOfChunk(List<TopicQueues> part) {
        return CHUNK_BYTES + bytesOf(part.stream().map(TopicQueues::topic));
    }

    /** The heap of the table in force, and of those that are arriving. */
    long bytes() {
        return topicsBytes
                + assemblies.values().stream()
                        .mapToLong(each -> each.bytes.get())
                        .sum();
    }

    /** By how much a sender's table exceeds the one in force, if this chunk is added. It is 0 while it only replaces that one. */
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
     * The leader says which version it holds.
     *
     * @return whether the table was thrown away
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
        topics = Map.of();
        topicsBytes = 0;
        version = -1;
        assemblies.clear();
        return true;
    }

    /**
     * @param sender identity of the connection
     * @param chunk number of this chunk, from 0
     * @param chunks number of chunks of this version
     * @return whether a new table is in force now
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
        Map<String, TopicQueues> assembled = new HashMap<>();
        assembly.parts.values().forEach(list -> list.forEach(queues -> assembled.put(queues.topic(), queues)));
        inForce(assembled, newVersion);
        return true;
    }

    /**
     * Changes the table in force.
     *
     * @param since all that changed after this version, and perhaps more, is in what follows; so it fits every table
     *     that is at least as new
     * @return whether it was older than {@code newVersion} and is that now
     */
    boolean change(long since, long newVersion, List<TopicQueues> changed, List<String> deleted) {
        if (newVersion <= version || since > version) {
            return false;
        }
        Map<String, TopicQueues> next = new HashMap<>(topics);
        changed.forEach(queues -> next.put(queues.topic(), queues));
        deleted.forEach(next::remove);
        inForce(next, newVersion);
        return true;
    }

    private void inForce(Map<String, TopicQueues> table, long newVersion) {
        topics = Collections.unmodifiableMap(table);
        topicsBytes = bytesOf(table.keySet().stream());
        version = newVersion;
        assemblies.values().removeIf(other -> other.version <= newVersion);
    }

    /** The sender is gone: what it began will not be completed. */
    void forget(Object sender) {
        assemblies.remove(sender);
    }
}
