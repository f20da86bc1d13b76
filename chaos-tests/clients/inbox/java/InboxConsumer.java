import static java.nio.charset.StandardCharsets.UTF_8;

import com.zaxxer.hikari.HikariDataSource;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.exception.RemotingException;

/** Runs the recipe Inbox.java as the judge directs. InboxMember.java of the system tests describes the lines. */
public final class InboxConsumer {
    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    private final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(System.getenv("GROUP"));

    public static void main(String[] args) throws Exception {
        try {
            new InboxConsumer().run();
        } catch (Exception e) {
            e.printStackTrace();
        }
        System.exit(0);
    }

    private void run() throws Exception {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(System.getenv("JDBC_URL"));
        pool.setMaximumPoolSize(1);
        Inbox inbox = new Inbox(consumer.getConsumerGroup(), pool, this::key, this::effect);
        consumer.setNamesrvAddr(System.getenv("ENDPOINTS"));
        consumer.subscribe(System.getenv("TOPIC"), "*");
        // The judge follows one batch at a time.
        consumer.setConsumeThreadMin(1);
        consumer.setConsumeThreadMax(1);
        consumer.setConsumeMessageBatchMaxSize(Integer.parseInt(System.getenv("JAVA_BATCH")));
        consumer.setMaxReconsumeTimes(Integer.parseInt(System.getenv("RETRIES")));
        consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
            ConsumeOrderlyStatus status = inbox.consumeMessage(messages, context);
            boolean isDropped = status == ConsumeOrderlyStatus.SUCCESS
                    && !messages.stream()
                            .allMatch(message -> ask("ack " + bodyOf(message)).equals("send"));
            return isDropped ? ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT : status;
        });
        start();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            answers.add(line);
        }
    }

    /**
     * RocketMQ's client throws from {@code start} if a NameServer does not answer within 3 s. The consumer runs by then, and its timers
     * repeat the route request and the heartbeat within 30 s each.
     */
    private void start() throws MQClientException {
        try {
            consumer.start();
        } catch (IllegalStateException e) {
            if (!(e.getCause() instanceof RemotingException)) {
                throw e;
            }
            e.printStackTrace();
        }
    }

    private static String bodyOf(MessageExt message) {
        return new String(message.getBody(), UTF_8);
    }

    private String key(MessageExt message) {
        return ask("received " + bodyOf(message) + " " + message.getMsgId());
    }

    private void effect(Connection connection, MessageExt message) throws SQLException {
        for (String answer = ask("effect " + bodyOf(message)); !answer.isEmpty(); answer = ask("effect")) {
            execute(connection, answer.split("\t", -1));
        }
    }

    private static void execute(Connection connection, String[] fields) throws SQLException {
        byte[] value = new byte[fields[2].length() / 2];
        for (int i = 0; i < value.length; i++) {
            value[i] = (byte) Integer.parseInt(fields[2].substring(2 * i, 2 * i + 2), 16);
        }
        try (PreparedStatement statement = connection.prepareStatement(fields[0])) {
            if (!fields[1].equals("none")) {
                statement.setObject(1, fields[1].equals("text") ? new String(value, UTF_8) : value);
            }
            statement.execute();
        }
    }

    private String ask(String question) {
        System.out.println(question);
        try {
            String answer = answers.take();
            if (!answer.equals("unlock")) {
                return answer;
            }
            // The shutdown interrupts this thread, and gives up the queue locks.
            CompletableFuture.runAsync(consumer::shutdown).join();
            Thread.interrupted();
            return answers.take();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
