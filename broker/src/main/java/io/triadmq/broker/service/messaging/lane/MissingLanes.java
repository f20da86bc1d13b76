package io.triadmq.broker.service.messaging.lane;

import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.state.Lanes;
import io.triadmq.metrics.Metric;
import io.triadmq.metrics.Metric.Area;
import io.triadmq.metrics.Readings;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.internal.LaneNames;
import io.triadmq.protocol.internal.ShellWords;
import io.triadmq.protocol.text.internal.Plurals;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reports the unclaimed messages, as conditions and as a metric. The retention thread calls {@link #check}; any thread reads. */
public final class MissingLanes {
    /** Producers choose the names. */
    private static final int MAX_REPORTED = 100;

    private static final Metric UNCLAIMED = Metric.gauge(
            Area.CONSUMERS,
            "triad_lane_unclaimed_messages",
            "Messages that wait because they name a [lane](../develop/lanes.md) which the consumer group has deleted, or which no consumer group has had. Only the leader reports them.",
            "consumer_group");

    private record Missing(String parent, String lane, long messages, List<String> topics) {
        Missing plus(Missing other) {
            return new Missing(
                    parent,
                    lane,
                    messages + other.messages,
                    Stream.concat(topics.stream(), other.topics.stream()).toList());
        }
    }

    private final Lanes lanes;
    private final LaneScans scans;
    private final Leadership leadership;

    private volatile List<Missing> found = List.of();

    public MissingLanes(Lanes lanes, LaneScans scans, Leadership leadership) {
        this.lanes = lanes;
        this.scans = scans;
        this.leadership = leadership;
    }

    /** Reads from disk. */
    public void check() {
        Map<String, Missing> missing = new TreeMap<>();
        for (LaneScans.Waiting waiting :
                leadership.current().leading() ? scans.waiting() : List.<LaneScans.Waiting>of()) {
            Set<String> existing = lanes.lanesOf(waiting.parent()).keySet();
            waiting.byLane().forEach((lane, offsets) -> {
                if (!existing.contains(lane)) {
                    long messages =
                            offsets.values().stream().mapToLong(List::size).sum();
                    missing.merge(
                            waiting.parent() + "/" + lane,
                            new Missing(
                                    waiting.parent(),
                                    lane,
                                    messages,
                                    List.of(waiting.topic().name())),
                            Missing::plus);
                }
            });
        }
        found = List.copyOf(missing.values());
    }

    public List<NodeCondition> conditions() {
        return found.stream().limit(MAX_REPORTED).map(MissingLanes::condition).toList();
    }

    private static NodeCondition condition(Missing missing) {
        String parent = ShellWords.quote(missing.parent());
        return ConditionKind.LANE_MISSING.of(
                missing.parent() + "/" + missing.lane(),
                "consumer group " + missing.parent() + " has no lane " + missing.lane()
                        + ", so neither it nor its lanes get " + Plurals.count(missing.messages(), "message") + " of "
                        + String.join(", ", missing.topics()),
                missing.lane().equals(LaneScans.INVALID_NAME)
                        ? "correct the producer: a lane's name has " + LaneNames.RULE
                                + "; retention deletes these messages when their time is over"
                        : "correct the producer, or create the lane with triad group create "
                                + ShellWords.quote(
                                        missing.parent() + "-" + missing.lane().replace('.', '-')) + " --lane-of "
                                + parent + " --lane " + missing.lane());
    }

    public void readMetrics(Readings readings) {
        Map<String, Long> byParent = new TreeMap<>();
        found.forEach(missing -> byParent.merge(missing.parent(), missing.messages(), Long::sum));
        var family = readings.family(UNCLAIMED);
        byParent.forEach((parent, messages) -> family.add(messages, parent));
    }
}
