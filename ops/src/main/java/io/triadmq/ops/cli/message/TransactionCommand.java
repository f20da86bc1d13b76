package io.triadmq.ops.cli.message;

import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.Transactions;
import io.triadmq.ops.cli.input.DryRunOption;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.CountProgress;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.protocol.transaction.PendingMessage;
import io.triadmq.protocol.transaction.TransactionFilter;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Lists and resolves the transactions of any cluster. */
@Command(
        name = "transaction",
        description = "Inspect and resolve open and parked transactions.",
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true)
public final class TransactionCommand {
    private static final String ID = "Id of the transaction, or of one of its messages.";
    private static final String FINAL = "This cannot be undone. Prefer recheck, which asks the application.";

    /** How many messages change between two reports of progress. */
    private static final int MESSAGES_PER_PART = 1_024;

    @Spec
    private CommandSpec command;

    /** Narrows a search. */
    static final class Scope {
        @Option(names = "--producer-group", paramLabel = "GROUP", description = "Only this producer group.")
        @Nullable
        String producerGroup;

        @Option(
                names = "--broker",
                paramLabel = "GROUP",
                description = "Only this broker group, for example while another is down.")
        @Nullable
        String brokerGroup;

        List<PendingMessage> find(Admin admin, String id) {
            List<PendingMessage> found = admin.transactions().find(id, producerGroup, brokerGroup);
            if (found.isEmpty()) {
                throw new CommandFailure("transaction " + id
                        + " has no pending message: it is resolved, or the id is wrong; see triad transaction list");
            }
            return found;
        }
    }

    enum State {
        OPEN,
        WAITING,
        PARKED
    }

    @Command(
            name = "list",
            description = "List the pending transactional messages, oldest first.",
            footer = "triad transaction list --state parked",
            mixinStandardHelpOptions = true)
    int list(
            @Mixin NameServerOption nameServers,
            @Mixin OutputOption output,
            @Option(names = "--topic", paramLabel = "TOPIC", description = "Only this topic.") @Nullable String topic,
            @Option(names = "--producer-group", paramLabel = "GROUP", description = "Only this producer group.")
                    @Nullable
                    String producerGroup,
            @Option(names = "--state", paramLabel = "STATE", description = "Only this state: open, waiting or parked.")
                    @Nullable
                    State state,
            @Option(
                            names = "--count",
                            paramLabel = "N",
                            defaultValue = "100",
                            description = "The most messages to list. Default: 100.")
                    int count) {
        if (count < 1) {
            throw new CommandFailure(ExitCode.USAGE, "--count must be 1 or more, got " + count);
        }
        TransactionFilter filter = new TransactionFilter(
                null, topic, producerGroup, state == null ? null : state.name().toLowerCase(Locale.ROOT));
        try (Admin admin = nameServers.admin()) {
            Transactions.Page page = admin.transactions().list(filter, count);
            Listing listing =
                    new Listing("transaction", "state", "age seconds", "checks", "topic", "producer group", "broker");
            long now = System.currentTimeMillis();
            page.messages()
                    .forEach(each -> listing.row(
                            each.transactionId(),
                            each.state(),
                            Math.max(0, now - each.storeTime()) / 1_000,
                            each.checks(),
                            each.topic(),
                            each.producerGroup(),
                            each.brokerGroup()));
            output.show(listing);
            if (page.more()) {
                output.warn("there are more; raise --count");
            }
            requireComplete(page);
        }
        return ExitCode.OK;
    }

    private static void requireComplete(Transactions.Page page) {
        if (!page.failures().isEmpty()) {
            throw new CommandFailure(
                    "the messages of " + String.join(", ", page.failures().keySet()) + " are missing: "
                            + page.failures().values().iterator().next().getMessage());
        }
    }

    @Command(
            name = "show",
            description = "Show a transaction's pending messages.",
            footer = "triad transaction show 7F00000100012A9F",
            mixinStandardHelpOptions = true)
    int show(
            @Mixin NameServerOption nameServers,
            @Mixin OutputOption output,
            @Mixin Scope scope,
            @Parameters(paramLabel = "ID", description = ID) String id) {
        Listing listing = new Listing(
                "transaction",
                "message",
                "state",
                "stored",
                "checks",
                "until resolved",
                "topic",
                "producer group",
                "broker",
                "queue",
                "waits for");
        try (Admin admin = nameServers.admin()) {
            scope.find(admin, id)
                    .forEach(each -> listing.row(
                            each.transactionId(),
                            each.messageId(),
                            each.state(),
                            Instant.ofEpochMilli(each.storeTime()).toString(),
                            each.checks(),
                            each.untilResolved(),
                            each.topic(),
                            each.producerGroup(),
                            each.brokerGroup(),
                            each.queueId(),
                            each.waitsFor()));
        }
        output.show(listing);
        return ExitCode.OK;
    }

    @Command(
            name = "commit",
            description = {"Deliver all pending messages of a transaction.", FINAL},
            footer = "triad transaction commit 7F00000100012A9F --dry-run",
            mixinStandardHelpOptions = true)
    int commit(
            @Mixin NameServerOption nameServers,
            @Mixin DryRunOption dryRun,
            @Mixin Scope scope,
            @Parameters(paramLabel = "ID", description = ID) String id) {
        try (Admin admin = nameServers.admin()) {
            List<PendingMessage> messages = scope.find(admin, id);
            dryRun.run(
                    "committed " + messages.size() + " message(s)",
                    () -> inParts("committing", messages, admin.transactions()::commit));
        }
        return ExitCode.OK;
    }

    @Command(
            name = "rollback",
            description = {"Discard all pending messages of a transaction.", FINAL},
            footer = "triad transaction rollback 7F00000100012A9F --dry-run",
            mixinStandardHelpOptions = true)
    int rollback(
            @Mixin NameServerOption nameServers,
            @Mixin DryRunOption dryRun,
            @Mixin Scope scope,
            @Parameters(paramLabel = "ID", description = ID) String id) {
        try (Admin admin = nameServers.admin()) {
            List<PendingMessage> messages = scope.find(admin, id);
            Transactions.requireNoneCommitted(messages);
            dryRun.run(
                    "rolled back " + messages.size() + " message(s)",
                    () -> inParts("rolling back", messages, admin.transactions()::rollback));
        }
        return ExitCode.OK;
    }

    @Command(
            name = "recheck",
            description = "Ask the producers again for the outcome of a transaction.",
            footer = {
                "triad transaction recheck 7F00000100012A9F",
                "triad transaction recheck --parked --producer-group payments"
            },
            mixinStandardHelpOptions = true)
    int recheck(
            @Mixin NameServerOption nameServers,
            @Mixin DryRunOption dryRun,
            @Mixin Scope scope,
            @Option(names = "--parked", description = "All parked transactions.") boolean parked,
            @Parameters(paramLabel = "ID", arity = "0..1", description = ID) @Nullable String id) {
        if (parked == (id != null) || (parked && scope.brokerGroup != null)) {
            throw new CommandFailure(ExitCode.USAGE, "give either a transaction id or --parked; --broker needs an id");
        }
        try (Admin admin = nameServers.admin()) {
            if (id != null) {
                restartChecks(admin, dryRun, scope.find(admin, id));
            } else {
                Transactions.Page page = admin.transactions()
                        .list(
                                new TransactionFilter(null, null, scope.producerGroup, PendingMessage.PARKED),
                                Integer.MAX_VALUE);
                restartChecks(admin, dryRun, page.messages());
                requireComplete(page);
            }
        }
        return ExitCode.OK;
    }

    private void restartChecks(Admin admin, DryRunOption dryRun, List<PendingMessage> messages) {
        List<PendingMessage> unresolved = messages.stream()
                .filter(each -> !each.state().equals(PendingMessage.WAITING))
                .toList();
        dryRun.run(
                "restarted the checks of " + unresolved.size() + " message(s)",
                () -> inParts("restarting checks", unresolved, admin.transactions()::recheck));
    }

    private void inParts(String activity, List<PendingMessage> messages, Consumer<List<PendingMessage>> work) {
        new CountProgress(command, activity, messages.size()).inParts(messages, MESSAGES_PER_PART, work);
    }
}
