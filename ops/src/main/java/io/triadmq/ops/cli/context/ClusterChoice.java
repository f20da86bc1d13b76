package io.triadmq.ops.cli.context;

import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.protocol.internal.ShellWords;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/**
 * Decides for every command whether it uses a context. The first of these sources wins:
 *
 * <ol>
 *   <li>the command line: either {@code --context}, or NameServers from {@code -n} or from a node's file;
 *   <li>the environment, if any variable names a cluster, a user or a TLS setting;
 *   <li>the current context;
 *   <li>the local cluster.
 * </ol>
 *
 * <p>With {@code -n} or {@code -c}, which exclude {@code --context}, the user and TLS come from the environment. The
 * variables that make the environment win are {@code NAMESRV_ADDR}, {@code TRIAD_CLUSTER_DIR},
 * {@code TRIAD_ACCESS_KEY}, {@code TRIAD_SECRET_KEY}, {@code TRIAD_TLS}, {@code TRIAD_TLS_CA}, {@code TRIAD_TLS_CERT}
 * and {@code TRIAD_TLS_KEY}.
 *
 * <p>If the environment and the current context name different clusters, a command that deletes, purges or resets does
 * nothing, and exits with 2, until {@code --context} or {@code -n} names the cluster. A {@code --dry-run} still runs.
 *
 * <p>Invariant: a context applies whole or not at all. A command without a {@link NameServerOption} uses no context.
 *
 * <p>A command that uses the current context first prints {@code Context: staging (10.0.1.1:9876)} to standard error.
 * If a variable overrides the current context, as after you have loaded another cluster's {@code client.env}, each
 * command warns and names the NameServers that it reaches. There is no warning if the variable names the context's own
 * NameServers, and the context has no other setting. A command that deletes or gives up something first names its
 * cluster; it omits that line only in a script that uses no context while none is current.
 *
 * <p>With a context, a command such as {@code triad broker show HOST:PORT} accepts only an address that the context's
 * NameServers list. {@code triad cluster}, {@code triad dev}, {@code triad demo} and {@code triad chaos run} ignore
 * contexts. So do servers and your applications. Output often suggests a next command. If a context would make that
 * command reach another cluster, a warning on standard error says what to add. The console's pages and the output in a
 * {@code --file} get no such warning.
 */
public final class ClusterChoice {
    private static final List<String> ADDRESS_VARIABLES = List.of("NAMESRV_ADDR", "TRIAD_CLUSTER_DIR");

    /** The commands that delete or give up messages, offsets, settings, nodes or access. */
    private static final Set<String> DESTRUCTIVE_VERBS = Set.of(
            "cancel",
            "clean",
            "clone",
            "delete",
            "discard",
            "dismiss",
            "drain",
            "drop-previous-password",
            "forget",
            "prune",
            "purge",
            "recover",
            "remove",
            "replace",
            "replay",
            "reset",
            "return",
            "rollback",
            "skip",
            "takeover",
            "writes");

    private final Map<String, String> environment;
    private final ContextFile file;

    public ClusterChoice(Map<String, String> environment) {
        this.environment = environment;
        this.file = new ContextFile(environment);
    }

    /**
     * Runs a parsed command with its context, if it has one.
     *
     * @throws CommandFailure before the action, if the context is unknown or unusable
     */
    public int run(CommandLine command, IntSupplier action) {
        NameServerOption option =
                optionsOf(command.getCommandSpec()).findFirst().orElse(null);
        ClusterContext context = option == null ? null : choose(command, option).orElse(null);
        if (option != null && context == null) {
            announce(command, option);
        }
        if (option == null || context == null) {
            if (file.exists()) {
                HintNotice.install(command, this::warningWithoutContext);
            }
            return action.getAsInt();
        }
        option.useContext(context.name(), context.nameServers());
        if (option.requestedContext() == null || isDestructive(command.getCommandSpec())) {
            Terminal.inform(command.getCommandSpec(), "Context: " + context);
        }
        HintNotice.install(command, () -> warningWith(context));
        return ClientDefaults.with(context, environment, action);
    }

    private Optional<ClusterContext> choose(CommandLine command, NameServerOption option) {
        Optional<String> address = addressArgument(command);
        String requested = option.requestedContext();
        if (requested != null) {
            if (address.isPresent()) {
                throw new CommandFailure(
                        ExitCode.USAGE,
                        "a context's credentials go only to its own cluster, so --context excludes " + address.get());
            }
            return Optional.of(file.read().named(requested));
        }
        if (address.isPresent() || ADDRESS_VARIABLES.stream().anyMatch(this::isSet)) {
            return Optional.empty();
        }
        return effective(file.read());
    }

    /**
     * Says where a command without a context goes, if the user may expect another cluster. A script gets no line while no context is
     * current.
     */
    private void announce(CommandLine command, NameServerOption option) {
        Contexts contexts = readIfIntact();
        CommandSpec spec = command.getCommandSpec();
        Optional<String> consequence = contexts.current()
                .filter(current -> addressArgument(command).isEmpty())
                .flatMap(current -> consequenceOfIgnoring(current, option));
        if (consequence.isPresent()) {
            if (destroysNow(command)) {
                contexts.current().ifPresent(current -> requireSameCluster(current, option));
            }
            warnIfOverridden(spec, contexts, consequence.get());
        } else if (isDestructive(spec) && (contexts.currentName() != null || Terminal.isInteractive())) {
            addressesOf(option).ifPresent(addresses -> Terminal.inform(spec, "Cluster: " + addresses));
        }
    }

    /** A dry run changes nothing. {@code topic copy} moves a consumer group's offsets only with {@code --unread-by}. */
    private static boolean destroysNow(CommandLine command) {
        ParseResult given = command.getParseResult();
        boolean dryRun = given.matchedOptionValue("--dry-run", false);
        return !dryRun
                && (DESTRUCTIVE_VERBS.contains(command.getCommandName()) || given.hasMatchedOption("--unread-by"));
    }

    private void requireSameCluster(ClusterContext current, NameServerOption option) {
        String addresses = addressesOf(option).orElse(null);
        if (addresses != null && !current.hasNameServers(addresses)) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "nothing was done: the current context is " + current + ", but with "
                            + String.join(" and ", overrides()) + " this command would go to " + addresses
                            + ". Name the cluster: add --context " + ShellWords.quote(current.name()) + ", or -n "
                            + ShellWords.quote(addresses));
        }
    }

    /** The clause for the warning. Empty if the environment repeats all that the context says. */
    private Optional<String> consequenceOfIgnoring(ClusterContext current, NameServerOption option) {
        String addresses = addressesOf(option).orElse(null);
        if (addresses == null) {
            return Optional.of("");
        }
        if (!current.hasNameServers(addresses)) {
            return Optional.of(", so this command goes to " + addresses);
        }
        return current.settings().keySet().equals(Set.of(ContextKey.NAMESRV))
                ? Optional.empty()
                : Optional.of(
                        ", so this command goes to the same cluster without the context's credentials and TLS settings");
    }

    /** Empty if no cluster is known, which the command reports itself. */
    private Optional<String> addressesOf(NameServerOption option) {
        try {
            return Optional.of(option.addressesIn(environment));
        } catch (CommandFailure unknown) {
            return Optional.empty();
        }
    }

    private static boolean isDestructive(CommandSpec command) {
        return command.findOption("--dry-run") != null || DESTRUCTIVE_VERBS.contains(command.name());
    }

    /** A command that needs the contexts reports a corrupt file. */
    private Contexts readIfIntact() {
        try {
            return file.read();
        } catch (CommandFailure corrupt) {
            return Contexts.NONE;
        }
    }

    private static Optional<String> addressArgument(CommandLine command) {
        return Stream.of("--namesrv", "--config")
                .filter(command.getParseResult()::hasMatchedOption)
                .findFirst();
    }

    void warnIfOverridden(CommandSpec command, Contexts contexts) {
        warnIfOverridden(command, contexts, "");
    }

    private void warnIfOverridden(CommandSpec command, Contexts contexts, String consequence) {
        if (contexts.currentName() != null && !overrides().isEmpty()) {
            Terminal.inform(
                    command,
                    "Warning: the current context " + contexts.currentName() + " is ignored, because the environment"
                            + " wins" + consequence + ". To use the context, run: unset "
                            + String.join(" ", overrides()));
        }
    }

    private Optional<String> warningWith(ClusterContext used) {
        return ofNextCommand().equals(Optional.of(used))
                ? Optional.empty()
                : Optional.of("add --context " + used.name() + " to each suggested command, or it may go to another"
                        + " cluster.");
    }

    private Optional<String> warningWithoutContext() {
        return ofNextCommand()
                .map(current -> "your next commands go to the current context " + current + ", which this command"
                        + " ignores. Give them -n, set NAMESRV_ADDR, or run: triad context use --none");
    }

    /** The context of a command that has no options. */
    private Optional<ClusterContext> ofNextCommand() {
        return effective(readIfIntact());
    }

    private Optional<ClusterContext> effective(Contexts contexts) {
        return overrides().isEmpty() ? contexts.current() : Optional.empty();
    }

    private List<String> overrides() {
        return Stream.concat(ADDRESS_VARIABLES.stream(), NameServerOption.ACCESS_VARIABLES.stream())
                .filter(this::isSet)
                .toList();
    }

    private boolean isSet(String variable) {
        return !environment.getOrDefault(variable, "").isBlank();
    }

    /** Includes the mixins of mixins. */
    private static Stream<NameServerOption> optionsOf(CommandSpec command) {
        return command.mixins().values().stream()
                .flatMap(mixin ->
                        mixin.userObject() instanceof NameServerOption option ? Stream.of(option) : optionsOf(mixin));
    }
}
