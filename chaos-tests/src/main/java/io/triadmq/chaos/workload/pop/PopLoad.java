package io.triadmq.chaos.workload.pop;

import io.triadmq.chaos.history.HistoryWriter;
import io.triadmq.chaos.workload.base.Arrivals;
import io.triadmq.chaos.workload.base.Drain;
import io.triadmq.chaos.workload.base.LoadSpec;
import io.triadmq.chaos.workload.base.Target;
import io.triadmq.chaos.workload.base.Topics;
import io.triadmq.chaos.workload.base.Workload;
import io.triadmq.chaos.workload.client.MessageSender;
import io.triadmq.chaos.workload.client.Senders;
import io.triadmq.chaos.workload.send.EnqueueFormat;
import io.triadmq.chaos.workload.send.SendLoop;
import io.triadmq.chaos.workload.send.SendLoops;
import io.triadmq.client.MessageQueue;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.transport.RpcClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Runs the producer and the consumers of the {@link PopWorkload}. */
final class PopLoad implements Workload.Load {
    static final String TOPIC = "chaos-pop";

    private static final int QUEUES_OF_EACH_GROUP = 2;
    private static final int CONSUMERS = 4;

    /** The backlog at which the producer pauses. A larger backlog would only prolong the final read. */
    private static final int MAX_BACKLOG = 100;

    /**
     * Divides the run's rate, because each delivery costs 2 log entries and several history lines, and messages are
     * redelivered.
     */
    private static final int SENDS_PER_MESSAGE = 20;

    /** The wait after the last delivery, long enough to catch a wrong redelivery of an acknowledged message. */
    private static final Duration QUIET = PopLoop.LONGEST_INVISIBLE.plusSeconds(2);

    private final MessageSender sender;
    private final RpcClient rpc = RpcClients.create();
    private final Arrivals arrivals = new Arrivals();
    private final Unacknowledged unacknowledged = new Unacknowledged();
    private final AtomicLong lastArrival = new AtomicLong(System.nanoTime());
    private final SendLoops loops;
    private final List<PopLoop> consumers = new ArrayList<>();

    PopLoad(Target target, LoadSpec spec, HistoryWriter history) throws InterruptedException, IOException {
        List<MessageQueue> queues = Topics.create(target, spec, TOPIC, QUEUES_OF_EACH_GROUP);
        this.sender = Senders.open(target, spec, "pop");
        for (int i = 0; i < CONSUMERS; i++) {
            consumers.add(
                    new PopLoop(rpc, target.brokers(), spec.seed() * 31 + i, history, unacknowledged, this::arrived));
        }
        int perSecond = Math.max(1, spec.perSecond() / SENDS_PER_MESSAGE);
        this.loops = new SendLoops(
                "pop",
                List.of(new SendLoop(
                        0, withBackpressure(), queues, new EnqueueFormat(0, arrivals), spec, perSecond, history)));
    }

    /** Adds backpressure: the sender reports that it is down while the backlog is too large. */
    private MessageSender withBackpressure() {
        return new MessageSender() {
            @Override
            public boolean isUp() {
                return sender.isUp() && arrivals.missing() < MAX_BACKLOG;
            }

            @Override
            public CompletableFuture<Long> send(MessageQueue queue, int producer, int sequence, int bytes) {
                return sender.send(queue, producer, sequence, bytes);
            }

            @Override
            public void close() {
                sender.close();
            }
        };
    }

    private void arrived(long value) {
        arrivals.delivered(value);
        lastArrival.set(System.nanoTime());
    }

    @Override
    public long acknowledged() {
        return loops.acknowledged();
    }

    @Override
    public void endLoad() throws InterruptedException {
        loops.end();
    }

    /** Makes the consumers acknowledge every message, and waits until all deliveries and redeliveries have ended. */
    @Override
    public void readBack(Duration timeout) throws InterruptedException {
        consumers.forEach(PopLoop::acknowledgeAll);
        Drain.await(
                timeout,
                () -> (long) arrivals.missing() + unacknowledged.size(),
                () -> System.nanoTime() - lastArrival.get() > QUIET.toNanos());
    }

    @Override
    public void close() {
        loops.close();
        consumers.forEach(PopLoop::close);
        sender.close();
        rpc.close();
    }
}
