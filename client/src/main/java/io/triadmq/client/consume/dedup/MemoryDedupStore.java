package io.triadmq.client.consume.dedup;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Deduplicates effects by keeping the last {@code capacity} keys in this process's memory.
 *
 * <p><b>Guarantees</b> that an effect which succeeded is not repeated by this process, as long as fewer than {@code
 * capacity} other keys were marked since. <b>Does not</b> survive the process, and is not shared with other members of
 * the group: the effects of a crashed or slower member run again. It protects against redelivery to a running member.
 * For effects that must never run twice, use {@link JdbcDedupStore}.
 *
 * <p>Thread-safe; the lock is not held while effects run.
 */
public final class MemoryDedupStore implements DedupStore<NoTransaction> {
    private final int capacity;
    private final ReusedIdLog reusedIds = new ReusedIdLog();
    private final Set<DedupKey> inFlight = new HashSet<>();

    /** The marked keys, oldest first. */
    private final Set<DedupKey> marked = new LinkedHashSet<>();

    /** For each id, how many of the marked keys have it together with a content. */
    private final Map<String, Integer> contentCounts = new HashMap<>();

    /**
     * Creates an empty store.
     *
     * @param capacity the number of keys to keep; each costs about 100 bytes plus the key, or 250 with a content
     * @throws IllegalArgumentException if the capacity is not positive
     */
    public MemoryDedupStore(int capacity) {
        if (capacity < 1) {
            throw new IllegalArgumentException("capacity must be positive, got " + capacity);
        }
        this.capacity = capacity;
    }

    /**
     * Runs the effect and then marks the key, unless the key is already marked.
     *
     * @return whether the effect ran
     * @throws EffectUnderWayException if an effect of this key is running
     * @throws Exception from the effect; the key stays unmarked
     */
    @Override
    public boolean runOnce(String key, Effect<? super NoTransaction> effect) throws Exception {
        return runOnce(DedupKey.of(key), effect);
    }

    /** As {@link #runOnce(String, Effect)}, and tells different contents under one id apart. */
    @Override
    public boolean runOnce(DedupKey key, Effect<? super NoTransaction> effect) throws Exception {
        if (!begin(key)) {
            return false;
        }
        boolean succeeded = false;
        try {
            effect.run(NoTransaction.NONE);
            succeeded = true;
        } finally {
            end(key, succeeded);
        }
        return true;
    }

    /** Returns false if the key matches a marked one. */
    private synchronized boolean begin(DedupKey key) throws EffectUnderWayException {
        boolean idHasContents = contentCounts.containsKey(key.id());
        if (marked.contains(key) || (key.content() == null && idHasContents)) {
            return false;
        }
        if (key.content() != null && marked.contains(DedupKey.of(key.id()))) {
            reusedIds.skippedByIdAlone(key);
            return false;
        }
        if (inFlight.stream().anyMatch(key::matches)) {
            throw new EffectUnderWayException(key.id());
        }
        inFlight.add(key);
        return true;
    }

    private synchronized void end(DedupKey key, boolean succeeded) {
        inFlight.remove(key);
        if (!succeeded) {
            return;
        }
        marked.add(key);
        if (key.content() != null && contentCounts.merge(key.id(), 1, Integer::sum) > 1) {
            reusedIds.otherContent(key);
        }
        if (marked.size() > capacity) {
            DedupKey oldest = marked.iterator().next();
            marked.remove(oldest);
            if (oldest.content() != null) {
                contentCounts.computeIfPresent(oldest.id(), (id, count) -> count == 1 ? null : count - 1);
            }
        }
    }

    /** How many keys are marked. */
    public synchronized int size() {
        return marked.size();
    }
}
