package io.triadmq.ops.cli.outbox;

import io.triadmq.client.jdbc.OutboxStatus;
import io.triadmq.client.jdbc.internal.binding.BindingRow;
import io.triadmq.client.jdbc.internal.database.Schema;
import io.triadmq.client.jdbc.internal.outbox.OutboxSurvey;
import io.triadmq.client.jdbc.internal.outbox.UnsentRows;
import io.triadmq.ops.cli.input.Moments;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.Details;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputFormat;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.outbox.OutboxDatabase;
import io.triadmq.ops.outbox.OutboxDiagnosis;
import io.triadmq.ops.outbox.OutboxDiagnosis.Verdict;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Implements {@code triad outbox status}, which reads only the database.
 *
 * <p>The command needs only SELECT, and no broker. It fails if row-level security can hide rows from its user. Counts
 * stop at 10,000; the table then shows {@code 10000+}, and JSON has {@code "capped": true}. {@code --key} scans the
 * producer group's rows for a sharding key. It changes neither the states nor the exit code.
 */
@Command(
        name = "status",
        description = {
            "Show the waiting and held rows, and why they wait.",
            "It watches the table for up to 10 s, and exits with 1 if rows are held, do not move, or are older than 60 s."
        },
        footer = {
            "triad outbox status --url jdbc:postgresql://db/shop --user shop",
            "triad outbox status --url jdbc:postgresql://db/shop --user shop --key 17 -o json"
        },
        mixinStandardHelpOptions = true)
final class OutboxStatusCommand implements Callable<Integer> {
    private static final int MAX_LIMIT = 1_000;

    @Mixin
    private DatabaseOptions database = new DatabaseOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Option(
            names = {"-g", "--group"},
            paramLabel = "NAME",
            description = "Only this producer group. Default: the first 100 that have rows.")
    private @Nullable String group;

    @Option(names = "--namespace", paramLabel = "NAME", description = "The namespace of --group.")
    private @Nullable String namespace;

    @Option(
            names = {"-k", "--key"},
            paramLabel = "KEY",
            description = "List the rows with this sharding key. This scans the table.")
    private @Nullable String key;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description =
                    "List up to so many held rows, and as many waiting rows, of each producer group. Default: ${DEFAULT-VALUE}.")
    private int limit = 10;

    @Override
    public Integer call() throws InterruptedException {
        if (limit < 1 || limit > MAX_LIMIT) {
            throw new CommandFailure(ExitCode.USAGE, "--limit must be 1 to " + MAX_LIMIT + ", got " + limit);
        }
        if (namespace != null && group == null) {
            throw new CommandFailure(ExitCode.USAGE, "--namespace needs --group");
        }
        List<String> problems = database.call(this::report).stream()
                .filter(verdict -> verdict.cause() != null)
                .map(verdict -> "producer group '" + verdict.group() + "': " + verdict.cause())
                .toList();
        if (!problems.isEmpty()) {
            throw new CommandFailure(String.join(". Also, ", problems));
        }
        return ExitCode.OK;
    }

    private List<Verdict> report(Connection connection, Schema schema) throws SQLException, InterruptedException {
        OutboxDatabase.requireAllRowsReadable(connection, schema.prefix());
        List<Verdict> verdicts = OutboxDiagnosis.of(connection, schema, groups(connection, schema));
        Listing groups = new Listing("group", "state", "rows", "held", "capped", "oldest seconds", "bound to", "cause")
                .hideInTable("capped", "cause");
        Listing rows = new Listing("group", "id", "state", "topic", "key", "message id", "created", "error");
        boolean more = false;
        for (Verdict verdict : verdicts) {
            OutboxSurvey.Backlog backlog = verdict.backlog();
            groups.row(
                    verdict.group(),
                    verdict.state().word(),
                    count(backlog.rows()),
                    count(backlog.heldRows()),
                    backlog.rows() >= OutboxStatus.MAX_COUNT,
                    backlog.oldestAgeMillis() / 1000,
                    new BindingRow(schema, verdict.group()).read(connection).describe(),
                    verdict.cause());
            UnsentRows unsent = new UnsentRows(connection, schema, verdict.group());
            if (key != null) {
                List<UnsentRows.Row> found = unsent.withKey(key, limit + 1);
                add(rows, verdict.group(), found);
                more |= found.size() > limit;
            } else {
                add(rows, verdict.group(), unsent.held(limit));
                add(rows, verdict.group(), unsent.waiting(limit));
                more |= backlog.heldRows() > limit || backlog.rows() - backlog.heldRows() > limit;
            }
        }
        output.show(
                text(groups, rows, more),
                new Details()
                        .with("groups", groups.rows())
                        .with("rows", rows.rows())
                        .with("more", more));
        return verdicts;
    }

    /** A misspelt name must not pass as a producer group without rows. */
    private List<String> groups(Connection connection, Schema schema) throws SQLException {
        OutboxSurvey survey = new OutboxSurvey(schema);
        if (group == null) {
            return survey.groups(connection);
        }
        String name = ProducerGroupOptions.parse(namespace).onWire(group);
        if (survey.relayHeartbeats(connection, name).isEmpty()
                && survey.backlog(connection, name).rows() == 0) {
            throw new CommandFailure("the database knows no row and no relay of producer group '" + name
                    + "'; omit --group to see all rows");
        }
        return List.of(name);
    }

    private Object count(long rows) {
        return output.isTable() && rows >= OutboxStatus.MAX_COUNT ? rows + "+" : rows;
    }

    private void add(Listing listing, String producerGroup, List<UnsentRows.Row> rows) {
        rows.stream()
                .limit(limit)
                .forEach(row -> listing.row(
                        producerGroup,
                        row.id(),
                        row.held() ? "held" : "waiting",
                        row.topic(),
                        row.key(),
                        row.messageId(),
                        Moments.text(row.createdAt()),
                        row.error()));
    }

    private String text(Listing groups, Listing rows, boolean more) {
        if (groups.isEmpty()) {
            return "The outbox is empty.";
        }
        String none = key == null ? "No row waits." : "No row has this key.";
        return groups.render(OutputFormat.TABLE) + "\n\n" + (rows.isEmpty() ? none : rows.render(OutputFormat.TABLE))
                + (more ? "\nThere are more rows; raise --limit to list them." : "");
    }
}
