package io.triadmq.nameserver.handler;

import io.triadmq.nameserver.route.Registry;
import io.triadmq.protocol.body.TopicList;
import io.triadmq.protocol.cluster.RouteRules;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NameConflict;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.internal.site.SiteCode;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.RequestRouter;
import io.triadmq.protocol.transport.Responder;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Handles the requests that list topics (all, by cluster, or system topics) and GET_BROKER_CLUSTER_INFO, which lists
 * the broker groups.
 */
final class TopicListHandlers {
    /** Topics every broker group keeps for itself (protocol/PROTOCOL.md#names-and-system-topics). */
    private static final List<String> SYSTEM_TOPICS = List.of(
            "TBW102",
            "SELF_TEST_TOPIC",
            "BenchmarkTest",
            "OFFSET_MOVED_EVENT",
            "SCHEDULE_TOPIC_XXXX",
            "RMQ_SYS_TRANS_HALF_TOPIC",
            "RMQ_SYS_TRANS_OP_HALF_TOPIC",
            "TRANS_CHECK_MAX_TIME_TOPIC",
            "RMQ_SYS_TRACE_TOPIC",
            "rmq_sys_wheel_timer");

    private final Registry registry;
    private final RefusedNodes refused;
    private final Audiences audiences;

    TopicListHandlers(Registry registry, RefusedNodes refused, Audiences audiences) {
        this.audiences = audiences;
        this.refused = refused;
        this.registry = registry;
    }

    void addTo(RequestRouter.Builder router) {
        router.on(
                        RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER,
                        list(request -> registry.routes().topics(null)))
                .on(
                        RequestCode.GET_TOPICS_BY_CLUSTER,
                        list(request ->
                                registry.routes().topics(request.fields().required("cluster"))))
                .on(RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_NS, list(request -> systemTopics()))
                .on(RequestCode.GET_UNIT_TOPIC_LIST, list(request -> Set.of()))
                .on(RequestCode.GET_HAS_UNIT_SUB_TOPIC_LIST, list(request -> Set.of()))
                .on(RequestCode.GET_HAS_UNIT_SUB_UNUNIT_TOPIC_LIST, list(request -> Set.of()))
                .on(RequestCode.GET_BROKER_CLUSTER_INFO, new ReadinessGate(registry, this::groups));
    }

    /** Served only when the registry is ready, because tools judge a cluster's health by this list. */
    private void groups(Connection connection, Command request, Responder responder) {
        byte[] groups = RouteBodies.cluster(registry.routes(), audiences.ofClusterInfo(connection))
                .toJson();
        Command response = Command.response(request, ResponseCode.SUCCESS);
        // The caller may also ask for a broker group's newest generation; each restore or recovery starts one. It
        // identifies the broker group by its name and its origin, the time when it was first founded.
        long origin = request.fields().longOr(NameConflict.ORIGIN, 0);
        if (origin != 0) {
            response.with(
                    NameConflict.NEWEST_GENERATION,
                    registry.newestGeneration(request.fields().required("brokerName"), origin));
        }
        if (request.fields().booleanOr(SiteCode.REFUSED_ADDRESSES, false)) {
            response.with(SiteCode.REFUSED_ADDRESSES, refused.addresses())
                    .with(SiteCode.WAITING_NODES, refused.waiting());
        }
        responder.respond(response.with(NameConflict.REFUSED_NODES, refused.text())
                .with(RouteRules.GUESTS, refused.guests())
                .withBody(groups));
    }

    /**
     * Lists the system topics of all broker groups. The response omits RocketMQ's {@code brokerAddr} field. Given that
     * address, an admin tool would ask the broker for more topics, and fail if it is down or denies access.
     */
    private Set<String> systemTopics() {
        TreeSet<String> names = new TreeSet<>(SYSTEM_TOPICS);
        registry.routes().groups().values().forEach(group -> {
            names.add(group.cluster());
            names.add(group.group());
            names.add(group.cluster() + SystemTopic.REPLY_SUFFIX);
            group.topics().keySet().stream().filter(SystemTopic::isSystem).forEach(names::add);
        });
        return names;
    }

    private RequestHandler list(Function<Command, Set<String>> names) {
        return (connection, request, responder) -> responder.respond(
                Command.response(request, ResponseCode.SUCCESS).withBody(new TopicList(names.apply(request)).toJson()));
    }
}
