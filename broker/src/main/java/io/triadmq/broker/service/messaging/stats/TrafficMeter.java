package io.triadmq.broker.service.messaging.stats;

import java.time.LocalDate;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Counts messages that come in and go out, and their rates over the last 10 seconds, minute and ten minutes. Counting
 * is for any thread; {@link #tick} is called once a second by the timer thread.
 */
public final class TrafficMeter {
    private static final int[] WINDOWS = {10, 60, 600};

    private final Flow in = new Flow();
    private final Flow out = new Flow();
    private final NamedTraffic named = new NamedTraffic();
    private final LongAdder filtering = new LongAdder();
    private final LongAdder oneWaySends = new LongAdder();
    private final SendTimes sendTimes = new SendTimes();
    private final Map<Integer, LongAdder> unsuccessful = new ConcurrentHashMap<>();

    /** Timer thread; null before the first tick. */
    private @Nullable LocalDate day;

    /** A request was answered with another code than success. */
    public void answeredWithout(int responseCode) {
        unsuccessful.computeIfAbsent(responseCode, code -> new LongAdder()).increment();
    }

    /** Answers by response code, without those that say success. */
    public Map<Integer, Long> unsuccessfulAnswers() {
        Map<Integer, Long> answers = new TreeMap<>();
        unsuccessful.forEach((code, count) -> answers.put(code, count.sum()));
        return answers;
    }

    /** How long sends took. */
    public SendTimes sendTimes() {
        return sendTimes;
    }

    /**
     * A send was stored.
     *
     * @param nanos since it arrived
     */
    public void stored(String topic, int messages, long bytes, long nanos) {
        sendTimes.count(nanos);
        in.count(messages, bytes);
        named.count(NamedTraffic.Kind.TOPIC_PUT, topic, messages, bytes);
    }

    /** Counts a completed one-way send. */
    public void endedOneWay() {
        oneWaySends.increment();
    }

    public long oneWaySends() {
        return oneWaySends.sum();
    }

    /** A member's filter left out messages that another member of its consumer group wanted. */
    public void passedOver(String topic, String group, long messages) {
        named.count(NamedTraffic.Kind.GROUP_PASSED_OVER, NamedTraffic.groupKey(topic, group), messages, 0);
    }

    /** A consumer group has passed messages that belong to another lane, or to its parent. */
    public void leftToOtherLanes(String topic, String group, int messages) {
        if (messages > 0) {
            named.count(NamedTraffic.Kind.GROUP_OTHER_LANE, NamedTraffic.groupKey(topic, group), messages, 0);
        }
    }

    /** A consumer group has passed messages whose time to live was over. */
    public void expired(String topic, String group, long messages) {
        if (messages > 0) {
            named.count(NamedTraffic.Kind.GROUP_EXPIRED, NamedTraffic.groupKey(topic, group), messages, 0);
        }
    }

    /**
     * A pull was answered with messages.
     *
     * @param passedOver messages between them that the group's filter left out
     * @param filterNanos time spent on the properties of messages, those that were taken among them
     */
    public void delivered(String topic, String group, int messages, long bytes, int passedOver, long filterNanos) {
        out.count(messages, bytes);
        String key = NamedTraffic.groupKey(topic, group);
        if (messages > 0) {
            named.count(NamedTraffic.Kind.GROUP_GET, key, messages, bytes);
        }
        if (passedOver > 0) {
            named.count(NamedTraffic.Kind.GROUP_FILTERED, key, passedOver, 0);
        }
        if (filterNanos > 0) {
            filtering.add(filterNanos);
        }
    }

    /** A follower has reported reads to this leader. */
    public void deliveredByFollower(String topic, String group, long messages, long bytes, long filtered) {
        String key = NamedTraffic.groupKey(topic, group);
        if (messages > 0) {
            named.count(NamedTraffic.Kind.FOLLOWER_GET, key, messages, bytes);
        }
        if (filtered > 0) {
            named.count(NamedTraffic.Kind.FOLLOWER_FILTERED, key, filtered, 0);
        }
    }

    /** A response has left this node's zone, although its consumer group reads in its zone. */
    public void deliveredOutOfZone(String topic, String group, long bytes) {
        named.count(NamedTraffic.Kind.GROUP_GET_CROSS_ZONE, NamedTraffic.groupKey(topic, group), 0, bytes);
    }

    /**
     * A group could not consume a message and sent it back.
     *
     * @param topic from which the group got it the first time
     * @param first whether the message has not come back before
     */
    public void sentBack(String topic, String group, boolean first) {
        String key = NamedTraffic.groupKey(topic, group);
        named.count(NamedTraffic.Kind.SEND_BACK, key, 1, 0);
        if (first) {
            named.count(NamedTraffic.Kind.FIRST_FAILURE, key, 1, 0);
        }
    }

    /** As {@link #sentBack}, for a POP or gRPC message that stays in its queue and is delivered again. */
    public void leasedAgain(String topic, String group, boolean first) {
        sentBack(topic, group, first);
        named.count(NamedTraffic.Kind.LEASED_AGAIN, NamedTraffic.groupKey(topic, group), 1, 0);
    }

    /**
     * Returns the number of messages that each consumer group's filters have rejected, over all topics. It includes
     * messages that a member with another subscription would have accepted.
     */
    public Map<String, Long> filteredByGroup() {
        Map<String, Long> groups = new TreeMap<>();
        named.totals(NamedTraffic.Kind.GROUP_FILTERED)
                .forEach((key, messages) -> groups.merge(NamedTraffic.groupOf(key), messages, Long::sum));
        return groups;
    }

    /** Time spent on the properties of messages since this node started. */
    public double filterSeconds() {
        return filtering.sum() / 1e9;
    }

    /** Returns the traffic by topic and consumer group. */
    public NamedTraffic named() {
        return named;
    }

    /** @param today the date in the node's time zone */
    public void tick(LocalDate today) {
        boolean morning = !today.equals(day);
        day = today;
        in.tick(morning);
        out.tick(morning);
        named.tick();
        sendTimes.tick();
    }

    /** Returns the totals of stored messages at the last 2 midnights. */
    public Mornings morningsIn() {
        return in.mornings;
    }

    /** Returns the totals of delivered messages at the last 2 midnights. */
    public Mornings morningsOut() {
        return out.mornings;
    }

    public long messagesIn() {
        return in.messages.sum();
    }

    public long messagesOut() {
        return out.messages.sum();
    }

    public long bytesIn() {
        return in.bytes.sum();
    }

    public long bytesOut() {
        return out.bytes.sum();
    }

    /** Messages per second over the three windows, separated by blanks, as tools expect them. */
    public String rateIn() {
        return in.rates();
    }

    public String rateOut() {
        return out.rates();
    }

    /** Totals at the last two midnights. */
    public record Mornings(long yesterday, long today) {}

    /** One direction. The samples belong to the timer thread and are read with a lock. */
    private static final class Flow {
        final LongAdder messages = new LongAdder();
        final LongAdder bytes = new LongAdder();
        /** Total of each of the last seconds, in a ring. */
        private final long[] totals = new long[WINDOWS[WINDOWS.length - 1] + 1];

        private int seconds;
        volatile Mornings mornings = new Mornings(0, 0);

        void count(int count, long size) {
            messages.add(count);
            bytes.add(size);
        }

        synchronized void tick(boolean morning) {
            seconds++;
            if (morning) {
                mornings = new Mornings(mornings.today(), messages.sum());
            }
            totals[seconds % totals.length] = messages.sum();
        }

        synchronized String rates() {
            StringBuilder text = new StringBuilder();
            for (int window : WINDOWS) {
                int elapsed = Math.min(window, seconds);
                long before = totals[Math.floorMod(seconds - elapsed, totals.length)];
                double rate = elapsed == 0 ? 0 : (totals[seconds % totals.length] - before) / (double) elapsed;
                text.append(text.length() == 0 ? "" : " ").append(String.format(Locale.ROOT, "%.3f", rate));
            }
            return text.toString();
        }
    }
}
