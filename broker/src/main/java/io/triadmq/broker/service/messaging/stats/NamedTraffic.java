package io.triadmq.broker.service.messaging.stats;

import io.triadmq.metrics.BoundedLabel;
import io.triadmq.protocol.env.Environment;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import java.util.stream.Stream;

/**
 * Counts messages by topic and by consumer group, over the last minute, hour and day. Counting is for any thread;
 * {@link #tick} is called once a second by the timer thread.
 *
 * <p>A name that was not counted for a day is forgotten, and above {@link #maxNames} new names are not counted: what
 * clients invent must not fill the memory.
 */
public final class NamedTraffic {
    /** A name takes about 400 bytes. */
    private final int maxNames = Environment.current().tableSize(50_000, 400);

    private static final int MINUTE_SECONDS = 60;
    private static final int DAY_SECONDS = 24 * 3600;

    /** What is counted. */
    public enum Kind {
        /** Messages that were stored; by topic. */
        TOPIC_PUT,
        /** Messages that were delivered; by topic and group. */
        GROUP_GET,
        /** The bytes of them that left this node's zone, for a group that reads in its zone; by topic and group. */
        GROUP_GET_CROSS_ZONE,
        /** Messages that followers have reported to this leader as delivered; by topic and group. */
        FOLLOWER_GET,
        /** Messages that followers have reported to this leader as left out by a filter; by topic and group. */
        FOLLOWER_FILTERED,
        /** Messages that a group's filter left out; by topic and group. */
        GROUP_FILTERED,
        /** Those of them that another member of the group wanted; by topic and group. */
        GROUP_PASSED_OVER,
        /** Expired messages that a consumer group has passed, or its consumers have dropped; by topic and group. */
        GROUP_EXPIRED,
        /** Messages that a consumer group has left to another lane, or to its parent. */
        GROUP_OTHER_LANE,
        /** Messages that could not be consumed and came back; by topic and group. */
        SEND_BACK,
        /** Those of them that came back for the first time; by topic and group. */
        FIRST_FAILURE,
        /** The part of {@link #SEND_BACK} that was delivered again under a new lease; by topic and group. */
        LEASED_AGAIN
    }

    /**
     * The traffic in a time window.
     *
     * @param calls the number of requests
     * @param seconds the window's length; shorter than requested if counting began later
     */
    public record Span(long messages, long bytes, long calls, long seconds) {
        public static final Span NOTHING = new Span(0, 0, 0, 0);

        public double messagesPerSecond() {
            return seconds == 0 ? 0 : messages / (double) seconds;
        }

        private Span and(Span other) {
            return new Span(
                    messages + other.messages,
                    bytes + other.bytes,
                    calls + other.calls,
                    Math.max(seconds, other.seconds));
        }
    }

    /** By kind, then by name. */
    private final Map<Kind, Map<String, Counter>> counters = new EnumMap<>(Kind.class);

    private final AtomicInteger names = new AtomicInteger();
    /** What was counted under forgotten names that had no label of their own. Guarded by this. */
    private final Map<Kind, Span> forgotten = new EnumMap<>(Kind.class);

    private volatile long second;

    public NamedTraffic() {
        for (Kind kind : Kind.values()) {
            counters.put(kind, new ConcurrentHashMap<>());
        }
    }

    private Map<String, Counter> of(Kind kind) {
        return Objects.requireNonNull(counters.get(kind));
    }

    /** The kind and its counterpart at followers. Metrics leave the latter out, because each node publishes its own traffic. */
    private static Stream<Kind> withFollowers(Kind kind) {
        return switch (kind) {
            case GROUP_GET -> Stream.of(kind, Kind.FOLLOWER_GET);
            case GROUP_FILTERED -> Stream.of(kind, Kind.FOLLOWER_FILTERED);
            default -> Stream.of(kind);
        };
    }

    private Stream<Counter> countersOf(Kind kind, String key) {
        return withFollowers(kind).flatMap(each -> Stream.ofNullable(of(each).get(key)));
    }

    /** Key of a group's traffic on a topic. */
    public static String groupKey(String topic, String group) {
        return topic + "@" + group;
    }

    /** The group in a {@link #groupKey}; names of topics have no {@code @}. */
    public static String groupOf(String groupKey) {
        return groupKey.substring(groupKey.indexOf('@') + 1);
    }

    /** The topic in a {@link #groupKey}. */
    public static String topicOf(String groupKey) {
        return groupKey.substring(0, groupKey.indexOf('@'));
    }

    public void count(Kind kind, String key, long messages, long bytes) {
        Map<String, Counter> ofKind = of(kind);
        Counter counter = ofKind.get(key);
        if (counter == null) {
            if (names.get() >= maxNames) {
                return;
            }
            counter = ofKind.computeIfAbsent(key, added -> {
                names.incrementAndGet();
                return new Counter(second);
            });
        }
        counter.count(messages, bytes);
    }

    /** A second has passed. */
    public void tick() {
        second++;
        long now = second;
        if (now % Counter.MINUTE_STEP == 0) {
            forgetIdle(now);
        }
    }

    private synchronized void forgetIdle(long now) {
        counters.forEach((kind, ofKind) -> ofKind.forEach((name, counter) -> {
            if (!counter.sample(now)) {
                ofKind.remove(name);
                names.decrementAndGet();
                if (!counter.standsForItself) {
                    forgotten.merge(kind, counter.total(), Span::and);
                }
            }
        }));
    }

    /** Messages per second over the last minute. */
    public double perSecond(Kind kind, String key) {
        return last(kind, key, Duration.ofSeconds(MINUTE_SECONDS))
                .map(Span::messagesPerSecond)
                .orElse(0.0);
    }

    /**
     * Returns a name's recent traffic, or empty if it has had none for a day.
     *
     * @param span a minute, an hour or a day
     */
    public Optional<Span> last(Kind kind, String key, Duration span) {
        return countersOf(kind, key)
                .map(counter -> counter.last(second, span.toSeconds()))
                .reduce(Span::and);
    }

    /** Receives the cumulative totals of one name. */
    public interface Reader {
        /** @param label the name, or {@link BoundedLabel#OTHERS} */
        void total(String label, long messages, long bytes);
    }

    /**
     * Reports the totals of all names. {@link BoundedLabel#OTHERS} may be reported several times, and its sum never
     * falls. A forgotten name restarts at 0.
     *
     * @param labels decides which names get their own metric label
     */
    public synchronized void read(Kind kind, BoundedLabel labels, Reader reader) {
        of(kind).forEach((name, counter) -> {
            String label = labels.of(name);
            counter.standsForItself = label.equals(name);
            reader.total(label, counter.messages, counter.bytes);
        });
        Span rest = forgotten.get(kind);
        if (rest != null) {
            reader.total(BoundedLabel.OTHERS, rest.messages(), rest.bytes());
        }
    }

    /** One name's messages since counting began; a name that was forgotten begins again. */
    public long total(Kind kind, String key) {
        return countersOf(kind, key).mapToLong(counter -> counter.messages).sum();
    }

    /** Messages by name since counting began; names that were forgotten begin again. */
    public Map<String, Long> totals(Kind kind) {
        Map<String, Long> totals = new TreeMap<>();
        of(kind).forEach((name, counter) -> totals.put(name, counter.messages));
        return totals;
    }

    /** Returns the recent traffic of all names together. */
    public Span lastOfAll(Kind kind, Duration span) {
        return withFollowers(kind)
                .flatMap(each -> of(each).values().stream())
                .map(counter -> counter.last(second, span.toSeconds()))
                .reduce(Span.NOTHING, Span::and);
    }

    /**
     * One name's current totals, and 3 rings of earlier samples. The counter's monitor guards the rings.
     *
     * <p>The totals are plain adjacent fields. With thousands of topics, the cache miss for an extra object costs more
     * than contention does.
     */
    private static final class Counter {
        private static final AtomicLongFieldUpdater<Counter> MESSAGES =
                AtomicLongFieldUpdater.newUpdater(Counter.class, "messages");
        private static final AtomicLongFieldUpdater<Counter> BYTES =
                AtomicLongFieldUpdater.newUpdater(Counter.class, "bytes");
        private static final AtomicLongFieldUpdater<Counter> CALLS =
                AtomicLongFieldUpdater.newUpdater(Counter.class, "calls");

        static final int MINUTE_STEP = 10;
        private static final int HOUR_STEP = 600;
        private static final int DAY_STEP = 3600;

        volatile long messages;
        volatile long bytes;
        private volatile long calls;
        /** Whether the name is a label. Guarded by the {@link NamedTraffic}. */
        boolean standsForItself;

        private final long begin;
        private final Ring minute = new Ring(MINUTE_STEP, MINUTE_SECONDS);
        private final Ring hour = new Ring(HOUR_STEP, DAY_STEP);
        private final Ring day = new Ring(DAY_STEP, DAY_SECONDS);

        Counter(long begin) {
            this.begin = begin;
        }

        void count(long newMessages, long newBytes) {
            MESSAGES.addAndGet(this, newMessages);
            BYTES.addAndGet(this, newBytes);
            CALLS.incrementAndGet(this);
        }

        /** @return false when nothing was counted for a day */
        synchronized boolean sample(long now) {
            long[] totals = totals();
            minute.sample(now, totals);
            hour.sample(now, totals);
            day.sample(now, totals);
            return now - begin < DAY_SECONDS || !Arrays.equals(day.before(now), totals);
        }

        synchronized Span last(long now, long seconds) {
            Ring ring = seconds <= MINUTE_SECONDS ? minute : seconds <= DAY_STEP ? hour : day;
            long[] before = ring.before(now);
            long[] totals = totals();
            return new Span(
                    totals[0] - before[0],
                    totals[1] - before[1],
                    totals[2] - before[2],
                    Math.max(1, now - Math.max(begin, ring.beginOf(now))));
        }

        Span total() {
            return new Span(messages, bytes, calls, 0);
        }

        private long[] totals() {
            return new long[] {messages, bytes, calls};
        }
    }

    /** Totals at the last multiples of a step. */
    private static final class Ring {
        private static final long[] NOTHING = {0, 0, 0};

        private final int step;
        private final long[][] samples;

        Ring(int step, int seconds) {
            this.step = step;
            this.samples = new long[seconds / step + 1][];
        }

        void sample(long now, long[] totals) {
            if (now % step == 0) {
                samples[slot(now)] = totals;
            }
        }

        /** When the span began that ends now: it is up to a step longer than asked for. */
        long beginOf(long now) {
            return (now / step - samples.length + 1) * step;
        }

        /** The totals at {@link #beginOf}; nothing when that is before counting began. */
        long[] before(long now) {
            long[] sample = samples[slot(now + step)];
            return sample == null ? NOTHING : sample;
        }

        private int slot(long second) {
            return (int) (second / step % samples.length);
        }
    }
}
