package io.triadmq.broker;

import static io.triadmq.broker.fixture.Waits.until;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.catalog.CatalogStatus;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Adds broker groups with gRPC ports to a {@link TestCluster}. Their names are {@code broker-a}, {@code broker-b} and so on. */
final class GrpcGroups {
    private GrpcGroups() {}

    /** Starts a cluster with its first broker group. */
    static TestCluster cluster(Path root, int size, Map<String, String> settings) throws IOException {
        return cluster(root, size, node -> settings);
    }

    static TestCluster cluster(Path root, int size, IntFunction<Map<String, String>> settings) throws IOException {
        TestCluster cluster = new TestCluster(root);
        try {
            add(cluster, size, settings);
            return cluster;
        } catch (IOException | RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    static TestGroup add(TestCluster cluster, int size, Map<String, String> settings) throws IOException {
        return add(cluster, size, node -> settings);
    }

    /** Returns when the broker group has a leader, a route and the cluster's catalog, and its nodes know each other's gRPC ports. */
    static TestGroup add(TestCluster cluster, int size, IntFunction<Map<String, String>> settings) throws IOException {
        String name = "broker-" + (char) ('a' + cluster.groups().size());
        int[] ports = IntStream.range(0, size).map(node -> TestPorts.ownPort()).toArray();
        TestGroup group = cluster.configure(name, size, node -> {
            Map<String, String> keys = new HashMap<>();
            keys.put("grpcPort", Integer.toString(ports[node]));
            keys.put("spreadLeaders", "false");
            keys.putAll(settings.apply(node));
            return keys;
        });
        group.found().settled();
        until("the gRPC ports of all members", () -> group.running().stream()
                .map(node -> node.broker().status())
                .allMatch(status ->
                        status.grpcAddress() == null || status.grpcMembers().size() == size));
        RootClient.awaitTopic(group, name);
        // The first broker group owns the catalog, and admits the others of its cluster.
        TestGroup owner = cluster.group(0);
        if (!owner.running().isEmpty() && !settings.apply(0).containsKey("brokerClusterName")) {
            awaitMembership(group, owner);
        }
        return group;
    }

    static int port(TestGroup group, int node) {
        return Integer.parseInt(group.node(node).setting("grpcPort"));
    }

    private static void awaitMembership(TestGroup group, TestGroup owner) {
        until(group.name() + " in the catalog", () -> {
            Command answer = RootClient.ask(group.address(0), Command.request(ClusterCode.CATALOG_STATUS));
            if (answer.code() != ResponseCode.SUCCESS) {
                return false;
            }
            CatalogStatus catalog = BodyCodec.decode(answer.body(), CatalogStatus.class);
            return catalog.ownership() != null && catalog.members().containsAll(List.of(owner.name(), group.name()));
        });
        RootClient.awaitServing(group);
    }
}
