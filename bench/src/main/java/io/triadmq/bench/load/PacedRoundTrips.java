package io.triadmq.bench.load;

import io.triadmq.ops.load.Bodies;
import io.triadmq.ops.load.Meter;
import io.triadmq.ops.load.Schedule;
import io.triadmq.ops.load.Threads;
import io.triadmq.ops.load.Workload;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Sends at a fixed rate and measures from the moment a message was due until a consumer has it. A late sender does not
 * hide latency: what was due earlier counts from then.
 */
final class PacedRoundTrips implements Workload {
    private final MessagingClient client;
    private final Meter meter;
    private final String topic;
    private final String group;
    private final byte[] body;
    private final Schedule schedule;
    private final Threads threads;
    private @Nullable AutoCloseable subscription;

    PacedRoundTrips(MessagingClient client, Meter meter, String topic, String group, int bodyBytes, int perSecond) {
        this.client = client;
        this.meter = meter;
        this.topic = topic;
        this.group = group;
        this.body = Bodies.random(bodyBytes);
        this.schedule = new Schedule(Long.MAX_VALUE, perSecond);
        this.threads = new Threads(meter);
    }

    @Override
    public void start() throws Exception {
        subscription = client.subscribe(topic, group, received -> meter.done(Bodies.ageNanos(received), 1));
        threads.start("paced", 1, this::sendNext);
    }

    private void sendNext() throws Exception {
        OptionalLong due = schedule.take();
        if (due.isEmpty()) {
            return;
        }
        client.sendAsync(topic, Bodies.stamped(body, due.getAsLong()), error -> {
            if (error != null) {
                meter.failed(error);
            }
        });
    }

    @Override
    public void stop() throws Exception {
        threads.stop();
        AutoCloseable current = subscription;
        if (current != null) {
            current.close();
        }
    }
}
