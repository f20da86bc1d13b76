package io.triadmq.chaos.deploy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The release archive and its published jars carry the licence texts of the code that they bundle. */
final class LicenceTextsIT {
    @TempDir
    static Path directory;

    private static UnpackedRelease release;

    @BeforeAll
    static void unpack() throws Exception {
        release = UnpackedRelease.unpack(directory);
    }

    @Test
    void everyLibraryInTheArchive_hasALicenceText() throws IOException {
        Path licenses = release.resolve("licenses");
        List<String> libraries = files(licenses).stream()
                .filter(file -> name(file).matches("(?i).*licen[cs]e.*"))
                .map(file -> name(licenses.relativize(file).getName(1)))
                .toList();

        // The name of a jar may add a classifier to the version. Only H2's jar in lib/chaos has no version.
        List<String> withoutText = files(release.home()).stream()
                .map(LicenceTextsIT::name)
                .filter(jar -> jar.endsWith(".jar") && !jar.startsWith("triadmq-") && !jar.equals("h2.jar"))
                .filter(jar -> libraries.stream().noneMatch(jar::startsWith))
                .toList();

        assertEquals(List.of(), withoutText);
    }

    @ParameterizedTest
    @CsvSource({
        "ch.qos.logback/logback-core, Eclipse Public License - v 2.0",
        "com.github.luben/zstd-jni, For Zstandard software",
        "com.google.protobuf/protobuf-java, Copyright 2008 Google Inc.",
        "com.h2database/h2, Mozilla Public License Version 2.0",
        "at.yawk.lz4/lz4-java, LZ4 Library",
        "io.grpc/grpc-core, The gRPC Authors",
        "io.netty/netty-buffer, The Netty Project",
        "org.ow2.asm/asm, INRIA",
        "org.rocksdb/rocksdbjni, The LevelDB Authors",
        "org.springframework/spring-core, INRIA",
        "org.webjars.npm/uplot, The MIT License"
    })
    void archive_hasTheTextOfALibrary(String library, String phrase) throws IOException {
        assertHasText(release.resolve("licenses"), library, phrase);
    }

    @Test
    void everyTextInTheRepository_coversABundledLibrary() throws IOException {
        Set<String> shipped = files(release.resolve("licenses")).stream()
                .map(LicenceTextsIT::name)
                .collect(Collectors.toSet());

        List<String> unused = files(UnpackedRelease.CHECKOUT.resolve("ops/distribution/licenses")).stream()
                .map(LicenceTextsIT::name)
                .filter(text -> !shipped.contains(text))
                .toList();

        assertEquals(List.of("index.txt"), unused);
    }

    @Test
    void everyPublishedJar_hasTheProjectsLicenceAndNotice() throws IOException {
        List<Path> jars = files(release.resolve("repository")).stream()
                .filter(file -> name(file).endsWith(".jar"))
                .toList();
        assertFalse(jars.isEmpty());

        for (Path jar : jars) {
            try (FileSystem entries = FileSystems.newFileSystem(jar)) {
                for (String text : List.of("LICENSE", "NOTICE")) {
                    Path entry = entries.getPath("META-INF", text);
                    assertTrue(Files.exists(entry), name(jar) + " has no " + entry);
                    assertEquals(Files.readString(release.resolve(text)), Files.readString(entry), name(jar));
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "protocol-shaded, tools.jackson.core/jackson-core, FastDoubleParser",
        "protocol-shaded, tools.jackson.core/jackson-databind, Jackson JSON processor",
        "protocol-shaded, io.netty/netty-tcnative-boringssl-static, This product contains code from boringssl",
        "protocol-shaded, io.netty/netty-transport-native-epoll, The Netty Project",
        "testkit, com.google.protobuf/protobuf-java, Copyright 2008 Google Inc.",
        "testkit, io.grpc/grpc-core, The gRPC Authors",
        "testkit, io.prometheus/prometheus-metrics-model, Prometheus",
        "testkit, org.apache.commons/commons-lang3, Apache Commons Lang",
        "testkit, org.ow2.asm/asm, INRIA"
    })
    void shadedJar_hasTheTextOfALibraryInside(String artifact, String library, String phrase) throws IOException {
        Path jar = release.resolve(
                "repository/io/triadmq/triadmq-%1$s/%2$s/triadmq-%1$s-%2$s.jar".formatted(artifact, release.version()));
        try (FileSystem entries = FileSystems.newFileSystem(jar)) {
            assertHasText(entries.getPath("META-INF/licenses"), library, phrase);
        }
    }

    private static void assertHasText(Path licenses, String library, String phrase) throws IOException {
        StringBuilder texts = new StringBuilder();
        for (Path file : files(licenses)) {
            if (licenses.relativize(file).toString().startsWith(library + "-")) {
                texts.append(Files.readString(file, ISO_8859_1));
            }
        }
        assertTrue(texts.toString().contains(phrase), "no text of " + library + " has '" + phrase + "'");
    }

    private static List<Path> files(Path root) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    private static String name(Path file) {
        return file.getFileName().toString();
    }
}
