package io.triadmq.ops.cli.broker;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.BrokerGroups;
import io.triadmq.client.admin.Layouts;
import io.triadmq.ops.cli.input.KeyOrderOptions;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.Details;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.protocol.cluster.DrainOrder;
import io.triadmq.protocol.cluster.DrainStatus;
import io.triadmq.protocol.env.Environment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements {@code triad broker drain}: stops the writes to a broker group, and reports when it can be shut down.
 *
 * <p>A drain maps the broker group's sharding keys to the queues of other broker groups. Keys "move in order" if
 * orderly consumers must finish the old messages before they get those in the new queues.
 *
 * <p>A drain takes a broker group from {@code serving} to {@code closing}, in which it still accepts sends while
 * producers leave it. After the grace period it is {@code draining}, and a send gets {@code NO_PERMISSION}. It is
 * {@code drained} when no item blocks, and can fall back to {@code draining}, for example after an offset reset.
 * {@code triad status} warns while a drain lasts, and does not report a drained broker group as gone. {@code triad
 * broker writes} does not end a drain. {@code --undo} moves the sharding keys back, and clears the list of ignored
 * topics.
 *
 * <p>{@code -o json} prints one object with {@code group}, {@code state}, {@code canSwitchOff},
 * {@code graceLeftSeconds} and {@code items}. An item has {@code kind}, {@code topic}, {@code consumerGroup},
 * {@code count} and {@code blocks}. With 100,000 or more delayed or half messages, the command shows one item with that
 * count and no topic.
 */
@Command(
        name = "drain",
        description = {
            "Drain a broker group before switching it off.",
            "Producers move to the other broker groups. Consumers, retries, timers and transactions continue.",
            "The keys of topics with orderly consumers move in order.",
            "The command lists unread, delayed and unresolved messages. Run it again to see the progress.",
            "Exit code 0 when the broker group can be switched off; 1 when not yet, or not known; 2 on wrong usage."
        },
        footer = "triad broker drain broker-b --wait 600",
        mixinStandardHelpOptions = true)
final class BrokerDrainCommand implements Callable<Integer> {
    /** RocketMQ's producers read their routes every 30 s. */
    private static final int DEFAULT_GRACE_SECONDS = 40;

    private static final long POLL_MILLIS = 500;
    private static final Duration ANNOUNCE_TIMEOUT = Duration.ofSeconds(10);

    @Spec
    private CommandSpec command;

    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private OutputOption output;

    @Mixin
    private KeyOrderOptions order;

    @Parameters(paramLabel = "GROUP", description = "Broker group.")
    private String group = "";

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "Wait at most this long for the drain to finish. Default: 0.")
    private int waitSeconds;

    @Option(
            names = "--grace",
            paramLabel = "SECONDS",
            description = "How long the broker group still accepts sends from producers with a stale route. Only"
                    + " the run that starts the drain sets it. Default: " + DEFAULT_GRACE_SECONDS + ".")
    private @Nullable Integer graceSeconds;

    @Option(
            names = "--ignore",
            paramLabel = "TOPIC",
            split = ",",
            description = "Do not wait for this topic. Its remaining messages are lost with the broker group.")
    private List<String> ignored = new ArrayList<>();

    @Option(names = "--check", description = "Show the remaining messages without starting a drain.")
    private boolean check;

    @Option(names = "--undo", description = "Cancel the drain and accept writes again.")
    private boolean undo;

    @Override
    public Integer call() throws InterruptedException {
        int grace = graceSeconds == null ? DEFAULT_GRACE_SECONDS : graceSeconds;
        requireValidArguments(grace);
        Duration pause = order.pauseOr(Duration.ofSeconds(Math.min(grace, Layouts.DEFAULT_PAUSE.toSeconds())));
        BrokerGroups.KeyOrder keyOrder = order.choice()
                .map(keep -> keep ? BrokerGroups.KeyOrder.ALL_TOPICS : BrokerGroups.KeyOrder.NONE)
                .orElse(BrokerGroups.KeyOrder.ORDERED_TOPICS);
        try (Admin admin = nameServers.admin()) {
            admin.permissions().listOnlyPermitted(false); // a drain must know every topic
            if (undo) {
                admin.brokerGroups().undoDrain(group, pause);
                output.show(
                        group + " is not being drained any more.",
                        new Details().with("group", group).with("state", DrainStatus.SERVING));
                output.warn(
                        "Warning: if " + group
                                + " was stopped after its drain, a consumer group that is new or was reset since then can get its old messages after newer ones of the same key.");
                return ExitCode.OK;
            }
            if (!check) {
                admin.brokerGroups().drain(group, Duration.ofSeconds(grace), ignored, keyOrder, pause);
            }
            DrainReport report = DrainReport.of(admin, group, await(admin));
            if (report.canSwitchOff()) {
                awaitNotExpected(admin);
            }
            report.show(output);
            if (!report.canSwitchOff()) {
                throw new CommandFailure(report.verdict());
            }
            output.note(report.verdict() + ".");
        }
        return ExitCode.OK;
    }

    private void requireValidArguments(int grace) {
        if (waitSeconds < 0) {
            throw new CommandFailure(ExitCode.USAGE, "--wait is " + waitSeconds + ", expected 0 or more seconds");
        }
        if (grace < 0 || grace > DrainOrder.MAX_GRACE_SECONDS) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--grace is " + grace + ", expected 0 to " + DrainOrder.MAX_GRACE_SECONDS + " seconds");
        }
        boolean shapesDrain = graceSeconds != null || !ignored.isEmpty();
        if (undo && (check || shapesDrain || waitSeconds > 0)) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--undo cannot be combined with --check, --grace, --ignore or --wait");
        }
        if (check && shapesDrain) {
            throw new CommandFailure(ExitCode.USAGE, "--check changes nothing, so it takes no --grace or --ignore");
        }
    }

    /** Polls until the drain is complete or undone, or {@code --wait} expires. Returns the last status. */
    private DrainStatus await(Admin admin) throws InterruptedException {
        long deadline = Environment.current().nanoTime() + TimeUnit.SECONDS.toNanos(waitSeconds);
        DrainStatus status = admin.brokerGroups().drainStatus(group);
        String lastProgress = "";
        while (isInProgress(status) && Environment.current().nanoTime() - deadline < 0) {
            String progress = "Waiting: " + DrainReport.obstacles(status);
            if (!progress.equals(lastProgress)) {
                Terminal.inform(command, progress);
                lastProgress = progress;
            }
            Environment.current().sleep(POLL_MILLIS);
            try {
                status = admin.brokerGroups().drainStatus(group);
            } catch (RequestFailedException e) {
                if (Environment.current().nanoTime() - deadline >= 0) {
                    throw e;
                }
                Terminal.inform(command, "No answer, trying again: " + e.getMessage());
            }
        }
        return status;
    }

    private static boolean isInProgress(DrainStatus status) {
        return status.state().equals(DrainStatus.CLOSING) || status.state().equals(DrainStatus.DRAINING);
    }

    /**
     * Waits until the NameServers know that the drain is complete. If the broker group stopped earlier, it would be
     * reported as gone.
     */
    private void awaitNotExpected(Admin admin) throws InterruptedException {
        long deadline = Environment.current().nanoTime() + ANNOUNCE_TIMEOUT.toNanos();
        while (admin.brokerGroups().expected().containsKey(group)) {
            if (Environment.current().nanoTime() - deadline >= 0) {
                throw new CommandFailure(group + " is drained, but has not told the NameServers yet; run this again");
            }
            Environment.current().sleep(POLL_MILLIS / 5);
        }
    }
}
