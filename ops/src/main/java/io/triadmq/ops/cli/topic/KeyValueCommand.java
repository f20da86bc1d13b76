package io.triadmq.ops.cli.topic;

import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.KeyValues;
import io.triadmq.client.route.OrderConf;
import io.triadmq.ops.cli.input.DryRunOption;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.cli.output.Terminal;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements {@code triad kv}, which manages the NameServers' key-value configuration.
 *
 * <p>Write bans and order entries are set with {@code triad broker writes}, {@code triad topic writes}, {@code triad
 * topic create --ordered} and {@code triad kv}, or with {@code wipeWritePerm}, {@code addWritePerm}, {@code updateTopic
 * -o true}, {@code updateOrderConf}, {@code updateKvConfig} and {@code deleteKvConfig} of {@code mqadmin}.
 *
 * <p>A NameServer passes them to the catalog's owner, so they fail while the owner has no leader, and a restarted
 * NameServer gets them from the brokers. An order entry overrides the ban of a broker group that it names, so that
 * topic's keys do not move. A topic's ban survives its deletion and creation, until {@code triad topic writes TOPIC
 * on}. The NameServers keep namespaces other than {@code ORDER_TOPIC_CONFIG} in memory only. A cluster holds up to
 * 20,000 topic bans and order entries, with 2 Mi characters in all.
 */
@Command(
        name = "kv",
        description = {
            "Manage the NameServers' key-value entries.",
            "Brokers persist the entries of ordered topics. A NameServer loses all other entries when"
                    + " it restarts.",
            "The namespace " + KeyValues.ORDERED_TOPICS + " tells clients which queues an ordered topic has:"
                    + " triad kv put " + KeyValues.ORDERED_TOPICS + " Orders \"broker-a:4;broker-b:4\""
        },
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true)
public final class KeyValueCommand {
    private static final String NAMESPACE = "Name of the namespace.";

    @Spec
    private CommandSpec command;

    @Command(
            name = "list",
            aliases = "get",
            description = {"List a namespace's entries on each NameServer.", "Exit code 1 when no entry is found."},
            footer = "triad kv list ORDER_TOPIC_CONFIG",
            mixinStandardHelpOptions = true)
    int list(
            @Mixin NameServerOption nameServers,
            @Mixin OutputOption output,
            @Parameters(index = "0", paramLabel = "NAMESPACE", description = NAMESPACE) String namespace,
            @Parameters(index = "1", arity = "0..1", paramLabel = "KEY", description = "Only this key.") @Nullable
                    String only) {
        try (Admin admin = nameServers.admin()) {
            Listing listing = new Listing("nameserver", "key", "value");
            admin.keyValues()
                    .list(namespace)
                    .forEach((address, table) -> table.forEach((key, value) -> {
                        if (only == null || only.equals(key)) {
                            listing.row(address, key, value);
                        }
                    }));
            if (listing.isEmpty()) {
                throw new CommandFailure("there is nothing in " + namespace + (only == null ? "" : " for " + only));
            }
            output.show(listing);
        }
        return ExitCode.OK;
    }

    @Command(
            name = "put",
            description = "Create or replace an entry.",
            footer = "triad kv put ORDER_TOPIC_CONFIG Orders 'broker-a:4;broker-b:4'",
            mixinStandardHelpOptions = true)
    int put(
            @Mixin NameServerOption nameServers,
            @Parameters(index = "0", paramLabel = "NAMESPACE", description = NAMESPACE) String namespace,
            @Parameters(index = "1", paramLabel = "KEY", description = "Key of the entry.") String key,
            @Parameters(index = "2", paramLabel = "VALUE", description = "Value of the entry.") String value) {
        if (namespace.equals(KeyValues.ORDERED_TOPICS)) {
            if (OrderConf.parse(value).equals(OrderConf.NONE)) {
                throw new CommandFailure(
                        ExitCode.USAGE,
                        "'" + value + "' is not a valid entry of " + KeyValues.ORDERED_TOPICS
                                + "; expected broker groups with their numbers of queues, as in \"broker-a:4;broker-b:4\"");
            }
        }
        try (Admin admin = nameServers.admin()) {
            admin.keyValues().put(namespace, key, value);
            Terminal.say(command, "set " + key + " in " + namespace);
        }
        return ExitCode.OK;
    }

    @Command(
            name = "delete",
            description = "Delete an entry.",
            footer = "triad kv delete ORDER_TOPIC_CONFIG Orders",
            mixinStandardHelpOptions = true)
    int delete(
            @Mixin NameServerOption nameServers,
            @Mixin DryRunOption dryRun,
            @Parameters(index = "0", paramLabel = "NAMESPACE", description = NAMESPACE) String namespace,
            @Parameters(index = "1", paramLabel = "KEY", description = "Key of the entry.") String key) {
        try (Admin admin = nameServers.admin()) {
            dryRun.run(
                    "deleted " + key + " in " + namespace,
                    () -> admin.keyValues().delete(namespace, key));
        }
        return ExitCode.OK;
    }
}
