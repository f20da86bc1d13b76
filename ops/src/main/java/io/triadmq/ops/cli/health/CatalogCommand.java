package io.triadmq.ops.cli.health;

import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cli.input.DryRunOption;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.protocol.catalog.CatalogStatus;
import io.triadmq.protocol.catalog.CatalogStatus.Difference;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code triad catalog}, which shows the copies of the catalog, moves its ownership, and settles differences
 * from before it had an owner.
 *
 * <p>The catalog holds the cluster's members, topics, consumer groups and users. Every broker group has a copy, and one
 * broker group, the owner, decides all changes. In older releases, the broker groups merged their copies instead.
 *
 * <p>While the owner has no majority, a consumer can still create its consumer group with its retry and dead-letter
 * topics, and other broker groups can restart. Creating a topic by a first send fails, and so does a drain. Keyed sends
 * to a topic whose queues were changing at that moment wait for the owner. Every member broker group accepts changes
 * and forwards them to the owner, so {@code mqadmin} can address any broker. As in RocketMQ, {@code mqadmin
 * updateTopic} and {@code deleteTopic} affect only the addressed broker group.
 *
 * <p>A drained owner hands over to another member. After {@code triad broker forget}, a running member claims the
 * catalog with the newest copy. A restored owner fetches the newest copy from the members, so the catalog does not
 * revert to the backup. A claim raises the epoch, and waits until every other member has agreed or is forgotten. After
 * a fork, or a claim whose broker group has stopped, {@code triad status} names the {@code triad catalog own GROUP
 * --force} to run.
 *
 * <p>While another broker group is down, each command that changes the catalog names it as one that lacks the change.
 * That broker group applies the change before it serves, if it can reach another member. {@code triad group show} and
 * {@code triad config export} warn meanwhile, and an export to a file, JSON or YAML needs {@code --partial}. A new
 * topic gets queues only in the running broker groups. A change of the missing broker group's write queues, keys or
 * {@code reserve.time} is refused. A topic that lives only there stays listed, and nothing creates it elsewhere until
 * that broker group is forgotten. A new consumer group that starts at the end of a topic later gets what the missing
 * broker group has stored since then, and possibly some earlier messages. An orderly one waits for that broker group if
 * the topic still has messages from before a change of its queues.
 */
@Command(
        name = "catalog",
        description = {
            "Inspect the cluster's metadata, and move its ownership.",
            "The catalog holds the cluster's topics, consumer groups, users, access rules and quotas."
        },
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true)
public final class CatalogCommand {
    @Command(
            name = "status",
            description = {
                "Show each broker group's copy of the catalog.",
                "The owner orders all changes, and SEQUENCE counts those that a copy has.",
                "Broker groups with equal digests have the same changes. Exit code 1 when an entry differs."
            },
            footer = "triad catalog status",
            mixinStandardHelpOptions = true)
    int status(@Mixin NameServerOption nameServers, @Mixin OutputOption output) {
        try (Admin admin = nameServers.admin()) {
            Map<String, Optional<CatalogStatus>> copies = admin.catalog().status();
            Set<String> groups = admin.catalog().offlineGroups();
            groups.addAll(copies.keySet());
            copies.values().forEach(copy -> copy.ifPresent(known -> groups.addAll(known.members())));
            Listing listing =
                    new Listing("group", "state", "entries", "digest", "differences", "owner", "epoch", "sequence");
            for (String group : groups) {
                CatalogStatus copy =
                        copies.getOrDefault(group, Optional.empty()).orElse(null);
                Optional<CatalogStatus.Ownership> ownership =
                        Optional.ofNullable(copy).map(CatalogStatus::ownership);
                listing.row(
                        group,
                        copy != null ? "up" : copies.containsKey(group) ? "no catalog" : "down",
                        copy == null ? null : copy.entries(),
                        copy == null ? null : Long.toHexString(copy.digest()),
                        copy == null ? null : copy.differences().size(),
                        ownership.map(CatalogStatus.Ownership::owner).orElse(null),
                        ownership.map(CatalogStatus.Ownership::epoch).orElse(null),
                        ownership.map(CatalogStatus.Ownership::sequence).orElse(null));
            }
            output.show(listing);
            List<String> problems =
                    differences(copies).map(Difference::problem).distinct().toList();
            problems.forEach(output::warn);
            if (!problems.isEmpty()) {
                throw new CommandFailure("copies differ; settle each with triad catalog adopt KEY --from GROUP");
            }
        }
        return ExitCode.OK;
    }

    @Command(
            name = "own",
            description = {
                "Make a broker group the catalog's owner.",
                "Changes of topics, consumer groups and users need the owner. Move the ownership before you stop its broker group.",
                "If the owner is lost for good, run triad broker forget instead."
            },
            footer = "triad catalog own broker-b",
            mixinStandardHelpOptions = true)
    int own(
            @Mixin NameServerOption nameServers,
            @Mixin DryRunOption dryRun,
            @Parameters(paramLabel = "GROUP", description = "A running broker group.") String group,
            @Option(
                            names = "--force",
                            description =
                                    "Take over without a handover by the present owner. All members must run and agree.")
                    boolean force) {
        try (Admin admin = nameServers.admin()) {
            dryRun.run(
                    "made " + group + " the owner of the catalog",
                    () -> admin.catalog().moveOwner(group, force));
        }
        return ExitCode.OK;
    }

    @Command(
            name = "adopt",
            description = {
                "Use one broker group's copy of an entry everywhere.",
                "If that broker group has no copy, the entry is deleted everywhere.",
                "Copies can differ only until the data of an older release is imported."
            },
            footer = "triad catalog adopt user/alice --from broker-a",
            mixinStandardHelpOptions = true)
    int adopt(
            @Mixin NameServerOption nameServers,
            @Mixin DryRunOption dryRun,
            @Parameters(paramLabel = "KEY", description = "An entry that triad doctor reports.") String key,
            @Option(
                            names = "--from",
                            paramLabel = "GROUP",
                            required = true,
                            description = "Broker group whose copy is right.")
                    String from) {
        try (Admin admin = nameServers.admin()) {
            Map<String, Optional<CatalogStatus>> copies = admin.catalog().status();
            if (!copies.containsKey(from)) {
                throw new CommandFailure("no broker group " + from + " answers; see triad catalog status");
            }
            if (differences(copies).noneMatch(difference -> difference.key().equals(key))) {
                throw new CommandFailure("no copies of " + key + " differ; see triad catalog status");
            }
            dryRun.run("adopted " + key + " from " + from, () -> admin.catalog().adopt(key, from));
        }
        return ExitCode.OK;
    }

    private static Stream<Difference> differences(Map<String, Optional<CatalogStatus>> copies) {
        return copies.values().stream().flatMap(Optional::stream).flatMap(copy -> copy.differences().stream());
    }
}
