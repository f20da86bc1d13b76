package io.triadmq.ops.cli.node;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.ops.cli.input.BrokerLaunch;
import io.triadmq.ops.cli.input.NameServerList;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cluster.StopCheck;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that name a node that is to stop. */
final class StopOptions {
    private static final String LOCAL_NODE = "127.0.0.1:10911";
    private static final Set<String> ANY_ADDRESS = Set.of("0.0.0.0", "::");

    @Parameters(
            arity = "0..2",
            paramLabel = "NODE",
            description = "The node's client address, or its broker group and node id (broker-a n1). Default: "
                    + LOCAL_NODE + ".")
    private List<String> node = new ArrayList<>();

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "The configuration file of a node on this machine. It also gives the NameServers.")
    private @Nullable Path configFile;

    @Mixin
    private NameServerOption nameServers;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "Check again until it is safe, for at most this long. Default: 0.")
    private int waitSeconds;

    void requireValid() {
        if (waitSeconds < 0) {
            throw new CommandFailure(ExitCode.USAGE, "--wait is " + waitSeconds + ", expected 0 or more seconds");
        }
        if (configFile != null && !node.isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE, "both --config and '" + node.get(0) + "' name a node; give one");
        }
        if (node.size() == 1 && !node.get(0).matches(".+:\\d{1,5}")) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "'" + node.get(0)
                            + "' names no node; give HOST:PORT, or a broker group and a node id: broker-a n1");
        }
    }

    Duration waitForSafety() {
        return Duration.ofSeconds(waitSeconds);
    }

    /** Null without {@code --config}. */
    @Nullable
    BrokerConfig configFromFile() {
        return configFile == null ? null : BrokerLaunch.of(configFile).load();
    }

    /** As {@link #configFromFile}. If no argument names a node, a broker's container gives its settings in variables. */
    @Nullable
    BrokerConfig configFromFileOrContainer() {
        BrokerLaunch launch = BrokerLaunch.of(configFile);
        boolean inContainer = node.isEmpty() && !launch.overrides().isEmpty();
        return configFile != null || inContainer ? launch.load() : null;
    }

    StopCheck.Result ask(StopCheck check, @Nullable BrokerConfig config) throws InterruptedException {
        if (config != null) {
            return check.of(config.identity().group(), config.identity().nodeId(), localAddress(config));
        }
        return node.size() == 2 ? check.of(node.get(0), node.get(1), null) : check.ofNodeAt(address());
    }

    private String address() {
        return node.isEmpty() ? LOCAL_NODE : node.get(0);
    }

    /** The address at which this machine reaches the node that has these settings. */
    static String localAddress(BrokerConfig config) {
        String bound = config.network().bindAddress();
        return (ANY_ADDRESS.contains(bound) ? "127.0.0.1" : bound) + ":"
                + config.network().listenPort();
    }

    /** @throws CommandFailure if the node's address is outside the context in use */
    String nameServers(@Nullable BrokerConfig config) {
        if (node.size() != 2) {
            nameServers.requireOwnNode(config == null ? address() : localAddress(config));
        }
        return NameServerList.complete(nameServers.addressesOr(config == null ? List.of() : config.nameServers()));
    }
}
