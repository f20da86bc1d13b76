package io.triadmq.client.admin;

import io.triadmq.protocol.attribute.TopicAttributes;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.catalog.ObjectFields;
import io.triadmq.protocol.env.Ordered;
import io.triadmq.protocol.message.NameRules;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The desired settings of a topic in each of its broker groups. A null field keeps its value, or gets the default in a new
 * topic: {@link #DEFAULT_QUEUES} queues that are read and written, not ordered. Immutable.
 *
 * @param name 1 to 127 characters of {@code A-Za-z0-9_-%|}
 * @param readQueues queues that consumers see, at least 1
 * @param writeQueues queues that producers see, at least 1
 * @param permission bits: 4 read, 2 write
 * @param ordered whether it is declared as ordered
 * @param attributes for example {@code message.type} to {@code FIFO}; added to the existing ones. A minus before a name
 *     removes that attribute
 */
public record TopicSpec(
        String name,
        @Nullable Integer readQueues,
        @Nullable Integer writeQueues,
        @Nullable Integer permission,
        @Nullable Boolean ordered,
        Map<String, String> attributes) {
    /** The queues of a new topic in each broker group. */
    public static final int DEFAULT_QUEUES = 8;

    /** Consumers may read the topic. */
    public static final int READ = 4;

    /** Read and write. */
    public static final int READ_WRITE = 6;

    static final String READ_QUEUES_FIELD = "readQueueNums";
    static final String WRITE_QUEUES_FIELD = "writeQueueNums";

    /**
     * Creates a spec.
     *
     * @throws IllegalArgumentException if the name is invalid, or a number of queues is below 1
     */
    public TopicSpec {
        String problem = NameRules.topicProblem(name);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
        if ((readQueues != null && readQueues < 1) || (writeQueues != null && writeQueues < 1)) {
            throw new IllegalArgumentException(
                    "a topic needs at least 1 queue, got " + readQueues + " to read and " + writeQueues + " to write");
        }
        attributes = Ordered.copyOf(attributes);
    }

    /**
     * A spec with only the number of queues in each broker group.
     *
     * @throws IllegalArgumentException if the name is invalid, or the number is below 1
     */
    public static TopicSpec of(String name, int queues) {
        return new TopicSpec(name, queues, queues, null, null, Map.of());
    }

    /**
     * A spec with only the permission; see {@link #READ} and {@link #READ_WRITE}.
     *
     * @throws IllegalArgumentException if the name is invalid
     */
    public static TopicSpec permission(String name, int permission) {
        return new TopicSpec(name, null, null, permission, null, Map.of());
    }

    /** Returns a copy with one more attribute, such as {@code message.type} with the value {@code FIFO}. */
    public TopicSpec withAttribute(String attribute, String value) {
        Map<String, String> all = new TreeMap<>(attributes);
        all.put(attribute, value);
        return new TopicSpec(name, readQueues, writeQueues, permission, ordered, all);
    }

    /** Returns a copy with the team that owns the topic's problems and alerts. An empty name removes the team. */
    public TopicSpec withTeam(String team) {
        String attribute = TopicAttributes.TEAM.name();
        Map<String, String> all = new TreeMap<>(attributes);
        all.remove(attribute);
        all.remove("-" + attribute);
        all.put(team.isEmpty() ? "-" + attribute : attribute, team);
        return new TopicSpec(name, readQueues, writeQueues, permission, ordered, all);
    }

    /** The {@link #attributes} that turn one set of attributes into another. */
    public static Map<String, String> attributeChanges(Map<String, String> now, Map<String, String> wanted) {
        Map<String, String> changes = new TreeMap<>(wanted);
        changes.entrySet().removeAll(now.entrySet());
        now.keySet().stream().filter(name -> !wanted.containsKey(name)).forEach(name -> changes.put("-" + name, ""));
        return changes;
    }

    /**
     * The settings that a broker group gets.
     *
     * @param now null if it lacks the topic
     * @param elsewhere the settings in another broker group, whose ordered mark and attributes a new one copies
     */
    TopicConfig appliedTo(@Nullable TopicConfig now, @Nullable TopicConfig elsewhere) {
        TopicConfig base = now != null
                ? now
                : new TopicConfig(
                        name,
                        DEFAULT_QUEUES,
                        DEFAULT_QUEUES,
                        READ_WRITE,
                        TopicConfig.SINGLE_TAG,
                        0,
                        elsewhere != null && elsewhere.order(),
                        elsewhere == null ? Map.of() : elsewhere.attributes());
        Map<String, String> merged = new TreeMap<>(base.attributes());
        attributes.forEach((attribute, value) -> {
            if (attribute.startsWith("-")) {
                merged.remove(attribute.substring(1));
            } else {
                merged.put(attribute, value);
            }
        });
        merged.remove(TopicAttributes.TEAM.name(), "");
        return new TopicConfig(
                name,
                Objects.requireNonNullElse(readQueues, base.readQueueNums()),
                Objects.requireNonNullElse(writeQueues, base.writeQueueNums()),
                Objects.requireNonNullElse(permission, base.perm()),
                TopicConfig.SINGLE_TAG,
                base.topicSysFlag(),
                Objects.requireNonNullElse(ordered, base.order()),
                merged);
    }

    /** The names in {@link ObjectFields} of the settings that this spec sets or removes. */
    Set<String> fieldNames() {
        Set<String> names = new TreeSet<>();
        if (readQueues != null) {
            names.add(READ_QUEUES_FIELD);
        }
        if (writeQueues != null) {
            names.add(WRITE_QUEUES_FIELD);
        }
        if (permission != null) {
            names.add("perm");
        }
        if (ordered != null) {
            names.add("order");
        }
        for (String attribute : attributes.keySet()) {
            names.add(ObjectFields.attribute(attribute.startsWith("-") ? attribute.substring(1) : attribute));
        }
        return names;
    }

    /** Whether a topic that exists stays as it is. */
    public boolean isNothing() {
        return readQueues == null
                && writeQueues == null
                && permission == null
                && ordered == null
                && attributes.isEmpty();
    }
}
