package io.triadmq.broker.config;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The parts of a broker's configuration that can change while it runs. Thread-safe.
 *
 * <p>Retention also depends on the <i>agreed</i> settings: the values that all running voters of the broker group last
 * had in common. The value that keeps more data applies, so one node's wrong file deletes nothing early.
 */
public final class LiveConfig {
    static final String SPREAD_LEADERS = "spreadLeaders";
    static final String MACHINE_NAME = "machineName";

    /** The keys that {@link #change} accepts. */
    public static final Set<String> KEYS = Set.of(
            "autoCreateTopicEnable",
            "autoCreateSubscriptionGroup",
            Restrictions.PERMISSION,
            SPREAD_LEADERS,
            "deleteWhen",
            "diskMaxUsedSpaceRatio",
            "fileReservedTime");

    private final Map<String, String> entries;
    private final String machineName;
    private volatile RetentionConfig retention;
    private volatile TopicPolicy topics;
    private volatile Restrictions restrictions;
    private volatile boolean spreadLeaders;

    /** The retention in force, with what it was derived from. */
    private record Retention(RetentionConfig own, Map<String, String> agreed, RetentionConfig inForce) {}

    private final Supplier<Map<String, String>> agreed;
    private volatile Retention derived;

    /** For a node that has no other nodes to agree with. */
    public LiveConfig(BrokerConfig begin) {
        this(begin, Map::of);
    }

    /** @param agreed the values of the shared settings on which the broker group has last agreed */
    public LiveConfig(BrokerConfig begin, Supplier<Map<String, String>> agreed) {
        this.agreed = agreed;
        this.derived = new Retention(begin.retention(), Map.of(), begin.retention());
        this.entries = new HashMap<>(begin.effective());
        this.machineName = entries.getOrDefault(MACHINE_NAME, "");
        this.retention = begin.retention();
        this.topics = begin.topics();
        this.restrictions = begin.restrictions();
        this.spreadLeaders = !"false".equals(entries.get(SPREAD_LEADERS));
    }

    /** Whether this node gives and takes leadership to spread leaders over machines. */
    public boolean spreadLeaders() {
        return spreadLeaders;
    }

    /** This node's machine in the spreading of leaders; empty for the host of its Raft address. */
    public String machineName() {
        return machineName;
    }

    public Restrictions restrictions() {
        return restrictions;
    }

    /** As {@link BrokerConfig#effective}, with the changes since the start. */
    public synchronized Map<String, String> effective() {
        return new HashMap<>(entries);
    }

    /** Deletes only what both this node's settings and the broker group's agreed ones allow to delete. */
    @SuppressWarnings("ReferenceEquality") // Both are immutable, and sends call this.
    public RetentionConfig retention() {
        RetentionConfig own = retention;
        Map<String, String> values = agreed.get();
        Retention known = derived;
        if (known.own() != own || known.agreed() != values) {
            known = new Retention(own, values, keepingMore(own, values));
            derived = known;
        }
        return known.inForce();
    }

    private static RetentionConfig keepingMore(RetentionConfig own, Map<String, String> agreed) {
        long agreedHours = Long.parseLong(agreed.getOrDefault("fileReservedTime", "0"));
        double agreedRatio = Double.parseDouble(agreed.getOrDefault("diskSpaceCleanForciblyRatio", "0"));
        return new RetentionConfig(
                agreedHours > own.keep().toHours() ? Duration.ofHours(agreedHours) : own.keep(),
                own.hours(),
                own.startCleaning(),
                Math.max(own.cleanForcibly(), agreedRatio),
                own.protectUnread() || "true".equals(agreed.get(RetentionConfig.PROTECT_UNREAD)),
                own.stopWrites(),
                own.deleteEarly() && !"false".equals(agreed.get("cleanFileForciblyEnable")));
    }

    /** The longer of this node's and the agreed {@link ArchiveConfig#keep}. Zero is longer than any other. */
    public Duration archiveKeep(ArchiveConfig own) {
        String text = agreed.get().get(ArchiveConfig.KEEP);
        Duration other = text == null ? own.keep() : Duration.ofHours(Long.parseLong(text));
        return own.keep().isZero() || (!other.isZero() && other.compareTo(own.keep()) < 0) ? own.keep() : other;
    }

    /** How long the log is kept. */
    public Duration keep() {
        return retention().keep();
    }

    public TopicPolicy topics() {
        return topics;
    }

    /**
     * @param key one of {@link #KEYS}
     * @throws ConfigException with one line that says what is possible; nothing has changed
     */
    public synchronized void change(String key, String value) {
        Map<String, String> next = new HashMap<>(entries);
        next.put(key, value);
        ConfigValues values = ConfigValues.of("the request", next).strictAbout(key);
        Restrictions nextRestrictions = Restrictions.of(values);
        RetentionConfig nextRetention = StoreKeys.retention(values);
        boolean nextSpread = values.flag(SPREAD_LEADERS, true);
        topics = MessagingKeys.topics(values);
        spreadLeaders = nextSpread;
        retention = nextRetention;
        restrictions = nextRestrictions;
        noteChange(
                key,
                values.textOr(key, Objects.requireNonNull(ConfigKey.find(key)).defaultValue()));
    }

    /**
     * Validates a value as {@link #change} would, for a tool that has no broker's configuration.
     *
     * @param settings a node's effective settings
     * @throws ConfigException with one line that says what is possible
     */
    public static void check(Map<String, String> settings, String key, String value) {
        Map<String, String> next = new HashMap<>(settings);
        next.keySet().removeIf(name -> ConfigKey.find(name) == null);
        next.put(key, value);
        ConfigValues values = ConfigValues.of("the request", next).strictAbout(key);
        var _ = Restrictions.of(values);
        var _ = StoreKeys.retention(values);
        var _ = values.flag(SPREAD_LEADERS, true);
        var _ = MessagingKeys.topics(values);
    }

    /** Records the new value of a key whose change another part of the broker has checked and applied. */
    public synchronized void noteChange(String key, String value) {
        entries.put(key, value);
    }
}
