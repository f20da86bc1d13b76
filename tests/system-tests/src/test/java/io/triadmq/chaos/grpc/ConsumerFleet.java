package io.triadmq.chaos.grpc;

import io.triadmq.chaos.program.LineProcess;
import io.triadmq.chaos.stock.StockProcess;
import io.triadmq.chaos.stock.StockVersion;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.ops.cluster.LocalCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Starts consumers of every {@link ConsumerKind} with the same behaviour: each reports {@code topic:body}, fails at the first
 * delivery of a message tagged {@link #FAIL_ONCE}, and does not finish one tagged {@link #HELD}. Thread-safe.
 */
final class ConsumerFleet implements AutoCloseable {
    static final String FAIL_ONCE = "once";
    static final String HELD = "held";

    private final Map<String, Consumer<String>> stockListeners = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final LocalCluster cluster;
    private final LineProcess stock;
    private final SdkDriver sdk;

    ConsumerFleet(LocalCluster cluster, Path directory) throws IOException {
        this.cluster = cluster;
        this.stock = StockProcess.start(
                StockVersion.V5_5_1,
                cluster.nameServerAddresses(),
                directory,
                "driver",
                this::onStockLine,
                "-Drocketmq.client.rebalance.waitInterval=2000",
                "-Drocketmq.client.rebalance.lockInterval=2000",
                "-Ddriver.pollNameServerMillis=2000");
        this.sdk = new SdkDriver(Sdk.JAVA, directory);
    }

    /** @param name of the consumer group, and of its topic */
    AutoCloseable start(ConsumerKind kind, String name, Consumer<String> arrived) throws InterruptedException {
        return switch (kind) {
            case PUSH, ORDERLY, PULL, POP -> startStock(kind, name, arrived);
            case GRPC_SIMPLE, FIFO_SIMPLE -> startSdk(true, name, name, arrived);
            case GRPC_PUSH, FIFO_PUSH -> startSdk(false, name, name, arrived);
            case TRIAD_PULL -> startPolling(name, arrived);
            case TRIAD_PUSH, TRIAD_SHARED -> startTriad(kind, name, arrived);
        };
    }

    private AutoCloseable startStock(ConsumerKind kind, String name, Consumer<String> arrived) {
        stockListeners.put("#" + name, arrived);
        stock.say(String.join(" ", "#" + name, "join", kind.name().toLowerCase(Locale.ROOT), name, name));
        return () -> stock.say("leave " + name);
    }

    private void onStockLine(String line) {
        String[] words = line.split(" ", -1);
        Consumer<String> listener = stockListeners.get(words[0]);
        if (listener != null && !words[1].equals("END")) {
            listener.accept(words[1].equals("RECV") ? words[8] + ":" + words[2] : line);
        }
    }

    AutoCloseable startSdk(boolean simple, String group, String topic, Consumer<String> arrived)
            throws InterruptedException {
        SdkClient client = sdk.start(
                simple ? "simple" : "push",
                Fields.of("endpoints", cluster.grpcEndpoints())
                        .with("tls", false)
                        .with("timeoutMillis", 30_000)
                        .with("group", group)
                        .with("topic", topic)
                        .with("awaitMillis", 5_000)
                        .with("failOnceTag", FAIL_ONCE)
                        .with("holdTag", HELD));
        Set<String> failed = ConcurrentHashMap.newKeySet();
        Future<?> loop = threads.submit(() -> {
            while (true) {
                try {
                    for (Fields message : simple ? client.receiveOnce(8) : client.next(1)) {
                        arrived.accept(message.get("topic") + ":" + message.text());
                        if (simple) {
                            finish(client, message, failed);
                        }
                    }
                } catch (SdkException refused) {
                    // An application asks again while its consumer group is paused or its topic is missing.
                    TimeUnit.SECONDS.sleep(1);
                }
            }
        });
        return () -> {
            loop.cancel(true);
            // The SDK waits for its long polls.
            var unused = threads.submit(() -> client.call("close", Fields.NONE));
        };
    }

    private static void finish(SdkClient client, Fields message, Set<String> failed) throws InterruptedException {
        if (message.get("tag").equals(FAIL_ONCE) && failed.add(message.id())) {
            client.call("hide", Fields.of("id", message.id()).with("invisibleMillis", 1));
        } else if (!message.get("tag").equals(HELD)) {
            client.ack(message);
        }
    }

    private AutoCloseable startPolling(String name, Consumer<String> arrived) {
        PullConsumer consumer = PullConsumer.builder(name)
                .nameServers(cluster.nameServerAddresses())
                .subscribe(name, "*")
                .readRetries()
                .build();
        Future<?> loop = threads.submit(() -> {
            while (!Thread.currentThread().isInterrupted()) {
                List<ReceivedMessage> messages = consumer.poll(Duration.ofSeconds(1));
                for (ReceivedMessage message : messages) {
                    arrived.accept(message.topic() + ":" + new String(message.body(), StandardCharsets.UTF_8));
                    if (HELD.equals(message.tag())) {
                        return;
                    }
                }
                try {
                    consumer.commit();
                } catch (RequestFailedException refused) {
                    // The next round commits again, for example after the topic is back.
                }
            }
        });
        return () -> {
            loop.cancel(true);
            consumer.close();
        };
    }

    private AutoCloseable startTriad(ConsumerKind kind, String name, Consumer<String> arrived) {
        Set<String> failed = ConcurrentHashMap.newKeySet();
        CompletableFuture<Boolean> closing = new CompletableFuture<>();
        Predicate<ReceivedMessage> consume = message -> {
            arrived.accept(message.topic() + ":" + new String(message.body(), StandardCharsets.UTF_8));
            return HELD.equals(message.tag())
                    ? closing.join()
                    : !(FAIL_ONCE.equals(message.tag()) && failed.add(message.msgId()));
        };
        AutoCloseable consumer = kind == ConsumerKind.TRIAD_PUSH
                ? PushConsumer.builder(name)
                        .nameServers(cluster.nameServerAddresses())
                        .subscribe(name, "*")
                        .startPosition(StartPosition.first())
                        .threads(2)
                        .startConcurrent(messages -> consume.test(messages.get(0))
                                ? ConcurrentListener.Result.SUCCESS
                                : ConcurrentListener.Result.DEAD_LETTER)
                : SharedConsumer.builder(name)
                        .nameServers(cluster.nameServerAddresses())
                        .subscribe(name, "*")
                        .startPosition(StartPosition.first())
                        .threads(2)
                        .start(message -> consume.test(message)
                                ? SharedListener.Result.SUCCESS
                                : SharedListener.Result.later(Duration.ofSeconds(1)));
        return () -> {
            closing.complete(true);
            consumer.close();
        };
    }

    @Override
    public void close() {
        threads.shutdownNow();
        sdk.close();
        stock.close();
    }
}
