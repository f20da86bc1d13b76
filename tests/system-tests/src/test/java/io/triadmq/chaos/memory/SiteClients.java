package io.triadmq.chaos.memory;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.client.consume.PullConsumerBuilder;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.client.consume.SharedConsumerBuilder;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cluster.NodePlan;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * The applications of a site. Each consumer group reads four topics of its own, and each client has its own connections. All of them
 * come from one address, as behind a NAT gateway. Used by one thread.
 */
final class SiteClients implements AutoCloseable {
    static final int TOPICS_PER_GROUP = 4;
    static final int QUEUES = 8;

    private static final int PRODUCERS = 4;
    private static final int PARALLEL_STARTS = 32;

    enum Kind {
        CONCURRENT,
        ORDERLY,
        BROADCASTING,
        PULL,
        SHARED,
        GRPC;

        static Kind of(int group) {
            return values()[group % values().length];
        }
    }

    /** The numbers of the messages that no consumer has got yet. */
    final Set<Integer> unconsumed = ConcurrentHashMap.newKeySet();

    /** Failed sends, and the refusals that gRPC clients got. */
    final Queue<String> failures = new ConcurrentLinkedQueue<>();

    private final SiteCluster cluster;
    private final Path directory;
    private final List<Producer> producers;
    private final List<AutoCloseable> consumers = new ArrayList<>();
    private final Queue<PullConsumer> polled = new ConcurrentLinkedQueue<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService starter = Executors.newFixedThreadPool(PARALLEL_STARTS);
    private final AtomicInteger grpcClients = new AtomicInteger();
    private int sent;

    SiteClients(SiteCluster cluster, Path directory) {
        this.cluster = cluster;
        this.directory = directory;
        this.producers = IntStream.range(0, PRODUCERS)
                .mapToObj(n -> Producer.builder("producer" + n)
                        .nameServers(cluster.nodes.nameServerAddresses())
                        .sendTimeout(SiteCluster.TIMEOUT)
                        .build())
                .toList();
        var unused = timer.scheduleWithFixedDelay(this::poll, 250, 250, TimeUnit.MILLISECONDS);
    }

    static List<String> topicsOf(int group) {
        return IntStream.range(0, TOPICS_PER_GROUP)
                .mapToObj(n -> "department-" + group + "-events-" + n)
                .toList();
    }

    /** Starts further members in each of the consumer groups. */
    void startMembers(List<Integer> groups, int members) throws Exception {
        List<Callable<AutoCloseable>> starts = new ArrayList<>();
        for (int member = 0; member < members; member++) {
            groups.forEach(group -> starts.add(() -> startMember(group)));
        }
        for (Future<AutoCloseable> started : starter.invokeAll(starts)) {
            consumers.add(started.get());
        }
    }

    private AutoCloseable startMember(int number) {
        String group = "department-" + number + "-service";
        String nameServers = cluster.nodes.nameServerAddresses();
        List<String> topics = topicsOf(number);
        PushConsumerBuilder push = PushConsumer.builder(group)
                .nameServers(nameServers)
                .startPosition(StartPosition.first())
                .threads(1);
        topics.forEach(topic -> push.subscribe(topic, "*"));
        return switch (Kind.of(number)) {
            case CONCURRENT -> startConcurrent(push);
            case BROADCASTING ->
                startConcurrent(
                        push.broadcasting(directory.resolve(UUID.randomUUID().toString())));
            case ORDERLY ->
                push.startOrderly(messages -> {
                    messages.forEach(this::consumed);
                    return OrderlyListener.Result.SUCCESS;
                });
            case PULL -> {
                PullConsumerBuilder pull =
                        PullConsumer.builder(group).nameServers(nameServers).startPosition(StartPosition.first());
                topics.forEach(topic -> pull.subscribe(topic, "*"));
                PullConsumer consumer = pull.build();
                polled.add(consumer);
                yield consumer;
            }
            case SHARED -> {
                SharedConsumerBuilder shared = SharedConsumer.builder(group)
                        .nameServers(nameServers)
                        .startPosition(StartPosition.first())
                        .threads(1);
                topics.forEach(topic -> shared.subscribe(topic, "*"));
                yield shared.start(message -> {
                    consumed(message);
                    return SharedListener.Result.SUCCESS;
                });
            }
            case GRPC -> {
                List<NodePlan> brokers = cluster.brokers();
                int port = brokers.get(grpcClients.getAndIncrement() % brokers.size())
                        .grpcPort();
                yield new GrpcPushConsumer(port, group, timer, this::consumed, failures::add).start(topics);
            }
        };
    }

    private PushConsumer startConcurrent(PushConsumerBuilder builder) {
        return builder.startConcurrent(messages -> {
            messages.forEach(this::consumed);
            return ConcurrentListener.Result.SUCCESS;
        });
    }

    private void poll() {
        for (PullConsumer consumer : polled) {
            try {
                consumer.poll(Duration.ZERO).forEach(this::consumed);
            } catch (RuntimeException e) {
                failures.add(e.toString());
            }
        }
    }

    private void consumed(ReceivedMessage message) {
        consumed(new String(message.body(), StandardCharsets.UTF_8));
    }

    private void consumed(String body) {
        unconsumed.remove(Integer.valueOf(body.strip()));
    }

    /** Sends one message to each queue of the consumer groups, and waits for the results. */
    void sendToEveryQueue(List<Integer> groups, int bodyBytes) {
        for (int group : groups) {
            List<CompletableFuture<?>> sends = new ArrayList<>();
            for (int queue = 0; queue < TOPICS_PER_GROUP * QUEUES; queue++) {
                sends.add(send(group, queue, bodyBytes));
            }
            sends.forEach(CompletableFuture::join);
        }
    }

    /** @param queue counts through the queues of all topics of the consumer group */
    CompletableFuture<?> send(int group, int queue, int bodyBytes) {
        String topic = topicsOf(group).get(queue / QUEUES);
        int number = sent++;
        unconsumed.add(number);
        byte[] body = (number + " ".repeat(bodyBytes)).getBytes(StandardCharsets.UTF_8);
        return producers
                .get(group % PRODUCERS)
                .sendAsync(new Message(topic, body), new MessageQueue(topic, SiteCluster.GROUP, queue % QUEUES))
                .handle((result, failure) -> {
                    if (failure != null) {
                        failures.add(failure.toString());
                    }
                    return number;
                });
    }

    /** Closes the oldest consumers. */
    void stopMembers(int count) throws InterruptedException {
        List<AutoCloseable> oldest = consumers.subList(0, count);
        polled.removeIf(oldest::contains);
        CompletableFuture.runAsync(() -> {}, timer).join(); // a running poll must end first
        var unused = starter.invokeAll(oldest.stream()
                .map(consumer -> (Callable<AutoCloseable>) () -> {
                    consumer.close();
                    return consumer;
                })
                .toList());
        oldest.clear();
    }

    @Override
    public void close() {
        try {
            stopMembers(consumers.size());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        producers.forEach(Producer::close);
        timer.shutdownNow();
        starter.shutdownNow();
    }
}
