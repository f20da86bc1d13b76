package io.triadmq.chaos.stock;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.chaos.program.LineProcess;
import io.triadmq.chaos.program.OwnProgram;
import io.triadmq.chaos.upgrade.Release;
import io.triadmq.client.Message;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.produce.Producer;
import io.triadmq.database.DatabaseServer;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.testing.Waiter;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A {@link BookingProcess} of release 0.6.0, which compares no content, and one of this build share a database. Both get
 * every message, and neither may book a body that the other has booked.
 */
@Tag("release")
final class OnceAcrossReleasesIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int OWN_MESSAGES = 50;
    private static final int STOCK_MESSAGES = 50;
    private static final int REUSED_IDS = 4;
    private static final int BODIES_PER_ID = 10;
    private static final int IDS = OWN_MESSAGES + STOCK_MESSAGES + REUSED_IDS;
    private static final int BODIES = OWN_MESSAGES + STOCK_MESSAGES + REUSED_IDS * BODIES_PER_ID;

    @TempDir
    static Path directory;

    private static LocalCluster cluster;
    private static Admin admin;
    private static Producer producer;
    private static StockClient stock;

    private DatabaseServer database;
    private Booker released;
    private Booker current;

    private record Booker(LineProcess process, BlockingQueue<String> answers) implements AutoCloseable {
        void run(String command) throws InterruptedException {
            process.say(command);
            awaitDone();
        }

        void awaitDone() throws InterruptedException {
            assertEquals(BookingProcess.DONE, answers.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        }

        @Override
        public void close() {
            process.close();
        }
    }

    @BeforeAll
    static void start() throws Exception {
        cluster = LocalCluster.start(ClusterSpec.in(directory.resolve("cluster"))
                .nameServers(1)
                .nodesPerGroup(1)
                .build());
        cluster.awaitReady(TIMEOUT);
        admin = new Admin(cluster.nameServerAddresses(), TIMEOUT);
        producer = Producer.builder("payers")
                .nameServers(cluster.nameServerAddresses())
                .sendTimeout(TIMEOUT)
                .build();
        stock = StockClient.start(StockVersion.V5_5_1, cluster.nameServerAddresses(), directory.resolve("clients"));
        stock.warmUp();
    }

    @AfterAll
    static void stop() throws Exception {
        try (LocalCluster brokers = cluster;
                Admin tool = admin;
                Producer own = producer;
                StockClient other = stock) {
            cluster = null;
        }
    }

    @ParameterizedTest
    @EnumSource(DatabaseServer.Kind.class)
    void releasesThatShareADatabase_bookNothingTwice(DatabaseServer.Kind kind) throws Exception {
        assumeTrue(kind.isInstalled(), kind + " is not installed");
        try (DatabaseServer server = DatabaseServer.start(kind);
                Booker first = startBooker(server, "released");
                Booker second = startBooker(server, "current")) {
            database = server;
            released = first;
            current = second;
            server.execute("CREATE TABLE booking (topic VARCHAR(50), body VARCHAR(50), booker VARCHAR(20))");
            for (String mode : List.of("alone", "batched")) {
                upgrade(withPayments("Upgrade-" + mode), mode);
                rollBack(withPayments("Rollback-" + mode), mode);
                runBoth(withPayments("Both-" + mode), mode);
            }
            cleanUpBetweenTwoBodies();
            relayChosenIds();
        }
    }

    /** The older release books one body of each id. Its marks do not say which, so the newer one books no other. */
    private void upgrade(String topic, String mode) throws Exception {
        released.run("book " + topic + " 0 " + mode);
        current.run("book " + topic + " 0 " + mode);
        assertEquals(IDS, bookedOnce(topic));

        stock.ask("reuse object " + topic + " later 5 20");
        current.run("book " + topic + " 0 " + mode);
        assertEquals(IDS + 5, bookedOnce(topic));
    }

    private void rollBack(String topic, String mode) throws Exception {
        for (Booker booker : List.of(current, released, current)) {
            booker.run("book " + topic + " 0 " + mode);
        }
        assertEquals(BODIES, bookedOnce(topic));
    }

    private void runBoth(String topic, String mode) throws Exception {
        for (int round = 0; round < 2; round++) {
            current.process.say("book " + topic + " 0 " + mode);
            released.run("book " + topic + " 0 " + mode);
            current.awaitDone();
        }
        assertTrue(bookedOnce(topic) >= IDS);
    }

    /** One id gets a body, and 10 days later more. The older release then deletes the marks that are a week old. */
    private void cleanUpBetweenTwoBodies() throws Exception {
        String source = newTopic("Source");
        String topic = newTopic("CleanUp");
        stock.send("sync", source, "A", "order", 1);
        stock.ask("reuse received " + topic + " early 2 20 " + source);
        current.run("book " + topic + " 0 alone");
        database.execute("UPDATE triad_consumed SET marked_at = marked_at - "
                + Duration.ofDays(10).toMillis() + " WHERE scope = '" + topic + "'");
        stock.ask("reuse received " + topic + " late 2 20 " + source);
        current.run("book " + topic + " 2 alone");

        released.run("forget " + topic + " "
                + (System.currentTimeMillis() - Duration.ofDays(7).toMillis()));

        assertEquals("4", database.execute("SELECT COUNT(*) FROM triad_consumed WHERE scope = '" + topic + "'"));
        released.run("book " + topic + " 2 alone");
        stock.ask("reuse received " + topic + " last 1 20 " + source);
        current.run("book " + topic + " 2 alone");
        assertEquals(5, bookedOnce(topic));
    }

    /** An id that the application has chosen for a row means the same message, whichever release relays the row. */
    private void relayChosenIds() throws Exception {
        for (String relay : List.of("released", "current")) {
            String topic = newTopic("Outbox-" + relay);
            for (String body : List.of("first", "second")) {
                database.execute("INSERT INTO triad_outbox (producer_group, topic, message_id, body) VALUES ('" + relay
                        + "', '" + topic + "', 'order-1', '" + body + "')");
            }
            Waiter.within(TIMEOUT)
                    .until("both rows", () -> admin.content(topic).get(0).endOffset() == 2);

            current.run("book " + topic + " 0 alone");
            assertEquals(1, bookedOnce(topic));
        }
    }

    private String withPayments(String name) throws Exception {
        String topic = newTopic(name);
        for (int id = 0; id < REUSED_IDS; id++) {
            stock.ask("reuse object " + topic + " reused" + id + "- " + BODIES_PER_ID + " 20");
        }
        stock.send("sync", topic, "A", "stock", STOCK_MESSAGES);
        for (int number = 0; number < OWN_MESSAGES; number++) {
            producer.send(new Message(topic, ("own" + number).getBytes(UTF_8)));
        }
        return topic;
    }

    private String newTopic(String name) {
        String topic = name + "-" + database.kind();
        admin.putTopic(TopicSpec.of(topic, 1));
        admin.awaitRoute(topic, cluster.groups());
        return topic;
    }

    /** Returns the number of bookings, and fails if a body has two. */
    private int bookedOnce(String topic) {
        String from = " FROM booking WHERE topic = '" + topic + "'";
        String bookings = database.execute("SELECT COUNT(*)" + from);
        assertEquals(database.execute("SELECT COUNT(DISTINCT body)" + from), bookings, "bookings of " + topic);
        System.out.println(topic + ": " + bookings + " bodies booked once, of them by the released version "
                + database.execute("SELECT COUNT(*)" + from + " AND booker = 'released'"));
        return Integer.parseInt(bookings);
    }

    private static Booker startBooker(DatabaseServer server, String name) throws Exception {
        List<String> java = OwnProgram.command(BookingProcess.class, cluster.nameServerAddresses(), server.url(), name);
        if (name.equals("released")) {
            int classPath = java.indexOf("-cp") + 1;
            java.set(classPath, Release.V0_6_0.classPath() + File.pathSeparator + java.get(classPath));
        }
        BlockingQueue<String> answers = new LinkedBlockingQueue<>();
        LineProcess process = LineProcess.start(java, directory.resolve(name + ".log"), line -> {
            // With two releases on the class path, Logback also prints its status.
            if (line.equals(BookingProcess.DONE) || line.equals(LineProcess.ENDED)) {
                answers.add(line);
            }
        });
        Booker booker = new Booker(process, answers);
        booker.awaitDone();
        return booker;
    }
}
