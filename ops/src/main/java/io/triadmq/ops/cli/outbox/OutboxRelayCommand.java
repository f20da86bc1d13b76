package io.triadmq.ops.cli.outbox;

import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcProducerBuilder;
import io.triadmq.client.jdbc.internal.database.Schema;
import io.triadmq.client.jdbc.internal.outbox.OutboxSurvey;
import io.triadmq.client.jdbc.internal.outbox.UnsentRows;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.metrics.MetricsConfig;
import io.triadmq.metrics.MetricsServer;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.input.StopSignal;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.ops.jdbc.JdbcUrl;
import io.triadmq.ops.outbox.DrainCheck;
import io.triadmq.ops.outbox.OutboxDatabase;
import io.triadmq.ops.outbox.RelayMetrics;
import io.triadmq.ops.outbox.RelayService;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Implements {@code triad outbox relay}: it runs a producer in outbox mode until a signal arrives, or until the table is drained.
 *
 * <p>The command runs the relay of the Java client, and takes turns with the Java producers of its producer group too.
 * It opens up to 5 connections, and a program that only writes rows needs only INSERT on {@code triad_outbox}. Opening
 * a socket times out after 10 s, and each read from it after 30 s. No commit wakes this relay, so it polls every 50 ms.
 * Its heap is 256 MiB; {@code TRIAD_CLI_OPTS=-Xmx1g} changes that. The relay replaces each connection after 30 s. It
 * therefore follows a switchover that leaves the former primary's connections open. It refuses to start if PostgreSQL's
 * row-level security can hide rows from its user; the writers can keep their policies.
 *
 * <p>The password may change in the database and in the relay's settings in either order, and the rows wait in between.
 * The relay reads {@code --password-file} for each new connection, which suits tokens that expire. With the password in
 * {@code TRIAD_JDBC_PASSWORD} or the URL, it exits with 1 once the database has refused all its logins for 10 s, so
 * that systemd or Kubernetes restarts it with the current settings.
 *
 * <p>Exit code 1 also means that the start has failed: the database refuses the login, a table or right is missing, or
 * the metrics port is taken. With {@code --drain}, it means that work remains after {@code --wait}, or that the
 * producer group is unknown while others have rows; stop the writers first. Exit code 2 means a wrong option. At
 * SIGTERM or Ctrl-C, the relay sends the remaining rows for up to 10 s, and exits with 143 or 130.
 *
 * <p>The metrics port has no authentication. {@code /readyz} answers 503 with the cause if the relay has an error, has
 * never reached a broker, cannot read the table, or sees a row older than 60 s. {@code /healthz} answers 200 while the
 * process runs. {@code /healthz?started} answers 503 until the relay has reached its database and its cluster, and 200
 * from then on, so it tells whether a new relay may replace an old one.
 */
@Command(
        name = "relay",
        description = {
            "Send the rows of an outbox table to the brokers.",
            "Several relays of a producer group take turns. A relay waits for a database or brokers that are down."
        },
        footer = {
            "triad outbox relay --url jdbc:postgresql://db/shop --user relay --password-file db.password --group shop --metrics-port 5559",
            "triad outbox relay --url jdbc:mariadb://db/shop --user relay --driver mariadb-java-client.jar --group shop --drain"
        },
        mixinStandardHelpOptions = true)
final class OutboxRelayCommand implements Callable<Integer> {
    private static final Duration START_RETRY = Duration.ofSeconds(1);
    private static final Duration DRAIN_POLL = Duration.ofMillis(250);
    private static final int DEFAULT_WAIT_SECONDS = 300;

    @Spec
    private CommandSpec command;

    @Mixin
    private DatabaseOptions database = new DatabaseOptions();

    @Mixin
    private ReplicaOption replica = new ReplicaOption();

    @Mixin
    private ProducerGroupOptions group = new ProducerGroupOptions();

    @Mixin
    private NameServerOption nameServers = new NameServerOption();

    @Option(
            names = "--drain",
            description =
                    "Exit with 0 when the producer group has no row, and the brokers have resolved all its messages.")
    private boolean drain;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "With --drain: exit with 1 after this time. Default: " + DEFAULT_WAIT_SECONDS + ".")
    private @Nullable Integer waitSeconds;

    @Option(
            names = "--poll-millis",
            paramLabel = "N",
            description = "The pause between polls of an empty table. Default: ${DEFAULT-VALUE}.")
    private int pollMillis = 50;

    @Option(
            names = "--create-tables",
            description = "Create missing tables. By default they are an error, which reveals a wrong URL.")
    private boolean createTables;

    @Option(
            names = "--max-message-bytes",
            paramLabel = "N",
            description = "Hold rows with a larger body. Default: 4 MiB, as on the brokers.")
    private @Nullable Integer maxMessageBytes;

    @Option(
            names = "--metrics-port",
            paramLabel = "PORT",
            description = "Serve /metrics, /healthz and /readyz on this port. Default: none.")
    private @Nullable Integer metricsPort;

    @Option(
            names = "--listen",
            paramLabel = "ADDRESS",
            description = "The address of the metrics port. Default: ${DEFAULT-VALUE}.")
    private String listen = "127.0.0.1";

    @Override
    @SuppressWarnings("try") // The metrics server only needs to stay open.
    public Integer call() throws InterruptedException {
        checkOptions();
        JdbcUrl source = database.dataSource();
        try (StopSignal stop = new StopSignal();
                RelayService relay =
                        new RelayService(source, nameServers.addresses(), this::checkDatabase, this::producerOn);
                MetricsServer metrics = serveMetrics(relay)) {
            if (drain) {
                return drain(relay, source, stop);
            }
            do {
                database.requireCurrentPassword(source);
                relay.tryStart();
            } while (!stop.await(START_RETRY));
            return ExitCode.OK;
        } catch (SQLException e) {
            throw DatabaseOptions.failure(e);
        }
    }

    private void checkOptions() {
        requireRange("--poll-millis", pollMillis, 5_000);
        requireRange("--metrics-port", metricsPort, 65_535);
        requireRange("--wait", waitSeconds, Integer.MAX_VALUE);
        if (waitSeconds != null && !drain) {
            throw new CommandFailure(ExitCode.USAGE, "--wait needs --drain");
        }
    }

    private static void requireRange(String option, @Nullable Integer value, int max) {
        if (value != null && (value < 1 || value > max)) {
            throw new CommandFailure(ExitCode.USAGE, option + " must be 1 to " + max + ", got " + value);
        }
    }

    private void checkDatabase(Connection connection) throws SQLException {
        OutboxDatabase.requirePrimary(connection, database.tablePrefix(), replica.isAllowed());
        OutboxDatabase.requireAllRowsVisible(connection, database.tablePrefix());
        if (drain && !createTables) {
            requireKnownGroup(connection, OutboxDatabase.schemaOf(connection, database.tablePrefix()));
        }
    }

    /** The drain of a misspelled producer group would succeed at once. */
    private void requireKnownGroup(Connection connection, Schema schema) throws SQLException {
        OutboxSurvey survey = new OutboxSurvey(schema);
        String name = group.inTable();
        boolean unknown =
                new UnsentRows(connection, schema, name).isEmpty() && !survey.hasEverHadRelay(connection, name);
        if (unknown && !survey.groups(connection).isEmpty()) {
            throw new CommandFailure(
                    "producer group " + name + " has no row and has never had a relay, but other producer groups"
                            + " have rows; check --group and --namespace with triad outbox status");
        }
    }

    /** The producer takes its credentials and TLS files from the environment. */
    private JdbcProducerBuilder producerOn(DataSource pool) {
        JdbcProducerBuilder builder = JdbcProducer.builder(group.name(), pool)
                .tablePrefix(database.tablePrefix())
                .nameServers(nameServers.addresses())
                .createTables(createTables)
                .outboxPollInterval(Duration.ofMillis(pollMillis));
        String namespace = group.namespace();
        if (namespace != null) {
            builder.namespace(namespace);
        }
        if (maxMessageBytes != null) {
            builder.maxMessageBytes(maxMessageBytes);
        }
        return builder;
    }

    private @Nullable MetricsServer serveMetrics(RelayService relay) {
        if (metricsPort == null) {
            return null;
        }
        String name = group.name();
        MetricsServer server = MetricsServer.start(
                new MetricsConfig(true, listen, metricsPort),
                readings -> RelayMetrics.read(readings, name, relay.status()),
                relay::readiness,
                relay::startup);
        if (server == null) {
            throw new CommandFailure("cannot listen on " + listen + ":" + metricsPort
                    + "; choose a free --metrics-port, and an address of this machine for --listen");
        }
        return server;
    }

    private int drain(RelayService relay, JdbcUrl source, StopSignal stop) throws SQLException, InterruptedException {
        int seconds = Objects.requireNonNullElse(waitSeconds, DEFAULT_WAIT_SECONDS);
        long deadline = ClientRuntime.monotonicMillis() + seconds * 1000L;
        try (DrainCheck check = new DrainCheck(
                relay.pool(),
                database.tablePrefix(),
                group.inTable(),
                nameServers.addresses(),
                ProducerGroupOptions.parse(group.namespace()))) {
            while (true) {
                database.requireCurrentPassword(source);
                JdbcProducer producer = relay.tryStart();
                String remaining = producer == null ? RelayMetrics.describe(relay.status()) : check.remaining(producer);
                if (remaining == null) {
                    Terminal.say(command, "All rows of producer group " + group.inTable() + " are sent and resolved.");
                    return ExitCode.OK;
                }
                if (ClientRuntime.monotonicMillis() >= deadline) {
                    throw new CommandFailure("not drained after " + seconds + " s: " + remaining);
                }
                if (stop.await(producer == null ? START_RETRY : DRAIN_POLL)) {
                    // The JVM may exit before a CommandFailure is printed.
                    Terminal.inform(command, "triad: stopped before the drain was complete: " + remaining);
                    return ExitCode.FAILED;
                }
            }
        }
    }
}
