package io.triadmq.chaos.access;

import static io.triadmq.chaos.access.EveryRequest.GROUP;
import static io.triadmq.chaos.access.EveryRequest.TOPIC;
import static io.triadmq.chaos.access.EveryRequest.USER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Credentials;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.SendResult;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupMembers;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.produce.Producer;
import io.triadmq.nameserver.access.SignatureGate;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.JvmSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.cluster.NodePlan;
import io.triadmq.ops.security.ClientAccess;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.RequestSignature;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.protocol.message.OffsetMessageId;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Starts a secure cluster on loopback and checks the guard of each of its ports: without credentials, no message and no secret is
 * read, and nothing changes. Each check also shows that the same bytes work with credentials.
 */
final class LockedPortsIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String MESSAGE = "c0nf1dent1al-b0dy";
    private static final String PASSWORD = "hN2dYg8uEo4PjsW6ai";
    private static final String CONSOLE_PASSWORD = "Zq7vK1xTfw93LmbR5c";
    private static final Caller PLAIN = new Caller("plain", null);

    @TempDir
    static Path directory;

    private static LocalCluster cluster;
    private static ClientAccess access;
    private static Admin admin;
    private static String brokerName;
    private static long position;
    private static Caller withoutCertificate;

    /** Passes the TLS handshake of the client ports, and has no user. */
    private static Caller withCertificate;

    private static Credentials node;
    private static List<String> secrets;
    private String before = "";

    @BeforeAll
    static void start() throws Exception {
        cluster = LocalCluster.start(ClusterSpec.in(directory.resolve("cluster"))
                .secure(true)
                .nameServers(1)
                .brokerProperty("metricsExporterType", "PROM")
                .brokerProperty("metricsPromExporterPort", "0")
                .build());
        cluster.awaitReady(PATIENCE);
        Files.writeString(
                nameServer().configFile(),
                "metricsExporterType=PROM\nmetricsPromExporterPort=0\n",
                StandardOpenOption.APPEND);
        cluster.restart(nameServer().name());
        cluster.awaitReady(PATIENCE);

        access = cluster.clientAccess().orElseThrow();
        brokerName = cluster.groups().get(0);
        Path ca = Path.of(access.environment().getOrDefault("TRIAD_TLS_CA", ""));
        withoutCertificate = Caller.overTls("TLS without a certificate", ca, null);
        withCertificate = Caller.overTls(
                "TLS without a user", ca, Path.of(access.environment().getOrDefault("TRIAD_TLS_CERT", "")));
        JsonNode login =
                JsonMappers.plain().readTree(setting(brokers().get(0), "innerClientAuthenticationCredentials"));
        node = new Credentials(
                login.path("accessKey").asString(""), login.path("secretKey").asString(""));
        secrets = List.of(
                MESSAGE,
                PASSWORD,
                CONSOLE_PASSWORD,
                access.credentials().secretKey(),
                node.secretKey(),
                Files.readString(Path.of(setting(brokers().get(0), "clusterKeyFile")))
                        .strip());
        fill();
    }

    private static void fill() {
        admin = new Admin(cluster.nameServerAddresses(), PATIENCE, access.credentials(), access.tls());
        admin.putTopic(TopicSpec.of(TOPIC, 1));
        admin.awaitRoute(TOPIC, cluster.groups());
        admin.users().create(new UserInfo(USER, PASSWORD, null, null));
        // The NameServer gives a broker 2 s to verify the user, which its first TLS handshake can exceed.
        Waiter.within(PATIENCE)
                .await()
                .ignoreException(RequestFailedException.class)
                .untilAsserted(() -> admin.keyValues().put("locked", "k", "original"));
        admin.setOffsets(GROUP, Map.of(new MessageQueue(TOPIC, brokerName, 0), 0L));
        try (Producer producer = Producer.builder("payers")
                .nameServers(cluster.nameServerAddresses())
                .credentials(access.credentials())
                .tls(access.tls())
                .sendTimeout(PATIENCE)
                .build()) {
            SendResult sent = producer.send(new Message(TOPIC, "", "k", MESSAGE.getBytes(StandardCharsets.UTF_8)));
            position = OffsetMessageId.parse(sent.offsetMsgId()).position();
        }
        Waiter.within(PATIENCE)
                .until(
                        "the message on every broker",
                        () -> brokers().stream()
                                .allMatch(broker ->
                                        admin.nodeStatus(broker.address()).endPosition() > position));
    }

    @AfterAll
    static void stop() {
        if (admin != null) {
            admin.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @BeforeEach
    void noteState() {
        before = state();
    }

    @AfterEach
    void nothingHasChanged() {
        assertEquals(before, state());
    }

    private static String state() {
        return Stream.of(
                        admin.groups().stream().map(GroupMembers::brokerName).toList(),
                        admin.route(TOPIC).orElseThrow().queueDatas(),
                        admin.topicSettings(brokerName),
                        admin.content(TOPIC),
                        admin.consumerGroups().settings(brokerName),
                        admin.progress(GROUP, TOPIC).stream()
                                .map(queue -> List.of(
                                        queue.queue(),
                                        queue.endOffset(),
                                        queue.savedOffset(),
                                        queue.lastConsumedMillis(),
                                        queue.acknowledgedAhead()))
                                .toList(),
                        admin.users().all().values().stream()
                                .flatMap(List::stream)
                                .map(user -> user + " " + user.password())
                                .toList(),
                        admin.users().rules(),
                        admin.quotas().all(),
                        admin.keyValues().list("locked"),
                        new TreeMap<>(admin.nodes().settings(brokers().get(0).address())))
                .map(String::valueOf)
                .collect(Collectors.joining("\n"));
    }

    @Test
    void brokerAndVipPorts_answerOnlyTheNodeStatus() throws Exception {
        for (NodePlan broker : brokers()) {
            for (int port : List.of(broker.listenPort(), broker.listenPort() - 2)) {
                assertOnlyAnswered(port, Set.of(TriadCode.NODE_STATUS));

                Command view = EveryRequest.request(RequestCode.VIEW_MESSAGE_BY_ID, brokerName, position);
                assertTrue(textOf(withCertificate.ask(port, signed(view, access.credentials())))
                        .contains(MESSAGE));
            }
        }
    }

    @Test
    void nameServerPort_answersOnlyReads() throws Exception {
        assertOnlyAnswered(nameServer().listenPort(), SignatureGate.READ_ONLY);
    }

    /** @param open the codes that a caller with a certificate and without a user may send */
    private static void assertOnlyAnswered(int port, Set<Integer> open) throws Exception {
        List<Command> unsigned = EveryRequest.of(brokerName, position);
        List<Command> all = new ArrayList<>(unsigned);
        for (Command request : unsigned) {
            all.add(signed(request, new Credentials(access.credentials().accessKey(), "wrong")));
            all.add(signed(
                    request.copy().with(SendField.FORWARDED_FOR, "127.0.0.1:1"),
                    new Credentials(node.accessKey(), "wrong")));
        }
        List<@Nullable Command> answers = withCertificate.ask(port, all);
        for (int i = 0; i < all.size(); i++) {
            String what = "code " + all.get(i).code() + " at port " + port + ": " + answers.get(i);
            Command answer = Objects.requireNonNull(answers.get(i), what);
            assertEquals(!open.contains(all.get(i).code()), answer.code() == ResponseCode.NO_PERMISSION, what);
            assertNoSecret(textOf(answer), what);
        }

        for (Command request : unsigned) {
            Command answer = PLAIN.ask(port, request);
            assertTrue(answer == null || answer.code() == ResponseCode.NO_PERMISSION, request + ": " + answer);
            assertNoSecret(textOf(answer), "plain at port " + port);
        }
        // The handshake fails before a request is read, so one code stands for all.
        assertNull(withoutCertificate.ask(port, Command.request(TriadCode.NODE_STATUS)));
    }

    @Test
    void raftPorts_answerOnlyANodeCertificate() throws Exception {
        for (NodePlan broker : brokers()) {
            // These callers trust the Raft port's CA, so that it is the node that ends the handshake.
            Path ca = Path.of(setting(broker, "raftTlsTrustCertPath"));
            Caller member = Caller.overTls("a member", ca, Path.of(setting(broker, "raftTlsCertPath")));
            List<Caller> outsiders = List.of(
                    PLAIN,
                    Caller.overTls("no certificate", ca, null),
                    Caller.overTls(
                            "a client's certificate",
                            ca,
                            Path.of(access.environment().getOrDefault("TRIAD_TLS_CERT", ""))));
            assertEquals(
                    1,
                    member.send(broker.raftPort(), EveryRequest.raftRequest("Ping"), 1)
                            .length());

            for (String type : EveryRequest.RAFT_TYPES) {
                for (Caller outsider : outsiders) {
                    assertEquals(
                            "",
                            outsider.send(broker.raftPort(), EveryRequest.raftRequest(type), 1),
                            type + " from " + outsider);
                }
            }
        }
    }

    @Test
    void metricsPorts_showNoMessageAndNoSecret() throws Exception {
        for (NodePlan server : cluster.nodes()) {
            int port = awaitPort(server.logFile(), "event=metrics url=http://[^ ]*:(\\d+)/metrics");
            assertTrue(PLAIN.http(port, "GET", "/metrics", "").contains("# TYPE "));

            for (String path : List.of(
                    "/metrics",
                    "/healthz",
                    "/readyz",
                    "/",
                    "/../" + server.configFile().getFileName())) {
                for (String method : List.of("GET", "POST", "DELETE")) {
                    assertNoSecret(PLAIN.http(port, method, path, ""), method + " " + path);
                }
            }
        }
    }

    @Test
    void consolePort_showsAndChangesNothingBeforeASignIn() throws Exception {
        Path output = directory.resolve("console.txt");
        ProcessBuilder command = java(
                output,
                List.of(
                        "-cp",
                        System.getProperty("java.class.path"),
                        "io.triadmq.ops.cli.Triad",
                        "console",
                        "--port",
                        "0"),
                List.of("--tls-cert", setting(nameServer(), "tls.server.certPath")));
        command.environment().putAll(access.environment());
        command.environment().put("TRIAD_CONSOLE_ADMIN_PASSWORD", CONSOLE_PASSWORD);
        Process console = command.start();
        try {
            int port = awaitPort(output, "console: +https://[^ ]*:(\\d+)/");
            String query = "topic=" + TOPIC + "&key=k&name=" + USER + "&group=" + GROUP + "&body=x";
            assertTrue(withoutCertificate.http(port, "GET", "/sign-in", "").startsWith("HTTP/1.1 200"));
            assertFalse(PLAIN.http(port, "GET", "/topics", "").startsWith("HTTP"));

            for (String page : List.of(
                    "",
                    "failovers",
                    "topics",
                    "topics/" + TOPIC,
                    "groups",
                    "producers",
                    "messages",
                    "dead-letters",
                    "brokers",
                    "users",
                    "charts",
                    "confirm",
                    "change/send",
                    "change/delete-topic",
                    "change/delete-user")) {
                for (String method : List.of("GET", "POST")) {
                    String answer = withoutCertificate.http(port, method, "/" + page + "?" + query, query);
                    assertTrue(answer.matches("(?s)HTTP/1.1 (303|403).*"), method + " /" + page + ": " + answer);
                    assertNoSecret(answer, method + " /" + page);
                }
            }
        } finally {
            console.destroyForcibly().waitFor();
        }
    }

    @Test
    void stockMqadmin_changesTheNameServer_onlyWithAnAdministratorsCredentials() throws Exception {
        List<String> put = List.of("updateKvConfig", "-s", "tools", "-k", "k", "-v", "by-mqadmin");

        String refusal = mqadmin(new Credentials(USER, PASSWORD), put);
        assertTrue(refusal.contains("has no right to UPDATE on Cluster"), refusal);
        assertEquals(
                List.of(Map.of()), List.copyOf(admin.keyValues().list("tools").values()));

        String success = mqadmin(access.credentials(), put);
        assertEquals(
                List.of(Map.of("k", "by-mqadmin")),
                List.copyOf(admin.keyValues().list("tools").values()),
                success);
    }

    /** Runs RocketMQ 5.5's tool with the credentials in its {@code conf/tools.yml}, and returns what it printed. */
    private static String mqadmin(Credentials user, List<String> arguments) throws Exception {
        Path home = directory.resolve("mqadmin");
        Files.writeString(
                Files.createDirectories(home.resolve("conf")).resolve("tools.yml"),
                "accessKey: '" + user.accessKey() + "'\nsecretKey: '" + user.secretKey() + "'\n");
        Path libraries =
                Path.of("../../chaos-tests/clients/mqadmin-5.5.1/target/lib").toAbsolutePath();
        List<String> options = new ArrayList<>(access.stockOptions());
        options.addAll(List.of("-Duser.home=" + home, "-Drocketmq.home.dir=" + home, "-cp", libraries + "/*"));
        options.add("org.apache.rocketmq.tools.command.MQAdminStartup");
        Path output = home.resolve("output.txt");
        String printed = "";
        // The tool's own timeouts of a few seconds include a TLS handshake in a cold JVM.
        for (int attempt = 0;
                attempt < 5 && (attempt == 0 || printed.matches("(?s).*Remoting\\w+Exception.*"));
                attempt++) {
            Process tool = java(output, options, arguments).start();
            try {
                assertTrue(tool.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS));
            } finally {
                tool.destroyForcibly();
            }
            printed = Files.readString(output);
        }
        return printed;
    }

    @Test
    void storesAndLogs_holdNoPassword() throws Exception {
        for (NodePlan server : cluster.nodes()) {
            List<Path> files = new ArrayList<>(List.of(server.logFile(), server.outputFile()));
            if (server.isBroker()) {
                try (Stream<Path> store = Files.walk(server.storeDirectory().resolve("commitlog"))) {
                    store.filter(Files::isRegularFile).forEach(files::add);
                }
            }
            boolean foundMessage = false;
            for (Path file : files) {
                String content = Files.readString(file, StandardCharsets.ISO_8859_1);
                foundMessage |= content.contains(MESSAGE);
                assertNoSecret(content.replace(MESSAGE, ""), file.toString());
            }
            assertEquals(server.isBroker(), foundMessage, "the search reads the log of " + server.name());
        }
    }

    private static ProcessBuilder java(Path output, List<String> start, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1"));
        command.addAll(1, JvmSpec.ACCESS_OPTIONS);
        command.addAll(start);
        command.addAll(arguments);
        command.addAll(List.of("-n", cluster.nameServerAddresses()));
        return new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
    }

    /** The port in the last line of a server's output that matches. */
    private static int awaitPort(Path output, String pattern) throws Exception {
        Pattern line = Pattern.compile(pattern);
        String text = Waiter.within(PATIENCE)
                .everyMillis(50)
                .await()
                .until(() -> Files.readString(output), line.asPredicate());
        return line.matcher(text)
                .results()
                .mapToInt(found -> Integer.parseInt(found.group(1)))
                .reduce((earlier, later) -> later)
                .orElseThrow();
    }

    private static void assertNoSecret(String text, String where) {
        secrets.forEach(secret -> assertFalse(text.contains(secret), "a secret in " + where));
    }

    private static String textOf(@Nullable Command answer) {
        byte[] body = answer == null ? null : answer.body();
        return answer + (body == null ? "" : new String(body, StandardCharsets.ISO_8859_1));
    }

    private static Command signed(Command request, Credentials user) {
        return RequestSignature.sign(request, user.accessKey(), user.secretKey());
    }

    private static String setting(NodePlan server, String key) throws IOException {
        Properties settings = new Properties();
        settings.load(new StringReader(Files.readString(server.configFile())));
        return Objects.requireNonNull(settings.getProperty(key), key);
    }

    private static List<NodePlan> brokers() {
        return cluster.brokersOf(brokerName);
    }

    private static NodePlan nameServer() {
        return cluster.nodes().stream()
                .filter(server -> !server.isBroker())
                .findFirst()
                .orElseThrow();
    }
}
