package io.triadmq.bench.load;

import io.triadmq.ops.load.Meter;
import io.triadmq.ops.load.Threads;
import io.triadmq.ops.load.Workload;
import java.util.ArrayList;
import java.util.List;

/** Members of one consumer group that each receive a batch and acknowledge it, over and over. */
final class Receives implements Workload {
    /** The most that RocketMQ's proxy returns for one call. */
    private static final int BATCH = 32;

    private final MessagingClient client;
    private final Meter meter;
    private final String topic;
    private final String group;
    private final int members;
    private final Threads threads;
    private final List<MessagingClient.Receiver> receivers = new ArrayList<>();

    Receives(MessagingClient client, Meter meter, String topic, String group, int members) {
        this.client = client;
        this.meter = meter;
        this.topic = topic;
        this.group = group;
        this.members = members;
        this.threads = new Threads(meter);
    }

    @Override
    public void start() throws Exception {
        for (int i = 0; i < members; i++) {
            receivers.add(client.receiver(topic, group));
        }
        for (MessagingClient.Receiver receiver : receivers) {
            threads.start("receive", 1, () -> {
                long start = System.nanoTime();
                int count = receiver.receiveAndAcknowledge(BATCH);
                meter.done(System.nanoTime() - start, count);
            });
        }
    }

    @Override
    public void stop() throws Exception {
        threads.stop();
        for (MessagingClient.Receiver receiver : receivers) {
            receiver.close();
        }
    }
}
