package io.triadmq.ops.cli.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.Broker;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.fixture.TestNameServer;
import io.triadmq.client.Credentials;
import io.triadmq.nameserver.NameServer;
import io.triadmq.nameserver.NameServerConfig;
import io.triadmq.nameserver.access.AccessSettings;
import io.triadmq.ops.cli.MonitoredGroup;
import io.triadmq.ops.cli.Triad;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.ops.deploy.OutputDirectory;
import io.triadmq.ops.security.ClusterSecrets;
import io.triadmq.ops.security.SecureNode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.transport.RpcClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows "Rotating secrets" with a NameServer and two broker groups of one node, and makes a mistake in each round. */
@Tag("system")
final class SecretRotationIT {
    private static final String HOST = MonitoredGroup.HOST;
    private static final List<String> GROUPS = List.of("broker-a", "broker-b");

    @TempDir
    Path directory;

    private final Broker[] brokers = new Broker[2];
    private NameServer nameServer;
    private List<Integer> ports;
    private Credentials root;
    private String output = "";
    private int topics;

    @BeforeEach
    void start() throws Exception {
        ClusterSecrets secrets = ClusterSecrets.generate();
        new OutputDirectory(directory).write(secrets.files());
        root = secrets.admin();
        System.setProperty("triad.accessKey", root.accessKey());
        System.setProperty("triad.secretKey", root.secretKey());
        ports = MonitoredGroup.freePorts(5);
        restartNameServer();
        restartBroker(0);
        until(() -> triad("user", "list") == ExitCode.OK && output.contains(root.accessKey()));
        restartBroker(1);
        awaitService();
    }

    @AfterEach
    void stop() {
        System.clearProperty("triad.accessKey");
        System.clearProperty("triad.secretKey");
        Stream.of(brokers).filter(Objects::nonNull).forEach(Broker::kill);
        nameServer.close();
    }

    /** The value that {@code triad init} and {@code triad cert issue} write now. */
    private String nodeCredentials() throws IOException {
        return ClusterSecrets.read(directory)
                .settings(SecureNode.of("node", true, List.of(HOST), Map.of()), "/etc/triadmq")
                .get(AccessSettings.CREDENTIALS_KEY);
    }

    private void restartNameServer() throws IOException {
        if (nameServer != null) {
            nameServer.close();
        }
        NameServerConfig usual = new NameServerConfig(HOST, ports.get(0), TestNameServer.NODE_SILENCE_MILLIS);
        nameServer = NameServer.start(new NameServerConfig(
                HOST,
                usual.listenPort(),
                usual.nodeSilenceMillis(),
                usual.maxConnections(),
                usual.metrics(),
                usual.disclosure(),
                usual.externalListenPort(),
                AccessSettings.OPEN.withEnabled(true).withCredentials(nodeCredentials())));
    }

    private void restartBroker(int index) throws IOException {
        if (brokers[index] != null) {
            brokers[index].close();
        }
        Map<String, String> settings = new HashMap<>();
        settings.put("brokerName", GROUPS.get(index));
        settings.put("bindAddress", HOST);
        settings.put("listenPort", ports.get(1 + index).toString());
        settings.put("raftPort", ports.get(3 + index).toString());
        settings.put("vipChannelEnable", "false");
        settings.put("namesrvAddr", address(0));
        settings.put("mappedFileSizeCommitLog", "1048576");
        settings.put("authorizationEnabled", "true");
        settings.put("initAuthenticationUser", "{\"username\":\"admin\",\"password\":\"" + root.secretKey() + "\"}");
        settings.put(AccessSettings.CREDENTIALS_KEY, nodeCredentials());
        brokers[index] = Broker.start(BrokerConfig.of(settings, directory.resolve(GROUPS.get(index))), cause -> {});
    }

    /** The NameServer is server 0, and the brokers are 1 and 2. */
    private String address(int server) {
        return HOST + ":" + ports.get(server);
    }

    private int triad(String... words) {
        StringWriter text = new StringWriter();
        String[] arguments =
                Stream.concat(Stream.of(words), Stream.of("-n", address(0))).toArray(String[]::new);
        int exitCode = Triad.run(
                Triad.commandLineFor(words).setOut(new PrintWriter(text)).setErr(new PrintWriter(text)), arguments);
        output = text.toString();
        return exitCode;
    }

    private void until(Callable<Boolean> condition) throws Exception {
        MonitoredGroup.until(() -> output, condition);
    }

    private void awaitStatus(int exitCode, String text) throws Exception {
        until(() -> triad("status") == exitCode && output.contains(text));
    }

    /** A new topic in both broker groups needs their registrations at the NameServer, and the calls between them. */
    private void awaitService() throws Exception {
        until(() -> {
            // A topic stays in the broker groups that were registered at its creation, so each attempt takes a new one.
            String topic = "T" + topics++;
            return triad("topic", "create", topic, "--queues", "1") == ExitCode.OK
                    && triad("message", "probe", topic, "--count", "1") == ExitCode.OK
                    && GROUPS.stream().allMatch(output::contains);
        });
    }

    private int answerTo(int server, int code, Credentials user) throws Exception {
        try (RpcClient rpc = RpcClients.create(user)) {
            return rpc.invoke(address(server), Command.request(code), MonitoredGroup.TIMEOUT)
                    .get()
                    .code();
        }
    }

    @Test
    void nodeCredentials_changeInThreeRounds_andASkippedServerIsNamedAndKeepsServing() throws Exception {
        Path current = directory.resolve("secrets/node.password");
        Path next = Files.writeString(directory.resolve("secrets/node.password.next"), "the-new-secret\n");
        Path previous = directory.resolve("secrets/node.password.previous");
        Credentials old =
                new Credentials("triad-node", Files.readString(current).strip());

        // Round 1 skips the NameServer.
        restartBroker(0);
        restartBroker(1);
        awaitStatus(ExitCode.OK, "not yet confirmed by " + address(0) + System.lineSeparator());

        Files.move(current, previous);
        Files.move(next, current);
        restartBroker(0);
        awaitStatus(ExitCode.FAILED, address(0) + " refuses the secretKey of");
        awaitService();

        // Round 2 skips broker-b.
        restartNameServer();
        awaitStatus(ExitCode.OK, "is used by " + address(2) + System.lineSeparator());

        Files.delete(previous);
        restartBroker(0);
        awaitStatus(ExitCode.FAILED, address(1) + " refuses the secretKey of");
        awaitService();

        // Round 3 skips the NameServer at first.
        restartBroker(1);
        awaitStatus(ExitCode.OK, address(0) + " also accepts its previousSecretKey");
        restartNameServer();
        awaitService();
        until(() -> triad("status") == ExitCode.OK
                && !output.toLowerCase(Locale.ROOT).contains("secret"));
        assertEquals(ResponseCode.NO_PERMISSION, answerTo(0, TriadCode.CLAIM, old));
        assertEquals(ResponseCode.NO_PERMISSION, answerTo(1, RequestCode.GET_BROKER_CONFIG, old));
        assertEquals(ResponseCode.NO_PERMISSION, answerTo(2, RequestCode.GET_BROKER_CONFIG, old));
    }

    @Test
    void previousPassword_isDroppedOnlyWhileNoBrokerGroupSeesItInUse() throws Exception {
        for (String user : List.of("idle", "shop")) {
            assertEquals(ExitCode.OK, triad("user", "create", user, "--password=old", "--type=super"), output);
            until(() -> triad("user", "update", user, "--password=new", "--keep-previous") == ExitCode.OK);
        }
        Credentials old = new Credentials("shop", "old");
        until(() -> answerTo(2, RequestCode.GET_BROKER_CONFIG, old) == ResponseCode.SUCCESS);

        awaitStatus(ExitCode.OK, "on broker-b, the previous password of user shop was used within the last minute");
        awaitStatus(ExitCode.OK, "the previous password of user idle is still valid");
        assertEquals(ExitCode.FAILED, triad("user", "drop-previous-password", "shop"), output);
        assertEquals(ResponseCode.SUCCESS, answerTo(2, RequestCode.GET_BROKER_CONFIG, old));

        until(() -> triad("user", "drop-previous-password", "idle") == ExitCode.OK);
        until(() -> triad("user", "drop-previous-password", "shop", "--force") == ExitCode.OK);
        assertEquals(ResponseCode.NO_PERMISSION, answerTo(2, RequestCode.GET_BROKER_CONFIG, old));
        until(() -> triad("status") == ExitCode.OK && !output.contains("previous password"));
    }
}
