package io.triadmq.bench.cluster;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The settings of Kafka nodes that are both broker and KRaft controller. All other settings keep their defaults.
 *
 * @param ports the broker port of each node; the next two ports are for its controller and for replication
 */
record KafkaSettings(List<Integer> ports) {
    static final int PORTS_PER_NODE = 3;
    private static final String HOST = "127.0.0.1";

    String address(int node) {
        return HOST + ":" + ports.get(node);
    }

    private String controllerAddress(int node) {
        return HOST + ":" + (ports.get(node) + 1);
    }

    int replicationPort(int node) {
        return ports.get(node) + 2;
    }

    Map<String, String> of(int node, Path data) {
        String replicas = Integer.toString(ports.size());
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("process.roles", "broker,controller");
        settings.put("node.id", Integer.toString(node));
        settings.put(
                "controller.quorum.voters",
                IntStream.range(0, ports.size())
                        .mapToObj(i -> i + "@" + controllerAddress(i))
                        .collect(Collectors.joining(",")));
        settings.put(
                "listeners",
                "PLAINTEXT://" + address(node) + ",CONTROLLER://" + controllerAddress(node) + ",REPLICATION://" + HOST
                        + ":" + replicationPort(node));
        settings.put(
                "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,REPLICATION:PLAINTEXT");
        settings.put("inter.broker.listener.name", "REPLICATION");
        settings.put("controller.listener.names", "CONTROLLER");
        settings.put("log.dirs", data.toString());
        settings.put("default.replication.factor", replicas);
        settings.put("min.insync.replicas", "2");
        settings.put("auto.create.topics.enable", "false");
        settings.put("offsets.topic.replication.factor", replicas);
        // The rest spares Kafka work that the other systems do not have. One consumer group needs one partition for its
        // offsets, and 49 idle ones would slow every fetch of the followers.
        settings.put("offsets.topic.num.partitions", "1");
        settings.put("group.initial.rebalance.delay.ms", "0");
        // The files of the previous row's topic must not be deleted during a window.
        settings.put("log.segment.delete.delay.ms", "86400000");
        return settings;
    }
}
