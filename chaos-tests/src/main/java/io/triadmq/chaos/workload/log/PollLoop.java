package io.triadmq.chaos.workload.log;

import io.triadmq.chaos.checker.log.BytesIntact;
import io.triadmq.chaos.history.ClientProcess;
import io.triadmq.chaos.history.HistoryWriter;
import io.triadmq.chaos.history.Keyword;
import io.triadmq.chaos.history.MicroOp;
import io.triadmq.chaos.workload.base.Drain;
import io.triadmq.chaos.workload.client.MessageReader;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.TriadClientException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Polls some queues from offset 0 on its own thread, and records every poll in the history. */
final class PollLoop implements Runnable {
    /** The pause between polls, which makes batches larger and the history shorter. */
    private static final long PAUSE_MILLIS = 20;

    private final MessageReader reader;
    private final List<MessageQueue> queues;
    private final List<Integer> keys;
    private final Map<MessageQueue, Integer> keyOf = new HashMap<>();
    private final LongConsumer arrived;
    private final ClientProcess process;
    private final Map<Integer, Long> next = new HashMap<>();
    private final Thread thread;
    private volatile @Nullable Map<Integer, Long> ends;
    private volatile boolean closed;

    /** The number of messages before the {@link #ends}. */
    private volatile long unread = Long.MAX_VALUE;

    /**
     * @param reader is closed when the loop ends
     * @param queues all queues of the topic; a queue's index is its key
     * @param keys the queues to read
     * @param arrived receives the id of each message read
     */
    PollLoop(
            MessageReader reader,
            List<MessageQueue> queues,
            List<Integer> keys,
            HistoryWriter history,
            LongConsumer arrived) {
        this.reader = reader;
        this.queues = List.copyOf(queues);
        this.keys = List.copyOf(keys);
        this.arrived = arrived;
        this.process = history.newProcess();
        keys.forEach(key -> keyOf.put(queues.get(key), key));
        this.thread = new Thread(this, "consumer-of-" + queues.get(0).topic() + "-" + keys);
        thread.setDaemon(true);
        thread.start();
    }

    /** Makes the loop stop when it has reached these offsets, by key. */
    void endAt(Map<Integer, Long> ends) {
        this.ends = Map.copyOf(ends);
    }

    /** Waits for the loop to stop. A timeout is no error here, because the checkers report unread messages. */
    void awaitEnd(Duration timeout) throws InterruptedException {
        Drain.await(timeout, () -> thread.isAlive() ? unread : 0, () -> !thread.isAlive());
    }

    @Override
    public void run() {
        try {
            Map<String, Object> extras = Map.of("seek-to-beginning?", true);
            process.invoke("assign", keys, extras);
            reader.assign(keys.stream().map(queues::get).toList());
            process.ok(keys, extras);
            while (!closed && !isAtEnd()) {
                poll();
                Thread.sleep(PAUSE_MILLIS);
            }
        } catch (TriadClientException e) {
            process.info(List.of(Keyword.of("consumer"), Objects.toString(e.getMessage(), e.toString())));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            reader.close();
        }
    }

    private void poll() throws InterruptedException {
        process.invoke("poll", MicroOp.poll());
        List<Object> corrupt = new ArrayList<>();
        Map<Long, List<List<Long>>> messages = new TreeMap<>();
        List<Long> values = new ArrayList<>();
        for (MessageReader.Read message : reader.poll()) {
            int key = Objects.requireNonNull(keyOf.get(message.queue()), "a queue that was not assigned");
            Long value = message.value();
            next.put(key, message.offset() + 1);
            if (value == null) {
                corrupt.add("offset " + message.offset() + " of queue " + key);
            } else {
                messages.computeIfAbsent((long) key, absent -> new ArrayList<>())
                        .add(List.of(message.offset(), value));
                values.add(value);
            }
        }
        process.ok(MicroOp.polled(messages), corrupt.isEmpty() ? Map.of() : Map.of(BytesIntact.CORRUPT, corrupt));
        // Only after the poll is recorded, because the last arrival may cause the history to close.
        values.forEach(arrived::accept);
    }

    private boolean isAtEnd() {
        Map<Integer, Long> goals = ends;
        if (goals != null) {
            unread = keys.stream()
                    .mapToLong(key -> Math.max(0, goals.getOrDefault(key, 0L) - next.getOrDefault(key, 0L)))
                    .sum();
        }
        return unread == 0;
    }

    void close() {
        closed = true;
        thread.interrupt();
    }
}
