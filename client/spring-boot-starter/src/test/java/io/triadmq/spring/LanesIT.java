package io.triadmq.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.produce.Producer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A service without lanes stands between the producer and a service that has one. */
final class LanesIT extends ClusterFixture {
    static class Pricing {
        private final TriadTemplate triad;
        private final Producer producer;
        private final TransactionTemplate transactions;

        Pricing(TriadTemplate triad, Producer producer, JdbcTransactionManager manager) {
            this.triad = triad;
            this.producer = producer;
            this.transactions = new TransactionTemplate(manager);
        }

        @TriadListener(
                topic = "Trips${run}",
                group = "pricing${run}",
                batchSize = 8,
                orderly = true,
                fromBeginning = true)
        void price(List<ReceivedMessage> trips) {
            for (ReceivedMessage trip : trips) {
                String topic = trip.topic().replace("Trips", "Prices");
                String name = new String(trip.body(), UTF_8);
                triad.send(topic, "key", name + " plain");
                transactions.executeWithoutResult(_ -> triad.send(topic, "key", name + " transactional"));
                producer.send(new Message(topic, (name + " direct").getBytes(UTF_8)));
                triad.send(triad.message(topic, name + " own").withLane("blue"));
            }
        }
    }

    static final class Ledger {
        final Map<String, String> lanes = new ConcurrentHashMap<>();

        @TriadListener(topic = "Prices${run}", group = "ledger${run}", shared = true, fromBeginning = true)
        void book(String name, ReceivedMessage message) {
            lanes.put(name, Objects.requireNonNullElse(message.property("lane"), "none"));
        }
    }

    static final class Canary {
        final BlockingQueue<String> received = new LinkedBlockingQueue<>();

        @TriadListener(topic = "Bills", group = "billing-test", lane = "test")
        void bill(String name) {
            received.add(name);
        }
    }

    /** Returns the lane of each message that the service has sent for a real and for a marked trip. */
    private Map<String, String> passOn(String run, boolean outbox) {
        cluster.createTopic("Trips" + run, 1);
        cluster.createTopic("Prices" + run, 1);
        try (Producer producer =
                Producer.builder("app").nameServers(cluster.nameServers()).build()) {
            producer.send(new Message("Trips" + run, "real".getBytes(UTF_8)));
            producer.send(new Message("Trips" + run, "marked".getBytes(UTF_8)).withLane("test"));
        }
        DataSource database = new DriverManagerDataSource(TestApplication.newH2Url());
        try (AnnotationConfigApplicationContext service = start(
                Map.of("run", run, SendMode.PROPERTY, outbox, "triadmq.producer.group", "pricing" + run), beans -> {
                    beans.registerBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(database));
                    beans.register(Pricing.class, Ledger.class);
                })) {
            Map<String, String> lanes = service.getBean(Ledger.class).lanes;
            await(() -> lanes.size() == 8);
            return Map.copyOf(lanes);
        }
    }

    private static Map<String, String> expected(String passedOn) {
        Map<String, String> lanes = new HashMap<>(Map.of("real own", "blue", "marked own", "blue"));
        for (String kind : List.of("plain", "transactional", "direct")) {
            lanes.put("real " + kind, "none");
            lanes.put("marked " + kind, passedOn);
        }
        return lanes;
    }

    @Test
    void lane_isPassedOnOnceTheClusterHasLanes_andACanaryWaitsForItsLane() throws Exception {
        assertEquals(expected("none"), passOn("Before", /* outbox= */ false));
        cluster.createTopic("Bills", 1);
        assertRefused("cannot start in lane test", () -> start(Map.of(), beans -> beans.register(Canary.class)));

        cluster.createLane("billing-test", "billing", "test");
        assertEquals(expected("test"), passOn("Half", /* outbox= */ false));
        assertEquals(expected("test"), passOn("Outbox", /* outbox= */ true));

        assertRefused(
                "is lane test of billing",
                () -> start(
                        Map.of("triadmq.listener.groups.billing-test.lane", "blue"),
                        beans -> beans.register(Canary.class)));
        try (AnnotationConfigApplicationContext canary = start(Map.of(), beans -> beans.register(Canary.class))) {
            TriadTemplate triad = canary.getBean(TriadTemplate.class);
            triad.send("Bills", "real");
            triad.send(triad.message("Bills", "marked").withLane("test"));
            assertEquals("marked", next(canary.getBean(Canary.class).received));
        }
    }
}
