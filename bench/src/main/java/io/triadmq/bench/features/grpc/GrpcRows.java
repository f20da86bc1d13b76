package io.triadmq.bench.features.grpc;

import io.triadmq.bench.features.Deliveries;
import io.triadmq.bench.features.Feature;
import io.triadmq.bench.features.Patterns;
import io.triadmq.bench.features.Trial;
import io.triadmq.bench.features.own.Plain;
import io.triadmq.client.admin.GroupSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.Message;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.Transaction;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;

/** The rows of the gRPC SDK for Java, with its default settings. Each task runs on both systems. */
public final class GrpcRows {
    private static final int SYNC_ITEMS = 8;
    private static final int ITEMS = 20;
    private static final int RECEIVE_BATCH = 32;
    private static final Duration DELAY = Duration.ofHours(1);
    private static final Duration INVISIBLE = Duration.ofMinutes(1);

    /** The default of 3 s is too short for the first TLS handshake of a JVM. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(20);

    @FunctionalInterface
    private interface Sends {
        void send(Producer producer, Supplier<MessageBuilder> message) throws Exception;
    }

    private GrpcRows() {}

    public static List<Feature> all() {
        return List.of(
                Feature.besidePeer(
                        "grpc/send-sync",
                        SYNC_ITEMS,
                        trial -> send(
                                trial,
                                "NORMAL",
                                (producer, message) -> Patterns.inThreads(
                                        trial.items(),
                                        _ -> producer.send(message.get().build())))),
                Feature.besidePeer(
                        "grpc/send-async",
                        ITEMS,
                        trial -> send(
                                trial,
                                "NORMAL",
                                (producer, message) -> Patterns.inBoundedLoop(
                                        trial.items(),
                                        _ -> producer.sendAsync(message.get().build())))),
                Feature.besidePeer(
                        "grpc/fifo-sync",
                        SYNC_ITEMS,
                        trial -> send(
                                trial,
                                "FIFO",
                                (producer, message) -> Patterns.inThreads(
                                        trial.items(),
                                        item -> producer.send(message.get()
                                                .setMessageGroup(Trial.keyOf(item))
                                                .build())))),
                Feature.besidePeer("grpc/delayed-sync", SYNC_ITEMS, GrpcRows::delayed),
                Feature.besidePeer(
                        "grpc/transaction",
                        SYNC_ITEMS,
                        trial -> send(
                                trial,
                                "TRANSACTION",
                                (producer, message) -> Patterns.inThreads(
                                        trial.items(),
                                        _ -> transact(producer, message.get().build())))),
                Feature.besidePeer("grpc/consume-simple", ITEMS, GrpcRows::simple),
                Feature.besidePeer("grpc/consume-push", ITEMS, trial -> push(trial, false)),
                Feature.besidePeer("grpc/consume-fifo", SYNC_ITEMS, trial -> push(trial, true)));
    }

    private static ClientConfiguration configuration(Trial trial) {
        return ClientConfiguration.newBuilder()
                .setEndpoints(trial.cluster().grpcEndpoints())
                .setRequestTimeout(REQUEST_TIMEOUT)
                .build();
    }

    /** A closing consumer waits for its long polls, which would only lengthen the run. */
    private static AutoCloseable closedInBackground(AutoCloseable client) {
        return () -> Thread.ofPlatform().daemon().start(new FutureTask<>(() -> {
            client.close();
            return true;
        }));
    }

    private static String topic(Trial trial, String type) throws InterruptedException {
        return trial.newTopic(Trial.QUEUES, "+message.type=" + type);
    }

    private static void time(Trial trial, String topic, Sends sends) throws Exception {
        ClientServiceProvider provider = ClientServiceProvider.loadService();
        Producer producer = provider.newProducerBuilder()
                .setClientConfiguration(configuration(trial))
                .setTopics(topic)
                .setTransactionChecker(_ -> TransactionResolution.COMMIT)
                .build();
        trial.closeAtEnd(closedInBackground(producer));
        trial.time(() -> sends.send(
                producer, () -> provider.newMessageBuilder().setTopic(topic).setBody(trial.body())));
    }

    private static void send(Trial trial, String type, Sends sends) throws Exception {
        String topic = topic(trial, type);
        time(trial, topic, sends);
        trial.expect("stored messages", trial.items(), Plain.settled(trial, topic));
    }

    private static void transact(Producer producer, Message message) throws Exception {
        Transaction transaction = producer.beginTransaction();
        producer.send(message, transaction);
        transaction.commit();
    }

    /** RocketMQ cannot count a topic's delayed messages, so the check counts the ids of the receipts. */
    private static void delayed(Trial trial) throws Exception {
        String topic = topic(trial, "DELAY");
        long due = System.currentTimeMillis() + DELAY.toMillis();
        Set<String> ids = ConcurrentHashMap.newKeySet();
        time(
                trial,
                topic,
                (producer, message) -> Patterns.inThreads(
                        trial.items(),
                        _ -> ids.add(producer.send(
                                        message.get().setDeliveryTimestamp(due).build())
                                .getMessageId()
                                .toString())));
        trial.expect("receipts", trial.items(), ids.size());
        trial.expect("delivered messages", 0, Plain.stored(trial, topic));
    }

    /** One thread receives a batch, acknowledges its messages at once, and waits for those calls. */
    private static void simple(Trial trial) throws Exception {
        String topic = Plain.filledTopic(trial);
        String group = trial.newGroup(topic);
        Deliveries deliveries = new Deliveries(trial.items());
        trial.time(() -> {
            SimpleConsumer consumer = ClientServiceProvider.loadService()
                    .newSimpleConsumerBuilder()
                    .setClientConfiguration(configuration(trial))
                    .setConsumerGroup(group)
                    .setAwaitDuration(Duration.ofSeconds(5))
                    .setSubscriptionExpressions(Map.of(topic, FilterExpression.SUB_ALL))
                    .build();
            trial.closeAtEnd(closedInBackground(consumer));
            while (!deliveries.isComplete()) {
                List<MessageView> messages = consumer.receive(RECEIVE_BATCH, INVISIBLE);
                Patterns.inLoop(messages.size(), index -> consumer.ackAsync(messages.get(index)));
                messages.forEach(
                        message -> deliveries.add(message.getMessageId().toString()));
            }
        });
        deliveries.check(trial);
    }

    private static void push(Trial trial, boolean fifo) throws Exception {
        String topic = topic(trial, fifo ? "FIFO" : "NORMAL");
        Plain.fillWithKeys(trial, topic);
        String group = trial.newGroup(topic);
        if (fifo) {
            Plain.admin(trial).consumerGroups().put(GroupSpec.of(group).withOrderly(true));
        }
        Deliveries deliveries = new Deliveries(trial.items());
        deliveries.time(
                trial,
                () -> closedInBackground(ClientServiceProvider.loadService()
                        .newPushConsumerBuilder()
                        .setClientConfiguration(configuration(trial))
                        .setConsumerGroup(group)
                        .setSubscriptionExpressions(Map.of(topic, FilterExpression.SUB_ALL))
                        .setMessageListener(message -> {
                            deliveries.add(message.getMessageId().toString());
                            return ConsumeResult.SUCCESS;
                        })
                        .build()));
    }
}
