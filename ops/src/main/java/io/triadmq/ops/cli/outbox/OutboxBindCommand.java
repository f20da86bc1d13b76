package io.triadmq.ops.cli.outbox;

import io.triadmq.client.jdbc.internal.binding.Binding;
import io.triadmq.client.jdbc.internal.binding.BindingRow;
import io.triadmq.client.jdbc.internal.binding.ClusterProbes;
import io.triadmq.client.jdbc.internal.binding.ClusterView;
import io.triadmq.client.jdbc.internal.database.Schema;
import io.triadmq.client.jdbc.internal.outbox.OutboxSurvey;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.ops.outbox.OutboxDatabase;
import io.triadmq.protocol.message.SystemTopic;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Implements {@code triad outbox bind}, which records in the database which cluster gets a producer group's rows. */
@Command(
        name = "bind",
        description = {
            "Move a producer group's rows to another cluster.",
            "The waiting rows and all later rows go to the cluster of -n. Running relays follow without a restart.",
            "On a copy of a database, use --dry-run first. It counts the waiting rows, and shows how to delete them."
        },
        footer = "triad outbox bind --url jdbc:postgresql://db/shop --group shop -n host:9876",
        mixinStandardHelpOptions = true)
final class OutboxBindCommand implements Callable<Integer> {
    private static final long ROUTE_TIMEOUT_MILLIS = 10_000;

    /** @param rows tells the operator about the rows that were waiting before the move */
    private record Move(Binding former, String rows) {}

    @Spec
    private CommandSpec command;

    @Mixin
    private DatabaseOptions database;

    @Mixin
    private ReplicaOption replica = new ReplicaOption();

    @Mixin
    private ProducerGroupOptions group;

    @Mixin
    private NameServerOption nameServers;

    @Option(
            names = "--cluster",
            paramLabel = "ID|any",
            description = "If clusters share the NameServers: the id of one, or any to allow all.")
    private @Nullable String cluster;

    @Option(names = "--dry-run", description = "Show what would change, and change nothing.")
    private boolean dryRun;

    @Override
    public Integer call() throws InterruptedException {
        String name = group.inTable();
        Binding next = "any".equals(cluster) ? Binding.ANY : choose(askBrokers());
        Move move = database.call((connection, schema) -> bind(connection, new BindingRow(schema, name), next));
        if (move.former().equals(next)) {
            Terminal.say(command, "producer group " + name + " is already bound to " + next.describe());
        } else {
            Terminal.say(
                    command,
                    (dryRun ? "would move" : "moved") + " producer group " + name + " from "
                            + move.former().describe() + " to " + next.describe());
            Terminal.inform(command, move.rows());
            if (dryRun) {
                Terminal.inform(command, "To move the producer group, run the command without --dry-run.");
            }
        }
        if (next.equals(Binding.NONE)) {
            nameServers.warn("this cluster cannot be bound before it has a topic. Stop the instances"
                    + " of all other clusters, or they bind the producer group again.");
        } else if (next.isDevelopment()) {
            nameServers.warn(
                    "a development cluster loses the binding to any running instance of a non-development cluster.");
        }
        return ExitCode.OK;
    }

    private ClusterView askBrokers() {
        String addresses = nameServers.addresses();
        try (ClientRuntime runtime = new ClientRuntime(addresses)) {
            // Every broker group has this topic.
            if (runtime.routes().find(SystemTopic.SELF_TEST, ROUTE_TIMEOUT_MILLIS) == null) {
                throw new CommandFailure("no broker has registered at " + addresses + "; start the brokers first");
            }
            return new ClusterProbes(runtime).askAll();
        }
    }

    private Binding choose(ClusterView view) {
        String id = cluster;
        if (id == null) {
            if (view.regularClusters().size() > 1) {
                throw new CommandFailure(
                        ExitCode.USAGE, "the NameServers list " + view.describe() + "; choose with --cluster");
            }
            return view.binding();
        }
        return view.only(id)
                .orElseThrow(() -> new CommandFailure(
                        ExitCode.USAGE,
                        "--cluster: the NameServers list " + view.describe() + ", and not '" + id + "'"))
                .binding();
    }

    private Move bind(Connection connection, BindingRow row, Binding next) throws SQLException {
        OutboxDatabase.requirePrimary(connection, row.schema().prefix(), replica.isAllowed());
        if (!new OutboxSurvey(row.schema()).hasEverHadRelay(connection, row.group())) {
            throw new CommandFailure("no relay of producer group " + row.group()
                    + " has run on this database; check --group, --namespace and --url."
                    + " Restart a relay that was running while the database was restored or emptied");
        }
        String rows = describeWaitingRows(connection, row);
        Binding former = row.read(connection);
        if (!dryRun && !former.equals(next) && !row.replace(connection, former, next)) {
            throw new CommandFailure("another process has bound the producer group to "
                    + row.read(connection).describe()
                    + " meanwhile; stop the instances of that cluster, and try again");
        }
        return new Move(former, rows);
    }

    /** A user who may change the binding may be unable to read the rows. That fails no move. */
    private String describeWaitingRows(Connection connection, BindingRow row) throws SQLException {
        try {
            OutboxDatabase.requireAllRowsReadable(connection, row.schema().prefix());
            long count = new OutboxSurvey(row.schema())
                    .backlog(connection, row.group())
                    .rows();
            String advice = row.adviceForCopy(connection);
            if (count == 0 || advice == null) {
                return "No row is waiting.";
            }
            return (dryRun ? "The move would send " : "The move sends ") + OutboxSurvey.describeRows(count)
                    + " to this cluster. " + advice;
        } catch (SQLException e) {
            connection.rollback();
            return "Warning: the move includes all waiting rows, which this user cannot count: " + e.getMessage() + ". "
                    + Schema.COPY_PAGE;
        }
    }
}
