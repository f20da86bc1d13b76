package io.triadmq.ops.cli.node;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.ops.cli.output.WaitProgress;
import io.triadmq.ops.cluster.ClusterProblem;
import io.triadmq.ops.cluster.PlannedStop;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.ops.cluster.StopCheck;
import io.triadmq.ops.cluster.StopSafety;
import io.triadmq.protocol.transport.RpcClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Runs a {@link PlannedStop} for an operator, a systemd unit or a preStop hook.
 *
 * <p>The node declines leadership, also from {@code triad broker lead}. For a follower, the command waits only if the
 * leader has changed recently. With a group address it does not wait, unless external clients have only
 * {@code externalAddress}. If the new leader fails and this node wins the election, because it has the only complete
 * log, the command transfers and waits again. It exits with 1 after 3 transfers, when it has run longer than
 * {@code --wait} plus the time for two transfers with their waits (90 s by default), or when the stop has been unsafe
 * for 10 s. A run that exits with 1 cancels itself. Without the node's own credentials, it needs {@code Update} on the
 * cluster.
 *
 * <p>The systemd units and the Helm chart run it with {@code --wait 10}, and stop the node whatever its exit code, so
 * that a whole cluster can stop. A leader therefore takes about 40 s to stop, while {@code systemctl kill} stops a node
 * at once.
 */
@Command(
        name = "prepare-stop",
        customSynopsis =
                "triad node prepare-stop [-n HOST:PORT;... | --context NAME] [--wait SECONDS] [--route-wait SECONDS] [--cancel] [HOST:PORT | GROUP NODE | -c FILE]",
        description = {
            "Move leadership and clients off a node.",
            "The command makes the check of triad node safe-to-stop, transfers leadership if the node leads, and waits"
                    + " until RocketMQ's clients have the new route. It does not wait with a group address, or for the"
                    + " only voter of a broker group. Stop the node as soon as the command has ended.",
            "The node declines leadership until it stops, or until 3 minutes after the command has ended.",
            "With -c, or in a broker's container, it uses the node's own credentials and certificate.",
            "Exit code 0 when the node is ready to stop; 1 when it is not; 2 on wrong usage."
        },
        footer = "triad node prepare-stop -c broker.properties && mqshutdown broker",
        mixinStandardHelpOptions = true)
final class PrepareStopCommand implements Callable<Integer> {
    @Spec
    private CommandSpec command;

    @Mixin
    private StopOptions options;

    @Option(
            names = "--route-wait",
            paramLabel = "SECONDS",
            defaultValue = "35",
            description = "How long clients may use a former leader. RocketMQ's clients read their routes every 30 s."
                    + " Default: ${DEFAULT-VALUE}.")
    private int routeWaitSeconds;

    @Option(names = "--cancel", description = "Let a prepared node accept leadership again.")
    private boolean cancel;

    /** Of the latest check. */
    private List<ClusterProblem> zoneWarnings = List.of();

    @Override
    public Integer call() throws InterruptedException {
        options.requireValid();
        if (routeWaitSeconds < 0) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--route-wait is " + routeWaitSeconds + ", expected 0 or more seconds");
        }
        BrokerConfig config = options.configFromFileOrContainer();
        String nameServers = options.nameServers(config);
        StopSafety outcome;
        try (RpcClient rpc = config == null ? RpcClients.create() : RpcClients.onBehalfOf(config);
                WaitProgress unused = WaitProgress.start(command, "preparing the stop")) {
            StopCheck check = new StopCheck(rpc, nameServers);
            PlannedStop stop = new PlannedStop(
                    rpc, nameServers, Duration.ofSeconds(routeWaitSeconds), line -> Terminal.inform(command, line));
            if (cancel) {
                String problem = stop.cancel(() -> ask(check, config));
                if (problem != null) {
                    throw new CommandFailure("the cancellation is not confirmed: " + problem);
                }
                Terminal.say(command, "the node no longer prepares to stop");
                return ExitCode.OK;
            }
            outcome = stop.prepare(() -> ask(check, config), options.waitForSafety());
        }
        ZoneWarnings.beforeStop(command, zoneWarnings);
        if (!outcome.safe()) {
            throw new CommandFailure("not ready to stop: " + outcome.explanation());
        }
        Terminal.say(command, "ready to stop: " + outcome.explanation());
        return ExitCode.OK;
    }

    private StopCheck.Result ask(StopCheck check, @Nullable BrokerConfig config) throws InterruptedException {
        StopCheck.Result result = options.ask(check, config);
        zoneWarnings = result.zoneWarnings();
        return config == null ? result : result.requireNodeAt(StopOptions.localAddress(config));
    }
}
