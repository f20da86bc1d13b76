package io.triadmq.bench.cluster;

import io.triadmq.ops.security.ClientAccess;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.protocol.transport.RpcClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Apache RocketMQ as released: one name server and a broker group, JVM flags as its start scripts set them. */
public final class RocketMqCluster implements Cluster {
    static final String GROUP = "broker-a";

    /** What runserver.sh and runbroker.sh give a JVM, but the heap; the last three options open the JDK modules that it uses. */
    private static final List<String> JVM_FLAGS = List.of(
            "-XX:+UseG1GC",
            "-XX:G1HeapRegionSize=16m",
            "-XX:G1ReservePercent=25",
            "-XX:InitiatingHeapOccupancyPercent=30",
            "-XX:SoftRefLRUPolicyMSPerMB=0",
            "-XX:-OmitStackTraceInFastThrow",
            "-XX:+AlwaysPreTouch",
            "-XX:MaxDirectMemorySize=2g",
            "-XX:-UseBiasedLocking",
            "-XX:+IgnoreUnrecognizedVMOptions",
            "--add-opens=java.base/java.nio=ALL-UNNAMED",
            "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
            "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED");

    private final RocketMqSetUp setUp;
    private final boolean syncFlush;
    private final String version;
    private final String heap;
    private final Path directory;
    private final String classPath;
    private final List<RocketMqPorts> ports;
    private final ServerProcess nameServer;
    private final String nameServerAddress;
    private final List<ServerProcess> brokers = new ArrayList<>();
    private final BrokerTable table;
    private final @Nullable RocketMqSecurity security;
    private final @Nullable RocketMqController controller;
    /** The proxy's gRPC port; its remoting port is the next one. 0 without a proxy. */
    private final int proxyPort;

    private int killed = -1;

    /**
     * Starts all processes.
     *
     * @param libraries directory with the released jars
     * @param ownClasses jar or directory with {@link Leash}
     * @param heap of each broker, for example {@code 1g}
     */
    public RocketMqCluster(
            RocketMqSetUp setUp,
            boolean syncFlush,
            String version,
            String heap,
            Path libraries,
            String ownClasses,
            Path directory,
            RpcClient rpc,
            Links links)
            throws IOException {
        this.setUp = setUp;
        this.syncFlush = syncFlush;
        this.version = version;
        this.heap = heap;
        this.directory = Files.createDirectories(directory);
        this.classPath = libraries.resolve("*") + ":" + ownClasses;
        PortBlocks blocks = new PortBlocks();
        int nameServerPort = blocks.take(1);
        nameServerAddress = RocketMqPorts.HOST + ":" + nameServerPort;
        ports = IntStream.range(0, setUp.nodes())
                .mapToObj(i -> new RocketMqPorts(blocks.take(RocketMqPorts.BLOCK)))
                .toList();
        for (RocketMqPorts each : ports) {
            links.carry(setUp.isDledger() ? each.dledger() : each.replication());
        }
        proxyPort = setUp.hasProxy() ? blocks.take(2) : 0;
        security = setUp.isSecure() ? new RocketMqSecurity(directory.resolve("security")) : null;
        RpcClient admitted = security == null ? rpc : security.rpc();
        table = new BrokerTable(admitted, nameServerAddress, GROUP);
        controller = setUp.hasController() ? new RocketMqController(admitted, blocks.take(1)) : null;
        nameServer = startNameServer(nameServerPort);
        for (int i = 0; i < setUp.nodes(); i++) {
            brokers.add(startBroker(i));
        }
    }

    private ServerProcess startNameServer(int port) throws IOException {
        Map<String, String> settings =
                new HashMap<>(Map.of("listenPort", Integer.toString(port), "bindAddress", RocketMqPorts.HOST));
        if (controller != null) {
            settings.putAll(controller.nameServerSettings(directory.resolve("controller")));
        }
        return server("namesrv", "256m", List.of("org.apache.rocketmq.namesrv.NamesrvStartup", "-c"), settings);
    }

    private ServerProcess startBroker(int index) throws IOException {
        String peers = IntStream.range(0, ports.size())
                .mapToObj(i ->
                        "n" + i + "-" + RocketMqPorts.HOST + ":" + ports.get(i).dledger())
                .collect(Collectors.joining(";"));
        Map<String, String> settings = setUp.settings(index, ports.get(index), peers, syncFlush);
        Path store = directory.resolve("n" + index).resolve("store");
        settings.put("storePathRootDir", store.toString());
        settings.put("storePathCommitLog", store.resolve("commitlog").toString());
        settings.put("namesrvAddr", nameServerAddress);
        if (controller != null) {
            settings.put("controllerAddr", controller.address());
        }
        if (security != null) {
            settings.putAll(security.brokerSettings());
        }
        List<String> main = index == 0 && setUp.hasProxy()
                ? proxyInLocalMode()
                : List.of("org.apache.rocketmq.broker.BrokerStartup", "-c");
        return server("n" + index, heap, main, settings);
    }

    /** What {@code mqbroker --enable-proxy} runs. */
    private List<String> proxyInLocalMode() throws IOException {
        Path file = directory.resolve("rmq-proxy.json");
        JsonMappers.plain()
                .writeValue(
                        file.toFile(),
                        Map.of(
                                "rocketMQClusterName",
                                RocketMqSetUp.CLUSTER,
                                "namesrvAddr",
                                nameServerAddress,
                                "grpcServerPort",
                                proxyPort,
                                "remotingListenPort",
                                proxyPort + 1));
        return List.of("org.apache.rocketmq.proxy.ProxyStartup", "-pm", "local", "-pc", file.toString(), "-bc");
    }

    /** @param main the main class and its arguments, up to the option that names the file with {@code settings} */
    private ServerProcess server(String name, String heap, List<String> main, Map<String, String> settings)
            throws IOException {
        Path home = Files.createDirectories(directory.resolve(name));
        Path configuration = home.resolve("server.conf");
        Files.write(
                configuration,
                settings.entrySet().stream()
                        .map(entry -> entry.getKey() + "=" + entry.getValue())
                        .toList());
        List<String> arguments = new ArrayList<>(List.of("-Xms" + heap, "-Xmx" + heap));
        arguments.addAll(JVM_FLAGS);
        if (security != null) {
            arguments.addAll(security.jvmFlags());
        }
        arguments.add("-Duser.home=" + home);
        arguments.add("-Djava.io.tmpdir=" + home);
        arguments.add("-cp");
        arguments.add(classPath);
        return new ServerProcess(
                name,
                arguments,
                Stream.concat(main.stream(), Stream.of(configuration.toString()))
                        .toList(),
                Map.of("ROCKETMQ_HOME", home.toString(), "ROCKSDB_SHAREDLIB_DIR", home.toString()),
                home);
    }

    @Override
    public String setUp() {
        return "Apache RocketMQ " + version + ", " + setUp.words() + ", " + (syncFlush ? "SYNC_FLUSH" : "ASYNC_FLUSH")
                + ", heap " + heap + " per broker";
    }

    @Override
    public String nameServers() {
        return nameServerAddress;
    }

    @Override
    public String grpcEndpoints() {
        if (proxyPort == 0) {
            throw new IllegalStateException(setUp + " has no proxy, so it serves no gRPC");
        }
        return RocketMqPorts.HOST + ":" + proxyPort;
    }

    @Override
    public void createGroupAtStart(String group, String topic, int queues) throws Exception {
        table.createGroupAtStart(group, topic, queues);
    }

    @Override
    public List<Long> pids() {
        List<Long> pids = new ArrayList<>(List.of(nameServer.pid()));
        pids.addAll(brokerPids());
        return pids;
    }

    @Override
    public List<Long> brokerPids() {
        return brokers.stream()
                .filter(ServerProcess::isAlive)
                .map(ServerProcess::pid)
                .toList();
    }

    @Override
    public int replicas() {
        return setUp.nodes();
    }

    @Override
    public long commitLogBytes() throws Exception {
        return table.commitLogEnd();
    }

    @Override
    public Path directory() {
        return directory;
    }

    @Override
    public boolean failsOver() {
        return setUp.isDledger() || setUp.hasController();
    }

    @Override
    public void awaitReady(Duration patience) throws Exception {
        table.await(
                addresses -> {
                    brokers.forEach(ServerProcess::checkAlive);
                    return addresses.containsKey(0L) && addresses.size() == setUp.nodes() && proxyListens();
                },
                patience,
                setUp + " is not ready");
        awaitInSync(patience);
        if (security != null) {
            SecurityCheck.run(table.leader(), security.access());
        }
    }

    @Override
    public void awaitInSync(Duration timeout) throws InterruptedException {
        if (controller != null) {
            controller.awaitInSync(ports.stream().map(RocketMqPorts::address).toList(), timeout);
        }
    }

    @Override
    public Optional<ClientAccess> clientAccess() {
        return Optional.ofNullable(security).map(RocketMqSecurity::access);
    }

    /** The proxy opens its port after its broker has registered. True without a proxy. */
    private boolean proxyListens() {
        return proxyPort == 0 || PortBlocks.listens(proxyPort);
    }

    @Override
    public long killLeader() throws Exception {
        String leader = leaderOf(table.addresses());
        killed = IntStream.range(0, ports.size())
                .filter(i -> ports.get(i).address().equals(leader))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no leader to kill, the name server says " + leader));
        long now = System.nanoTime();
        brokers.get(killed).kill();
        return now;
    }

    @Override
    public long awaitNewLeader(Duration patience) throws Exception {
        String dead = ports.get(killed).address();
        return table.await(
                addresses -> {
                    String leader = leaderOf(addresses);
                    return leader != null && !leader.equals(dead);
                },
                patience,
                "no new leader");
    }

    @Override
    public void restartKilled() throws Exception {
        brokers.get(killed).restart();
        killed = -1;
    }

    private static @Nullable String leaderOf(Map<Long, String> addresses) {
        return addresses.get(0L);
    }

    @Override
    public void close() throws Exception {
        for (ServerProcess broker : brokers) {
            broker.kill();
        }
        nameServer.kill();
        if (security != null) {
            security.close();
        }
    }
}
