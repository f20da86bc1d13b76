package io.triadmq.nameserver.route;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An immutable topic table whose versions share their unchanged parts. A new topic copies only one of 256 buckets, and
 * a comparison of two versions reads only the buckets that they do not share.
 */
public final class TopicMap extends AbstractMap<String, TopicQueues> {
    private static final int BUCKETS = 256;

    static final TopicMap EMPTY = new TopicMap(Collections.nCopies(BUCKETS, Collections.emptySortedMap()));

    private final List<SortedMap<String, TopicQueues>> buckets;

    private TopicMap(List<SortedMap<String, TopicQueues>> buckets) {
        this.buckets = buckets;
    }

    private static int bucketOf(Object topic) {
        return Math.floorMod(topic.hashCode(), BUCKETS);
    }

    /** Returns a table with these changes. A topic in both lists is deleted. */
    TopicMap with(List<TopicQueues> changed, List<String> deleted) {
        Map<Integer, SortedMap<String, TopicQueues>> copies = new HashMap<>();
        Function<String, SortedMap<String, TopicQueues>> copyFor =
                topic -> copies.computeIfAbsent(bucketOf(topic), index -> new TreeMap<>(buckets.get(index)));
        changed.forEach(queues -> copyFor.apply(queues.topic()).put(queues.topic(), queues));
        deleted.forEach(topic -> copyFor.apply(topic).remove(topic));
        List<SortedMap<String, TopicQueues>> next = new ArrayList<>(buckets);
        copies.forEach(next::set);
        return new TopicMap(next);
    }

    /** The topics that only one of the tables has, or that have other queues in each. */
    @SuppressWarnings("ReferenceEquality") // a shared bucket is the same object
    Set<String> differences(TopicMap other) {
        Set<String> topics = new HashSet<>();
        for (int index = 0; index < BUCKETS; index++) {
            if (buckets.get(index) != other.buckets.get(index)) {
                RouteChange.differences(
                                buckets.get(index).entrySet(),
                                other.buckets.get(index).entrySet())
                        .forEach(entry -> topics.add(entry.getKey()));
            }
        }
        return topics;
    }

    @Override
    public @Nullable TopicQueues get(@Nullable Object topic) {
        return topic instanceof String name ? buckets.get(bucketOf(name)).get(name) : null;
    }

    @Override
    public boolean containsKey(@Nullable Object topic) {
        return get(topic) != null;
    }

    @Override
    public Set<Map.Entry<String, TopicQueues>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Map.Entry<String, TopicQueues>> iterator() {
                return buckets.stream()
                        .flatMap(bucket -> Collections.unmodifiableMap(bucket).entrySet().stream())
                        .iterator();
            }

            @Override
            public int size() {
                return buckets.stream().mapToInt(Map::size).sum();
            }
        };
    }
}
