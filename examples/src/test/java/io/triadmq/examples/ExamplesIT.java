package io.triadmq.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.database.DatabaseServer;
import io.triadmq.testkit.EmbeddedCluster;
import io.triadmq.testkit.TriadMqExtension;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs each example through the run script, against a broker that creates no topic or consumer group by itself. */
@Tag("system")
final class ExamplesIT {
    @RegisterExtension
    static final TriadMqExtension MQ = TriadMqExtension.singleBroker()
            .withSetting("autoCreateTopicEnable", "false")
            .withSetting("autoCreateSubscriptionGroup", "false");

    @TempDir
    Path directory;

    /** The release gate runs the tests in both modes, except those with the tag {@code no-database}. */
    private boolean outbox = Setup.outboxMode();

    private record Run(int exitCode, List<String> out, String errors) {}

    @Test
    @Tag("no-database")
    void quickStart_mailsEveryUser() throws Exception {
        once(
                "quickstart",
                out -> assertLinesMatch(
                        List.of(
                                "user-1 signed up: SEND_OK.*",
                                "user-2 signed up: SEND_OK.*",
                                "user-3 signed up: SEND_OK.*",
                                "welcome e-mail to user-1",
                                "welcome e-mail to user-2",
                                "welcome e-mail to user-3"),
                        sorted(out)));
    }

    @Test
    @Tag("release")
    @Tag("no-database")
    void ordered_appliesTheChangesOfEachRowInOrder() throws Exception {
        String states = ": created -> paid -> shipped -> delivered";
        twice("ordered", out -> assertEquals(List.of("order-1" + states, "order-2" + states, "order-3" + states), out));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void transactional_keepsTheSumOfBalances(boolean outboxMode) throws Exception {
        outbox = outboxMode;
        once("transactional", out -> {
            assertEquals("before: A 1000, B 1000, sum 2000", out.get(0));
            assertTrue(
                    out.containsAll(List.of(
                            "transfer of 500: COMMIT",
                            "transfer of 5000: ROLLBACK",
                            "transfer of 200: COMMIT, but its producer stops before it tells the broker")),
                    out::toString);
            assertEquals("after: A 300, B 1700, sum 2000", out.get(out.size() - 1));
        });
    }

    @Test
    @Tag("release")
    @Tag("no-database")
    void delayed_cancelsOnlyTheUnpaidOrder() throws Exception {
        once(
                "delayed",
                out -> assertLinesMatch(
                        List.of(
                                "order-1 is paid; its timeout is recalled: true",
                                "order-1 must be paid within 1800 s",
                                "order-2 is cancelled after \\d+ ms",
                                "order-2 must be paid within 2 s"),
                        sorted(out)));
    }

    @Test
    @Tag("release")
    void orderTimeout_comesOnlyForCommittedOrders() throws Exception {
        once(
                "order-timeout",
                out -> assertEquals(
                        List.of(
                                "order-1 is rolled back, and has no timeout",
                                "order-2 is paid, and its timeout is removed",
                                "order-3 is unpaid, and is cancelled"),
                        sorted(out)));
    }

    @Test
    @Tag("release")
    @Tag("no-database")
    void batch_indexesEveryLine() throws Exception {
        once(
                "batch",
                out -> assertLinesMatch(
                        List.of("stored 100 lines in queue .*", ">> 4 >>", "indexed 500 lines in \\d+ calls"), out));
    }

    @Test
    @Tag("release")
    @Tag("no-database")
    void lane_givesTheCanaryOnlyTheTestOrder() throws Exception {
        twice(
                "lane",
                out -> assertEquals(
                        List.of("canary bills order-2", "production bills order-1", "production bills order-3"),
                        sorted(out)));
    }

    @Test
    @Tag("release")
    @Tag("no-database")
    void filter_givesEachServiceOnlyItsEvents() throws Exception {
        once(
                "filter",
                out -> assertEquals(
                        List.of("SMS: order-1 shipped", "e-mail: order-2 paid", "e-mail: order-2 refunded"),
                        sorted(out)));
    }

    @Test
    @Tag("release")
    @Tag("no-database")
    void shared_handlesEveryPurchaseOnce() throws Exception {
        twice(
                "shared",
                out -> assertEquals(
                        60,
                        out.stream()
                                .filter(line -> line.startsWith("worker-"))
                                .mapToInt(line -> Integer.parseInt(line.substring(line.lastIndexOf(' ') + 1)))
                                .sum(),
                        out::toString));
    }

    @Test
    @Tag("release")
    @Tag("no-database")
    void springBoot_consumesAndCounts() throws Exception {
        once(
                "spring-boot",
                out -> assertEquals(List.of("invoice for order-1", "triadmq.consumer.messages = 1.0"), out));
    }

    @Test
    void programWithoutJdbc_printsWhatThePageSays() throws Exception {
        assertPrintsWhatThePageSays("transactions.md", "Transactional");
    }

    @Tag("release")
    @ParameterizedTest
    @CsvSource({"transactions.md, Checkout", "delayed-messages.md, Timeouts", "apply-once.md, Billing"})
    void programOfAPageWithADatabase_printsWhatThePageSays(String page, String program) throws Exception {
        assertPrintsWhatThePageSays(page, program);
    }

    @Tag("release")
    @Tag("no-database")
    @ParameterizedTest
    @CsvSource({
        "java-client.md, Hello",
        "sending.md, Sending",
        "ordering.md, Ordering",
        "consuming.md, Consuming",
        "retries.md, Retries",
        "expiry.md, Offers",
        "consuming.md, Workers",
        "sending.md, Quotes"
    })
    void programOfATaskPage_printsWhatThePageSays(String page, String program) throws Exception {
        assertPrintsWhatThePageSays(page, program);
    }

    @Test
    void shopOfTheTutorial_makesTheWarehousePrintWhatThePageSays() throws Exception {
        Path page = Path.of("..", "docs/start/tutorial.md");
        Path out = directory.resolve("warehouse.txt");
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1, Map.of())) {
            // With one queue, the lines of different orders cannot mix.
            cluster.createTopic("Orders", 1);
            cluster.createTopic("PaymentDeadlines", 1);
            Run shop = run(cluster.nameServers(), save(page, "Shop"));
            assertEquals(0, shop.exitCode(), shop::toString);

            ProcessBuilder builder = new ProcessBuilder("./run", "--no-build", save(page, "Warehouse"))
                    .redirectOutput(out.toFile())
                    .redirectError(ProcessBuilder.Redirect.DISCARD);
            builder.environment().put("NAMESRV_ADDR", cluster.nameServers());
            Process warehouse = builder.start();
            try {
                long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
                while (!Files.readString(out).contains("cancelled\n")) {
                    assertFalse(warehouse.waitFor(100, TimeUnit.MILLISECONDS), "the warehouse has ended");
                    assertTrue(System.nanoTime() - deadline < 0, "no order is cancelled");
                }
            } finally {
                warehouse.destroyForcibly().waitFor();
            }
            assertShows(page, Files.readAllLines(out));
        }
    }

    @Test
    @Tag("long")
    void transactional_runsOnDatabaseServers() throws Exception {
        for (DatabaseServer.Kind kind : List.of(DatabaseServer.Kind.POSTGRESQL, DatabaseServer.Kind.MARIADB)) {
            assumeTrue(kind.isInstalled(), kind + " is not installed");
            try (DatabaseServer server = DatabaseServer.start(kind)) {
                Run run = run(MQ.nameServers(), "transactional", server.url());

                assertTrue(run.out().contains("after: A 300, B 1700, sum 2000"), run::toString);
            }
        }
    }

    @Test
    @Tag("no-database")
    void withoutACluster_saysHowToStartOne() throws Exception {
        // Bound but not listening: the port is ours, and refuses connections.
        try (Socket reserved = new Socket()) {
            reserved.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            String address = "127.0.0.1:" + reserved.getLocalPort();

            Run run = run(address, "quickstart");

            assertEquals(1, run.exitCode());
            assertLinesMatch(
                    List.of("No TriadMQ cluster answers at NAMESRV_ADDR=" + address + ".*", "Start one with .*"),
                    run.errors()
                            .lines()
                            .filter(line -> !line.startsWith("WARN"))
                            .toList());
        }
    }

    @Test
    @Tag("no-database")
    void unknownName_listsTheNames() throws Exception {
        Run run = run(MQ.nameServers(), "orderd");

        assertEquals(2, run.exitCode());
        assertTrue(run.errors().contains("'orderd'") && run.errors().contains("quickstart, ordered"), run.errors());
    }

    /** The second run must skip the messages of the first. All examples share that code, so one of each kind tests it. */
    private void twice(String name, Consumer<List<String>> check) throws Exception {
        once(name, check);
        once(name, check);
    }

    private void once(String name, Consumer<List<String>> check) throws Exception {
        Run run = run(MQ.nameServers(), name);
        assertEquals(0, run.exitCode(), run::toString);
        check.accept(run.out());
    }

    private Run run(String nameServers, String name, String... arguments) throws IOException, InterruptedException {
        Path out = directory.resolve("out.txt");
        Path errors = directory.resolve("errors.txt");
        ProcessBuilder builder = new ProcessBuilder("./run", "--no-build", name)
                .redirectOutput(out.toFile())
                .redirectError(errors.toFile());
        builder.command().addAll(List.of(arguments));
        builder.environment().put("NAMESRV_ADDR", nameServers);
        builder.environment().put("TRIADMQ_TRANSACTION_OUTBOX", String.valueOf(outbox));
        Process process = builder.start();
        try {
            assertTrue(process.waitFor(2, TimeUnit.MINUTES), name + " does not end");
            return new Run(process.exitValue(), Files.readAllLines(out), Files.readString(errors));
        } finally {
            process.destroyForcibly();
        }
    }

    /** Saves a page's program under its class name, and returns the file. */
    private String save(Path page, String name) throws IOException {
        JavaBlock program = JavaBlock.allOf(page).stream()
                .filter(block -> block.className().equals(Optional.of(name)))
                .findFirst()
                .orElseThrow();
        // The manual promises that one call turns the outbox mode on.
        String code = outbox
                ? program.code().replaceAll("(JdbcProducer\\.builder[^;]*?)\\.build\\(\\)", "$1.outbox(true).build()")
                : program.code();
        assertEquals(outbox && code.contains("JdbcProducer.builder"), code.contains(".outbox(true)"));
        return Files.writeString(directory.resolve(name + ".java"), code).toString();
    }

    private void assertPrintsWhatThePageSays(String pageName, String program) throws Exception {
        Path page = Path.of("..", "docs", "develop", pageName);
        // The pages assume a cluster with the default settings.
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1, Map.of())) {
            Run run = run(cluster.nameServers(), save(page, program));

            assertEquals(0, run.exitCode(), run::toString);
            assertShows(page, run.out());
        }
    }

    private static void assertShows(Path page, List<String> out) throws IOException {
        String printed = "```text\n" + String.join("\n", out) + "\n```";
        assertTrue(Files.readString(page).contains(printed), printed);
    }

    private static List<String> sorted(List<String> lines) {
        return lines.stream().sorted().toList();
    }
}
