package stock;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.remoting.exception.RemotingException;

/**
 * Runs the {@link Driver} command {@code send} in each of its modes. For filter tests, messages have the properties
 * {@code number}, from 0, and {@code sex}, in Chinese.
 *
 * <p>{@code lasting} keeps one producer per topic across commands, and retries each message until it is stored. {@code
 * priority} sends with descending priorities, down to 0.
 */
final class Sending {
    private static final int TIMEOUT_MILLIS = Integer.getInteger("driver.sendTimeoutMillis", 15_000);
    private static final long PAUSE_MILLIS = 100;
    private static final Map<String, DefaultMQProducer> LASTING = new ConcurrentHashMap<>();

    private final DefaultMQProducer producer;
    private final PrintStream answers;
    private final String topic;
    private final String tag;
    private final String prefix;
    private final int count;

    private Sending(DefaultMQProducer producer, PrintStream answers, List<String> words)
            throws ReflectiveOperationException {
        this.producer = producer;
        this.answers = answers;
        this.topic = Namespaces.enter(producer, words.get(1));
        this.tag = words.get(2);
        this.prefix = words.get(3);
        this.count = Integer.parseInt(words.get(4));
    }

    static void run(String nameServers, List<String> words, PrintStream answers) throws Exception {
        if (words.get(0).equals("lasting")) {
            new Sending(lastingProducer(nameServers, words.get(1)), answers, words).sendUntilStored();
            return;
        }
        DefaultMQProducer producer = producer(nameServers);
        Sending sending = new Sending(producer, answers, words);
        producer.start();
        try {
            sending.send(words.get(0));
        } finally {
            producer.shutdown();
        }
    }

    private static DefaultMQProducer lastingProducer(String nameServers, String topic) throws MQClientException {
        DefaultMQProducer producer = LASTING.get(topic);
        if (producer == null) {
            producer = producer(nameServers);
            // The client's default: a producer that retries need not wait long for a dead broker.
            producer.setSendMsgTimeout(3000);
            producer.start();
            LASTING.put(topic, producer);
        }
        return producer;
    }

    /** Creates a producer without starting it. */
    static DefaultMQProducer producer(String nameServers) {
        DefaultMQProducer producer = new DefaultMQProducer("driver-producer");
        producer.setNamesrvAddr(nameServers);
        Instances.waitLongerForRoutes(producer);
        producer.setInstanceName(Instances.next());
        producer.setSendMsgTimeout(TIMEOUT_MILLIS);
        producer.setPollNameServerInterval(Instances.ROUTE_MILLIS);
        return producer;
    }

    /** Retries forever, like an application that must not lose messages. The calling test has the timeout. */
    private void sendUntilStored() throws InterruptedException {
        for (int i = 0; i < count; i++) {
            Message message = message(i);
            while (true) {
                try {
                    report(message, producer.send(message));
                    break;
                } catch (MQClientException | MQBrokerException | RemotingException e) {
                    System.err.println(body(i) + " is sent again: " + e);
                    Thread.sleep(PAUSE_MILLIS);
                }
            }
        }
    }

    private void send(String mode) throws Exception {
        switch (mode) {
            case "sync":
                for (int i = 0; i < count; i++) {
                    report(message(i), producer.send(message(i)));
                }
                break;
            case "async":
                sendAsync();
                break;
            case "oneway":
                for (int i = 0; i < count; i++) {
                    producer.sendOneway(message(i));
                    answers.println("SENT " + body(i) + " -1 -1");
                }
                break;
            case "selector":
                for (int i = 0; i < count; i++) {
                    report(message(i), producer.send(message(i), new SelectMessageQueueByHash(), i));
                }
                break;
            case "priority":
                for (int i = 0; i < count; i++) {
                    Message message = message(i);
                    // Only version 5 has it.
                    Message.class.getMethod("setPriority", int.class).invoke(message, count - 1 - i);
                    report(message, producer.send(message));
                }
                break;
            case "batch":
                sendBatch();
                break;
            default:
                throw new IllegalArgumentException("unknown mode " + mode);
        }
    }

    /** A batch gets consecutive offsets in one queue, and the result has the first of them. */
    private void sendBatch() throws Exception {
        List<Message> batch = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            batch.add(message(i));
        }
        SendResult result = producer.send(batch);
        for (int i = 0; i < count; i++) {
            answers.println("SENT " + body(i) + " " + result.getMessageQueue().getQueueId() + " "
                    + (result.getQueueOffset() + i));
        }
    }

    /**
     * The first send opens the connection alone. If two threads of client 4.3.2 connect at once, the later one can close the other's
     * connection, and so fail its send.
     */
    private void sendAsync() throws Exception {
        int alone = Math.min(1, count);
        sendAsync(0, alone);
        sendAsync(alone, count);
    }

    private void sendAsync(int from, int to) throws Exception {
        CountDownLatch open = new CountDownLatch(to - from);
        AtomicReference<Throwable> failure = new AtomicReference<>();
        for (int i = from; i < to; i++) {
            Message message = message(i);
            producer.send(message, new SendCallback() {
                @Override
                public void onSuccess(SendResult result) {
                    report(message, result);
                    open.countDown();
                }

                @Override
                public void onException(Throwable e) {
                    failure.set(e);
                    open.countDown();
                }
            });
        }
        if (!open.await(TIMEOUT_MILLIS * 2L, TimeUnit.MILLISECONDS)) {
            throw new IllegalStateException(open.getCount() + " async sends without an answer");
        }
        if (failure.get() != null) {
            throw new IllegalStateException("an async send failed", failure.get());
        }
    }

    private void report(Message message, SendResult result) {
        if (result.getSendStatus() != SendStatus.SEND_OK) {
            throw new IllegalStateException("expected SEND_OK, got " + result);
        }
        synchronized (answers) {
            answers.println("SENT " + new String(message.getBody(), StandardCharsets.UTF_8) + " "
                    + result.getMessageQueue().getQueueId() + " " + result.getQueueOffset());
        }
    }

    private Message message(int i) {
        Message message = new Message(topic, tag, "key-" + body(i), body(i).getBytes(StandardCharsets.UTF_8));
        message.putUserProperty("number", Integer.toString(i));
        message.putUserProperty("sex", i % 2 == 0 ? "女" : "男");
        return message;
    }

    private String body(int i) {
        return prefix + "-" + i;
    }
}
