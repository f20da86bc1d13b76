package io.triadmq.bench.site.process;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.client.consume.PullConsumerBuilder;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.client.consume.SharedConsumerBuilder;
import io.triadmq.client.produce.LocalTransaction;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionCheck;
import io.triadmq.client.produce.TransactionProducer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/** Starts TriadMQ's clients, each with its own connections and threads. */
final class OwnApplications implements Applications {
    private final String nameServer;
    private final Receipts receipts;

    OwnApplications(String nameServer, Receipts receipts) {
        this.nameServer = nameServer;
        this.receipts = receipts;
    }

    @Override
    public ThreadFactory threads() {
        return CountingTransport.forClients(nameServer);
    }

    @Override
    public AutoCloseable start(int service, int client) {
        String group = SiteSize.groupOf(service);
        List<String> topics = SiteSize.topicsOf(service);
        return switch (ClientKind.of(service, client)) {
            case CONCURRENT -> concurrent(push(group, topics));
            case BROADCASTING ->
                concurrent(push(group, topics)
                        .broadcasting(Path.of(group + ".offsets").toAbsolutePath()));
            case ORDERLY ->
                push(group, topics).startOrderly(messages -> {
                    messages.forEach(this::received);
                    return OrderlyListener.Result.SUCCESS;
                });
            case SHARED -> shared(group, topics);
            case PULL -> pull(group, topics);
            case PRODUCER -> producer(group, topics);
            case TRANSACTION_PRODUCER -> transactionProducer(group, topics);
        };
    }

    private PushConsumerBuilder push(String group, List<String> topics) {
        PushConsumerBuilder builder = PushConsumer.builder(group)
                .nameServers(nameServer)
                .startPosition(StartPosition.first())
                .threads(1);
        topics.forEach(topic -> builder.subscribe(topic, "*"));
        return builder;
    }

    private PushConsumer concurrent(PushConsumerBuilder builder) {
        return builder.startConcurrent(messages -> {
            messages.forEach(this::received);
            return ConcurrentListener.Result.SUCCESS;
        });
    }

    private SharedConsumer shared(String group, List<String> topics) {
        SharedConsumerBuilder builder = SharedConsumer.builder(group)
                .nameServers(nameServer)
                .startPosition(StartPosition.first())
                .threads(1);
        // A message whose response a failover has lost returns after this time, and a check of deliveries waits for it.
        builder.invisibleTime(Duration.ofSeconds(15));
        topics.forEach(topic -> builder.subscribe(topic, "*"));
        return builder.start(message -> {
            received(message);
            return SharedListener.Result.SUCCESS;
        });
    }

    private AutoCloseable pull(String group, List<String> topics) {
        PullConsumerBuilder builder =
                PullConsumer.builder(group).nameServers(nameServer).startPosition(StartPosition.first());
        topics.forEach(topic -> builder.subscribe(topic, "*"));
        PullConsumer consumer = builder.build();
        AtomicBoolean running = new AtomicBoolean(true);
        Thread poller = new Thread(() -> poll(consumer, running), "poll-" + group);
        poller.start();
        return () -> {
            running.set(false);
            poller.join();
            consumer.close();
        };
    }

    private void poll(PullConsumer consumer, AtomicBoolean running) {
        while (running.get()) {
            try {
                List<ReceivedMessage> messages = consumer.poll(Duration.ofMillis(500));
                messages.forEach(this::received);
                if (!messages.isEmpty()) {
                    consumer.commit();
                }
            } catch (TriadClientException e) {
                System.err.println("a poll or commit failed: " + e);
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
            }
        }
    }

    private Producer producer(String group, List<String> topics) {
        Producer producer = Producer.builder(group + "-producer")
                .nameServers(nameServer)
                .sendTimeout(SendTimer.SEND_TIMEOUT)
                .build();
        topics.forEach(topic -> producer.send(firstMessage(topic)));
        return producer;
    }

    private TransactionProducer transactionProducer(String group, List<String> topics) {
        TransactionCheck check = (message, id) -> Resolution.COMMIT;
        LocalTransaction local = (message, id) -> Resolution.COMMIT;
        TransactionProducer producer = TransactionProducer.builder(group + "-producer")
                .nameServers(nameServer)
                .sendTimeout(SendTimer.SEND_TIMEOUT)
                .topics(topics)
                .check(check)
                .build();
        topics.forEach(topic -> producer.send(firstMessage(topic), local));
        return producer;
    }

    private static Message firstMessage(String topic) {
        return new Message(topic, Receipts.body(Receipts.UNCHECKED, 0));
    }

    private void received(ReceivedMessage message) {
        receipts.add(message.topic(), message.body());
    }
}
