package io.triadmq.bench.site;

import java.util.Locale;

/** The ordinary events of a site, in the order in which they run. The outage is last, because it leaves cold brokers. */
public enum SiteEvent {
    START,
    IDLE,
    NEW_TOPIC,
    SCRAPE,
    STATUS,
    FAILOVER,
    DEPLOYMENT,
    EXPANSION,
    DRAIN,
    OUTAGE;

    /** Whether the event is so short that the clients' periodic requests would hide it. */
    boolean isBrief() {
        return this == NEW_TOPIC || this == SCRAPE || this == STATUS;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
