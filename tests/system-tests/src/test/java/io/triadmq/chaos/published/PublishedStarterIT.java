package io.triadmq.chaos.published;

import static io.triadmq.chaos.published.MavenApplications.CHECKOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The published starter works in a Maven project that is made from its manual page. */
@Tag("release")
final class PublishedStarterIT {
    private static final Path PAGE = CHECKOUT.resolve("docs/develop/spring.md");
    private static final String BOOT_3 = "3.5.16";
    private static final String BOOT_4 = "4.2.1";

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

    @ParameterizedTest
    @ValueSource(strings = {BOOT_3, BOOT_4})
    void applicationOfThePage_passesItsTest(String version) throws Exception {
        run(version, "", "ShopTest");
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {BOOT_3, BOOT_4})
    void jpaHealthMetricsAndTraces_work(String version) throws Exception {
        write(
                "src/test/java/shop/ActuatorTest.java",
                Files.readString(Path.of("src/test/resources/published/ActuatorTest.java")));

        run(
                version,
                boot("starter-data-jpa")
                        + boot("starter-actuator")
                        + (version.equals(BOOT_3)
                                ? boot("starter-web")
                                : boot("starter-webmvc") + boot("micrometer-tracing-brave"))
                        + "<dependency><groupId>io.micrometer</groupId><artifactId>micrometer-tracing-bridge-brave</artifactId></dependency>",
                "ActuatorTest");
    }

    private void run(String version, String dependencies, String test) throws Exception {
        write("src/main/resources/schema.sql", onPage("```sql\n(.*?)```"));
        write("src/main/java/shop/Shop.java", onPage("```java\n([^`]*class Shop [^`]*)```"));
        write("src/test/java/shop/ShopTest.java", onPage("```java\n([^`]*class ShopTest [^`]*)```"));

        new MavenApplications(directory)
                .test(onPage("(<parent>.*?</parent>)").replaceFirst("<version>[^<]*", "<version>" + version)
                        + "<properties><test>" + test + "</test></properties>"
                        + onPage("(<dependencies>.*?)</dependencies>")
                        + dependencies
                        + boot("starter-test")
                        + MavenApplications.dependencyOn(CHECKOUT.resolve("docs/develop/testkit.md"))
                        + "</dependencies>");

        String report = Files.readString(directory.resolve("target/surefire-reports/shop." + test + ".txt"));
        assertTrue(report.matches("(?s).*Tests run: [1-9], Failures: 0, Errors: 0, Skipped: 0.*"), report);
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
