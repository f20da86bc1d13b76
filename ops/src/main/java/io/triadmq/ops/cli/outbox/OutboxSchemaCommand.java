package io.triadmq.ops.cli.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.jdbc.internal.database.Schema;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.StandardOutput;
import io.triadmq.ops.cli.output.Terminal;
import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements {@code triad outbox schema}, which prints the scripts that a relay would run itself.
 *
 * <p>The script creates all four tables. The release archive has the same scripts in {@code sql/}, and the client jar
 * has them as resources.
 */
@Command(
        name = "schema",
        description = {"Print the DDL of the tables that a relay needs.", "The script can run again on existing tables."
        },
        footer = {"triad outbox schema postgresql", "triad outbox schema mysql"},
        mixinStandardHelpOptions = true)
final class OutboxSchemaCommand implements Callable<Integer> {
    private static final String CLIENT_SCRIPTS = "/io/triadmq/client/jdbc/";

    @Spec
    private CommandSpec command;

    @Parameters(paramLabel = "DATABASE", description = "postgresql, mysql or mariadb.")
    private String product = "";

    /** Scripts pass this option. PostgreSQL's DDL always has the trigger. */
    @Option(names = "--commit-order-trigger", hidden = true)
    private boolean trigger;

    @Mixin
    private TablePrefixOption tables = new TablePrefixOption();

    @Override
    public Integer call() throws IOException {
        String script = switch (product.toLowerCase(Locale.ROOT)) {
            case "postgresql", "postgres" ->
                read(CLIENT_SCRIPTS + "schema.sql") + read(CLIENT_SCRIPTS + "outbox-postgresql.sql");
            case "mysql", "mariadb" -> {
                if (trigger) {
                    throw new CommandFailure(
                            ExitCode.USAGE,
                            "--commit-order-trigger needs PostgreSQL; on MySQL and MariaDB, lock the key's row before the INSERT");
                }
                yield read(CLIENT_SCRIPTS + "schema-mysql.sql") + read(CLIENT_SCRIPTS + "outbox-mysql.sql");
            }
            default -> throw new CommandFailure(ExitCode.USAGE, "the database must be postgresql, mysql or mariadb");
        };
        Terminal.say(
                command, script.replace(Schema.DEFAULT_PREFIX, tables.prefix()).strip());
        StandardOutput.requireWritten(command.commandLine().getOut());
        return ExitCode.OK;
    }

    private static String read(String resource) throws IOException {
        try (InputStream in =
                Objects.requireNonNull(OutboxSchemaCommand.class.getResourceAsStream(resource), resource)) {
            return new String(in.readAllBytes(), UTF_8) + "\n";
        }
    }
}
