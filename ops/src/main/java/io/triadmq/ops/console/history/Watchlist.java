package io.triadmq.ops.console.history;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Chooses the topics or consumer groups that the {@link Sampler} reads. The set is bounded, and evicts the name whose
 * page was least recently opened. Thread-safe.
 */
final class Watchlist {
    /** Each name costs one request per broker group and round. The text {@code sampledLag} repeats this number. */
    static final int CAPACITY = 30;

    /** The next name to drop comes first. */
    private final Set<String> names = new LinkedHashSet<>();

    synchronized void watch(String name) {
        names.remove(name);
        if (names.size() == CAPACITY) {
            names.remove(names.iterator().next());
        }
        names.add(name);
    }

    /** Drops the names that no longer exist, and fills free room with others. */
    synchronized void update(Set<String> existing) {
        names.retainAll(existing);
        List<String> kept = List.copyOf(names);
        List<String> added = existing.stream()
                .filter(name -> !names.contains(name))
                .limit(CAPACITY - kept.size())
                .toList();
        names.clear();
        names.addAll(added);
        names.addAll(kept);
    }

    synchronized List<String> names() {
        return List.copyOf(names);
    }
}
