package io.triadmq.testkit;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.ConfigException;
import io.triadmq.broker.config.DevelopmentMode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Builds the configurations of one broker group on free loopback ports. */
final class NodeConfigs {
    static final String HOST = "127.0.0.1";

    /** Smaller than for other development tools: each test may create a store, and some systems fill a segment with zeros. */
    private static final int SEGMENT_BYTES = 16 << 20;

    private NodeConfigs() {}

    /** @throws IllegalArgumentException if a setting is unknown, invalid, or one that the testkit must choose */
    static List<BrokerConfig> of(
            int nodes,
            boolean grpc,
            String nameServer,
            Path directory,
            Map<String, String> settings,
            IntSupplier freePort) {
        List<Integer> ports =
                IntStream.generate(freePort).limit(3L * nodes).boxed().toList();
        String peers = IntStream.range(0, nodes)
                .mapToObj(i -> "n" + i + "-" + HOST + ":" + ports.get(nodes + i))
                .collect(Collectors.joining(";"));
        List<BrokerConfig> configs = new ArrayList<>();
        for (int i = 0; i < nodes; i++) {
            Map<String, String> fixed = Map.of(
                    "namesrvAddr",
                    nameServer,
                    "bindAddress",
                    HOST,
                    "listenPort",
                    ports.get(i).toString(),
                    "grpcPort",
                    grpc ? ports.get(2 * nodes + i).toString() : "0",
                    "vipChannelEnable",
                    "false",
                    "dLegerPeers",
                    peers,
                    "dLegerSelfId",
                    "n" + i,
                    "storePathRootDir",
                    directory.resolve("n" + i).toString());
            configs.add(config(fixed, settings, directory));
        }
        return configs;
    }

    private static BrokerConfig config(Map<String, String> fixed, Map<String, String> settings, Path directory) {
        Map<String, String> keys = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        keys.putAll(settings);
        fixed.forEach((key, value) -> {
            if (keys.put(key, value) != null) {
                throw new IllegalArgumentException("the testkit chooses the setting " + key + " itself; remove it");
            }
        });
        keys.putIfAbsent("mappedFileSizeCommitLog", Integer.toString(SEGMENT_BYTES));
        // A test's messages need not survive a power cut, and an fsync takes several milliseconds on a laptop.
        keys.putIfAbsent("flushDiskType", "ASYNC_FLUSH");
        DevelopmentMode.DEFAULTS.forEach(keys::putIfAbsent);
        BrokerConfig config;
        try {
            config = BrokerConfig.of(new HashMap<>(keys), directory);
        } catch (ConfigException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        if (!config.mistakes().isEmpty()) {
            throw new IllegalArgumentException(String.join("; ", config.mistakes()));
        }
        return config;
    }
}
