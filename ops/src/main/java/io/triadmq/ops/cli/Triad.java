package io.triadmq.ops.cli;

import io.triadmq.client.TriadClientException;
import io.triadmq.ops.cli.access.AclCommand;
import io.triadmq.ops.cli.access.AuditCommand;
import io.triadmq.ops.cli.access.QuotaCommand;
import io.triadmq.ops.cli.access.UserCommand;
import io.triadmq.ops.cli.broker.BrokerCommand;
import io.triadmq.ops.cli.config.ConfigCommand;
import io.triadmq.ops.cli.context.ClusterChoice;
import io.triadmq.ops.cli.context.ContextCommand;
import io.triadmq.ops.cli.deploy.CertCommand;
import io.triadmq.ops.cli.deploy.InitCommand;
import io.triadmq.ops.cli.explain.ExplainCommand;
import io.triadmq.ops.cli.group.GroupCommand;
import io.triadmq.ops.cli.health.CatalogCommand;
import io.triadmq.ops.cli.health.ConsoleCommand;
import io.triadmq.ops.cli.health.DoctorCommand;
import io.triadmq.ops.cli.health.StatusCommand;
import io.triadmq.ops.cli.input.AttributeFlags;
import io.triadmq.ops.cli.input.LocalPaths;
import io.triadmq.ops.cli.local.ClusterCommand;
import io.triadmq.ops.cli.local.DemoCommand;
import io.triadmq.ops.cli.local.DevCommand;
import io.triadmq.ops.cli.local.QuickStartCommand;
import io.triadmq.ops.cli.message.DeadLetterCommand;
import io.triadmq.ops.cli.message.MessageCommand;
import io.triadmq.ops.cli.message.TransactionCommand;
import io.triadmq.ops.cli.migrate.MigrateCommand;
import io.triadmq.ops.cli.migrate.MigrationNotice;
import io.triadmq.ops.cli.mqadmin.MqadminNames;
import io.triadmq.ops.cli.node.NodeCommands;
import io.triadmq.ops.cli.node.SiteCommands;
import io.triadmq.ops.cli.node.UpgradeCommand;
import io.triadmq.ops.cli.outbox.OutboxCommand;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.cli.output.StandardOutput;
import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.ops.cli.perf.PerfCommand;
import io.triadmq.ops.cli.store.BackupCommand;
import io.triadmq.ops.cli.store.StoreCommand;
import io.triadmq.ops.cli.topic.KeyValueCommand;
import io.triadmq.ops.cli.topic.TopicCommand;
import io.triadmq.ops.cli.trash.TrashCommand;
import io.triadmq.ops.cluster.ClusterException;
import io.triadmq.protocol.attribute.Attribute;
import io.triadmq.protocol.attribute.GroupAttributes;
import io.triadmq.protocol.attribute.TopicAttributes;
import io.triadmq.raftlog.jvm.UnsafeUnavailableException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.IntSupplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExecutionException;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * The entry point of the {@code triad} CLI. It registers the subcommands, and maps their failures to exit codes.
 *
 * <p>In a checkout, {@code ./triad} first builds what has changed. The CLI also understands the names of
 * {@code mqadmin}, as in {@code triad consumerProgress -g billing}, and refuses an option that has no counterpart.
 * {@code topicList} prints one name per line, as the original does.
 *
 * <p>A checkout's {@code ops/target/dist} is no place for a store, because {@code ./mvnw clean} deletes it. The release
 * runs from any directory and as any user, but chaos runs with RocketMQ's own client need a checkout.
 *
 * <p>To add a command, declare it in its parent command, or here and in {@code HelpLayout}, and put an example in its
 * {@code footer}. Reach a cluster through {@code NameServerOption}, and pass a typed node address to its {@code
 * requireOwnNode}. Then generate the reference pages, as {@code CONTRIBUTING.md} shows.
 */
@Command(
        name = "triad",
        description = "Run and operate TriadMQ.",
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true,
        versionProvider = Version.class,
        footer = {
            "triad cluster start",
            "triad topic create Orders",
            "triad message send Orders hello --key order-42",
            "triad message find Orders order-42",
            "triad group create billing",
            "triad group reset billing --topic Orders --to begin",
            "triad group show billing"
        })
public final class Triad {
    private static final int REPLACEMENT_CHARACTER = 0xfffd;

    private static final List<Class<?>> COMMANDS = List.of(
            DemoCommand.class,
            DevCommand.class,
            ClusterCommand.class,
            InitCommand.class,
            CertCommand.class,
            QuickStartCommand.class,
            TopicCommand.class,
            GroupCommand.class,
            ExplainCommand.class,
            MessageCommand.class,
            DeadLetterCommand.class,
            TransactionCommand.class,
            OutboxCommand.class,
            TrashCommand.class,
            BrokerCommand.class,
            NodeCommands.class,
            SiteCommands.class,
            UserCommand.class,
            AclCommand.class,
            QuotaCommand.class,
            AuditCommand.class,
            KeyValueCommand.class,
            ConfigCommand.class,
            MigrateCommand.class,
            BackupCommand.class,
            StoreCommand.class,
            StatusCommand.class,
            ContextCommand.class,
            UpgradeCommand.class,
            ConsoleCommand.class,
            DoctorCommand.class,
            PerfCommand.class,
            CatalogCommand.class,
            HelpCommand.class,
            CompletionCommand.class);

    private Triad() {}

    public static void main(String[] args) {
        CommandLine line = commandLineIn(System.getenv(), args);
        PrintWriter err = new PrintWriter(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);
        System.exit(run(line.setOut(new StandardOutput()).setErr(err), args));
    }

    /** Runs a command, given in triad's or mqadmin's syntax, and returns its exit code. */
    public static int run(CommandLine line, String... typed) {
        String[] args = withCommandFirst(typed);
        String needless = MqadminNames.needless(args);
        if (needless != null) {
            line.getOut().println(needless);
            line.getOut().flush();
            return ExitCode.OK;
        }
        String[] translated;
        try {
            requireReadable(typed);
            translated = MqadminNames.translate(args);
        } catch (CommandFailure failure) {
            Terminal.fail(line.getErr(), failure.getMessage());
            return failure.exitCode();
        }
        return line.execute(translated);
    }

    /** Moves a leading {@code --context NAME}, as users of kubectl type it, behind the command's other options. */
    private static String[] withCommandFirst(String[] args) {
        if (args.length < 2 || !args[0].matches("--context(=.*)?")) {
            return args;
        }
        int length = args[0].contains("=") ? 1 : 2;
        List<String> words = new ArrayList<>(List.of(args).subList(length, args.length));
        words.addAll(
                words.contains("--") ? words.indexOf("--") : words.size(),
                List.of(args).subList(0, length));
        return words.toArray(String[]::new);
    }

    /**
     * Rejects an argument with bytes that the JVM could not decode. Otherwise a corrupted body or key would be stored.
     */
    private static void requireReadable(String[] args) {
        for (int i = 0; i < args.length; i++) {
            if (args[i].indexOf(REPLACEMENT_CHARACTER) >= 0) {
                throw new CommandFailure(
                        ExitCode.USAGE,
                        "argument " + (i + 1) + " is not valid text in " + System.getProperty("native.encoding")
                                + ", so nothing was done; set LC_ALL to a locale with its encoding (see: locale -a)");
            }
        }
    }

    /** Builds the parser with all subcommands, and without contexts. */
    public static CommandLine commandLine() {
        return commandLine(COMMANDS, Map.of());
    }

    /** As {@link #commandLineIn}, without contexts: a test or another embedding program must not use its user's. */
    public static CommandLine commandLineFor(String... args) {
        return commandLineIn(Map.of(), args);
    }

    /**
     * Builds the parser with only the subcommand that the first argument names, because reading the annotations of all
     * subcommands takes longer than most commands run. For help or an unknown name, the parser has all subcommands.
     *
     * @param environment locates the contexts, and decides whether the current one applies
     */
    public static CommandLine commandLineIn(Map<String, String> environment, String... typed) {
        String[] args = withCommandFirst(typed);
        if (args.length == 1 && List.of("--version", "-V").contains(args[0])) {
            return commandLine(List.of(), environment);
        }
        List<Class<?>> named = COMMANDS.stream()
                .filter(type -> type != HelpCommand.class && args.length > 0)
                .filter(type -> type.getAnnotation(Command.class).name().equals(args[0]))
                .toList();
        return commandLine(named.isEmpty() ? COMMANDS : named, environment);
    }

    private static CommandLine commandLine(List<Class<?>> commands, Map<String, String> environment) {
        CommandLine line = new CommandLine(new Triad());
        commands.forEach(
                type -> line.addSubcommand(type == ContextCommand.class ? new ContextCommand(environment) : type));
        // Must come first: picocli applies the settings below only to subcommands that are already registered.
        ServiceLoader.load(SubcommandProvider.class).forEach(provider -> line.addSubcommand(provider.command()));
        addAttributeFlags(line, "topic", TopicAttributes.ALL);
        addAttributeFlags(line, "group", GroupAttributes.ALL);
        HelpLayout.install(line);
        // Bodies, keys and passwords may begin with @.
        line.setExpandAtFiles(false);
        line.setCaseInsensitiveEnumValuesAllowed(true);
        line.registerConverter(Path.class, LocalPaths::parse);
        line.setExecutionStrategy(parsed -> execute(parsed, new ClusterChoice(environment)));
        line.setParameterExceptionHandler(Triad::wrongUsage);
        line.setExecutionExceptionHandler((failure, command, parsed) -> failed(failure, command.getErr()));
        return line;
    }

    private static void addAttributeFlags(CommandLine line, String noun, List<Attribute<?>> attributes) {
        CommandLine parent = line.getSubcommands().get(noun);
        if (parent != null) {
            AttributeFlags.addTo(
                    Objects.requireNonNull(parent.getSubcommands().get("create"))
                            .getCommandSpec(),
                    attributes);
        }
    }

    private static int execute(ParseResult parsed, ClusterChoice choice) {
        for (CommandLine command : parsed.asCommandLineList()) {
            for (Object mixin : command.getMixins().values()) {
                if (mixin instanceof OutputOption output && !command.isUsageHelpRequested()) {
                    try {
                        output.protectInput();
                    } catch (CommandFailure failure) {
                        throw new ExecutionException(command, "--file", failure);
                    }
                }
            }
        }
        List<CommandLine> path = parsed.asCommandLineList();
        CommandLine last = path.get(path.size() - 1);
        IntSupplier action = () -> MigrationNotice.after(path, () -> new RunLast().execute(parsed));
        try {
            return path.stream().anyMatch(Triad::printsHelp) ? action.getAsInt() : choice.run(last, action);
        } catch (CommandFailure failure) {
            throw new ExecutionException(last, "--context", failure);
        }
    }

    private static boolean printsHelp(CommandLine command) {
        return command.isUsageHelpRequested()
                || command.isVersionHelpRequested()
                || command.getCommandSpec().helpCommand()
                || command.getCommandSpec().userObject() instanceof CompletionCommand;
    }

    private static int wrongUsage(ParameterException failure, String[] args) {
        CommandLine command = failure.getCommandLine();
        if (failure instanceof UnmatchedArgumentException unmatched
                && !unmatched.getUnmatched().isEmpty()) {
            String typed = unmatched.getUnmatched().get(0);
            Optional<String> meant = IntendedCommand.of(command, typed);
            if (meant.isPresent()) {
                Terminal.fail(
                        command.getErr(),
                        "there is no command '" + typed + "'; did you mean " + meant.get() + "? See "
                                + command.getCommandSpec().qualifiedName() + " --help");
                return ExitCode.USAGE;
            }
        }
        // The parser quotes a misplaced argument, and a JDBC URL can hold a password.
        String problem = String.valueOf(failure.getMessage())
                .replaceAll("(?s)(?<=['=])(jdbc:\\w+:|\\w+://(?=\\S*@)).*'", "$1...'");
        Terminal.fail(
                command.getErr(), problem + "; see " + command.getCommandSpec().qualifiedName() + " --help");
        return ExitCode.USAGE;
    }

    private static int failed(Exception failure, PrintWriter err) throws Exception {
        if (failure instanceof CommandFailure known) {
            Terminal.fail(err, known.getMessage());
            return known.exitCode();
        }
        if (failure instanceof ClusterException
                || failure instanceof TriadClientException
                || failure instanceof UnsafeUnavailableException) {
            Terminal.fail(err, failure.getMessage());
            return ExitCode.FAILED;
        }
        if (failure instanceof InterruptedException) {
            Terminal.fail(err, "interrupted");
            return ExitCode.FAILED;
        }
        if (isWrongArgument(failure)) {
            Terminal.fail(err, failure.getMessage());
            return ExitCode.USAGE;
        }
        // Any other exception is a bug, so let picocli print the stack trace.
        throw failure;
    }

    /**
     * Whether the client library has rejected user input, such as a name or a key. An IllegalArgumentException from the
     * JDK, another library or this module is a bug.
     */
    private static boolean isWrongArgument(Exception failure) {
        StackTraceElement[] trace = failure.getStackTrace();
        return failure instanceof IllegalArgumentException
                && trace.length > 0
                && trace[0].getClassName().startsWith("io.triadmq.client.");
    }
}
