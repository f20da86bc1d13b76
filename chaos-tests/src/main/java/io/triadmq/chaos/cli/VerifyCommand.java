package io.triadmq.chaos.cli;

import io.triadmq.chaos.report.Report;
import io.triadmq.chaos.run.result.RunSpec;
import io.triadmq.chaos.run.result.RunningCluster;
import io.triadmq.chaos.verify.FaultsFile;
import io.triadmq.chaos.verify.LiveCluster;
import io.triadmq.chaos.verify.VerifyOptions;
import io.triadmq.chaos.verify.VerifyRun;
import io.triadmq.chaos.workload.base.LoadSpec;
import io.triadmq.client.TriadClientException;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.ops.cluster.ClusterException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Checks the guarantees on a cluster that the user runs. */
@Command(
        name = "verify",
        description = {
            "Check the guarantees on your running cluster.",
            "Sends to topics of its own while you stop or isolate brokers, then reads every replica back and writes a report.",
            "It injects faults only with --faults. Ctrl-C ends the load and still judges."
        },
        footer = {
            "triad chaos verify -n mq1:9876 --seconds 300",
            "triad chaos verify -n mq1:9876 --faults deploy/faults/systemd.conf"
        },
        mixinStandardHelpOptions = true)
final class VerifyCommand implements Callable<Integer> {
    private static final int SEEDS = 1_000_000;
    /** The progress checker expects 100 acknowledgements during a fault. */
    private static final int LEAST_RATE = 50;

    @Spec
    private CommandSpec command;

    @Mixin
    private NameServerOption nameServers;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "300",
            description = "Duration of the load. Default: ${DEFAULT-VALUE}.")
    private int seconds;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "200",
            description =
                    "Messages per second of the ordered and of the queue workload, at least 50. Transactions run at a tenth of it. Default: ${DEFAULT-VALUE}.")
    private int rate;

    @Option(
            names = "--faults",
            paramLabel = "FILE",
            description =
                    "Your commands that stop, isolate or pause a node, and undo that. Samples are in deploy/faults.")
    private @Nullable Path faults;

    @Option(
            names = {"-y", "--yes"},
            description = "Run the commands of --faults without asking.")
    private boolean yes;

    @Option(names = "--seed", paramLabel = "N", description = "Seed of the fault schedule. Default: random.")
    private @Nullable Long seed;

    @Option(
            names = "--hold",
            paramLabel = "SECONDS",
            defaultValue = "10",
            description = "Each fault lasts 1 to 1.5 times this long. Default: ${DEFAULT-VALUE}.")
    private int hold;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "120",
            description =
                    "Limit for each fault command, and for each wait until all nodes are back. Default: ${DEFAULT-VALUE}.")
    private int timeout;

    @Option(
            names = {"-d", "--dir"},
            paramLabel = "DIR",
            description = "Output directory. Default: a new directory below ./chaos-runs.")
    private @Nullable Path directory;

    @Option(names = "--keep", description = "Keep the run's topics and consumer groups.")
    private boolean keep;

    @Override
    public Integer call() throws Exception {
        requireInRange("--seconds", seconds, 1);
        requireInRange("--rate", rate, LEAST_RATE);
        requireInRange("--hold", hold, 1);
        requireInRange("--timeout", timeout, 1);
        FaultsFile file = faults == null ? null : FaultsFile.read(faults);
        long chosenSeed = seed == null ? new SecureRandom().nextInt(SEEDS) : seed;
        Path target = directory == null ? JudgedRun.freshDirectory("verify-" + chosenSeed) : directory.toAbsolutePath();
        JudgedRun.requireNoneIn(target, command.commandLine());
        try (LiveCluster cluster = new LiveCluster(nameServers.addresses())) {
            cluster.discover();
            if (file != null) {
                confirm(file.plan(cluster));
            }
            JudgedRun.requireWritable(target);
            return verify(
                    cluster,
                    spec(cluster, chosenSeed),
                    new VerifyOptions(
                            file,
                            Duration.ofSeconds(hold),
                            Duration.ofSeconds(timeout),
                            keep,
                            nameServers::directChild),
                    target);
        }
    }

    private void requireInRange(String option, int value, int least) {
        if (value < least || value > 1_000_000) {
            throw new ParameterException(
                    command.commandLine(), option + " must be " + least + "..1000000, got " + value);
        }
    }

    private void confirm(List<String> plan) throws IOException {
        Terminal.say(command, "Cluster: " + nameServers.describe());
        plan.forEach(line -> Terminal.say(command, line));
        if (yes) {
            return;
        }
        Terminal.say(command, "All clients of this cluster will see these faults. Type yes to go on:");
        String answer = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
        if (answer == null || !answer.strip().equalsIgnoreCase("yes")) {
            throw new CommandFailure(ExitCode.USAGE, "not confirmed, so nothing was done; in a script, add --yes");
        }
    }

    private RunSpec spec(LiveCluster cluster, long chosenSeed) {
        String context = nameServers.context();
        String choices = (context == null
                        ? ShellWords.option("-n", cluster.nameServers())
                        : ShellWords.option("--context", context))
                + ShellWords.option("--timeout", timeout)
                + (faults == null ? "" : ShellWords.option("--faults", faults) + ShellWords.option("--hold", hold));
        LoadSpec load = new LoadSpec(rate, LoadSpec.LARGEST_BODY_BYTES, chosenSeed, LoadSpec.ClientKind.OWN);
        return new RunSpec(
                RunningCluster.PROFILE.name(),
                Duration.ofSeconds(seconds),
                chosenSeed,
                load,
                cluster.flush(),
                cluster.groups().size(),
                choices);
    }

    private int verify(LiveCluster cluster, RunSpec spec, VerifyOptions options, Path target) throws Exception {
        Terminal.say(
                command,
                "verifying " + cluster.replicas().size() + " brokers of " + String.join(", ", cluster.groups())
                        + "; output in " + target);
        Terminal.say(command, "repeat it with: " + spec.command());
        TextScreen screen = new TextScreen(command.commandLine().getOut(), Terminal.isInteractive());
        try (GracefulStop stop = new GracefulStop(screen)) {
            try {
                new VerifyRun(cluster, spec, options, target, screen, stop.requested()).run();
                Report report = Report.of(target, spec, RunningCluster.PROFILE, screen::note);
                Summary.print(report, target, command.commandLine());
                return stop.exitWith(report.verdict().exitCode());
            } catch (IOException | UncheckedIOException | ClusterException | TriadClientException e) {
                // Printed here, because after Ctrl-C the JVM halts before the caller could.
                Terminal.inform(command, "triad: " + e.getMessage());
                return ExitCode.FAILED;
            }
        }
    }
}
