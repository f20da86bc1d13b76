package io.triadmq.protocol.catalog;

import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.json.JsonMappers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Narrows a request that carries a whole object of the catalog to some of its fields, and makes it conditional. The
 * catalog's owner takes only the changed fields from the request's body, and refuses the request if a value that the
 * sender saw is stale. {@link ObjectFields} names the fields. A broker that does not know the header field stores the
 * whole body.
 *
 * <p>A request that would leave the object as it is succeeds even if its values are stale. So the retry of a request
 * whose response was lost gets the first attempt's result, also from a new leader, and the log needs no request ids.
 *
 * @param changed the fields that the request sets or removes
 * @param seen the values that the change depends on; an empty text says that the field had no value
 */
public record FieldChange(Set<String> changed, Map<String, String> seen) implements Body {
    /** The header field that holds the change as JSON. */
    public static final String FIELD = "fieldChange";

    /** Field of a response to GET_CATALOG_TOPICS for one topic: its id, which no later topic of that name has. */
    public static final String TOPIC_ID = "topicId";

    /** Field of DELETE_CLUSTER_TOPIC: the ids, with commas, of which the topic must have one. */
    public static final String TOPIC_IDS = "topicIds";

    /** Field of DELETE_CLUSTER_GROUP and DELETE_CLUSTER_GROUPS: a random text that all attempts share, so that they make one deletion. */
    public static final String REQUEST_ID = "requestId";

    public FieldChange {
        changed = Collections.unmodifiableSet(changed == null ? new TreeSet<>() : new TreeSet<>(changed));
        seen = Collections.unmodifiableMap(seen == null ? new TreeMap<>() : new TreeMap<>(seen));
    }

    /** An unconditional change of the fields in which two versions of an object differ. */
    public static FieldChange between(Map<String, String> before, Map<String, String> after) {
        Set<String> names = new TreeSet<>(before.keySet());
        names.addAll(after.keySet());
        names.removeIf(name -> valueOf(name, before).equals(valueOf(name, after)));
        return of(names);
    }

    /** An unconditional change of these fields. */
    public static FieldChange of(Set<String> changed) {
        return new FieldChange(changed, Map.of());
    }

    /** The change of a request with several objects: the changes of the objects by name, which must have no slash. */
    public static FieldChange ofAll(Map<String, FieldChange> byObject) {
        Set<String> changed = new TreeSet<>();
        Map<String, String> seen = new TreeMap<>();
        byObject.forEach((object, change) -> {
            change.changed.forEach(name -> changed.add(object + "/" + name));
            change.seen.forEach((name, value) -> seen.put(object + "/" + name, value));
        });
        return new FieldChange(changed, seen);
    }

    /** One object's part of a change from {@link #ofAll}. */
    public FieldChange partOf(String object) {
        String prefix = object + "/";
        return new FieldChange(
                changed.stream()
                        .filter(name -> name.startsWith(prefix))
                        .map(name -> name.substring(prefix.length()))
                        .collect(Collectors.toSet()),
                seen.entrySet().stream()
                        .filter(each -> each.getKey().startsWith(prefix))
                        .collect(Collectors.toMap(
                                each -> each.getKey().substring(prefix.length()), Map.Entry::getValue)));
    }

    /** This change, on the condition that these fields still have their values in {@code before}. */
    public FieldChange requiring(Collection<String> names, Map<String, String> before) {
        Map<String, String> all = new TreeMap<>(seen);
        names.forEach(name -> all.put(name, valueOf(name, before)));
        return new FieldChange(changed, all);
    }

    /** This change, on the condition that the changed fields, and whether the object exists, are as in {@code before}. */
    public FieldChange ifStill(Map<String, String> before) {
        return requiring(changed, before).requiring(List.of(ObjectFields.EXISTS), before);
    }

    /** Returns null if the request sets its whole object. */
    public static @Nullable FieldChange in(Command request) {
        String json = request.fields().get(FIELD);
        return json == null ? null : BodyCodec.decode(json.getBytes(StandardCharsets.UTF_8), FieldChange.class);
    }

    public Command addTo(Command request) {
        return request.with(FIELD, new String(toJson(), StandardCharsets.UTF_8));
    }

    /**
     * Returns the current settings with the changed fields of the requested ones.
     *
     * @param prefix the start of these settings' field names
     */
    public <T extends Body> T merge(String prefix, T current, T requested, Class<T> type) {
        ObjectNode merged = (ObjectNode) JsonMappers.plain().readTree(current.toJson());
        JsonNode wanted = JsonMappers.plain().readTree(requested.toJson());
        String attributePrefix = prefix + ObjectFields.attribute("");
        for (String name : changed) {
            if (name.startsWith(attributePrefix)) {
                copy(
                        name.substring(attributePrefix.length()),
                        wanted.path(ObjectFields.ATTRIBUTES),
                        merged.withObjectProperty(ObjectFields.ATTRIBUTES));
            } else if (name.startsWith(prefix)) {
                copy(name.substring(prefix.length()), wanted, merged);
            }
        }
        return BodyCodec.decode(merged.toString().getBytes(StandardCharsets.UTF_8), type);
    }

    private static void copy(String name, JsonNode from, ObjectNode to) {
        if (from.has(name)) {
            to.set(name, from.get(name));
        } else {
            to.remove(name);
        }
    }

    /**
     * Says what has changed since the sender looked; null if the request may run.
     *
     * @param after the object's fields as the request would leave them
     */
    public @Nullable String conflict(Map<String, String> now, Map<String, String> after) {
        if (now.equals(after)) {
            return null;
        }
        String existed = seen.get(ObjectFields.EXISTS);
        if (existed != null && !existed.equals(valueOf(ObjectFields.EXISTS, now))) {
            return existed.isEmpty() ? "it has been created" : "it has been deleted";
        }
        List<String> stale = new ArrayList<>();
        seen.forEach((name, value) -> {
            if (!value.equals(valueOf(name, now))) {
                stale.add(name + " was " + shown(value) + ", and is now " + shown(valueOf(name, now)));
            }
        });
        return stale.isEmpty() ? null : String.join("; ", stale);
    }

    private static String valueOf(String name, Map<String, String> fields) {
        return fields.getOrDefault(name, "");
    }

    private static String shown(String value) {
        return value.isEmpty() ? "not set" : value;
    }
}
