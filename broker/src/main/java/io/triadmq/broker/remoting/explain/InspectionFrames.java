package io.triadmq.broker.remoting.explain;

import io.triadmq.broker.remoting.base.RemotingSession;
import io.triadmq.broker.service.messaging.explain.GroupMessage;
import io.triadmq.broker.service.messaging.explain.MemberInspection;
import io.triadmq.broker.service.messaging.group.ClientRegistry;
import io.triadmq.broker.store.state.QueueLocks;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.ConsumerRunningInfo;
import io.triadmq.protocol.body.MessageQueue;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.explain.Attempts;
import io.triadmq.protocol.internal.explain.ExplainCode;
import io.triadmq.protocol.internal.explain.ListenerProgress;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.protocol.transport.Connection;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;

/** Asks consumers about a message over this node's remoting connections. For RocketMQ's consumers it reads their running info. */
public final class InspectionFrames implements MemberInspection {
    /** A frozen consumer must not make the tool's first attempt time out, which takes 2 s. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** RocketMQ's consumer counts neither time nor failures. Its answer counts only if it is at the same message after this pause. */
    private static final long SECOND_LOOK_MILLIS = 400;

    private final ClientRegistry clients;
    private final QueueLocks locks;
    private final ScheduledExecutorService timer;
    private final String brokerName;

    public InspectionFrames(
            ClientRegistry clients, QueueLocks locks, ScheduledExecutorService timer, String brokerName) {
        this.clients = clients;
        this.locks = locks;
        this.timer = timer;
        this.brokerName = brokerName;
    }

    @Override
    public CompletableFuture<Optional<ListenerProgress>> ask(String clientId, GroupMessage message) {
        Connection connection = RemotingSession.unwrap(clients.connectionOf(message.group(), clientId));
        if (connection == null) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        CompletableFuture<Optional<ListenerProgress>> answer = locks.hasStockOwner(message.group(), message.queue())
                ? lookTwice(connection, clientId, message)
                : inspect(connection, clientId, message);
        return answer.exceptionally(failure -> Optional.empty());
    }

    private CompletableFuture<Optional<ListenerProgress>> inspect(
            Connection connection, String clientId, GroupMessage message) {
        Command request = Command.request(ExplainCode.INSPECT_IN_CONSUMER)
                .with("topic", message.topic())
                .with("brokerName", brokerName)
                .with("queueId", message.queue().number())
                .with("queueOffset", message.offset())
                .with("shardingKey", message.shardingKey());
        return connection
                .invoke(request, TIMEOUT)
                .thenCompose(answer -> answer.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED
                        ? lookTwice(connection, clientId, message)
                        : CompletableFuture.completedFuture(Optional.ofNullable(answer.body())
                                .map(body -> BodyCodec.decode(body, ListenerProgress.class))));
    }

    private CompletableFuture<Optional<ListenerProgress>> lookTwice(
            Connection connection, String clientId, GroupMessage message) {
        return look(connection, clientId, message).thenCompose(first -> {
            if (first.isEmpty() || first.get().finished()) {
                return CompletableFuture.completedFuture(first);
            }
            CompletableFuture<Void> pause = new CompletableFuture<>();
            var unused = timer.schedule(() -> pause.complete(null), SECOND_LOOK_MILLIS, TimeUnit.MILLISECONDS);
            return pause.thenCompose(over -> look(connection, clientId, message))
                    .thenApply(second -> second.map(now ->
                            now.finished() || now.offset() == first.get().offset() ? now : ListenerProgress.NOT_BEGUN));
        });
    }

    private CompletableFuture<Optional<ListenerProgress>> look(
            Connection connection, String clientId, GroupMessage message) {
        Command request = Command.request(RequestCode.GET_CONSUMER_RUNNING_INFO)
                .with("consumerGroup", message.group())
                .with("clientId", clientId)
                .with("jstackEnable", "false");
        return connection
                .invoke(request, TIMEOUT)
                .thenApply(answer ->
                        progressIn(BodyCodec.decode(answer.body(), ConsumerRunningInfo.class), clientId, message));
    }

    /** RocketMQ's clients call the messages of a running orderly call a transaction. Older TriadMQ clients do not report that field. */
    private Optional<ListenerProgress> progressIn(ConsumerRunningInfo info, String clientId, GroupMessage message) {
        JsonNode queue = JsonMappers.tree(info.mqTable()
                .get(new MessageQueue(
                        message.topic(), brokerName, message.queue().number())));
        if (queue.path("droped").asBoolean(false) || !queue.has("transactionMsgCount")) {
            return Optional.empty();
        }
        if (queue.path("commitOffset").asLong(0) > message.offset()) {
            return Optional.of(ListenerProgress.FINISHED);
        }
        boolean orderly = Boolean.parseBoolean(info.properties().get("PROP_CONSUMEORDERLY"));
        boolean inCall = queue.path("transactionMsgCount").asLong(0) > 0;
        long first = queue.path(inCall ? "transactionMsgMinOffset" : "cachedMsgMinOffset")
                .asLong(0);
        boolean idle = !inCall && queue.path("cachedMsgCount").asLong(0) == 0;
        if (idle || (!orderly && first != message.offset())) {
            return Optional.empty();
        }
        return Optional.of(new ListenerProgress(
                /* finished= */ false, first, new Attempts(0, null, clientId, -1, inCall || !orderly), orderly));
    }
}
