package io.triadmq.chaos.outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.database.DatabaseServer;
import io.triadmq.ops.cli.InProcessTriad;
import java.util.stream.Stream;

/** Runs SQL scripts as a database's command-line client would. */
public final class OutboxScripts {
    private OutboxScripts() {}

    /** Runs the output of {@code triad outbox schema}. */
    public static void createTables(DatabaseServer database, String... options) {
        InProcessTriad.Result schema = InProcessTriad.run(
                Stream.concat(Stream.of("outbox", "schema", database.kind().name()), Stream.of(options))
                        .toArray(String[]::new));
        assertEquals(0, schema.exitCode(), schema.err());
        run(database, schema.out());
    }

    public static void run(DatabaseServer database, String script) {
        database.execute(
                database.kind() == DatabaseServer.Kind.POSTGRESQL
                        ? new String[] {script}
                        : script.strip().split(";\n", -1));
    }
}
