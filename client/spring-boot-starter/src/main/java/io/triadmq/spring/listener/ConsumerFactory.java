package io.triadmq.spring.listener;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.ConsumerRefusal;
import io.triadmq.client.Fate;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.OrderlyContext;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.consume.AllocationStrategy;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.client.consume.SharedConsumerBuilder;
import io.triadmq.client.consume.dedup.BatchLimit;
import io.triadmq.client.internal.batch.ProgressListener;
import io.triadmq.spring.PayloadConverter;
import io.triadmq.spring.internal.GroupProperties;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;

/** Starts the consumer of a {@link ListenerGroup}. */
public final class ConsumerFactory {
    /** The controls of a running consumer. */
    record Started(
            Runnable suspend,
            Runnable resume,
            Runnable close,
            Supplier<CompletableFuture<List<ConsumerRefusal>>> refusals,
            BiPredicate<MessageQueue, Long> hasConsumed) {}

    /** The results of one kind of listener. */
    private record Results<R>(
            R success, R retry, R hold, Function<Duration, R> retryAfter, Function<String, R> deadLetter) {
        R of(Fate fate) {
            Duration delay = fate.delay();
            return switch (fate.kind()) {
                case CONSUMED -> success;
                case AGAIN -> {
                    if (fate.held()) {
                        yield hold;
                    }
                    yield delay == null ? retry : retryAfter.apply(delay);
                }
                case DEAD_LETTER -> deadLetter.apply(Objects.requireNonNullElse(fate.reason(), ""));
            };
        }
    }

    private static final Results<ConcurrentListener.Result> CONCURRENT = new Results<>(
            ConcurrentListener.Result.SUCCESS,
            ConcurrentListener.Result.RETRY_LATER,
            ConcurrentListener.Result.RETRY_LATER,
            ConcurrentListener.Result::retryLater,
            ConcurrentListener.Result::deadLetter);
    private static final Results<OrderlyListener.Result> ORDERLY = new Results<>(
            OrderlyListener.Result.SUCCESS,
            OrderlyListener.Result.SUSPEND,
            OrderlyListener.Result.HOLD,
            OrderlyListener.Result::suspend,
            OrderlyListener.Result::deadLetter);
    private static final Results<SharedListener.Result> SHARED = new Results<>(
            SharedListener.Result.SUCCESS,
            SharedListener.Result.LATER,
            SharedListener.Result.LATER,
            SharedListener.Result::later,
            SharedListener.Result::deadLetter);

    private final Function<String, PushConsumerBuilder> pushBuilders;
    private final Function<String, SharedConsumerBuilder> sharedBuilders;
    private final PayloadConverter converter;
    private final BroadcastOffsets offsets;

    /** The functions return a builder with the application's properties for a consumer group. */
    public ConsumerFactory(
            Function<String, PushConsumerBuilder> pushBuilders,
            Function<String, SharedConsumerBuilder> sharedBuilders,
            PayloadConverter converter) {
        this(pushBuilders, sharedBuilders, converter, new BroadcastOffsets(null));
    }

    public ConsumerFactory(
            Function<String, PushConsumerBuilder> pushBuilders,
            Function<String, SharedConsumerBuilder> sharedBuilders,
            PayloadConverter converter,
            BroadcastOffsets offsets) {
        this.offsets = offsets;
        this.pushBuilders = pushBuilders;
        this.sharedBuilders = sharedBuilders;
        this.converter = converter;
    }

    Started start(ListenerGroup group) {
        try {
            if (group.settings().shared()) {
                SharedConsumer consumer = startShared(group);
                // Only the brokers know the progress of a shared consumer.
                return new Started(
                        consumer::suspend,
                        consumer::resume,
                        consumer::close,
                        consumer::refusals,
                        (queue, end) -> false);
            }
            PushConsumer consumer = startPush(group);
            return new Started(
                    consumer::suspend, consumer::resume, consumer::close, consumer::refusals, consumer::hasConsumed);
        } catch (IllegalArgumentException | TriadClientException e) {
            throw new IllegalStateException("@TriadListener on " + group.methodNames() + ": " + e.getMessage(), e);
        }
    }

    private SharedConsumer startShared(ListenerGroup group) {
        SharedConsumerBuilder builder = sharedBuilders.apply(group.name());
        if (!group.settings().lane().isEmpty()) {
            builder.lane(group.settings().lane());
        }
        startOf(group).ifPresent(position -> builder.startPosition(position));
        group.subscriptions().forEach((topic, filter) -> builder.subscribe(topic, filter));
        GroupProperties properties = group.properties();
        Optional.ofNullable(properties.closeTimeout()).ifPresent(time -> builder.closeTimeout(time));
        Optional.ofNullable(properties.consumeTimeout()).ifPresent(time -> builder.consumeTimeout(time));
        Optional.ofNullable(properties.invisibleTime()).ifPresent(time -> builder.invisibleTime(time));
        if (group.settings().threads() > 0) {
            builder.threads(group.settings().threads());
        }
        return builder.start(
                message -> SHARED.of(new Delivery(group, converter, List.of(message), null).fateOf(message)));
    }

    private PushConsumer startPush(ListenerGroup group) {
        ConsumerOptions settings = group.settings();
        PushConsumerBuilder builder = pushBuilders.apply(group.name()).batchMessages(group.batchSize());
        startOf(group).ifPresent(position -> builder.startPosition(position));
        group.subscriptions().forEach((topic, filter) -> builder.subscribe(topic, filter));
        GroupProperties properties = group.properties();
        Optional.ofNullable(properties.closeTimeout()).ifPresent(time -> builder.closeTimeout(time));
        Optional.ofNullable(properties.consumeTimeout()).ifPresent(time -> builder.consumeTimeout(time));
        Optional.ofNullable(properties.suspendTime()).ifPresent(time -> builder.suspendTime(time));
        Optional.ofNullable(properties.memberTimeout()).ifPresent(time -> builder.memberTimeout(time));
        Optional.ofNullable(properties.maxPullPause()).ifPresent(time -> builder.maxPullPause(time));
        if (settings.threads() > 0) {
            builder.threads(settings.threads());
        }
        if (settings.maxRetries() >= 0) {
            builder.maxReconsumeTimes(settings.maxRetries());
        }
        if (!settings.lane().isEmpty()) {
            builder.lane(settings.lane());
        }
        if (settings.keysInParallel()) {
            builder.keysInParallel();
        }
        AllocationStrategy allocation = settings.allocation();
        if (allocation != null) {
            builder.allocation(allocation);
        }
        if (settings.broadcasting()) {
            builder.broadcasting(offsets.fileOf(group.name()));
        }
        return settings.retriesInPlace() ? builder.start(orderly(group)) : builder.start(concurrent(group));
    }

    ConcurrentListener concurrent(ListenerGroup group) {
        ConcurrentListener listener = messages -> {
            Delivery delivery = new Delivery(group, converter, messages, null);
            return ConcurrentListener.Result.each(
                    messages, delivery.delivering(CONCURRENT::of, ConcurrentListener.Result.LEAVE));
        };
        BatchLimit limit = group.batchLimit();
        return limit == null ? listener : new BatchedConcurrent(listener, limit);
    }

    OrderlyListener orderly(ListenerGroup group) {
        BatchLimit limit = group.batchLimit();
        return limit == null ? new InOrder(group) : new BatchedInOrder(group, limit);
    }

    private class InOrder implements OrderlyListener {
        private final ListenerGroup group;

        InOrder(ListenerGroup group) {
            this.group = group;
        }

        @Override
        public Result consume(List<ReceivedMessage> messages) {
            return consume(messages, new OrderlyContext(messages.get(0).queue(), 0));
        }

        @Override
        public Result consume(List<ReceivedMessage> messages, OrderlyContext context) {
            Delivery delivery = new Delivery(group, converter, messages, context);
            return Result.each(messages, delivery.delivering(ORDERLY::of, Result.LEAVE));
        }
    }

    private interface Batched extends ProgressListener {
        BatchLimit limit();

        @Override
        default int messagesPerCall() {
            return limit().size();
        }

        @Override
        default long stallMillis() {
            return limit().abortMillis();
        }
    }

    private record BatchedConcurrent(ConcurrentListener listener, BatchLimit limit)
            implements ConcurrentListener, Batched {
        @Override
        public ConcurrentListener.Result consume(List<ReceivedMessage> messages) throws Exception {
            return listener.consume(messages);
        }
    }

    private final class BatchedInOrder extends InOrder implements Batched {
        private final BatchLimit limit;

        BatchedInOrder(ListenerGroup group, BatchLimit limit) {
            super(group);
            this.limit = limit;
        }

        @Override
        public BatchLimit limit() {
            return limit;
        }
    }

    /** Empty for the default start. The end would skip the messages since the consumer group's creation. */
    private static Optional<StartPosition> startOf(ListenerGroup group) {
        return group.settings().fromBeginning() ? Optional.of(StartPosition.first()) : Optional.empty();
    }
}
