import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.client.produce.Producer;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Sends numbered messages, or reads them back, and writes the record that judge.awk checks. {@code triad chaos verify}
 * cannot do this job, because its record would be lost with the guest's memory.
 *
 * <p>The record goes to the standard output, one line per write. The environment names the cluster and the credentials.
 */
final class Load {
    private static final String TOPIC = "Load";
    private static final int KEYS = 4;
    private static final int MESSAGES_PER_KEY = 20_000;
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final PrintStream record = System.out;

    void main(String[] arguments) throws InterruptedException {
        System.setOut(System.err); // no log line may enter the record
        switch (arguments[0]) {
            case "send" -> send(arguments[1]);
            case "read" -> read();
            default -> throw new IllegalArgumentException("expected 'send RUN' or 'read', got " + arguments[0]);
        }
    }

    /** Each key has one send in flight, so the order of its acknowledged messages is that of their numbers. */
    private void send(String run) throws InterruptedException {
        try (Producer producer = Producer.builder("load").sendTimeout(TIMEOUT).build()) {
            List<Thread> senders = new ArrayList<>();
            for (int i = 0; i < KEYS; i++) {
                String key = run + "-" + i;
                senders.add(Thread.ofPlatform().start(() -> sendAll(producer, key)));
            }
            for (Thread sender : senders) {
                sender.join();
            }
        }
    }

    private void sendAll(Producer producer, String key) {
        try {
            for (int number = 1; number <= MESSAGES_PER_KEY; number++) {
                String body = key + " " + number;
                try {
                    producer.send(new Message(TOPIC, body.getBytes(StandardCharsets.UTF_8)).withShardingKey(key));
                    write("ack " + body);
                    Thread.sleep(PAUSE);
                } catch (TriadClientException e) {
                    System.err.println("not acknowledged: " + body + ": " + e.getMessage());
                    Thread.sleep(RETRY_PAUSE);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Retries until the cluster serves a whole read. The phase's time limit bounds the wait. */
    private void read() throws InterruptedException {
        while (true) {
            try {
                readOnce();
                return;
            } catch (TriadClientException e) {
                System.err.println("not read: " + e.getMessage());
                Thread.sleep(RETRY_PAUSE);
            }
        }
    }

    private void readOnce() throws InterruptedException {
        try (PullConsumer consumer =
                PullConsumer.builder("load").requestTimeout(TIMEOUT).build()) {
            List<MessageQueue> queues = consumer.queues(TOPIC);
            while (queues.isEmpty()) {
                Thread.sleep(RETRY_PAUSE);
                queues = consumer.queues(TOPIC);
            }
            write("read-begin");
            int count = 0;
            for (MessageQueue queue : queues) {
                long end = consumer.endOffset(queue);
                consumer.assign(List.of(queue));
                consumer.seek(queue, 0);
                for (long next = 0; next < end; ) {
                    for (var message : consumer.poll(Duration.ofSeconds(1))) {
                        write("read " + new String(message.body(), StandardCharsets.UTF_8));
                        next = message.queueOffset() + 1;
                        count++;
                    }
                }
            }
            write("read-end " + count);
        }
    }

    private void write(String line) {
        record.print(line + " .\n");
    }
}
