package io.triadmq.bench.features.stock;

import io.triadmq.bench.features.Deliveries;
import io.triadmq.bench.features.Feature;
import io.triadmq.bench.features.Patterns;
import io.triadmq.bench.features.Trial;
import io.triadmq.bench.features.own.ConsumeRows;
import io.triadmq.bench.features.own.Plain;
import io.triadmq.bench.features.own.SendRows;
import io.triadmq.client.admin.Admin;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.jspecify.annotations.Nullable;

/** The rows of RocketMQ's remoting client, with its default settings. Each task runs on both systems. */
public final class StockRows {
    private static final int DELAY_SECONDS = 3_600;
    private static final int SYSTEM_BUSY = 2;
    private static final int NO_RETRY = -1;

    @FunctionalInterface
    private interface Sends {
        void send(DefaultMQProducer producer, Supplier<Message> message) throws Exception;
    }

    private StockRows() {}

    public static List<Feature> all() {
        return List.of(
                Feature.besidePeer(
                        "rocketmq/send-sync",
                        SendRows.SYNC_ITEMS,
                        trial -> send(
                                trial,
                                (producer, message) ->
                                        Patterns.inThreads(trial.items(), _ -> check(producer.send(message.get()))))),
                Feature.besidePeer(
                        "rocketmq/send-async",
                        SendRows.ASYNC_ITEMS,
                        trial -> send(
                                trial,
                                (producer, message) -> Patterns.inBoundedLoop(
                                        trial.items(), _ -> sendUntilAccepted(producer, message.get())))),
                Feature.besidePeer(
                        "rocketmq/send-batch", SendRows.BATCH_MESSAGES, trial -> send(trial, batches(trial))),
                Feature.besidePeer(
                        "rocketmq/ordered-sync",
                        SendRows.SYNC_ITEMS,
                        trial -> send(
                                trial,
                                (producer, message) -> Patterns.inThreads(
                                        trial.items(),
                                        item -> check(producer.send(
                                                message.get(), new SelectMessageQueueByHash(), Trial.keyOf(item)))))),
                Feature.besidePeer("rocketmq/delayed-sync", SendRows.SYNC_ITEMS, StockRows::delayed),
                Feature.besidePeer("rocketmq/transaction", SendRows.SYNC_ITEMS, StockRows::transact),
                Feature.besidePeer("rocketmq/consume-concurrent", ConsumeRows.ITEMS, trial -> concurrent(trial, false)),
                Feature.besidePeer("rocketmq/dead-letter", SendRows.SYNC_ITEMS, StockRows::deadLetter),
                Feature.besidePeer("rocketmq/consume-orderly", ConsumeRows.ITEMS, StockRows::orderly),
                Feature.besidePeer("rocketmq/consume-lite-pull", ConsumeRows.ITEMS, StockRows::litePull),
                Feature.besidePeer("rocketmq/consume-pop", ConsumeRows.LEASED_ITEMS, trial -> concurrent(trial, true)));
    }

    private static <T extends ClientConfig> T connected(Trial trial, T client) {
        client.setNamesrvAddr(trial.nameServers());
        client.setInstanceName(trial.newName());
        return client;
    }

    private static <T extends DefaultMQProducer> T started(Trial trial, T producer) throws MQClientException {
        connected(trial, producer).start();
        trial.closeAtEnd(producer::shutdown);
        return producer;
    }

    /** Some statuses mean "stored, but not replicated in time". */
    private static void check(SendResult result) {
        if (result.getSendStatus() != SendStatus.SEND_OK) {
            throw new IllegalStateException("send status " + result.getSendStatus());
        }
    }

    private static CompletableFuture<Void> sendAsync(DefaultMQProducer producer, Message message) throws Exception {
        CompletableFuture<SendResult> sent = new CompletableFuture<>();
        producer.send(message, new SendCallback() {
            @Override
            public void onSuccess(SendResult result) {
                sent.complete(result);
            }

            @Override
            public void onException(Throwable error) {
                sent.completeExceptionally(error);
            }
        });
        return sent.thenAccept(StockRows::check);
    }

    /** RocketMQ refuses a send that has waited for 200 ms. The client does not retry that for an asynchronous send. */
    private static CompletableFuture<Void> sendUntilAccepted(DefaultMQProducer producer, Message message) {
        try {
            return sendAsync(producer, message)
                    .exceptionallyComposeAsync(error -> error.getCause() instanceof MQBrokerException refusal
                                    && refusal.getResponseCode() == SYSTEM_BUSY
                            ? sendUntilAccepted(producer, message)
                            : CompletableFuture.failedFuture(error));
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static Sends batches(Trial trial) {
        return (producer, message) -> Patterns.inTurn(
                trial.items() / SendRows.BATCH_MESSAGES,
                _ -> check(producer.send(
                        Stream.generate(message).limit(SendRows.BATCH_MESSAGES).toList())));
    }

    private static void send(Trial trial, Sends sends) throws Exception {
        String topic = trial.newTopic();
        DefaultMQProducer producer = started(trial, new DefaultMQProducer(trial.newName()));
        trial.time(() -> sends.send(producer, () -> new Message(topic, trial.body())));
        trial.expect("stored messages", trial.items(), Plain.settled(trial, topic));
    }

    /** RocketMQ cannot count a topic's delayed messages, so the check counts the acknowledgements. */
    private static void delayed(Trial trial) throws Exception {
        String topic = trial.newTopic();
        DefaultMQProducer producer = started(trial, new DefaultMQProducer(trial.newName()));
        AtomicInteger stored = new AtomicInteger();
        trial.time(() -> Patterns.inThreads(trial.items(), _ -> {
            Message message = new Message(topic, trial.body());
            message.setDelayTimeSec(DELAY_SECONDS);
            stored.addAndGet(producer.send(message).getSendStatus() == SendStatus.SEND_OK ? 1 : 0);
        }));
        trial.expect("acknowledgements", trial.items(), stored.get());
        trial.expect("delivered messages", 0, Plain.stored(trial, topic));
    }

    private static void transact(Trial trial) throws Exception {
        String topic = trial.newTopic();
        Admin admin = Plain.admin(trial);
        TransactionMQProducer producer = new TransactionMQProducer(trial.newName());
        producer.setTransactionListener(new TransactionListener() {
            @Override
            public LocalTransactionState executeLocalTransaction(Message message, @Nullable Object argument) {
                return LocalTransactionState.COMMIT_MESSAGE;
            }

            @Override
            public LocalTransactionState checkLocalTransaction(MessageExt message) {
                return LocalTransactionState.COMMIT_MESSAGE;
            }
        });
        started(trial, producer);
        trial.time(() -> {
            Patterns.inThreads(
                    trial.items(),
                    _ -> check(producer.sendMessageInTransaction(new Message(topic, trial.body()), null)));
            Plain.awaitStored(trial, admin, topic);
        });
        trial.expect("committed messages", trial.items(), Plain.stored(trial, topic));
    }

    private static DefaultMQPushConsumer push(Trial trial, String topic) throws Exception {
        DefaultMQPushConsumer consumer = connected(trial, new DefaultMQPushConsumer(trial.newGroup(topic)));
        consumer.subscribe(topic, "*");
        return consumer;
    }

    private static AutoCloseable start(DefaultMQPushConsumer consumer) throws MQClientException {
        consumer.start();
        return consumer::shutdown;
    }

    private static void concurrent(Trial trial, boolean pop) throws Exception {
        String topic = Plain.filledTopic(trial);
        DefaultMQPushConsumer consumer = push(trial, topic);
        if (pop) {
            Plain.admin(trial).consumerGroups().share(consumer.getConsumerGroup(), topic, true, 0);
            consumer.setClientRebalance(false);
        }
        Deliveries deliveries = new Deliveries(trial.items());
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, _) -> {
            messages.forEach(message -> deliveries.add(message.getMsgId()));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        deliveries.time(trial, () -> start(consumer));
    }

    private static void deadLetter(Trial trial) throws Exception {
        DefaultMQPushConsumer consumer = push(trial, Plain.filledTopic(trial));
        consumer.registerMessageListener((MessageListenerConcurrently) (_, context) -> {
            context.setDelayLevelWhenNextConsume(NO_RETRY);
            return ConsumeConcurrentlyStatus.RECONSUME_LATER;
        });
        String deadLetters = "%DLQ%" + consumer.getConsumerGroup();
        Admin admin = Plain.admin(trial);
        trial.time(() -> {
            trial.closeAtEnd(start(consumer));
            trial.awaitItems(() -> admin.route(deadLetters).isEmpty() ? 0 : Plain.stored(admin, deadLetters));
        });
        trial.expect("dead letters", trial.items(), Plain.stored(trial, deadLetters));
    }

    private static void orderly(Trial trial) throws Exception {
        DefaultMQPushConsumer consumer = push(trial, Plain.filledTopic(trial));
        Deliveries deliveries = new Deliveries(trial.items());
        consumer.registerMessageListener((MessageListenerOrderly) (messages, _) -> {
            messages.forEach(message -> deliveries.add(message.getMsgId()));
            return ConsumeOrderlyStatus.SUCCESS;
        });
        deliveries.time(trial, () -> start(consumer));
    }

    private static void litePull(Trial trial) throws Exception {
        String topic = Plain.filledTopic(trial);
        DefaultLitePullConsumer consumer = connected(trial, new DefaultLitePullConsumer(trial.newGroup(topic)));
        consumer.subscribe(topic, "*");
        Deliveries deliveries = new Deliveries(trial.items());
        trial.time(() -> {
            consumer.start();
            trial.closeAtEnd(consumer::shutdown);
            while (!deliveries.isComplete() && !Thread.currentThread().isInterrupted()) {
                consumer.poll().forEach(message -> deliveries.add(message.getMsgId()));
            }
        });
        deliveries.check(trial);
    }
}
