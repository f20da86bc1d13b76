package io.triadmq.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.Code;
import io.grpc.StatusRuntimeException;
import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.TestNode;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.QueueProgress;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.produce.Producer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The whole life of a lane on three real nodes, under load, with orderly, concurrent and gRPC consumers. */
@Tag("system")
@Tag("long")
final class LanesUnderLoadIT {
    private static final String TOPIC = "Orders";
    private static final String LANE = "test";
    private static final int KEYS = 16;
    private static final int SENDERS = 4;
    private static final int MESSAGES_PER_PHASE = 2_000;

    private enum Kind {
        ORDERLY,
        CONCURRENT,
        GRPC;

        String group(boolean lane) {
            return name() + (lane ? "-" + LANE : "");
        }
    }

    /** The numbers of a key's messages grow. */
    private record Event(int key, long number, boolean inLane) {
        static Event parse(String body) {
            String[] parts = body.split(" ", -1);
            return new Event(Integer.parseInt(parts[0]), Long.parseLong(parts[1]), Boolean.parseBoolean(parts[2]));
        }

        byte[] body() {
            return (key + " " + number + " " + inLane).getBytes(UTF_8);
        }
    }

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Set<Event> acknowledged = ConcurrentHashMap.newKeySet();
    private final Map<String, Queue<Event>> handled = new ConcurrentHashMap<>();
    private final AtomicLong numbers = new AtomicLong();
    private final Map<String, AutoCloseable> members = new HashMap<>();

    private volatile boolean sending;
    private volatile boolean marking;
    private List<Future<?>> senders = List.of();

    private TestCluster cluster;
    private TestGroup brokers;
    private Admin admin;

    @Test
    void eachMessage_isHandledByExactlyTheRightConsumerGroup_inItsKeysOrder(@TempDir Path root) throws Exception {
        try (TestCluster started = GrpcGroups.cluster(root, 3, Map.of());
                Admin client = new Admin(started.nameServers(), Waits.TIMEOUT);
                Producer producer = Producer.builder("shop")
                        .nameServers(started.nameServers())
                        .sendTimeout(Waits.TIMEOUT)
                        .build()) {
            cluster = started;
            brokers = started.group(0);
            admin = client;
            try {
                live(producer);
            } finally {
                sending = false;
                for (AutoCloseable member : members.values()) {
                    member.close();
                }
                threads.shutdownNow();
            }
        }
        for (Kind kind : Kind.values()) {
            judge(kind, /* lane= */ false);
            judge(kind, /* lane= */ true);
        }
    }

    private void live(Producer producer) throws Exception {
        RootClient.createTopic(cluster, TOPIC, 4);
        for (Kind kind : Kind.values()) {
            admin.consumerGroups().put(specOf(kind, /* lane= */ false));
        }
        startMembers(/* lane= */ false);
        startLoad(producer);
        awaitLoad();

        createLanes();
        marking = true;
        awaitLoad();
        startMembers(/* lane= */ true);
        for (TestNode node : brokers.nodes()) {
            awaitLoad();
            node.restart();
            brokers.settled();
        }

        stopCanaries();
        awaitLoad();
        TestNode killed = brokers.node(brokers.leader());
        killed.kill();
        awaitLoad();
        killed.start();
        brokers.settled();
        stopLoad();
        awaitHandled(/* lane= */ false);
        for (Kind kind : Kind.values()) {
            Waits.until("no lag of " + kind, () -> lagOf(kind.group(false)) == 0);
            long waiting = missing(kind, /* lane= */ true).size();
            assertTrue(waiting > 0);
            Waits.until("a lag of " + waiting + " in the lane of " + kind, () -> lagOf(kind.group(true)) == waiting);
        }

        startLoad(producer);
        for (Kind kind : Kind.values()) {
            admin.consumerGroups().delete(kind.group(true), /* withOffsets= */ true);
        }
        awaitLoad();
        Waits.until(
                "lane-missing",
                () -> brokers.broker(brokers.leader()).status().conditions().stream()
                                .filter(condition -> condition.kind().equals("lane-missing"))
                                .count()
                        == Kind.values().length);

        createLanes();
        startMembers(/* lane= */ true);
        awaitLoad();
        stopLoad();
        awaitHandled(/* lane= */ false);
        awaitHandled(/* lane= */ true);
    }

    private static GroupSpec specOf(Kind kind, boolean lane) {
        return GroupSpec.of(kind.group(lane)).withOrderPerKey(kind == Kind.GRPC);
    }

    private void createLanes() {
        for (Kind kind : Kind.values()) {
            admin.consumerGroups().put(specOf(kind, /* lane= */ true).asLaneOf(kind.group(false), LANE));
        }
    }

    private long lagOf(String group) {
        return admin.progress(group, TOPIC).stream()
                .mapToLong(QueueProgress::lag)
                .sum();
    }

    private void startLoad(Producer producer) {
        sending = true;
        senders = IntStream.range(0, SENDERS)
                .<Future<?>>mapToObj(sender -> threads.submit(() -> send(producer, sender)))
                .toList();
    }

    /** Each sender has its own keys, and each key has messages for both. */
    private void send(Producer producer, int sender) {
        for (int round = 0; sending; round++) {
            Event event =
                    new Event((round * SENDERS + sender) % KEYS, numbers.incrementAndGet(), marking && round % 3 == 0);
            Message message = new Message(TOPIC, event.body()).withShardingKey("key-" + event.key());
            producer.send(event.inLane() ? message.withLane(LANE) : message);
            acknowledged.add(event);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(4));
        }
    }

    private void awaitLoad() {
        int goal = acknowledged.size() + MESSAGES_PER_PHASE;
        Waits.until(goal + " sends", () -> acknowledged.size() >= goal);
    }

    private void stopLoad() throws Exception {
        sending = false;
        for (Future<?> sender : senders) {
            sender.get();
        }
    }

    private void startMembers(boolean lane) {
        for (Kind kind : Kind.values()) {
            String group = kind.group(lane);
            Queue<Event> events = handled.computeIfAbsent(group, _ -> new ConcurrentLinkedQueue<>());
            Consumer<ReceivedMessage> handle = message -> events.add(Event.parse(new String(message.body(), UTF_8)));
            PushConsumerBuilder builder = PushConsumer.builder(group)
                    .nameServers(cluster.nameServers())
                    .subscribe(TOPIC, "*");
            if (lane) {
                builder.lane(LANE);
            }
            members.put(
                    group,
                    switch (kind) {
                        case ORDERLY ->
                            builder.startOrderly(messages -> {
                                messages.forEach(handle);
                                return OrderlyListener.Result.SUCCESS;
                            });
                        case CONCURRENT ->
                            builder.startConcurrent(messages -> {
                                messages.forEach(handle);
                                return ConcurrentListener.Result.SUCCESS;
                            });
                        case GRPC -> startGrpc(group, events);
                    });
        }
    }

    /** Makes the calls of an SDK's SimpleConsumer, and turns to the next node after a failure. */
    private AutoCloseable startGrpc(String group, Queue<Event> events) {
        List<GrpcConsumer> nodes = IntStream.range(0, 3)
                .mapToObj(node -> new GrpcConsumer(GrpcClient.of(brokers, node), group, TOPIC))
                .toList();
        AtomicBoolean running = new AtomicBoolean(true);
        Future<?> loop = threads.submit(() -> {
            for (int node = 0; running.get(); ) {
                if (!receive(nodes.get(node), events)) {
                    node = (node + 1) % nodes.size();
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
                }
            }
        });
        return () -> {
            running.set(false);
            loop.get();
        };
    }

    private static boolean receive(GrpcConsumer consumer, Queue<Event> events) {
        try {
            GrpcConsumer.Received received = consumer.receive(consumer.simple()
                    .setInvisibleDuration(GrpcConsumer.millis(10_000))
                    .setLongPollingTimeout(GrpcConsumer.millis(500)));
            received.messages()
                    .forEach(message -> events.add(Event.parse(message.getBody().toStringUtf8())));
            if (!received.messages().isEmpty()) {
                consumer.ack(
                        received.messages().stream().map(GrpcConsumer::handleOf).toList());
            }
            return received.status().getCode() == Code.OK || received.status().getCode() == Code.MESSAGE_NOT_FOUND;
        } catch (StatusRuntimeException nodeIsDown) {
            return false;
        }
    }

    /** Lets them catch up first, so that no handled message counts as lag. */
    private void stopCanaries() throws Exception {
        marking = false;
        awaitLoad();
        for (Kind kind : Kind.values()) {
            Waits.until("no lag in the lane of " + kind, () -> lagOf(kind.group(true)) == 0);
            members.remove(kind.group(true)).close();
        }
        marking = true;
    }

    private Set<Event> missing(Kind kind, boolean lane) {
        Set<Event> missing = acknowledged.stream()
                .filter(event -> event.inLane() == lane)
                .collect(Collectors.toCollection(HashSet::new));
        handled.get(kind.group(lane)).forEach(missing::remove);
        return missing;
    }

    private void awaitHandled(boolean lane) {
        for (Kind kind : Kind.values()) {
            Waits.until(
                    "all messages of " + kind.group(lane),
                    () -> missing(kind, lane).isEmpty());
        }
    }

    /** A failover may repeat a delivery, so the order is that of the first deliveries. */
    private void judge(Kind kind, boolean lane) {
        String group = kind.group(lane);
        List<Event> first = handled.get(group).stream().distinct().toList();
        System.out.println(group + " handled " + first.size() + " of " + acknowledged.size()
                + " messages, and repeated " + (handled.get(group).size() - first.size()));
        assertEquals(
                List.of(),
                first.stream().filter(event -> event.inLane() != lane).limit(10).toList(),
                group + " got messages of the other one");
        Map<Integer, Long> last = new HashMap<>();
        for (Event event : kind == Kind.CONCURRENT ? List.<Event>of() : first) {
            Long before = last.put(event.key(), event.number());
            assertTrue(
                    before == null || before < event.number(),
                    () -> group + " got " + event + " after number " + before);
        }
    }
}
