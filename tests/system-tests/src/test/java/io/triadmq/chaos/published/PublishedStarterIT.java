package io.triadmq.chaos.published;

import static io.triadmq.chaos.published.MavenApplications.CHECKOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The published starter works in a Maven project that is made from its manual page. */
@Tag("long")
final class PublishedStarterIT {
    private static final Path PAGE = CHECKOUT.resolve("docs/develop/spring.md");
    private static final String BOOT_3 = "3.5.16";
    private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");
    private static final Path JAVA_17 = CHECKOUT.resolve("target/ci-tools/java17/bin/java");
    private static final String JAR = "target/application-1.jar";
    private static final String SHIPPED = "shipped order-17";
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @TempDir
    Path directory;

    @Test
    void jar_describesItsPropertiesForIdes() throws IOException {
        try (ZipFile jar = new ZipFile(
                new MavenApplications(directory).jar("spring-boot-starter").toFile())) {
            String metadata = new String(
                    jar.getInputStream(jar.getEntry("META-INF/spring-configuration-metadata.json"))
                            .readAllBytes(),
                    UTF_8);

            assertTrue(
                    metadata.contains("triadmq.producer.send-timeout")
                            && metadata.contains("Time that a send may take"),
                    metadata);
        }
    }

    /** One release of each line of Spring Boot 4. The Brave modules of 4.0.11 and 4.1.4 do not resolve. */
    static List<String> bootVersions() throws IOException {
        return List.of("4.0.10", "4.1.3", MavenApplications.springBootVersion());
    }

    @ParameterizedTest
    @MethodSource("bootVersions")
    void applicationOfThePage_passesItsTestWithoutAJvmWarning(String version) throws Exception {
        test(version, "", "ShopTest");
    }

    @Test
    void applicationOfThePage_runsWithoutAJvmFlagOrWarning() throws Exception {
        MavenApplications maven = new MavenApplications(directory);
        try (LocalCluster cluster = LocalCluster.start(
                ClusterSpec.in(directory.resolve("cluster")).nodesPerGroup(1).build())) {
            writeApplication();
            maven.build(pom(MavenApplications.springBootVersion(), ""), "package", "spring-boot:repackage");
            cluster.awaitReady(TIMEOUT);

            for (var way : Map.of(
                            "jar", maven.command(JAVA.toString(), "-jar", JAR),
                            "maven", maven.maven("spring-boot:run"))
                    .entrySet()) {
                ProcessBuilder command = way.getValue();
                command.environment().put("NAMESRV_ADDR", cluster.nameServerAddresses());
                command.environment().put("TRIADMQ_NAMESPACE", way.getKey());
                String output = runUntilShipped(maven, command);

                assertTrue(output.contains(SHIPPED), output);
                MavenApplications.assertNoJvmWarning(output);
            }
        }
    }

    private static String runUntilShipped(MavenApplications maven, ProcessBuilder command) throws Exception {
        Process process = command.start();
        try {
            Waiter.within(TIMEOUT)
                    .until(
                            "the shipment",
                            () -> !process.isAlive() || maven.output().contains(SHIPPED));
            return maven.output();
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void applicationOnSpringBoot3_getsOneClearErrorOnEitherJava() throws Exception {
        assumeTrue(Files.isExecutable(JAVA_17), "needs Java 17, which .ci/install provides");
        MavenApplications maven = new MavenApplications(directory);
        writeApplication();
        maven.build(
                pom(BOOT_3, "").replace("<java.version>25", "<java.version>17"), "package", "spring-boot:repackage");

        for (var java : Map.of(17, JAVA_17, Runtime.version().feature(), JAVA).entrySet()) {
            Process process =
                    maven.command(java.getValue().toString(), "-jar", JAR).start();
            try {
                assertTrue(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS), maven.output());
            } finally {
                process.destroyForcibly();
            }

            assertEquals(1, process.exitValue(), maven.output());
            assertEquals(
                    List.of(
                            "java.lang.IllegalStateException: triadmq-spring-boot-starter needs Spring Boot 4 and Java 25,"
                                    + " but this application has Spring Boot " + BOOT_3 + " and Java " + java.getKey()
                                    + ". Upgrade the application, or keep its previous version of the starter"),
                    maven.output()
                            .lines()
                            .filter(line -> line.matches(".*(Exception|Error): .*"))
                            .toList(),
                    maven.output());
        }
    }

    @ParameterizedTest
    @MethodSource("bootVersions")
    void jpaHealthMetricsAndTraces_work(String version) throws Exception {
        write("src/test/java/shop/ActuatorTest.java", resource("ActuatorTest"));

        test(
                version,
                boot("starter-data-jpa")
                        + boot("starter-actuator")
                        + boot("starter-webmvc")
                        + boot("micrometer-tracing-brave")
                        + "<dependency><groupId>io.micrometer</groupId><artifactId>micrometer-tracing-bridge-brave</artifactId></dependency>",
                "ActuatorTest");
    }

    @Test
    void ownJackson2MapperBesideSpringBootsMapper_isNamedInAWarningUntilTheManualsBeanChoosesIt() throws Exception {
        String bean = MavenApplications.firstMatch(
                CHECKOUT.resolve("docs/develop/spring.md"), "```java\n(@Bean\nPayloadConverter [^`]*)```");
        write("src/test/java/shop/OwnMapperTest.java", resource("OwnMapperTest").replace("// BEAN", bean));

        test(MavenApplications.springBootVersion(), boot("starter-jackson"), "OwnMapperTest");
    }

    private void test(String version, String dependencies, String test) throws Exception {
        writeApplication();
        write("src/test/java/shop/ShopTest.java", onPage("```java\n([^`]*class ShopTest [^`]*)```"));
        String testkit = MavenApplications.dependencyOn(CHECKOUT.resolve("docs/develop/testkit.md"));

        new MavenApplications(directory)
                .build(pom(version, dependencies + boot("starter-test") + testkit), "test", "-Dtest=" + test);

        String report = Files.readString(directory.resolve("target/surefire-reports/shop." + test + ".txt"));
        assertTrue(report.matches("(?s).*Tests run: [1-9], Failures: 0, Errors: 0, Skipped: 0.*"), report);
    }

    private void writeApplication() throws IOException {
        write("src/main/resources/schema.sql", onPage("```sql\n(.*?)```"));
        write("src/main/java/shop/Shop.java", onPage("```java\n([^`]*class Shop [^`]*)```"));
    }

    private static String pom(String version, String dependencies) throws IOException {
        return onPage("(<parent>.*?</parent>)").replaceFirst("<version>[^<]*", "<version>" + version)
                + "<properties>" + MavenApplications.propertiesOn(PAGE) + "</properties>"
                + onPage("(<dependencies>.*?)</dependencies>")
                + dependencies
                + "</dependencies>";
    }

    private static String resource(String test) throws IOException {
        return Files.readString(Path.of("src/test/resources/published/" + test + ".java"));
    }

    private static String boot(String module) {
        return "<dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-" + module
                + "</artifactId></dependency>";
    }

    private static String onPage(String regex) throws IOException {
        return MavenApplications.firstMatch(PAGE, regex);
    }

    private void write(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }
}
