package io.triadmq.broker.metrics;

import io.triadmq.broker.service.messaging.consume.WaitReasons.Reason;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.metrics.Family;
import io.triadmq.metrics.Metric;
import io.triadmq.metrics.Metric.Area;
import io.triadmq.metrics.Readings;
import io.triadmq.protocol.attribute.GroupAttributes;
import io.triadmq.protocol.internal.ConsumerState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Publishes the states and the waiting retries of the consumer groups in one scrape. Not thread-safe. */
final class ConsumerStateReadings {
    /** The worst states get their series first. A fixed set of names could leave out the one that fails. */
    static final int MAX_SERIES = 2000;

    private static final Metric STATE = Metric.gauge(
            Area.CONSUMERS,
            "triad_consumer_group_state",
            "1 for each topic in which a consumer group is behind, stopped, failing or stuck, with the"
                    + " [cause](../operate/consumer-states.md#causes); one that is ok has no series. The label blocked is true"
                    + " if it is stuck for a cause that has a condition of its own. Only on the leader, and for the worst "
                    + MAX_SERIES
                    + ".",
            "consumer_group",
            "state",
            "blocked",
            "team",
            "topic",
            "cause");
    private static final Metric RETRIES_WAITING = Metric.gauge(
            Area.CONSUMERS,
            "triad_consumer_retries_waiting",
            "Failed messages that wait for another attempt; only on the leader, and only above 0.",
            "consumer_group");

    private final GroupTable groups;
    private final List<Reason> rows = new ArrayList<>();
    private final Map<String, Long> waitingRetries = new TreeMap<>();

    ConsumerStateReadings(GroupTable groups) {
        this.groups = groups;
    }

    void add(String group, List<Reason> waits, long retries) {
        rows.addAll(waits);
        if (retries > 0) {
            waitingRetries.put(group, retries);
        }
    }

    void write(Readings readings) {
        Family states = readings.family(STATE);
        rows.sort(Comparator.comparing((Reason wait) -> wait.cause().state()).reversed());
        for (Reason wait : rows.subList(0, Math.min(rows.size(), MAX_SERIES))) {
            ConsumerState state = wait.cause().state();
            states.add(
                    1,
                    wait.group(),
                    state.label(),
                    Boolean.toString(state == ConsumerState.STUCK && wait.hasCondition()),
                    teamOf(wait.group()),
                    wait.topic(),
                    wait.cause().label());
        }
        Family retries = readings.family(RETRIES_WAITING);
        waitingRetries.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(MAX_SERIES)
                .forEach(group -> retries.add(group.getValue().doubleValue(), group.getKey()));
    }

    private String teamOf(String group) {
        GroupSettings settings = groups.get(group);
        return settings == null ? "" : GroupAttributes.TEAM.read(settings.attributes());
    }
}
