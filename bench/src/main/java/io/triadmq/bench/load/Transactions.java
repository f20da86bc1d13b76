package io.triadmq.bench.load;

import io.triadmq.ops.load.Bodies;
import io.triadmq.ops.load.Meter;
import io.triadmq.ops.load.Threads;
import io.triadmq.ops.load.Workload;
import java.util.concurrent.TimeUnit;

/**
 * Threads that each send a transactional message and commit it, over and over.
 *
 * <p>Counted is what has become visible to consumers, since a client may run ahead of commits that nobody acknowledges
 * to it. Latencies are those of the calls.
 */
final class Transactions implements Workload {
    /** Short against a window of measurement, and a handful of requests each time. */
    private static final long LOOK_MILLIS = 100;

    /** RocketMQ drops commits that waited for three seconds, and asks the producer again half a minute later. */
    private static final int SECONDS_AHEAD = 1;

    private static final long LEAST_AHEAD = 256;

    private final MessagingClient client;
    private final Meter meter;
    private final String topic;
    private final byte[] body;
    private final int count;
    private final Threads threads;
    private final Threads watch;
    private final Pace pace = new Pace(LEAST_AHEAD, SECONDS_AHEAD);

    /** Owned by the thread that looks. */
    private long visible;

    Transactions(MessagingClient client, Meter meter, String topic, int bodyBytes, int threads) {
        this.client = client;
        this.meter = meter;
        this.topic = topic;
        this.body = Bodies.random(bodyBytes);
        this.count = threads;
        this.threads = new Threads(meter);
        this.watch = new Threads(meter);
    }

    @Override
    public void start() throws Exception {
        visible = client.visible(topic);
        threads.start("transact", count, this::transact);
        watch.start("look", 1, this::look);
    }

    private void transact() throws Exception {
        if (!pace.maySend()) {
            return;
        }
        long start = System.nanoTime();
        client.transact(topic, body);
        pace.sent();
        meter.done(System.nanoTime() - start, 0);
    }

    private void look() throws Exception {
        TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
        long now = client.visible(topic);
        meter.done((int) (now - visible));
        pace.cameOut(now - visible);
        visible = now;
    }

    @Override
    public void stop() throws InterruptedException {
        threads.stop();
        pace.drain();
        watch.stop();
    }
}
