package io.triadmq.ops.cli.outbox;

import io.triadmq.client.route.Namespace;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.protocol.message.NameRules;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that name one producer group of the outbox table. */
final class ProducerGroupOptions {
    @Option(
            names = {"-g", "--group"},
            required = true,
            paramLabel = "NAME",
            description = "The producer group, as in the column producer_group.")
    private String group = "";

    @Option(
            names = "--namespace",
            paramLabel = "NAME",
            description = "The namespace of the topics. The column producer_group then holds NAMESPACE%%GROUP.")
    private @Nullable String namespace;

    /** The name without the namespace. */
    String name() {
        String problem = NameRules.groupProblem(group);
        if (problem != null) {
            throw new CommandFailure(ExitCode.USAGE, "--group: " + problem);
        }
        return parse(namespace).inHere(group);
    }

    @Nullable
    String namespace() {
        return namespace;
    }

    /** The name as the column {@code producer_group} and the metadata rows have it. */
    String inTable() {
        return parse(namespace).onWire(name());
    }

    static Namespace parse(@Nullable String namespace) {
        try {
            return namespace == null ? Namespace.NONE : Namespace.of(namespace);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, "--namespace: " + e.getMessage());
        }
    }
}
