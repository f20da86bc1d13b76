package io.triadmq.broker.grpc.route;

import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.QueryRouteRequest;
import apache.rocketmq.v2.QueryRouteResponse;
import io.triadmq.broker.cluster.catalog.CatchUpGate;
import io.triadmq.broker.config.TopicPolicy;
import io.triadmq.broker.grpc.base.Call;
import io.triadmq.broker.grpc.base.CallHandler;
import io.triadmq.broker.grpc.base.CallTable;
import io.triadmq.broker.grpc.base.ForwardRetry;
import io.triadmq.broker.grpc.base.Forwarder;
import io.triadmq.broker.grpc.base.Rpc;
import io.triadmq.broker.grpc.base.Statuses;
import io.triadmq.broker.service.access.Need;
import io.triadmq.broker.service.access.Requirement;
import io.triadmq.broker.service.access.Resources;
import io.triadmq.broker.service.catalog.copy.Placements;
import io.triadmq.broker.service.catalog.topic.TopicCreation;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.protocol.internal.ShellWords;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * Answers QueryRoute on any node. An SDK sends nothing without a route, so this call creates a missing topic where a
 * remoting client's first send would. It does not create a deleted topic, because idle clients repeat the call.
 *
 * <p>Creating a topic needs {@code autoCreateTopicEnable}, and works for producers and consumers alike. A deleted topic
 * gets 40402 until {@code triad topic create} or a remoting producer's send creates it again. Running consumers then
 * start with its first message.
 */
public final class QueryRouteHandler implements CallHandler<QueryRouteRequest, QueryRouteResponse> {
    private static final Rpc<QueryRouteRequest, QueryRouteResponse> QUERY_ROUTE = Rpc.unary(
            MessagingServiceGrpc.getQueryRouteMethod(),
            QueryRouteResponse::getStatus,
            (request, status) ->
                    QueryRouteResponse.newBuilder().setStatus(status).build());

    private final Routes routes;
    private final Forwarder forwarder;
    private final TopicCreation topics;
    private final Placements placements;
    private final Supplier<TopicPolicy> policy;
    private final CatchUpGate catchUp;
    private final ToIntFunction<Call> aliases;

    /**
     * @param aliases gives the number of a client's {@link EndpointAlias}: another spelling of the broker's address,
     *     which makes an SDK open a new Telemetry stream
     */
    public QueryRouteHandler(
            Routes routes,
            Forwarder forwarder,
            TopicCreation topics,
            Placements placements,
            Supplier<TopicPolicy> policy,
            CatchUpGate catchUp,
            ToIntFunction<Call> aliases) {
        this.aliases = aliases;
        this.catchUp = catchUp;
        this.routes = routes;
        this.forwarder = forwarder;
        this.topics = topics;
        this.placements = placements;
        this.policy = policy;
    }

    public void addTo(CallTable table) {
        table.add(QUERY_ROUTE, request -> right(request, Need.Action.PUB).or(right(request, Need.Action.SUB)), this);
    }

    private static Requirement right(QueryRouteRequest request, Need.Action action) {
        return Resources.topic(request.getTopic().getName(), action);
    }

    @Override
    public CompletableFuture<Outcome<QueryRouteResponse>> handle(Call call, QueryRouteRequest request) {
        return route(call, request).thenCompose(outcome -> {
            boolean create = outcome instanceof Outcome.Refused<QueryRouteResponse> refused
                    && refused.cause() == Cause.NO_SUCH_TOPIC
                    && policy.get().autoCreateTopics()
                    && call.isAllowed(right(request, Need.Action.PUB));
            return create
                    ? forwarder.onLeader(call, "", QUERY_ROUTE, request, ForwardRetry.SAFE, this::createWhenCaughtUp)
                    : CompletableFuture.completedFuture(outcome);
        });
    }

    private CompletableFuture<Outcome<QueryRouteResponse>> createWhenCaughtUp(Call call, QueryRouteRequest request) {
        return catchUp.passed().thenCompose(passed -> create(call, request));
    }

    private CompletableFuture<Outcome<QueryRouteResponse>> create(Call call, QueryRouteRequest request) {
        String topic = request.getTopic().getName();
        if (topics.find(topic) == null && placements.isDeleted(topic)) {
            return CompletableFuture.completedFuture(Outcome.refused(
                    Cause.NO_SUCH_TOPIC,
                    "topic " + topic + " was deleted; create it again with: triad topic create "
                            + ShellWords.quote(topic)));
        }
        if (topics.find(topic) == null && !placements.placement(topic).isEmpty()) {
            return route(call, request);
        }
        CompletableFuture<Outcome<?>> created = new CompletableFuture<>();
        topics.autoCreate(topic, policy.get().defaultQueues(), /* everywhere= */ false, created::complete);
        return created.thenCompose(outcome -> {
            routes.forget(topic);
            return outcome instanceof Outcome.Done<?>
                    ? route(call, request)
                    : CompletableFuture.completedFuture(outcome.<QueryRouteResponse>failure());
        });
    }

    private CompletableFuture<Outcome<QueryRouteResponse>> route(Call call, QueryRouteRequest request) {
        return routes.route(call, request.getTopic(), request.getEndpoints(), aliases.applyAsInt(call))
                .thenApply(outcome -> outcome.map(queues -> QueryRouteResponse.newBuilder()
                        .setStatus(Statuses.OK)
                        .addAllMessageQueues(queues)
                        .build()));
    }
}
