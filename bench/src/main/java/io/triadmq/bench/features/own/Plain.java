package io.triadmq.bench.features.own;

import io.triadmq.bench.features.Patterns;
import io.triadmq.bench.features.Trial;
import io.triadmq.client.Message;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.produce.Producer;
import java.time.Duration;
import java.util.function.IntFunction;

/** Prepares and checks trials with TriadMQ's client on its default settings. */
public final class Plain {
    private static final Duration ADMIN_TIMEOUT = Duration.ofSeconds(10);

    private Plain() {}

    public static Admin admin(Trial trial) {
        return trial.closeAtEnd(new Admin(trial.nameServers(), ADMIN_TIMEOUT));
    }

    public static Producer producer(Trial trial) {
        return trial.closeAtEnd(Producer.builder(trial.newName())
                .nameServers(trial.nameServers())
                .build());
    }

    /** Creates a topic that holds one plain message per item. */
    public static String filledTopic(Trial trial) throws Exception {
        String topic = trial.newTopic();
        fill(trial, trial.items(), _ -> new Message(topic, trial.body()));
        return topic;
    }

    public static void fill(Trial trial, int messages, IntFunction<Message> message) throws Exception {
        Producer producer = producer(trial);
        Patterns.inLoop(messages, item -> producer.sendAsync(message.apply(item)));
    }

    /** Sends one message with a sharding key per item. */
    public static void fillWithKeys(Trial trial, String topic) throws Exception {
        fill(trial, trial.items(), item -> SendRows.keyed(new Message(topic, trial.body()), item));
    }

    /** As {@link #stored}, for both systems: RocketMQ adds a message to its queue only after the acknowledgement. */
    public static long settled(Trial trial, String topic) throws Exception {
        Admin admin = admin(trial);
        awaitStored(trial, admin, topic);
        return stored(admin, topic);
    }

    /** Counts the messages in the topic's queues. */
    public static long stored(Trial trial, String topic) {
        return stored(admin(trial), topic);
    }

    /** Waits until the topic's queues hold one message per item. */
    public static void awaitStored(Trial trial, Admin admin, String topic) throws Exception {
        trial.awaitItems(() -> stored(admin, topic));
    }

    public static long stored(Admin admin, String topic) {
        return admin.content(topic).stream()
                .mapToLong(queue -> queue.endOffset() - queue.beginOffset())
                .sum();
    }
}
