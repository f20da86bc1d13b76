package io.triadmq.ops.migrate;

import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.BrokerData;
import io.triadmq.protocol.body.ClusterInfo;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.migration.Migration;
import io.triadmq.protocol.transport.RpcClient;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Finds out whether a migration runs, for commands that do something else. It asks all servers at once, and never retries.
 *
 * <p>Until the migration is finished, the commands on topics, consumer groups, messages, brokers and users warn on
 * standard error that they leave out RocketMQ's side. Every user may ask. The warning is missing if no leader answers
 * within 2 s.
 */
public final class MigrationProbe {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private MigrationProbe() {}

    /** Whether a broker reports an unfinished migration from broker groups that these NameServers do not list. */
    public static boolean leavesOutRocketMq(List<String> nameServers) {
        try (RpcClient rpc = RpcClients.create()) {
            Map<String, BrokerData> groups = firstAnswer(
                            rpc,
                            nameServers,
                            Command.request(RequestCode.GET_BROKER_CLUSTER_INFO),
                            ClusterInfo.class,
                            cluster -> !cluster.brokerAddrTable().isEmpty())
                    .map(ClusterInfo::brokerAddrTable)
                    .orElse(Map.of());
            List<String> leaders = groups.values().stream()
                    .map(BrokerData::leaderAddress)
                    .filter(Objects::nonNull)
                    .toList();
            Command request = Command.request(TriadCode.GET_MIGRATION).with(Migration.BRIEF, "true");
            return firstAnswer(rpc, leaders, request, Migration.class, any -> true)
                    .map(Migration::source)
                    .filter(source ->
                            !source.finished() && Collections.disjoint(source.brokerGroups(), groups.keySet()))
                    .isPresent();
        }
    }

    /** Empty if no server gives a usable answer in time. */
    private static <T extends Body> Optional<T> firstAnswer(
            RpcClient rpc, List<String> addresses, Command request, Class<T> type, Predicate<T> usable) {
        CompletableFuture<Optional<T>> first = new CompletableFuture<>();
        CompletableFuture<?>[] calls = addresses.stream()
                .map(address -> rpc.invoke(address, request.copy(), TIMEOUT).thenAccept(answer -> {
                    T body = answer.code() == ResponseCode.SUCCESS ? BodyCodec.decode(answer.body(), type) : null;
                    if (body != null && usable.test(body)) {
                        first.complete(Optional.of(body));
                    }
                }))
                .toArray(CompletableFuture<?>[]::new);
        var unused = CompletableFuture.allOf(calls).whenComplete((all, failure) -> first.complete(Optional.empty()));
        return first.join();
    }
}
