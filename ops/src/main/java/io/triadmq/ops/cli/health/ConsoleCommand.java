package io.triadmq.ops.cli.health;

import io.triadmq.client.Credentials;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.console.Console;
import io.triadmq.ops.console.ConsoleConfig;
import io.triadmq.ops.console.sso.SsoConfig;
import io.triadmq.ops.console.sso.SsoFile;
import io.triadmq.protocol.tls.ReloadingSslContext;
import io.triadmq.protocol.tls.TlsFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Serves the web console. */
@Command(
        name = "console",
        description = {
            "Serve the web console.",
            "It shows charts, broker groups, failovers, topics, consumer groups, messages, users and"
                    + " settings. Stop it with Ctrl-C.",
            "To make changes, or to view pages while TRIAD_ACCESS_KEY is set, sign in with the printed link, as admin with"
                    + " TRIAD_CONSOLE_ADMIN_PASSWORD, or as a broker user.",
            "For remote access, set TRIAD_CONSOLE_ADMIN_PASSWORD, or TRIAD_CONSOLE_PASSWORD for"
                    + " read-only access with any user name. Outside a private network, use --tls-cert or a TLS"
                    + " proxy."
        },
        footer = "triad console --port 8080",
        mixinStandardHelpOptions = true)
public final class ConsoleCommand implements Callable<Integer> {
    private static final String PASSWORD = "TRIAD_CONSOLE_PASSWORD";
    private static final String ADMIN_PASSWORD = "TRIAD_CONSOLE_ADMIN_PASSWORD";
    private static final String KEY_PASSWORD = "TRIAD_CONSOLE_TLS_KEY_PASSWORD";

    /** The JDK server's limit, in seconds, for the handshake and the request. A silent peer holds a thread so long. */
    private static final String REQUEST_TIME = "sun.net.httpserver.maxReqTime";

    @Spec
    private CommandSpec command;

    @Mixin
    private NameServerOption nameServers;

    @Option(
            names = "--listen",
            paramLabel = "HOST",
            defaultValue = "127.0.0.1",
            description = "Listen address. Default: ${DEFAULT-VALUE} (this machine only).")
    private String host = "127.0.0.1";

    @Option(
            names = "--port",
            paramLabel = "PORT",
            defaultValue = "8080",
            description = "Listen port; 0 picks a free one. Default: ${DEFAULT-VALUE}.")
    private int port;

    @Option(
            names = "--tls-cert",
            paramLabel = "FILE",
            description = "Serve HTTPS with this PEM certificate. A changed file is used without a restart.")
    private @Nullable Path certificate;

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            description = "Private key, if it is in a separate file. " + KEY_PASSWORD
                    + " holds the password of an encrypted key.")
    private @Nullable Path key;

    @Option(
            names = "--sso",
            paramLabel = "FILE",
            description =
                    "Offer single sign-on with OpenID Connect. This YAML file names the identity provider, and maps"
                            + " its groups to broker users.")
    private @Nullable Path ssoFile;

    @Override
    public Integer call() throws InterruptedException {
        SsoConfig sso = sso();
        try (Console console = start(sso)) {
            PrintWriter out = command.commandLine().getOut();
            out.println("console:  " + console.address() + " (Ctrl-C ends it)");
            console.signInLink()
                    .ifPresent(link -> out.println(
                            "sign in:  " + link + (Credentials.fromEnvironment() == null ? " (to make changes)" : "")));
            if (sso != null) {
                out.println("sso:      " + sso.issuer() + ", with the redirect URI " + sso.redirectUri());
            }
            out.flush();
            new CountDownLatch(1).await(); // blocks until Ctrl-C or SIGTERM
        }
        return ExitCode.OK;
    }

    private static @Nullable String variable(String name) {
        String value = System.getenv(name);
        return value == null || value.isBlank() ? null : value;
    }

    private @Nullable ReloadingSslContext https() {
        if (certificate == null && key != null) {
            throw new CommandFailure(ExitCode.USAGE, "--tls-key needs --tls-cert");
        }
        try {
            return certificate == null
                    ? null
                    : ReloadingSslContext.load(new TlsFiles(certificate, key, variable(KEY_PASSWORD), null));
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()));
        }
    }

    private @Nullable SsoConfig sso() {
        try {
            return ssoFile == null ? null : SsoFile.read(ssoFile);
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()));
        }
    }

    private Console start(@Nullable SsoConfig sso) {
        ReloadingSslContext https = https();
        System.getProperties().putIfAbsent(REQUEST_TIME, "20");
        String addresses = nameServers.addresses();
        try {
            return Console.start(
                    new ConsoleConfig(host, port, variable(PASSWORD), addresses, variable(ADMIN_PASSWORD), sso), https);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw new CommandFailure(
                    "cannot listen at " + host + ":" + port + ": " + e.getMessage() + "; choose another --port");
        }
    }
}
