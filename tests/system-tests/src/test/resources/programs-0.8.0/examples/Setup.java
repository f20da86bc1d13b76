package io.triadmq.examples;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupMembers;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.TopicSpec;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The steps around each example that an operator would do in production. */
public final class Setup {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(250);

    private Setup() {}

    /**
     * Creates the topic and the consumer groups, and moves the groups past the messages of earlier runs. Ends the program
     * with exit code 1 if no cluster answers.
     */
    public static void prepare(String topic, int queues, String... consumerGroups) {
        List<String> brokerGroups = findBrokerGroups();
        try (Admin admin = new Admin(TIMEOUT)) {
            admin.putTopic(TopicSpec.of(topic, queues));
            admin.awaitRoute(topic, brokerGroups);
            for (String group : consumerGroups) {
                admin.consumerGroups().put(GroupSpec.of(group));
                skipOldMessages(admin, group, topic);
            }
        }
    }

    /** A new leader refuses a reset for some seconds, until it knows the members of the consumer group. */
    private static void skipOldMessages(Admin admin, String group, String topic) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                admin.consumerGroups().reset(group, topic, Long.MAX_VALUE);
                return;
            } catch (RequestFailedException e) {
                if (!String.valueOf(e.getMessage()).contains("ask again") || System.nanoTime() - deadline > 0) {
                    throw e;
                }
                LockSupport.parkNanos(RETRY_PAUSE.toNanos());
            }
        }
    }

    /** Whether the examples send through an outbox table. Spring Boot applications read the same variable. */
    public static boolean outboxMode() {
        return Boolean.parseBoolean(System.getenv("TRIADMQ_TRANSACTION_OUTBOX"));
    }

    /** Waits until the consumers have counted the latch down. */
    public static void await(CountDownLatch missing) throws InterruptedException {
        if (!missing.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new IllegalStateException(
                    missing.getCount() + " messages did not arrive within " + TIMEOUT.toSeconds() + " s");
        }
    }

    private static List<String> findBrokerGroups() {
        String problem = "no broker has registered";
        try (Admin admin = new Admin(CONNECT_TIMEOUT)) {
            List<GroupMembers> groups = admin.groups();
            if (!groups.isEmpty()) {
                return groups.stream().map(GroupMembers::brokerName).toList();
            }
        } catch (TriadClientException | IllegalArgumentException | IllegalStateException e) {
            problem = String.valueOf(e.getMessage());
        }
        System.err.println("No TriadMQ cluster answers at NAMESRV_ADDR="
                + System.getenv().getOrDefault("NAMESRV_ADDR", "") + ": " + problem);
        System.err.println("Start one with 'triad cluster start', or set NAMESRV_ADDR to its NameServers (host:port).");
        System.exit(1);
        return List.of();
    }
}
