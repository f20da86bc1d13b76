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

    /** Counts the messages in the topic's queues. */
    public static long stored(Trial trial, String topic) {
        return admin(trial).content(topic).stream()
                .mapToLong(queue -> queue.endOffset() - queue.beginOffset())
                .sum();
    }
}
