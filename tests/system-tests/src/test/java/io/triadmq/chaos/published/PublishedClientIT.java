package io.triadmq.chaos.published;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.epoll.Epoll;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.JvmSpec;
import io.triadmq.ops.cluster.LocalCluster;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The published client works beside other versions of Netty and Jackson, on class paths that Maven has resolved. */
@Tag("release")
final class PublishedClientIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final String SPRING_BOOT = """
            <parent>
              <groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-parent</artifactId>
              <version>%s</version><relativePath/>
            </parent>
            <properties><netty.version>4.1.135.Final</netty.version></properties>
            <dependencies>
              %%s
              <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
              <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
              <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
            </dependencies>
            """;

    private static final String ROCKETMQ = """
            <dependencies>
              <dependency><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-client</artifactId><version>4.9.8</version></dependency>
              <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><version>2.6.7</version></dependency>
              %s
            </dependencies>
            """;

    @TempDir
    private static Path directory;

    private static MavenApplications maven;
    private static LocalCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        maven = new MavenApplications(directory);
        // An application that embeds the servers too has both forms of the protocol, and may have the shaded one first.
        JvmSpec jvm = JvmSpec.likeThisOne();
        jvm = jvm.withClassPath(maven.jar("protocol-shaded") + File.pathSeparator + jvm.classPath());
        cluster = LocalCluster.start(ClusterSpec.in(directory.resolve("cluster"))
                .nodesPerGroup(1)
                .jvm(jvm)
                .build());
        maven.resolve(Map.of(
                "spring",
                SPRING_BOOT.formatted(MavenApplications.springBootVersion()),
                "rocketmq",
                ROCKETMQ,
                "alone",
                "<dependencies>%s</dependencies>"));
        cluster.awaitReady(PATIENCE);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void underSpringBootsManagedVersions_programsRun() throws Exception {
        programsRun("spring", "netty-handler-4.1.", "jackson-databind-2.");
    }

    @Test
    @Tag("long")
    void besideRocketMqsClientAndAnOldJackson_programsRun() throws Exception {
        programsRun("rocketmq", "netty-all-4.1.", "jackson-databind-2.6.7");
    }

    @Test
    void client_bringsNoNettyOrJackson_andNoClassUnderAnotherProjectsName() throws IOException {
        assertFalse(maven.classPath("alone").contains("/io/netty/"), maven.classPath("alone"));
        assertFalse(maven.classPath("alone").contains("/jackson/"), maven.classPath("alone"));
        try (ZipFile jar = new ZipFile(maven.jar("protocol-shaded").toFile())) {
            assertEquals(
                    List.of(),
                    jar.stream()
                            .map(ZipEntry::getName)
                            .filter(name -> name.endsWith(".class")
                                    ? !name.startsWith("io/triadmq/")
                                    : name.contains("libnetty"))
                            .toList());
        }
    }

    private static void programsRun(String application, String netty, String jackson) throws Exception {
        String libraries = maven.classPath(application);
        assertTrue(libraries.contains(netty) && libraries.contains(jackson), libraries);
        Path project = directory.resolve(application);
        Path source = Files.writeString(
                project.resolve("Hello.java"),
                MavenApplications.firstMatch(
                        MavenApplications.CHECKOUT.resolve("docs/develop/java-client.md"),
                        "```java\n([^`]*class Hello[^`]*)```"));
        assertEquals(
                0,
                ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-cp", libraries, source.toString()));

        // Without a flag, the client must load no native library. With the flag, it must find its relocated one.
        List<String> hello = run(project, libraries, "Hello");
        assertTrue(hello.contains("received hello"), hello::toString);

        Path tests = Path.of(JsonTreeUser.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        List<String> trees = run(
                project,
                libraries + File.pathSeparator + tests,
                "--enable-native-access=ALL-UNNAMED",
                JsonTreeUser.class.getName(),
                application);
        assertTrue(
                trees.containsAll(
                        List.of("same settings: true", "queue has an offset: true", "epoll: " + Epoll.isAvailable())),
                trees::toString);
    }

    /** Runs a program, which may begin with options of the JVM, and expects no warning from the JVM. */
    private static List<String> run(Path project, String libraries, String... program) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                project + File.pathSeparator + libraries));
        command.addAll(List.of(program));
        Path output = project.resolve("output.txt");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().put("NAMESRV_ADDR", cluster.nameServerAddresses());
        Process process = builder.start();
        try {
            boolean ended = process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            assertTrue(ended && process.exitValue() == 0, List.of(program) + " said: " + Files.readString(output));
            MavenApplications.assertNoJvmWarning(Files.readString(output));
            return Files.readAllLines(output);
        } finally {
            process.destroyForcibly();
        }
    }
}
