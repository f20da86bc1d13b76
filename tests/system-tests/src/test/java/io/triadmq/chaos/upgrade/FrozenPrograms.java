package io.triadmq.chaos.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** The sets of sources in {@link #DIRECTORY}. Each set is compiled by itself, because two of them use the package {@code shop}. */
enum FrozenPrograms {
    EXAMPLES("examples"),
    MANUAL("manual"),
    STARTER_PROJECT("starter-project"),
    EMBEDDING("embedding");

    /** The root of the checkout under test. */
    static final Path TODAY = Path.of(System.getProperty("basedir", "."), "../..")
            .toAbsolutePath()
            .normalize();

    static final Path DIRECTORY = TODAY.resolve("tests/system-tests/src/test/resources/programs-0.8.0");

    private static final List<String> PUBLISHED_MODULES =
            List.of("client", "protocol/shaded", "client/spring-boot-starter", "testkit");

    private final String directory;

    FrozenPrograms(String directory) {
        this.directory = directory;
    }

    Path sources() {
        return DIRECTORY.resolve(directory);
    }

    /** The jars of a built checkout that these programs use, with today's third-party libraries for an application. */
    List<Path> classPath(Path checkout) throws IOException {
        if (this == EMBEDDING) {
            return files(checkout.resolve("ops/target/dist/lib"), "*.jar");
        }
        List<Path> jars = new ArrayList<>();
        for (String module : PUBLISHED_MODULES) {
            List<Path> built = files(checkout.resolve(module).resolve("target"), "triadmq-*[0-9].jar");
            assertEquals(1, built.size(), "expected one jar of " + module + " in " + checkout + ", got " + built);
            jars.addAll(built);
        }
        Path libraries = TODAY.resolve("examples/target/test-classpath.txt");
        assertTrue(Files.exists(libraries), "build the module examples without -DskipTests, to get " + libraries);
        Stream.of(Files.readString(libraries).strip().split(File.pathSeparator, -1))
                .map(Path::of)
                .filter(entry -> entry.getFileName().toString().matches("(?!triadmq-).*[.]jar"))
                .forEach(jars::add);
        return jars;
    }

    /** Fails with the compiler's errors. */
    void compile(Path checkout, Path classes) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                "-proc:none",
                "-parameters",
                "-encoding",
                "UTF-8",
                "-d",
                classes.toString(),
                "-cp",
                join(classPath(checkout))));
        try (Stream<Path> files = Files.walk(sources())) {
            files.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(arguments::add);
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int exitCode = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments.toArray(String[]::new));
        assertEquals(0, exitCode, () -> errors.toString(StandardCharsets.UTF_8));
    }

    static String join(List<Path> classPath) {
        return classPath.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }

    private static List<Path> files(Path directory, String glob) throws IOException {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, glob)) {
            files.forEach(found::add);
        }
        found.sort(null);
        return found;
    }
}
