package io.triadmq.broker;

import ch.qos.logback.classic.LoggerContext;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.BrokerSecurity;
import io.triadmq.broker.config.ConfigException;
import io.triadmq.broker.config.ConfigKey;
import io.triadmq.broker.config.ReleaseStores;
import io.triadmq.broker.lifecycle.Advice;
import io.triadmq.broker.lifecycle.Deadline;
import io.triadmq.broker.lifecycle.NameServerReload;
import io.triadmq.broker.lifecycle.StartCheck;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.state.LiveRoster;
import io.triadmq.broker.wiring.StoppedNode;
import io.triadmq.protocol.internal.access.StartRule;
import io.triadmq.raftlog.jraft.OtherGroupException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code mqbroker}: runs a broker until the process is told to stop.
 *
 * <p>Exit code 70 has causes that can pass, such as a full disk or a node name that does not resolve yet, so a
 * supervisor can keep trying.
 *
 * <p>JRaft takes over the signal with which the JVM normally samples threads. So a flight recording needs
 * {@code _JAVA_SR_SIGNUM=30} in the environment, which {@code triad} and {@code mqbroker} set.
 */
@Command(
        name = "mqbroker",
        description = "Run a TriadMQ broker node.",
        footer = {"", "Example:", "  mqbroker -c conf/broker.conf -n 127.0.0.1:9876"},
        sortOptions = false)
public final class BrokerMain implements Callable<Integer> {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerMain.class);

    private static final int EXIT_CANNOT_START = 1;
    private static final int EXIT_BAD_CONFIG = 2;
    /** The only exit code after which a supervisor should restart the node. */
    private static final int EXIT_BROKEN = 70;
    /** The exit code after SIGTERM. */
    private static final int EXIT_TERMINATED = 128 + 15;

    /** Closing takes seconds, and longer when a slow disk has a lot to write; {@code mqshutdown} waits for a minute. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(50);

    @Option(
            names = {"-c", "--configFile"},
            paramLabel = "FILE",
            description = "Configuration file, in properties format.")
    private @Nullable Path configFile;

    @Option(
            names = {"-n", "--namesrvAddr"},
            paramLabel = "HOST:PORT;...",
            description = "NameServers; overrides namesrvAddr.")
    private @Nullable String nameServers;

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

    @Option(names = "--enable-proxy", hidden = true, description = "Accepted because RocketMQ 5's guides pass it.")
    private boolean enableProxy;

    @Option(
            names = "--print-launch-paths",
            hidden = true,
            description = "For bin/mqbroker: print the name of the log directory and the store's root, and exit.")
    private boolean printLaunchPaths;

    @Parameters(paramLabel = "KEY=VALUE", description = "Settings that override the configuration file.")
    private List<String> settings = List.of();

    private final PrintStream out;
    private final PrintStream err;

    BrokerMain(PrintStream out, PrintStream err) {
        this.out = out;
        this.err = err;
    }

    public static void main(String[] args) {
        int code = new CommandLine(new BrokerMain(System.out, System.err)).execute(args);
        endLogging();
        System.exit(code);
    }

    @Override
    public Integer call() throws InterruptedException {
        BrokerConfig config;
        try {
            config = load();
        } catch (ConfigException e) {
            err.println("mqbroker: " + e.getMessage());
            return EXIT_BAD_CONFIG;
        }
        if (printLaunchPaths) {
            printLaunchPaths(config);
            return 0;
        }
        config.warnings().forEach(warning -> err.println("mqbroker: warning: " + warning));
        if (enableProxy) {
            err.println("mqbroker: warning: --enable-proxy has no effect: the broker itself serves gRPC clients,"
                    + " on grpcPort");
        }
        if (printAll || printImportant) {
            print(config);
            return 0;
        }
        return run(config);
    }

    private BrokerConfig load() {
        return BrokerConfig.load(configFile, overrides(), System.getenv(), home());
    }

    private Map<String, String> overrides() {
        Map<String, String> overrides = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (String setting : settings) {
            int equals = setting.indexOf('=');
            if (equals < 1) {
                throw new ConfigException("argument '" + setting + "' is not KEY=VALUE; a file is given with -c");
            }
            overrides.put(setting.substring(0, equals).strip(), setting.substring(equals + 1));
        }
        if (nameServers != null) {
            overrides.put("namesrvAddr", nameServers);
        }
        return overrides;
    }

    private static Path home() {
        String home = System.getProperty("triad.home", System.getenv().getOrDefault("TRIAD_HOME", ""));
        return Path.of(home).toAbsolutePath();
    }

    private void printLaunchPaths(BrokerConfig config) {
        Set<String> given = BrokerConfig.givenKeys(configFile, overrides(), System.getenv());
        // The name ends at an '@', where existing installations have their logs.
        String group = given.contains("brokername") ? config.identity().group().split("@", -1)[0] : "";
        String node = (given.contains("dlegerselfid") || config.identity().joins()) && !group.isEmpty()
                ? "-" + config.identity().nodeId()
                : "";
        out.println("logs=" + (group + node).replaceAll("[^A-Za-z0-9_.-]", "_"));
        // The script uses these bytes as a path, and the stream's own charset may differ from that of file names.
        Charset ofFileNames = Charset.forName(System.getProperty("native.encoding"));
        new PrintStream(out, /* autoFlush= */ true, ofFileNames)
                .println("store=" + config.effective().get("storePathRootDir"));
    }

    private void print(BrokerConfig config) {
        Map<String, String> settings = new HashMap<>(config.effective());
        if (!config.access().statedOff()) {
            // The output may become a file, in which false would state that the broker is open.
            settings.replace("authenticationEnabled", "false", "");
        }
        if (config.access().lacksAuthorizationKey()) {
            settings.put("authorizationEnabled", "");
        }
        for (ConfigKey key : ConfigKey.all()) {
            String value = settings.get(key.name());
            if (value != null && (printAll || key.important())) {
                out.println(key.name() + "=" + value);
            }
        }
    }

    private int run(BrokerConfig config) throws InterruptedException {
        Optional<String> leftBehind = ReleaseStores.leftBehind(config, home(), System.getenv());
        if (leftBehind.isPresent()) {
            err.println("mqbroker: cannot start: " + leftBehind.get());
            return EXIT_BAD_CONFIG;
        }
        Optional<String> unresolved = StartCheck.unresolvedHost(config);
        if (unresolved.isPresent()) {
            err.println(
                    "mqbroker: cannot start: " + unresolved.get() + "; correct it, or start again when DNS answers");
            return EXIT_BROKEN;
        }
        Broker broker;
        AtomicBoolean replicated = new AtomicBoolean(config.replicated());
        try {
            broker = Broker.start(config, cause -> broken(cause, replicated.get()));
        } catch (ConfigException e) {
            err.println("mqbroker: " + e.getMessage());
            return EXIT_BAD_CONFIG;
        } catch (IOException | RuntimeException e) {
            LOG.error("the broker cannot start", e);
            boolean hasOthers = new StoppedNode(config).isReplicated();
            err.println("mqbroker: cannot start: " + oneLine(e) + Advice.after(e, hasOthers) + secondBrokerAdvice(e));
            return Advice.isRetriableStart(e, hasOthers) ? EXIT_BROKEN : EXIT_CANNOT_START;
        }
        CountDownLatch stopped = new CountDownLatch(1);
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            // Says nothing when it halts: the logs may be on the disk that hangs.
                            Deadline.run(
                                    broker::close,
                                    STOP_TIMEOUT,
                                    () -> Runtime.getRuntime().halt(EXIT_TERMINATED));
                            endLogging();
                            stopped.countDown();
                        },
                        "broker-shutdown"));
        NameServerReload reload =
                new NameServerReload(configFile, nameServers == null, this::load, broker::setNameServers);
        broker.onEachRun(node -> {
            LiveRoster roster = node.roster();
            roster.onChange(() -> replicated.set(roster.replicated()));
            replicated.set(roster.replicated());
            reload.start(node.discoveryThread());
            printBootLine(config, broker);
            node.nameTaken()
                    .thenAccept(reason -> err.println("mqbroker: error: clients cannot find this broker: " + reason));
            node.removal().thenAccept(line -> err.println("mqbroker: " + line));
            node.onJoinWait(line -> err.println("mqbroker: " + line));
        });
        stopped.await();
        return 0;
    }

    /**
     * Returns a hint if the default port is taken. RocketMQ's sample files set neither the port nor the store's path,
     * so two brokers on one machine collide on both.
     */
    private String secondBrokerAdvice(Exception failure) {
        boolean defaultPortTaken = oneLine(failure).matches("cannot listen on .* in use.*")
                && !BrokerConfig.givenKeys(configFile, overrides(), System.getenv())
                        .contains("listenport");
        return defaultPortTaken
                ? ". A second broker on this machine needs its own listenPort, such as 10921, and its own storePathRootDir"
                : "";
    }

    /** The first line is what scripts wait for. */
    private void printBootLine(BrokerConfig config, Broker broker) {
        StringBuilder line = new StringBuilder("The broker[")
                .append(config.identity().group())
                .append(", ")
                .append(broker.clientAddress())
                .append("] boot success. serializeType=JSON");
        if (!config.nameServers().isEmpty()) {
            line.append(" and name server is ").append(String.join(";", config.nameServers()));
        }
        out.println(line);
        if (!broker.roster().replicated()
                && broker.roster().isVoter()
                && !broker.roster().identity().joins()) {
            out.println("broker group " + config.identity().group() + " has one member: messages are not replicated. "
                    + Advice.HOW_TO_REPLICATE);
        }
        if (BrokerSecurity.require(config).isLoopbackOnly()) {
            out.println(StartRule.LOOPBACK_NOTICE);
        }
        out.flush();
        AtomicBoolean printed = new AtomicBoolean();
        broker.leadership().addListener(view -> printRole(config, view, printed));
        printRole(config, broker.leadership().current(), printed);
    }

    private void printRole(BrokerConfig config, Leadership.View view, AtomicBoolean printed) {
        boolean known = view.leading()
                || (view.leaderId() != null
                        && !view.leaderId().equals(config.identity().nodeId()));
        if (known && printed.compareAndSet(false, true)) {
            out.println("node " + config.identity().nodeId() + " "
                    + (view.leading() ? "leads" : "follows " + view.leaderId()) + " in term " + view.term());
            out.flush();
        }
    }

    /** Halts the process, because its state cannot be trusted. The broker group continues without this node. */
    private void broken(Throwable cause, boolean replicated) {
        LOG.error("the broker cannot go on", cause);
        err.println("mqbroker: cannot go on: " + oneLine(cause) + Advice.after(cause, replicated));
        err.flush();
        endLogging();
        Runtime.getRuntime().halt(codeAfter(cause, replicated));
    }

    private static int codeAfter(Throwable cause, boolean replicated) {
        if (cause instanceof OtherGroupException || cause instanceof ConfigException) {
            return EXIT_BAD_CONFIG;
        }
        return Advice.needsOperator(cause, replicated) ? EXIT_CANNOT_START : EXIT_BROKEN;
    }

    /** Flushes the logs as the process's last step. Logback's own shutdown hook would race with the broker's. */
    private static void endLogging() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            context.stop();
        }
    }

    private static String oneLine(Throwable failure) {
        String message = failure.getMessage();
        String text = message == null || message.isBlank() ? failure.toString() : message;
        return text.replaceAll("\\s*\\R\\s*", " ");
    }
}
