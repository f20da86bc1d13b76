package io.triadmq.bench;

import io.triadmq.bench.cluster.Cluster;
import io.triadmq.bench.cluster.KafkaCluster;
import io.triadmq.bench.cluster.Links;
import io.triadmq.bench.cluster.RocketMqCluster;
import io.triadmq.bench.cluster.RocketMqSetUp;
import io.triadmq.bench.cluster.TriadCluster;
import io.triadmq.bench.load.LoadGenerator;
import io.triadmq.bench.report.Report;
import io.triadmq.bench.run.LoadClient;
import io.triadmq.bench.run.Row;
import io.triadmq.ops.load.Meter;
import io.triadmq.protocol.transport.RpcClient;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * A system in one flush mode.
 *
 * @param name for tables: {@link Report#OURS}, or as peers are chosen
 * @param peer how RocketMQ is set up; null: TriadMQ or Kafka
 */
record SystemUnderTest(String name, @Nullable RocketMqSetUp peer, boolean isSyncFlush) {
    /** TriadMQ with its default settings. */
    static final SystemUnderTest OURS = new SystemUnderTest(Report.OURS, null, false);

    /** TriadMQ as a group of one node: beside it, three show what their agreement costs. */
    private static final String SINGLE = "single";

    /** Also the name of the directory with its libraries. */
    private static final String KAFKA = "kafka";

    /** The peers that are not RocketMQ. */
    private static final List<String> OTHER_PEERS = List.of(
            KAFKA, Report.KAFKA_SECURE, SINGLE, Report.OURS_SECURE, Report.OURS_TWO_SITES, Report.OURS_ONE_SITE);

    private static final String KAFKA_CLIENT = "io.triadmq.bench.kafka.KafkaStockClient";

    /** No linger suits synchronous senders, and the default of 5 ms suits a stream. */
    private static final List<String> KAFKA_VARIANTS = List.of("linger.ms=0", "linger.ms=5");

    /** Kafka compresses in the producer, and larger batches compress better. */
    private static final List<String> KAFKA_JSON_VARIANTS = List.of(
            "compression.type=zstd", "compression.type=zstd,compression.zstd.level=1,batch.size=131072", "linger.ms=5");

    /** The other rows need a feature or a protocol of RocketMQ, or a single leader. */
    private static final Set<Row> KAFKA_ROWS = Set.of(
            Row.SYNC_1_1K,
            Row.SYNC_2_1K,
            Row.SYNC_32_1K,
            Row.SYNC_64_1K,
            Row.SYNC_32_128B,
            Row.SYNC_128_1K,
            Row.SYNC_128_128B,
            Row.ASYNC_1K,
            Row.ASYNC_128B,
            Row.ORDERED_SYNC_1K,
            Row.ORDERED_ASYNC_1K,
            Row.BATCH_1K,
            Row.E2E_500,
            Row.CONSUME_1K,
            Row.ORDERED_BACKLOG_1K,
            Row.FIXED_RATE_1K,
            Row.ZONES_1K,
            Row.NARROW_JSON_1K,
            Row.KEYED_64_128B,
            Row.ONCE_1K,
            Row.IDLE);

    private static final String PEER_VERSION = "5.5.1";
    private static final String STOCK_CLIENT = "io.triadmq.bench.stock.StockClient";
    private static final String GRPC_CLIENT = "io.triadmq.bench.grpc.GrpcSdkClient";

    /** Directories that {@code bench/run} fills beside the peer's libraries, from the POMs of the same names. */
    private static final String PROXY_LIBRARIES = "rocketmq-proxy";

    private static final String GRPC_SDK_LIBRARIES = "grpc-sdk";

    /**
     * The systems of a run, in its order: ours first in each flush mode.
     *
     * @throws IllegalArgumentException if a peer is unknown
     */
    static List<SystemUnderTest> choose(boolean ours, List<String> peers, List<Boolean> flushModes) {
        List<SystemUnderTest> systems = new ArrayList<>();
        for (boolean syncFlush : flushModes) {
            if (ours) {
                systems.add(new SystemUnderTest(Report.OURS, null, syncFlush));
            }
            for (String peer : peers) {
                RocketMqSetUp setUp = OTHER_PEERS.contains(peer) ? null : rocketMq(peer);
                if (Report.isKafka(peer)) {
                    // Kafka relies on replication instead of fsync. It runs once, as the peer of both flush modes.
                    if (syncFlush == flushModes.getFirst()) {
                        systems.add(new SystemUnderTest(peer, null, false));
                    }
                } else if (!syncFlush || setUp == null || !setUp.isDledger()) { // DLedger ignores SYNC_FLUSH
                    systems.add(new SystemUnderTest(peer, setUp, syncFlush));
                }
            }
        }
        return systems;
    }

    private static RocketMqSetUp rocketMq(String peer) {
        List<String> names = new ArrayList<>();
        for (RocketMqSetUp setUp : RocketMqSetUp.values()) {
            String name = setUp.name().toLowerCase(Locale.ROOT).replace('_', '-');
            if (name.equalsIgnoreCase(peer.replace('_', '-'))) {
                return setUp;
            }
            names.add(name);
        }
        names.addAll(OTHER_PEERS);
        throw new IllegalArgumentException("no peer '" + peer + "'; the peers are " + String.join(", ", names));
    }

    private boolean isKafka() {
        return Report.isKafka(name);
    }

    private boolean isOurs() {
        return name.equals(Report.OURS);
    }

    boolean isSecure() {
        return Report.isSecure(name);
    }

    /** Unique within a run, fit for a directory. */
    String key() {
        return name + (isSyncFlush ? "-sync" : "");
    }

    /** The directories of {@code bench/peers} whose jars these rows need, besides RocketMQ's. */
    List<String> libraries(List<Row> rows) {
        List<String> libraries = new ArrayList<>();
        if (isKafka()) {
            libraries.add(KAFKA);
        }
        if (peer != null && peer.hasProxy()) {
            libraries.add(PROXY_LIBRARIES);
        }
        if (rows.stream().anyMatch(Row::isGrpc)) {
            libraries.add(GRPC_SDK_LIBRARIES);
        }
        return libraries;
    }

    boolean measures(Row row) {
        if (name.equals(Report.KAFKA_SECURE) || peer == RocketMqSetUp.CONTROLLER_SECURE) {
            return row == Row.FIXED_RATE_1K;
        }
        if (isKafka()) {
            return KAFKA_ROWS.contains(row);
        }
        if (peer != null && peer.hasProxy() != row.isGrpc()) {
            return false; // only the proxy serves gRPC, and the plain pair has the other rows
        }
        if ((row.exceedsStockClient() || row.isHotRow()) && !Report.isOurs(name)) {
            return false;
        }
        if (isSecure()) {
            return row.takesTurns()
                    && !row.isGrpc()
                    && !row.isSlowApply(); // the other rows have further clients, which get no credentials
        }

        if (row.isScale()) {
            return isOurs() || name.equals(SINGLE);
        }
        if (row == Row.MANY_TOPICS || row.usesOutbox() || row.isSlowApply()) {
            return isOurs(); // compared with another row of our own
        }
        // The pair and a single node have nobody who takes over; batches make no difference to DLedger's election.
        return row != Row.FAILOVER
                || isOurs()
                || peer == RocketMqSetUp.DLEDGER
                || (peer != null && peer.hasController());
    }

    Cluster start(
            String heap, Path peerLibraries, Path directory, RpcClient rpc, Map<String, String> settings, Links links)
            throws Exception {
        if (isKafka()) {
            return new KafkaCluster(
                    isSecure(),
                    heap,
                    peerLibraries.resolveSibling(KAFKA),
                    locationOf(LoadGenerator.class),
                    directory,
                    links);
        }
        if (peer == null) {
            int nodes = switch (name) {
                case SINGLE -> 1;
                case Report.OURS_TWO_SITES -> 4;
                default -> 3;
            };
            Links between = name.equals(Report.OURS_ONE_SITE) ? Links.direct() : links;
            TriadCluster.SetUp setUp =
                    new TriadCluster.SetUp(nodes, isSyncFlush, isSecure(), !isSecure(), settings, between);
            return new TriadCluster(setUp, Build.own().jvm(heap), directory, rpc);
        }
        Path libraries = peer.hasProxy() ? peerLibraries.resolveSibling(PROXY_LIBRARIES) : peerLibraries;
        return new RocketMqCluster(
                peer,
                isSyncFlush,
                PEER_VERSION,
                heap,
                libraries,
                locationOf(LoadGenerator.class),
                directory,
                rpc,
                links);
    }

    /** The clients that load it with these rows: the same stock clients everywhere, and our own against TriadMQ. */
    List<LoadClient> clients(Path peerLibraries, List<Row> rows) {
        if (isKafka()) {
            return List.of(new LoadClient("stock", KAFKA_CLIENT, generatorWith(peerLibraries.resolveSibling(KAFKA)))
                    .withVariants(rows.stream()
                            .collect(Collectors.toMap(
                                    row -> row,
                                    row -> row == Row.NARROW_JSON_1K ? KAFKA_JSON_VARIANTS : KAFKA_VARIANTS))));
        }
        List<LoadClient> clients = new ArrayList<>(List.of(stockClient(peerLibraries)));
        if (Report.isOurs(name) && !rows.stream().allMatch(Row::isGrpc)) {
            clients.add(Build.own().client());
        }
        if (rows.stream().anyMatch(Row::isGrpc)) {
            clients.add(grpcClient(peerLibraries));
        }
        return clients;
    }

    static LoadClient stockClient(Path peerLibraries) {
        return new LoadClient("stock", STOCK_CLIENT, generatorWith(peerLibraries));
    }

    static LoadClient grpcClient(Path peerLibraries) {
        return new LoadClient(
                LoadClient.GRPC, GRPC_CLIENT, generatorWith(peerLibraries.resolveSibling(GRPC_SDK_LIBRARIES)));
    }

    /** A class path without TriadMQ's libraries, some of which have the same class names as a client's. */
    private static String generatorWith(Path libraries) {
        return String.join(
                ":",
                locationOf(LoadGenerator.class),
                locationOf(Meter.class),
                locationOf(Histogram.class),
                locationOf(PGSimpleDataSource.class),
                libraries.resolve("*").toString());
    }

    static String locationOf(Class<?> type) {
        return Path.of(URI.create(
                        type.getProtectionDomain().getCodeSource().getLocation().toString()))
                .toString();
    }
}
