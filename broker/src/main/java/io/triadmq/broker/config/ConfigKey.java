package io.triadmq.broker.config;

import io.triadmq.protocol.text.internal.Spelling;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A key of the broker's configuration file, spelt as RocketMQ spells it. Keys are matched without regard to case.
 *
 * @param name the spelling that is printed
 * @param defaultValue what holds when the key is absent; empty when it depends on other things
 * @param important whether {@code mqbroker -m} shows it
 * @param section where the settings reference lists it
 * @param agreement whether the nodes of a broker group must have the same value
 * @param description its Markdown text there, or why it has no effect; a last line {@code Default: …} explains an empty default
 */
public record ConfigKey(
        String name, String defaultValue, boolean important, Section section, Agreement agreement, String description) {
    /** The tables of the settings reference. */
    public enum Section {
        GROUP,
        ADDRESSES,
        RAFT_TLS,
        NAME_SERVERS,
        STORAGE,
        RETENTION,
        ARCHIVE,
        SENDS,
        CONSUMERS,
        TOPICS,
        TRANSACTIONS,
        ACCESS,
        METRICS,
        TLS,
        NO_EFFECT
    }

    /** Says whether the nodes of a broker group must agree on a setting, and what a difference does. */
    public enum Agreement {
        /** Each node has its own value. */
        PER_NODE,

        /** A difference is a warning. */
        SHARED,

        /** The setting decides when data is deleted. A difference is a warning, and the value that keeps more data applies. */
        RETENTION,

        /** The setting turns a protection on. It is an error if a node turns it off or redirects it, and a warning if a node turns it on. */
        PROTECTION,

        /** The store records the value. A node with another value does not start. */
        IDENTITY
    }

    private static final Map<String, ConfigKey> ALL = table();

    /** Why the key is read but changes nothing; null for a key that is honoured. */
    public @Nullable String noEffect() {
        return section == Section.NO_EFFECT ? description : null;
    }

    /** Every key, in the order in which they are printed. */
    public static Collection<ConfigKey> all() {
        return ALL.values();
    }

    static @Nullable ConfigKey find(String name) {
        return ALL.get(name.toLowerCase(Locale.ROOT));
    }

    /** Says that there is no such key, with the nearest one; null when there is. */
    public static @Nullable String problemWith(String name) {
        String meant = closest(name);
        return find(name) != null
                ? null
                : "unknown key '" + name + "'" + (meant == null ? "" : "; did you mean '" + meant + "'?");
    }

    /** The key most like {@code name}, for "did you mean"; null when nothing is close. */
    static @Nullable String closest(String name) {
        List<String> names = ALL.values().stream().map(ConfigKey::name).collect(Collectors.toList());
        return Spelling.closest(name, names);
    }

    /** Returns the settings whose values differ from the declared defaults. That includes the values that a node derives. */
    public static Map<String, String> withoutDefaults(Map<String, String> settings) {
        Map<String, String> changed = new TreeMap<>(settings);
        all().forEach(key -> changed.remove(key.name(), key.defaultValue()));
        return changed;
    }

    private static Map<String, ConfigKey> table() {
        Map<String, ConfigKey> table = new LinkedHashMap<>();
        BrokerKeys.all().forEach(key -> table.put(key.name.toLowerCase(Locale.ROOT), key));
        return table;
    }
}
