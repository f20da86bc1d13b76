package io.triadmq.ops.cli.outbox;

import io.triadmq.client.jdbc.internal.database.Schema;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import picocli.CommandLine.Option;

/** The {@code --table-prefix} option. The prefix becomes part of SQL statements, so it must be a plain name. */
final class TablePrefixOption {
    @Option(
            names = "--table-prefix",
            paramLabel = "PREFIX",
            description = "The start of the tables' names, which may include an SQL schema. Default: triad_.")
    private String prefix = Schema.DEFAULT_PREFIX;

    String prefix() {
        if (!prefix.matches("([A-Za-z_]\\w*\\.)?[A-Za-z_]\\w{0,49}")) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--table-prefix must be an SQL name of at most 50 characters, such as triad_ or shop.triad_, got '"
                            + prefix + "'");
        }
        return prefix;
    }
}
