package io.triadmq.broker.grpc.route;

import io.triadmq.protocol.command.NodeStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Learns the gRPC ports of other broker groups on demand. The NameServers name a group's remoting addresses, and the status
 * of any member there lists the gRPC ports of all. Thread-safe; never blocks.
 */
public final class OtherGroups {
    /** Forwarded calls use a view of this age while it is reloaded. */
    private static final Duration MAX_AGE = Duration.ofSeconds(10);

    private final TopicRoutes routes;
    private final Function<String, CompletableFuture<NodeStatus>> statusAt;
    private final RefreshingCache<GroupView> cache = new RefreshingCache<>(this::load, System::nanoTime);

    /** @param statusAt asks the node at a remoting address, and fails within about a second if it does not answer */
    public OtherGroups(TopicRoutes routes, Function<String, CompletableFuture<NodeStatus>> statusAt) {
        this.routes = routes;
        this.statusAt = statusAt;
    }

    /** Empty when the NameServers know no such broker group. Fails as {@link TopicRoutes#get} does. */
    public CompletableFuture<Optional<GroupView>> view(String brokerGroup) {
        return cache.get(brokerGroup, MAX_AGE);
    }

    /** The node ids of the members that are down now, also for this node's broker group. Empty if that is unknown. */
    CompletableFuture<Set<String>> down(String brokerGroup) {
        return cache.get(brokerGroup, RefreshingCache.FRESH)
                .handle((view, failure) ->
                        failure == null ? view.map(GroupView::down).orElse(Set.of()) : Set.of());
    }

    /** Each broker group has a topic of its own name. */
    private CompletableFuture<Optional<GroupView>> load(String brokerGroup, Optional<GroupView> previous) {
        return routes.get(brokerGroup, RefreshingCache.FRESH).thenCompose(route -> {
            Map<Long, String> addresses = route.stream()
                    .flatMap(found -> found.brokerDatas().stream())
                    .filter(nodes -> nodes.brokerName().equals(brokerGroup))
                    .flatMap(nodes -> nodes.brokerAddrs().entrySet().stream())
                    .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, (first, second) -> first));
            return addresses.isEmpty()
                    ? CompletableFuture.completedFuture(previous.map(known -> GroupView.UNREACHABLE))
                    : ask(brokerGroup, addresses).thenApply(Optional::of);
        });
    }

    /** Takes the leader's answer as soon as it comes. Without one, it takes the answer with the newest term. */
    private CompletableFuture<GroupView> ask(String brokerGroup, Map<Long, String> addresses) {
        CompletableFuture<GroupView> view = new CompletableFuture<>();
        Queue<NodeStatus> answers = new ConcurrentLinkedQueue<>();
        CompletableFuture<?>[] asked = addresses.values().stream()
                .distinct()
                .map(address -> statusAt.apply(address).thenAccept(status -> {
                    if (brokerGroup.equals(status.group()) && status.grpcAddress() != null) {
                        answers.add(status);
                        if (status.serving()) {
                            view.complete(GroupView.of(status, addresses.keySet()));
                        }
                    }
                }))
                .toArray(CompletableFuture<?>[]::new);
        var unused = CompletableFuture.allOf(asked)
                .whenComplete((all, failure) -> view.complete(answers.stream()
                        .max(Comparator.comparingLong(NodeStatus::term))
                        .map(status -> GroupView.of(status, addresses.keySet()))
                        .orElse(GroupView.UNREACHABLE)));
        return view;
    }

    public void expire() {
        cache.expire();
    }
}
