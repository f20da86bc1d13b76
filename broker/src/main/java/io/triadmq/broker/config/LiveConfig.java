package io.triadmq.broker.config;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** The parts of a broker's configuration that can change while it runs. Thread-safe. */
public final class LiveConfig {
    static final String SPREAD_LEADERS = "spreadLeaders";
    static final String MACHINE_NAME = "machineName";

    /** What {@link #change} takes. */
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

    public LiveConfig(BrokerConfig begin) {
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

    public RetentionConfig retention() {
        return retention;
    }

    /** How long the log is kept. */
    public Duration keep() {
        return retention.keep();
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
        entries.put(key, value);
    }
}
