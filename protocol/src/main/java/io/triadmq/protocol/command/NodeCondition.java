package io.triadmq.protocol.command;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Objects;

/**
 * A state of a broker node in which messages are not delivered as they were sent. Part of {@link NodeStatus}.
 *
 * @param kind a fixed name in lower case with hyphens, such as {@code unreadable-queues}
 * @param subject the topic, consumer group, client id or broker name that is affected
 * @param severity {@link #ERROR} or {@link #WARNING}; readers treat an unknown value as a warning
 * @param problem what is wrong; names the subject, and has no full stop
 * @param advice what the operator should do; has no full stop
 * @param topic the topic whose team owns the condition; empty if there is none
 * @param consumerGroup the consumer group whose team owns the condition; empty if there is none
 * @param team the team of that topic or consumer group, as the reporting node knows it; empty if there is none
 * @param nonBlocking whether later messages go on, although conditions of this kind usually block their consumer group
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record NodeCondition(
        String kind,
        String subject,
        String severity,
        String problem,
        String advice,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) String topic,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) String consumerGroup,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) String team,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean nonBlocking) {
    /** Fails {@code triad status} and {@code triad doctor}. */
    public static final String ERROR = "error";

    /** Shown without failing a command, because an operator may have chosen this state. */
    public static final String WARNING = "warning";

    /** The kind of a node that is new or may have lost data, and waits for other nodes or an operator. */
    public static final String WAITING_TO_JOIN = "waiting-to-join";

    /** The kind of the warning that the broker group is being drained. */
    public static final String DRAINING = "draining";

    /** The kind of a node that does not find its broker group's archive, as in an unmounted directory. */
    public static final String ARCHIVE_MISSING = "archive-missing";

    public NodeCondition {
        topic = Objects.requireNonNullElse(topic, "");
        consumerGroup = Objects.requireNonNullElse(consumerGroup, "");
        team = Objects.requireNonNullElse(team, "");
    }

    /** Creates a condition that names no topic, no consumer group and no team. */
    public NodeCondition(String kind, String subject, String severity, String problem, String advice) {
        this(kind, subject, severity, problem, advice, "", "", "", /* nonBlocking= */ false);
    }

    public static NodeCondition error(String kind, String subject, String problem, String advice) {
        return new NodeCondition(kind, subject, ERROR, problem, advice);
    }

    public static NodeCondition warning(String kind, String subject, String problem, String advice) {
        return new NodeCondition(kind, subject, WARNING, problem, advice);
    }

    public boolean fails() {
        return ERROR.equals(severity);
    }

    /** Returns a copy that belongs to this topic's team. */
    public NodeCondition withTopic(String topic) {
        return new NodeCondition(kind, subject, severity, problem, advice, topic, consumerGroup, team, nonBlocking);
    }

    /** Returns a copy that belongs to this consumer group's team. */
    public NodeCondition withConsumerGroup(String consumerGroup) {
        return new NodeCondition(kind, subject, severity, problem, advice, topic, consumerGroup, team, nonBlocking);
    }

    /** Returns a copy that belongs to this team. */
    public NodeCondition withTeam(String team) {
        return new NodeCondition(kind, subject, severity, problem, advice, topic, consumerGroup, team, nonBlocking);
    }

    /** Returns a copy with this value of {@link #nonBlocking}. */
    public NodeCondition withNonBlocking(boolean nonBlocking) {
        return new NodeCondition(kind, subject, severity, problem, advice, topic, consumerGroup, team, nonBlocking);
    }
}
