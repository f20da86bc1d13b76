package io.triadmq.client.testing;

import io.triadmq.protocol.body.BrokerData;
import io.triadmq.protocol.body.QueueData;
import io.triadmq.protocol.body.TopicRouteData;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.message.StoredMessage;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.ConnectionListener;
import io.triadmq.protocol.transport.NettyRpcServer;
import io.triadmq.protocol.transport.RequestRouter;
import io.triadmq.protocol.transport.Responder;
import io.triadmq.protocol.transport.RpcServerConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A fake NameServer and broker group in the test's process, reached over real connections. All nodes share one state
 * under one lock, so there is no replication lag. Tests use it to see how clients behave when nodes die, lose
 * leadership, lose responses or freeze. Node 0 is the first leader.
 */
public final class FakeCluster implements AutoCloseable {
    public static final String GROUP = "broker-a";

    final Object lock = new Object();
    final FakeState state = new FakeState();
    final List<FakeNode> nodes = new ArrayList<>();
    final ScheduledExecutorService timer = Executors.newScheduledThreadPool(1, task -> {
        Thread thread = new Thread(task, "fake-cluster-timer");
        thread.setDaemon(true);
        return thread;
    });
    private final NettyRpcServer nameServer;
    private final Set<Runnable> watchers = ConcurrentHashMap.newKeySet();
    private int leader;
    private long revision = 1;
    private boolean autoCreate = true;
    private boolean registered = true;
    private boolean failing;
    private int failedRouteRequests;
    private @Nullable String forbidden;
    long suggested;

    /** The number of route requests, by topic. */
    private final Map<String, Integer> routeRequests = new HashMap<>();

    public FakeCluster(int size) throws IOException {
        nameServer = NettyRpcServer.start(
                RpcServerConfig.of("127.0.0.1", List.of(0)),
                RequestRouter.builder()
                        .on(RequestCode.GET_ROUTEINFO_BY_TOPIC, this::route)
                        .on(TriadCode.WATCH_ROUTES, this::watch)
                        .build(),
                ConnectionListener.NONE);
        for (int i = 0; i < size; i++) {
            FakeNode node = new FakeNode(this, i);
            node.start();
            nodes.add(node);
        }
    }

    public String nameServers() {
        return "127.0.0.1:" + nameServer.ports().get(0);
    }

    public void createTopic(String topic, int queues) {
        synchronized (lock) {
            state.createTopic(topic, queues);
        }
        routesChanged();
    }

    /** Denies access to a topic: the nodes refuse heartbeats that subscribe to it. */
    public void forbid(String topic) {
        synchronized (lock) {
            forbidden = topic;
        }
    }

    boolean isForbidden(String topic) {
        synchronized (lock) {
            return topic.equals(forbidden);
        }
    }

    public void forbidAutoCreate() {
        synchronized (lock) {
            autoCreate = false;
        }
    }

    /** Simulates a NameServer restart: it has no routes until the brokers register again after the given time. */
    public void restartNameServer(long silentMillis) {
        setRegistered(false);
        timer.schedule(() -> setRegistered(true), silentMillis, TimeUnit.MILLISECONDS);
    }

    /** Sets whether the NameServer answers route requests with an error. */
    public void failNameServer(boolean fail) {
        synchronized (lock) {
            failing = fail;
            failedRouteRequests = 0;
        }
    }

    /** Returns the number of failed route requests since the last call of {@link #failNameServer}. */
    public int failedRouteRequests() {
        synchronized (lock) {
            return failedRouteRequests;
        }
    }

    /** How often the NameServer was asked for the route of a topic. */
    public int routeRequests(String topic) {
        synchronized (lock) {
            return routeRequests.getOrDefault(topic, 0);
        }
    }

    private void setRegistered(boolean known) {
        synchronized (lock) {
            registered = known;
        }
        routesChanged();
    }

    boolean mayCreate() {
        return autoCreate;
    }

    public int leader() {
        synchronized (lock) {
            return leader;
        }
    }

    public FakeNode node(int index) {
        return nodes.get(index);
    }

    public FakeNode leaderNode() {
        return nodes.get(leader());
    }

    /** Kills the leader and elects the next node after a while, as an election would. */
    public int failOver(long electionMillis) throws IOException {
        int old = leader();
        loseLeader();
        node(old).kill();
        timer.schedule(() -> elect((old + 1) % nodes.size()), electionMillis, TimeUnit.MILLISECONDS);
        return old;
    }

    public void awaitLeader() {
        while (leader() < 0) {
            Thread.onSpinWait();
        }
    }

    public void timerAfter(long millis, Runnable what) {
        timer.schedule(what, millis, TimeUnit.MILLISECONDS);
    }

    /** Leaves the broker group without a leader. Running nodes hold requests until the next election. */
    public void loseLeader() {
        synchronized (lock) {
            leader = -1;
        }
        routesChanged();
    }

    public void elect(int index) {
        synchronized (lock) {
            leader = index;
        }
        nodes.forEach(FakeNode::serveHeld);
        routesChanged();
    }

    /** Sets the broker id that pull responses suggest for the next pull. */
    public void suggest(long brokerId) {
        synchronized (lock) {
            suggested = brokerId;
        }
    }

    /** The messages of a queue, as consumers get them. */
    public List<StoredMessage> messages(String topic, int queueId) {
        List<StoredMessage> messages = new ArrayList<>();
        synchronized (lock) {
            for (byte[] record : state.queue(topic, queueId).records) {
                messages.add(StoredMessage.decode(record, 0));
            }
        }
        return messages;
    }

    /** A message as it is stored. */
    public byte[] record(String topic, int queueId, int offset) {
        synchronized (lock) {
            return state.queue(topic, queueId).records.get(offset);
        }
    }

    /** The size of all messages that a consumer group has pulled. */
    public long pulledBytes(String group) {
        synchronized (lock) {
            return state.pulledBytes.getOrDefault(group, 0L);
        }
    }

    public boolean hasTopic(String topic) {
        synchronized (lock) {
            return state.topics.containsKey(topic);
        }
    }

    /** The saved offset of a group, -1 when there is none. */
    public long savedOffset(String group, String topic, int queueId) {
        synchronized (lock) {
            return state.offsets.getOrDefault(FakeState.key(group, topic, queueId), -1L);
        }
    }

    /** Returns the number of POP messages in a queue that the consumer group has received and not acknowledged. */
    public int taken(String group, String topic, int queueId) {
        synchronized (lock) {
            FakeState.Share share = state.shares.get(FakeState.key(group, topic, queueId));
            return share == null ? 0 : share.leases.size();
        }
    }

    /** Resets a consumer group's offset. Running consumers learn of the reset with their next pull. */
    public void resetOffset(String group, String topic, int queueId, long offset) {
        synchronized (lock) {
            state.offsets.put(FakeState.key(group, topic, queueId), offset);
            state.resets.put(FakeState.key(group, topic, queueId), offset);
            state.lastResets.merge(FakeState.key(group, topic, queueId), 1L, Long::sum);
        }
        nodes.forEach(FakeNode::wake);
    }

    /** Returns whether a consumer has resumed at the offset of the last reset. */
    public boolean resetIsNoticed(String group, String topic, int queueId) {
        synchronized (lock) {
            return !state.resets.containsKey(FakeState.key(group, topic, queueId));
        }
    }

    void routesChanged() {
        synchronized (lock) {
            revision++;
        }
        for (Runnable watcher : List.copyOf(watchers)) {
            watcher.run();
        }
    }

    private void watch(Connection connection, Command request, Responder responder) {
        Runnable[] watcher = new Runnable[1];
        watcher[0] = () -> {
            if (watchers.remove(watcher[0])) {
                synchronized (lock) {
                    responder.respond(revision(request));
                }
            }
        };
        synchronized (lock) {
            if (!Long.toString(revision).equals(request.fields().get("rev"))) {
                responder.respond(revision(request));
                return;
            }
            watchers.add(watcher[0]);
        }
        timer.schedule(watcher[0], request.fields().requiredLong("waitMillis"), TimeUnit.MILLISECONDS);
    }

    private Command revision(Command request) {
        return Command.response(request, ResponseCode.SUCCESS).with("rev", revision);
    }

    private void route(Connection connection, Command request, Responder responder) {
        String topic = request.fields().required("topic");
        synchronized (lock) {
            routeRequests.merge(topic, 1, Integer::sum);
            if (failing) {
                failedRouteRequests++;
                responder.respond(Command.response(request, ResponseCode.SYSTEM_ERROR, "out of order"));
                return;
            }
            int queues = queuesOf(topic);
            if (queues == 0 || !registered) {
                responder.respond(Command.response(request, ResponseCode.TOPIC_NOT_EXIST, "no route of " + topic));
                return;
            }
            TreeMap<Long, String> members = new TreeMap<>();
            for (FakeNode node : nodes) {
                if (node.index() == leader) {
                    members.put(0L, node.address());
                } else if (node.isListed()) {
                    members.put(node.index() + 1L, node.address());
                }
            }
            TopicRouteData route = new TopicRouteData(
                    List.of(new BrokerData("c", GROUP, members)), List.of(new QueueData(GROUP, queues, queues, 6, 0)));
            responder.respond(Command.response(request, ResponseCode.SUCCESS).withBody(route.toJson()));
        }
    }

    private int queuesOf(String topic) {
        if (topic.equals(SystemTopic.SELF_TEST)) {
            return 1;
        }
        return topic.equals(SystemTopic.TEMPLATE) && autoCreate
                ? 8
                : state.topics.getOrDefault(topic, List.of()).size();
    }

    @Override
    public void close() {
        timer.shutdownNow();
        nodes.forEach(FakeNode::kill);
        nameServer.close();
    }
}
