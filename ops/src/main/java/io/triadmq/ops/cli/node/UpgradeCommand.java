package io.triadmq.ops.cli.node;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cli.input.DryRunOption;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.cluster.Finalizer;
import io.triadmq.ops.cluster.Member;
import io.triadmq.ops.cluster.Overview;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.transport.RpcClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The steps of a rolling upgrade. */
@Command(
        name = "upgrade",
        description = "Complete a rolling upgrade.",
        subcommands = UpgradePodsCommand.class,
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true)
public final class UpgradeCommand {
    @Command(
            name = "finalize",
            description = {
                "Raise the feature level after a rolling upgrade.",
                "Every member of a broker group must run the new version.",
                "Afterwards, nodes cannot roll back to the old version. It is safe to run this again.",
                "It first lists the consumer groups whose order or retry limit changes. --dry-run shows that list, and raises nothing.",
                "Exit code 1 when a broker group is not ready; the others are raised."
            },
            footer = "triad upgrade finalize --dry-run",
            mixinStandardHelpOptions = true)
    int finalizeUpgrade(
            @Mixin NameServerOption nameServers,
            @Mixin OutputOption output,
            @Mixin DryRunOption dryRun,
            @Parameters(arity = "0..1", paramLabel = "GROUP", description = "Broker group. Default: all.") @Nullable
                    String only)
            throws InterruptedException {
        Listing listing = new Listing("group", "before", "level", "result");
        List<String> problems = new ArrayList<>();
        try (RpcClient rpc = RpcClients.create();
                Admin admin = nameServers.admin()) {
            SortedMap<String, List<Member>> all =
                    Overview.of(rpc, nameServers.addresses()).groups();
            Map<String, List<Member>> groups = chosen(all, only);

            listOrderChanges(admin, rpc, groups, output);

            for (Map.Entry<String, List<Member>> group : groups.entrySet()) {
                Finalizer.Result result = Finalizer.run(rpc, group.getValue(), dryRun.isGiven());
                listing.row(
                        group.getKey(),
                        result.before(),
                        result.level(),
                        result.outcome().words());
                if (result.problem() != null) {
                    problems.add(group.getKey() + ": " + result.problem());
                }
            }
        }
        output.show(listing);
        if (!problems.isEmpty()) {
            throw new CommandFailure(String.join("; ", problems));
        }
        return ExitCode.OK;
    }

    private static void listOrderChanges(
            Admin admin, RpcClient rpc, Map<String, List<Member>> groups, OutputOption output) {
        boolean pending = groups.values().stream()
                .anyMatch(members ->
                        OrderChanges.isPending(Finalizer.run(rpc, members, true).before()));
        try {
            if (pending) {
                OrderChanges.describe(admin).forEach(output::warn);
            }
        } catch (RequestFailedException e) {
            // A broker group without a leader must not keep the others from being raised.
            output.warn(
                    "Warning: cannot list the consumer groups whose order or retry limit changes: " + e.getMessage());
        }
    }

    static Map<String, List<Member>> chosen(SortedMap<String, List<Member>> groups, @Nullable String only) {
        if (groups.isEmpty()) {
            throw new CommandFailure("the NameServers know no broker group");
        }
        if (only == null) {
            return groups;
        }
        List<Member> members = groups.get(only);
        if (members == null) {
            throw new CommandFailure(
                    "the NameServers know no broker group " + only + ", only " + String.join(", ", groups.keySet()));
        }
        return Map.of(only, members);
    }
}
