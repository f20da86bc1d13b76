package io.triadmq.broker.remoting.catalog;

import io.triadmq.broker.cluster.catalog.CatalogLeaderLoop;
import io.triadmq.broker.cluster.catalog.CatalogTicker;
import io.triadmq.broker.cluster.catalog.Importer;
import io.triadmq.broker.cluster.catalog.MemberClient;
import io.triadmq.broker.cluster.catalog.OwnerClient;
import io.triadmq.broker.cluster.catalog.PeerLink;
import io.triadmq.broker.cluster.catalog.PeerStatus;
import io.triadmq.broker.cluster.messaging.nameserver.TopicConfigList;
import io.triadmq.broker.remoting.base.Responses;
import io.triadmq.broker.service.catalog.copy.CatalogFailure;
import io.triadmq.broker.service.catalog.copy.MembershipState;
import io.triadmq.broker.service.catalog.topic.TopicUpdater;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.catalog.CatalogDelivery;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Forwards the requests that change the catalog, the cluster-wide metadata, to the leader of the "owner": the one
 * broker group that decides those changes. Runs on the leader of every broker group ("member").
 *
 * <p>When an operator declares the owner lost ("forgets" it) or forces a new owner, the router starts a "takeover", by
 * which this broker group becomes the owner. Thread-safe; never blocks.
 */
public final class OwnerRouter {

    /**
     * How long the leader tries to reach the owner for a tool that asks for a delivery report. Such a tool waits 10 s.
     */
    private static final long DELIVERY_REPORT_MILLIS = 4_000;

    /**
     * Covers the slowest change: the owner probes a topic's broker groups, pauses their keyed sends, and delivers the
     * result, each with its own timeout.
     */
    private static final Duration FORWARD_TIMEOUT = Duration.ofSeconds(9);

    /** The objects that lead to the owner. */
    public record Parts(
            CatalogTicker ticker,
            Importer importer,
            OwnerClient access,
            MemberClient memberClient,
            CatalogLeaderLoop leaderLoop,
            OwnerRequests requests) {}

    private final Catalog catalog;
    private final MembershipState membershipState;
    private final Parts parts;

    private final TopicUpdater updater;

    public OwnerRouter(Catalog catalog, MembershipState membershipState, Parts parts, TopicUpdater updater) {
        this.catalog = catalog;
        this.membershipState = membershipState;
        this.parts = parts;

        this.updater = updater;
    }

    /** Wraps the leader's handler of these request codes, so that a change of the catalog goes to the owner. */
    public RequestHandler around(List<Integer> codes, RequestHandler handler) {

        if (codes.stream()
                .noneMatch(code ->
                        parts.requests().executes(code) || isReported(code) || code == ClusterCode.CATALOG_STATUS)) {
            return handler;
        }
        codes.forEach(code -> parts.requests().register(code, handler));
        return (connection, request, responder) -> {
            Supplier<CompletableFuture<Command>> here = () -> {
                CompletableFuture<Command> response = new CompletableFuture<>();
                handler.handle(connection, request, response::complete);
                return response;
            };
            // An operator needs these two requests to finish an import.
            boolean concernsImport = parts.importer().isPending()
                    && (request.code() == ClusterCode.CATALOG_STATUS
                            || request.code() == ClusterCode.FORGET_CATALOG_MEMBER);
            respond(
                    request,
                    responder,
                    concernsImport ? here.get() : parts.ticker().withOwner(() -> route(request, here)));
        };
    }

    private static void respond(Command request, Responder responder, CompletableFuture<Command> work) {
        var unused = work.whenComplete((response, failure) -> responder.respond(
                failure == null ? response : Responses.of(request, CatalogFailure.outcomeOf(failure))));
    }

    /** Whether this broker group executes the request itself, and then reports the result to the owner. */
    private static boolean isReported(int code) {
        return code == RequestCode.DELETE_SUBSCRIPTIONGROUP || code == TriadCode.DRAIN_GROUP;
    }

    /**
     * Whether only the owner can execute a request. False for the requests by which an operator replaces a lost owner.
     */
    boolean needsOwner(Command request) {
        int code = request.code();
        return parts.requests().executes(code)
                && code != ClusterCode.FORGET_CATALOG_MEMBER
                && code != ClusterCode.MOVE_OWNER
                && !isLocal(request);
    }

    private boolean isLocal(Command request) {
        String topic = request.fields().get("topic");
        return switch (request.code()) {
            case RequestCode.UPDATE_AND_CREATE_TOPIC,
                    RequestCode.DELETE_TOPIC_IN_BROKER,
                    ClusterCode.CHANGE_TOPIC,
                    ClusterCode.CHANGE_LAYOUT,
                    ClusterCode.PLACE_TOPIC -> topic == null || !membershipState.isCatalogTopic(topic);
            default -> false;
        };
    }

    static long ownerTimeoutFor(Command request) {
        return request.fields().booleanOr(CatalogDelivery.AWAIT, false)
                ? DELIVERY_REPORT_MILLIS
                : OwnerClient.DEFAULT_MILLIS;
    }

    private CompletableFuture<Command> route(Command request, Supplier<CompletableFuture<Command>> here) {
        if (isLocal(request)) {
            return here.get();
        }
        return switch (request.code()) {
            case ClusterCode.CATALOG_STATUS ->
                !request.fields().booleanOr(CatalogDelivery.AWAIT, false)
                        ? here.get()
                        : parts.memberClient()
                                .deliver(PeerStatus.Depth.COPY, /* waitForAll= */ true)
                                .thenCompose(delivery -> here.get().thenApply(delivery::addTo));
            case RequestCode.DELETE_SUBSCRIPTIONGROUP -> reported().thenCompose(before -> thenReported(here.get()));
            case TriadCode.DRAIN_GROUP ->
                parts.access().reach(ownerTimeoutFor(request)).thenCompose(owner -> thenReported(here.get()));
            case ClusterCode.FORGET_CATALOG_MEMBER -> forget(request);
            case ClusterCode.MOVE_OWNER ->
                request.fields().booleanOr("force", false)
                        ? takeOver(request, List.of())
                        : membershipState.isOwner()
                                ? CompletableFuture.completedFuture(Command.response(request, ResponseCode.SUCCESS))
                                : forward(request);
            case RequestCode.UPDATE_AND_CREATE_TOPIC_LIST -> putTopics(request);
            default -> forward(request);
        };
    }

    /** Reports to the owner, and waits up to 1 s. If the owner is down, a later round reports the change. */
    private CompletableFuture<?> reported() {
        return CatalogFailure.succeedsWithin(
                1_000,
                parts.memberClient()
                        .sync(catalog.cluster().owner())
                        .thenCompose(synced -> parts.leaderLoop().report()));
    }

    private CompletableFuture<Command> thenReported(CompletableFuture<Command> change) {
        return change.thenCompose(response -> reported().thenApply(told -> response));
    }

    private CompletableFuture<Command> putTopics(Command request) {
        Map<Boolean, List<TopicConfig>> byShared =
                BodyCodec.decode(request.body(), TopicConfigList.class).topicConfigList().stream()
                        .collect(Collectors.partitioningBy(
                                config -> membershipState.isCatalogTopic(config.topicName())));
        CompletableFuture<Outcome<?>> local = new CompletableFuture<>();
        updater.putAll(Objects.requireNonNull(byShared.get(false)), local::complete);
        List<TopicConfig> shared = Objects.requireNonNull(byShared.get(true));
        return local.thenCompose(outcome -> outcome instanceof Outcome.Done<?> && !shared.isEmpty()
                ? forward(request.copy().withBody(new TopicConfigList(shared).toJson()))
                : CompletableFuture.completedFuture(Responses.of(request, outcome)));
    }

    /**
     * Handles {@code triad broker forget}. The owner forgets an ordinary member. If the lost broker group is the owner,
     * or a takeover is pending here, this broker group takes over without the lost broker group.
     */
    private CompletableFuture<Command> forget(Command request) {
        String group = request.fields().required("brokerName");
        if (group.equals(membershipState.group())) {
            throw RefusedException.invalid("broker group " + group + " is running, so it cannot be forgotten");
        }
        String owner = catalog.cluster().owner();
        boolean takesOver = owner.equals(group)
                || membershipState.pendingTakeover() != null
                || (owner.equals(membershipState.group()) && !membershipState.isOwner());
        return !takesOver
                ? forward(request)
                : parts.memberClient()
                        .sync(group)
                        .handle((running, down) -> {
                            if (down == null) {
                                throw RefusedException.invalid(
                                        "broker group " + group + " is running, so it cannot be forgotten");
                            }
                            return List.of(group);
                        })
                        .thenCompose(without -> takeOver(request, without));
    }

    private CompletableFuture<Command> takeOver(Command request, List<String> without) {
        return parts.leaderLoop().takeOver(without).thenCompose(awaited -> {
            Command response = Command.response(request, ResponseCode.SUCCESS);
            return awaited.isEmpty()
                    ? parts.requests().finishTakeover().thenApply(delivery -> delivery.addTo(response))
                    : CompletableFuture.completedFuture(response.with("awaited", String.join(",", awaited)));
        });
    }

    private CompletableFuture<Command> forward(Command request) {
        return parts.access().reach(ownerTimeoutFor(request)).thenCompose(owner -> {
            Topic topic =
                    catalog.topic(Objects.requireNonNullElse(request.fields().get("topic"), ""));
            Command passed = request.copy().with(OwnerRequests.TOPIC_ID, topic == null ? 0 : topic.id());
            return parts.memberClient()
                    .ask(owner, OwnerRequests.Forward.of(membershipState.group(), passed), FORWARD_TIMEOUT)
                    .handle((reply, failure) -> {
                        if (failure == null && reply.code() != TriadCode.NOT_LEADER) {
                            return reply.to(request);
                        }
                        if (failure == null
                                || PeerLink.Unreached.kindOf(failure) != PeerLink.Unreached.Kind.SILENT
                                || failure.getCause() instanceof RefusedException) {
                            return newLeader(request, owner);
                        }
                        return Command.response(
                                request,
                                TriadCode.OUTCOME_UNKNOWN,
                                "broker group " + owner
                                        + ", which owns the catalog, has not answered; the change may have been made");
                    });
        });
    }

    /** The request was not executed. TriadMQ's tools, which ask for a delivery report, get a code that they retry. */
    private static Command newLeader(Command request, String owner) {
        String reason = "broker group " + owner + ", which owns the catalog, has changed its leader; try again";
        if (!request.fields().booleanOr(CatalogDelivery.AWAIT, false)) {
            throw CatalogFailure.retryable(reason);
        }
        return Command.response(request, ResponseCode.SERVICE_NOT_AVAILABLE, reason)
                .with(TriadCode.SendField.NOT_EXECUTED, "true");
    }

    /** Handles a NameServer's CHANGE_ROUTE_RULE, and passes other requests on. */
    public RequestHandler fromNameServers(RequestHandler next) {
        return (connection, request, responder) -> {
            if (request.code() == ClusterCode.CHANGE_ROUTE_RULE
                    && !OwnerRequests.NAMESPACES.equals(request.fields().get("kind"))) {
                respond(request, responder, parts.ticker().withOwner(() -> forward(request)));
            } else {
                next.handle(connection, request, responder);
            }
        };
    }

    /** Has the owner switch the separation of gRPC namespaces. */
    public void separateNamespaces(boolean separate, Consumer<Outcome<?>> done) {
        Command request = Command.request(ClusterCode.CHANGE_ROUTE_RULE)
                .with("kind", OwnerRequests.NAMESPACES)
                .with("name", "")
                .with("value", Boolean.toString(separate));
        var _ = parts.ticker()
                .withOwner(() -> forward(request))
                .whenComplete((response, failure) -> done.accept(
                        failure != null || response.code() == ResponseCode.SUCCESS
                                ? CatalogFailure.outcomeOf(failure)
                                : Outcome.refused(Cause.NOT_READY, String.valueOf(response.remark()))));
    }
}
