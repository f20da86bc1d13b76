package io.triadmq.broker.store.state;

import io.triadmq.broker.store.model.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads the timers, which are the pending delayed messages and retries. Thread-safe; reads from RocksDB. */
public interface Timers {
    /** Returns the timers that are due by a time, ordered by due time and then by creation. */
    default List<Timer> due(long byMillis, int max) {
        return due(byMillis, max, timer -> false);
    }

    /** As {@link #due(long, int)}. The skipped timers do not count towards {@code max}. */
    List<Timer> due(long byMillis, int max, Predicate<Timer> skipped);

    /** The pending message of a name. */
    @Nullable
    Timer named(int topicId, String name);

    /** The first name of a topic's pending messages that matches; null if none does. */
    @Nullable
    String findName(int topicId, Predicate<String> wanted);

    /** Counts the named timers, up to {@code max}. */
    int countNamed(int max);

    @Nullable
    Timer get(long due, long id);

    /** Those that follow a due time and an id, in ascending or descending order of the two. */
    List<Timer> beyond(long due, long id, boolean ascending, int max);

    /**
     * Shows the timers at or after a due time and an id in ascending order, until the visitor returns false. The visitor
     * must not block.
     *
     * @return the timer for which the visitor returned false; null if the visitor has accepted all
     */
    @Nullable
    Timer forEachFrom(long due, long id, Predicate<Timer> visitor);

    /** Returns the timer of the delayed message whose record is at this position. Ignores the timers of retries. */
    @Nullable
    Timer ofRecordAt(long position);

    /** The timer with which the record at a position waits to enter a topic, such as a consumer group's retry topic. */
    @Nullable
    Timer scheduled(long position, int topicId);

    /** All timers with which the record at a position waits. */
    List<Timer> withRecordAt(long position);

    /** Returns the timers whose records are below a position, lowest first. */
    default List<Timer> withRecordsBelow(long position, int max) {
        List<Timer> found = new ArrayList<>();
        forEachBelow(position, timer -> found.add(timer) && found.size() < max);
        return found;
    }

    /** Shows the same timers until the visitor returns false. The visitor must not block. */
    void forEachBelow(long position, Predicate<Timer> visitor);

    RetryTimers retries();

    /** Counts the timers, up to {@code max}. */
    int count(int max);

    /** Position of the eldest record that is still to be delivered; {@link Long#MAX_VALUE} when there is none. */
    long oldestPosition();
}
