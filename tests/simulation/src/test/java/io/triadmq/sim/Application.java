package io.triadmq.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SharedListener;
import io.triadmq.client.consume.AllocationStrategies;
import io.triadmq.client.consume.AllocationStrategy;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.client.consume.SharedConsumerBuilder;
import io.triadmq.sim.Consumers.Style;
import io.triadmq.sim.kernel.SimProcess;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;

/** Starts the members of one consumer group, each with its own subscription and listener. The body of each message is a number. */
record Application(Cluster cluster, String group, Style style, OptionalInt pushRetries, String host) {
    Application(Cluster cluster, String group, Style style, OptionalInt pushRetries) {
        this(cluster, group, style, pushRetries, Cluster.CONSUMER_HOST);
    }

    Application(Cluster cluster, String group, Style style) {
        this(cluster, group, style, OptionalInt.empty());
    }

    Application on(String otherHost) {
        return new Application(cluster, group, style, pushRetries, otherHost);
    }

    enum Verdict {
        SUCCESS,
        RETRY,
        GIVE_UP
    }

    record Member(SimProcess process, AutoCloseable consumer) {
        void close() {
            process.run(consumer::close);
            process.crash();
        }
    }

    /** A strategy that ignores the other members. */
    static AllocationStrategy onlyQueues(IntPredicate numbers) {
        return new AllocationStrategy() {
            @Override
            public String name() {
                return "BY_NUMBER";
            }

            @Override
            public List<MessageQueue> allocate(String self, List<MessageQueue> queues, List<String> members) {
                return queues.stream()
                        .filter(queue -> numbers.test(queue.queueId()))
                        .toList();
            }
        };
    }

    Member start(Map<String, String> tagsByTopic, IntPredicate listener) {
        return start(tagsByTopic, AllocationStrategies.averagely(), listener);
    }

    /** @param listener gets the number of a message, and returns whether the call has succeeded */
    Member start(Map<String, String> tagsByTopic, AllocationStrategy allocation, IntPredicate listener) {
        return startDeciding(
                tagsByTopic, allocation, number -> listener.test(number) ? Verdict.SUCCESS : Verdict.RETRY);
    }

    Member startDeciding(
            Map<String, String> tagsByTopic, AllocationStrategy allocation, IntFunction<Verdict> listener) {
        SimProcess process = cluster.sim.newProcess(group, host);
        Function<ReceivedMessage, Verdict> call =
                message -> listener.apply(Integer.parseInt(new String(message.body(), UTF_8)));
        return new Member(process, process.call(() -> consumer(new TreeMap<>(tagsByTopic), allocation, call)));
    }

    /** Each call of a push consumer has one message. */
    private AutoCloseable consumer(
            Map<String, String> tags, AllocationStrategy allocation, Function<ReceivedMessage, Verdict> call) {
        if (style == Style.SHARED) {
            SharedConsumerBuilder builder = SharedConsumer.builder(group)
                    .nameServers(cluster.addresses())
                    .invisibleTime(Duration.ofSeconds(10));
            tags.forEach(builder::subscribe);
            return builder.start(message -> switch (call.apply(message)) {
                case SUCCESS -> SharedListener.Result.SUCCESS;
                case RETRY -> SharedListener.Result.LATER;
                case GIVE_UP -> SharedListener.Result.DEAD_LETTER;
            });
        }
        PushConsumerBuilder builder = PushConsumer.builder(group)
                .nameServers(cluster.addresses())
                .allocation(allocation)
                .saveInterval(Duration.ofSeconds(1));
        tags.forEach(builder::subscribe);
        pushRetries.ifPresent(builder::maxReconsumeTimes);
        if (style == Style.ORDERLY) {
            return builder.startOrderly(one -> switch (call.apply(one.get(0))) {
                case SUCCESS -> OrderlyListener.Result.SUCCESS;
                case RETRY -> OrderlyListener.Result.SUSPEND;
                case GIVE_UP -> OrderlyListener.Result.DEAD_LETTER;
            });
        }
        return builder.startConcurrent(one -> switch (call.apply(one.get(0))) {
            case SUCCESS -> ConcurrentListener.Result.SUCCESS;
            case RETRY -> ConcurrentListener.Result.RETRY_LATER;
            case GIVE_UP -> ConcurrentListener.Result.DEAD_LETTER;
        });
    }
}
