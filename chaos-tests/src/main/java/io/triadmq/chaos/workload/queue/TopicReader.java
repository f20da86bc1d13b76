package io.triadmq.chaos.workload.queue;

import io.triadmq.chaos.checker.log.BytesIntact;
import io.triadmq.chaos.history.ClientProcess;
import io.triadmq.chaos.history.HistoryWriter;
import io.triadmq.chaos.history.Keyword;
import io.triadmq.chaos.history.TestBody;
import io.triadmq.chaos.workload.base.Arrivals;
import io.triadmq.chaos.workload.base.Drain;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.consume.PullConsumer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Tails all queues of a topic on its own thread, and records each message as a delivery. It reads each offset once, so
 * a duplicate in the history means that the topic holds the message twice.
 */
public final class TopicReader implements Runnable {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(500);
    private static final long PAUSE_MILLIS = 200;

    private final String topic;
    private final PullConsumer consumer;
    private final ClientProcess process;
    private final Arrivals arrivals;
    private final Function<ReceivedMessage, Map<String, Object>> extras;
    private final Thread thread;
    private volatile boolean quiet;
    private volatile boolean closed;

    /**
     * @param group a consumer group that reads no other topic
     * @param topic need not exist yet
     * @param arrivals is notified of each delivery
     * @param extras computes further history fields when a message arrives
     */
    public TopicReader(
            String nameServers,
            String group,
            String topic,
            HistoryWriter history,
            Arrivals arrivals,
            Function<ReceivedMessage, Map<String, Object>> extras) {
        this.topic = topic;
        this.consumer = PullConsumer.builder(group).nameServers(nameServers).build();
        this.process = history.newProcess();
        this.arrivals = arrivals;
        this.extras = extras;
        this.thread = new Thread(this, "reader-" + topic);
        thread.setDaemon(true);
        thread.start();
    }

    /** Waits until all acknowledged messages are delivered and a poll is empty, or until none has arrived for the timeout. */
    public void drain(Duration timeout) throws InterruptedException {
        Drain.await(timeout, arrivals::missing, () -> quiet);
    }

    public void close() {
        closed = true;
        thread.interrupt();
    }

    @Override
    public void run() {
        try (consumer) {
            while (!closed) {
                try {
                    List<ReceivedMessage> messages = assign() ? consumer.poll(POLL_TIMEOUT) : List.of();
                    messages.forEach(this::recordDelivery);
                    quiet = messages.isEmpty();
                } catch (TriadClientException e) {
                    process.invoke("dequeue", null);
                    process.info(List.of(Keyword.of("reader"), Objects.toString(e.getMessage(), e.toString())));
                }
                TimeUnit.MILLISECONDS.sleep(quiet ? PAUSE_MILLIS : 0);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Assigns new queues, because broker groups may create the topic at different times. Returns whether any queue is
     * assigned.
     */
    private boolean assign() {
        Set<MessageQueue> queues = consumer.assignment();
        List<MessageQueue> more = consumer.queues(topic).stream()
                .filter(queue -> !queues.contains(queue))
                .toList();
        if (!more.isEmpty()) {
            queues.addAll(more);
            consumer.assign(queues);
            more.forEach(queue -> consumer.seek(queue, 0));
        }
        return !queues.isEmpty();
    }

    private void recordDelivery(ReceivedMessage message) {
        process.invoke("dequeue", null);
        Long value = TestBody.value(message.body());
        if (value == null) {
            process.ok(null, Map.of(BytesIntact.CORRUPT, List.of("offset " + message.queueOffset())));
        } else {
            process.ok(value, extras.apply(message));
            arrivals.delivered(value);
        }
    }
}
