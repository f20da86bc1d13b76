package io.triadmq.chaos.cli;

import io.triadmq.chaos.cluster.network.NetworkKind;
import io.triadmq.chaos.nemesis.operation.ChangeLayout;
import io.triadmq.chaos.report.Report;
import io.triadmq.chaos.run.StoredBytes;
import io.triadmq.chaos.run.profile.Profile;
import io.triadmq.chaos.run.profile.ProfileDefaults;
import io.triadmq.chaos.run.profile.Profiles;
import io.triadmq.chaos.run.result.RunSpec;
import io.triadmq.chaos.stock.GrpcSdkProgram;
import io.triadmq.chaos.stock.StockProcess;
import io.triadmq.chaos.workload.Workloads;
import io.triadmq.chaos.workload.base.LoadSpec;
import io.triadmq.chaos.workload.base.Workload;
import io.triadmq.chaos.workload.rollout.RolloutWorkload;
import io.triadmq.ops.cli.input.BrokerSettingsOption;
import io.triadmq.ops.cluster.FlushMode;
import io.triadmq.ops.cluster.JvmSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Implements {@code triad chaos run}: validates the options, then executes and checks one run, a series of runs, or a
 * soak (a long run that looks for leaks).
 *
 * <p>A profile is a named set of faults with its own defaults. In the help texts, "in full", "in soak" and "in deploy"
 * refer to the profiles with those names.
 */
@Command(
        name = "run",
        description = {
            "Run a local cluster under load and faults.",
            "The command then reads all messages back, checks the guarantees and writes a report.",
            "The same seed gives the same schedule of faults."
        },
        footer = "triad chaos run --profile smoke --seed 42 --dir chaos-runs/first",
        mixinStandardHelpOptions = true)
final class RunCommand implements Callable<Integer> {
    private static final int SEEDS = 1_000_000;

    @Spec
    private CommandSpec command;

    @Option(
            names = {"-p", "--profile"},
            paramLabel = "NAME",
            defaultValue = "smoke",
            description = "Fault profile; see triad chaos list. Default: ${DEFAULT-VALUE}.")
    private String profileName = "smoke";

    @Option(
            names = "--minutes",
            paramLabel = "N",
            description = "How long to inject faults, in minutes. Default: set by the profile.")
    private @Nullable Integer minutes;

    @Option(names = "--seconds", paramLabel = "N", description = "How long to inject faults, in seconds.")
    private @Nullable Integer seconds;

    @Option(names = "--seed", paramLabel = "N", description = "Seed of the fault schedule. Default: random.")
    private @Nullable Long seed;

    @Option(
            names = "--runs",
            paramLabel = "N",
            defaultValue = "1",
            description = "Number of runs, with consecutive seeds. The worst result decides the exit code. Default:"
                    + " ${DEFAULT-VALUE}.")
    private int runs = 1;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description =
                    "Messages per second of each workload that sends. Default: 2000; 100 in soak and two-sites; 60 in deploy; 400 in pipeline."
                            + " The pipeline workloads run at a twentieth of it.")
    private @Nullable Integer rate;

    @Option(
            names = "--workloads",
            paramLabel = "NAMES",
            description = "Comma-separated workloads; see triad chaos list. Default: set by the profile.")
    private @Nullable String workloads;

    @Option(
            names = "--client",
            paramLabel = "own|stock|grpc",
            defaultValue = "OWN",
            description =
                    "own: TriadMQ's client; stock: an unmodified client of RocketMQ; grpc: RocketMQ's gRPC SDK for"
                            + " Java. Default: own.")
    private LoadSpec.ClientKind client = LoadSpec.ClientKind.OWN;

    @Option(
            names = "--flush",
            paramLabel = "sync|async",
            description =
                    "sync: an acknowledged message is on disk at a majority. Default: sync, as for a broker; async in"
                            + " the profile minority-power.")
    private @Nullable FlushMode flush;

    @Option(
            names = {"-g", "--groups"},
            paramLabel = "N",
            description = "Number of broker groups. Default: 1; 2 in two-sites.")
    private @Nullable Integer groups;

    @Option(
            names = "--site-voters",
            paramLabel = "N",
            description = "In two-sites, the voters of a broker group at each site: 2 or 3. Default: 2.")
    private @Nullable Integer siteVoters;

    @Option(
            names = "--heap",
            paramLabel = "MIB",
            description = "Heap of each broker in MiB. Default: 256; 128 in full.")
    private @Nullable Integer heapMiB;

    @Option(
            names = "--slaves",
            paramLabel = "N",
            description =
                    "Members of each broker group with brokerRole=SLAVE: 0, 1 or 2. Default: 0; in full the seed modulo 3.")
    private @Nullable Integer slaves;

    @Mixin
    private BrokerSettingsOption settings;

    @Mixin
    private DatabaseOption database = new DatabaseOption();

    @Option(
            names = "--network",
            paramLabel = "namespaces|relay",
            description = "Network between the nodes. Namespaces need root; the relay can also delay traffic."
                    + " Default: the best available, with the relay in every third run.")
    private @Nullable NetworkKind network;

    @Option(
            names = "--secure",
            description = "Mutual TLS and authentication on every port, as triad init --secure sets them.")
    private boolean secure;

    @Option(
            names = "--java-home",
            paramLabel = "DIR",
            description = "JDK for the nodes. Default: the JDK that runs this command.")
    private @Nullable Path javaHome;

    @Option(
            names = {"-d", "--dir"},
            paramLabel = "DIR",
            description = "Output directory. Default: a new directory below ./chaos-runs.")
    private @Nullable Path directory;

    @Option(names = "--keep", description = "Keep the nodes' stores. By default they are kept only after a violation.")
    private boolean keep;

    @Override
    public Integer call() throws Exception {
        Profile chosen = profile();
        if (network == NetworkKind.DIRECT) {
            throw new ParameterException(command.commandLine(), "--network must be namespaces or relay");
        }
        if (network != null) {
            network.whyNot().ifPresent(why -> {
                throw new ParameterException(command.commandLine(), why);
            });
            if (network == NetworkKind.NAMESPACES && chosen.needs().contains(Profile.Need.RELAY)) {
                throw new ParameterException(
                        command.commandLine(), profileName + " runs without root and always uses the relay");
            }
        }
        if (minutes != null && seconds != null) {
            throw new ParameterException(command.commandLine(), "give --minutes or --seconds, not both");
        }
        if (javaHome != null && !Files.isExecutable(javaHome.resolve("bin").resolve("java"))) {
            throw new ParameterException(command.commandLine(), "there is no bin/java in " + javaHome);
        }
        if (slaves != null && (slaves < 0 || slaves > 2)) {
            throw new ParameterException(command.commandLine(), "--slaves must be 0, 1 or 2, got " + slaves);
        }
        if (runs < 1) {
            throw new ParameterException(command.commandLine(), "--runs must be at least 1, got " + runs);
        }
        if (chosen.needs().contains(Profile.Need.GROWTH)) {
            if (client != LoadSpec.ClientKind.OWN
                    || workloads != null
                    || (groups != null && groups != 1 && groups != ChangeLayout.GROUPS)) {
                throw new ParameterException(
                        command.commandLine(), profileName + " sets --client, --workloads and --groups itself");
            }
            groups = ChangeLayout.GROUPS;
        }
        if (profileName.equals(Profiles.DEPLOY) && (client != LoadSpec.ClientKind.OWN || workloads != null)) {
            throw new ParameterException(command.commandLine(), "deploy sets --client and --workloads itself");
        }
        if (chosenWorkloads().stream().anyMatch(RolloutWorkload.class::isInstance)) {
            requireAllClients(chosen);
        }
        if (chosen.hasTwoSites() && (client != LoadSpec.ClientKind.OWN || slaves != null)) {
            throw new ParameterException(command.commandLine(), "two-sites takes neither --client nor --slaves");
        }
        if (!chosen.hasTwoSites() && chosenWorkloads().stream().anyMatch(Workload::needsTwoSites)) {
            throw new ParameterException(
                    command.commandLine(), "the workloads sites and resume-* run only in the profile two-sites");
        }
        boolean soak = profileName.equals(Profiles.SOAK);
        if (soak
                && (client != LoadSpec.ClientKind.OWN
                        || workloads != null
                        || network != null
                        || slaves != null
                        || runs != 1)) {
            throw new ParameterException(
                    command.commandLine(), "soak takes none of --client, --workloads, --network, --slaves and --runs");
        }
        if (client != LoadSpec.ClientKind.OWN) {
            if (secure) {
                throw new ParameterException(command.commandLine(), "--secure runs only with --client own");
            }
            Optional<String> missing = client == LoadSpec.ClientKind.GRPC
                    ? GrpcSdkProgram.whyNot()
                    : StockProcess.whyNot(LoadSpec.STOCK_VERSION);
            missing.ifPresent(why -> {
                throw new ParameterException(command.commandLine(), why);
            });
        }
        database.check(command.commandLine(), chosenWorkloads(), chosen);
        long firstSeed = seed == null ? new SecureRandom().nextInt(SEEDS) : seed;
        Path target = directory == null
                ? JudgedRun.freshDirectory(profileName + "-" + firstSeed)
                : directory.toAbsolutePath();
        StoredBytes.whyNot(spec(firstSeed, chosen, network), chosen, keep ? runs : 1, target)
                .ifPresent(why -> {
                    throw new ParameterException(command.commandLine(), why);
                });
        if (soak) {
            return new JudgedSoak(command.commandLine(), spec(firstSeed, chosen, null), chosen, jvm())
                    .in(target, keep)
                    .exitCode();
        }
        return runs == 1
                ? run(0, firstSeed, chosen, target).verdict().exitCode()
                : new RunSeries(command.commandLine(), target)
                        .make(runs, firstSeed, (number, next, own) -> run(number, next, profile(), own));
    }

    private void requireAllClients(Profile chosen) {
        if (secure || !chosen.needs().contains(Profile.Need.GRPC)) {
            throw new ParameterException(
                    command.commandLine(),
                    "the workload rollouts needs a profile with gRPC ports, such as deploy, and does not run with --secure");
        }
        RolloutWorkload.whyNot().ifPresent(why -> {
            throw new ParameterException(command.commandLine(), why);
        });
    }

    /**
     * Builds the profile with the user's settings. Each run needs a new instance, because its fault injectors remember
     * their earlier targets.
     */
    private Profile profile() {
        Profile named = Profiles.named(profileName)
                .orElseThrow(() -> new ParameterException(
                        command.commandLine(),
                        "no profile '" + profileName + "'; choose from "
                                + String.join(
                                        ", ",
                                        Profiles.all().stream()
                                                .map(Profile::name)
                                                .toList())));
        if (siteVoters != null) {
            if (!named.hasTwoSites() || siteVoters < 2 || siteVoters > 3) {
                throw new ParameterException(
                        command.commandLine(), "--site-voters must be 2 or 3, and needs --profile two-sites");
            }
            named = named.atTwoSites(siteVoters);
        }
        Map<String, String> given = settings.checked();
        DecidedKeys.whyNot(given.keySet(), named).ifPresent(why -> {
            throw new ParameterException(command.commandLine(), "--set: " + why);
        });
        return (secure ? named.secured() : named).withBrokerSettings(given);
    }

    /** @param number of the run, from 0 */
    private Report run(int number, long chosenSeed, Profile chosen, Path target) throws Exception {
        List<Workload> loads = database.applyTo(chosenWorkloads());
        JvmSpec jvm = jvm();
        JudgedRun.requireWritable(target);
        // The kind of network between the nodes; null for the best available.
        NetworkKind between = networkOf(number, chosen);
        Profile linked =
                between == null ? chosen : between == NetworkKind.RELAY ? chosen.behindRelay() : chosen.inNetwork();
        Profile profile = linked.withSlaves(slaves == null ? ProfileDefaults.slaves(profileName, chosenSeed) : slaves);
        RunSpec spec = spec(chosenSeed, profile, between);
        return new JudgedRun(command.commandLine(), spec, profile, loads, jvm).in(target, keep);
    }

    /**
     * Returns the network that the user chose, or the relay if it is the relay's turn in a series. Null means the best
     * available network.
     */
    private @Nullable NetworkKind networkOf(int run, Profile profile) {
        boolean relaysTurn = network == null
                && profile.needs().contains(Profile.Need.NETWORK)
                && NetworkKind.best().leavesToRelay(run);
        if (relaysTurn) {
            command.commandLine().getOut().println("this run uses the relay network: namespaces cannot delay packets");
        }
        return relaysTurn ? NetworkKind.RELAY : network;
    }

    private List<Workload> chosenWorkloads() {
        try {
            return workloads == null ? Workloads.of(profileName) : Workloads.named(workloads);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(command.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    private JvmSpec jvm() {
        try {
            JvmSpec jvm = JvmSpec.likeThisOne()
                    .withBrokerHeapMiB(heapMiB == null ? ProfileDefaults.heapMiB(profileName) : heapMiB);
            return javaHome == null ? jvm : jvm.withJavaHome(javaHome.toAbsolutePath());
        } catch (IllegalArgumentException e) {
            throw new ParameterException(command.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    private RunSpec spec(long chosenSeed, Profile profile, @Nullable NetworkKind between) {
        Duration length = minutes != null
                ? Duration.ofMinutes(minutes)
                : seconds != null ? Duration.ofSeconds(seconds) : profile.length();
        try {
            LoadSpec load = new LoadSpec(
                    rate == null ? ProfileDefaults.rate(profileName) : rate,
                    LoadSpec.LARGEST_BODY_BYTES,
                    chosenSeed,
                    client);
            FlushMode mode = flush == null ? ProfileDefaults.flush(profileName) : flush;
            return new RunSpec(
                    profile.name(),
                    length,
                    chosenSeed,
                    load,
                    mode,
                    groups == null ? ProfileDefaults.groups(profileName) : groups,
                    choices(between));
        } catch (IllegalArgumentException e) {
            throw new ParameterException(command.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    private String choices(@Nullable NetworkKind between) {
        return (workloads == null ? "" : ShellWords.option("--workloads", workloads))
                + database.forRepeat()
                + (secure ? " --secure" : "")
                + (siteVoters == null ? "" : ShellWords.option("--site-voters", siteVoters))
                + (heapMiB == null ? "" : ShellWords.option("--heap", heapMiB))
                + (slaves == null ? "" : ShellWords.option("--slaves", slaves))
                + (between == null
                        ? ""
                        : ShellWords.option("--network", between.name().toLowerCase(Locale.ROOT)))
                + (javaHome == null ? "" : ShellWords.option("--java-home", javaHome))
                + settings.checked().entrySet().stream()
                        .map(setting -> ShellWords.option("--set", setting.getKey() + "=" + setting.getValue()))
                        .collect(Collectors.joining());
    }
}
