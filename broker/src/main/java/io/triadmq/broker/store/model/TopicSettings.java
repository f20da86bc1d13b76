package io.triadmq.broker.store.model;

import io.triadmq.protocol.attribute.TopicAttributes;
import io.triadmq.protocol.env.Ordered;
import java.util.Map;

/**
 * Settings of a topic in one broker group, like RocketMQ's {@code TopicConfig}.
 *
 * @param id the topic's number within the broker group
 * @param perm bits: 4 read, 2 write, 1 template for automatic creation
 * @param sysFlag as in RocketMQ; normally 0
 * @param order whether the topic was declared ordered
 * @param attributes as text; {@link TopicAttributes} declares and reads them
 */
public record TopicSettings(
        int id,
        String name,
        int readQueues,
        int writeQueues,
        int perm,
        int sysFlag,
        boolean order,
        Map<String, String> attributes) {
    public static final int PERM_READ = 4;
    public static final int PERM_WRITE = 2;
    public static final int PERM_INHERIT = 1;

    public TopicSettings {
        attributes = Ordered.copyOf(attributes);
    }

    /** Returns the window for deduplication by UNIQ_KEY, or 0 if that is off. */
    public long uniqueKeyWindowMillis() {
        return TopicAttributes.UNIQUE_KEY_WINDOW.read(attributes).toMillis();
    }

    /** The time to live of a message that has none of its own, in milliseconds; 0 if it does not expire. */
    public long timeToLive() {
        return TopicAttributes.TIME_TO_LIVE.read(attributes).toMillis();
    }

    /** For how many hours messages can be read; 0 if they can be read as long as the log is kept. */
    public int reserveHours() {
        return TopicAttributes.RESERVE_TIME.read(attributes);
    }

    /** Whether queue numbers are priorities, so that POP serves the highest queue first. */
    public boolean hasPriorities() {
        return TopicAttributes.hasPriorities(attributes);
    }

    public TopicSettings numbered(int newId, String newName) {
        return new TopicSettings(newId, newName, readQueues, writeQueues, perm, sysFlag, order, attributes);
    }

    public TopicSettings withQueues(int read, int write) {
        return new TopicSettings(id, name, read, write, perm, sysFlag, order, attributes);
    }

    public boolean readable() {
        return (perm & PERM_READ) != 0;
    }

    public boolean writable() {
        return (perm & PERM_WRITE) != 0;
    }

    public int queueCount() {
        return Math.max(readQueues, writeQueues);
    }
}
