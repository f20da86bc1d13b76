package io.triadmq.ops.cli.context;

import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Terminal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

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
 * <p>Invariant: a context applies whole or not at all. A command without a {@link NameServerOption} uses no context.
 */
public final class ClusterChoice {
    private static final List<String> ADDRESS_VARIABLES = List.of("NAMESRV_ADDR", "TRIAD_CLUSTER_DIR");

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
        if (option == null || context == null) {
            if (file.exists()) {
                HintNotice.install(command, this::warningWithoutContext);
            }
            return action.getAsInt();
        }
        option.useContext(context.name(), context.nameServers());
        if (option.requestedContext() == null) {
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
        Contexts contexts = file.read();
        warnIfOverridden(command.getCommandSpec(), contexts);
        return effective(contexts);
    }

    private static Optional<String> addressArgument(CommandLine command) {
        return Stream.of("--namesrv", "--config")
                .filter(command.getParseResult()::hasMatchedOption)
                .findFirst();
    }

    void warnIfOverridden(CommandSpec command, Contexts contexts) {
        if (contexts.currentName() != null && !overrides().isEmpty()) {
            Terminal.inform(
                    command,
                    "Warning: the current context " + contexts.currentName() + " is ignored, because the environment"
                            + " wins. To use the context, run: unset " + String.join(" ", overrides()));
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
        try {
            return effective(file.read());
        } catch (CommandFailure corrupt) {
            return Optional.empty(); // that command reports the file, and reaches no context's cluster
        }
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
