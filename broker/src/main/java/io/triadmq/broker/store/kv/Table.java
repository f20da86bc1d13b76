package io.triadmq.broker.store.kv;

import java.nio.charset.StandardCharsets;

/**
 * The tables, each a column family. Numbers in keys are big-endian, so that scans are in order.
 *
 * <pre>
 * table      key                                  value
 * META       ASCII name                           applied point, format, feature level, last ids and versions
 * INDEX      topic 4, queue 4, first offset 8     some consecutive rows of a queue (index.IndexChunk)
 * QUEUES     topic 4, queue 4                     nothing: it had a message; 1 byte: also one that expires (format 1: next offset 8)
 * LOCAL      topic 4, queue 4                     first offset that retention left on this node 8
 * TOPICS     topic 4                              entry.TopicRow
 * GROUPS     name                                 entry.GroupRow
 * OFFSETS    topic 4, queue 4, group name         next offset 8, and the last reset (apply.OffsetTable)
 * LOCKS      topic 4, queue 4, group name         apply.LockRow
 * PRODUCERS  topic 4, queue 4, producer 8         apply.ProducerRow
 * PRODUCER_AGES    log time 8, key of PRODUCERS   nothing
 * UNIQUE_KEYS      topic 4, UNIQ_KEY or a send-back (apply.SendBackDeduplicator)   apply.UniqueKeyTable.Row
 * UNIQUE_KEY_AGES  expiry 8, key of UNIQUE_KEYS   nothing
 * HALVES     position 8                           an unresolved or parked half message (apply.HalfTable)
 * RESOLVED   position 8                           what became of a half message (apply.HalfTable)
 * TIMERS     due time 8, id 8                     a message that waits for its time (apply.TimerTable)
 * TIMER_RECORDS    position 8, id 8               due time 8
 * KEYS       see package key                      keys of messages
 * MOVES      position 8, position 8               nothing (package key)
 *            0x7f, position 8                     where a record was appended again (index.RecordCopies)
 * SETTINGS   name                                 text
 * POPS       topic 4, queue 4, group name, offset 8   shared consumption (apply.SharedQueueTable)
 * </pre>
 *
 * <p>All but LOCAL is a function of the log and equal on all replicas at the same applied index.
 */
public enum Table {
    META("default"),
    INDEX("index"),
    QUEUES("queues"),
    LOCAL("local"),
    TOPICS("topics"),
    GROUPS("groups"),
    OFFSETS("offsets"),
    LOCKS("locks"),
    PRODUCERS("producers"),
    PRODUCER_AGES("producer-ages"),
    UNIQUE_KEYS("unique-keys"),
    UNIQUE_KEY_AGES("unique-key-ages"),
    HALVES("halves"),
    RESOLVED("resolved"),
    TIMERS("timers"),
    TIMER_RECORDS("timer-records"),
    KEYS("keys"),
    MOVES("moves"),
    SETTINGS("settings"),
    POPS("pops");

    private final String columnFamily;

    Table(String columnFamily) {
        this.columnFamily = columnFamily;
    }

    byte[] columnFamily() {
        return columnFamily.getBytes(StandardCharsets.UTF_8);
    }
}
