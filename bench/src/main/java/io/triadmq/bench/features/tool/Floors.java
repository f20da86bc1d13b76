package io.triadmq.bench.features.tool;

import io.triadmq.bench.features.Baseline;
import io.triadmq.bench.features.Patterns;
import io.triadmq.bench.features.Trial;
import io.triadmq.bench.features.own.Plain;
import io.triadmq.client.Message;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.produce.Producer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The floors of the tool's rows: one start of the tool, and then as many plain messages as the row has items. The benchmark's own JVM
 * moves those messages, with code that is compiled already.
 */
final class Floors {
    static final Baseline.Floor START = new Baseline.Floor("tool's start", Floors::start);
    static final Baseline.Floor WRITE = new Baseline.Floor("start, plain `sendAsync`", Floors::write);
    static final Baseline.Floor READ =
            new Baseline.Floor("start, plain read", trial -> read(trial, Plain.filledTopic(trial)));
    static final Baseline.Floor COPY = new Baseline.Floor("start, plain read and `sendAsync`", Floors::copy);

    private Floors() {}

    private static void start(Trial trial) throws Exception {
        String topic = trial.newTopic();
        Tool tool = new Tool(trial);
        trial.time(() -> tool.start(topic));
        trial.expect("routes", 1, Math.min(1, tool.linesWith("broker")));
    }

    private static void write(Trial trial) throws Exception {
        String topic = trial.newTopic();
        Tool tool = new Tool(trial);
        trial.time(() -> {
            tool.start(topic);
            Plain.fill(trial, trial.items(), _ -> new Message(topic, trial.body()));
        });
        trial.expect("stored messages", trial.items(), Plain.stored(trial, topic));
    }

    static void read(Trial trial, String topic) throws Exception {
        Tool tool = new Tool(trial);
        Admin admin = Plain.admin(trial);
        AtomicLong read = new AtomicLong();
        trial.time(() -> {
            tool.start(topic);
            admin.messages().browse(topic, 0, _ -> read.incrementAndGet() > 0);
        });
        trial.expect("messages", trial.items(), read.get());
    }

    private static void copy(Trial trial) throws Exception {
        String from = Plain.filledTopic(trial);
        String to = trial.newTopic();
        Tool tool = new Tool(trial);
        Admin admin = Plain.admin(trial);
        Producer producer = Plain.producer(trial);
        trial.time(() -> {
            tool.start(from);
            List<CompletableFuture<?>> sends = new ArrayList<>();
            admin.messages().browse(from, 0, message -> sends.add(producer.sendAsync(new Message(to, message.body()))));
            Patterns.inLoop(sends.size(), sends::get);
        });
        trial.expect("stored messages", trial.items(), Plain.stored(trial, to));
    }
}
