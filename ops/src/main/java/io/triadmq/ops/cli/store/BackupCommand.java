package io.triadmq.ops.cli.store;

import io.triadmq.broker.archive.BackupException;
import io.triadmq.broker.archive.Manifest;
import io.triadmq.broker.archive.Progress;
import io.triadmq.broker.archive.objects.StoreUrl;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.ConfigException;
import io.triadmq.ops.backup.BackupCreator;
import io.triadmq.ops.backup.BackupRestorer;
import io.triadmq.ops.backup.BackupRestorer.Permission;
import io.triadmq.ops.backup.BackupRestorer.Rehearsal;
import io.triadmq.ops.backup.BackupRestorer.Result;
import io.triadmq.ops.backup.BackupRestorer.Source;
import io.triadmq.ops.backup.BackupVerifier;
import io.triadmq.ops.backup.BackupVerifier.Verdict;
import io.triadmq.ops.backup.FirstStart;
import io.triadmq.ops.cli.input.BrokerLaunch;
import io.triadmq.ops.cli.input.LocalPaths;
import io.triadmq.ops.cli.input.Moments;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.Details;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.FileErrors;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.raftlog.jvm.UnsafeAccess;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/**
 * Implements {@code triad backup}, which creates backups, and verifies and restores backups and archives.
 *
 * <p>A backup needs a leader, and runs on any machine that reaches the NameServers and the brokers' client port. It
 * also covers a deleted topic that has left the trash. For a broker group of one node, a copy of the stopped node's
 * store is a backup too. Only a backup's creator may read it, so give it to the broker's user with {@code chown} before
 * a restore.
 *
 * <p>In the output of {@code verify}, {@code CREATED} is when the backup was made, and {@code UNTIL} is the time of its
 * last log entry. In an archive the log continues after a restore point, so {@code UNTIL} can be later, and ends where
 * the next restore point begins. A rehearsal opens no port and contacts no cluster.
 *
 * <p>A backup holds both passwords of a user. After a restore of the whole cluster, the passwords of that time are
 * valid again, and {@code triad status} shows each previous one. A backup does not depend on the node credentials, so
 * restored nodes take the current value.
 *
 * <p>Every subcommand takes an S3 URL in place of a directory, and uses the same credentials and TLS settings as other
 * commands. Every run of {@code create} applies its own {@code --keep}. In {@code --rate}, {@code K}, {@code M} and
 * {@code G} are powers of 1024. Progress and warnings go to standard error.
 */
@Command(
        name = "backup",
        description = "Back up and restore a broker group.",
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true)
public final class BackupCommand {
    private static final String DIRECTORY = "A directory, or s3://BUCKET/PREFIX.";
    private static final String TIME =
            "For an archive: the moment to restore, such as 2026-12-17T10:00+0800. Default: its newest entry.";

    /** Reads a local path or an S3 URL. */
    static final class Location implements ITypeConverter<StoreUrl> {
        @Override
        public StoreUrl convert(String text) {
            try {
                return StoreUrl.isBucket(text) ? StoreUrl.ofBucket(text) : StoreUrl.of(LocalPaths.parse(text));
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }

    @Spec
    private CommandSpec command;

    private interface Work<T> {
        T run(Progress progress) throws IOException, InterruptedException;
    }

    @Command(
            name = "create",
            description = {
                "Back up a running broker group.",
                "The new restore point holds everything that was acknowledged before the command started.",
                "Backups are incremental. It is safe to interrupt the command and run it again.",
                "With authentication on, it needs a super user."
            },
            footer = "triad backup create broker-a --to /backup/broker-a",
            mixinStandardHelpOptions = true)
    int create(
            @Mixin NameServerOption nameServers,
            @Mixin OutputOption output,
            @Parameters(paramLabel = "GROUP", description = "Broker group.") String group,
            @Option(
                            names = "--to",
                            paramLabel = "URL",
                            required = true,
                            converter = Location.class,
                            description = DIRECTORY)
                    StoreUrl directory,
            @Option(
                            names = "--rate",
                            paramLabel = "BYTES",
                            defaultValue = "50M",
                            description =
                                    "Bytes per second, with K, M or G; 0 for no limit. Default: ${DEFAULT-VALUE}.")
                    String rate,
            @Option(
                            names = "--keep",
                            paramLabel = "N",
                            defaultValue = "3",
                            description = "Restore points to keep, the new one included. Default: ${DEFAULT-VALUE}.")
                    int keep,
            @Option(
                            names = "--from",
                            paramLabel = "NODE",
                            description = "Id of the node to read. Default: the last backup's node, or a follower.")
                    @Nullable
                    String node)
            throws InterruptedException {
        if (keep < 1) {
            throw new CommandFailure(ExitCode.USAGE, "--keep is " + keep + ", expected 1 or more");
        }
        var request = new BackupCreator.Request(group, directory, node, ByteSizes.rate("--rate", rate), keep);
        String addresses = nameServers.addresses();
        BackupCreator.Result result = run(directory, progress -> {
            try (RpcClient rpc = RpcClients.create()) {
                return new BackupCreator(rpc, addresses, request, progress).run();
            }
        });
        Manifest manifest = result.manifest();
        output.show(
                "restore point " + result.point() + " of " + group + " is in " + directory + ": "
                        + ByteSizes.text(manifest.bytes()) + ", of which " + ByteSizes.text(result.fetchedBytes())
                        + " were fetched from " + manifest.node(),
                details(result.point(), manifest, manifest.logIndex())
                        .with("node", manifest.node())
                        .with("fetchedBytes", result.fetchedBytes()));
        return ExitCode.OK;
    }

    @Command(
            name = "verify",
            description = {
                "Check a backup or an archive.",
                "The command reads every manifest and every byte. It needs no cluster.",
                "Exit code 1 when a restore point is corrupt or incomplete, or when there is none."
            },
            footer = "triad backup verify /backup/broker-a",
            mixinStandardHelpOptions = true)
    int verify(
            @Mixin OutputOption output,
            @Parameters(paramLabel = "URL", converter = Location.class, description = DIRECTORY) StoreUrl directory,
            @Option(names = "--point", paramLabel = "N", description = "Check only this restore point.") @Nullable
                    Integer point,
            @Option(
                            names = "--rehearse",
                            paramLabel = "DIR",
                            description =
                                    "Restore into a temporary store in DIR, read every message, and delete the store.")
                    @Nullable
                    Path scratch,
            @Option(names = "--time", paramLabel = "TIME", description = "With --rehearse: the moment to restore.")
                    @Nullable
                    String time)
            throws InterruptedException {
        if (scratch != null) {
            UnsafeAccess.require();
            Source source = source(directory, point, time);
            Listing listing = new Listing("group", "point", "time", "logIndex", "messages");
            for (Rehearsal each : run(directory, progress -> BackupRestorer.rehearse(source, scratch, progress))) {
                Result result = each.restored();
                listing.row(
                        result.manifest().group(),
                        result.point(),
                        Moments.text(result.logTime()),
                        result.logIndex(),
                        each.messages());
            }
            output.show(listing);
            return ExitCode.OK;
        }
        if (time != null) {
            throw new CommandFailure(ExitCode.USAGE, "--time needs --rehearse");
        }
        List<Verdict> verdicts = run(directory, progress -> BackupVerifier.verify(directory, point, progress));
        Listing listing = new Listing("point", "group", "created", "logIndex", "bytes", "intact", "problem", "until");
        for (Verdict verdict : verdicts) {
            Manifest manifest = verdict.manifest();
            listing.row(
                    verdict.point(),
                    manifest == null ? null : manifest.group(),
                    manifest == null ? null : Moments.text(manifest.created()),
                    manifest == null ? null : manifest.logIndex(),
                    manifest == null ? null : manifest.bytes(),
                    verdict.problem() == null,
                    verdict.problem(),
                    Moments.text(verdict.untilMillis()));
        }
        output.show(listing);
        List<Verdict> bad = verdicts.stream().filter(it -> it.problem() != null).toList();
        if (!bad.isEmpty()) {
            throw new CommandFailure(bad.size() + " of " + verdicts.size() + " restore points cannot be used: "
                    + bad.get(bad.size() - 1).problem());
        }
        return ExitCode.OK;
    }

    @Command(
            name = "restore",
            description = {
                "Restore a backup or an archive into new nodes' stores.",
                "Run it on each host, with the files of its nodes and the same restore point or time.",
                "The file's dLegerPeers names the new members. The store must be empty.",
                "It checks the whole restore point before it writes anything.",
                "Exit code 1 while a broker group of that name runs at the file's NameServers."
            },
            footer = "triad backup restore /backup/broker-a -c broker.conf",
            mixinStandardHelpOptions = true)
    int restore(
            @Mixin OutputOption output,
            @Parameters(paramLabel = "URL", converter = Location.class, description = DIRECTORY) StoreUrl directory,
            @Option(
                            names = {"-c", "--config"},
                            paramLabel = "FILE",
                            description = "A new node's configuration file, or a directory of such files. May be"
                                    + " repeated. Required without --if-new.")
                    @Nullable
                    List<Path> configFiles,
            @Option(names = "--time", paramLabel = "TIME", description = TIME) @Nullable String time,
            @Option(names = "--point", paramLabel = "N", description = "Restore point. Default: the newest.") @Nullable
                    Integer point,
            @Option(names = "--rename", description = "Allow a brokerName that differs from the backup's.")
                    boolean rename,
            @Option(
                            names = "--replace",
                            description =
                                    "Supersede the original for good, also if it still serves at this node's NameServers.")
                    boolean replace,
            @Option(
                            names = "--drop-oldest",
                            description = "If the disk is too small, leave out the oldest segments and their messages.")
                    boolean dropOldest,
            @Option(
                            names = "--if-new",
                            description = "Do nothing if the store has data or the broker group has already run. For"
                                    + " an init container, whose TRIAD_CONF_ variables can replace -c.")
                    boolean ifNew)
            throws InterruptedException {
        if (rename && replace) {
            throw new CommandFailure(
                    ExitCode.USAGE, "a renamed broker group replaces nothing; give --rename or --replace");
        }
        if (rename && ifNew) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--if-new restores a broker group under its own name; omit --rename");
        }
        if (configFiles == null && !ifNew) {
            throw new CommandFailure(ExitCode.USAGE, "give the new nodes' configuration files with -c");
        }
        UnsafeAccess.require();
        Source source = source(directory, point, time);
        List<BrokerConfig> given =
                configFiles == null ? List.of(BrokerLaunch.of(null).load()) : nodes(configFiles);
        List<BrokerConfig> nodes = ifNew ? run(directory, progress -> newNodes(given, directory, output)) : given;
        if (nodes.isEmpty()) {
            return ExitCode.OK;
        }
        Set<Permission> permissions = EnumSet.noneOf(Permission.class);
        if (rename) {
            permissions.add(Permission.RENAME);
        }
        if (replace) {
            permissions.add(Permission.REPLACE);
        }
        if (dropOldest) {
            permissions.add(Permission.DROP_OLDEST);
        }
        var request = new BackupRestorer.Request(source, nodes, permissions);
        List<Result> results = run(directory, progress -> BackupRestorer.restore(request, progress));
        if (results.size() == 1) {
            show(results.get(0), output);
        } else {
            Listing listing = new Listing("group", "node", "point", "time", "logIndex", "groupId");
            for (Result result : results) {
                var node = result.node().identity();
                listing.row(
                        node.group(),
                        node.nodeId(),
                        result.point(),
                        Moments.text(result.logTime()),
                        result.logIndex(),
                        result.groupId());
            }
            output.show(listing);
            output.note("Start the nodes when all nodes of each broker group have shown the same group id.");
        }
        output.note("""
                A restore does not undo what has happened elsewhere since that time:
                - Later messages are lost, also if a database has committed their transactions. Consumers may have processed them.
                - Users and rules that were deleted since, and old passwords, return unless another broker group has the newer catalog.
                - So do write bans that were lifted since. Check triad status for writes-off.
                - Each broker group ends at its own last entry, so a message may be restored in one and its cause lost in another.""");
        return ExitCode.OK;
    }

    /** The nodes that need the restore. Says why each other node does not. */
    private static List<BrokerConfig> newNodes(List<BrokerConfig> nodes, StoreUrl source, OutputOption output)
            throws IOException, InterruptedException {
        List<BrokerConfig> chosen = new ArrayList<>();
        for (BrokerConfig node : nodes) {
            FirstStart.reasonToSkip(node, source)
                    .ifPresentOrElse(
                            reason -> output.note(node.identity().nodeId() + " of "
                                    + node.identity().group() + " is not restored: " + reason + "."),
                            () -> chosen.add(node));
        }
        return chosen;
    }

    private static Source source(StoreUrl url, @Nullable Integer point, @Nullable String time) {
        return new Source(url, point, time == null ? null : Moments.parse(time));
    }

    /**
     * Loads the configuration files. In a directory, skips files without {@code brokerName}, and the files of slaves,
     * which start empty.
     */
    private static List<BrokerConfig> nodes(List<Path> given) {
        List<BrokerConfig> nodes = new ArrayList<>();
        for (Path path : given) {
            if (!Files.isDirectory(path)) {
                nodes.add(BrokerLaunch.of(path).load());
                continue;
            }
            try (Stream<Path> files = Files.list(path)) {
                files.filter(file -> file.toString().matches(".*\\.(properties|conf)") && Files.isRegularFile(file))
                        .filter(file -> BrokerConfig.givenKeys(file, Map.of(), System.getenv())
                                .contains("brokername"))
                        .sorted()
                        .map(file -> BrokerLaunch.of(file).load())
                        .filter(node -> !node.identity().joins())
                        .forEach(nodes::add);
            } catch (IOException | ConfigException e) {
                throw new CommandFailure(ExitCode.USAGE, "cannot read the files in " + path + ": " + e.getMessage());
            }
        }
        long stores = nodes.stream()
                .map(node -> node.store().logDirectory().toAbsolutePath().normalize())
                .distinct()
                .count();
        if (nodes.isEmpty() || stores < nodes.size()) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    nodes.isEmpty()
                            ? "-c names no broker's configuration file"
                            : "two of the files name the same store; give only the files of this host's nodes");
        }
        return nodes;
    }

    private static void show(Result result, OutputOption output) {
        var node = result.node().identity();
        int members = node.peers().size();
        String content = result.logIndex() == result.manifest().logIndex()
                ? "restore point " + result.point() + " of "
                        + Moments.text(result.manifest().created())
                : "the log up to entry " + result.logIndex() + " of " + Moments.text(result.logTime());
        output.show(
                node.nodeId() + " of " + node.group() + " has " + content + "; its group id is " + result.groupId()
                        + ". "
                        + (members == 1
                                ? "Start the node."
                                : "Start all " + members + " nodes when each has shown this id."),
                details(result.point(), result.manifest(), result.logIndex())
                        .with("node", node.nodeId())
                        .with("groupId", result.groupId())
                        .with("time", Moments.text(result.logTime())));
    }

    private static Details details(int point, Manifest manifest, long logIndex) {
        return new Details()
                .with("point", point)
                .with("group", manifest.group())
                .with("created", Moments.text(manifest.created()))
                .with("logIndex", logIndex)
                .with("bytes", manifest.bytes());
    }

    private <T> T run(StoreUrl directory, Work<T> work) throws InterruptedException {
        try (BackupProgress progress = new BackupProgress(command.commandLine().getErr())) {
            return work.run(progress);
        } catch (BackupException | ConfigException e) {
            throw new CommandFailure(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            Object place =
                    e instanceof FileSystemException about && about.getFile() != null ? about.getFile() : directory;
            throw new CommandFailure(place + ": " + FileErrors.of(e));
        }
    }
}
