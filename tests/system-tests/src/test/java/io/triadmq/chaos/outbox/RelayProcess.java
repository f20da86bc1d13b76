package io.triadmq.chaos.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.program.OwnProgram;
import io.triadmq.ops.cli.Triad;
import io.triadmq.testing.Waiter;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs {@code triad outbox relay}. As in the release archive, its class path lacks the drivers of MariaDB and MySQL. */
public final class RelayProcess implements AutoCloseable {
    private final Process process;
    private final Path log;

    public RelayProcess(Path directory, Map<String, String> environment, String... options) throws IOException {
        String classPath = System.getProperty("java.class.path");
        Map<Boolean, List<String>> jars = Stream.of(classPath.split(File.pathSeparator, -1))
                .collect(Collectors.partitioningBy(jar -> jar.matches(".*(mariadb-java-client|mysql-connector-j).*")));
        List<String> command = new ArrayList<>(OwnProgram.command(Triad.class, "outbox", "relay"));
        command.set(command.indexOf(classPath), String.join(File.pathSeparator, jars.get(false)));
        command.replaceAll(word -> word.replace("logback-cli.xml", "logback-relay.xml"));
        jars.get(true).forEach(jar -> command.add("--driver=" + jar));
        command.addAll(List.of(options));
        log = Files.createTempFile(directory, "relay", ".txt");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().putAll(environment);
        process = builder.start();
    }

    public void awaitOutput(String text) {
        Waiter.within(Duration.ofMinutes(2))
                .everyMillis(100)
                .until(this::output, () -> !process.isAlive() || output().contains(text));
        assertTrue(output().contains(text), this::output);
    }

    public void assertExit(int code) throws InterruptedException {
        assertTrue(process.waitFor(2, TimeUnit.MINUTES), this::output);
        assertEquals(code, process.exitValue(), this::output);
    }

    /** Sends SIGTERM, and waits for the exit code of that signal. */
    public void terminate() throws InterruptedException {
        process.destroy();
        assertExit(143);
    }

    public String output() {
        try {
            return new String(Files.readAllBytes(log), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends SIGKILL. */
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
