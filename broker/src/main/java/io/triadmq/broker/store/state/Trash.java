package io.triadmq.broker.store.state;

import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.model.TrashEntry;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * The deleted topics and consumer groups of this broker group, from feature level 5 on.
 *
 * <p>A trashed topic keeps all its rows under its id, and only leaves the {@link TopicTable}. A trashed consumer group's offsets and
 * leases move to a {@linkplain #holder name that no consumer group can have}.
 *
 * <p>The apply thread changes it; any thread reads.
 */
public final class Trash {
    private static final String HOLDER_PREFIX = "\0";

    private final Map<Long, TrashEntry> entries = new ConcurrentSkipListMap<>();

    /** By topic id: its newest entry, and the newest one that gave it another name. */
    private final Map<Integer, TrashEntry> newest = new ConcurrentHashMap<>();

    private final Map<Integer, TrashEntry> renames = new ConcurrentHashMap<>();

    /** By name, then by the position of the deletion: the id of the topic that had the name until then. */
    private final Map<String, NavigableMap<Long, Integer>> formerNames = new ConcurrentHashMap<>();

    private volatile long renamedBefore;

    /** The name under which the offsets and leases of a trashed consumer group are stored. */
    public static String holder(long id) {
        return HOLDER_PREFIX + id;
    }

    public static boolean isHolder(String group) {
        return group.startsWith(HOLDER_PREFIX);
    }

    public void put(TrashEntry entry) {
        entries.put(entry.id(), entry);

        TopicSettings topic = entry.topic();
        if (topic != null) {
            formerNames
                    .computeIfAbsent(entry.name(), name -> new ConcurrentSkipListMap<>())
                    .put(entry.id(), topic.id());
            newest.merge(topic.id(), entry, Trash::newer);
            if (entry.isRenamedTopic()) {
                renames.merge(topic.id(), entry, Trash::newer);
                renamedBefore = Math.max(renamedBefore, entry.id());
            }
        }
    }

    private static TrashEntry newer(TrashEntry known, TrashEntry added) {
        return added.id() >= known.id() ? added : known;
    }

    public void remove(TrashEntry entry) {
        entries.remove(entry.id());

        TopicSettings topic = entry.topic();
        if (topic != null) {
            newest.remove(topic.id(), entry);
            renames.remove(topic.id(), entry);
            formerNames.computeIfPresent(entry.name(), (name, ids) -> {
                ids.remove(entry.id());
                return ids.isEmpty() ? null : ids;
            });
        }
    }

    public @Nullable TrashEntry get(long id) {
        return entries.get(id);
    }

    /** Oldest first. */
    public Collection<TrashEntry> all() {
        return Collections.unmodifiableCollection(entries.values());
    }

    /** The newest entry that {@link TrashEntry#isPartOf} accepts; null if there is none. */
    public @Nullable TrashEntry find(boolean ofTopic, long originId, String newName) {
        return entries.values().stream()
                .filter(entry -> entry.isPartOf(ofTopic, originId, newName))
                .reduce(Trash::newer)
                .orElse(null);
    }

    /** Null unless a consumer group of this name is in the trash now. */
    public @Nullable TrashEntry lastDeletionOfGroup(String name) {
        return entries.values().stream()
                .filter(entry -> entry.topic() == null && entry.name().equals(name))
                .reduce(Trash::newer)
                .orElse(null);
    }

    /** Whether the topic had this name at its last deletion. */
    public boolean wasDeletedAs(int topicId, String name) {
        TrashEntry entry = newest.get(topicId);
        return entry != null && entry.name().equals(name);
    }

    /** Null unless the topic is in the trash now. */
    public @Nullable TrashEntry ofTopic(int topicId) {
        TrashEntry entry = newest.get(topicId);
        return entry != null && !entry.closed() ? entry : null;
    }

    /** Whether the topic has an entry in any state. */
    boolean knows(int topicId) {
        return newest.containsKey(topicId);
    }

    /** The id of the topic that a record with this name and position was written for; null if that topic was never deleted. */
    @Nullable
    Integer formerOwner(String name, long position) {
        NavigableMap<Long, Integer> ids = formerNames.get(name);
        Map.Entry<Long, Integer> deletion = ids == null ? null : ids.higherEntry(position);
        return deletion == null ? null : deletion.getValue();
    }

    /** The last deletion after which the topic came back under another name; null if there was none. */
    public @Nullable TrashEntry lastRename(int topicId) {
        return renames.isEmpty() ? null : renames.get(topicId);
    }

    /** No record at or above this position holds an outdated name. */
    public long renamedBefore() {
        return renamedBefore;
    }
}
