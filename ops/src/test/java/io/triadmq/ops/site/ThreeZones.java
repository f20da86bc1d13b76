package io.triadmq.ops.site;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.TestNode;
import io.triadmq.raftlog.CommitLogConfig;
import io.triadmq.testing.TcpRelay;
import io.triadmq.testing.TestPorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A broker group of real nodes in the zones a, b and c. A relay in front of each Raft port can cut a node off from its leader. */
final class ThreeZones implements AutoCloseable {
    static final List<String> ZONES = List.of("a", "b", "c");

    /** Another loopback address of this process alone, at which the Raft ports listen behind their relays. */
    private static final String RAFT_HOST = TestPorts.OWN_HOST.replaceFirst("^127\\.\\d+", "127.200");

    final TestCluster cluster;
    final TestGroup group;
    private final Map<String, TcpRelay> relays = new ConcurrentHashMap<>();
    private final Set<String> cutOff = ConcurrentHashMap.newKeySet();

    ThreeZones(Path root, Map<String, String> settings) throws IOException {
        cluster = new TestCluster(root);
        List<Map<String, String>> byNode =
                ZONES.stream().map(zone -> settingsOf(zone, settings)).toList();
        group = cluster.configure("a", ZONES.size(), byNode::get)
                .withLogs(opener -> (config, machine) -> opener.open(behindRelay(config), machine))
                .found();
        group.settled();
    }

    private static Map<String, String> settingsOf(String zone, Map<String, String> shared) {
        Map<String, String> settings = new HashMap<>(shared);
        settings.put("zone", zone);
        settings.put("metricsExporterType", "PROM");
        settings.put("metricsPromExporterHost", TestPorts.OWN_HOST);
        settings.put("metricsPromExporterPort", Integer.toString(TestPorts.ownPort()));
        return settings;
    }

    private CommitLogConfig behindRelay(CommitLogConfig config) {
        String id = config.selfId();
        CommitLogConfig.Peer self = config.peers().stream()
                .filter(peer -> peer.id().equals(id))
                .findFirst()
                .orElseThrow();
        TcpRelay.Tap tap = in -> {
            byte[] bytes = TcpRelay.readBytes(in);
            return cutOff.contains(id) ? new byte[0] : bytes;
        };
        relays.put(
                id,
                new TcpRelay(
                        new InetSocketAddress(self.host(), self.port()),
                        new InetSocketAddress(RAFT_HOST, self.port()),
                        () -> new TcpRelay.Taps(tap, tap)));
        return new CommitLogConfig(
                config.group(),
                id,
                config.peers(),
                config.directory(),
                config.segmentBytes(),
                config.flushMode(),
                config.flushInterval(),
                config.electionTimeout(),
                config.maxInFlightBytes(),
                config.mayLead(),
                RAFT_HOST,
                config.mayFound(),
                config.security(),
                config.compression());
    }

    /** The node gets no more entries or heartbeats, and no connection closes. Its consumers still reach it. */
    void cutOff(int node) {
        cutOff.add(group.node(node).id());
    }

    /** The sum of the node's series of a metric that have this text in their labels. */
    double metric(int node, String name, String label) throws IOException {
        TestNode of = group.node(node);
        URI metrics =
                URI.create("http://" + TestPorts.OWN_HOST + ":" + of.setting("metricsPromExporterPort") + "/metrics");
        try (InputStream page = metrics.toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.matches(name + "[{ ].*") && line.contains(label))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .sum();
        }
    }

    double bytesServed(int node, String consumerGroup) throws IOException {
        return metric(node, "triad_messages_out_bytes_total", '"' + consumerGroup + '"');
    }

    boolean followersAreReady() throws IOException {
        double ready = 0;
        for (int node = 0; node < ZONES.size(); node++) {
            ready += metric(node, "triad_zone_reads_ready", "");
        }
        return ready == ZONES.size() - 1;
    }

    @Override
    public void close() {
        cluster.close();
        relays.values().forEach(TcpRelay::close);
    }
}
