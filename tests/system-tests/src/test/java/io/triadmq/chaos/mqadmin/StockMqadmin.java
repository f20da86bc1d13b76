package io.triadmq.chaos.mqadmin;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * The stock tool in a JVM of its own, which runs one command after the other and is started anew when a command has
 * ended it.
 *
 * <p>Not thread-safe.
 */
public final class StockMqadmin implements AutoCloseable {
    private static final Path HOME = Path.of("../..", "chaos-tests", "clients", "mqadmin-5.5.1", "target")
            .toAbsolutePath();
    private static final long END_SECONDS = 10;

    private final String nameServers;
    private final Path directory;
    private Process process;
    private PrintWriter commands;
    private BufferedReader answers;

    /** @param directory for its logs and what it writes to its home */
    public StockMqadmin(String nameServers, Path directory) throws IOException {
        if (!Files.isDirectory(HOME.resolve("lib"))) {
            throw new IllegalStateException(
                    "the stock tool is not built; build chaos-tests/clients/mqadmin-5.5.1 first");
        }
        this.nameServers = nameServers;
        this.directory = Files.createDirectories(directory);
        start();
    }

    private void start() throws IOException {
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Duser.home=" + directory,
                        "-Duser.timezone=UTC",
                        "-cp",
                        HOME.resolve("classes") + ":" + HOME.resolve("lib") + "/*",
                        "stock.Mqadmin",
                        nameServers)
                // Some commands write files where they stand.
                .directory(directory.toFile())
                .redirectError(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("errors.txt").toFile()))
                .start();
        commands = new PrintWriter(process.outputWriter(), true);
        answers = process.inputReader();
        read();
    }

    /**
     * Runs a command, for example {@code topicRoute -n ... -t T}.
     *
     * @param patience after which it is given up
     */
    public CommandRun run(List<String> words, Duration patience) throws IOException {
        commands.println((patience.toSeconds() + "\t" + String.join("\t", words)).strip());
        CommandRun run = read();
        if (!process.isAlive()) {
            start();
        }
        return run;
    }

    /**
     * Repeats a question until the tool shows what is awaited, since the tool gives up after three seconds of its own
     * choice, which a busy machine may need.
     *
     * @param patience after which the question is not asked again
     * @return what was printed last
     */
    public String ask(List<String> words, Pattern awaited, Duration patience) throws IOException {
        long deadline = System.nanoTime() + patience.toNanos();
        String shown = run(words, patience).output();
        while (!awaited.matcher(shown).find() && System.nanoTime() - deadline < 0) {
            shown = run(words, patience).output();
        }
        return shown;
    }

    /** Lets producers or consumers live beside the tool; see {@code stock.Applications} for the words. */
    List<String> applications(String... words) throws IOException {
        commands.println(String.join("\t", words));
        List<String> lines = new ArrayList<>();
        String line = answers.readLine();
        while (line != null && !line.equals("END")) {
            lines.add(line);
            line = answers.readLine();
        }
        if (line == null) {
            throw new IOException(words[0] + " failed; see " + directory.resolve("errors.txt"));
        }
        return lines;
    }

    private CommandRun read() throws IOException {
        StringBuilder output = new StringBuilder();
        List<CommandRun.Answer> codes = new ArrayList<>();
        for (String line = answers.readLine(); line != null; line = answers.readLine()) {
            if (line.equals("END") || line.equals("STUCK")) {
                return new CommandRun(line.equals("END") ? 0 : CommandRun.STOPPED, output.toString(), codes);
            } else if (line.startsWith("|")) {
                output.append(line, 1, line.length()).append('\n');
            } else if (line.startsWith("CODE ")) {
                String[] parts = line.split(" ", 4);
                codes.add(new CommandRun.Answer(Integer.parseInt(parts[1]), Integer.parseInt(parts[2]), parts[3]));
            }
        }
        return new CommandRun(awaitEnd(), output.toString(), codes);
    }

    private int awaitEnd() throws IOException {
        try {
            if (!process.waitFor(END_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
            }
            return process.exitValue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /** The commands that the tool knows, from its help. */
    List<String> names() throws IOException {
        return run(List.of(), Use.PATIENCE)
                .output()
                .lines()
                .filter(line -> line.startsWith("   "))
                .map(line -> line.strip().split("\\s+")[0])
                .toList();
    }

    @Override
    public void close() throws IOException {
        commands.close();
        awaitEnd();
    }
}
