package io.triadmq.chaos.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.QueueProgress;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cli.InProcessTriad;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.protocol.json.JsonMappers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Runs each operation of the {@code triad} command against each {@link ConsumerKind}, and asserts what arrives. All
 * cells run at once on one broker group of three nodes. {@code -Dcells=REGEX} selects cells by names such as
 * {@code resend-GRPC_PUSH}. Add each new operation or kind of consumer here.
 */
@Tag("interop")
@Tag("long")
final class OperationsTableIT {
    private static final long TIMEOUT_SECONDS = Long.getLong("cells.timeoutSeconds", SdkDriver.TIMEOUT.toSeconds());

    private static final Map<String, Operation> OPERATIONS = new TreeMap<>(Map.of(
            "resend", OperationsTableIT::resentDeadLetter_arrivesOnce,
            "reset", OperationsTableIT::reset_replaysAndSkips,
            "deleteTopic", OperationsTableIT::deletedTopic_staysDeleted_andItsSuccessorArrivesWhole,
            "deleteGroup", OperationsTableIT::deletedGroup_startsAnew,
            "pause", OperationsTableIT::pausedGroup_getsNothingUntilItResumes,
            "mode", OperationsTableIT::changeOfMode_skipsNothing,
            "backlog", OperationsTableIT::backlog_countsUnfinishedMessages));

    private static final ExecutorService THREADS = Executors.newCachedThreadPool();

    /** Clients and commands have fixed timeouts, which dozens of simultaneous starts would exceed on a small machine. */
    private static final Semaphore STARTS = new Semaphore(6, true);

    private static LocalCluster cluster;
    private static Admin admin;
    private static Producer producer;
    private static ConsumerFleet fleet;

    private interface Operation {
        void run(Cell cell) throws Exception;
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = LocalCluster.start(ClusterSpec.in(directory.resolve("cluster"))
                .grpc(true)
                // An election redelivers messages, so a short stall must not cause one.
                .brokerProperty("electionTimeout", "3000")
                .build());
        cluster.awaitReady(SdkDriver.TIMEOUT);
        admin = new Admin(cluster.nameServerAddresses(), SdkDriver.TIMEOUT);
        producer = Producer.builder("table")
                .nameServers(cluster.nameServerAddresses())
                .build();
        fleet = new ConsumerFleet(cluster, directory);
    }

    @AfterAll
    static void stop() throws Exception {
        THREADS.shutdownNow();
        for (AutoCloseable part : new AutoCloseable[] {fleet, producer, admin, cluster}) {
            if (part != null) {
                part.close();
            }
        }
    }

    @TestFactory
    List<DynamicTest> everyOperation_worksForEveryConsumerKind() {
        List<DynamicTest> tests = new ArrayList<>();
        OPERATIONS.forEach((title, operation) -> {
            for (ConsumerKind kind : ConsumerKind.values()) {
                String name = title + "-" + kind;
                if (name.matches(System.getProperty("cells", ".*"))) {
                    Future<?> running = THREADS.submit(() -> new Cell(kind, name).run(operation));
                    tests.add(DynamicTest.dynamicTest(name, running::get));
                }
            }
        });
        Future<?> twoTopics = THREADS.submit(() ->
                new Cell(ConsumerKind.GRPC_PUSH, "twoTopics").run(OperationsTableIT::membersOfTwoTopics_raiseNoAlarm));
        tests.add(DynamicTest.dynamicTest("twoTopics", twoTopics::get));
        return tests;
    }

    private static void membersOfTwoTopics_raiseNoAlarm(Cell cell) throws Exception {
        Cell other = new Cell(ConsumerKind.GRPC_SIMPLE, "secondTopic");
        other.createTopic();
        try (AutoCloseable member = fleet.startSdk(true, cell.name, other.name, other.arrivals::add)) {
            other.deliver("m1");
            cell.await(
                    "both members",
                    () -> admin.consumerGroups().members(cell.name).size() == 2);
            cell.triad("group members NAME");
            String findings = cell.attempt("doctor").out();
            assertTrue(findings.contains("the members of each group agree") && !findings.contains(cell.name), findings);
        }
    }

    private static void resentDeadLetter_arrivesOnce(Cell cell) throws Exception {
        // A pull consumer cannot fail a message, so a push consumer makes the dead letter.
        boolean pulls = cell.kind.polls();
        if (pulls) {
            cell.switchTo(ConsumerKind.PUSH);
        }
        cell.sendTagged(ConsumerFleet.FAIL_ONCE, "letter");
        cell.expect("letter");
        cell.await(
                "the dead letter",
                () -> admin.topic("%DLQ%" + cell.name).isPresent()
                        && admin.content("%DLQ%" + cell.name).get(0).endOffset() == 1);
        if (pulls) {
            cell.switchTo(cell.kind);
            cell.deliver("polled");
        }
        if (cell.kind == ConsumerKind.PULL) {
            cell.awaitMember();
            for (String command : List.of("dlq resend NAME --all --dry-run", "dlq resend NAME --all")) {
                InProcessTriad.Result refused = cell.attempt(command);
                assertEquals(1, refused.exitCode(), refused::toString);
                assertTrue(refused.toString().contains("Subscribe the members to %RETRY%"), refused::toString);
            }
            cell.awaitBacklog(0);
            // Without a member, the kind of the next one is unknown.
            cell.leave();
        }
        assertTrue(cell.triad("dlq resend NAME --all").contains("resent 1 "));
        if (cell.kind == ConsumerKind.PULL) {
            cell.join(ConsumerKind.PULL);
            cell.await("a failing status", () -> {
                InProcessTriad.Result status = cell.attempt("status");
                return status.exitCode() == 1 && status.toString().contains("%RETRY%" + cell.name);
            });
            cell.leave();
            cell.join(ConsumerKind.GRPC_SIMPLE);
        }
        cell.expect("letter");
        cell.awaitBacklog(0);
    }

    private static void reset_replaysAndSkips(Cell cell) throws Exception {
        cell.deliver("m1", "m2");
        cell.awaitMember();
        cell.awaitBacklog(0);
        cell.triad("group reset NAME --topic NAME --to begin");
        cell.expect("first", "m1", "m2");
        cell.awaitBacklog(0);

        cell.pause();
        cell.send("skipped");
        cell.triad("group reset NAME --topic NAME --to now");
        cell.triad("group create NAME --no-paused");
    }

    private static void deletedTopic_staysDeleted_andItsSuccessorArrivesWhole(Cell cell) throws Exception {
        cell.await("the route", () -> admin.topic(cell.name).isPresent());
        cell.triad("topic delete NAME");
        cell.await("the end of the route", () -> admin.topic(cell.name).isEmpty());
        // The gRPC SDK refreshes its routes 10 s after its start.
        cell.expectNothing(12);
        assertTrue(admin.topic(cell.name).isEmpty(), cell.name + " is back");

        cell.createTopic();
        cell.deliver("m1", "m2", "m3");
    }

    private static void deletedGroup_startsAnew(Cell cell) throws Exception {
        cell.awaitBacklog(0);
        cell.awaitMember();
        assertEquals(1, cell.attempt("group delete NAME").exitCode(), "deleted with a member");
        cell.leave();
        cell.triad("group delete NAME");
        cell.await(
                "the end of the offsets", () -> admin.progress(cell.name, null).isEmpty());

        cell.createGroup();
        cell.join(cell.kind);
        cell.expect("first");
    }

    private static void pausedGroup_getsNothingUntilItResumes(Cell cell) throws Exception {
        cell.awaitBacklog(0);
        cell.pause();
        cell.send("m1", "m2", "m3");
        cell.expectNothing(3);
        cell.awaitBacklog(3);
        cell.triad("group create NAME --no-paused");
        cell.expect("m1", "m2", "m3");
    }

    private static void changeOfMode_skipsNothing(Cell cell) throws Exception {
        for (String mode : cell.kind == ConsumerKind.POP ? List.of("pull", "pop") : List.of("pop", "pull")) {
            cell.awaitBacklog(0);
            cell.triad("group mode NAME NAME " + mode);
            // Long enough for a rebalance.
            cell.expectNothing(5);
            cell.deliver(mode + "1", mode + "2");
        }
    }

    private static void backlog_countsUnfinishedMessages(Cell cell) throws Exception {
        cell.awaitBacklog(0);
        // A gRPC consumer gets one key's messages in order, also in a consumer group that is not FIFO.
        cell.sendWithKey(ConsumerFleet.HELD, "held", cell.kind.isOrdered() ? Cell.KEY : "another key");
        cell.expect("held");
        cell.send("m1", "m2", "m3");
        if (!cell.kind.isOrdered()) {
            cell.expect("m1", "m2", "m3");
        }
        long expected = cell.kind.acknowledges() && !cell.kind.isOrdered() ? 1 : 4;
        cell.awaitBacklog(expected);
        JsonNode shown = JsonMappers.plain().readTree(cell.triad("group show NAME --topic NAME -o json"));
        assertEquals(expected, shown.get(0).get("left").asLong());
        cell.blocked = cell.kind.isOrdered();
    }

    /** A topic of one queue, a consumer group of the same name, and one consumer. Owned by one thread. */
    private static final class Cell {
        static final String KEY = "key";

        final ConsumerKind kind;
        final String name;

        /** Whether an unfinished message keeps later ones from the consumer. */
        boolean blocked;

        private final BlockingQueue<String> arrivals = new LinkedBlockingQueue<>();
        private AutoCloseable consumer = () -> {};

        Cell(ConsumerKind kind, String name) {
            this.kind = kind;
            this.name = name;
        }

        /** The consumer gets one message before the operation. A last one shows that it still works, and that nothing else came. */
        Cell run(Operation operation) throws Exception {
            try {
                STARTS.acquire();
                try {
                    createTopic();
                    createGroup();
                    join(kind);
                    deliver("first");
                } finally {
                    STARTS.release();
                }
                operation.run(this);
                if (!blocked) {
                    deliver("last");
                }
                expectNothing(1);
                return this;
            } finally {
                consumer.close();
            }
        }

        void createTopic() {
            new Operator(admin).createTopic(name, 1, Map.of());
        }

        void createGroup() {
            new Operator(admin).createGroup(name, kind.isFifo(), name.startsWith("resend") ? 0 : 16);
            admin.consumerGroups().share(name, name, kind == ConsumerKind.POP, 0);
        }

        void join(ConsumerKind as) throws InterruptedException {
            consumer = fleet.start(as, name, arrivals::add);
        }

        /** A consumer can get messages before the leader knows it as a member. */
        void awaitMember() throws Exception {
            await("the member", () -> !admin.consumerGroups().members(name).isEmpty());
        }

        void leave() throws Exception {
            awaitMember();
            consumer.close();
            consumer = () -> {};
            await(
                    "the consumer to leave",
                    () -> admin.consumerGroups().members(name).isEmpty());
        }

        void switchTo(ConsumerKind other) throws Exception {
            awaitBacklog(0);
            leave();
            join(other);
        }

        void pause() {
            triad("group create NAME --paused");
        }

        InProcessTriad.Result attempt(String command) {
            return InProcessTriad.run(
                    (command.replace("NAME", name) + " -n " + cluster.nameServerAddresses()).split(" ", -1));
        }

        String triad(String command) {
            InProcessTriad.Result result = attempt(command);
            assertEquals(0, result.exitCode(), () -> name + ": " + command + ": " + result);
            return result.out();
        }

        void sendTagged(String tag, String body) throws InterruptedException {
            sendWithKey(tag, body, KEY);
        }

        void sendWithKey(String tag, String body, String key) throws InterruptedException {
            producer.send(
                    new Message(name, tag, body.getBytes(StandardCharsets.UTF_8)).withShardingKey(key),
                    SdkDriver.TIMEOUT);
        }

        void send(String... bodies) throws InterruptedException {
            for (String body : bodies) {
                sendTagged("plain", body);
            }
        }

        void deliver(String... bodies) throws InterruptedException {
            send(bodies);
            expect(bodies);
        }

        /** @param bodies in the order of sending, which is also alphabetical */
        void expect(String... bodies) throws InterruptedException {
            List<String> got = new ArrayList<>();
            while (got.size() < bodies.length) {
                String next = arrivals.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
                assertNotNull(next, () -> name + " got " + got + " of " + List.of(bodies));
                got.add(next);
            }
            assertEquals(
                    Stream.of(bodies).map(body -> name + ":" + body).toList(),
                    kind.isOrdered() ? got : got.stream().sorted().toList());
        }

        void expectNothing(int seconds) throws InterruptedException {
            assertNull(arrivals.poll(seconds, TimeUnit.SECONDS));
        }

        void awaitBacklog(long messages) throws Exception {
            await(
                    "a backlog of " + messages,
                    () -> admin.progress(name, null).stream()
                                    .mapToLong(QueueProgress::lag)
                                    .sum()
                            == messages);
        }

        /** Polls more slowly than {@link Operator#await}, because all cells poll at once. */
        void await(String what, Callable<Boolean> condition) throws Exception {
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
            while (!condition.call()) {
                assertTrue(System.nanoTime() - deadline < 0, name + " timed out waiting for " + what);
                TimeUnit.SECONDS.sleep(1);
            }
        }
    }
}
