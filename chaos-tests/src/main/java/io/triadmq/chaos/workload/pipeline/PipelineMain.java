package io.triadmq.chaos.workload.pipeline;

import io.triadmq.chaos.nemesis.base.RelayProgram;
import io.triadmq.chaos.program.OwnProgram;
import io.triadmq.ops.jdbc.JdbcUrl;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;

/**
 * Runs a {@link PipelineApplication} for a {@link PipelineProcess}, until the standard input closes. The first input line is the
 * JDBC URL, because other users can read a command line. Each further line is a command.
 */
public final class PipelineMain {
    /** {@code TRANSACT value commit} runs a transaction. The answer is {@code DONE type error}. */
    static final String TRANSACT = "TRANSACT";

    static final String DONE = "DONE";

    /** {@code HOLD step} stops the relay, until {@code RELEASE}. The answer is {@code HELD} when the relay has stopped. */
    static final String HOLD = "HOLD";

    static final String HELD = "HELD";
    static final String RELEASE = "RELEASE";

    /** The first answer, when the application has started. */
    static final String READY = "READY";

    private PipelineMain() {}

    static List<String> command(PipelineInstance.Config config) {
        return OwnProgram.command(
                PipelineMain.class,
                config.nameServers(),
                config.name(),
                Boolean.toString(config.outbox()),
                config.tables().prefix());
    }

    public static void main(String[] arguments) throws IOException, SQLException {
        BufferedReader input = new BufferedReader(
                new InputStreamReader(System.in, Charset.forName(System.getProperty("native.encoding"))));
        PipelineTables tables = new PipelineTables(new JdbcUrl(Objects.requireNonNull(input.readLine())), arguments[3]);
        var config =
                new PipelineInstance.Config(arguments[0], arguments[1], Boolean.parseBoolean(arguments[2]), tables);
        RelayBreakpoint breakpoint = new RelayBreakpoint(tables, () -> System.out.println(HELD));
        PipelineApplication application = new PipelineApplication(config, breakpoint::watch);
        System.out.println(READY);
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] words = line.split(" ", -1);
            switch (words[0]) {
                case TRANSACT -> {
                    var done = application.transact(Long.parseLong(words[1]), Boolean.parseBoolean(words[2]));
                    System.out.println(DONE + " " + done.type().name() + " " + done.error());
                }
                case HOLD -> breakpoint.holdAt(RelayProgram.Step.valueOf(words[1]));
                case RELEASE -> breakpoint.holdAt(null);
                default -> throw new IllegalArgumentException("unknown command: " + line);
            }
        }
        Runtime.getRuntime().halt(0);
    }
}
