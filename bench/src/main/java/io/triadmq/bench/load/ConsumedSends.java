package io.triadmq.bench.load;

import io.triadmq.ops.load.Bodies;
import io.triadmq.ops.load.Meter;
import io.triadmq.ops.load.Threads;
import io.triadmq.ops.load.Workload;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Threads that send messages which reach a consumer late: delayed by their producer, or sent back once by the consumer.
 *
 * <p>A message counts when the consumer is through with it. Latencies are those of the sends. Who sends faster than that
 * waits, so that no system collects an endless backlog and all are measured in the same state.
 */
final class ConsumedSends implements Workload {
    /** Each message waits for a second at least. */
    private static final int SECONDS_AHEAD = 3;

    private static final long LEAST_AHEAD = 1_000;

    /**
     * Messages to be sent back. A stock client keeps thousands of them in one line with those that came again, which
     * would then hardly get a turn.
     */
    private static final long MAX_UNTRIED = 1_000;

    private static final long PAUSE_MILLIS = 20;
    private static final long FIRST_SECONDS = 90;

    private final MessagingClient client;
    private final Meter meter;
    private final String topic;
    private final String group;
    private final byte[] body;
    private final int count;
    private final boolean retried;
    private final Threads threads;
    private final Pace pace = new Pace(LEAST_AHEAD, SECONDS_AHEAD);
    /** Of those on their way, the ones that the consumer has not sent back yet; 0 when it sends none back. */
    private final AtomicLong untried = new AtomicLong();

    private final CountDownLatch first = new CountDownLatch(1);
    private @Nullable AutoCloseable subscription;

    /** @param retried whether the consumer sends each message back once; else the producer delays it */
    ConsumedSends(
            MessagingClient client,
            Meter meter,
            String topic,
            String group,
            int bodyBytes,
            int threads,
            boolean retried) {
        this.client = client;
        this.meter = meter;
        this.topic = topic;
        this.group = group;
        this.body = Bodies.random(bodyBytes);
        this.count = threads;
        this.retried = retried;
        this.threads = new Threads(meter);
    }

    @Override
    public void start() throws Exception {
        subscription = retried
                ? client.subscribeToRetries(topic, group, count -> untried.addAndGet(-count), this::consumed)
                : client.subscribe(topic, group, this::consumed);
        awaitFirst();
        threads.start("send", count, this::sendOne);
    }

    /**
     * A stock client that is the first of its group has no route of the group's retry topic yet, and asks again only
     * half a minute later.
     */
    private void awaitFirst() throws Exception {
        sendOne();
        if (!first.await(FIRST_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException("no message reached the consumer within " + FIRST_SECONDS + " s");
        }
    }

    private void consumed(byte[] message) {
        pace.cameOut(1);
        first.countDown();
        meter.done(1);
    }

    private void sendOne() throws Exception {
        if (!pace.maySend()) {
            return;
        }
        if (untried.get() >= MAX_UNTRIED) {
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            return;
        }
        long start = System.nanoTime();
        if (retried) {
            client.send(topic, body);
            untried.incrementAndGet();
        } else {
            client.sendDelayed(topic, body);
        }
        pace.sent();
        meter.done(System.nanoTime() - start, 0);
    }

    @Override
    public void stop() throws Exception {
        threads.stop();
        pace.drain();
        AutoCloseable current = subscription;
        if (current != null) {
            current.close();
        }
    }
}
