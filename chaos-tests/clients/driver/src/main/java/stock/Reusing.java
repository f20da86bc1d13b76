package stock;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;

/**
 * Runs the {@link Driver} command {@code reuse}: sends one message object several times, each time with another body.
 * The object is a new one, or the first message of a topic with one queue. A body is the prefix and a number, filled up
 * with spaces.
 */
@SuppressWarnings("deprecation") // the pull consumer that all versions have
final class Reusing {
    private static final int TIMEOUT_MILLIS = 15_000;

    private Reusing() {}

    static void run(String nameServers, List<String> words, PrintStream answers) throws Exception {
        Message message = words.get(0).equals("received") ? receive(nameServers, words.get(5)) : new Message();
        message.setTopic(words.get(1));
        DefaultMQProducer producer = new DefaultMQProducer("driver-reusing");
        producer.setNamesrvAddr(nameServers);
        Instances.waitLongerForRoutes(producer);
        producer.setInstanceName(Instances.next());
        producer.setSendMsgTimeout(TIMEOUT_MILLIS);
        producer.start();
        try {
            for (int number = 0; number < Integer.parseInt(words.get(3)); number++) {
                message.setBody(padded(words.get(2) + number, Integer.parseInt(words.get(4))));
                SendResult sent = producer.send(message);
                answers.println("SENT " + sent.getMsgId() + " "
                        + sent.getMessageQueue().getQueueId() + " " + sent.getQueueOffset());
            }
        } finally {
            producer.shutdown();
        }
    }

    private static byte[] padded(String text, int length) {
        byte[] start = text.getBytes(StandardCharsets.UTF_8);
        byte[] body = Arrays.copyOf(start, length);
        Arrays.fill(body, start.length, length, (byte) ' ');
        return body;
    }

    private static Message receive(String nameServers, String topic) throws Exception {
        DefaultMQPullConsumer consumer = new DefaultMQPullConsumer("driver-reusing-read");
        consumer.setNamesrvAddr(nameServers);
        Instances.waitLongerForRoutes(consumer);
        consumer.setInstanceName(Instances.next());
        consumer.start();
        try {
            MessageQueue queue =
                    consumer.fetchSubscribeMessageQueues(topic).iterator().next();
            return consumer.pull(queue, "*", 0, 1).getMsgFoundList().get(0);
        } finally {
            consumer.shutdown();
        }
    }
}
