package io.triadmq.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.client.internal.ListenerCall;
import io.triadmq.client.produce.Producer;
import io.triadmq.protocol.explain.Attempts;
import io.triadmq.protocol.explain.GroupState;
import io.triadmq.protocol.explain.GroupStory;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A listener fails again and again on the same messages. */
@Tag("system")
final class RetryStormIT {
    private static final Duration DELAY = Duration.ofSeconds(10);
    private static final String LONG_ERROR = "the database is down ".repeat(20).strip();

    private Cluster cluster;
    private int calls;

    /** The listener succeeds while this is empty. */
    private String error = LONG_ERROR;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unchangedError_isNotWrittenAgain(boolean shared) {
        Simulation.run(1, sim -> {
            start(sim, shared, 50);
            awaitCalls(50);
            long before = logEnd();

            awaitCalls(250);

            long bytesPerRetry = (logEnd() - before) / 200;
            assertTrue(bytesPerRetry < LONG_ERROR.length() / 2, bytesPerRetry + " bytes per retry");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void explain_countsEachFailure_andHasTheLastError_alsoAfterARestart(boolean shared) {
        Simulation.run(1, sim -> {
            List<String> errors = List.of("no rate", "no rate", "timeout", "timeout", "no rate", "no rate");
            error = errors.get(0);
            start(sim, shared, 1);
            for (int failures = 1; failures <= errors.size(); failures++) {
                error = errors.get(failures - 1);
                awaitCalls(failures);
                assertStory(GroupState.RETRYING, failures, error);
            }

            error = "";
            awaitCalls(errors.size() + 1);
            sim.sleep(Duration.ofSeconds(10));
            cluster.nodes().forEach(Cluster.Node::stop);
            assertTrue(cluster.heal());
            sim.sleep(Duration.ofSeconds(5));
            assertStory(GroupState.DONE, errors.size(), "no rate");
        });
    }

    private void assertStory(GroupState state, int failures, String lastError) {
        GroupStory story = cluster.ask(admin -> admin.stories().ofKey("m0", "Orders", null))
                .messages()
                .get(0)
                .in("billing")
                .orElseThrow();
        Attempts attempts = story.attempts();
        assertEquals(state, story.state());
        assertEquals(failures, attempts.failures());
        assertEquals("java.lang.IllegalStateException: " + lastError, attempts.error());
    }

    /** Also waits until the broker has the results. */
    private void awaitCalls(int count) {
        assertTrue(Run.await(cluster.sim, Duration.ofMinutes(2), () -> calls >= count));
        cluster.sim.sleep(Duration.ofSeconds(1));
        assertEquals(count, calls);
    }

    private long logEnd() {
        return cluster.nodes().get(0).status().endPosition();
    }

    /** Reports an exception as the Spring starter does, so that the listener can also choose the delay. */
    private boolean succeeds(ReceivedMessage message) {
        calls++;
        if (!error.isEmpty()) {
            ListenerCall.current().failed(message, new IllegalStateException(error));
        }
        return error.isEmpty();
    }

    private void start(Simulation sim, boolean shared, int messages) {
        cluster = new Cluster(sim, new History.Setup(List.of(1), 1, false));
        cluster.start();
        sim.sleep(Duration.ofSeconds(10));
        assertTrue(cluster.triad("triad topic create Orders --queues 1").ok());
        sim.newProcess("consumer", Cluster.CONSUMER_HOST).run(shared ? this::startShared : this::startPush);
        sim.sleep(Duration.ofSeconds(2));
        sim.newProcess("producer", Cluster.PRODUCER_HOST).run(() -> {
            try (Producer producer =
                    Producer.builder("shop").nameServers(cluster.addresses()).build()) {
                for (int i = 0; i < messages; i++) {
                    producer.send(new Message("Orders", "order".getBytes(UTF_8)).withShardingKey("m" + i));
                }
            }
        });
    }

    private void startShared() {
        SharedConsumer.builder("billing")
                .nameServers(cluster.addresses())
                .subscribe("Orders", "*")
                .startPosition(StartPosition.first())
                .start(message ->
                        succeeds(message) ? SharedListener.Result.SUCCESS : SharedListener.Result.later(DELAY));
    }

    private void startPush() {
        PushConsumer.builder("billing")
                .nameServers(cluster.addresses())
                .subscribe("Orders", "*")
                .startPosition(StartPosition.first())
                .startConcurrent(messages -> succeeds(messages.get(0))
                        ? ConcurrentListener.Result.SUCCESS
                        : ConcurrentListener.Result.retryLater(DELAY));
    }
}
