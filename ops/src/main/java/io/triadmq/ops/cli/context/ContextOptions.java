package io.triadmq.ops.cli.context;

import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that define a context. */
final class ContextOptions {
    @Option(
            names = {"-n", "--namesrv"},
            paramLabel = "HOST:PORT;...",
            required = true,
            description = "NameServer addresses.")
    private String nameServers = "";

    @Option(names = "--access-key", paramLabel = "USER", description = "User name, for a cluster with authentication.")
    private @Nullable String accessKey;

    @Option(names = "--secret-file", paramLabel = "FILE", description = "File whose only line is the user's secret.")
    private @Nullable Path secretFile;

    @Option(names = "--secret-env", paramLabel = "VARIABLE", description = "Name of a variable with the user's secret.")
    private @Nullable String secretVariable;

    @Option(
            names = "--tls",
            paramLabel = "MODE",
            description =
                    "true, any-name or insecure, as for TRIAD_TLS. Default: true with a TLS file, otherwise no TLS.")
    private @Nullable String tls;

    @Option(names = "--tls-ca", paramLabel = "FILE", description = "Trusted CAs. Default: those of the JDK.")
    private @Nullable Path ca;

    @Option(names = "--tls-cert", paramLabel = "FILE", description = "Client certificate, for mTLS.")
    private @Nullable Path certificate;

    @Option(names = "--tls-key", paramLabel = "FILE", description = "Private key, if it is in a separate file.")
    private @Nullable Path key;

    @Option(
            names = "--tls-key-password-file",
            paramLabel = "FILE",
            description = "File with the password of an encrypted key.")
    private @Nullable Path keyPasswordFile;

    ClusterContext toContext(String name, Map<String, String> environment) {
        // After "--secret-env $SECRET" the value is the secret, which must be neither stored nor printed.
        if (secretVariable != null && !environment.containsKey(secretVariable)) {
            throw new CommandFailure(ExitCode.USAGE, "--secret-env needs the name of an exported variable, without $");
        }
        try {
            Map<ContextKey, String> settings = new EnumMap<>(ContextKey.class);
            for (ContextKey each : ContextKey.values()) {
                Object value = valueOf(each);
                if (value != null) {
                    settings.put(each, value instanceof Path path ? absolute(each, path) : value.toString());
                }
            }
            return new ClusterContext(name, settings);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, "cannot add context '" + name + "': " + e.getMessage());
        }
    }

    private @Nullable Object valueOf(ContextKey setting) {
        return switch (setting) {
            case NAMESRV -> nameServers;
            case ACCESS_KEY -> accessKey;
            case SECRET_FILE -> secretFile;
            case SECRET_ENV -> secretVariable;
            case TLS -> tls;
            case TLS_CA -> ca;
            case TLS_CERT -> certificate;
            case TLS_KEY -> key;
            case TLS_KEY_PASSWORD_FILE -> keyPasswordFile;
        };
    }

    /** Does not resolve symbolic links, because a renewal may point them at new files. */
    private static String absolute(ContextKey setting, Path file) {
        if (!Files.isRegularFile(file)) {
            throw new IllegalArgumentException(setting + " " + file + " is missing, or is not a regular file");
        }
        return file.toAbsolutePath().toString();
    }
}
