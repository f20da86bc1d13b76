package io.triadmq.ops.perf;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.ops.cluster.ClusterException;
import io.triadmq.ops.load.Bodies;
import io.triadmq.ops.load.Consumption;
import io.triadmq.ops.load.Meter;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Runs one test of {@code triad perf}. Used by one thread. */
public final class PerfRun {
    private static final Duration CONSUMER_TIMEOUT = Duration.ofSeconds(30);
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long POLL_MILLIS = 10;

    private final String nameServers;
    private final PerfSpec spec;
    private final PerfResources resources;
    private final BooleanSupplier stopped;
    private final Consumer<String> progress;

    /** @param stopped ends the run early, with the result so far */
    public PerfRun(
            String nameServers,
            PerfSpec spec,
            PerfResources resources,
            BooleanSupplier stopped,
            Consumer<String> progress) {
        this.nameServers = nameServers;
        this.spec = spec;
        this.resources = resources;
        this.stopped = stopped;
        this.progress = progress;
    }

    public PerfResult run() throws Exception {
        return switch (spec.test()) {
            case SEND -> send(() -> {});
            case CONSUME -> consume();
            case LATENCY -> latency();
        };
    }

    private PerfResult send(Runnable atWindowStart) throws Exception {
        try (PerfSender sender = new PerfSender(nameServers, spec, resources)) {
            Meter meter = sender.meter();
            meter.begin();
            atWindowStart.run();
            sender.workload().start();
            try {
                await(
                        "warming up",
                        meter,
                        spec.warmUp(),
                        () -> sender.isFinished() || sender.begun() >= spec.messages() / 5);
                // A run that ends in its warm-up reports the warm-up.
                if (!spec.warmUp().isZero() && !sender.isFinished() && !stopped.getAsBoolean()) {
                    meter.begin();
                    atWindowStart.run();
                }
                await("sending", meter, spec.window(), sender::isFinished);
            } finally {
                sender.workload().stop();
            }
            PerfResult.Sends sends = sender.outcomes();
            return new PerfResult(PerfResult.Window.of(meter.end(), spec.bodyBytes()), sends, null, sends.problem());
        }
    }

    private PerfResult consume() throws Exception {
        boolean fills = spec.topic() == null;
        PerfResult.Sends sends = fills ? send(() -> {}).sends() : PerfResult.Sends.NONE;
        long backlog = fills ? sends.acknowledged() : Math.min(resources.backlog(), spec.messages());
        if (!fills && backlog == 0) {
            throw new ClusterException(resources.topic() + " has no messages to consume");
        }
        Meter meter = new Meter();
        LongAdder bytes = new LongAdder();
        Consumption consumption =
                new Consumption(sink -> subscribe("*", sink.andThen(body -> bytes.add(body.length))), meter);
        try {
            if (backlog > 0 && !stopped.getAsBoolean()) {
                consumption.start();
                if (await("starting the consumer", meter, CONSUMER_TIMEOUT, () -> meter.messages() > 0)) {
                    await("consuming", meter, spec.window(), () -> meter.messages() >= backlog);
                }
            }
        } finally {
            consumption.stop();
        }
        long received = meter.messages();
        long nanos = consumption.describe(meter.end()).longNumber("consumeNanos");
        return result(
                new PerfResult.Window(received, nanos, bytes.doubleValue() / Math.max(1, received), Map.of()),
                sends,
                received,
                received == 0 ? backlog : 0);
    }

    private PerfResult latency() throws Exception {
        Set<MessageQueue> queues = resources.skipBacklog();
        Meter meter = new Meter();
        // The tag keeps out other producers' messages, which have no time stamp of this process.
        try (PushConsumer consumer = subscribe(resources.name(), body -> meter.done(Bodies.ageNanos(body), 1))) {
            if (!await(
                    "starting the consumer",
                    meter,
                    CONSUMER_TIMEOUT,
                    () -> stopped.getAsBoolean() || consumer.assignment().containsAll(queues))) {
                throw new ClusterException("the consumer did not get the queues of " + resources.topic() + " within "
                        + CONSUMER_TIMEOUT.toSeconds() + " s; see triad status");
            }
            PerfResult.Sends sends = send(meter::begin).sends();
            await("receiving", meter, CONSUMER_TIMEOUT, () -> meter.messages() >= sends.acknowledged());
            PerfResult.Window window = PerfResult.Window.of(meter.end(), spec.bodyBytes());
            long received = meter.messages();
            return result(window, sends, received, sends.acknowledged() - received);
        }
    }

    private PerfResult result(PerfResult.Window window, PerfResult.Sends sends, long received, long overdue) {
        String problem = sends.problem();
        if (problem == null && overdue > 0 && !stopped.getAsBoolean()) {
            problem = overdue + " message(s) did not reach the consumer within " + CONSUMER_TIMEOUT.toSeconds() + " s";
        }
        return new PerfResult(window, sends, received, problem);
    }

    private PushConsumer subscribe(String tags, Consumer<byte[]> sink) {
        PushConsumerBuilder builder = PushConsumer.builder(resources.name())
                .nameServers(nameServers)
                .startPosition(StartPosition.first())
                .subscribe(resources.topic(), tags);
        if (spec.type() == PerfSpec.Type.ORDERED) {
            return builder.startOrderly(messages -> {
                messages.forEach(message -> sink.accept(message.body()));
                return OrderlyListener.Result.SUCCESS;
            });
        }
        return builder.startConcurrent(messages -> {
            messages.forEach(message -> sink.accept(message.body()));
            return ConcurrentListener.Result.SUCCESS;
        });
    }

    /** Reports progress until the step is done, its time is over or the run is stopped. Returns whether it is done. */
    private boolean await(String step, Meter meter, Duration limit, BooleanSupplier done) throws InterruptedException {
        long start = System.nanoTime();
        long reportedNanos = start;
        long reported = meter.messages();
        while (!done.getAsBoolean() && !stopped.getAsBoolean() && System.nanoTime() - start < limit.toNanos()) {
            Thread.sleep(POLL_MILLIS);
            long now = System.nanoTime();
            if (now - reportedNanos >= PROGRESS_NANOS) {
                long messages = meter.messages();
                progress.accept(String.format(
                        Locale.ROOT,
                        "%s: %,.0f messages/s, %,d in all, %,d failed",
                        step,
                        (messages - reported) * 1e9 / (now - reportedNanos),
                        messages,
                        meter.errors()));
                reported = messages;
                reportedNanos = now;
            }
        }
        return done.getAsBoolean();
    }
}
