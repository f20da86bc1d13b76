package io.triadmq.chaos.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.Broker;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.client.Credentials;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.produce.Producer;
import io.triadmq.nameserver.NameServer;
import io.triadmq.nameserver.NameServerConfig;
import io.triadmq.ops.cli.InProcessTriad;
import io.triadmq.ops.cluster.DirectoryTree;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.ops.security.ClientAccess;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.testing.TestPorts;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.function.Executable;

/** Runs this version on an unpacked sample, in this JVM, on new ports, and with authentication and authorization. */
final class SampleCluster implements AutoCloseable {
    static final Credentials ADMIN = new Credentials("admin", Sample.password("admin"));
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final String HOST = "127.0.0.1";

    private final Path directory;
    private final NameServer nameServer;
    private final Admin admin;
    private final Map<String, Map<String, String>> settings = new TreeMap<>();
    private final Map<String, Broker> brokers = new TreeMap<>();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();

    SampleCluster(Sample sample, Path directory) throws Exception {
        this.directory = directory;
        sample.unpack(directory);
        nameServer = NameServer.start(new NameServerConfig(HOST, TestPorts.freePort(), 5_000));
        admin = new Admin(nameServer(), Duration.ofSeconds(10), ADMIN);
        Stream.of(MixedGroup.NAME, "broker-b")
                .filter(name -> Files.exists(directory.resolve(name)))
                .forEach(name -> settings.put(name, settingsOf(name)));
    }

    private Map<String, String> settingsOf(String brokerGroup) {
        int port = TestPorts.freeRange(2);
        Map<String, String> keys = new HashMap<>();
        keys.put("brokerName", brokerGroup);
        keys.put("brokerIP1", HOST);
        keys.put("bindAddress", HOST);
        keys.put("listenPort", Integer.toString(port));
        keys.put("vipChannelEnable", "false");
        keys.put("namesrvAddr", nameServer());
        keys.put("dLegerPeers", "n0-" + HOST + ":" + (port + 1));
        keys.put("dLegerSelfId", "n0");
        keys.put("storePathRootDir", directory.resolve(brokerGroup).toString());
        keys.put("mappedFileSizeCommitLog", Integer.toString(Sample.SEGMENT_BYTES));
        keys.put("transactionCheckInterval", "200");
        keys.put("authorizationEnabled", "true");
        keys.put("innerClientAuthenticationCredentials", "{\"accessKey\":\"nodes\",\"secretKey\":\"secret-of-nodes\"}");
        // A sample outlives the longest retention, so the test keeps away from the hour and the disk use at which it
        // applies.
        keys.put("fileReservedTime", Integer.toString(Sample.RETENTION_HOURS));
        keys.put(
                "deleteWhen",
                Integer.toString(
                        LocalTime.now(ZoneId.systemDefault()).plusHours(12).getHour()));
        keys.put("diskMaxUsedSpaceRatio", "95");
        if (Files.exists(directory.resolve("cluster.key"))) {
            keys.put("clusterKeyFile", directory.resolve("cluster.key").toString());
        }
        return keys;
    }

    /** For commands, which take their user from the environment. */
    void serveEverybody() {
        settings.values()
                .forEach(keys -> keys.keySet()
                        .removeAll(List.of("authorizationEnabled", "innerClientAuthenticationCredentials")));
    }

    void deleteState() {
        settings.keySet().forEach(name -> DirectoryTree.delete(directory.resolve(name + "/state")));
    }

    /** Replaces the store by the sample's {@code backup} or {@code archive}. */
    void restore(String source) throws IOException {
        DirectoryTree.delete(directory.resolve(MixedGroup.NAME));
        String from = directory.resolve(source).toString();
        triad("backup", "verify", from);
        triad("backup", "restore", from, "--replace", "-c", configFile(MixedGroup.NAME));
    }

    void verifyStores() throws IOException {
        for (String name : settings.keySet()) {
            triad("store", "verify", "-c", configFile(name));
        }
    }

    private String configFile(String brokerGroup) throws IOException {
        String text = ClientAccess.propertiesText(settings.get(brokerGroup));
        return Files.writeString(directory.resolve(brokerGroup + ".conf"), text).toString();
    }

    private static void triad(String... arguments) {
        InProcessTriad.Result result = InProcessTriad.run(arguments);
        assertEquals(0, result.exitCode(), result::toString);
    }

    void start() throws IOException {
        for (String name : settings.keySet()) {
            start(name);
        }
    }

    void start(String brokerGroup) throws IOException {
        brokers.put(brokerGroup, Broker.start(BrokerConfig.of(settings.get(brokerGroup), directory), failures::add));
    }

    void stop(String brokerGroup) {
        brokers.remove(brokerGroup).close();
    }

    void stop() {
        List.copyOf(brokers.keySet()).forEach(this::stop);
    }

    /**
     * Returns when every broker group is at the newest level, and all share a catalog with an owner. A broker group rightly stays at
     * its level once its sample's backlog is older than the longest retention.
     */
    void finalizeUpgrade() {
        try (RpcClient rpc = RpcClients.create(ADMIN)) {
            for (Broker broker : brokers.values()) {
                eventually(() -> {
                    Command answer = rpc.invoke(
                                    broker.clientAddress(), Command.request(TriadCode.FINALIZE_UPGRADE), TIMEOUT)
                            .join();
                    if (!String.valueOf(answer.remark()).startsWith("backlogs hold expired messages")) {
                        assertEquals(FeatureLevel.KNOWN, broker.status().featureLevel(), answer::remark);
                    }
                });
            }
        }
        eventually(() -> assertEquals(
                brokers.size(),
                admin.catalog().status().values().stream()
                        .flatMap(status -> status.stream())
                        .filter(status -> status.ownership() != null)
                        .count(),
                "broker groups whose catalog has an owner"));
    }

    /** Repeats a check until it passes, because brokers refuse requests while they start and import. Throws its last failure. */
    void eventually(Executable check) {
        Throwable[] last = {null};
        boolean passed = Waiter.within(TIMEOUT).everyMillis(100).reaches(() -> {
            try {
                check.execute();
                return true;
            } catch (Throwable e) {
                last[0] = e;
                return !failures.isEmpty();
            }
        });
        assertEquals(List.of(), failures, "errors that end a broker");
        if (!passed) {
            throw new AssertionError(String.valueOf(last[0]), last[0]);
        }
    }

    String nameServer() {
        return HOST + ":" + nameServer.port();
    }

    String setting(String key) {
        return admin.nodes()
                .settings(brokers.get(MixedGroup.NAME).clientAddress())
                .get(key);
    }

    Producer producer() {
        return Producer.builder("writers")
                .nameServers(nameServer())
                .credentials(ADMIN)
                .sendTimeout(TIMEOUT)
                .build();
    }

    Admin admin() {
        return admin;
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    @Override
    public void close() {
        admin.close();
        stop();
        nameServer.close();
    }
}
