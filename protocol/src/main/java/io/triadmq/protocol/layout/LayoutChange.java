package io.triadmq.protocol.layout;

import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.body.TopicConfig;
import java.util.List;
import java.util.Objects;

/**
 * One attempt to move a topic's keys to another layout, as older releases stored it until the change had ended.
 *
 * @param id random; distinguishes this attempt from others with the same epoch
 * @param epoch counts the topic's changes, from 1
 * @param topic its settings at the coordinator, for a broker group that does not have it yet
 * @param coordinator the broker group that decides whether the change happens
 * @param brokerGroups all that have the topic before or after the change
 * @param consumerGroups they start with the first message in a broker group that gets the topic
 * @param pauseMillis how long producers that name no layout are refused afterwards
 * @param drain whether the change is part of a drain, which can be undone
 */
public record LayoutChange(
        long id,
        long epoch,
        TopicConfig topic,
        String layout,
        String coordinator,
        List<String> brokerGroups,
        List<String> consumerGroups,
        long pauseMillis,
        boolean drain)
        implements Body {
    public static final long MAX_PAUSE_MILLIS = 86_400_000;

    public LayoutChange {
        Objects.requireNonNull(topic, "topic is missing");
        Objects.requireNonNull(coordinator, "coordinator is missing");
        layout = QueueLayout.parse(layout).toString();
        brokerGroups = List.copyOf(brokerGroups);
        consumerGroups = List.copyOf(consumerGroups);
    }
}
