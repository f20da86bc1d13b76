package io.triadmq.chaos.upgrade;

import static io.triadmq.chaos.upgrade.FrozenPrograms.EMBEDDING;
import static io.triadmq.chaos.upgrade.FrozenPrograms.EXAMPLES;
import static io.triadmq.chaos.upgrade.FrozenPrograms.MANUAL;
import static io.triadmq.chaos.upgrade.FrozenPrograms.TODAY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.Broker;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.DevelopmentMode;
import io.triadmq.client.admin.Admin;
import io.triadmq.nameserver.NameServer;
import io.triadmq.nameserver.NameServerConfig;
import io.triadmq.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.tools.ToolProvider;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A program of the manual of 0.8.0 runs unchanged on today's jars, whether it was compiled against 0.8.0 or anew.
 *
 * <p>The frozen copy has the example programs in {@code examples} and {@code starter-project}, and every Java block of
 * the manual in {@code manual}, with one package for each page. {@code embedding} uses the classes that the manual
 * names without a Java block, {@code named-in-prose.txt} lists the classes and members that its prose names, and each
 * {@code .out} file has the lines that a program prints.
 *
 * <p>The system tier checks that the sources compile against today's jars, that the classes compiled against 0.8.0
 * link, that the named members exist, and that the quick start runs. The release gate runs the other programs.
 */
@Timeout(1_800) // the first run builds the release
final class ReleasedProgramsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    enum Compiled {
        AGAINST_RELEASE,
        ANEW
    }

    @TempDir
    static Path builds;

    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource
    void sources_compileAgainstTodaysJars(FrozenPrograms programs) throws Exception {
        assertTrue(Files.isDirectory(classes(programs, Compiled.ANEW)));
    }

    @ParameterizedTest
    @EnumSource
    void classesCompiledAgainstTheRelease_linkAgainstTodaysJars(FrozenPrograms programs) throws Exception {
        try (Linker linker = new Linker(classPath(programs, Compiled.AGAINST_RELEASE))) {
            assertEquals(List.of(), linker.brokenReferences(classes(programs, Compiled.AGAINST_RELEASE)));
        }
    }

    @Test
    void classesAndMembersThatTheProseNames_exist() throws IOException {
        try (Linker linker = new Linker(MANUAL.classPath(TODAY))) {
            List<String> missing = Files.readAllLines(FrozenPrograms.DIRECTORY.resolve("named-in-prose.txt")).stream()
                    .filter(line -> !line.startsWith("#") && !linker.offers(line))
                    .toList();

            assertEquals(List.of(), missing);
        }
    }

    @Test
    void linker_reportsEachKindOfBreak() throws IOException {
        String program = "class Program { void run() { io.triadmq.Api.size(); io.triadmq.Api.listen(() -> {}); } }";
        String api =
                "package io.triadmq; public class Api { public static int size() { return 0; } public static void listen(Listener it) {} public interface Listener { void hear(); } }";
        Path classes = Files.createDirectory(directory.resolve("program"));
        compile(classes, "Program", program, compile(directory.resolve("api"), "Api", api, classes));

        assertEquals(List.of(), brokenReferences(classes, api));
        for (String changed : List.of(
                api.replace("size", "count"),
                api.replace("int size", "long size"),
                api.replace("static int", "int"),
                api.replace("public static int", "static int"),
                api.replace("class", "interface"),
                api.replace("hear", "see"))) {
            assertTrue(brokenReferences(classes, changed).size() > 0, changed);
        }
    }

    private List<String> brokenReferences(Path classes, String api) throws IOException {
        try (Linker linker = new Linker(
                List.of(classes, compile(Files.createTempDirectory(directory, "api"), "Api", api, directory)))) {
            return linker.brokenReferences(classes);
        }
    }

    private static Path compile(Path classes, String name, String code, Path classPath) throws IOException {
        Path source = Files.writeString(Files.createDirectories(classes).resolve(name + ".java"), code);
        assertEquals(
                0,
                ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-cp",
                                classPath.toString(),
                                "-d",
                                classes.toString(),
                                source.toString()));
        return classes;
    }

    @Test
    void quickStart_runs() throws Exception {
        example_runs("QuickStart");
    }

    @Tag("release")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "OrderedBinlog",
                "bank.BankTransfer",
                "DelayedCancellation",
                "OrderTimeout",
                "BatchedLogs",
                "FilteredNotifications",
                "SharedFlashSale",
                "spring.ShopApplication"
            })
    void example_runs(String name) throws Exception {
        for (Compiled compiled : Compiled.values()) {
            List<String> out = runWithBroker(EXAMPLES, compiled, "io.triadmq.examples." + name);

            // The lines of an example's threads come in any order.
            for (String pattern : expected(EXAMPLES, name)) {
                assertTrue(
                        out.stream().anyMatch(line -> line.matches(pattern)),
                        compiled + ": no line " + pattern + " in " + out);
            }
        }
    }

    @Tag("release")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "readme.Pay",
                "develop.java_client.Hello",
                "develop.sending.Sending",
                "develop.ordering.Ordering",
                "develop.consuming.Consuming",
                "develop.retries.Retries",
                "develop.shared_consumers.Workers",
                "develop.request_reply.Quotes",
                "develop.transactions.Checkout",
                "develop.transaction_checks.Transactional",
                "develop.delayed_messages.Timeouts",
                "develop.apply_once.Billing"
            })
    void programOfAPage_printsWhatThePageSaid(String name) throws Exception {
        for (Compiled compiled : Compiled.values()) {
            assertEquals(expected(MANUAL, name), runWithBroker(MANUAL, compiled, "manual." + name), compiled.name());
        }
    }

    @Tag("release")
    @ParameterizedTest
    @CsvSource({
        "FailoverTest, AGAINST_RELEASE",
        "FailoverTest, ANEW",
        "TimeoutTest, AGAINST_RELEASE",
        "TimeoutTest, ANEW"
    })
    void testOfTheTestkitPage_passes(String name, Compiled compiled) throws Exception {
        run(MANUAL, compiled, Map.of(), "manual.RunTests", "manual.develop.testkit." + name);
    }

    @Tag("release")
    @ParameterizedTest
    @EnumSource
    void embeddedBroker_storesAMessage(Compiled compiled) throws Exception {
        List<String> out = run(
                EMBEDDING,
                compiled,
                Map.of(),
                "embedding.Embedding",
                Integer.toString(TestPorts.freePort()),
                directory.toString());

        assertEquals(expected(EMBEDDING, "Embedding"), out);
    }

    private static List<String> expected(FrozenPrograms programs, String name) throws IOException {
        return Files.readAllLines(programs.sources().resolve(name.replace('.', '/') + ".out"));
    }

    /** The pages assume a new cluster, as {@code triad dev} starts it. */
    private List<String> runWithBroker(FrozenPrograms programs, Compiled compiled, String mainClass) throws Exception {
        try (NameServer nameServer = NameServer.start(new NameServerConfig("127.0.0.1", 0, 60_000))) {
            String address = "127.0.0.1:" + nameServer.port();
            Map<String, String> settings = new HashMap<>(DevelopmentMode.DEFAULTS);
            settings.put("namesrvAddr", address);
            settings.put("bindAddress", "127.0.0.1");
            settings.put("listenPort", Integer.toString(TestPorts.freePort()));
            settings.put("mappedFileSizeCommitLog", Integer.toString(16 << 20));
            BrokerConfig config = BrokerConfig.of(settings, Files.createTempDirectory(directory, "broker"));
            try (Broker broker = Broker.start(config, Throwable::printStackTrace);
                    Admin admin = new Admin(address, TIMEOUT)) {
                Awaitility.await()
                        .atMost(TIMEOUT)
                        .until(() ->
                                broker.status().serving() && !admin.groups().isEmpty());
                return run(programs, compiled, Map.of("NAMESRV_ADDR", address), mainClass);
            }
        }
    }

    /** Returns the standard output of a program that ends with exit code 0. */
    private List<String> run(
            FrozenPrograms programs, Compiled compiled, Map<String, String> environment, String... command)
            throws Exception {
        Path work = Files.createTempDirectory(directory, "run");
        ProcessBuilder builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Xmx512m",
                        "-Dlogback.configurationFile=" + EXAMPLES.sources().resolve("logback-examples.xml"),
                        "-Dorg.springframework.boot.logging.LoggingSystem=none",
                        "-cp",
                        FrozenPrograms.join(classPath(programs, compiled)))
                .directory(work.toFile())
                .redirectOutput(work.resolve("out.txt").toFile())
                .redirectError(work.resolve("errors.txt").toFile());
        builder.command().addAll(List.of(command));
        builder.environment().putAll(environment);
        Process process = builder.start();
        try {
            boolean ended = process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertTrue(
                    ended && process.exitValue() == 0,
                    compiled
                            + (ended ? " failed: " : " does not end: ")
                            + Files.readString(work.resolve("errors.txt")));
            return Files.readAllLines(work.resolve("out.txt"));
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    /** The programs, their resources, and today's jars. */
    private static List<Path> classPath(FrozenPrograms programs, Compiled compiled) throws Exception {
        List<Path> classPath = new ArrayList<>(List.of(classes(programs, compiled), programs.sources()));
        classPath.addAll(programs.classPath(TODAY));
        return classPath;
    }

    /** Compiles each set once for all tests. */
    private static Path classes(FrozenPrograms programs, Compiled compiled) throws Exception {
        Path classes = builds.resolve(programs + "-" + compiled);
        if (!Files.exists(classes)) {
            Path unfinished = Files.createTempDirectory(builds, "unfinished");
            programs.compile(compiled == Compiled.ANEW ? TODAY : Release.V0_8_0.checkout(), unfinished);
            Files.move(unfinished, classes);
        }
        return classes;
    }
}
