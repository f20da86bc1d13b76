package io.triadmq.broker.remoting.access;

import io.triadmq.broker.service.access.Need;
import io.triadmq.broker.service.access.Need.Action;
import io.triadmq.broker.service.access.Requirement;
import io.triadmq.broker.service.access.Resources;
import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.command.Command;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Derives from a request the rights that its sender needs. The rules follow RocketMQ 5; see docs/operate/users.md#rules. */
@FunctionalInterface
public interface Rights {
    /** Every authenticated user may send the request. */
    Rights NONE = (request, cluster) -> Requirement.NONE;

    /** Sub on the consumer group and on the topic. */
    Rights CONSUME = group("consumerGroup", Action.SUB).and(topic("topic", Action.SUB));

    /** Sub or Get on the topic. */
    Rights READ_TOPIC = topic("topic", Action.SUB).or(topic("topic", Action.GET));

    /** @param cluster the name of this cluster in rules */
    Requirement of(Command request, String cluster);

    default Rights and(Rights other) {
        return (request, cluster) -> of(request, cluster).and(other.of(request, cluster));
    }

    default Rights or(Rights other) {
        return (request, cluster) -> of(request, cluster).or(other.of(request, cluster));
    }

    /** Accepts Update on the cluster too, because a user with that right can grant itself any rule. */
    default Rights orClusterUpdate() {
        return or(cluster(Action.UPDATE));
    }

    /** These rights for the whole list. Every other user can ask for its own part. */
    default AccessRule orPart() {
        return AccessRule.users(this).orPart(NONE);
    }

    /** Accepts other rights too, from a tool that asks only for what its user may see. RocketMQ's tools never do. */
    default Rights orIfOnlyPermitted(Rights other) {
        return (request, cluster) -> (AccessGate.asksForPart(request) ? other.or(this) : this).of(request, cluster);
    }

    static Rights cluster(Action action) {
        return (request, cluster) -> new Need(Need.Kind.CLUSTER, cluster, action);
    }

    /** An action on the topic that a header field names. */
    static Rights topic(String field, Action action) {
        return (request, cluster) -> Resources.topic(request.fields().required(field), action);
    }

    /** An action on the consumer group that a header field names. */
    static Rights group(String field, Action action) {
        return (request, cluster) -> Resources.group(request.fields().required(field), action);
    }

    static Rights topicIfNamed(String field, Action action) {
        return (request, cluster) -> Resources.topicIfNamed(request.fields().get(field), action);
    }

    static Rights groupIfNamed(String field, Action action) {
        return (request, cluster) -> Resources.groupIfNamed(request.fields().get(field), action);
    }

    /** An action on a consumer group, and on the topic if the request names one. */
    static Rights groupAndTopic(String groupField, Action action) {
        return group(groupField, action)
                .and((request, cluster) ->
                        Resources.topicIfNamed(request.fields().get("topic"), action));
    }

    /** As {@link #CONSUME}, but another action may stand in for Sub on either resource. */
    static Rights consumeOr(Action other) {
        return group("consumerGroup", Action.SUB)
                .or(group("consumerGroup", other))
                .and(topic("topic", Action.SUB).or(topic("topic", other)));
    }

    static Rights allTopics(Action action) {
        return (request, cluster) -> Resources.topic("*", action);
    }

    static Rights allGroups(Action action) {
        return (request, cluster) -> Resources.group("*", action);
    }

    /** For a request that names its resources in a JSON body. */
    static <T extends Body> Rights ofBody(Class<T> type, Function<T, Requirement> requirement) {
        return (request, cluster) -> requirement.apply(BodyCodec.decode(request.body(), type));
    }

    /** The requirements of all items of a list in a body. */
    static <T> Requirement each(@Nullable List<T> items, Function<T, Requirement> requirement) {
        return items == null
                ? Requirement.NONE
                : Requirement.all(items.stream().map(requirement).toList());
    }

    static Requirement consume(String group, String topic) {
        return Resources.consume(group, topic);
    }
}
