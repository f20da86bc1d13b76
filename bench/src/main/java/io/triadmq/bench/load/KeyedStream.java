package io.triadmq.bench.load;

import io.triadmq.ops.load.AsyncSends;
import io.triadmq.ops.load.Bodies;
import io.triadmq.ops.load.Fields;
import io.triadmq.ops.load.Meter;
import io.triadmq.ops.load.Schedule;
import io.triadmq.ops.load.SyncSends;
import io.triadmq.ops.load.Workload;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Sends with random sharding keys, while an orderly consumer checks the order of each key. A message counts when it is
 * consumed. Its latency runs from the send to the listener.
 */
final class KeyedStream implements Workload {
    private static final int KEYS = 100_000;

    /** Senders stay at most this far ahead of the consumer, so the slower of the two sets the rate. */
    private static final int MAX_UNCONSUMED = 20_000;

    /** The load has started when this many messages are consumed. */
    private static final int FIRST_MESSAGES = 2_000;

    private static final long TIMEOUT_SECONDS = 60;

    /** A sharding key, whose messages are numbered from 1. */
    private static final class Key {
        final int index;
        final String name;

        /** Guarded by the key, which a sender holds until the client has accepted the message. */
        int lastSent;

        /** Written by one listener call at a time. */
        volatile int lastConsumed;

        Key(int index) {
            this.index = index;
            this.name = "key-" + index;
        }
    }

    /** Tells this load's messages from earlier ones in the topic. */
    private final long loadId = ThreadLocalRandom.current().nextLong();

    private final MessagingClient client;
    private final Meter meter;
    private final String topic;
    private final byte[] template;
    private final boolean synchronous;
    private final Workload sends;
    private final List<Key> keys = IntStream.range(0, KEYS).mapToObj(Key::new).toList();
    private final Semaphore room = new Semaphore(MAX_UNCONSUMED);
    private final CountDownLatch firstMessages = new CountDownLatch(FIRST_MESSAGES);
    private final AtomicReference<@Nullable String> firstGap = new AtomicReference<>();
    private volatile boolean anySendFailed;
    private @Nullable AutoCloseable subscription;

    KeyedStream(MessagingClient client, Meter meter, Fields command) {
        this.client = client;
        this.meter = meter;
        this.topic = command.text("topic");
        this.template = Bodies.random(command.number("bytes"));
        this.synchronous = command.values().containsKey("threads");
        this.sends = senders(command);
    }

    private Workload senders(Fields command) {
        if (!synchronous) {
            return new AsyncSends(this::send, new Meter(), Schedule.unlimited(), command.number("inFlight"));
        }
        SyncSends.Send send = due -> send(due, _ -> {});
        int threads = command.number("threads");
        // The baseline of bench/against may lack the constructor with a builder.
        return command.values().containsKey("virtual")
                ? new SyncSends(send, new Meter(), Schedule.unlimited(), threads, Thread.ofVirtual())
                : new SyncSends(send, new Meter(), Schedule.unlimited(), threads);
    }

    @Override
    public void start() throws Exception {
        subscription = client.subscribeInOrder(topic, topic + "-group", this::consumed);
        sends.start();
        if (!firstMessages.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException(
                    "the consumer got only " + meter.messages() + " messages in " + TIMEOUT_SECONDS + " s");
        }
    }

    private void send(long dueNanos, Consumer<@Nullable Throwable> done) throws InterruptedException {
        if (!room.tryAcquire(1, TimeUnit.SECONDS)) {
            done.accept(null); // Nothing was sent. The thread returns, so that it notices a stop.
            return;
        }
        Consumer<@Nullable Throwable> finished = error -> {
            if (error != null) {
                anySendFailed = true;
                meter.failed(error);
                room.release();
            }
            done.accept(error);
        };
        Key key = keys.get(ThreadLocalRandom.current().nextInt(KEYS));
        byte[] body = template.clone();
        synchronized (key) {
            key.lastSent++;
            ByteBuffer.wrap(body)
                    .putLong(loadId)
                    .putInt(key.index)
                    .putInt(key.lastSent)
                    .putLong(System.nanoTime());
            try {
                if (synchronous) {
                    client.sendInOrder(topic, key.name, body);
                    finished.accept(null);
                } else {
                    client.sendInOrder(topic, key.name, body, finished);
                }
            } catch (Exception e) {
                finished.accept(e);
            }
        }
    }

    private void consumed(byte[] body) {
        ByteBuffer fields = ByteBuffer.wrap(body);
        if (fields.getLong() != loadId) {
            return;
        }
        Key key = keys.get(fields.getInt());
        int number = fields.getInt();
        int previous = key.lastConsumed;
        if (number <= previous) {
            meter.failed(new IllegalStateException(describe(key, number, previous)));
            return;
        }
        if (number > previous + 1) {
            firstGap.compareAndSet(null, describe(key, number, previous));
        }
        key.lastConsumed = number;
        meter.done(System.nanoTime() - fields.getLong(), 1);
        firstMessages.countDown();
        room.release();
    }

    private static String describe(Key key, int number, int previous) {
        return "message " + number + " of " + key.name + " came after message " + previous;
    }

    /** @throws IllegalStateException if a key was out of order, or an acknowledged message was not consumed */
    @Override
    public void stop() throws Exception {
        try (AutoCloseable closedLast = subscription) {
            sends.stop();
            requireNoGap();
            if (!room.tryAcquire(MAX_UNCONSUMED, TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException(
                        (MAX_UNCONSUMED - room.availablePermits()) + " acknowledged messages were not consumed");
            }
            requireNoGap();
        }
    }

    /** A failed send leaves a gap too, but has already counted as an error of the row. */
    private void requireNoGap() {
        String gap = firstGap.get();
        if (gap != null && !anySendFailed) {
            throw new IllegalStateException("out of order: " + gap);
        }
    }
}
