package io.triadmq.broker.remoting.deadletter;

import io.triadmq.broker.remoting.base.RemotingSession;
import io.triadmq.broker.service.messaging.deadletter.MemberCalls;
import io.triadmq.broker.service.messaging.deadletter.QueuedMessage;
import io.triadmq.broker.service.messaging.group.ClientRegistry;
import io.triadmq.broker.service.messaging.group.ClientSession;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.ConsumerRunningInfo;
import io.triadmq.protocol.body.MessageQueue;
import io.triadmq.protocol.body.ResetOffsetTable;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.deadletter.DeadLetterCode;
import io.triadmq.protocol.deadletter.SkipAnswer;
import io.triadmq.protocol.internal.ListenerProperty;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.protocol.transport.Connection;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;

/**
 * Sends the requests to consumers that the leader needs to find and to skip a blocking message. It implements {@link
 * MemberCalls} over this node's remoting connections; consumers keep one to every node.
 */
public final class MemberFrames implements MemberCalls {
    /** TriadMQ's consumer waits 1.5 s for a running call, and then stores the dead letter. */
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    private final ClientRegistry clients;
    private final String brokerName;

    public MemberFrames(ClientRegistry clients, String brokerName) {
        this.clients = clients;
        this.brokerName = brokerName;
    }

    @Override
    public CompletableFuture<Optional<SkipAnswer>> skip(String clientId, QueuedMessage message) {
        Command request = Command.request(DeadLetterCode.SKIP_IN_CONSUMER)
                .with("topic", message.topic())
                .with("brokerName", brokerName)
                .with("queueId", message.queue().number())
                .with("queueOffset", message.offset());
        return invoke(message.group(), clientId, request)
                .thenApply(answer -> answer.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED
                        ? Optional.empty()
                        : Optional.of(
                                SkipAnswer.valueOf(successful(answer).fields().required(DeadLetterCode.ANSWER))));
    }

    @Override
    public CompletableFuture<Heads> heads(String group, String clientId) {
        return runningInfo(group, clientId).thenApply(info -> headsIn(info, brokerName));
    }

    @Override
    public CompletableFuture<Optional<Work>> work(String group, String clientId) {
        return runningInfo(group, clientId).thenApply(info -> workIn(info, brokerName));
    }

    /**
     * TriadMQ's client reports its threads and its rate, and counts finished messages behind an unfinished one as cached. RocketMQ's
     * clients cache only unfinished messages, and stamp a queue when they finish one.
     */
    static Optional<Work> workIn(ConsumerRunningInfo info, String brokerName) {
        long cached = 0;
        long stamps = 0;
        for (Map.Entry<MessageQueue, Object> entry : info.mqTable().entrySet()) {
            JsonNode state = JsonMappers.tree(entry.getValue());
            // A sum, because old C++ clients give an idle queue an arbitrary stamp, which would hide the others.
            stamps += state.path("lastConsumeTimestamp").asLong(0);
            if (entry.getKey().brokerName().equals(brokerName)) {
                cached += state.path("cachedMsgCount").asLong(0)
                        + state.path("transactionMsgCount").asLong(0);
            }
        }
        Map<String, String> properties = info.properties();
        String busyThreads = properties.get(ListenerProperty.BUSY_THREADS);
        if (busyThreads == null) {
            return stamps == 0
                    ? Optional.empty()
                    : Optional.of(new Work(
                            cached, /* running= */ 0, /* finishing= */ false, stamps, /* hasFreeThread= */ false));
        }
        long busy = Long.parseLong(busyThreads);
        boolean hasFreeThread = busy < Long.parseLong(properties.getOrDefault(ListenerProperty.THREADS, "0"));
        boolean finishing = properties.containsKey(ListenerProperty.MILLIS_PER_CALL);
        return Optional.of(
                hasFreeThread
                        ? new Work(Math.min(busy, cached), busy, finishing, 0, /* hasFreeThread= */ true)
                        : new Work(cached, /* running= */ 0, finishing, 0, /* hasFreeThread= */ false));
    }

    private CompletableFuture<ConsumerRunningInfo> runningInfo(String group, String clientId) {
        Command request = Command.request(RequestCode.GET_CONSUMER_RUNNING_INFO)
                .with("consumerGroup", group)
                .with("clientId", clientId)
                .with("jstackEnable", "false");
        return invoke(group, clientId, request)
                .thenApply(answer -> BodyCodec.decode(successful(answer).body(), ConsumerRunningInfo.class));
    }

    /** RocketMQ's clients call the messages of a running orderly call a transaction, and leave them out of the cached ones. */
    static Heads headsIn(ConsumerRunningInfo info, String brokerName) {
        Map<Queue, Head> heads = new HashMap<>();
        if (!Boolean.parseBoolean(info.properties().get("PROP_CONSUMEORDERLY"))) {
            return new Heads(heads, /* busy= */ false);
        }
        for (Map.Entry<MessageQueue, Object> entry : info.mqTable().entrySet()) {
            JsonNode state = JsonMappers.tree(entry.getValue());
            if (!entry.getKey().brokerName().equals(brokerName)
                    || state.path("droped").asBoolean(false)) {
                continue;
            }
            Queue queue = new Queue(entry.getKey().topic(), entry.getKey().queueId());
            long lastCallMillis = state.path("lastConsumeTimestamp").asLong(0);
            if (isInCall(state)) {
                heads.put(
                        queue,
                        new Head(state.path("transactionMsgMinOffset").asLong(0), /* running= */ true, lastCallMillis));
            } else if (state.path("cachedMsgCount").asLong(0) > 0) {
                heads.put(
                        queue,
                        new Head(state.path("cachedMsgMinOffset").asLong(0), /* running= */ false, lastCallMillis));
            }
        }
        return new Heads(
                heads, info.mqTable().values().stream().map(JsonMappers::tree).anyMatch(MemberFrames::isInCall));
    }

    private static boolean isInCall(JsonNode queueState) {
        return queueState.path("transactionMsgCount").asLong(0) > 0;
    }

    @Override
    public void continueAt(String clientId, String group, String topic, Map<Integer, Long> offsets) {
        ClientSession session = clients.connectionOf(group, clientId);
        Connection connection = RemotingSession.unwrap(session);
        ConsumerMember member = session == null ? null : clients.memberOn(session, group);
        if (connection == null || member == null) {
            return;
        }
        Map<MessageQueue, Long> byQueue = new HashMap<>();
        offsets.forEach((number, offset) -> byQueue.put(new MessageQueue(topic, brokerName, number), offset));
        ResetOffsetTable table = new ResetOffsetTable(byQueue);
        Body body = member.language().equals("CPP") || member.language().equals("GO") ? table.toList() : table;
        connection.sendOneWay(Command.oneWay(RequestCode.RESET_CONSUMER_CLIENT_OFFSET)
                .with("topic", topic)
                .with("group", group)
                .with("timestamp", 0)
                .with("isForce", "true")
                .withBody(body.toJson()));
    }

    private CompletableFuture<Command> invoke(String group, String clientId, Command request) {
        Connection connection = RemotingSession.unwrap(clients.connectionOf(group, clientId));
        return connection == null
                ? CompletableFuture.failedFuture(
                        new IllegalStateException("it has no remoting connection to the leader"))
                : connection.invoke(request, TIMEOUT);
    }

    private static Command successful(Command answer) {
        if (answer.code() != ResponseCode.SUCCESS) {
            throw new IllegalStateException("code " + answer.code() + " " + answer.remark());
        }
        return answer;
    }
}
