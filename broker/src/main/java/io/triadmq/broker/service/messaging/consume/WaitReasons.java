package io.triadmq.broker.service.messaging.consume;

import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.internal.WaitCause;
import io.triadmq.protocol.message.SystemTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Records why this node holds or refuses the reads of each consumer group. The code that does so writes the reason, and the states of the
 * consumer groups follow from it. A read that is served writes nothing. In memory only. Thread-safe; never blocks.
 */
public final class WaitReasons {
    /** Clients choose the names. Further reasons appear when earlier ones end. */
    private static final int MAX_REFUSALS = 10_000;

    private static final int MAX_DETAIL_CHARS = 600;

    /** Outlasts the 30 s between two heartbeats of RocketMQ's clients, and the pause of a throttled consumer. */
    private static final Duration LIFETIME = Duration.ofMinutes(1);

    /** This cause makes a consumer group stuck, so it must end soon after a repair. A refused consumer asks again within 3 s. */
    private static final Duration REFUSED_LIFETIME = Duration.ofSeconds(10);

    /**
     * Why a consumer group waits in one topic.
     *
     * @param error the listener's last exception, or empty
     * @param hasCondition whether a condition of its own warns of it
     */
    public record Reason(
            String group, String topic, WaitCause cause, String detail, String error, boolean hasCondition) {}

    private record Key(String group, String topic, WaitCause cause) {}

    private record Refusal(Reason reason, long expiresNanos) {}

    private final Map<Key, Refusal> refusals = new ConcurrentHashMap<>();

    /** Owned by the timer thread. */
    private final List<Reason> reported = new ArrayList<>();

    private volatile Map<String, List<Reason>> byGroup = Map.of();

    /** Records a read that was just held or refused. A tool's read does not count, because its user gets the refusal. */
    public void refused(String group, String topic, WaitCause cause, String detail) {
        Key key = new Key(group, topic, cause);
        boolean fits = refusals.size() < MAX_REFUSALS || refusals.containsKey(key);
        if (fits && !SystemTopic.TOOL_GROUPS.contains(group)) {
            Duration lifetime = cause == WaitCause.REFUSED ? REFUSED_LIFETIME : LIFETIME;
            Reason reason = new Reason(group, topic, cause, bounded(detail), "", /* hasCondition= */ false);
            refusals.put(key, new Refusal(reason, Environment.current().nanoTime() + lifetime.toNanos()));
        }
    }

    /** Records the reason behind a condition. A source of conditions calls this at each poll, on the timer thread. */
    public void report(String group, String topic, WaitCause cause, String detail, String error) {
        reported.add(new Reason(group, topic, cause, bounded(detail), error, /* hasCondition= */ true));
    }

    /** Publishes the reports since the last call, and the recent refusals. Call it after each poll of the conditions. */
    public void publish() {
        long now = Environment.current().nanoTime();
        refusals.values().removeIf(refusal -> now - refusal.expiresNanos() >= 0);
        byGroup = Stream.concat(reported.stream(), refusals.values().stream().map(Refusal::reason))
                .collect(Collectors.groupingBy(Reason::group));
        reported.clear();
    }

    /** The published reasons of a consumer group, those with a condition first. */
    public List<Reason> of(String group) {
        return byGroup.getOrDefault(group, List.of());
    }

    /** The consumer groups that have a published reason. Some may not exist. */
    public Set<String> groups() {
        return byGroup.keySet();
    }

    private static String bounded(String detail) {
        return detail.length() <= MAX_DETAIL_CHARS ? detail : detail.substring(0, MAX_DETAIL_CHARS);
    }
}
