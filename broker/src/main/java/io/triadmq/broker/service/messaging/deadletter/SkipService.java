package io.triadmq.broker.service.messaging.deadletter;

import io.triadmq.broker.service.messaging.offset.StalledListeners;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.deadletter.SkipResult;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Moves the one message that blocks a queue or a key to the dead letters, at an operator's request.
 *
 * <p>The request names the exact offset, and the leader remembers nothing after the request. So a retry, also at a new
 * leader, either completes the skip or finds the message finished. It never skips the next message.
 *
 * <p>Call it on the leader after a Raft read. Reads from disk. Thread-safe.
 *
 * <p>A skip leaves an audit record. The console's page of a consumer group and {@code ConsumerGroups.skip} send the
 * same request as {@code triad group skip}.
 *
 * <p>TriadMQ's consumer continues at once after a skip. If a batch fails, {@code triad status} names its first message,
 * but an operator can skip any message of the batch. RocketMQ's orderly consumer drops its cache of the queue, and may
 * pause all its pulls for 10 s. With gRPC FIFO and RocketMQ's ordered POP, the broker cannot see whether the listener
 * is running, so it refuses a skip during the first 15 s of a message's first delivery. If the consumers are stopped,
 * an operator can skip the message at the consumer group's offset, and any unfinished message that a consumer with
 * {@code keysInParallel} has already read past.
 */
public final class SkipService {
    private final TopicTable topics;
    private final ConsumeQueueIndex index;
    private final PopSkips pops;
    private final PullSkips pulls;
    private final StalledListeners stalls;

    /** A second request for a message waits for the first, so that the two store one dead letter. */
    private final Map<QueuedMessage, CompletableFuture<Outcome<SkipResult>>> inFlight = new ConcurrentHashMap<>();

    public SkipService(
            TopicTable topics, ConsumeQueueIndex index, PopSkips pops, PullSkips pulls, StalledListeners stalls) {
        this.topics = topics;
        this.index = index;
        this.pops = pops;
        this.pulls = pulls;
        this.stalls = stalls;
    }

    /** @param done runs on any thread, and must not block */
    public void skip(String group, String topicName, int queueNumber, long offset, Consumer<Outcome<SkipResult>> done) {
        TopicSettings topic = topics.get(topicName);
        if (topic == null) {
            done.accept(Outcome.refused(Cause.NO_SUCH_TOPIC, "there is no topic " + topicName));
            return;
        }
        if (queueNumber < 0 || queueNumber >= topic.queueCount()) {
            done.accept(refused("topic " + topicName + " has the queues 0 to " + (topic.queueCount() - 1) + ", not "
                    + queueNumber));
            return;
        }
        QueuedMessage message = new QueuedMessage(group, topicName, new QueueId(topic.id(), queueNumber), offset);
        QueueRange range = index.range(message.queue());
        if (offset < 0 || offset >= range.next()) {
            done.accept(
                    refused("there is no message at " + message.describe() + "; the queue ends at " + range.next()));
            return;
        }
        CompletableFuture<Outcome<SkipResult>> own = new CompletableFuture<>();
        CompletableFuture<Outcome<SkipResult>> earlier = inFlight.putIfAbsent(message, own);
        if (earlier == null) {
            start(message, own);
        }
        var unused = (earlier == null ? own : earlier).thenAccept(done);
    }

    private void start(QueuedMessage message, CompletableFuture<Outcome<SkipResult>> result) {
        var unused = CompletableFuture.completedFuture(message)
                .thenCompose(it -> pops.isPopped(it) ? pops.skip(it) : pulls.skip(it))
                .exceptionally(failure -> new Outcome.Unknown<>("the skip failed: " + failure.getMessage()))
                .thenAccept(outcome -> {
                    if (outcome instanceof Outcome.Done<SkipResult>) {
                        stalls.ended(
                                message.group(),
                                message.topic(),
                                message.queue().number(),
                                message.offset());
                    }
                    inFlight.remove(message);
                    result.complete(outcome);
                });
    }

    /** A refusal that the operator has to read, because a retry at once would get it again. */
    static Outcome<SkipResult> refused(String why) {
        return Outcome.refused(Cause.ILLEGAL_OPERATION, why);
    }

    static Outcome<SkipResult> running(String clientId, QueuedMessage message) {
        return refused("a listener call of " + clientId + " is still running with " + message.describe()
                + "; repeat the command when the call has returned, or stop the consumers and repeat it");
    }
}
