package io.triadmq.ops.cli.node;

import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputOption;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code triad node confirm-clock}, with which an operator declares that a jump of a broker group's clock is
 * real. Expiry then counts the skipped time, which may delete old messages at once.
 *
 * <p>The broker group adopts the majority's clock. Without a majority, it adopts the clock that is nearest to that of
 * the command's machine. The command refuses a clock that differs from its own by more than 1 minute, unless it gets
 * {@code --force}. A lone node needs the command after a pause of its virtual machine, or after a suspend of a system
 * other than Linux. {@code triad dev} and {@code triad cluster} confirm a forward jump by themselves.
 *
 * <p>gRPC clients send every delay as a fixed time, which a confirmation does not move. If the time went back, some
 * stored messages now have timestamps in the future. Consumers still see those timestamps. Offset resets, searches and
 * expiry treat the messages as stored at the moment of the correction.
 */
@Command(
        name = "confirm-clock",
        description = {
            "Confirm a broker group's clock after a jump.",
            "The broker group adopts the time of its majority of clocks or, without one, of the node whose clock is nearest to this machine's."
                    + " Expiry then counts all time that has passed, so old messages may be deleted at once."
        },
        footer = "triad node confirm-clock broker-a",
        mixinStandardHelpOptions = true)
final class ConfirmClockCommand implements Callable<Integer> {
    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private OutputOption output;

    @Parameters(paramLabel = "GROUP", description = "Broker group.")
    private String group = "";

    @Option(names = "--force", description = "Confirm a clock that differs from this machine's by more than 1 minute.")
    private boolean force;

    @Override
    public Integer call() {
        try (Admin admin = nameServers.admin()) {
            String node = admin.nodes().confirmClock(group, force);
            output.show(new Listing("group", "confirmed clock").row(group, node));
        }
        return ExitCode.OK;
    }
}
