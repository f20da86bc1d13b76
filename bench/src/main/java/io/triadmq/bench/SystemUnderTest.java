package io.triadmq.bench;

import io.triadmq.bench.cluster.Cluster;
import io.triadmq.bench.cluster.RocketMqCluster;
import io.triadmq.bench.cluster.RocketMqSetUp;
import io.triadmq.bench.cluster.TriadCluster;
import io.triadmq.bench.load.LoadGenerator;
import io.triadmq.bench.report.Report;
import io.triadmq.bench.run.LoadClient;
import io.triadmq.bench.run.Row;
import io.triadmq.protocol.transport.RpcClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * A system in one flush mode.
 *
 * @param name for tables: {@link Report#OURS}, or as peers are chosen
 * @param peer how RocketMQ is set up; null: TriadMQ
 */
record SystemUnderTest(String name, @Nullable RocketMqSetUp peer, boolean isSyncFlush) {
    /** TriadMQ as a group of one node: beside it, three show what their agreement costs. */
    private static final String SINGLE = "single";

    private static final String PEER_VERSION = "5.5.0";
    private static final String STOCK_CLIENT = "io.triadmq.bench.stock.StockClient";

    /** The systems of a run, in its order: ours first in each flush mode. */
    static List<SystemUnderTest> choose(boolean ours, List<String> peers, List<Boolean> flushModes) {
        List<SystemUnderTest> systems = new ArrayList<>();
        for (boolean syncFlush : flushModes) {
            if (ours) {
                systems.add(new SystemUnderTest(Report.OURS, null, syncFlush));
            }
            for (String peer : peers) {
                RocketMqSetUp setUp = peer.equals(SINGLE)
                        ? null
                        : RocketMqSetUp.valueOf(peer.toUpperCase(Locale.ROOT).replace('-', '_'));
                // DLedger does not force to disk before it answers whatever it is told, so it is no peer there.
                if (!syncFlush || setUp == null || !setUp.isDledger()) {
                    systems.add(new SystemUnderTest(peer, setUp, syncFlush));
                }
            }
        }
        return systems;
    }

    private boolean isOurs() {
        return name.equals(Report.OURS);
    }

    /** Unique within a run, fit for a directory. */
    String key() {
        return name + (isSyncFlush ? "-sync" : "");
    }

    boolean measures(Row row) {
        if (isSyncFlush) {
            return Row.SYNC_FLUSH.contains(row);
        }
        if (row == Row.MANY_TOPICS) {
            return isOurs(); // compared with fewer queues of our own
        }
        // The pair and a single node have nobody who takes over; batches make no difference to DLedger's election.
        return row != Row.FAILOVER || isOurs() || peer == RocketMqSetUp.DLEDGER;
    }

    Cluster start(String heap, Path peerLibraries, Path directory, RpcClient rpc) throws Exception {
        if (peer == null) {
            return new TriadCluster(isOurs() ? 3 : 1, isSyncFlush, Build.own().jvm(heap), directory, rpc);
        }
        return new RocketMqCluster(
                peer, isSyncFlush, PEER_VERSION, heap, peerLibraries, locationOf(LoadGenerator.class), directory, rpc);
    }

    /** The clients that load it: the same stock client everywhere, and our own against TriadMQ. */
    List<LoadClient> clients(Path peerLibraries) {
        LoadClient stock = stockClient(peerLibraries);
        return isOurs() ? List.of(stock, Build.own().client()) : List.of(stock);
    }

    static LoadClient stockClient(Path peerLibraries) {
        String classPath = String.join(
                ":",
                locationOf(LoadGenerator.class),
                locationOf(Histogram.class),
                peerLibraries.resolve("*").toString());
        return new LoadClient("stock", STOCK_CLIENT, classPath);
    }

    private static String locationOf(Class<?> type) {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().getPath())
                .toString();
    }
}
