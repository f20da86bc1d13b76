package io.triadmq.bench.site;

import io.triadmq.bench.site.process.RequestCounter;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Starts a process of clients, and sends it commands. Thread-safe. */
final class ChildJvm implements AutoCloseable {
    private final String name;
    private final Process process;
    private final PrintWriter commands;
    private final Map<String, CompletableFuture<String>> answers = new ConcurrentHashMap<>();
    private final AtomicInteger ids = new AtomicInteger();

    /**
     * @param launcher the command that runs the JVM, and decides its share of the CPU
     * @param main the main class and its arguments
     */
    ChildJvm(String name, List<String> launcher, String classPath, Path directory, List<String> main)
            throws IOException {
        this.name = name;
        List<String> command = new ArrayList<>(launcher);
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xms512m",
                "-Xmx2g",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1", // the optimizing compiler would take the CPU from the servers
                "-XX:+UseTransparentHugePages",
                "-XX:+ExitOnOutOfMemoryError",
                "-Dio.netty.allocator.type=pooled", // hundreds of event loops share its arenas
                "-Dio.netty.leakDetection.level=disabled",
                "-Drocketmq.log.level=WARN",
                "-Duser.home=" + directory,
                "-Djava.io.tmpdir=" + directory,
                "-D" + RequestCounter.DIRECTORY + "=" + directory,
                "-Dlogback.configurationFile=io/triadmq/bench/logback-bench.xml",
                "-cp",
                classPath));
        command.addAll(main);
        process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectError(directory.resolve(name + ".log").toFile())
                .start();
        commands = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
        Thread reader = new Thread(this::readAnswers, name);
        reader.setDaemon(true);
        reader.start();
    }

    long pid() {
        return process.pid();
    }

    CompletableFuture<String> ask(String command) {
        String id = Integer.toString(ids.incrementAndGet());
        CompletableFuture<String> answer = new CompletableFuture<>();
        answers.put(id, answer);
        commands.println(id + " " + command);
        if (commands.checkError()) {
            failAll("it has ended");
        }
        return answer;
    }

    private void readAnswers() {
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                String[] words = line.split(" ", 3);
                CompletableFuture<String> answer = words.length == 3 ? answers.remove(words[0]) : null;
                if (answer == null) {
                    System.err.println(name + ": " + line);
                } else if (words[1].equals("ok")) {
                    answer.complete(words[2]);
                } else {
                    answer.completeExceptionally(new IOException(name + ": " + words[2]));
                }
            }
            failAll("it has ended");
        } catch (IOException e) {
            failAll(e.toString());
        }
    }

    private void failAll(String reason) {
        answers.values()
                .forEach(answer -> answer.completeExceptionally(new IOException(name + " does not answer: " + reason)));
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
