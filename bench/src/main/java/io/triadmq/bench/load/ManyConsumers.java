package io.triadmq.bench.load;

import io.triadmq.bench.wire.Requests;
import io.triadmq.bench.wire.WireConnection;
import io.triadmq.bench.wire.WireLoop;
import io.triadmq.ops.load.Bodies;
import io.triadmq.ops.load.Fields;
import io.triadmq.ops.load.Meter;
import io.triadmq.ops.load.Workload;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Many consumer groups on one topic, with one {@link GroupMember} per queue, all on one thread. When all members have joined, a
 * paced flow of messages starts. The meter counts deliveries, with the time from the send.
 */
final class ManyConsumers implements Workload, GroupMember.Listener {
    /** Members that start per turn of the loop, which serves the earlier ones in between. */
    private static final int STARTED_TOGETHER = 100;

    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(30);
    private static final long POLL_MILLIS = 20;

    private final Meter meter;
    private final String nameServer;
    /** The leader is first. */
    private final List<String> brokers;

    private final String topic;
    private final int groups;
    private final int queues;
    private final Duration sendPeriod;
    private final byte[] body;
    private final long startNanos = System.nanoTime();
    private @Nullable WireLoop loop;
    private volatile boolean stopping;

    // Written by the loop's thread only.
    private volatile int joined;
    private volatile long joinNanos;
    private volatile int retries;
    private volatile int commits;
    private volatile int sent;

    ManyConsumers(Meter meter, Fields command) {
        this.meter = meter;
        this.nameServer = command.text("nameServer");
        this.brokers = List.of(command.text("brokers").split(";", -1));
        this.topic = command.text("topic");
        this.groups = command.number("groups");
        this.queues = command.number("queues");
        this.sendPeriod = Duration.ofSeconds(1).dividedBy(command.number("perSecond"));
        this.body = Bodies.random(command.number("bytes"));
    }

    @Override
    public void start() throws IOException {
        WireLoop started = new WireLoop(meter::failed);
        loop = started;
        started.after(Duration.ZERO, () -> startMembers(started, 0));
        started.start();
    }

    /** The members of a group start far apart, so that each of them causes a rebalance. */
    private void startMembers(WireLoop on, int first) {
        int end = Math.min(groups * queues, first + STARTED_TOGETHER);
        for (int i = first; i < end; i++) {
            GroupMember.Assignment assignment =
                    new GroupMember.Assignment(topic + "-group-" + i % groups, topic, i / groups, queues);
            String follower = brokers.size() == 1 ? null : brokers.get(1 + i % (brokers.size() - 1));
            new GroupMember(on, assignment, nameServer, brokers.get(0), follower, this).start();
        }
        if (end < groups * queues) {
            on.after(Duration.ZERO, () -> startMembers(on, end));
        }
    }

    @Override
    @SuppressWarnings("NonAtomicVolatileUpdate") // One writer.
    public void joined(WireLoop on) {
        if (joined + 1 == groups * queues) {
            joinNanos = System.nanoTime() - startNanos;
            WireConnection producer = new WireConnection(on, brokers.get(0), request -> {});
            on.every(sendPeriod, sendPeriod, () -> send(producer));
        }
        joined++;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // One writer.
    private void send(WireConnection producer) {
        if (!stopping) {
            ByteBuffer.wrap(body).putLong(0, System.nanoTime());
            producer.call(
                    Requests.send(topic, sent++ % queues, body), response -> Requests.require("a send", response));
        }
    }

    @Override
    public void received(long sentNanos) {
        meter.done(System.nanoTime() - sentNanos, 1);
    }

    @Override
    @SuppressWarnings("NonAtomicVolatileUpdate") // One writer.
    public void retried() {
        retries++;
    }

    @Override
    @SuppressWarnings("NonAtomicVolatileUpdate") // One writer.
    public void committed() {
        commits++;
    }

    @Override
    public Fields describe(Fields report) {
        return report.with("joined", joined)
                .with("joinNanos", joinNanos)
                .with("joinRetries", retries)
                .with("reconnects", loop == null ? 0 : loop.reconnects())
                .with("commits", commits);
    }

    /** @throws IllegalStateException if a consumer group does not get every message */
    @Override
    public void stop() throws IOException, InterruptedException {
        stopping = true;
        long deadline = System.nanoTime() + DRAIN_TIMEOUT.toNanos();
        while (missing() > 0 && System.nanoTime() - deadline < 0) {
            Thread.sleep(POLL_MILLIS);
        }
        long missing = missing();
        if (loop != null) {
            loop.close();
        }
        if (missing > 0) {
            throw new IllegalStateException(missing + " of " + (long) sent * groups + " deliveries are missing after "
                    + DRAIN_TIMEOUT.toSeconds() + " s");
        }
    }

    private long missing() {
        return (long) sent * groups - meter.messages();
    }
}
