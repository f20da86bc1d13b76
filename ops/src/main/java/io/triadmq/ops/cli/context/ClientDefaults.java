package io.triadmq.ops.cli.context;

import io.triadmq.client.Tls;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import java.util.Map;
import java.util.Properties;
import java.util.function.IntSupplier;

/**
 * Makes a context's user and TLS files the defaults of every client in this JVM, so that no command can miss them.
 * They are system properties, which win over the environment and which no child process inherits.
 */
final class ClientDefaults {
    private ClientDefaults() {}

    /** @throws CommandFailure before the action, if a secret or a TLS file is unusable */
    static int with(ClusterContext context, Map<String, String> environment, IntSupplier action) {
        Map<String, String> values = context.clientProperties(environment);
        Properties system = System.getProperties();
        Map<Object, Object> before = Map.copyOf(system);
        system.putAll(values);
        try {
            requireUsableTls(context);
            return action.getAsInt();
        } finally {
            values.keySet().forEach(key -> system.compute(key, (name, value) -> before.get(name)));
        }
    }

    private static void requireUsableTls(ClusterContext context) {
        try {
            Tls.fromEnvironment().load();
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, "context " + context.name() + ": " + e.getMessage());
        }
    }
}
