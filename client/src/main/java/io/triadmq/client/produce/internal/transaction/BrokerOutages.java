package io.triadmq.client.produce.internal.transaction;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.SendRefusedException.Reason;
import io.triadmq.client.route.BrokerGroup;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.transport.RpcException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a half message at once while its brokers are known to be down, because its sender holds a database connection and row locks.
 * Thread-safe.
 *
 * <p>Servers are down if all of them refuse connections, or if a send has waited for them in vain and none has answered since. Each
 * refusal follows a fresh attempt to reach them. An election is no outage, and a healthy broker group costs no request.
 */
public final class BrokerOutages {
    /** A transaction waits this long for an attempt. A later answer ends the outage for the next transaction. */
    private static final long ATTEMPT_MILLIS = 200;

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    /** Stands for the whole cluster in {@link #timedOut}. */
    private static final String CLUSTER = "";

    private final ClientRuntime runtime;
    private final Set<String> timedOut = ConcurrentHashMap.newKeySet();

    public BrokerOutages(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    /** Call this before looking for the topic's queues. */
    public void requireRoute(String topic) {
        if (runtime.routes().cached(topic) == null
                && isDown(CLUSTER, runtime.nameServers().addresses(), () -> runtime.routes()
                        .refresh(SystemTopic.SELF_TEST)
                        .thenApply(Optional::isPresent))) {
            throw refusal(
                    Reason.NO_ROUTE,
                    "no NameServer of " + runtime.nameServers().addresses() + " answers and knows a broker");
        }
    }

    public void requireBrokers(MessageQueue queue) {
        BrokerGroup group = runtime.routes().group(queue.brokerName());
        if (group.isAvailable()) {
            timedOut.remove(group.name());
        } else if (isDown(group.name(), group.members(), () -> askLeader(group, queue))) {
            throw refusal(Reason.TIMED_OUT, "broker group " + group.name() + " is down");
        }
    }

    /** A message was refused before it had a queue. That is an outage only if no broker is known at all. */
    public void routeFailed(String topic) {
        if (runtime.routes().cached(topic) == null
                && runtime.routes().groups().stream().noneMatch(BrokerGroup::isAvailable)) {
            timedOut.add(CLUSTER);
        }
    }

    /** A message was not stored. That is an outage only if its broker group has stopped answering. */
    public void sendFailed(MessageQueue queue) {
        if (!runtime.routes().group(queue.brokerName()).isAvailable()) {
            timedOut.add(queue.brokerName());
        }
    }

    private boolean isDown(String name, List<String> addresses, Supplier<CompletableFuture<Boolean>> probe) {
        if (timedOut.contains(name)) {
            return !await(probe.get().thenApply(up -> {
                if (up) {
                    timedOut.remove(name);
                }
                return up;
            }));
        }
        if (addresses.isEmpty() || addresses.stream().anyMatch(runtime.rpc()::isConnected)) {
            return false;
        }
        return await(addresses.stream()
                .map(address -> runtime.rpc().connect(address).handle((connected, failure) -> isRefusal(failure)))
                .reduce((one, other) -> one.thenCombine(other, Boolean::logicalAnd))
                .orElseThrow());
    }

    private static boolean isRefusal(@Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof RpcException rpc && rpc.isRefusal();
    }

    /** The leader's own answer makes the broker group available again. */
    private CompletableFuture<Boolean> askLeader(BrokerGroup group, MessageQueue queue) {
        Command request = Command.request(RequestCode.GET_MAX_OFFSET)
                .with("topic", queue.topic())
                .with("queueId", queue.queueId());
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        CompletableFuture<?>[] connects =
                group.members().stream().map(runtime.rpc()::connect).toArray(CompletableFuture<?>[]::new);
        var unused = CompletableFuture.anyOf(connects).whenComplete((connected, failure) -> runtime.requests()
                .toLeader(group, request, PROBE_TIMEOUT, (answer, noAnswer) -> answered.complete(answer != null)));
        return answered.thenCompose(any ->
                any ? LeaderProbe.confirm(runtime, group) : CompletableFuture.completedFuture(group.isAvailable()));
    }

    private boolean await(CompletableFuture<Boolean> attempt) {
        Environment environment = Environment.current();
        return environment.join(environment.completeOnTimeout(
                attempt.exceptionally(failure -> false), false, ATTEMPT_MILLIS, TimeUnit.MILLISECONDS));
    }

    private static SendRefusedException refusal(Reason reason, String cause) {
        return new SendRefusedException(
                reason,
                SendRefusedException.NO_CODE,
                cause + ", so the transaction fails without waiting for its send timeout");
    }
}
