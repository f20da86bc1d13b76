package io.triadmq.ops.cli.node;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.WaitProgress;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.ops.cluster.StopCheck;
import io.triadmq.ops.cluster.StopSafety;
import io.triadmq.protocol.transport.RpcClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Tells a restart script whether a broker group can spare a node. */
@Command(
        name = "safe-to-stop",
        customSynopsis =
                "triad node safe-to-stop [-n HOST:PORT;... | --context NAME] [--wait SECONDS] [HOST:PORT | GROUP NODE | -c FILE]",
        description = {
            "Check that stopping a node leaves a majority.",
            "Enough other voters must be connected to the leader, caught up and have disk space. No"
                    + " certificate of the broker group may have expired. The"
                    + " command changes nothing.",
            "Exit code 0 when it is safe; 1 when it is not safe or not known; 2 on wrong usage."
        },
        footer = "triad node safe-to-stop broker-a n1 --wait 60",
        mixinStandardHelpOptions = true)
final class SafeToStopCommand implements Callable<Integer> {
    private static final long RETRY_MILLIS = 500;

    @Spec
    private CommandSpec command;

    @Mixin
    private StopOptions options;

    @Override
    public Integer call() throws InterruptedException {
        options.requireValid();
        BrokerConfig config = options.configFromFile();
        long deadline = System.nanoTime() + options.waitForSafety().toNanos();
        try (RpcClient rpc = RpcClients.create()) {
            StopCheck check = new StopCheck(rpc, options.nameServers(config));
            StopCheck.Result result = options.ask(check, config);
            try (WaitProgress unused = WaitProgress.start(command, "waiting until the node is safe to stop")) {
                while (!result.safety().safe() && System.nanoTime() - deadline < 0) {
                    Thread.sleep(RETRY_MILLIS);
                    result = options.ask(check, config);
                }
            }
            ZoneWarnings.beforeStop(command, result.zoneWarnings());
            StopSafety safety = result.safety();
            if (!safety.safe()) {
                throw new CommandFailure("not safe to stop: " + safety.explanation());
            }
            command.commandLine().getOut().println("safe to stop: " + safety.explanation());
            command.commandLine().getOut().flush();
        }
        return ExitCode.OK;
    }
}
