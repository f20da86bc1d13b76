package io.triadmq.broker.config;

import io.triadmq.metrics.MetricsConfig;
import java.util.List;

/**
 * Reads the keys for addresses and ports.
 *
 * <p>A group or external address is {@code HOST} or {@code HOST:PORT}, and its default port is {@code listenPort}. With
 * a group address, RocketMQ's clients and {@code mqadmin topicRoute} get that address as broker id 0 and all nodes
 * under the other ids, so most of their sends take one more hop. A message's born host is then the load balancer.
 * TriadMQ's client and tools, and {@code mqadmin clusterList}, get the leader as id 0.
 *
 * <p>External clients get the load balancer, the nodes or both, as far as the brokers set {@code externalGroupAddress}
 * and {@code externalAddress}, and the usual addresses if they set neither. With only the load balancer, a RocketMQ 4
 * consumer whose connection breaks is missing from its consumer group until its next heartbeat.
 */
final class NetworkKeys {
    /** Below this, the VIP port ({@code listenPort - 2}) would be invalid. */
    private static final int LOWEST_LISTEN_PORT = 3;

    private NetworkKeys() {}

    static NetworkConfig network(
            ConfigValues values, int metricsPort, boolean allowsRemoteCallers, List<String> remarks) {
        String bindAddress = values.textOr("bindAddress", "0.0.0.0");
        int listenPort = values.integer("listenPort", 10911, 0, 65535);
        boolean vip = values.flag("vipChannelEnable", true) && listenPort >= LOWEST_LISTEN_PORT;
        return new NetworkConfig(
                bindAddress,
                advertised(values, bindAddress, allowsRemoteCallers, remarks),
                listenPort,
                vip ? listenPort - 2 : 0,
                values.integer("maxConnections", 10_000, 10, 1_000_000),
                AliasKeys.read(values, listenPort),
                GrpcConfig.of(values, listenPort, vip ? listenPort - 2 : 0, metricsPort));
    }

    private static String advertised(
            ConfigValues values, String bindAddress, boolean allowsRemoteCallers, List<String> remarks) {
        String given = values.text("brokerIP1");
        if (given != null) {
            return given;
        }
        if (!bindAddress.equals("0.0.0.0") && !bindAddress.equals("::")) {
            return bindAddress;
        }
        if (!allowsRemoteCallers) {
            return "127.0.0.1";
        }
        List<LocalAddresses.Candidate> candidates = LocalAddresses.candidates();
        String chosen = candidates.isEmpty() ? "127.0.0.1" : candidates.get(0).address();
        remarks.add("brokerIP1 is not set: clients are told " + chosen + ", chosen from "
                + candidates.stream()
                        .map(c -> c.address() + " (" + c.device() + ")")
                        .toList());
        return chosen;
    }

    static MetricsConfig metrics(ConfigValues values, List<String> warnings) {
        String type = values.textOr("metricsExporterType", MetricsConfig.OFF);
        Boolean on = MetricsConfig.isOn(type);
        if (on == null) {
            warnings.add("metricsExporterType=" + type
                    + " is not supported, so there are no metrics; PROM serves them to" + " Prometheus");
        }
        return new MetricsConfig(
                Boolean.TRUE.equals(on),
                values.textOr("metricsPromExporterHost", ""),
                values.integer("metricsPromExporterPort", MetricsConfig.BROKER_PORT, 0, 65_535));
    }
}
