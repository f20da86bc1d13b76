package io.triadmq.broker.metrics;

import io.triadmq.broker.service.messaging.group.SubscriptionWatch;
import io.triadmq.broker.service.messaging.health.ConsumerHealth;
import io.triadmq.broker.service.messaging.offset.GroupProgress;
import io.triadmq.broker.service.messaging.stats.NamedTraffic;
import io.triadmq.broker.service.messaging.stats.NamedTraffic.Kind;
import io.triadmq.broker.service.messaging.stats.SendTimes;
import io.triadmq.broker.service.messaging.stats.TrafficMeter;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.metrics.BoundedLabel;
import io.triadmq.metrics.Family;
import io.triadmq.metrics.Metric;
import io.triadmq.metrics.Metric.Area;
import io.triadmq.metrics.Readings;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import java.util.Map;
import java.util.Set;

/**
 * Publishes message throughput, failed requests and consumer backlogs. A stored message is counted by the leader that
 * stored it, a delivery by the node that served it, and backlogs only by the current leader. So sums over all nodes
 * count nothing twice. Thread-safe.
 */
public final class TrafficReadings {
    /** With the next limit, this bounds the cardinality to tens of thousands of series. */
    private static final int MAX_TOPICS = 1000;

    private static final int MAX_GROUP_TOPICS = 2000;

    /** A pull that found nothing is no failure. */
    private static final Set<Integer> ORDINARY =
            Set.of(ResponseCode.PULL_NOT_FOUND, ResponseCode.PULL_RETRY_IMMEDIATELY, ResponseCode.PULL_OFFSET_MOVED);

    private static final Metric REQUESTS_UNSUCCESSFUL = Metric.counter(
            Area.PRODUCERS,
            "triad_requests_unsuccessful_total",
            "Requests that were refused or failed, by response code; 2 is overload.",
            "code");
    private static final Metric MESSAGES_IN =
            Metric.counter(Area.PRODUCERS, "triad_messages_in_total", "Messages stored.", "topic");
    private static final Metric MESSAGES_IN_BYTES = Metric.counter(
            Area.PRODUCERS, "triad_messages_in_bytes_total", "Bytes of the message records stored.", "topic");
    private static final Metric SENDS_UNACKNOWLEDGED = Metric.counter(
            Area.PRODUCERS,
            "triad_sends_unacknowledged_total",
            "One-way sends, whose producers get no acknowledgement.");
    private static final Metric SEND_DURATION_SECONDS = Metric.histogram(
            Area.PRODUCERS,
            "triad_send_duration_seconds",
            "Time from the arrival of a send until it was committed and applied.");
    private static final Metric MESSAGES_OUT_BYTES = Metric.counter(
            Area.CONSUMERS,
            "triad_messages_out_bytes_total",
            "Bytes delivered to consumers.",
            "topic",
            "consumer_group");
    private static final Metric MESSAGES_OUT = Metric.counter(
            Area.CONSUMERS, "triad_messages_out_total", "Messages delivered to consumers.", "topic", "consumer_group");
    private static final Metric MESSAGES_OUT_CROSS_ZONE_BYTES = Metric.counter(
            Area.CONSUMERS,
            "triad_messages_out_cross_zone_bytes_total",
            "Bytes of pulls from another zone, or from a consumer that names none. Only for consumer groups that read in their zone.",
            "topic",
            "consumer_group");
    private static final Metric CONSUMER_OTHER_LANE = Metric.counter(
            Area.CONSUMERS,
            "triad_consumer_other_lane_total",
            "Messages that a consumer group has left to another [lane](../develop/lanes.md), or to its parent.",
            "topic",
            "consumer_group");
    private static final Metric CONSUMER_FILTERED = Metric.counter(
            Area.CONSUMERS,
            "triad_consumer_filtered_total",
            "Messages that a consumer group's subscription filtered out.",
            "topic",
            "consumer_group");
    private static final Metric CONSUMER_PASSED_OVER = Metric.counter(
            Area.CONSUMERS,
            "triad_consumer_passed_over_total",
            "Messages that one member's filter left out, although a current or departed member wanted them.",
            "topic",
            "consumer_group");
    private static final Metric CONSUMER_EXPIRED = Metric.counter(
            Area.CONSUMERS,
            "triad_consumer_expired_total",
            "Messages whose time to live was over, so that a read has passed them, or a TriadMQ consumer has dropped them.",
            "topic",
            "consumer_group");
    private static final Metric CONSUMER_EXPIRED_UNREAD = Metric.gauge(
            Area.CONSUMERS,
            "triad_consumer_expired_unread",
            "Expired messages that a consumer group has not read past yet. They are no backlog.",
            "topic",
            "consumer_group");
    private static final Metric FILTER_CPU_SECONDS = Metric.counter(
            Area.CONSUMERS,
            "triad_filter_cpu_seconds_total",
            "Time spent evaluating SQL92 filters on message properties.");
    private static final Metric CONSUMER_SENT_BACK = Metric.counter(
            Area.CONSUMERS,
            "triad_consumer_sent_back_total",
            "Failed deliveries: messages that consumers sent back, or that POP and gRPC consumers did not acknowledge.",
            "topic",
            "consumer_group");
    private static final Metric CONSUMER_BACKLOG = Metric.gauge(
            Area.CONSUMERS,
            "triad_consumer_backlog",
            "Messages that a consumer group has not consumed yet.",
            "topic",
            "consumer_group");
    private static final Metric CONSUMER_GROUPS_IN_CONFLICT = Metric.gauge(
            Area.CONSUMERS,
            "triad_consumer_groups_in_conflict",
            "Consumer groups whose members differ in subscription or message model.");

    private final TrafficMeter traffic;
    private final GroupProgress progress;
    private final GroupTable groups;
    private final ConsumerHealth health;
    private final SubscriptionWatch subscriptions;
    private final Leadership leadership;
    private final BoundedLabel topics = new BoundedLabel(MAX_TOPICS);
    private final BoundedLabel groupTopics = new BoundedLabel(MAX_GROUP_TOPICS);
    private final LagReadings lags = new LagReadings(groupTopics);

    public TrafficReadings(
            TrafficMeter traffic,
            GroupProgress progress,
            GroupTable groups,
            ConsumerHealth health,
            SubscriptionWatch subscriptions,
            Leadership leadership) {
        this.traffic = traffic;
        this.progress = progress;
        this.groups = groups;
        this.health = health;
        this.subscriptions = subscriptions;
        this.leadership = leadership;
    }

    /** Call after {@link NodeReadings#read}: this also adds RocketMQ's names for the metrics of both. */
    public void read(Readings readings, long nowMillis) {
        readSends(readings);
        readGroups(readings);
        Family answers = readings.family(REQUESTS_UNSUCCESSFUL);
        traffic.unsuccessfulAnswers().forEach((code, count) -> {
            // Between nodes it means "ask the leader", which the client never sees.
            if (!ORDINARY.contains(code) && code != TriadCode.NOT_LEADER) {
                answers.add(count, code.toString());
            }
        });
        if (leadership.current().leading()) {
            readBacklogs(readings);
            lags.read(progress, nowMillis, readings);
        }
        RocketMqReadings.read(traffic.sendTimes(), readings);
    }

    private void readSends(Readings readings) {
        Family messages = readings.family(MESSAGES_IN);
        Family bytes = readings.family(MESSAGES_IN_BYTES);
        traffic.named().read(Kind.TOPIC_PUT, topics, (topic, count, size) -> {
            messages.add(count, topic);
            bytes.add(size, topic);
        });
        readings.set(SENDS_UNACKNOWLEDGED, traffic.oneWaySends());
        SendTimes times = traffic.sendTimes();
        readings.histogram(SEND_DURATION_SECONDS, times.bounds(), times.counts(), times.seconds());
    }

    private void readGroups(Readings readings) {
        Family bytes = readings.family(MESSAGES_OUT_BYTES);
        Family messages = readings.family(MESSAGES_OUT);
        traffic.named().read(Kind.GROUP_GET, groupTopics, (key, count, size) -> {
            add(messages, key, count);
            add(bytes, key, size);
        });
        Family crossZone = readings.family(MESSAGES_OUT_CROSS_ZONE_BYTES);
        traffic.named().read(Kind.GROUP_GET_CROSS_ZONE, groupTopics, (key, count, size) -> add(crossZone, key, size));
        Family filtered = readings.family(CONSUMER_FILTERED);
        traffic.named().read(Kind.GROUP_FILTERED, groupTopics, (key, count, size) -> add(filtered, key, count));
        Family otherLane = readings.family(CONSUMER_OTHER_LANE);
        traffic.named().read(Kind.GROUP_OTHER_LANE, groupTopics, (key, count, size) -> add(otherLane, key, count));
        Family passedOver = readings.family(CONSUMER_PASSED_OVER);
        traffic.named().read(Kind.GROUP_PASSED_OVER, groupTopics, (key, count, size) -> add(passedOver, key, count));
        Family expired = readings.family(CONSUMER_EXPIRED);
        traffic.named().read(Kind.GROUP_EXPIRED, groupTopics, (key, count, size) -> add(expired, key, count));
        readings.set(FILTER_CPU_SECONDS, traffic.filterSeconds());
        Family failed = readings.family(CONSUMER_SENT_BACK);
        traffic.named().read(Kind.SEND_BACK, groupTopics, (key, count, size) -> add(failed, key, count));
    }

    private void readBacklogs(Readings readings) {
        Family backlog = readings.family(CONSUMER_BACKLOG);
        Family expired = readings.family(CONSUMER_EXPIRED_UNREAD);
        ConsumerStateReadings states = new ConsumerStateReadings(groups);
        for (String group : health.groups()) {
            Map<String, Long> left = progress.left(group);
            left.forEach((topic, count) -> add(backlog, groupTopics.of(NamedTraffic.groupKey(topic, group)), count));
            progress.expiredUnread(group)
                    .forEach(
                            (topic, count) -> add(expired, groupTopics.of(NamedTraffic.groupKey(topic, group)), count));
            states.add(
                    group, health.waitsOf(group, left), health.retriesOf(group).waiting());
        }
        states.write(readings);
        readings.set(CONSUMER_GROUPS_IN_CONFLICT, subscriptions.groups().size());
    }

    /** @param label topic and group, which share one limit */
    private static void add(Family family, String label, long value) {
        boolean others = label.equals(BoundedLabel.OTHERS);
        family.add(value, others ? label : NamedTraffic.topicOf(label), others ? label : NamedTraffic.groupOf(label));
    }
}
