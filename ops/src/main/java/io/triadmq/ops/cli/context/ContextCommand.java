package io.triadmq.ops.cli.context;

import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.cli.output.Terminal;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code triad context}. None of its commands contacts a cluster. */
@Command(
        name = "context",
        description = {
            "Name clusters, and switch between them.",
            "--context wins over the environment's variables, and those win over the current context.",
            "The contexts are in $TRIAD_CONTEXT_FILE, or ~/.triadmq/contexts.json."
        },
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true)
public final class ContextCommand {
    private final Map<String, String> environment;
    private final ContextFile file;

    @Spec
    private CommandSpec spec;

    public ContextCommand(Map<String, String> environment) {
        this.environment = environment;
        this.file = new ContextFile(environment);
    }

    @Command(
            name = "add",
            description = {
                "Save a cluster's addresses and access under a name.",
                "The context stores where a secret is, and never the secret. It does not become the current context."
            },
            footer = {
                "triad context add staging -n 10.0.1.1:9876",
                "triad context add prod -n 10.0.0.1:9876 --tls-ca ca.crt --access-key alice --secret-file alice.password"
            },
            mixinStandardHelpOptions = true)
    int add(
            @Mixin ContextOptions options,
            @Option(names = "--replace", description = "Replace all settings of an existing context.") boolean replace,
            @Parameters(paramLabel = "NAME", description = "Context name.") String name) {
        ClusterContext context = options.toContext(name, environment);
        // Fails now for a secret or a TLS file that later commands could not use.
        return ClientDefaults.with(context, environment, () -> {
            file.update(contexts -> {
                if (!replace && contexts.byName().containsKey(name)) {
                    throw new CommandFailure(
                            ExitCode.USAGE,
                            "context " + contexts.named(name) + " exists; to replace it, add --replace");
                }
                return contexts.with(context);
            });
            Terminal.say(spec, "saved context " + context);
            String secret = context.secret(environment);
            if (!secret.equals(secret.strip())) {
                Terminal.inform(spec, "Warning: the secret starts or ends with a space, which counts as a part of it.");
            }
            return ExitCode.OK;
        });
    }

    @Command(
            name = "use",
            description = {"Choose the current context.", "The choice applies to all of your shells and scripts."},
            footer = {"triad context use staging", "triad context use --none"},
            mixinStandardHelpOptions = true)
    void use(
            @Option(names = "--none", description = "Have no current context.") boolean none,
            @Parameters(arity = "0..1", paramLabel = "NAME", description = "Context name.") @Nullable String name) {
        if (none == (name != null)) {
            throw new CommandFailure(ExitCode.USAGE, "give either a context's name or --none");
        }
        printCurrent(file.update(contexts -> contexts.using(name)));
    }

    @Command(
            name = "list",
            description = "List the contexts.",
            footer = "triad context list",
            mixinStandardHelpOptions = true)
    void list(@Mixin OutputOption output) {
        Contexts contexts = file.read();
        Listing listing = new Listing("name", "current", "namesrv", "tls", "user", "secret file", "secret env");
        for (ClusterContext context : contexts.byName().values()) {
            listing.row(
                    context.name(),
                    context.name().equals(contexts.currentName()),
                    context.nameServers(),
                    context.tlsMode(),
                    context.settings().get(ContextKey.ACCESS_KEY),
                    context.settings().get(ContextKey.SECRET_FILE),
                    context.settings().get(ContextKey.SECRET_ENV));
        }
        output.show(listing);
        new ClusterChoice(environment).warnIfOverridden(spec, contexts);
    }

    @Command(
            name = "remove",
            description = {"Remove a context.", "Its cluster and the files that it names stay."},
            footer = "triad context remove staging",
            mixinStandardHelpOptions = true)
    void remove(@Parameters(paramLabel = "NAME", description = "Context name.") String name) {
        Contexts left = file.update(contexts -> contexts.without(name));
        Terminal.say(spec, "removed context " + name);
        printCurrent(left);
    }

    private void printCurrent(Contexts contexts) {
        Terminal.say(
                spec,
                contexts.current()
                        .map(context -> "the current context is " + context)
                        .orElse("no context is current, so commands use NAMESRV_ADDR or the local cluster"));
        new ClusterChoice(environment).warnIfOverridden(spec, contexts);
    }
}
