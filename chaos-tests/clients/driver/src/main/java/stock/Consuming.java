package stock;

import java.io.PrintStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageExt;

/**
 * A push consumer that runs until it has seen enough, then shuts down and so saves its offsets. When it is {@code failing}
 * it takes a message at the fourth attempt, when it is {@code hopeless} never, and gives up after the second. When it is
 * {@code shared} it lets the broker say which queues are its own, or that it shares them; {@code clumsy} is the same, but
 * fails at each message once. {@code suspending} is {@code orderly}, but suspends the queue at each message once. {@code
 * broadcast}: every member gets all messages. {@code batches}: the listener takes up to four at once, and it is an error
 * when it never gets more than one. A new group begins at the first message, with {@code last} at the next one, with {@code
 * since-20260131235959} at that time.
 */
final class Consuming {
    /** After the expected number it listens on for so long, to see what should not come. */
    private static final long QUIET_MILLIS = 700;

    private static final int BATCH = 4;

    private static final String SQL = "sql:";
    private static final String SINCE = "since-";

    private final PrintStream answers;
    private final AtomicLong received = new AtomicLong();
    private final AtomicInteger mostAtOnce = new AtomicInteger();
    private volatile long lastArrival = System.nanoTime();

    private Consuming(PrintStream answers) {
        this.answers = answers;
    }

    static void run(String nameServers, List<String> words, PrintStream answers) throws Exception {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(words.get(1));
        consumer.setNamesrvAddr(nameServers);
        consumer.setInstanceName(Instances.next());
        consumer.setPollNameServerInterval(Instances.ROUTE_MILLIS);
        begin(consumer, words.get(0));
        subscribe(consumer, Namespaces.enter(consumer, words.get(2)), words.get(3));
        if (words.get(0).equals("broadcast")) {
            broadcast(consumer);
        }
        if (words.get(0).equals("batches")) {
            consumer.setConsumeMessageBatchMaxSize(BATCH);
        }
        if (words.get(0).equals("hopeless")) {
            consumer.setMaxReconsumeTimes(1);
        }
        if (words.get(0).equals("shared") || words.get(0).equals("clumsy")) {
            // Only version 5 has it.
            consumer.getClass()
                    .getMethod("setClientRebalance", boolean.class)
                    .invoke(consumer, false);
        }
        Consuming consuming = new Consuming(answers);
        consuming.listen(consumer, words.get(0));
        consumer.start();
        try {
            consuming.await(Long.parseLong(words.get(4)), Long.parseLong(words.get(5)));
        } finally {
            consumer.shutdown();
        }
        if (words.get(0).equals("batches") && consuming.mostAtOnce.get() < 2) {
            throw new IllegalStateException("the listener got every message by itself");
        }
    }

    private static void begin(DefaultMQPushConsumer consumer, String mode) {
        if (mode.equals("last")) {
            consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET);
        } else if (mode.startsWith(SINCE)) {
            consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_TIMESTAMP);
            consumer.setConsumeTimestamp(mode.substring(SINCE.length()));
        } else {
            consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        }
    }

    /** The type of the model is not in the same package in all versions. */
    static void broadcast(DefaultMQPushConsumer consumer) throws ReflectiveOperationException {
        Class<?> model = DefaultMQPushConsumer.class.getMethod("getMessageModel").getReturnType();
        DefaultMQPushConsumer.class
                .getMethod("setMessageModel", model)
                .invoke(consumer, model.getField("BROADCASTING").get(null));
    }

    /** @param expression tags, or {@code sql:} and an SQL92 expression, encoded as in a URL because it has blanks */
    private static void subscribe(DefaultMQPushConsumer consumer, String topic, String expression) throws Exception {
        if (expression.startsWith(SQL)) {
            String sql = URLDecoder.decode(expression.substring(SQL.length()), "UTF-8");
            consumer.subscribe(topic, MessageSelector.bySql(sql));
        } else {
            consumer.subscribe(topic, expression);
        }
    }

    private void listen(DefaultMQPushConsumer consumer, String mode) {
        if (mode.equals("orderly") || mode.equals("suspending")) {
            int enough = mode.equals("suspending") ? 1 : 0;
            consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
                messages.forEach(this::report);
                return messages.get(0).getReconsumeTimes() >= enough
                        ? ConsumeOrderlyStatus.SUCCESS
                        : ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT;
            });
        } else if (mode.equals("clumsy")) {
            consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
                messages.forEach(this::report);
                return messages.get(0).getReconsumeTimes() > 0
                        ? ConsumeConcurrentlyStatus.CONSUME_SUCCESS
                        : ConsumeConcurrentlyStatus.RECONSUME_LATER;
            });
        } else if (mode.equals("failing") || mode.equals("hopeless")) {
            int enough = mode.equals("failing") ? 3 : Integer.MAX_VALUE;
            consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
                messages.forEach(this::report);
                context.setDelayLevelWhenNextConsume(1);
                return messages.get(0).getReconsumeTimes() >= enough
                        ? ConsumeConcurrentlyStatus.CONSUME_SUCCESS
                        : ConsumeConcurrentlyStatus.RECONSUME_LATER;
            });
        } else {
            consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
                mostAtOnce.accumulateAndGet(messages.size(), Math::max);
                messages.forEach(this::report);
                return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
            });
        }
    }

    private void report(MessageExt message) {
        synchronized (answers) {
            answers.println(line(message));
        }
        lastArrival = System.nanoTime();
        received.incrementAndGet();
    }

    static String line(MessageExt message) {
        return "RECV " + new String(message.getBody(), StandardCharsets.UTF_8) + " " + message.getQueueId() + " "
                + message.getQueueOffset() + " " + message.getTags() + " " + message.getStoreTimestamp() + " "
                + message.getReconsumeTimes() + " " + message.getTopic();
    }

    private void await(long count, long timeoutMillis) throws InterruptedException {
        long deadline = System.nanoTime() + timeoutMillis * 1_000_000;
        while (System.nanoTime() - deadline < 0) {
            boolean quiet = System.nanoTime() - lastArrival > QUIET_MILLIS * 1_000_000;
            if (received.get() >= count && quiet) {
                return;
            }
            Thread.sleep(20);
        }
    }
}
