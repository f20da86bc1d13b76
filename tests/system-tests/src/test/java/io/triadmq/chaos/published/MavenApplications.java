package io.triadmq.chaos.published;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Lets Maven resolve the class paths of applications that depend on the client.
 *
 * <p>Maven gets a temporary local repository. It holds the client's artifacts as {@code mvn install} would put them there,
 * and links to the user's cached libraries, so that those are downloaded once.
 */
final class MavenApplications {
    static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();

    private static final String OUTPUT = "output.log";
    private static final Pattern JVM_WARNING = Pattern.compile("WARNING: |VM warning: ");

    private final Path directory;
    private final Path repository;
    private final String version;

    MavenApplications(Path directory) throws IOException {
        this.directory = directory;
        this.repository = directory.resolve("repository");
        this.version = firstMatch(CHECKOUT.resolve("pom.xml"), "<version>(.*?)</version>");
    }

    static String firstMatch(Path file, String regex) throws IOException {
        Matcher match = Pattern.compile(regex, Pattern.DOTALL).matcher(Files.readString(file));
        assertTrue(match.find(), file + " has nothing like " + regex);
        return match.group(1);
    }

    /** @param applications name to the part of its POM that chooses libraries; {@code %s} stands for the README's dependency */
    void resolve(Map<String, String> applications) throws IOException, InterruptedException {
        installModules(List.of("protocol", "protocol-shaded", "client"));
        String client = dependencyOn(CHECKOUT.resolve("README.md"));
        StringBuilder modules = new StringBuilder();
        for (Map.Entry<String, String> application : applications.entrySet()) {
            writePom(
                    directory.resolve(application.getKey()),
                    application.getKey(),
                    application.getValue().formatted(client));
            modules.append("<module>").append(application.getKey()).append("</module>");
        }
        writePom(directory, "applications", "<packaging>pom</packaging><modules>" + modules + "</modules>");
        String plugin =
                firstMatch(CHECKOUT.resolve("pom.xml"), "maven-dependency-plugin</artifactId>\\s*<version>(.*?)<");
        runMaven(
                "org.apache.maven.plugins:maven-dependency-plugin:" + plugin + ":build-classpath",
                "-Dmdep.outputFile=classpath.txt");
    }

    /** Runs Maven on the sources in the directory, and expects no warning from a JVM. The servers' own artifacts are not installed. */
    void build(String pom, String... arguments) throws IOException, InterruptedException {
        installModules(List.of("protocol-shaded", "client", "testkit", "spring-boot-starter"));
        writePom(directory, "application", pom);
        runMaven(arguments);
    }

    /** The JVM's warnings about native access, {@code sun.misc.Unsafe} and dynamic agents all begin alike. */
    static void assertNoJvmWarning(String output) {
        assertFalse(JVM_WARNING.matcher(output).find(), output);
    }

    /** The properties that a page's POM shows, without their enclosing element. */
    static String propertiesOn(Path page) throws IOException {
        return firstMatch(page, "<properties>(.*?)</properties>");
    }

    /** The version of Spring Boot that this build uses. */
    static String springBootVersion() throws IOException {
        return firstMatch(CHECKOUT.resolve("pom.xml"), "<spring-boot.version>(.*?)<");
    }

    /** The first dependency that a page shows. */
    static String dependencyOn(Path page) throws IOException {
        return firstMatch(page, "```xml\\s*(<dependency>.*?</dependency>)");
    }

    private void installModules(List<String> modules) throws IOException {
        linkCachedLibraries();
        install("triadmq", CHECKOUT, false);
        for (String module : modules) {
            install("triadmq-" + module, directoryOf(module), true);
        }
    }

    String classPath(String application) throws IOException {
        return Files.readString(directory.resolve(application).resolve("classpath.txt"))
                .strip();
    }

    Path jar(String module) {
        return directoryOf(module).resolve("target").resolve("triadmq-" + module + "-" + version + ".jar");
    }

    private static Path directoryOf(String module) {
        return CHECKOUT.resolve(module.replace("protocol-", "protocol/").replace("spring-", "client/spring-"));
    }

    private void linkCachedLibraries() throws IOException {
        Path cache =
                Path.of(System.getProperty("localRepository", System.getProperty("user.home") + "/.m2/repository"));
        linkChildren(cache, repository, "io");
        linkChildren(cache.resolve("io"), repository.resolve("io"), "triadmq");
    }

    private static void linkChildren(Path from, Path to, String except) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> children = Files.list(from)) {
            for (Path child : children.filter(path -> !path.endsWith(except)).toList()) {
                Files.createSymbolicLink(to.resolve(child.getFileName()), child);
            }
        }
    }

    private void install(String artifact, Path module, boolean withJar) throws IOException {
        Path target = Files.createDirectories(repository.resolve("io/triadmq/" + artifact + "/" + version));
        String name = artifact + "-" + version;
        Files.copy(module.resolve("pom.xml"), target.resolve(name + ".pom"));
        if (withJar) {
            Path jar = module.resolve("target").resolve(name + ".jar");
            assertTrue(Files.exists(jar), jar + " is missing: run the phase package (or verify), not test alone");
            Files.copy(jar, target.resolve(name + ".jar"));
        }
    }

    private static void writePom(Path project, String name, String rest) throws IOException {
        Files.writeString(
                Files.createDirectories(project).resolve("pom.xml"),
                "<project><modelVersion>4.0.0</modelVersion><groupId>example</groupId><artifactId>" + name
                        + "</artifactId><version>1</version>" + rest + "</project>");
    }

    private void runMaven(String... arguments) throws IOException, InterruptedException {
        Process maven = maven(arguments).start();
        try {
            assertTrue(maven.waitFor(5, TimeUnit.MINUTES), "Maven does not end");
            assertEquals(0, maven.exitValue(), output());
            assertNoJvmWarning(output());
        } finally {
            maven.destroyForcibly();
        }
    }

    ProcessBuilder maven(String... arguments) {
        ProcessBuilder maven =
                command(CHECKOUT.resolve("mvnw").toString(), "-B", "-q", "-Dmaven.repo.local=" + repository);
        maven.command().addAll(List.of(arguments));
        return maven;
    }

    /** A command that runs in the directory, and writes to {@link #output}. */
    ProcessBuilder command(String... words) {
        ProcessBuilder command = new ProcessBuilder(words)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(OUTPUT).toFile());
        // Not as -DargLine, which would replace the options that the manual sets.
        command.environment().put("JAVA_TOOL_OPTIONS", "-Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1");
        return command;
    }

    /** What the last command has printed so far. */
    String output() throws IOException {
        return new String(Files.readAllBytes(directory.resolve(OUTPUT)), UTF_8);
    }
}
