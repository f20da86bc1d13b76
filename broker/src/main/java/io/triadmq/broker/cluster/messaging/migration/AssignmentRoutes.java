package io.triadmq.broker.cluster.messaging.migration;

import io.triadmq.broker.service.upkeep.migration.MemberArrival;
import io.triadmq.broker.service.upkeep.migration.MigrationState;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.protocol.body.TopicRouteData;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.migration.MigrationSource;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds the queues that this node divides among consumers that leave their rebalance to the brokers. Such a consumer
 * asks a random broker group of the route. During a migration, this node must therefore divide the same queues as
 * RocketMQ's brokers do: the readable ones of both clusters. Thread-safe.
 *
 * <p>The queues come from RocketMQ's NameServers. If all of those are stopped, the answer has only TriadMQ's queues.
 */
public final class AssignmentRoutes {
    private final MigrationState migration;
    private final MemberArrival arrival;
    private final RocketMqRegistrar rocketMq;
    private final Function<String, CompletableFuture<TopicRouteData>> ownRoutes;

    /** @param ownRoutes asks TriadMQ's NameServers */
    public AssignmentRoutes(
            MigrationState migration,
            MemberArrival arrival,
            RocketMqRegistrar rocketMq,
            Function<String, CompletableFuture<TopicRouteData>> ownRoutes) {
        this.migration = migration;
        this.arrival = arrival;
        this.rocketMq = rocketMq;
        this.ownRoutes = ownRoutes;
    }

    /** If none of RocketMQ's NameServers returns the route, consumers still get TriadMQ's queues. */
    public CompletableFuture<TopicRouteData> of(String topic) {
        MigrationSource source = migration.source();
        if (source == null || source.finished() || !(migration.includes(topic) || SystemTopic.isRetry(topic))) {
            return ownRoutes.apply(topic);
        }
        if (arrival.isPending(Stream.of(topic))) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException("consumers are still connecting for the migration; ask again"));
        }
        return rocketMq.route(source.nameServers(), topic)
                .thenApply(AssignmentRoutes::readable)
                .exceptionallyCompose(failure -> ownRoutes.apply(topic));
    }

    private static TopicRouteData readable(TopicRouteData route) {
        return new TopicRouteData(
                route.brokerDatas(),
                route.queueDatas().stream()
                        .filter(queues -> (queues.perm() & TopicSettings.PERM_READ) != 0)
                        .toList());
    }
}
