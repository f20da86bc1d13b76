package io.triadmq.ops.imports;

import io.triadmq.ops.copy.SourceQueue;
import java.util.HashMap;
import java.util.Map;

/**
 * Finds the source queues whose messages must go to one queue, because they share a sharding key. That happens if the
 * topic's queues have changed between the sends. The import then keeps the order of each queue and of each key. Not
 * thread-safe.
 */
public final class QueueMerges {
    /** About 150 MB with short keys, in a heap of 512 MB. */
    private static final int MAX_KEYS = 1_000_000;

    private record Key(String topic, String shardingKey) {}

    private final Findings findings;
    private final Map<Key, SourceQueue> firstQueues = new HashMap<>();
    private final Map<SourceQueue, SourceQueue> mergedInto = new HashMap<>();

    /** One instance of each queue, for all keys to share. */
    private final Map<SourceQueue, SourceQueue> queues = new HashMap<>();

    private boolean warned;

    public QueueMerges(Findings findings) {
        this.findings = findings;
    }

    /** Call for all messages that have a key, before the first {@link #targetOf}. */
    public void add(SourceQueue queue, String shardingKey) {
        Key key = new Key(queue.topic(), shardingKey);
        SourceQueue first = firstQueues.get(key);
        if (first != null) {
            if (!targetOf(queue).equals(targetOf(first))) {
                mergedInto.put(targetOf(queue), targetOf(first));
            }
        } else if (firstQueues.size() < MAX_KEYS) {
            SourceQueue shared = queues.computeIfAbsent(queue, same -> same);
            firstQueues.put(new Key(shared.topic(), shardingKey), shared);
        } else if (!warned) {
            warned = true;
            findings.warn(
                    "the file",
                    "it has more than " + MAX_KEYS
                            + " sharding keys; a later key keeps its order only within each original queue");
        }
    }

    /** The source queue that stands for all that are merged with this one. */
    public SourceQueue targetOf(SourceQueue queue) {
        SourceQueue target = queue;
        for (SourceQueue next = mergedInto.get(target); next != null; next = mergedInto.get(target)) {
            target = next;
        }
        return target;
    }
}
