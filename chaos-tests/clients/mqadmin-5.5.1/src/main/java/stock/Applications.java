package stock;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;

/**
 * Starts traced producers and push consumers for {@link Mqadmin} commands to inspect. They run until the JVM exits.
 *
 * <pre>
 * +produce GROUP TOPIC COUNT   SENT unique-key message-id queue-id queue-offset, with tag TagA and key K-0, K-1 ...
 * +consume GROUP TOPIC EXPRESSION    client-id, once it has consumed something
 * </pre>
 */
final class Applications implements AutoCloseable {
    private static final int CONSUME_SECONDS = 60;

    private final String nameServers;
    private final List<Runnable> running = new ArrayList<>();

    Applications(String nameServers) {
        this.nameServers = nameServers;
    }

    void run(String[] words, PrintStream answers) throws Exception {
        switch (words[0]) {
            case "+produce":
                produce(words[1], words[2], Integer.parseInt(words[3]), answers);
                break;
            case "+consume":
                consume(words[1], words[2], words[3], answers);
                break;
            default:
                throw new IllegalArgumentException("unknown command " + words[0]);
        }
    }

    private void produce(String group, String topic, int count, PrintStream answers) throws Exception {
        DefaultMQProducer producer = new DefaultMQProducer(group, null, true, null);
        producer.setNamesrvAddr(nameServers);
        producer.setInstanceName(group);
        producer.start();
        running.add(producer::shutdown);
        for (int i = 0; i < count; i++) {
            byte[] body = ("body-" + i).getBytes(StandardCharsets.UTF_8);
            SendResult sent = producer.send(new Message(topic, "TagA", "K-" + i, body));
            answers.println("SENT " + sent.getMsgId() + " " + sent.getOffsetMsgId() + " "
                    + sent.getMessageQueue().getQueueId() + " " + sent.getQueueOffset());
        }
    }

    private void consume(String group, String topic, String expression, PrintStream answers) throws Exception {
        CountDownLatch consumed = new CountDownLatch(1);
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group);
        consumer.setNamesrvAddr(nameServers);
        consumer.setInstanceName(group + running.size());
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(topic, expression);
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            consumed.countDown();
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        running.add(consumer::shutdown);
        if (!consumed.await(CONSUME_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException("no message for " + group);
        }
        answers.println(consumer.buildMQClientId());
    }

    @Override
    public void close() {
        running.forEach(Runnable::run);
    }
}
