package io.triadmq.chaos.run.result;

import io.triadmq.chaos.run.profile.ProfileDefaults;
import io.triadmq.chaos.run.profile.Profiles;
import io.triadmq.chaos.stock.StockVersion;
import io.triadmq.chaos.workload.Workloads;
import io.triadmq.chaos.workload.base.LoadSpec;
import io.triadmq.chaos.workload.base.Workload;
import io.triadmq.ops.cluster.FlushMode;
import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The parameters of a chaos run. They are stored in its directory, so that the run can be checked again or repeated.
 *
 * @param profile the name of the {@code Profile} or scenario
 * @param length the length of the fault phase, in whole seconds
 * @param seed the seed of the fault schedule
 * @param load the rate and the client of the workloads
 * @param flush the flush mode of all brokers
 * @param groups the number of broker groups
 * @param choices further command-line options, each with a leading space; empty for none
 */
public record RunSpec(
        String profile, Duration length, long seed, LoadSpec load, FlushMode flush, int groups, String choices) {
    private static final String FILE = "run.properties";
    private static final String WORKLOADS = "workloads";

    public RunSpec {
        if (length.toSeconds() < 1 || length.getNano() != 0) {
            throw new IllegalArgumentException(
                    "the duration must be a whole number of seconds, at least one, got " + length.toMillis() + " ms");
        }
        if (groups < 1) {
            throw new IllegalArgumentException("a run needs at least one broker group, got " + groups);
        }
    }

    /** Without further options. */
    public RunSpec(String profile, Duration length, long seed, LoadSpec load, FlushMode flush, int groups) {
        this(profile, length, seed, load, flush, groups, "");
    }

    public RunSpec withChoices(String options) {
        return new RunSpec(profile, length, seed, load, flush, groups, options);
    }

    /** Whether {@code triad chaos verify} made this run. */
    public boolean isOfRunningCluster() {
        return profile.equals(RunningCluster.PROFILE.name());
    }

    /** The command that repeats this run, without the path of the triad script. */
    public String command() {
        if (isOfRunningCluster()) {
            return "triad chaos verify --seconds " + length.toSeconds() + " --seed " + seed + " --rate "
                    + load.perSecond() + choices;
        }
        if (Profiles.named(profile).isEmpty()) {
            return "triad chaos replay " + profile + choices;
        }
        return "triad chaos run --profile " + profile + " --seconds " + length.toSeconds() + " --seed " + seed
                + " --rate " + load.perSecond() + " --client "
                + load.client().name().toLowerCase(Locale.ROOT)
                + " --flush " + flush.name().toLowerCase(Locale.ROOT)
                + (groups == ProfileDefaults.groups(profile) ? "" : " --groups " + groups)
                + choices;
    }

    /**
     * Writes the parameters into the run's directory.
     *
     * @param workloads their names are stored, so that a missing history is detected
     */
    public void write(Path directory, List<Workload> workloads) throws IOException {
        Properties properties = new Properties();
        properties.setProperty("profile", profile);
        properties.setProperty("seconds", Long.toString(length.toSeconds()));
        properties.setProperty("seed", Long.toString(seed));
        properties.setProperty("perSecond", Integer.toString(load.perSecond()));
        properties.setProperty("maxBodyBytes", Integer.toString(load.maxBodyBytes()));
        properties.setProperty(
                "longestGapSeconds", Long.toString(load.longestGap().toSeconds()));
        properties.setProperty("client", load.client().name());
        properties.setProperty("clientVersion", load.stockVersion().number());
        properties.setProperty("flush", flush.name());
        properties.setProperty("groups", Integer.toString(groups));
        properties.setProperty("choices", choices);
        properties.setProperty(WORKLOADS, workloads.stream().map(Workload::name).collect(Collectors.joining(",")));
        try (Writer writer = Files.newBufferedWriter(directory.resolve(FILE))) {
            properties.store(writer, command());
        }
    }

    /** Whether a directory holds a run. */
    public static boolean isIn(Path directory) {
        return Files.isReadable(directory.resolve(FILE));
    }

    /** Names of the workloads that ran in {@code directory}; none where that is not known. */
    Set<String> workloadsIn(Path directory) throws IOException {
        if (!isIn(directory)) {
            return Set.of();
        }
        String names = properties(directory).getProperty(WORKLOADS);
        if (names != null) {
            return Set.copyOf(List.of(names.split(",")));
        }
        // Without the names, a missing history must still show. The run had the profile's workloads, unless --workloads
        // was given.
        return Profiles.named(profile).isEmpty() || choices.contains("--workloads")
                ? Set.of()
                : Workloads.of(profile).stream().map(Workload::name).collect(Collectors.toSet());
    }

    private static Properties properties(Path directory) throws IOException {
        Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(directory.resolve(FILE))) {
            properties.load(reader);
        }
        return properties;
    }

    /** @throws IOException if {@code directory} holds no run */
    public static RunSpec read(Path directory) throws IOException {
        Properties properties = properties(directory);
        try {
            long seed = Long.parseLong(properties.getProperty("seed"));
            return new RunSpec(
                    properties.getProperty("profile", ""),
                    Duration.ofSeconds(Long.parseLong(properties.getProperty("seconds"))),
                    seed,
                    new LoadSpec(
                            Integer.parseInt(properties.getProperty("perSecond")),
                            Integer.parseInt(properties.getProperty("maxBodyBytes")),
                            seed,
                            LoadSpec.ClientKind.valueOf(properties.getProperty("client")),
                            Duration.ofSeconds(Long.parseLong(properties.getProperty("longestGapSeconds"))),
                            StockVersion.numbered(
                                    properties.getProperty("clientVersion", LoadSpec.STOCK_VERSION.number()))),
                    FlushMode.valueOf(properties.getProperty("flush")),
                    Integer.parseInt(properties.getProperty("groups")),
                    properties.getProperty("choices", ""));
        } catch (IllegalArgumentException e) {
            throw new IOException(directory.resolve(FILE) + " does not describe a run: " + e.getMessage(), e);
        }
    }
}
