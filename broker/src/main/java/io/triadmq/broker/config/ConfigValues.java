package io.triadmq.broker.config;

import io.triadmq.broker.config.syntax.PropertiesFile;
import io.triadmq.protocol.text.PropertiesText;
import io.triadmq.protocol.text.SettingValue;
import io.triadmq.protocol.text.SettingValue.Kind;
import io.triadmq.protocol.text.internal.EmptySetting;
import io.triadmq.protocol.tls.TlsKey;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a file, the environment and the command line, before they are given a meaning. Reads values as types;
 * a value that does not fit ends in a {@link ConfigException} that names the key.
 *
 * <p>Not thread-safe; used while starting only.
 *
 * <p>An empty value counts as not given, also as an argument or a {@code TRIAD_CONF_} variable, and a warning names the
 * value that is used. Of a key that is given twice, the last value counts. {@code initAuthenticationUser} and
 * {@code innerClientAuthenticationCredentials} are taken as written, and never printed.
 */
final class ConfigValues {
    /** Taken as written and never shown: a password may contain any character. */
    static final Set<String> SECRETS = Set.of(
            "initAuthenticationUser",
            "innerClientAuthenticationCredentials",
            TlsKey.SERVER_KEY_PASSWORD.key(),
            TlsKey.CLIENT_KEY_PASSWORD.key());

    /** The keys that protect data or access. A start refuses one that is misspelt or that asks for what is not supported. */
    private static final Pattern SAFETY = Pattern.compile(
            "(?i)auth\\w+(Enabled|Provider|Strategy)|aclEnable|tls[.].*|useTLS|raftTls.*|flushDiskType|archiveUrl|(min)?InSyncReplicas|socksProxyConfig|messageStorePlugIn");

    private static final Pattern UNIT = Pattern.compile("^\\w*(?:Size|Byte)|\\b([Mm]illiseconds|Hours)\\b");

    /**
     * The accepted spellings of false. RocketMQ also reads "yes" or "on" as false, so those are refused as ambiguous.
     */
    private static final Set<String> FALSE = Set.of("false", "no", "off", "0");

    /**
     * @param key as the user spelt it
     * @param origin where it was given, for messages
     * @param written the value with its comment, quotes and variables
     */
    private record Setting(String key, String origin, String written, SettingValue value) {}

    private final String origin;
    private final Map<String, String> environment;
    /** By lower-case key. */
    private final Map<String, Setting> settings = new TreeMap<>();

    /** Where the user has left a key empty, by lower-case key. */
    private final Map<String, String> emptyKeys = new TreeMap<>();

    private final List<String> warnings = new ArrayList<>();
    private final List<String> mistakes = new ArrayList<>();
    /** The lower-case key whose out-of-range value is refused instead of clamped; empty for none. */
    private String strictKey = "";

    private ConfigValues(String origin, Map<String, String> environment) {
        this.origin = origin;
        this.environment = environment;
    }

    /** Values that a program gives; they are taken as they are. */
    static ConfigValues of(String origin, Map<String, String> entries) {
        ConfigValues values = new ConfigValues(origin, Map.of());
        entries.forEach((key, value) -> values.putExact(key, origin, value));
        return values;
    }

    static ConfigValues read(Path file, Map<String, String> environment) {
        ConfigValues values = new ConfigValues(file.toString(), environment);
        try {
            PropertiesText.effective(PropertiesFile.text(file), values.warnings::add)
                    .values()
                    .forEach(values::putWritten);
            return values;
        } catch (NoSuchFileException e) {
            throw new ConfigException("configuration file " + file + " does not exist; check the path after -c");
        } catch (IOException | IllegalArgumentException e) {
            throw new ConfigException("cannot read configuration file " + file + ": " + e.getMessage());
        }
    }

    /** Refuses a value of this key that a start would replace with the nearest possible one. */
    ConfigValues strictAbout(String key) {
        strictKey = key.toLowerCase(Locale.ROOT);
        return this;
    }

    private void putWritten(PropertiesText.Entry entry) {
        String key = String.valueOf(entry.key());
        if (SECRETS.stream().anyMatch(key::equalsIgnoreCase)) {
            putExact(key, origin, entry.requireUtf8(entry.value()));
        } else {
            SettingValue value = SettingValue.of(entry.value(), kind(key), entry.escapesHash(), environment);
            entry.requireUtf8(value.text());
            put(key, origin, entry.value(), value);
        }
        if (text(key) == null) {
            noteEmpty(key, origin);
        }
    }

    void noteEmpty(String key, String from) {
        emptyKeys.put(key.toLowerCase(Locale.ROOT), from);
    }

    /** An unset variable of a template leaves a key empty, and its default may be weaker than the value that was meant. */
    void warnOfEmptyKeys(Map<String, String> inForce) {
        emptyKeys.forEach((key, from) -> {
            ConfigKey known = ConfigKey.find(key);
            if (known != null
                    && (known.noEffect() == null || SAFETY.matcher(key).matches())) {
                warn("key '" + known.name() + "' in " + from + " " + EmptySetting.explain(inForce.get(known.name())));
            }
        });
    }

    private static Kind kind(String key) {
        TlsKey tls = TlsKey.find(key);
        if ((tls != null && tls.isPath()) || RaftTlsConfig.isPath(key)) {
            return Kind.PATH;
        }
        String lower = key.toLowerCase(Locale.ROOT);
        return lower.startsWith("storepath") ? Kind.PATH : lower.equals("zone") ? Kind.TEXT : Kind.WORD;
    }

    private void putExact(String key, String from, String value) {
        put(key, from, value, new SettingValue(value.trim(), List.of(), null));
    }

    private void put(String key, String from, String written, SettingValue value) {
        settings.put(key.toLowerCase(Locale.ROOT), new Setting(key, from, written.trim(), value));
    }

    /**
     * Sets a key from the environment or the command line. Replaces an existing value only if {@code evenIfPresent}.
     */
    void override(String key, String from, @Nullable String value, boolean evenIfPresent) {
        if (value != null && !value.isBlank() && (evenIfPresent || text(key) == null)) {
            putExact(key, from, value);
            emptyKeys.remove(key.toLowerCase(Locale.ROOT));
        }
    }

    /** In lower case, the keys that have a value. */
    Set<String> keys() {
        return settings.keySet().stream().filter(key -> text(key) != null).collect(Collectors.toSet());
    }

    /** Removes a key, as if it had not been given. */
    void remove(String key) {
        settings.remove(key.toLowerCase(Locale.ROOT));
    }

    /** Reports the keys that are unknown or have no effect, and the values that are not read as written. */
    void review(List<String> remarks) {
        for (Setting setting : settings.values()) {
            ConfigKey known = ConfigKey.find(setting.key());
            String unsupported =
                    RocketMqKeys.unsupported(setting.key(), setting.value().text());
            if (unsupported != null) {
                notObeyed(setting.key(), name(setting.key()) + " is not supported and has no effect: " + unsupported);
            } else if (known == null && RocketMqKeys.has(setting.key())) {
                if (!RocketMqKeys.isJudgedByValue(setting.key())) {
                    warn("key '" + setting.key() + "' has no effect: it is RocketMQ's, for a part that works"
                            + " differently here");
                }
            } else if (known == null) {
                String meant = ConfigKey.closest(setting.key());
                boolean matters = meant != null
                        && text(meant) == null
                        && !FALSE.contains(setting.value().text());
                notObeyed(
                        matters ? String.valueOf(meant) : "",
                        "unknown key '" + setting.key() + "' in " + setting.origin() + " is ignored"
                                + (meant == null ? "" : "; did you mean '" + meant + "'?"));
            } else if (known.noEffect() != null) {
                remarks.add("key '" + known.name() + "' has no effect: " + known.noEffect());
            } else if (kind(setting.key()) != Kind.PATH) { // StorePaths reports those
                reviewValue(setting);
            }
        }
    }

    private void notObeyed(String key, String line) {
        if (SAFETY.matcher(key).matches()) {
            throw new ConfigException(line + " (a key that asks for safety is refused: correct it or remove it)");
        }
        mistake(line);
    }

    private void reviewValue(Setting setting) {
        if (!setting.value().changes().isEmpty()) {
            warn(name(setting.key()) + " " + setting.value().explanation());
        }
        if (setting.value().unresolved() != null) {
            mistake(name(setting.key()) + " has " + setting.value().unresolved() + ", which is not set");
        }
    }

    /** Notes a setting that is in force as it was meant, but is written in a doubtful way. */
    void warn(String line) {
        warnings.add(line);
    }

    /**
     * Notes a setting that does not have its intended effect. The broker still starts, but a check of the configuration
     * fails.
     */
    void mistake(String line) {
        mistakes.add(line);
    }

    /** The file or other source of the values, for messages. */
    String origin() {
        return origin;
    }

    List<String> warnings() {
        return List.copyOf(warnings);
    }

    List<String> mistakes() {
        return List.copyOf(mistakes);
    }

    @Nullable
    SettingValue value(String key) {
        Setting setting = settings.get(key.toLowerCase(Locale.ROOT));
        return setting == null ? null : setting.value();
    }

    /** The value with its comment, quotes and variables; null when it is absent or empty. */
    @Nullable
    String written(String key) {
        Setting setting = settings.get(key.toLowerCase(Locale.ROOT));
        return setting == null || setting.written().isEmpty() ? null : setting.written();
    }

    @Nullable
    String text(String key) {
        SettingValue value = value(key);
        return value == null || value.text().isEmpty() ? null : value.text();
    }

    String textOr(String key, String otherwise) {
        String value = text(key);
        return value == null ? otherwise : value;
    }

    long number(String key, long otherwise, long min, long max) {
        String value = text(key);
        if (value == null) {
            return otherwise;
        }
        try {
            long number = Long.parseLong(value);
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            throw wrong(key, value, "a whole number" + unitOf(key) + " from " + min + " to " + max);
        }
        throw wrong(key, value, "a number from " + min + " to " + max);
    }

    /** Such as " of hours": the unit that the key's description names. Empty for a plain count. */
    private static String unitOf(String key) {
        ConfigKey known = ConfigKey.find(key);
        Matcher unit = UNIT.matcher(known == null ? "" : known.name() + " " + known.description());
        return unit.find()
                ? " of " + (unit.group(1) == null ? "bytes" : unit.group(1).toLowerCase(Locale.ROOT))
                : "";
    }

    int integer(String key, int otherwise, int min, int max) {
        return (int) number(key, otherwise, min, max);
    }

    /** Reads a size, time or count that RocketMQ does not bound. An out-of-range value is clamped and reported. */
    long clampedNumber(String key, long otherwise, long min, long max) {
        String value = text(key);
        if (value != null && value.matches("\\+?[0-9]{1,30}")) {
            BigInteger given = new BigInteger(value);
            BigInteger nearest = given.max(BigInteger.valueOf(min)).min(BigInteger.valueOf(max));
            if (!nearest.equals(given)) {
                replace(key, nearest.toString(), "a number from " + min + " to " + max);
            }
        }
        return number(key, otherwise, min, max);
    }

    int clamped(String key, int otherwise, int min, int max) {
        return (int) clampedNumber(key, otherwise, min, max);
    }

    /** Replaces a value that RocketMQ accepts but this broker does not support, and reports the replacement. */
    void replace(String key, String nearest, String expected) {
        tolerate(key, expected, nearest + " is used");
        putExact(key, originOf(key), nearest);
    }

    /** Reports a list of which RocketMQ, too, ignores some elements. */
    void ignorePart(String key, String expected) {
        tolerate(key, expected, "the others are ignored");
    }

    private void tolerate(String key, String expected, String consequence) {
        ConfigException refusal = wrong(key, textOr(key, ""), expected);
        if (key.equalsIgnoreCase(strictKey)) {
            throw refusal;
        }
        mistake(refusal.getMessage() + "; " + consequence);
    }

    boolean flag(String key, boolean otherwise) {
        String value = text(key);
        if (value == null) {
            return otherwise;
        }
        String lower = value.toLowerCase(Locale.ROOT);
        if (lower.equals("true") || FALSE.contains(lower)) {
            boolean flag = lower.equals("true");
            putExact(key, originOf(key), Boolean.toString(flag)); // normalized for tools that read the settings
            return flag;
        }
        throw wrong(key, value, "true or false; RocketMQ reads every other word as false");
    }

    /** A share between 0 and 1, written as such or in percent ({@code 75}, {@code 75%}). */
    double ratio(String key, double otherwise) {
        String value = text(key);
        if (value == null) {
            return otherwise;
        }
        try {
            boolean percent = value.endsWith("%");
            double number = Double.parseDouble(percent ? value.substring(0, value.length() - 1) : value);
            double ratio = percent || number > 1 ? number / 100 : number;
            if (ratio > 0 && ratio <= 1) {
                return ratio;
            }
        } catch (NumberFormatException e) {
            throw wrong(key, value, "a share such as 0.75 or 75");
        }
        throw wrong(key, value, "a share such as 0.75 or 75");
    }

    /**
     * A {@link #ratio} for which RocketMQ takes every whole number, as percent.
     *
     * @param low in place of 0, in percent
     * @param high in place of more than 100, in percent
     */
    double percent(String key, double otherwise, int low, int high) {
        String value = textOr(key, "");
        if (value.equals("1")) {
            warn(name(key) + " is 1, which is read as 100 %; RocketMQ reads it as 1 %. Write 100 or 1%");
        } else if (value.matches("[0-9]{1,9}") && (Integer.parseInt(value) == 0 || Integer.parseInt(value) > 100)) {
            replace(key, Integer.toString(Integer.parseInt(value) == 0 ? low : high), "a share such as 0.75 or 75");
        }
        return ratio(key, otherwise);
    }

    ConfigException wrong(String key, String value, String expected) {
        SettingValue given = value(key);
        String unset = given == null || given.unresolved() == null ? "" : "; " + given.unresolved() + " is not set";
        return new ConfigException(name(key) + " is '" + value + "', expected " + expected + unset);
    }

    /** {@code key 'NAME' in ORIGIN}, with which each message about a key starts. */
    String name(String key) {
        ConfigKey known = ConfigKey.find(key);
        return "key '" + (known == null ? key : known.name()) + "' in " + originOf(key);
    }

    private String originOf(String key) {
        Setting setting = settings.get(key.toLowerCase(Locale.ROOT));
        return setting == null ? origin : setting.origin();
    }
}
