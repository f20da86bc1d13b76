package io.triadmq.ops.cli.node;

import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cli.input.DryRunOption;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.ops.members.MemberChanges;
import io.triadmq.ops.site.Cancellation;
import io.triadmq.ops.site.SiteReturn;
import io.triadmq.ops.site.SiteTakeover;
import io.triadmq.protocol.transport.RpcClient;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Commands that move a cluster between its zones.
 *
 * <p>Until a standby's nodes are added, {@code triad status} warns with {@code node-not-added}. {@code triad site
 * takeover ZONE --dry-run} confirms that every broker group has its standby. While the link is cut, the standby's
 * NameServers know no leader. TriadMQ's client then asks the others at once. RocketMQ's clients pause until their first
 * route poll after 5 s, which goes to the next NameServer. The Java clients 5.0.0 to 5.2.0 stay, because they reconnect
 * every 3 s, and the Go client asks the NameServers in turn.
 */
@Command(
        name = "site",
        description = "Take over at one site, and bring the other back.",
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true)
public final class SiteCommands {
    /** Covers the restart of a returning node. Its catch-up has no time limit. */
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(60);

    @Spec
    private CommandSpec spec;

    @Command(
            name = "takeover",
            description = {
                "Move all broker groups to one zone.",
                "Use it after the loss of a site, or as a planned switch. The command proves that no acknowledged"
                        + " message is lost, or refuses. It is safe to run this again."
            },
            footer = {"triad site takeover west --dry-run", "triad site takeover west"},
            mixinStandardHelpOptions = true)
    int takeover(
            @Mixin NameServerOption nameServers,
            @Mixin DryRunOption dryRun,
            @Option(
                            names = {"-y", "--yes"},
                            description = "Confirm that there is no other takeover, and accept the plan.")
                    boolean yes,
            @Option(names = "--cancel", description = "Undo an interrupted takeover that has forced no node.")
                    boolean cancel,
            @Option(names = "--accept-loss", description = "Also move the broker groups that have no proof.")
                    boolean acceptLoss,
            @Option(names = "--single-voter", description = "Go on even if a broker group keeps only one voter.")
                    boolean singleVoter,
            @Option(
                            names = "--other-site-took-over",
                            description =
                                    "With --accept-loss: the other site took over, and is gone for good. Record a loss.")
                    boolean otherSiteTookOver,
            @Parameters(paramLabel = "ZONE", description = "The zone that takes over.") String zone)
            throws InterruptedException {
        requireName(zone);
        if (cancel && (acceptLoss || singleVoter)) {
            throw new CommandFailure(ExitCode.USAGE, "--cancel takes neither --accept-loss nor --single-voter");
        }
        if (otherSiteTookOver && !acceptLoss) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--other-site-took-over gives up that site's messages, so it needs --accept-loss");
        }
        try (RpcClient rpc = RpcClients.create()) {
            if (cancel) {
                Cancellation.cancel(rpc, each(nameServers), zone, dryRun.isGiven(), this::say);
                return ExitCode.OK;
            }
            SiteTakeover takeover = new SiteTakeover(
                    rpc,
                    each(nameServers),
                    zone,
                    new SiteTakeover.Consent(acceptLoss, singleVoter, otherSiteTookOver),
                    this::say);
            boolean moves = takeover.plan();
            if (dryRun.isGiven()) {
                return ExitCode.OK;
            }
            if (moves && !yes) {
                say(takeover.condition());
                Confirmation.require(spec, nameServers, "zone", zone);
            }
            takeover.run();
        }
        say("Only zone " + zone + " votes. When the other site runs, bring it back with triad site return ZONE.");
        return ExitCode.OK;
    }

    @Command(
            name = "return",
            description = {
                "Bring a zone back after a takeover.",
                "Its nodes catch up and get their votes back. A store with entries that the cluster lacks is set aside,"
                        + " and never deleted. It is safe to run this again."
            },
            footer = "triad site return east",
            mixinStandardHelpOptions = true)
    int bringBack(
            @Mixin NameServerOption nameServers,
            @Parameters(paramLabel = "ZONE", description = "The zone that returns.") String zone)
            throws InterruptedException {
        requireName(zone);
        try (RpcClient rpc = RpcClients.create();
                Admin admin = nameServers.admin();
                CatchUpProgress progress =
                        new CatchUpProgress(spec.commandLine().getErr(), Terminal.isInteractive())) {
            new SiteReturn(rpc, each(nameServers), new MemberChanges(admin, STEP_TIMEOUT, progress), zone, this::say)
                    .run();
        }
        return ExitCode.OK;
    }

    /** An empty name, as from an unset variable, would select the nodes without a zone. */
    private static void requireName(String zone) {
        if (zone.isBlank()) {
            throw new CommandFailure(ExitCode.USAGE, "ZONE is empty; give the value of the nodes' setting zone");
        }
    }

    private static List<String> each(NameServerOption nameServers) {
        return List.of(nameServers.addresses().split(";", -1));
    }

    private void say(String line) {
        Terminal.say(spec, line);
    }
}
