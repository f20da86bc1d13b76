package io.triadmq.bench.stock;

import io.triadmq.bench.load.DatabaseSender;
import io.triadmq.bench.load.MessagingClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import javax.sql.DataSource;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.RPCHook;
import org.jspecify.annotations.Nullable;

/** Apache RocketMQ's own remoting client with its default settings. */
public final class StockClient implements MessagingClient {
    private static final long TOPIC_PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** A second, in the levels of every broker here. */
    private static final int SHORTEST_DELAY = 1;

    /** What a search of {@code mqadmin} asks for. */
    private static final int MOST_FOUND = 64;

    private final String nameServers;
    private final DefaultMQProducer producer;
    private final AtomicInteger instances = new AtomicInteger();
    private @Nullable TransactionMQProducer transactions;

    public StockClient(String nameServers) throws MQClientException {
        this.nameServers = nameServers;
        producer = new DefaultMQProducer("bench-producer", signer());
        producer.setNamesrvAddr(nameServers);
        producer.setInstanceName("producer");
        producer.start();
    }

    /** Null unless the bench has passed the credentials of a secure cluster. */
    private static @Nullable RPCHook signer() {
        String user = System.getenv("TRIAD_ACCESS_KEY");
        return user == null
                ? null
                : new AclClientRPCHook(new SessionCredentials(user, System.getenv("TRIAD_SECRET_KEY")));
    }

    @Override
    @SuppressWarnings("deprecation") // The other way needs the admin client, for nothing else.
    public void createTopic(String topic, int queues) throws Exception {
        long deadline = System.nanoTime() + TOPIC_PATIENCE_NANOS;
        while (true) {
            try {
                producer.createTopic("TBW102", topic, queues, 0, Map.of());
                // The route reaches the name server a moment later; a send without one would create it automatically.
                if (producer.fetchPublishMessageQueues(topic).size() == queues) {
                    send(topic, new byte[16]);
                    return;
                }
            } catch (Exception e) {
                if (System.nanoTime() > deadline) {
                    throw e;
                }
            }
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException("topic " + topic + " has no route with " + queues + " queues");
            }
            Thread.sleep(200);
        }
    }

    @Override
    public void send(String topic, byte[] body) throws Exception {
        check(producer.send(new Message(topic, body)));
    }

    @Override
    public void sendInOrder(String topic, String key, byte[] body) throws Exception {
        check(producer.send(new Message(topic, body), new SelectMessageQueueByHash(), key));
    }

    @Override
    public void sendWithKey(String topic, String key, byte[] body) throws Exception {
        check(producer.send(new Message(topic, "", key, body)));
    }

    @Override
    @SuppressWarnings("deprecation") // As above.
    public Search search(String topic, String key) throws MQClientException {
        DefaultMQProducer searcher = new DefaultMQProducer("bench-searcher", signer());
        searcher.setNamesrvAddr(nameServers);
        // Clients of one name share their connections.
        searcher.setInstanceName("searcher-" + instances.incrementAndGet());
        searcher.start();
        return new Search() {
            @Override
            public void run() throws Exception {
                searcher.queryMessage(topic, key, MOST_FOUND, 0, Long.MAX_VALUE);
            }

            @Override
            public void close() {
                searcher.shutdown();
            }
        };
    }

    @Override
    public void sendAsync(String topic, byte[] body, Consumer<@Nullable Throwable> done) throws Exception {
        producer.send(new Message(topic, body), new SendCallback() {
            @Override
            public void onSuccess(SendResult result) {
                done.accept(result.getSendStatus() == SendStatus.SEND_OK ? null : notStored(result));
            }

            @Override
            public void onException(Throwable error) {
                done.accept(error);
            }
        });
    }

    @Override
    public void sendBatch(String topic, List<byte[]> bodies) throws Exception {
        List<Message> messages = new ArrayList<>(bodies.size());
        for (byte[] body : bodies) {
            messages.add(new Message(topic, body));
        }
        check(producer.send(messages));
    }

    @Override
    public void sendParts(String topic, List<byte[]> bodies) throws Exception {
        List<Message> messages = new ArrayList<>(bodies.size());
        for (byte[] body : bodies) {
            Message message = new Message(topic, body);
            message.putUserProperty(PART, Integer.toString(messages.size() % PARTS));
            messages.add(message);
        }
        check(producer.send(messages));
    }

    @Override
    public void sendDelayed(String topic, byte[] body) throws Exception {
        Message message = new Message(topic, body);
        message.setDelayTimeLevel(SHORTEST_DELAY);
        check(producer.send(message));
    }

    @Override
    public void transact(String topic, byte[] body) throws Exception {
        check(transactions().sendMessageInTransaction(new Message(topic, body), null));
    }

    @Override
    public DatabaseSender databaseSender(DataSource database, String topic, DatabaseSender.Method method)
            throws Exception {
        if (method != DatabaseSender.Method.HALF_MESSAGE) {
            throw new UnsupportedOperationException("only TriadMQ's client relays an outbox here");
        }
        return new OutcomeTableSender(nameServers, database, topic);
    }

    private synchronized TransactionMQProducer transactions() throws MQClientException {
        TransactionMQProducer started = transactions;
        if (started == null) {
            started = new TransactionMQProducer("bench-transactions", signer());
            started.setNamesrvAddr(nameServers);
            started.setInstanceName("transactions");
            started.setTransactionListener(new CommitAll());
            started.start();
            transactions = started;
        }
        return started;
    }

    /** Local transactions that take no time. */
    private static final class CommitAll implements TransactionListener {
        @Override
        public LocalTransactionState executeLocalTransaction(Message message, @Nullable Object argument) {
            return LocalTransactionState.COMMIT_MESSAGE;
        }

        @Override
        public LocalTransactionState checkLocalTransaction(MessageExt message) {
            return LocalTransactionState.COMMIT_MESSAGE;
        }
    }

    @Override
    @SuppressWarnings("deprecation") // As above.
    public long visible(String topic) throws MQClientException {
        long visible = 0;
        for (MessageQueue queue : producer.fetchPublishMessageQueues(topic)) {
            visible += producer.maxOffset(queue);
        }
        return visible;
    }

    /** Some statuses say "stored, but not replicated in time": that is no acknowledgement. */
    private static void check(SendResult result) {
        if (result.getSendStatus() != SendStatus.SEND_OK) {
            throw notStored(result);
        }
    }

    private static IllegalStateException notStored(SendResult result) {
        return new IllegalStateException("send status " + result.getSendStatus());
    }

    @Override
    public AutoCloseable subscribe(String topic, String group, Consumer<byte[]> sink) throws Exception {
        DefaultMQPushConsumer consumer = newConsumer(group);
        consumer.subscribe(topic, "*");
        return start(consumer, sink);
    }

    @Override
    public AutoCloseable subscribeInOrder(String topic, String group, Consumer<byte[]> sink) throws Exception {
        DefaultMQPushConsumer consumer = newConsumer(group);
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
            messages.forEach(message -> sink.accept(message.getBody()));
            return ConsumeOrderlyStatus.SUCCESS;
        });
        consumer.start();
        return consumer::shutdown;
    }

    @Override
    public AutoCloseable subscribeToPart(String topic, String group, Consumer<byte[]> sink) throws Exception {
        DefaultMQPushConsumer consumer = newConsumer(group);
        consumer.subscribe(topic, MessageSelector.bySql(PART_EXPRESSION));
        return start(consumer, sink);
    }

    @Override
    public AutoCloseable subscribeToRetries(String topic, String group, IntConsumer sentBack, Consumer<byte[]> sink)
            throws Exception {
        DefaultMQPushConsumer consumer = newConsumer(group);
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            // All of a call come from one queue: from the topic's, or from one of the group's retry topic.
            if (messages.get(0).getReconsumeTimes() == 0) {
                context.setDelayLevelWhenNextConsume(SHORTEST_DELAY);
                sentBack.accept(messages.size());
                return ConsumeConcurrentlyStatus.RECONSUME_LATER;
            }
            messages.forEach(message -> sink.accept(message.getBody()));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        return consumer::shutdown;
    }

    private DefaultMQPushConsumer newConsumer(String group) {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group, signer());
        consumer.setNamesrvAddr(nameServers);
        consumer.setInstanceName("consumer-" + instances.incrementAndGet());
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        // One by one, handing messages to its own threads costs this client more than all that the servers do.
        consumer.setConsumeMessageBatchMaxSize(consumer.getPullBatchSize());
        return consumer;
    }

    private static AutoCloseable start(DefaultMQPushConsumer consumer, Consumer<byte[]> sink) throws MQClientException {
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            messages.forEach(message -> sink.accept(message.getBody()));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        return consumer::shutdown;
    }

    @Override
    public synchronized void close() {
        producer.shutdown();
        if (transactions != null) {
            transactions.shutdown();
        }
    }
}
