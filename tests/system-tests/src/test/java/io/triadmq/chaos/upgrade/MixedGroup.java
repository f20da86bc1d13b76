package io.triadmq.chaos.upgrade;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.admin.Admin;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cluster.DirectoryTree;
import io.triadmq.ops.cluster.JvmSpec;
import io.triadmq.ops.cluster.LeashedMain;
import io.triadmq.ops.cluster.NodeProbe;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.ops.deploy.OutputDirectory;
import io.triadmq.ops.security.CertificateAuthority;
import io.triadmq.ops.security.ClientAccess;
import io.triadmq.ops.security.ClusterSecrets;
import io.triadmq.ops.security.SecureNode;
import io.triadmq.protocol.catalog.CatalogStatus;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.testing.TestPorts;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/**
 * A broker group, by default of three nodes. Each is a process of the released or of the current version. A cluster's first
 * broker group also runs the NameServer. All processes end with this JVM. Used by one thread.
 */
final class MixedGroup implements AutoCloseable {
    static final String NAME = "broker-a";
    static final int NODES = 3;
    static final int SEGMENT_BYTES = 1 << 20;
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final String HOST = "127.0.0.1";
    private static final String NAME_SERVER = "namesrv";

    enum Version {
        RELEASED,
        CURRENT
    }

    /** How a process ended. */
    record Ended(int exitCode, String output) {}

    private final String groupName;
    private final int nodes;
    private final Path directory;
    private final String releasedClassPath;
    private final JvmSpec jvm = JvmSpec.likeThisOne();
    private final RpcClient rpc;
    private final NodeProbe probe;

    /** Both are null for a group without TLS and authentication. */
    private final ClusterSecrets secrets;

    private final ClientAccess access;
    private final Map<String, Process> processes = new HashMap<>();

    /** Client ports follow from here, then Raft ports, and last the NameServer's. */
    private final int firstPort;

    private final String nameServer;
    private String archiveSetting = "";

    MixedGroup(Path directory, String releasedClassPath) throws IOException {
        this(directory, releasedClassPath, false);
    }

    /** @param secure with mutual TLS on every port, authentication, authorization and a cluster key */
    MixedGroup(Path directory, String releasedClassPath, boolean secure) throws IOException {
        this(directory, releasedClassPath, secure, NODES);
    }

    MixedGroup(Path directory, String releasedClassPath, boolean secure, int nodes) throws IOException {
        this.groupName = NAME;
        this.nodes = nodes;
        this.firstPort = TestPorts.freeRange(2 * nodes + 1);
        this.nameServer = HOST + ":" + (firstPort + 2 * nodes);
        this.directory = directory;
        this.releasedClassPath = releasedClassPath;
        secrets = secure ? ClusterSecrets.generate() : null;
        access = secure ? ClientAccess.of(secrets, directory) : null;
        if (secure) {
            new OutputDirectory(directory).write(access.files(secrets, "", CertificateAuthority.DEFAULT_VALIDITY));
        }
        rpc = connect(access);
        probe = new NodeProbe(rpc);
    }

    /** Another broker group in the cluster of {@code first}. */
    MixedGroup(MixedGroup first, String groupName) throws IOException {
        this.groupName = groupName;
        nodes = first.nodes;
        firstPort = TestPorts.freeRange(2 * nodes + 1);
        nameServer = first.nameServer;
        directory = first.directory.resolve(groupName);
        releasedClassPath = first.releasedClassPath;
        secrets = first.secrets;
        access = first.access;
        rpc = connect(access);
        probe = new NodeProbe(rpc);
    }

    private static RpcClient connect(ClientAccess access) {
        return access == null ? RpcClients.create() : RpcClients.create(access.credentials(), access.tls());
    }

    String name() {
        return groupName;
    }

    Admin admin() throws Exception {
        awaitReachable();
        return access == null
                ? new Admin(nameServer(), TIMEOUT)
                : new Admin(nameServer(), TIMEOUT, access.credentials(), access.tls());
    }

    /** Returns when the NameServer knows the group and every node accepts the user. */
    void awaitReachable() throws Exception {
        for (int node = 0; node < nodes; node++) {
            int member = node;
            await(
                    id(node) + " to accept the user",
                    () -> ask(member, Command.request(RequestCode.GET_BROKER_RUNTIME_INFO))
                                    .code()
                            == ResponseCode.SUCCESS);
        }
        await(
                "the NameServer to know the group",
                () -> probe.groupsKnownTo(nameServer())
                        .map(groups -> groups.get(groupName))
                        .filter(members -> members.containsKey(0L))
                        .isPresent());
    }

    Producer producer() {
        var builder = Producer.builder("writers").nameServers(nameServer()).sendTimeout(Duration.ofSeconds(60));
        access().ifPresent(user -> builder.credentials(user.credentials()).tls(user.tls()));
        return builder.build();
    }

    Optional<ClientAccess> access() {
        return Optional.ofNullable(access);
    }

    /** Applies to the nodes that start afterwards. */
    void archiveTo(Path archive) throws IOException {
        archiveSetting = "archiveUrl=" + Files.createDirectories(archive) + "\narchiveInterval=1000";
    }

    void startAll(Version version) throws IOException {
        if (groupName.equals(NAME)) {
            startNameServer(version);
        }
        for (int node = 0; node < nodes; node++) {
            start(node, version);
        }
    }

    void replaceNameServer(Version version) throws Exception {
        stop(NAME_SERVER);
        startNameServer(version);
    }

    void startNameServer(Version version) throws IOException {
        String settings = "bindAddress=" + HOST + "\nlistenPort=" + (firstPort + 2 * nodes) + "\n";
        launch(NAME_SERVER, version, "io.triadmq.nameserver.NameServerMain", settings);
    }

    /** Returns at once. {@code moreSettings} replace the usual ones of the same key. */
    void start(int node, Version version, String... moreSettings) throws IOException {
        List<String> peers = new ArrayList<>();
        for (int peer = 0; peer < nodes; peer++) {
            peers.add(id(peer) + "-" + HOST + ":" + raftPort(peer));
        }
        String settings = String.join(
                "\n",
                "brokerName=" + groupName,
                "brokerIP1=" + HOST,
                "bindAddress=" + HOST,
                "listenPort=" + (firstPort + node),
                "vipChannelEnable=false",
                "namesrvAddr=" + nameServer(),
                "dLegerPeers=" + String.join(";", peers),
                "dLegerSelfId=" + id(node),
                "storePathRootDir=" + store(node),
                "mappedFileSizeCommitLog=" + SEGMENT_BYTES,
                "electionTimeout=2000",
                "transactionCheckInterval=2000",
                "transactionCheckMax=10000",
                archiveSetting,
                String.join("\n", moreSettings));
        Map<String, String> lineByKey = new LinkedHashMap<>();
        settings.lines().forEach(line -> lineByKey.put(line.replaceFirst("=.*", ""), line));
        launch(id(node), version, "io.triadmq.broker.BrokerMain", String.join("\n", lineByKey.values()));
    }

    private void launch(String name, Version version, String main, String settings) throws IOException {
        Path home = Files.createDirectories(directory.resolve(name));
        Path config = Files.writeString(home.resolve("settings.conf"), settings + "\n" + securitySettings(name, home));
        List<String> command = java(version);
        command.add("-Dtriad.log.dir=" + home);
        command.add("-Dtriad.log.name=server");
        command.add("-Dlogback.configurationFile=io/triadmq/ops/logback-server.xml");
        command.addAll(List.of(LeashedMain.class.getName(), main, "-c", config.toString()));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(Redirect.to(output(name).toFile()));
        processes.put(name, builder.start());
    }

    /** Writes the certificates and keys that the returned settings name. */
    private String securitySettings(String name, Path home) throws IOException {
        if (secrets == null) {
            return "";
        }
        SecureNode node = SecureNode.of(name, !name.equals(NAME_SERVER), List.of(), Map.of());
        new OutputDirectory(home).write(secrets.filesOf(node, home, CertificateAuthority.DEFAULT_VALIDITY));
        return ClientAccess.propertiesText(secrets.settings(node, home.toString()));
    }

    private List<String> java(Version version) {
        List<String> command = new ArrayList<>(List.of(
                jvm.javaHome().resolve("bin/java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                // RocksDB unpacks its library there, and a killed process leaves it behind.
                "-Djava.io.tmpdir=" + directory,
                "-cp",
                version == Version.RELEASED ? releasedClassPath : jvm.classPath()));
        command.addAll(1, JvmSpec.ACCESS_OPTIONS);
        return command;
    }

    /** Runs a command of {@code triad} against this group. */
    Ended triad(Version version, String... arguments) throws Exception {
        List<String> command = java(version);
        command.add("io.triadmq.ops.cli.Triad");
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output("triad").toFile());
        builder.environment().put("NAMESRV_ADDR", nameServer());
        access().ifPresent(user -> builder.environment().putAll(user.environment()));
        processes.put("triad", builder.start());
        return awaitEnd("triad");
    }

    void stop(int node) throws Exception {
        stop(id(node));
    }

    void kill(int node) throws Exception {
        processes.get(id(node)).destroyForcibly();
        awaitEnd(id(node));
    }

    /** SIGTERM. The handle leaves standard input open, whose end would halt the server. */
    private void stop(String name) throws Exception {
        processes.get(name).toHandle().destroy();
        awaitEnd(name);
    }

    Ended awaitEnd(String name) throws Exception {
        Process process = processes.get(name);
        assertTrue(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS), name + " did not end");
        processes.remove(name);
        return new Ended(process.exitValue(), Files.readString(output(name)));
    }

    void wipe(int node) {
        DirectoryTree.delete(store(node));
    }

    /** Waits until the group has a leader, and all nodes vote and have applied what it had committed. */
    void awaitHealthy() throws Exception {
        long committed = awaitStatus(leader()).committedIndex();
        for (int node = 0; node < nodes; node++) {
            int member = node;
            await(
                    id(node) + " to catch up",
                    () -> status(member)
                            .filter(status -> status.serving() || status.role().equals("FOLLOWER"))
                            .filter(status -> status.leaderId() != null && status.appliedIndex() >= committed)
                            .isPresent());
        }
    }

    /** Waits until the group is healthy at this feature level. */
    void awaitLevel(int level) throws Exception {
        await("feature level " + level, () -> awaitStatus(leader()).featureLevel() == level);
        awaitHealthy();
    }

    /**
     * Waits until the registered broker groups share a catalog with an owner. Data that is stored earlier
     * counts as an older release's, and a deletion does not go to the trash.
     */
    void awaitCatalog(Admin admin) throws Exception {
        await("a catalog with an owner", () -> {
            Map<String, Optional<CatalogStatus>> copies = admin.catalog().status();
            return copies.containsKey(groupName)
                    && copies.values().stream()
                            .allMatch(copy -> copy.filter(status -> status.ownership() != null
                                            && status.members().containsAll(copies.keySet()))
                                    .isPresent());
        });
    }

    int leader() throws Exception {
        int[] leader = {0};
        await("a leader", () -> {
            leader[0] = (leader[0] + 1) % nodes;
            return leads(leader[0]);
        });
        return leader[0];
    }

    boolean leads(int node) throws InterruptedException {
        return status(node).filter(NodeStatus::serving).isPresent();
    }

    Optional<NodeStatus> status(int node) throws InterruptedException {
        return probe.status(address(node));
    }

    NodeStatus awaitStatus(int node) throws Exception {
        List<NodeStatus> answers = new ArrayList<>();
        await("the status of " + id(node), () -> status(node).map(answers::add).isPresent());
        return answers.get(0);
    }

    Command ask(int node, Command request) {
        return rpc.invoke(address(node), request, TIMEOUT).join();
    }

    /** Fails at once when a process ends by itself. */
    void await(String what, Callable<Boolean> condition) throws Exception {
        Waiter.within(TIMEOUT).everyMillis(50).until(() -> what + "; see " + directory, () -> {
            if (condition.call()) {
                return true;
            }
            for (Map.Entry<String, Process> process : processes.entrySet()) {
                if (!process.getValue().isAlive()) {
                    throw new AssertionError(
                            process.getKey() + " ended: " + Files.readString(output(process.getKey())));
                }
            }
            return false;
        });
    }

    static String id(int node) {
        return "n" + node;
    }

    String address(int node) {
        return HOST + ":" + (firstPort + node);
    }

    int raftPort(int node) {
        return firstPort + nodes + node;
    }

    String nameServer() {
        return nameServer;
    }

    Path config(int node) {
        return directory.resolve(id(node)).resolve("settings.conf");
    }

    Path store(int node) {
        return directory.resolve(id(node)).resolve("store");
    }

    private Path output(String name) {
        return directory.resolve(name + ".out");
    }

    @Override
    public void close() {
        processes.values().forEach(Process::destroyForcibly);
        processes.values().forEach(process -> process.onExit().join());
        rpc.close();
    }
}
