package io.triadmq.client.admin;

import io.triadmq.protocol.attribute.GroupAttributes;
import io.triadmq.protocol.attribute.TopicAttributes;
import io.triadmq.protocol.message.SystemTopic;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The teams of a cluster's topics and consumer groups at one moment; see {@link Admin#teams}. Immutable.
 *
 * <p>The team is the attribute {@code team} of a topic or consumer group, so {@code triad config export} lists it and
 * {@code triad config import} sets it. {@link TopicSpec#withTeam} and {@link GroupSpec#withTeam} set it in Java. A name
 * has up to 63 characters of {@code A-Za-z0-9._-}, begins with a letter or digit, and is case-sensitive. An update that
 * names no team keeps the team, also if it comes from RocketMQ's {@code mqadmin}. The trash and backups keep it too.
 */
public final class Teams {
    private final Map<String, String> byTopic;
    private final Map<String, String> byConsumerGroup;

    private Teams(Map<String, String> byTopic, Map<String, String> byConsumerGroup) {
        this.byTopic = byTopic;
        this.byConsumerGroup = byConsumerGroup;
    }

    static Teams read(AdminCalls calls) {
        Map<String, String> byTopic = new TreeMap<>();
        for (var topics :
                calls.catalog().readEach(new TopicSettings(calls)::all).values()) {
            topics.forEach((name, topic) -> add(byTopic, name, TopicAttributes.TEAM.read(topic.attributes())));
        }
        Map<String, String> byConsumerGroup = new TreeMap<>();
        for (var groups :
                calls.catalog().readEach(new ConsumerGroups(calls)::allAt).values()) {
            groups.forEach((name, group) -> add(byConsumerGroup, name, GroupAttributes.TEAM.read(group.attributes())));
        }
        return new Teams(byTopic, byConsumerGroup);
    }

    private static void add(Map<String, String> teams, String name, String team) {
        if (!team.isEmpty()) {
            teams.putIfAbsent(name, team);
        }
    }

    /** The teams that own at least one topic or consumer group. */
    public SortedSet<String> names() {
        SortedSet<String> names = new TreeSet<>(byTopic.values());
        names.addAll(byConsumerGroup.values());
        return names;
    }

    /**
     * A topic's team; empty if it has none. A retry or dead-letter topic has the team of its consumer group. If broker groups name
     * different teams, the first broker group by name counts.
     */
    public String ofTopic(String topic) {
        return SystemTopic.consumerGroupOf(topic)
                .map(this::ofConsumerGroup)
                .orElseGet(() -> byTopic.getOrDefault(topic, ""));
    }

    /** A consumer group's team; empty if it has none. */
    public String ofConsumerGroup(String group) {
        return byConsumerGroup.getOrDefault(group, "");
    }
}
