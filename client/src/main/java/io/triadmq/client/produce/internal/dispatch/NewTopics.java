package io.triadmq.client.produce.internal.dispatch;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.produce.internal.pipeline.SendCommands;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.RetryingCalls;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.env.Environment;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a topic in all its broker groups before the first send. With automatic creation, each broker group would get
 * the topic only with its first message, and sharding keys would change queues as the route grows. Thread-safe; blocks.
 */
final class NewTopics {
    private static final Logger LOG = LoggerFactory.getLogger(NewTopics.class);

    /** Longer than an election. A group that does not answer by then does not get the topic. */
    private static final long TIMEOUT_MILLIS = 3_000;

    private static final long POLL_MILLIS = 20;

    private record TopicInGroup(String topic, String brokerGroup) {}

    /** @param deadline when the retries end, in monotonic milliseconds */
    private record Call(CompletableFuture<Command> answer, long deadline) {}

    private final ClientRuntime runtime;

    /** Thousands of threads may send a topic's first messages at once. They share one request to each broker group. */
    private final Map<TopicInGroup, Call> inFlight = new ConcurrentHashMap<>();

    NewTopics(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    /**
     * @param queues the queues to create
     * @param millis the send's remaining time, of which this method uses half
     * @return whether any broker group has the topic now; if not, the send's response gives the reason
     */
    boolean make(String topic, List<MessageQueue> queues, long millis) {
        long latest = ClientRuntime.monotonicMillis() + millis / 2;
        Duration timeout = Duration.ofMillis(Math.max(1, Math.min(TIMEOUT_MILLIS, millis / 2)));
        Map<String, CompletableFuture<Command>> answers = new HashMap<>();
        for (MessageQueue queue : queues) {
            answers.computeIfAbsent(queue.brokerName(), name -> startOrJoin(new TopicInGroup(topic, name), timeout));
        }
        Set<String> made = new HashSet<>();
        for (Map.Entry<String, CompletableFuture<Command>> each : answers.entrySet()) {
            try {
                if (RetryingCalls.await(each.getValue(), timeout).code() == ResponseCode.SUCCESS) {
                    made.add(each.getKey());
                }
            } catch (RequestFailedException e) {
                LOG.debug("broker group {} has not confirmed topic {}: {}", each.getKey(), topic, e.getMessage());
            }
        }
        if (made.size() > 1) {
            awaitRoute(topic, made, Math.min(latest, ClientRuntime.monotonicMillis() + TIMEOUT_MILLIS));
        }
        return !made.isEmpty();
    }

    /** Joins a request in flight, unless its retries end before half of the timeout. */
    private CompletableFuture<Command> startOrJoin(TopicInGroup target, Duration timeout) {
        long now = ClientRuntime.monotonicMillis();
        Call mine = new Call(new CompletableFuture<>(), now + timeout.toMillis());
        Call shared = inFlight.merge(
                target, mine, (other, _) -> other.deadline >= now + timeout.toMillis() / 2 ? other : mine);
        if (shared.equals(mine)) {
            var _ = runtime.calls()
                    .call(runtime.routes().group(target.brokerGroup), () -> request(target.topic), timeout)
                    .whenComplete((answer, failure) -> {
                        inFlight.remove(target, mine);
                        if (failure == null) {
                            mine.answer.complete(answer);
                        } else {
                            LOG.warn(
                                    "topic {} does not get queues in {} (triad topic create --group adds them): {}",
                                    target.topic,
                                    target.brokerGroup,
                                    failure.getMessage());
                            mine.answer.completeExceptionally(failure);
                        }
                    });
        }
        return shared.answer;
    }

    /** A leader confirms a topic after 500 ms even if the NameServers lack it still, as happens on a node that has just started. */
    private void awaitRoute(String topic, Set<String> groups, long deadline) {
        try {
            long left = deadline - ClientRuntime.monotonicMillis();
            while (left > 0 && !runtime.routes().peekGroups(topic, left).containsAll(groups)) {
                Environment.current().sleep(POLL_MILLIS);
                left = deadline - ClientRuntime.monotonicMillis();
            }
        } catch (RequestFailedException e) {
            LOG.debug("no NameServer has confirmed the queues of topic {}: {}", topic, e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Command request(String topic) {
        return Command.request(TriadCode.MAKE_TOPIC)
                .with("topic", topic)
                .with("queues", SendCommands.DEFAULT_TOPIC_QUEUES);
    }
}
