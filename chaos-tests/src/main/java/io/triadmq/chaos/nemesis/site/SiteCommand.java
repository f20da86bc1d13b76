package io.triadmq.chaos.nemesis.site;

import io.triadmq.chaos.cluster.ChaosCluster;
import io.triadmq.chaos.cluster.Site;
import io.triadmq.chaos.plant.AgentJar;
import io.triadmq.chaos.program.LineProcess;
import io.triadmq.chaos.program.OwnProgram;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Runs {@code triad site} in a process at one site, and appends its output to {@value #TRANSCRIPT} in the run's directory. */
final class SiteCommand {
    private static final String TRANSCRIPT = "site-commands.txt";
    private static final Path SETSID = Path.of("/usr/bin/setsid");
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /**
     * Stands for the operator's own machine. Linux shares the CPU out by session, and each server has one. With an equal share of two
     * cores, the start of the command's JVM takes half of a takeover's time limit. Only root may raise the session's priority.
     */
    private static final List<String> IN_PREFERRED_SESSION =
            List.of(SETSID.toString(), "sh", "-c", "echo -10 2>/dev/null >/proc/self/autogroup; exec \"$@\"", "sh");

    /** Is called after each step, while the command waits. */
    interface StepListener {
        /** Returns false to kill the command. */
        boolean reached(String step) throws IOException, InterruptedException;
    }

    /** @param exitCode empty if the command was killed or has crashed */
    record Output(OptionalInt exitCode, List<String> lines) {
        boolean succeeded() {
            return exitCode.equals(OptionalInt.of(0));
        }

        boolean hasProof() {
            return lines.stream().anyMatch(line -> line.contains("no acknowledged message is lost"));
        }

        String lastLine() {
            return lines.isEmpty() ? "no output" : lines.get(lines.size() - 1);
        }
    }

    private final ChaosCluster cluster;
    private final Site site;
    private final Path transcript;

    SiteCommand(ChaosCluster cluster, Site site) {
        this.cluster = cluster;
        this.site = site;
        this.transcript = cluster.nodes().directory().resolveSibling(TRANSCRIPT);
    }

    Output run(StepListener listener, String... words) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of("site"));
        arguments.addAll(List.of(words));
        arguments.add("--namesrv=" + cluster.nodes().nameServerAddresses());
        log("$ triad " + String.join(" ", arguments));
        List<String> command =
                new ArrayList<>(OwnProgram.command(SteppedCommandMain.class, arguments.toArray(String[]::new)));
        command.addAll(1, AgentJar.optionsOf(cluster.jvm()));
        command.addAll(1, classArchiveOptions());
        if (Files.isExecutable(SETSID)) {
            command.addAll(0, IN_PREFERRED_SESSION);
        }
        BlockingQueue<String> output = new LinkedBlockingQueue<>();
        LineProcess process = LineProcess.start(command, transcript, output::add);
        try {
            cluster.network().locate(site.operator(), process.pid());
            cluster.adopt(process.pid());
            return follow(process, output, listener);
        } finally {
            process.kill();
            process.close();
        }
    }

    /** The JVM's start counts against the time limits, so it uses the class archive that {@code bin/triad} has chosen. */
    private static List<String> classArchiveOptions() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith("-XX:SharedArchiveFile=") || option.startsWith("-Xlog:cds"))
                .toList();
    }

    private Output follow(LineProcess process, BlockingQueue<String> output, StepListener listener)
            throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        List<String> lines = new ArrayList<>();
        while (true) {
            String line = output.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (line == null || line.equals(LineProcess.ENDED)) {
                return new Output(OptionalInt.empty(), lines);
            }
            log(line);
            if (line.startsWith(SteppedCommandMain.EXIT)) {
                return new Output(
                        OptionalInt.of(Integer.parseInt(line.substring(SteppedCommandMain.EXIT.length()))), lines);
            }
            lines.add(line);
            Optional<String> step = SiteFault.stepOf(line);
            if (step.isPresent()) {
                if (!listener.reached(step.get())) {
                    log("killed by the harness");
                    return new Output(OptionalInt.empty(), lines);
                }
                process.say("");
            }
        }
    }

    private void log(String line) throws IOException {
        Files.writeString(
                transcript,
                Instant.now().truncatedTo(ChronoUnit.MILLIS) + " " + line + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }
}
