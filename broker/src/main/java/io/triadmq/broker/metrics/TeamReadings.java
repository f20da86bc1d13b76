package io.triadmq.broker.metrics;

import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.metrics.Family;
import io.triadmq.metrics.Metric;
import io.triadmq.metrics.Metric.Area;
import io.triadmq.metrics.Readings;
import io.triadmq.protocol.attribute.GroupAttributes;
import io.triadmq.protocol.attribute.TopicAttributes;

/**
 * Publishes the teams of topics and consumer groups, for joins with their other metrics. Only the leader reports them,
 * as it does the lag and the dead letters. The labels need no bound: only an administrator sets a team. Thread-safe.
 *
 * <p>An alert rule or a panel joins a metric with {@code triad_consumer_group_team} or {@code triad_topic_team}, as the
 * rule {@code TriadConsumerLag} does. {@code triad_condition_owner} has the scope and the team of each condition. A
 * change of team resolves the old team's alerts, which fire for the new team after their usual delay.
 */
public final class TeamReadings {
    private static final Metric TOPIC_TEAM = Metric.gauge(
            Area.PRODUCERS,
            "triad_topic_team",
            "1 for each topic that has a team; only on the leader.",
            "topic",
            "team");
    private static final Metric CONSUMER_GROUP_TEAM = Metric.gauge(
            Area.CONSUMERS,
            "triad_consumer_group_team",
            "1 for each consumer group that has a team; only on the leader.",
            "consumer_group",
            "team");

    private final TopicTable topics;
    private final GroupTable groups;
    private final Leadership leadership;

    public TeamReadings(TopicTable topics, GroupTable groups, Leadership leadership) {
        this.topics = topics;
        this.groups = groups;
        this.leadership = leadership;
    }

    public void read(Readings readings) {
        Family ofTopics = readings.family(TOPIC_TEAM);
        Family ofGroups = readings.family(CONSUMER_GROUP_TEAM);
        if (leadership.current().leading()) {
            for (TopicSettings topic : topics.all()) {
                add(ofTopics, topic.name(), TopicAttributes.TEAM.read(topic.attributes()));
            }
            for (GroupSettings group : groups.all()) {
                add(ofGroups, group.name(), GroupAttributes.TEAM.read(group.attributes()));
            }
        }
    }

    private static void add(Family family, String name, String team) {
        if (!team.isEmpty()) {
            family.max(1, name, team);
        }
    }
}
