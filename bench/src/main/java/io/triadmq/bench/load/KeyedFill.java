package io.triadmq.bench.load;

import io.triadmq.bench.wire.NumberedMessages;
import io.triadmq.bench.wire.Requests;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.ops.load.Bodies;
import io.triadmq.ops.load.Fields;
import io.triadmq.ops.load.Meter;
import io.triadmq.ops.load.Threads;
import io.triadmq.ops.load.Workload;
import io.triadmq.protocol.transport.RpcClient;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/** Sends {@link NumberedMessages} in large batches, and notes when each fifth of them is acknowledged. */
final class KeyedFill implements Workload {
    private static final int FIFTHS = 5;
    private static final int BATCH = 256;
    /** Together they have about 1 MiB in flight, well below the default {@code maxInFlightBytes}. */
    private static final int SENDERS = 16;

    private static final long REST_MILLIS = 100;

    private final RpcClient rpc = RpcClients.create();
    private final Meter meter;
    private final Threads threads;
    private final String leader;
    private final String topic;
    private final int queues;
    private final byte[] body;
    private final long messages;
    private final AtomicLong next = new AtomicLong();
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLongArray fifthEndNanos = new AtomicLongArray(FIFTHS);
    private final long startNanos = System.nanoTime();

    KeyedFill(Meter meter, Fields command) {
        this.meter = meter;
        this.threads = new Threads(meter);
        this.leader = command.text("leader");
        this.topic = command.text("topic");
        this.queues = command.number("queues");
        this.body = Bodies.random(command.number("bytes"));
        this.messages = command.longNumber("limit");
    }

    @Override
    public void start() {
        for (int i = 0; i < SENDERS; i++) {
            threads.start("fill-" + i, 1, new Sender());
        }
    }

    /** Retries a failed batch, so that no number is missing. */
    private final class Sender implements Threads.Step {
        private long first = next.getAndAdd(BATCH);

        @Override
        public void run() throws Exception {
            if (first >= messages) {
                Thread.sleep(REST_MILLIS);
                return;
            }
            int count = (int) Math.min(BATCH, messages - first);
            byte[] batch = NumberedMessages.batch(first, count, body);
            int queue = (int) (first / BATCH % queues);
            long start = System.nanoTime();
            Requests.require("a batch", Requests.call(rpc, leader, Requests.sendBatch(topic, queue, batch)));
            noteFifths(count);
            meter.done(System.nanoTime() - start, count);
            first = next.getAndAdd(BATCH);
        }
    }

    private void noteFifths(int count) {
        long after = acknowledged.addAndGet(count);
        for (long fifth = (after - count) * FIFTHS / messages; fifth < after * FIFTHS / messages; fifth++) {
            fifthEndNanos.set((int) fifth, System.nanoTime() - startNanos);
        }
    }

    @Override
    public Fields describe(Fields report) {
        Fields described = report;
        for (int fifth = 0; fifth < FIFTHS; fifth++) {
            described = described.with("endNanos" + (fifth + 1), fifthEndNanos.get(fifth));
        }
        return described;
    }

    @Override
    public void stop() throws InterruptedException {
        threads.stop();
        rpc.close();
    }
}
