package io.triadmq.bench.site.process;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** The process that sends to a site's topics and times the sends, apart from the thousands of threads of the site's clients. */
public final class SendTimer {
    /** Has one consumer, in this process. */
    public static final String PROBE_TOPIC = "probe";

    /** Long, so that a slow send is measured and does not fail. */
    static final Duration SEND_TIMEOUT = Duration.ofSeconds(90);

    private static final int TOPICS_PER_SENDER = SiteSize.SERVICES_PER_SENDER * SiteSize.TOPICS_PER_SERVICE;

    /** A producer's first send to a topic blocks for 300 ms if some broker group lacks that topic. */
    private static final int TOPICS_IN_PARALLEL = 64;

    private static final int SECONDS_BETWEEN_SENDS_OF_A_SERVICE = 5;

    private final SiteSize size;
    private final List<String> topics;
    private final List<Producer> producers;
    private final Map<Integer, CompletableFuture<Long>> probes = new ConcurrentHashMap<>();
    private final AtomicLong slowestNanos = new AtomicLong();
    private volatile boolean stopped;

    private SendTimer(String nameServer, SiteSize size) {
        this.size = size;
        this.topics = size.topics();
        this.producers = IntStream.range(0, size.senders())
                .mapToObj(n -> Producer.builder("sender-" + n)
                        .nameServers(nameServer)
                        .sendTimeout(SEND_TIMEOUT)
                        .build())
                .toList();
        PushConsumer.builder("probe")
                .nameServers(nameServer)
                .subscribe(PROBE_TOPIC, "*")
                .startPosition(StartPosition.first())
                .startConcurrent(messages -> {
                    messages.forEach(message ->
                            deliveryOf(ByteBuffer.wrap(message.body()).getInt()).complete(System.nanoTime()));
                    return ConcurrentListener.Result.SUCCESS;
                });
    }

    /** @param args the NameServer and the size */
    public static void main(String[] args) throws Exception {
        FutureTask<SendTimer> timer = new FutureTask<>(() -> new SendTimer(args[0], SiteSize.valueOf(args[1])));
        CountingTransport.forClients(args[0]).newThread(timer).start();
        CommandLoop.serve((name, numbers) -> timer.get().run(name, numbers));
    }

    private String run(String name, int[] numbers) throws Exception {
        return switch (name) {
            case "round" -> sendRound(numbers[0], numbers[1]);
            case "probe" -> probe(numbers[0]);
            case "traffic" -> sendSteadily();
            case "stop" -> {
                stopped = true;
                yield "";
            }
            case "slowest" -> Long.toString(TimeUnit.NANOSECONDS.toMillis(slowestNanos.getAndSet(0)));
            default -> throw new IllegalArgumentException("no command " + name);
        };
    }

    private String sendRound(int round, int messagesPerTopic) {
        ExecutorService pool = Executors.newFixedThreadPool(TOPICS_IN_PARALLEL);
        try {
            IntStream.range(0, topics.size())
                    .mapToObj(topic ->
                            CompletableFuture.runAsync(() -> sendAndWait(topic, round, messagesPerTopic), pool))
                    .toList()
                    .forEach(CompletableFuture::join);
            return "";
        } finally {
            pool.shutdownNow();
        }
    }

    private void sendAndWait(int topic, int round, int messages) {
        IntStream.range(0, messages)
                .mapToObj(number -> send(topic, round, number, System.nanoTime()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    /** Sends one message, and returns the time of its delivery. On Linux, all processes share the clock of {@code nanoTime}. */
    private String probe(int id) throws Exception {
        producers.get(0).send(new Message(PROBE_TOPIC, Receipts.body(id, 0)));
        return deliveryOf(id).get(SEND_TIMEOUT.toSeconds(), TimeUnit.SECONDS).toString();
    }

    private CompletableFuture<Long> deliveryOf(int probe) {
        return probes.computeIfAbsent(probe, unused -> new CompletableFuture<>());
    }

    /** Sends until it is stopped. Returns the number of sends, the number of failures, and the slowest send in ms. */
    private String sendSteadily() throws InterruptedException {
        long interval = TimeUnit.SECONDS.toNanos(SECONDS_BETWEEN_SENDS_OF_A_SERVICE) / size.services();
        Random random = new Random(1);
        List<CompletableFuture<Long>> sends = new ArrayList<>();
        for (long due = System.nanoTime(); !stopped; due += interval) {
            TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
            sends.add(send(random.nextInt(topics.size()), Receipts.UNCHECKED, random.nextInt(SiteSize.QUEUES), due));
        }
        long failures = 0;
        long slowest = 0;
        for (CompletableFuture<Long> send : sends) {
            try {
                slowest = Math.max(slowest, send.get());
            } catch (ExecutionException e) {
                System.err.println("a send failed: " + e.getCause());
                failures++;
            }
        }
        return sends.size() + " " + failures + " " + TimeUnit.NANOSECONDS.toMillis(slowest);
    }

    /** Completes with the nanoseconds since the send was due, so a blocked caller counts too. */
    private CompletableFuture<Long> send(int topic, int round, int number, long due) {
        Message message =
                new Message(topics.get(topic), Receipts.body(round, number)).withShardingKey(topic + "-" + number);
        return producers.get(topic / TOPICS_PER_SENDER).sendAsync(message).thenApply(result -> {
            long nanos = System.nanoTime() - due;
            slowestNanos.accumulateAndGet(nanos, Math::max);
            return nanos;
        });
    }
}
