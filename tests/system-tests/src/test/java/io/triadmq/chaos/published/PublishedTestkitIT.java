package io.triadmq.chaos.published;

import static io.triadmq.chaos.published.MavenApplications.CHECKOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The published testkit works with the dependencies that an application's Maven build resolves. */
@Tag("release")
final class PublishedTestkitIT {
    private static final Path PAGE = CHECKOUT.resolve("docs/develop/testkit.md");

    /** The servers work with neither this Netty nor this protobuf. */
    private static final String SPRING_BOOT = """
            <parent>
              <groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-parent</artifactId>
              <version>%s</version><relativePath/>
            </parent>
            <properties><netty.version>4.1.135.Final</netty.version>%s</properties>
            <dependencies>
              <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
              <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>2.5.0</version></dependency>
              <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
              <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
              <dependency><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-client-java</artifactId><version>5.2.2</version></dependency>
              %s
            </dependencies>
            """;

    /** The SDK and the servers share one class path, and each has classes named {@code apache.rocketmq.v2}. */
    private static final String GRPC_TEST = """
            import io.triadmq.testkit.TriadMqExtension;
            import java.time.Duration;
            import org.apache.rocketmq.client.apis.ClientConfiguration;
            import org.apache.rocketmq.client.apis.ClientServiceProvider;
            import org.apache.rocketmq.client.apis.producer.Producer;
            import org.junit.jupiter.api.Assertions;
            import org.junit.jupiter.api.Test;
            import org.junit.jupiter.api.extension.RegisterExtension;

            final class GrpcTest {
                @RegisterExtension
                static final TriadMqExtension MQ = TriadMqExtension.singleBroker().withGrpc().withTopic("Orders", 1);

                @Test
                void sdkSends() throws Exception {
                    System.setProperty("rocketmq.log.root", "target");
                    ClientServiceProvider sdk = ClientServiceProvider.loadService();
                    ClientConfiguration configuration = ClientConfiguration.newBuilder()
                            .setEndpoints(MQ.grpcEndpoints())
                            .setRequestTimeout(Duration.ofSeconds(60))
                            .build();
                    try (Producer producer = sdk.newProducerBuilder().setClientConfiguration(configuration).build()) {
                        Assertions.assertNotNull(producer
                                .send(sdk.newMessageBuilder().setTopic("Orders").setBody(new byte[] {1}).build())
                                .getMessageId());
                    }
                }
            }
            """;

    @TempDir
    Path directory;

    @Test
    void failoverTestOfThePageAndTheGrpcSdk_passWithoutAJvmWarningUnderSpringBootsManagedVersions() throws Exception {
        Files.writeString(
                Files.createDirectories(directory.resolve("src/test/java")).resolve("FailoverTest.java"),
                MavenApplications.firstMatch(PAGE, "```java\n([^`]*class FailoverTest[^`]*)```"));
        Files.writeString(directory.resolve("src/test/java/GrpcTest.java"), GRPC_TEST);
        Files.writeString(
                Files.createDirectories(directory.resolve("src/test/resources")).resolve("logback-test.xml"),
                "<configuration><root level='OFF'/></configuration>");

        new MavenApplications(directory)
                .build(
                        SPRING_BOOT.formatted(
                                MavenApplications.springBootVersion(),
                                MavenApplications.propertiesOn(PAGE),
                                MavenApplications.dependencyOn(CHECKOUT.resolve("docs/develop/java-client.md"))
                                        + MavenApplications.dependencyOn(PAGE)),
                        "test");

        for (String test : List.of("FailoverTest", "GrpcTest")) {
            String report = Files.readString(directory.resolve("target/surefire-reports/" + test + ".txt"));
            assertTrue(report.contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0"), report);
        }
    }

    /** Fails when the broker gets a new library that the testkit's POM neither relocates nor excludes. */
    @Test
    void testkit_hasNoOtherClassesUnderTheirOwnNames() throws IOException {
        try (ZipFile jar =
                new ZipFile(new MavenApplications(directory).jar("testkit").toFile())) {
            assertEquals(
                    List.of(),
                    jar.stream()
                            .map(ZipEntry::getName)
                            .filter(name -> name.endsWith(".class"))
                            .filter(name -> !name.matches("(io/triadmq|com/alipay/sofa/jraft)/.*"))
                            .limit(10)
                            .toList());
        }
    }
}
