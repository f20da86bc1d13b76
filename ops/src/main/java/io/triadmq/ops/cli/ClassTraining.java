package io.triadmq.ops.cli;

import io.triadmq.broker.Broker;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.DevelopmentMode;
import io.triadmq.nameserver.NameServer;
import io.triadmq.nameserver.NameServerConfig;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.process.Await;
import io.triadmq.ops.text.Texts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/**
 * The training run for a class archive. It loads the classes that servers and tools need, by running a NameServer, a broker
 * and a few commands. The servers listen on free loopback ports. The broker requires a random password, because other users of
 * the machine can reach those ports.
 */
public final class ClassTraining {
    private static final String HOST = "127.0.0.1";
    private static final String USER = "training";
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(40);

    private ClassTraining() {}

    /** @param args a directory for the broker's store, which the caller deletes */
    public static void main(String[] args) {
        try {
            train(Path.of(args[0]));
        } catch (IOException | InterruptedException | RuntimeException | LinkageError e) {
            fail(e);
        }
        System.exit(ExitCode.OK);
    }

    private static void train(Path directory) throws IOException, InterruptedException {
        String password = UUID.randomUUID().toString();
        System.setProperty("triad.accessKey", USER);
        System.setProperty("triad.secretKey", password);
        long silenceMillis = NameServerConfig.defaults().nodeSilenceMillis();
        try (NameServer nameServer = NameServer.start(new NameServerConfig(HOST, 0, silenceMillis))) {
            String address = HOST + ":" + nameServer.port();
            try (Broker broker = Broker.start(config(directory, address, password), ClassTraining::fail)) {
                boolean ready = Await.until(
                        READY_TIMEOUT,
                        () -> broker.leadership().current().leading()
                                && triad("topic", "create", "Training", "-n", address));
                if (!ready) {
                    throw new IOException("the broker was not ready after " + READY_TIMEOUT.toSeconds() + " s");
                }
                triad("message", "send", "Training", "hello", "-n", address);
                triad("topic", "list", "-n", address);
                triad("status", "-n", address);
            }
        }
    }

    private static BrokerConfig config(Path directory, String nameServer, String password) throws IOException {
        Map<String, String> keys = new HashMap<>(DevelopmentMode.DEFAULTS);
        keys.put("brokerName", "training");
        keys.put("brokerIP1", HOST);
        keys.put("bindAddress", HOST);
        keys.put("listenPort", "0");
        keys.put("namesrvAddr", nameServer);
        keys.put("authenticationEnabled", "true");
        keys.put("authorizationEnabled", "false");
        keys.put("initAuthenticationUser", "{\"username\":\"" + USER + "\",\"password\":\"" + password + "\"}");
        keys.put(
                "innerClientAuthenticationCredentials",
                "{\"accessKey\":\"node\",\"secretKey\":\"" + UUID.randomUUID() + "\"}");
        // For gRPC, port 0 means off.
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            keys.put("grpcPort", Integer.toString(free.getLocalPort()));
        }
        return BrokerConfig.of(keys, directory);
    }

    private static boolean triad(String... arguments) {
        return Triad.run(Triad.commandLineFor(arguments), arguments) == ExitCode.OK;
    }

    private static void fail(Throwable cause) {
        System.err.println(Texts.reason(cause));
        System.exit(ExitCode.FAILED);
    }
}
