package io.triadmq.bench.features.tool;

import io.triadmq.bench.features.Trial;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Runs the checkout's {@code bin/triad} in a process of its own, as a user does. Its output goes to a file. Used by one thread. */
final class Tool {
    private final Trial trial;
    private final Path directory;
    private String nameServers;
    private String jvmOptions = "";

    Tool(Trial trial) throws IOException {
        this.trial = trial;
        this.directory = trial.newDirectory();
        this.nameServers = trial.nameServers();
        trial.closeAtEnd(() -> Files.deleteIfExists(output()));
    }

    /** Addresses another cluster than the trial's. */
    Tool at(String otherNameServers) {
        nameServers = otherNameServers;
        return this;
    }

    /** The options follow those of {@code bin/triad}, and so override them. */
    Tool withJvmOptions(String options) {
        jvmOptions = options;
        return this;
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    /** The standard output of the last command. */
    Path output() {
        return file("output");
    }

    long linesWith(String text) throws IOException {
        try (Stream<String> lines = Files.lines(output())) {
            return lines.filter(line -> line.contains(text)).count();
        }
    }

    /** Runs a command that must succeed. */
    void run(Object... words) throws IOException, InterruptedException {
        if (!succeeds(words)) {
            throw new IllegalStateException("triad " + words[0] + " failed: " + Files.readString(file("errors")));
        }
    }

    boolean succeeds(Object... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(script().toString()));
        Stream.of(words).map(String::valueOf).forEach(command::add);
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectOutput(output().toFile())
                .redirectError(file("errors").toFile());
        // The user's own contexts and credentials belong to other clusters.
        builder.environment().keySet().removeIf(name -> name.startsWith("TRIAD_") && !name.startsWith("TRIAD_BENCH_"));
        builder.environment().put("TRIAD_CONTEXT_FILE", file("contexts.json").toString());
        builder.environment().put("NAMESRV_ADDR", nameServers);
        builder.environment().put("TRIAD_CLI_OPTS", jvmOptions);
        Process process = builder.start();
        try {
            return process.waitFor() == 0;
        } finally {
            process.destroyForcibly();
        }
    }

    /** Starts the tool for one read. Each floor includes this time, which no command can avoid. */
    void start(String topic) throws IOException, InterruptedException {
        run("topic", "route", topic);
    }

    /** Times one command. */
    void time(Object... words) throws Exception {
        trial.time(() -> run(words));
    }

    private static Path script() {
        Path classes = Path.of(URI.create(
                Tool.class.getProtectionDomain().getCodeSource().getLocation().toString()));
        return classes.resolve("../../../bin/triad").normalize(); // from bench/target/classes
    }
}
