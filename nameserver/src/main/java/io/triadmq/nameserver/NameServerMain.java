package io.triadmq.nameserver;

import ch.qos.logback.classic.LoggerContext;
import io.triadmq.nameserver.access.AccessSettings;
import io.triadmq.protocol.internal.access.StartRule;
import io.triadmq.protocol.internal.access.StartVerdict;
import io.triadmq.protocol.tls.TlsSettings;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqnamesrv}: runs a NameServer until the process is told to stop. */
@Command(
        name = "mqnamesrv",
        description = "Run a TriadMQ NameServer.",
        footer = {"", "Example:", "  mqnamesrv --port 9876"},
        sortOptions = false)
public final class NameServerMain implements Callable<Integer> {
    private static final int EXIT_CANNOT_START = 1;
    private static final int EXIT_BAD_CONFIG = 2;
    private static final int EXIT_TRY_AGAIN = 70;

    @Option(
            names = {"-c", "--configFile"},
            paramLabel = "FILE",
            description = "Configuration file, in properties format.")
    private @Nullable Path configFile;

    @Option(names = "--port", paramLabel = "PORT", description = "Listen port; overrides listenPort.")
    private @Nullable Integer port;

    @Option(names = "--bind", paramLabel = "ADDRESS", description = "Listen address; overrides bindAddress.")
    private @Nullable String bind;

    @Option(
            names = {"-n", "--namesrvAddr"},
            hidden = true,
            description = "Accepted because stock scripts pass it; NameServers do not know each other.")
    private @Nullable String ignoredNameServers;

    @Option(
            names = {"-p", "--printConfigItem"},
            description = "Print all settings and exit.")
    private boolean printAll;

    @Option(
            names = {"-m", "--printImportantConfig"},
            description = "Print the important settings and exit.")
    private boolean printImportant;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    private boolean help;

    @Parameters(paramLabel = "KEY=VALUE", description = "Settings that override the configuration file.")
    private List<String> settings = List.of();

    private final PrintStream out;
    private final PrintStream err;

    NameServerMain(PrintStream out, PrintStream err) {
        this.out = out;
        this.err = err;
    }

    public static void main(String[] args) {
        // Before the first logger exists; the broker's configuration may be on the same class path.
        if (System.getProperty("logback.configurationFile") == null) {
            System.setProperty("logback.configurationFile", "logback-namesrv.xml");
        }
        int code = new CommandLine(new NameServerMain(System.out, System.err)).execute(args);
        endLogging();
        System.exit(code);
    }

    @Override
    public Integer call() throws InterruptedException {
        NameServerConfig config;
        TlsSettings tls;
        StartVerdict.Starts verdict;
        try {
            ConfigFile loaded = load();
            config = withOptions(loaded.config());
            String origin = configFile == null ? "the arguments" : configFile.toString();
            Consumer<String> warn = line -> err.println("mqnamesrv: " + line);
            tls = TlsSettings.read(loaded.tls(), origin, System.getProperties(), warn, warn);
            verdict = config.requireSecurity(tls);
        } catch (IOException e) {
            err.println("mqnamesrv: cannot read configuration file " + configFile + ": "
                    + (e instanceof NoSuchFileException
                            ? "no such file; check the path given with -c"
                            : e.getMessage()));
            return EXIT_BAD_CONFIG;
        } catch (IllegalArgumentException e) {
            err.println("mqnamesrv: bad configuration" + (configFile == null ? "" : " (" + configFile + ")") + ": "
                    + e.getMessage());
            return EXIT_BAD_CONFIG;
        }
        if (printAll || printImportant) {
            printed(config, verdict).forEach((key, value) -> out.println(key + "=" + value));
            if (!tls.equals(TlsSettings.DEFAULT)) {
                tls.effective().forEach((key, value) -> out.println(key + "=" + value));
            }
            return 0;
        }
        return run(config, tls, verdict);
    }

    /** The output may become a file, so it must not state that a NameServer is open unless the operator has. */
    private static Map<String, String> printed(NameServerConfig config, StartVerdict.Starts verdict) {
        Map<String, String> settings = config.asMap();
        if (verdict.isLoopbackOnly()) {
            settings.put(AccessSettings.ENABLED_KEY, "");
        }
        return settings;
    }

    private int run(NameServerConfig config, TlsSettings tls, StartVerdict.Starts verdict) throws InterruptedException {
        String expectedGroups =
                System.getenv().getOrDefault("TRIAD_EXPECTED_GROUPS", "").strip();
        if (!expectedGroups.matches("\\d{0,4}")) {
            err.println(
                    "mqnamesrv: TRIAD_EXPECTED_GROUPS is '" + expectedGroups + "', expected 0 to 9999 broker groups");
            return EXIT_BAD_CONFIG;
        }
        if (new InetSocketAddress(config.bindAddress(), 0).isUnresolved()) {
            err.println("mqnamesrv: bindAddress '" + config.bindAddress()
                    + "' cannot be resolved; correct it, or start again when DNS answers");
            return EXIT_TRY_AGAIN;
        }
        NameServer server;
        try {
            server = NameServer.start(
                    config, tls, NameServer.GRACE, expectedGroups.isEmpty() ? 0 : Integer.parseInt(expectedGroups));
        } catch (IOException e) {
            err.println("mqnamesrv: " + e.getMessage());
            return EXIT_CANNOT_START;
        }
        CountDownLatch stopped = new CountDownLatch(1);
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            server.close();
                            endLogging();
                            stopped.countDown();
                        },
                        "nameserver-shutdown"));
        // Scripts wait for exactly this line.
        out.println("The Name Server boot success. serializeType=JSON");
        out.println("Listening on " + config.bindAddress() + ":" + server.port());
        if (verdict.isLoopbackOnly()) {
            out.println(StartRule.LOOPBACK_NOTICE);
        }
        out.flush();
        stopped.await();
        return 0;
    }

    /**
     * Flushes and stops logging, as the process's last step. Logback's own shutdown hook would race with the server's.
     */
    private static void endLogging() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            context.stop();
        }
    }

    private ConfigFile load() throws IOException {
        Map<String, String> overrides = new LinkedHashMap<>();
        for (String setting : settings) {
            int equals = setting.indexOf('=');
            if (equals < 1) {
                throw new IllegalArgumentException(
                        "argument '" + setting + "' is not KEY=VALUE; a file is given with -c");
            }
            overrides.put(
                    setting.substring(0, equals).strip(),
                    setting.substring(equals + 1).strip());
        }
        ConfigFile loaded = (configFile == null
                        ? new ConfigFile(NameServerConfig.defaults(), List.of())
                        : ConfigFile.load(configFile))
                .with(overrides);
        String origin = configFile == null ? "" : configFile + ": ";
        loaded.warnings().forEach(warning -> err.println("mqnamesrv: " + origin + warning));
        return loaded;
    }

    private NameServerConfig withOptions(NameServerConfig config) {
        NameServerConfig bound = bind == null ? config : config.boundTo(bind);
        return port == null ? bound : bound.at(bound.bindAddress(), port);
    }
}
