package io.triadmq.bench.features.own;

import io.triadmq.bench.features.Baseline;
import io.triadmq.bench.features.Feature;
import io.triadmq.bench.features.Patterns;
import io.triadmq.bench.features.Trial;
import io.triadmq.client.Message;
import io.triadmq.client.produce.Producer;
import java.util.List;
import java.util.function.BiFunction;

/** The rows of {@link Producer}. */
public final class SendRows {
    public static final Baseline.Floor ASYNC =
            new Baseline.Floor("plain `sendAsync`", trial -> async(trial, (message, _) -> message));

    private SendRows() {}

    public static List<Feature> all() {
        return List.of(new Feature(
                "java/ordered-async",
                300,
                trial -> async(trial, (message, item) -> message.withShardingKey("k" + item % 1_000)),
                ASYNC));
    }

    private static void async(Trial trial, BiFunction<Message, Integer, Message> shape) throws Exception {
        String topic = trial.newTopic();
        Producer producer = Plain.producer(trial);
        trial.time(() -> Patterns.inLoop(
                trial.items(), item -> producer.sendAsync(shape.apply(new Message(topic, trial.body()), item))));
        trial.expect("stored messages", trial.items(), Plain.stored(trial, topic));
    }
}
