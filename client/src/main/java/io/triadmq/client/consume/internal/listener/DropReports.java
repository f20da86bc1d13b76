package io.triadmq.client.consume.internal.listener;

import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.internal.explain.ExplainCode;
import io.triadmq.protocol.internal.explain.FailureReport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * Tells the brokers about failed messages that the application has dropped. Without a report, the commit of such a message would look
 * like a success. So the listener's thread waits for the report, but only briefly: no delivery depends on it. Thread-safe.
 */
public final class DropReports {
    /** How long a listener call waits for its reports. They go on in the background afterwards. */
    private static final long WAIT_MILLIS = 2_000;

    /** Of a report, all attempts together. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** Bounds the memory while the brokers are unreachable. Further drops are not reported. */
    private static final int MAX_IN_FLIGHT = 4_096;

    private final ClientRuntime runtime;
    private final String consumerGroup;
    private final AtomicInteger inFlight = new AtomicInteger();

    /** The calls whose reports have outlasted the wait. While there is one, no call waits. */
    private final AtomicInteger overdue = new AtomicInteger();

    public DropReports(ClientRuntime runtime, String consumerGroup) {
        this.runtime = runtime;
        this.consumerGroup = consumerGroup;
    }

    /** Runs on the listener's thread, and blocks for at most 2 s. */
    void send(List<ReceivedMessage> messages, Function<ReceivedMessage, FailureReport> reports) {
        CompletableFuture<Void> all = CompletableFuture.allOf(messages.stream()
                .map(message -> send(message, reports.apply(message)))
                .toArray(CompletableFuture[]::new));
        if (overdue.get() == 0 && !endsInTime(all)) {
            overdue.incrementAndGet();
            var unused = all.thenRun(overdue::decrementAndGet);
        }
    }

    private static boolean endsInTime(CompletableFuture<Void> reports) {
        Environment environment = Environment.current();
        return environment.join(environment.completeOnTimeout(
                reports.thenApply(ended -> true), false, WAIT_MILLIS, TimeUnit.MILLISECONDS));
    }

    /** Completes normally also after a refusal. */
    private CompletableFuture<?> send(ReceivedMessage message, FailureReport report) {
        if (inFlight.get() >= MAX_IN_FLIGHT) {
            return CompletableFuture.completedFuture(null);
        }
        inFlight.incrementAndGet();
        return runtime.calls()
                .call(
                        runtime.routes().group(message.queue().brokerName()),
                        () -> report.addTo(Command.request(ExplainCode.REPORT_DROP))
                                .with("consumerGroup", consumerGroup)
                                .with("topic", message.queue().topic())
                                .with("queueId", message.queue().queueId())
                                .with("offset", message.queueOffset()),
                        TIMEOUT)
                .handle((answer, failure) -> inFlight.decrementAndGet());
    }
}
