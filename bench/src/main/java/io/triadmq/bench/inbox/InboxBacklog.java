package io.triadmq.bench.inbox;

import io.triadmq.bench.kafka.KafkaStockClient;
import io.triadmq.bench.load.MessagingClient;
import io.triadmq.bench.own.OwnClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The payments that the consumers apply. A body begins with two integers: the account, which is also the key, and the payment's
 * number in that account, from 1.
 */
public record InboxBacklog(int messages, int bodyBytes) {
    public static final String TOPIC = "payments";
    public static final String IDLE_TOPIC = "idle";
    public static final int QUEUES = 8;
    static final int ACCOUNTS = 10_000;
    private static final int IN_FLIGHT = 1_024;

    public void sendToTriad(String nameServers) throws Exception {
        try (MessagingClient client = new OwnClient(nameServers)) {
            client.createTopic(IDLE_TOPIC, QUEUES);
            send(client);
        }
    }

    /** Sends from another JVM, because this one lacks Kafka's client. */
    public void sendToKafka(String brokers, Path libraries) throws IOException, InterruptedException {
        Process sender = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Dlogback.configurationFile=io/triadmq/bench/logback-bench.xml",
                        "-cp",
                        System.getProperty("java.class.path") + ":" + libraries.resolve("*"),
                        InboxBacklog.class.getName(),
                        brokers,
                        Integer.toString(messages),
                        Integer.toString(bodyBytes))
                .redirectErrorStream(true)
                .start();
        String output = sender.inputReader().readAllAsString();
        if (sender.waitFor() != 0) {
            throw new IOException("cannot send Kafka's backlog: " + output);
        }
    }

    /** @param args Kafka's brokers, the number of messages, and the size of a body */
    public static void main(String[] args) throws Exception {
        try (MessagingClient client = new KafkaStockClient(args[0])) {
            new InboxBacklog(Integer.parseInt(args[1]), Integer.parseInt(args[2])).send(client);
        }
    }

    private void send(MessagingClient client) throws Exception {
        client.createTopic(TOPIC, QUEUES);
        byte[] template = new byte[bodyBytes];
        new Random(1).nextBytes(template);
        Semaphore room = new Semaphore(IN_FLIGHT);
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        for (int i = 0; i < messages && failure.get() == null; i++) {
            int account = i % ACCOUNTS + 1;
            byte[] body = ByteBuffer.wrap(template.clone())
                    .putInt(account)
                    .putInt(i / ACCOUNTS + 1)
                    .array();
            room.acquire();
            client.sendInOrder(TOPIC, Integer.toString(account), body, error -> {
                failure.compareAndSet(null, error);
                room.release();
            });
        }
        room.acquire(IN_FLIGHT);
        if (failure.get() != null) {
            throw new IllegalStateException("the backlog is incomplete", failure.get());
        }
    }
}
