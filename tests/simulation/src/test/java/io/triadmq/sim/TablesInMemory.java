package io.triadmq.sim;

import io.triadmq.broker.store.apply.Applier;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Lists every value that an {@link Applier} holds in memory, by its path of fields and keys. It uses reflection, so that a new table
 * is compared without a change here. Absent and empty collections are alike, and sets and maps have no order.
 */
final class TablesInMemory {
    /** The classes and fields that are no function of the log, by their names below {@code io.triadmq.broker}. */
    private static final Set<AnnotatedElement> LOCAL = resolve(
            // The node's own resources and role.
            "store.kv.StateStore",
            "store.kv.StoreBatch",
            "store.state.LeadershipView",
            "store.sequencer.LeaderTerms",
            "store.kv.LogForce",
            "store.apply.DuplicateOffsetLookup",
            "store.apply.Applier#listeners",
            "store.apply.Applier#installs",
            "store.apply.Applier#contentPosition",
            // Buffers of the entry in progress.
            "store.bytes.ByteSink",
            "store.entry.CommandCodec",
            "store.entry.MessageBatchCursor",
            "store.apply.Applier#starts",
            "store.apply.HalfTable#key",
            "store.apply.ProducerTable#keyBytes",
            "store.apply.CommandApplier#previousLogTime",
            // Caches of rows, and hints for scans.
            "store.apply.HalfTable#cached",
            "store.apply.HalfTable#oldestKnown",
            "store.apply.ProducerTable#cached",
            "store.apply.ScanFloor",
            "store.apply.AgeIndex#floor",
            "store.audit.AuditTable#ends",
            "store.apply.UniqueKeyTable$Share#earliestExpiry",
            "store.state.Trash#renamedBefore",
            "store.state.Lanes",
            // Counted only on a node that has led since its start.
            "store.apply.RetryTimerCounter",
            // Holds outdated leases, of which only the key and the offset are read.
            "store.apply.SharedQueue#byKey",
            // Changes since the process started.
            "store.state.RecentTopics",
            "store.apply.GroupRegistry#deletions",
            "store.apply.OffsetTable#deletions",
            "store.apply.SettingRegistry#revision",
            "store.apply.SharedQueueTable#leaseBalance",
            "store.catalog.Catalog#revision",
            "store.catalog.Catalog#lastChangeByKey",
            "store.catalog.Catalog#knownSequences",
            "store.apply.UniqueKeyTable#forgottenEarly",
            // Each node's retention trims these. The rows are compared, and ReplicaJudge reads the queues.
            "store.index.StoredIndex",
            "store.index.IndexWriter",
            "store.key.KeyIndex",
            "store.apply.Applier#dropped");

    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            List<Field> fields = Arrays.stream(type.getDeclaredFields())
                    .filter(field -> !Modifier.isStatic(field.getModifiers()) && !field.isSynthetic())
                    .filter(field -> !LOCAL.contains(field.getType()) && !LOCAL.contains(field))
                    .toList();
            fields.forEach(field -> field.setAccessible(true));
            return fields;
        }
    };

    private final Map<String, String> values = new HashMap<>();

    /** Tables refer to each other, and each is listed once. */
    private final Set<Object> listed = Collections.newSetFromMap(new IdentityHashMap<>());

    private TablesInMemory() {}

    /** Fails for an outdated name. A renamed cache would otherwise fail only the seeds in which it differs. */
    private static Set<AnnotatedElement> resolve(String... names) {
        Set<AnnotatedElement> found = new HashSet<>();
        for (String name : names) {
            String[] parts = name.split("#", -1);
            try {
                Class<?> type = Class.forName("io.triadmq.broker." + parts[0], false, Applier.class.getClassLoader());
                found.add(parts.length == 1 ? type : type.getDeclaredField(parts[1]));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("the broker no longer has " + name, e);
            }
        }
        return Set.copyOf(found);
    }

    static Map<String, String> of(Applier applier) {
        TablesInMemory tables = new TablesInMemory();
        tables.add("Applier", applier);
        return tables.values;
    }

    private void add(String path, @Nullable Object value) {
        if (value instanceof CharSequence
                || value instanceof Number
                || value instanceof Boolean
                || value instanceof Enum
                || value instanceof Duration) {
            values.put(path, value.toString());
        } else if (value instanceof Map<?, ?> map) {
            map.forEach((key, each) -> add(path + "[" + text(key) + "]", each == null ? "null" : each));
        } else if (value instanceof Set<?> set) {
            set.forEach(each -> values.put(path + "[" + text(each) + "]", "present"));
        } else if (value instanceof Collection<?> list) {
            add(path, list.toArray());
        } else if (value != null && value.getClass().isArray()) {
            for (int i = 0; i < Array.getLength(value); i++) {
                add(path + "[" + i + "]", Array.get(value, i));
            }
        } else if (value != null && isOfProduct(value.getClass()) && listed.add(value)) {
            addFields(path, value);
        }
    }

    private void addFields(String path, Object owner) {
        try {
            for (Field field : FIELDS.get(owner.getClass())) {
                Object value = field.get(owner);
                // An object that was created but never changed has no row.
                if (!(value instanceof Number number && number.doubleValue() == 0)) {
                    add(path + "." + field.getName(), value);
                }
            }
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
        // Two rows may share an object on one node, and have equal objects on another.
        if (owner instanceof Record || path.contains("[")) {
            listed.remove(owner);
        }
    }

    private static boolean isOfProduct(Class<?> type) {
        return type.getName().startsWith("io.triadmq.") && !type.isHidden();
    }

    private static String text(Object key) {
        if (key instanceof CharSequence || key instanceof Number) {
            return key.toString();
        }
        TablesInMemory parts = new TablesInMemory();
        parts.add("", key);
        return new TreeMap<>(parts.values).toString();
    }
}
