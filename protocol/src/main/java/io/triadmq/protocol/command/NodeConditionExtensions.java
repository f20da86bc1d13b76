package io.triadmq.protocol.command;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The fields that {@link NodeCondition} has gained since 0.6.0. Start from {@link #NONE}. Immutable. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public final class NodeConditionExtensions {
    /** Names no topic, no consumer group and no team. */
    public static final NodeConditionExtensions NONE = new NodeConditionExtensions("", "", "", false);

    private final String topic;
    private final String consumerGroup;
    private final String team;
    private final boolean nonBlocking;

    @JsonCreator
    private NodeConditionExtensions(
            @JsonProperty("topic") @Nullable String topic,
            @JsonProperty("consumerGroup") @Nullable String consumerGroup,
            @JsonProperty("team") @Nullable String team,
            @JsonProperty("nonBlocking") boolean nonBlocking) {
        this.topic = Objects.requireNonNullElse(topic, "");
        this.consumerGroup = Objects.requireNonNullElse(consumerGroup, "");
        this.team = Objects.requireNonNullElse(team, "");
        this.nonBlocking = nonBlocking;
    }

    /** The topic whose team owns the condition; empty if there is none. */
    public String getTopic() {
        return topic;
    }

    public NodeConditionExtensions withTopic(String topic) {
        return new NodeConditionExtensions(topic, consumerGroup, team, nonBlocking);
    }

    /** The consumer group whose team owns the condition; empty if there is none. */
    public String getConsumerGroup() {
        return consumerGroup;
    }

    public NodeConditionExtensions withConsumerGroup(String consumerGroup) {
        return new NodeConditionExtensions(topic, consumerGroup, team, nonBlocking);
    }

    /** The team of that topic or consumer group, as the reporting node knows it; empty if there is none. */
    public String getTeam() {
        return team;
    }

    public NodeConditionExtensions withTeam(String team) {
        return new NodeConditionExtensions(topic, consumerGroup, team, nonBlocking);
    }

    /** Whether later messages go on, although conditions of this kind usually block their consumer group. */
    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    public boolean isNonBlocking() {
        return nonBlocking;
    }

    public NodeConditionExtensions withNonBlocking(boolean nonBlocking) {
        return new NodeConditionExtensions(topic, consumerGroup, team, nonBlocking);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NodeConditionExtensions that
                && topic.equals(that.topic)
                && consumerGroup.equals(that.consumerGroup)
                && team.equals(that.team)
                && nonBlocking == that.nonBlocking;
    }

    @Override
    public int hashCode() {
        return Objects.hash(topic, consumerGroup, team, nonBlocking);
    }

    @Override
    public String toString() {
        return "[topic=" + topic + ", consumerGroup=" + consumerGroup + ", team=" + team + ", nonBlocking="
                + nonBlocking + "]";
    }
}
