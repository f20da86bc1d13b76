package io.triadmq.broker.grpc.send;

import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.SystemProperties;
import io.triadmq.broker.grpc.base.Call;
import io.triadmq.broker.grpc.route.Routes;
import io.triadmq.broker.grpc.session.GrpcSession;
import io.triadmq.broker.grpc.session.GrpcSessions;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.protocol.body.OrderedTopicEntry;
import io.triadmq.protocol.body.QueueData;
import io.triadmq.protocol.body.TopicRouteData;
import io.triadmq.protocol.layout.QueueLayout;
import io.triadmq.protocol.message.SystemTopic;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the routes for a send, and chooses where it is stored. The node that the client is connected to does this, because a
 * request names no queue. With cached routes, the result is complete at once. Thread-safe; never blocks.
 */
public final class SendTargets {
    private final Routes routes;
    private final Catalog owned;
    private final Function<String, CompletableFuture<TopicRouteData>> nameServers;
    private final GrpcSessions sessions;
    private final GroupChooser chooser;
    private final FifoQueues fifo;

    /** What the queue of a message group is chosen from. */
    private record View(TopicRouteData route, Set<String> registered) {}

    /**
     * @param owned the cluster-wide metadata. It normally has each topic's layout, the queues that message groups are
     *     hashed over
     * @param nameServers asks for a route without a cache
     */
    public SendTargets(
            String ownGroup,
            Routes routes,
            Catalog owned,
            Function<String, CompletableFuture<TopicRouteData>> nameServers,
            GrpcSessions sessions) {

        this.routes = routes;
        this.owned = owned;
        this.nameServers = nameServers;

        this.sessions = sessions;
        this.chooser = new GroupChooser(ownGroup, System::nanoTime);
        this.fifo = new FifoQueues(ownGroup, System::nanoTime);
    }

    /** @param local the topic in this node's broker group; null if it is not there */
    CompletableFuture<SendTarget> of(Call call, String topic, @Nullable TopicSettings local, SystemProperties fields) {
        CompletableFuture<TopicRouteData> found = routes.data(topic);
        if (fields.getMessageGroup().isEmpty()) {
            return found.thenApply(route -> new SendTarget(
                    chooser.choose(topic, local, route, fields.getMessageId(), () -> hasOneEndpoint(call)),
                    SendTarget.ANY_QUEUE));
        }
        Topic shared = owned.topic(topic);
        if (shared != null) {
            return found.thenApply(route -> {
                QueueLayout.Slot slot = QueueLayout.parse(shared.layout()).slotOf(fields.getMessageGroup());
                if (slot == null
                        || (!route.queueDatas().isEmpty()
                                && route.queueDatas().stream().noneMatch(GroupChooser::isWritable))) {
                    throw GroupChooser.noWritableQueue(topic);
                }
                return new SendTarget(slot.brokerGroup(), slot.queueId());
            });
        }
        return found.thenCompose(route -> view(topic, route))
                .thenApply(
                        view -> fifo.choose(topic, local, view.route(), view.registered(), fields.getMessageGroup()));
    }

    private boolean hasOneEndpoint(Call call) {
        if (call.sdk().usesOneEndpoint()) {
            return true;
        }
        GrpcSession session = sessions.of(call);
        Settings client = session == null ? null : session.settings();
        return client != null && routes.echoes(client.getAccessPoint());
    }

    /**
     * Collects the input for {@link FifoQueues}. Asks the NameServers again unless the cached route agrees with the
     * queues that this node remembers.
     */
    private CompletableFuture<View> view(String topic, TopicRouteData cached) {

        if (!OrderedTopicEntry.parse(cached.orderTopicConf()).isEmpty()) {
            return CompletableFuture.completedFuture(new View(cached, Set.of()));
        }

        return registered(routes.data(SystemTopic.TEMPLATE))
                .thenCompose(registered -> fifo.deniesKnownQueues(topic, cached, registered)
                        ? currentView(topic, cached)
                        : CompletableFuture.completedFuture(new View(cached, registered)));
    }

    /**
     * Asks for the topic's route last: an older route would lack a broker group that has just registered, which would then seem not to
     * have the topic. For the same reason, no broker group counts as registered if that question fails.
     */
    private CompletableFuture<View> currentView(String topic, TopicRouteData cached) {
        return registered(nameServers.apply(SystemTopic.TEMPLATE))
                .thenCompose(registered -> nameServers.apply(topic).thenApply(route -> new View(route, registered)))
                .exceptionally(failure -> new View(cached, Set.of()));
    }

    /** Every broker group has the template topic, so its route lists all that are registered. */
    private static CompletableFuture<Set<String>> registered(CompletableFuture<TopicRouteData> template) {
        return template.handle((listed, failure) -> listed == null
                ? Set.of()
                : listed.queueDatas().stream().map(QueueData::brokerName).collect(Collectors.toSet()));
    }
}
