package io.triadmq.chaos.workload.log;

import io.triadmq.chaos.cluster.Together;
import io.triadmq.chaos.history.HistoryWriter;
import io.triadmq.chaos.workload.base.Target;
import io.triadmq.chaos.workload.base.UnreadableException;
import io.triadmq.chaos.workload.client.MessageReader;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.transport.RpcClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongConsumer;

/**
 * Reads a topic's queues for the log and transaction workloads. Consumers poll during the load, and at the end each
 * replica is read directly. A key is a queue's index in the list of queues.
 */
final class LogReading implements AutoCloseable {
    private final Target target;
    private final String group;
    private final List<MessageQueue> queues;
    private final HistoryWriter history;
    private final List<PollLoop> consumers = new ArrayList<>();
    /** The offset after the last acknowledged message of each queue, by key. */
    private final AtomicLongArray acknowledgedEnds;

    /**
     * @param group the readers' consumer group
     * @param readers share the queues, and are closed with this object
     * @param queues by key, all of one topic
     * @param arrived receives the id of each message that a consumer has read, on any thread
     */
    LogReading(
            Target target,
            String group,
            List<MessageReader> readers,
            List<MessageQueue> queues,
            HistoryWriter history,
            LongConsumer arrived) {
        this.target = target;
        this.group = group;
        this.queues = List.copyOf(queues);
        this.history = history;
        this.acknowledgedEnds = new AtomicLongArray(queues.size());
        for (int i = 0; i < readers.size(); i++) {
            List<Integer> share = new ArrayList<>();
            for (int key = i; key < queues.size(); key += readers.size()) {
                share.add(key);
            }
            consumers.add(new PollLoop(readers.get(i), queues, share, history, arrived));
        }
    }

    /** A message was acknowledged. */
    void acknowledged(int key, long offset) {
        acknowledgedEnds.accumulateAndGet(key, offset + 1, Math::max);
    }

    /**
     * Lets the consumers reach the end of each queue, and reads every replica. Call this after the sends have stopped.
     */
    void finish(Duration timeout) throws Exception {
        Map<Integer, Long> ends;
        try {
            ends = ends(timeout);
        } catch (UnreadableException e) {
            // The replicas can still show a loss. A commit by transaction check has no acknowledged offset
            // and would look lost, so the run must also learn that this read was incomplete.
            if (!mayBeDown()) {
                readTo(acknowledgedEnds(), timeout);
            }
            throw e;
        }
        readTo(ends, timeout);
    }

    private void readTo(Map<Integer, Long> ends, Duration timeout) throws Exception {
        consumers.forEach(consumer -> consumer.endAt(ends));
        try (RpcClient rpc = RpcClients.create()) {
            ReplicaReader copies = new ReplicaReader(rpc, group, mayBeDown());
            Together.each(target.deployment().replicas(), node -> copies.read(node, queues, ends, history, timeout));
        } finally {
            for (PollLoop consumer : consumers) {
                consumer.awaitEnd(timeout);
            }
        }
    }

    /** Asks the leaders for each queue's end offset, by key. */
    private Map<Integer, Long> ends(Duration timeout) throws InterruptedException, UnreadableException {
        long deadline = System.nanoTime() + timeout.toNanos();
        try (PullConsumer consumer =
                PullConsumer.builder(group).nameServers(target.nameServers()).build()) {
            while (true) {
                try {
                    // Asks for the route; without it the consumer knows no node of the group.
                    consumer.queues(queues.get(0).topic());
                    Map<Integer, Long> ends = new HashMap<>();
                    for (int key = 0; key < queues.size(); key++) {
                        ends.put(key, consumer.endOffset(queues.get(key)));
                    }
                    return ends;
                } catch (TriadClientException e) {
                    if (System.nanoTime() - deadline >= 0) {
                        throw new UnreadableException("the ends of the queues are unknown: " + e.getMessage());
                    }
                    TimeUnit.MILLISECONDS.sleep(200);
                }
            }
        }
    }

    /** The harness restarts its own nodes before it reads back. A user's nodes may stay down. */
    private boolean mayBeDown() {
        return target.deployment().processes().isEmpty();
    }

    private Map<Integer, Long> acknowledgedEnds() {
        Map<Integer, Long> ends = new HashMap<>();
        for (int key = 0; key < queues.size(); key++) {
            ends.put(key, acknowledgedEnds.get(key));
        }
        return ends;
    }

    @Override
    public void close() {
        consumers.forEach(PollLoop::close);
    }
}
