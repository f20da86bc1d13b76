package io.triadmq.ops.cli.local;

import io.triadmq.broker.Broker;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.ConfigException;
import io.triadmq.broker.config.DevelopmentMode;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.kv.StoreException;
import io.triadmq.nameserver.NameServer;
import io.triadmq.nameserver.NameServerConfig;
import io.triadmq.ops.cli.input.BrokerSettingsOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.GrpcEndpoints;
import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.ops.console.Console;
import io.triadmq.ops.console.ConsoleConfig;
import io.triadmq.ops.text.Texts;
import io.triadmq.raftlog.jvm.UnsafeAccess;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Implements {@code triad dev}, which runs one broker, a NameServer and the console in this JVM for application
 * development.
 */
@Command(
        name = "dev",
        description = {
            "Run a single broker for development.",
            "The broker and a NameServer run in the foreground. Ctrl-C stops them and keeps the data.",
            "They listen on 127.0.0.1 only, and nothing is replicated. For replication, use triad cluster start."
        },
        footer = "triad dev",
        mixinStandardHelpOptions = true)
public final class DevCommand implements Callable<Integer> {
    private static final String HOST = "127.0.0.1";
    private static final int MAX_PORT = 65_535;

    @Spec
    private CommandSpec command;

    @Option(
            names = {"-d", "--dir"},
            paramLabel = "DIR",
            description = "Data directory. Default: ~/.triadmq/dev.")
    private Path directory = Path.of(System.getProperty("user.home"), ".triadmq", "dev");

    @Option(
            names = "--port",
            paramLabel = "PORT",
            defaultValue = "9876",
            description =
                    "NameServer port. Default: ${DEFAULT-VALUE}. For the broker's port, use --set listenPort=PORT.")
    private int port;

    @Option(
            names = "--console-port",
            paramLabel = "PORT",
            defaultValue = "8080",
            description = "Port of the web console. Default: ${DEFAULT-VALUE}.")
    private int consolePort;

    @Option(
            names = "--grpc-port",
            paramLabel = "PORT",
            description = "Port for RocketMQ's gRPC SDKs; 0 turns gRPC off. Default: 8081, for a broker on 10911.")
    private @Nullable Integer grpcPort;

    @Mixin
    private BrokerSettingsOption settings;

    /** Released by the shutdown hook. */
    private final CountDownLatch stopRequested = new CountDownLatch(1);

    private final CountDownLatch ended = new CountDownLatch(1);
    private final AtomicBoolean readyPrinted = new AtomicBoolean();

    @Override
    public Integer call() throws InterruptedException {
        Map<String, String> given = settings.checked();
        if (grpcPort != null && (grpcPort < 0 || grpcPort > MAX_PORT)) {
            throw new CommandFailure(ExitCode.USAGE, "--grpc-port is 0 to " + MAX_PORT + ", got " + grpcPort);
        }
        UnsafeAccess.require();
        Runtime.getRuntime().addShutdownHook(new Thread(this::stopGracefully, "dev-end"));
        long silenceMillis = NameServerConfig.defaults().nodeSilenceMillis();
        try (NameServer nameServer = NameServer.start(new NameServerConfig(HOST, port, silenceMillis))) {
            String address = HOST + ":" + nameServer.port();
            try (Console unused = console(address)) {
                runBroker(address, given);
            }
        } catch (IOException | ConfigException | StoreException | IllegalArgumentException e) {
            throw new CommandFailure("cannot start: " + e.getMessage());
        } finally {
            ended.countDown();
        }
        return ExitCode.OK;
    }

    private void runBroker(String nameServer, Map<String, String> given) throws IOException, InterruptedException {
        BrokerConfig config = config(nameServer, given);
        try (Broker broker = Broker.start(config, this::onFatalError)) {
            String grpc = grpcLine(config, broker.grpcPort());
            broker.leadership().addListener(view -> sayReady(nameServer, grpc, broker, view));
            sayReady(nameServer, grpc, broker, broker.leadership().current());
            stopRequested.await();
        }
    }

    /** Starts the console. Returns null if its port is in use; the broker then runs without a console. */
    private @Nullable Console console(String nameServer) {
        PrintWriter out = command.commandLine().getOut();
        try {
            Console console = Console.start(new ConsoleConfig(HOST, consolePort, null, nameServer));
            out.println("console:  " + console.address());
            console.signInLink().ifPresent(link -> out.println("sign in:  " + link + " (to make changes)"));
            return console;
        } catch (IOException e) {
            out.println("console:  none, port " + consolePort + " is taken; choose another with --console-port");
            return null;
        } finally {
            out.flush();
        }
    }

    private BrokerConfig config(String nameServer, Map<String, String> given) {
        Map<String, String> keys = new HashMap<>(DevelopmentMode.DEFAULTS);
        keys.put("brokerIP1", HOST);
        keys.put("bindAddress", HOST);
        keys.put("namesrvAddr", nameServer);
        keys.put("storePathRootDir", directory.toAbsolutePath().toString());
        keys.putAll(given);
        if (grpcPort != null) {
            keys.put("grpcPort", grpcPort.toString());
        }
        return BrokerConfig.of(keys, directory);
    }

    /** @param served the port that the broker has opened; 0 for none */
    private static String grpcLine(BrokerConfig config, int served) {
        if (served != 0) {
            return GrpcEndpoints.line(config.network().advertisedHost() + ":" + served);
        }
        int wanted = config.grpc().port();
        return GrpcEndpoints.none(
                wanted == 0
                        ? "it is off; turn it on with --grpc-port PORT"
                        : "port " + wanted + " is taken; choose another with --grpc-port");
    }

    /**
     * Prints the connection details once the broker is leader, after about 1 s. Earlier requests would need a retry.
     */
    private void sayReady(String nameServer, String grpc, Broker broker, Leadership.View view) {
        if (!view.leading() || !readyPrinted.compareAndSet(false, true)) {
            return;
        }
        PrintWriter out = command.commandLine().getOut();
        out.println("ready:    broker " + broker.clientAddress() + ", data in " + directory.toAbsolutePath());
        out.println(ClusterStartCommand.NOT_REPLICATED);
        out.println("clients:  export NAMESRV_ADDR=\"" + nameServer + "\"");
        out.println(grpc);
        out.println("end:      Ctrl-C");
        out.flush();
    }

    /** The shutdown hook: requests a graceful stop and waits for it, because the JVM exits when the hook returns. */
    private void stopGracefully() {
        stopRequested.countDown();
        try {
            ended.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Halts the JVM after a fatal broker error, as {@code mqbroker} does. */
    private void onFatalError(Throwable cause) {
        Terminal.inform(command, "triad: the broker stopped after a fatal error: " + Texts.reason(cause));
        Runtime.getRuntime().halt(ExitCode.FAILED);
    }
}
