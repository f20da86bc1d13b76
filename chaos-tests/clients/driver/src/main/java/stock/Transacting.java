package stock;

import java.io.BufferedReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.client.producer.TransactionSendResult;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

/**
 * Runs the {@link Driver} command {@code transact}. Message {@code i} is committed, rolled back or left unknown when
 * {@code i % 3} is 0, 1 or 2. A transaction check gets rollback for a rolled-back message, and commit otherwise.
 *
 * <p>With {@code abandon}, every check gets "unknown", and the producer stays open until the JVM exits. {@code adopt}
 * sends nothing and only answers checks. With {@code held}, local transactions block until an input line arrives, and
 * the producer then answers checks until the next line.
 */
final class Transacting implements TransactionListener {
    private static final int TIMEOUT_MILLIS = 15_000;
    private static final long CHECKS_MILLIS = 60_000;

    private final boolean answersChecks;
    private final PrintStream answers;

    /** Local transactions block until this completes. */
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    private final Map<String, String> ids = new ConcurrentHashMap<>();

    /** Each message's local outcome, by body. It is set before the send, because a check can overtake the local transaction. */
    private final Map<String, LocalTransactionState> fates = new ConcurrentHashMap<>();

    /** The checked messages that only a check can resolve. */
    private final Set<String> checked = ConcurrentHashMap.newKeySet();
    private volatile String wrong;

    private Transacting(boolean answersChecks, PrintStream answers) {
        this.answersChecks = answersChecks;
        this.answers = answers;
    }

    static void run(String nameServers, List<String> words, BufferedReader commands, PrintStream answers)
            throws Exception {
        String mode = words.get(0);
        int count = Integer.parseInt(words.get(4));
        Transacting transacting = new Transacting(!mode.equals("abandon"), answers);
        if (!mode.equals("held")) {
            transacting.end.complete(null);
        }
        TransactionMQProducer producer = newProducer(words.get(1), words.get(2));
        producer.setNamesrvAddr(nameServers);
        producer.setInstanceName(Instances.next());
        producer.setSendMsgTimeout(TIMEOUT_MILLIS);
        Instances.waitLongerForRoutes(producer);
        // A new leader can send checks only to producers that have connected to it.
        producer.setPollNameServerInterval(Instances.ROUTE_MILLIS);
        producer.setHeartbeatBrokerInterval(Instances.ROUTE_MILLIS);
        producer.setTransactionListener(transacting);
        ExecutorService checks = Executors.newFixedThreadPool(2);
        producer.setExecutorService(checks);
        producer.start();
        try {
            if (mode.equals("adopt")) {
                transacting.awaitChecks(count);
            } else if (mode.equals("held")) {
                transacting.sendHeld(producer, words.get(2), words.get(3), count, commands);
            } else {
                for (int i = 0; i < count; i++) {
                    transacting.send(producer, words.get(2), words.get(3) + "-" + i, i);
                }
                transacting.awaitChecks(mode.equals("abandon") ? 0 : count / 3);
            }
        } finally {
            // The client sends a check's answer after the listener returns, so an immediate shutdown could drop it.
            if (transacting.answersChecks) {
                checks.shutdown();
                checks.awaitTermination(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
                producer.shutdown();
            }
        }
        if (transacting.wrong != null) {
            throw new IllegalStateException(transacting.wrong);
        }
    }

    /**
     * Passes the topic to the constructor where possible. Client 5.5 connects to no broker until it knows a topic, so
     * a producer that has sent nothing would get no checks. Older clients connect through the template topic's route.
     */
    private static TransactionMQProducer newProducer(String group, String topic) throws ReflectiveOperationException {
        try {
            return TransactionMQProducer.class
                    .getConstructor(String.class, List.class)
                    .newInstance(group, Collections.singletonList(topic));
        } catch (NoSuchMethodException e) {
            return new TransactionMQProducer(group);
        }
    }

    private void sendHeld(
            TransactionMQProducer producer, String topic, String prefix, int count, BufferedReader commands)
            throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(count);
        try {
            List<Future<?>> sends = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                int number = i;
                sends.add(threads.submit(() -> {
                    send(producer, topic, prefix + "-" + number, number);
                    return null;
                }));
            }
            commands.readLine();
            end.complete(null);
            for (Future<?> send : sends) {
                send.get();
            }
            commands.readLine();
        } finally {
            threads.shutdownNow();
        }
    }

    private void send(TransactionMQProducer producer, String topic, String body, int i) throws Exception {
        Message message = new Message(topic, "A", "key-" + body, body.getBytes(StandardCharsets.UTF_8));
        fates.put(body, fate(i % 3));
        TransactionSendResult result = producer.sendMessageInTransaction(message, null);
        if (result.getSendStatus() != SendStatus.SEND_OK) {
            throw new IllegalStateException("expected SEND_OK, got " + result);
        }
        if (!result.getTransactionId().equals(ids.get(body))) {
            wrong = "transaction id " + result.getTransactionId() + ", in the listener " + ids.get(body);
        }
        answers.println("SENT " + body + " " + result.getMessageQueue().getQueueId() + " " + result.getQueueOffset());
    }

    private void awaitChecks(int wanted) throws InterruptedException {
        long deadline = System.nanoTime() + CHECKS_MILLIS * 1_000_000;
        while (checked.size() < wanted) {
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException(checked.size() + " messages were checked, expected " + wanted);
            }
            Thread.sleep(20);
        }
    }

    @Override
    public LocalTransactionState executeLocalTransaction(Message message, Object arg) {
        String body = new String(message.getBody(), StandardCharsets.UTF_8);
        ids.put(body, message.getTransactionId());
        if (!end.isDone()) {
            answers.println("HALF " + body);
            end.join();
        }
        return fates.get(body);
    }

    private static LocalTransactionState fate(int kind) {
        switch (kind) {
            case 0:
                return LocalTransactionState.COMMIT_MESSAGE;
            case 1:
                return LocalTransactionState.ROLLBACK_MESSAGE;
            default:
                return LocalTransactionState.UNKNOW;
        }
    }

    @Override
    public LocalTransactionState checkLocalTransaction(MessageExt message) {
        if (!answersChecks || !end.isDone()) {
            return LocalTransactionState.UNKNOW;
        }
        String body = new String(message.getBody(), StandardCharsets.UTF_8);
        String id = ids.get(body);
        if (id != null && !id.equals(message.getTransactionId())) {
            wrong = "transaction id " + message.getTransactionId() + " in a check, was " + id;
        }
        LocalTransactionState fate = fates.getOrDefault(body, LocalTransactionState.UNKNOW);
        if (fate != LocalTransactionState.UNKNOW) {
            return fate;
        }
        checked.add(body);
        return LocalTransactionState.COMMIT_MESSAGE;
    }
}
