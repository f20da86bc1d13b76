package io.triadmq.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.consume.AllocationStrategy;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.ConsumeFromWhere;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.ConsumerData;
import io.triadmq.protocol.body.ConsumerList;
import io.triadmq.protocol.body.HeartbeatData;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.body.SubscriptionData;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.TagExpression;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.sim.Application.Member;
import io.triadmq.sim.Cluster.Group;
import io.triadmq.sim.kernel.SimProcess;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.ObjIntConsumer;

/**
 * Sends the requests of RocketMQ's consumers, whose own threads and sockets cannot run in virtual time. It models how they start: a
 * member looks for an offset only in its own queues, and commits only there. Its listener always succeeds at once.
 */
final class StockMember {
    private static final Duration TICK = Duration.ofSeconds(1);
    private static final int HEARTBEAT_TICKS = 30;
    private static final int COMMIT_TICKS = 5;

    /** Stands for the rebalance that a broker's notification causes. */
    private static final int REBALANCE_TICKS = 2;

    private static final int LONG_POLL_MILLIS = 15_000;
    private static final int LEASE_MILLIS = 60_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    enum Mode {
        PUSH(ConsumeType.CONSUME_PASSIVELY),
        /** Its heartbeat says "last offset" wherever it starts. */
        LITE_PULL(ConsumeType.CONSUME_ACTIVELY),
        /** It has no queues of its own, and commits nothing. The gRPC SDKs work like this too. */
        POP(ConsumeType.CONSUME_POP);

        private final ConsumeType type;

        Mode(ConsumeType type) {
            this.type = type;
        }
    }

    record Settings(String group, Mode mode, boolean fromFirst, AllocationStrategy allocation) {}

    /** One stay in a queue. */
    private static final class Cursor {
        long offset;
        boolean revoked;
    }

    private final Cluster cluster;
    private final Simulation sim;
    private final Settings settings;
    private final Map<String, String> tags;
    private final List<MessageQueue> queues;
    private final IntConsumer listener;
    private final SimProcess process;
    private final String clientId;
    private final RpcClient rpc;
    private final Map<MessageQueue, Cursor> cursors = new LinkedHashMap<>();
    private boolean closed;

    private StockMember(
            Cluster cluster,
            Settings settings,
            Map<String, String> tags,
            List<MessageQueue> queues,
            IntConsumer listener) {
        this.cluster = cluster;
        this.sim = cluster.sim;
        this.settings = settings;
        this.tags = tags;
        this.queues =
                queues.stream().filter(queue -> tags.containsKey(queue.topic())).toList();
        this.listener = listener;
        this.process = sim.newProcess(settings.group(), Cluster.CONSUMER_HOST);
        this.clientId = process.host() + "@" + process.pid();
        this.rpc = process.call(RpcClients::create);
    }

    /** @param queues the routes of at least the subscribed topics */
    static Member start(
            Cluster cluster,
            Settings settings,
            Map<String, String> tagsByTopic,
            List<MessageQueue> queues,
            IntConsumer listener) {
        StockMember member = new StockMember(cluster, settings, tagsByTopic, queues, listener);
        member.process.run(member::sendHeartbeats);
        member.inBackground(member::tickUntilClosed);
        if (settings.mode() == Mode.POP) {
            member.queues.forEach(queue -> member.inBackground(() -> member.popUntilClosed(queue)));
        }
        return new Member(member.process, member::close);
    }

    private void inBackground(Runnable work) {
        var unused = process.spawn(() -> {
                    work.run();
                    return true;
                })
                .whenComplete((done, failure) -> {
                    if (failure != null && process.isAlive()) {
                        sim.fail(failure);
                    }
                });
    }

    private void tickUntilClosed() {
        for (int tick = 0; !closed; tick++) {
            if (tick > 0 && tick % HEARTBEAT_TICKS == 0) {
                sendHeartbeats();
            }
            if (tick % REBALANCE_TICKS == 0 && settings.mode() != Mode.POP) {
                tags.keySet().forEach(this::rebalance);
            }
            if (tick > 0 && tick % COMMIT_TICKS == 0) {
                commitAll();
            }
            sim.sleep(TICK);
        }
    }

    private void close() {
        closed = true;
        commitAll();
        askAllNodes(Command.request(RequestCode.UNREGISTER_CLIENT)
                .with("clientID", clientId)
                .with("consumerGroup", settings.group()));
    }

    private void sendHeartbeats() {
        var subscriptions = new LinkedHashSet<SubscriptionData>();
        tags.forEach((topic, text) -> subscriptions.add(SubscriptionData.ofTags(topic, TagExpression.parse(text), 1)));
        ConsumeFromWhere reported = settings.fromFirst() && settings.mode() != Mode.LITE_PULL
                ? ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET
                : ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET;
        ConsumerData consumer = new ConsumerData(
                settings.group(), settings.mode().type, MessageModel.CLUSTERING, reported, subscriptions, false);
        askAllNodes(Command.request(RequestCode.HEART_BEAT)
                .withBody(new HeartbeatData(clientId, List.of(), List.of(consumer)).toJson()));
    }

    private void rebalance(String topic) {
        List<MessageQueue> ofTopic =
                queues.stream().filter(queue -> queue.topic().equals(topic)).toList();
        Optional<Command> answer = ask(ofTopic.get(0), Command.request(RequestCode.GET_CONSUMER_LIST_BY_GROUP))
                .filter(StockMember::succeeded);
        if (answer.isEmpty()) {
            return;
        }
        List<String> members = BodyCodec.decode(answer.get().body(), ConsumerList.class).consumerIdList().stream()
                .sorted()
                .toList();
        List<MessageQueue> own =
                members.contains(clientId) ? settings.allocation().allocate(clientId, ofTopic, members) : List.of();
        for (MessageQueue queue : ofTopic) {
            if (own.contains(queue) && !cursors.containsKey(queue)) {
                findStart(queue).ifPresent(start -> take(queue, start));
            } else if (!own.contains(queue) && cursors.containsKey(queue)) {
                Cursor cursor = cursors.remove(queue);
                cursor.revoked = true;
                commit(queue, cursor);
            }
        }
    }

    /** Empty after an error; the next rebalance tries again. */
    private Optional<Long> findStart(MessageQueue queue) {
        Optional<Command> answer = ask(queue, Command.request(RequestCode.QUERY_CONSUMER_OFFSET));
        if (answer.isPresent() && answer.get().code() == ResponseCode.QUERY_NOT_FOUND) {
            if (settings.fromFirst()) {
                return Optional.of(0L);
            }
            // This request does not name the consumer group.
            answer = askLeader(queue, Command.request(RequestCode.GET_MAX_OFFSET));
        }
        return answer.filter(StockMember::succeeded).map(found -> found.fields().requiredLong("offset"));
    }

    private void take(MessageQueue queue, long start) {
        Cursor cursor = new Cursor();
        cursor.offset = start;
        cursors.put(queue, cursor);
        inBackground(() -> pullUntilRevoked(queue, cursor));
    }

    private void pullUntilRevoked(MessageQueue queue, Cursor cursor) {
        int longPollWithSubscription = 6;
        while (!cursor.revoked && !closed) {
            Command request = Probe.pull(settings.group(), queue, cursor.offset)
                    .with("sysFlag", longPollWithSubscription)
                    .with("suspendTimeoutMillis", LONG_POLL_MILLIS)
                    .with("subscription", tags.get(queue.topic()))
                    .with("subVersion", 1);
            Optional<Command> answer =
                    askLeader(queue, request).filter(found -> found.fields().get("nextBeginOffset") != null);
            long before = cursor.offset;
            if (answer.isPresent() && !cursor.revoked && !closed) {
                forEachRecord(answer.get(), this::deliver);
                cursor.offset = answer.get().fields().requiredLong("nextBeginOffset");
            }
            if (cursor.offset == before) {
                sim.sleep(TICK);
            }
        }
    }

    private void popUntilClosed(MessageQueue queue) {
        while (!closed) {
            Command request = Command.request(RequestCode.POP_MESSAGE)
                    .with("maxMsgNums", 32)
                    .with("invisibleTime", LEASE_MILLIS)
                    .with("pollTime", LONG_POLL_MILLIS)
                    .with("bornTime", process.currentTimeMillis())
                    .with("initMode", settings.fromFirst() ? 0 : 1)
                    .with("expType", SubscriptionData.TAG)
                    .with("exp", tags.get(queue.topic()))
                    .with("order", "false");
            Optional<Command> answer = ask(queue, request).filter(StockMember::succeeded);
            answer.ifPresentOrElse(
                    popped -> forEachRecord(popped, (records, at) -> {
                        deliver(records, at);
                        acknowledge(queue, MessageRecord.queueOffset(records, at), popped);
                    }),
                    () -> sim.sleep(TICK));
        }
    }

    private void acknowledge(MessageQueue queue, long offset, Command popped) {
        long popTime = popped.fields().requiredLong("popTime");
        String handle = offset + " " + popTime + " " + LEASE_MILLIS + " 0 0 " + queue.brokerName() + " "
                + queue.queueId() + " " + offset;
        ask(
                queue,
                Command.request(RequestCode.ACK_MESSAGE).with("offset", offset).with("extraInfo", handle));
    }

    private static void forEachRecord(Command answer, ObjIntConsumer<byte[]> action) {
        byte[] records = succeeded(answer) ? answer.body() : null;
        for (int at = 0; records != null && at < records.length; at += MessageRecord.totalSize(records, at)) {
            action.accept(records, at);
        }
    }

    private void deliver(byte[] records, int at) {
        listener.accept(Integer.parseInt(
                new String(records, MessageRecord.bodyAt(records, at), MessageRecord.bodyLength(records, at), UTF_8)));
    }

    private void commitAll() {
        new LinkedHashMap<>(cursors).forEach(this::commit);
    }

    private void commit(MessageQueue queue, Cursor cursor) {
        Command request = Probe.about(queue, Command.request(RequestCode.UPDATE_CONSUMER_OFFSET))
                .with("consumerGroup", settings.group())
                .with("commitOffset", cursor.offset);
        leaderOf(queue).ifPresent(leader -> {
            var unused = rpc.sendOneWay(leader, request);
        });
    }

    private void askAllNodes(Command request) {
        queues.stream()
                .map(MessageQueue::brokerName)
                .distinct()
                .flatMap(name -> cluster.group(name).orElseThrow().nodes.stream())
                .forEach(node -> invoke(node.address(), request));
    }

    private Optional<Command> ask(MessageQueue queue, Command request) {
        return askLeader(queue, request.with("consumerGroup", settings.group()));
    }

    private Optional<Command> askLeader(MessageQueue queue, Command request) {
        return leaderOf(queue).flatMap(leader -> invoke(leader, Probe.about(queue, request)));
    }

    private Optional<String> leaderOf(MessageQueue queue) {
        return cluster.group(queue.brokerName()).flatMap(Group::servingLeader).map(Cluster.Node::address);
    }

    private Optional<Command> invoke(String address, Command request) {
        return sim.join(rpc.invoke(address, request, TIMEOUT).handle((answer, failure) -> Optional.ofNullable(answer)));
    }

    private static boolean succeeded(Command answer) {
        return answer.code() == ResponseCode.SUCCESS;
    }
}
