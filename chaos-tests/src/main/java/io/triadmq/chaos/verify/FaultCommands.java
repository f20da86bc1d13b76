package io.triadmq.chaos.verify;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs the commands of a {@link FaultsFile} with a timeout, and logs their output. Not thread-safe. */
final class FaultCommands {
    private static final int UNDO_ATTEMPTS = 3;
    private static final long RETRY_MILLIS = 1000;

    private final FaultsFile file;
    private final Path log;
    private final Duration timeout;
    private final Consumer<Map<String, String>> environment;

    FaultCommands(FaultsFile file, Path log, Duration timeout, Consumer<Map<String, String>> environment) {
        this.file = file;
        this.log = log;
        this.timeout = timeout;
        this.environment = environment;
    }

    /** @throws IOException if the command fails or times out; it may have had an effect */
    void run(String action, FaultTarget target) throws IOException, InterruptedException {
        List<String> line = new ArrayList<>();
        // In a session of its own, a command does not get the terminal's Ctrl-C. macOS has no setsid.
        Stream.of("/usr/bin/setsid", "/bin/setsid")
                .filter(path -> Files.isExecutable(Path.of(path)))
                .findFirst()
                .ifPresent(line::add);
        line.addAll(
                List.of("sh", "-c", "--", Objects.requireNonNull(file.commands().get(action)), action));
        line.addAll(target.arguments());
        ProcessBuilder builder = new ProcessBuilder(line)
                .directory(file.directory().toFile())
                .redirectErrorStream(true)
                .redirectOutput(output(action, target));
        environment.accept(builder.environment());
        Process process = builder.start();
        String subject = "the " + action + " command for " + target.name();
        try {
            process.getOutputStream().close();
            if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IOException(subject + " did not end within " + timeout.toSeconds() + " s; see " + log);
            }
        } finally {
            if (process.isAlive()) {
                // The shell dies first, or it would go on to its next command.
                List<ProcessHandle> children = process.descendants().toList();
                process.destroyForcibly();
                children.forEach(ProcessHandle::destroyForcibly);
            }
        }
        if (process.exitValue() != 0) {
            throw new IOException(subject + " exited with " + process.exitValue() + "; see " + log);
        }
    }

    /** A full disk on this machine must not prevent an undo. */
    private ProcessBuilder.Redirect output(String action, FaultTarget target) {
        try {
            Files.writeString(
                    log,
                    "# " + Instant.now() + " " + action + " " + String.join(" ", target.arguments()) + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
            return ProcessBuilder.Redirect.appendTo(log.toFile());
        } catch (IOException e) {
            return ProcessBuilder.Redirect.DISCARD;
        }
    }

    /** As {@link #run}, with retries. */
    void undo(String action, FaultTarget target) throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                run(action, target);
                return;
            } catch (IOException e) {
                if (attempt == UNDO_ATTEMPTS) {
                    throw new IOException(
                            "THE FAULT MAY STILL BE ACTIVE: " + action + " " + target.name() + " on " + target.host()
                                    + " yourself. In " + attempt + " attempts, " + e.getMessage(),
                            e);
                }
                Thread.sleep(RETRY_MILLIS);
            }
        }
    }
}
