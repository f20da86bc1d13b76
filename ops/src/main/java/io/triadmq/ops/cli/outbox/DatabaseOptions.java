package io.triadmq.ops.cli.outbox;

import io.triadmq.client.internal.ErrorText;
import io.triadmq.client.internal.sql.ConnectionLease;
import io.triadmq.client.jdbc.internal.database.Schema;
import io.triadmq.ops.cli.input.PasswordFile;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.ops.jdbc.DriverConnector;
import io.triadmq.ops.jdbc.JdbcUrl;
import io.triadmq.ops.outbox.OutboxDatabase;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The options that select a database and its tables. No error of this class holds the URL or a password.
 *
 * <p>The release archive includes only PostgreSQL's driver, for reasons of licence. {@code TRIAD_JDBC_DRIVER} separates
 * several jars with a colon. For a connector's socket factory, such as Cloud SQL's, write
 * {@code jdbc:postgresql:///shop?socketFactory=CLASS}, and for a wrapper such as AWS's,
 * {@code jdbc:aws-wrapper:postgresql://db/shop}; pass its jar and dependencies as drivers. Those classes take
 * precedence over the archive's libraries, except SLF4J. Connectors and wrappers have run only as stand-ins. A password
 * file has the password on one line, and spaces count. The commands add {@code prepareThreshold=0} for PgBouncer by
 * themselves.
 *
 * <p>MySQL 8.4's default login, {@code caching_sha2_password}, needs TLS or the server's public key. Version 3 of
 * MariaDB's driver uses no TLS by default, and version 4 refuses the server's self-signed certificate. Besides the
 * options that verify the server, {@code sslMode=trust} works on a trusted network, and
 * {@code sslMode=disable&allowPublicKeyRetrieval=true} behind a local proxy. Without TLS and the key, a login still
 * works while the server has the password in its cache. It fails after a restart or a change of the password.
 */
final class DatabaseOptions {
    private static final String URL_VARIABLE = "TRIAD_JDBC_URL";
    private static final String DRIVER_VARIABLE = "TRIAD_JDBC_DRIVER";

    /** The errors of MariaDB's driver and of MySQL's driver if they cannot encrypt a password for {@code caching_sha2_password}. */
    private static final Pattern NO_SERVER_KEY = Pattern.compile(
            "RSA public key is not available|Public Key Retrieval is not allowed|caching_sha2_password with a Self signed");

    /** Work on the tables. Whatever it does not commit is rolled back. */
    interface Work<T> {
        T run(Connection connection, Schema schema) throws SQLException, InterruptedException;
    }

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = "--url",
            paramLabel = "JDBC_URL",
            description = "The database, as in jdbc:postgresql://HOST/DATABASE. Default: $" + URL_VARIABLE + ".")
    private @Nullable String url;

    @Option(names = "--user", paramLabel = "NAME", description = "The database user, unless the URL names one.")
    private @Nullable String user;

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description =
                    "A file with the database password. Default: the password in $" + JdbcUrl.PASSWORD_VARIABLE + ".")
    private @Nullable Path passwordFile;

    /** Without this option, the parser's error would quote the password. */
    @Option(names = "--password", arity = "0..1", hidden = true)
    private @Nullable String refusedPassword;

    @Option(
            names = "--driver",
            paramLabel = "JAR",
            description = "A JDBC driver, wrapper or socket factory; PostgreSQL's driver is included. Repeatable."
                    + " Default: $" + DRIVER_VARIABLE + ".")
    private List<Path> drivers = new ArrayList<>();

    @Mixin
    private TablePrefixOption tables = new TablePrefixOption();

    String tablePrefix() {
        return tables.prefix();
    }

    /**
     * Runs the work on one connection at READ COMMITTED. This method writes nothing itself, so the schema's database id is 0 until
     * a producer has used the tables.
     *
     * @throws CommandFailure if the options are wrong, or the database fails
     */
    <T> T call(Work<T> work) throws InterruptedException {
        String prefix = tablePrefix();
        try (ConnectionLease lease = ConnectionLease.readCommitted(dataSource())) {
            return work.run(lease.get(), OutboxDatabase.schemaOf(lease.get(), prefix));
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    static CommandFailure failure(SQLException cause) {
        String advice = Schema.isMissingTable(cause)
                ? "; check --url and --table-prefix, or create the tables: see triad outbox schema --help"
                : "";
        return new CommandFailure("cannot use the database: " + cause.getMessage() + advice);
    }

    /** Checks the options, and returns an unpooled data source. It does not connect. */
    JdbcUrl dataSource() {
        String text = checkedUrl();
        DriverConnector driver = driverFor(text);
        PasswordFile password = passwordFile == null ? null : new PasswordFile("--password-file", passwordFile);
        return new JdbcUrl(text, (address, properties) -> {
            if (user != null) {
                properties.setProperty("user", user);
            }
            if (password != null) {
                properties.setProperty("password", password.current());
            }
            try {
                return driver.connect(address, properties);
            } catch (SQLException e) {
                throw new SQLException(ErrorText.messageWithCause(e) + hintFor(e, password), e.getSQLState(), e);
            }
        });
    }

    /**
     * Ends the command if the database keeps refusing a password that only a new process can replace. Both systemd and Kubernetes read
     * the environment again when they restart a process.
     *
     * @param source a result of {@link #dataSource}
     */
    void requireCurrentPassword(JdbcUrl source) {
        SQLException refusal = source.lastingRefusal();
        if (refusal != null && passwordFile == null && source.hasFixedPassword()) {
            throw new CommandFailure("the database refuses the login: " + refusal.getMessage()
                    + "; start the relay with the new password, or use --password-file, which needs no restart");
        }
    }

    private static String hintFor(SQLException failure, @Nullable PasswordFile password) {
        if (NO_SERVER_KEY.matcher(String.valueOf(failure.getMessage())).find()) {
            return "; MySQL's default login needs trusted TLS or the server's public key: see docs/develop/outbox-any-language.md#mysql";
        }
        return password == null || failure.getCause() instanceof IOException ? "" : password.hint();
    }

    private String checkedUrl() {
        String advice = "the list of processes shows a password on the command line; use --password-file or "
                + JdbcUrl.PASSWORD_VARIABLE;
        if (refusedPassword != null) {
            throw usage(advice);
        }
        String text = (url != null ? url : System.getenv().getOrDefault(URL_VARIABLE, "")).strip();
        if (text.isEmpty()) {
            throw usage("no database known; give --url JDBC_URL, or set " + URL_VARIABLE);
        }
        try {
            JdbcUrl unused = new JdbcUrl(text);
        } catch (IllegalArgumentException e) {
            throw usage("--url: " + e.getMessage());
        }
        if (user != null && JdbcUrl.hasParameter(text, "user")) {
            throw usage("both the URL and --user name a user; remove one");
        }
        if (JdbcUrl.hasParameter(text, "password")) {
            if (passwordFile != null) {
                throw usage("both the URL and --password-file give a password; remove it from the URL");
            } else if (url != null) {
                Terminal.inform(command, "Warning: " + advice + ".");
            }
        }
        return text;
    }

    private DriverConnector driverFor(String text) {
        List<Path> jars = !drivers.isEmpty()
                ? drivers
                : Stream.of(System.getenv().getOrDefault(DRIVER_VARIABLE, "").split(File.pathSeparator, -1))
                        .filter(name -> !name.isBlank())
                        .map(Path::of)
                        .toList();
        for (Path jar : jars) {
            if (!Files.isRegularFile(jar) || !Files.isReadable(jar)) {
                throw usage("the JDBC driver " + jar + " is not a readable file");
            }
        }
        String advice = text.startsWith("jdbc:postgres")
                ? "expected jdbc:postgresql://HOST:PORT/DATABASE, with percent-encoded parameters"
                : "give --driver the jar of MariaDB's driver for jdbc:mariadb, that of MySQL's driver for jdbc:mysql,"
                        + " or that of the wrapper that the URL names";
        try {
            return DriverConnector.find(text, jars)
                    .orElseThrow(() -> usage("no JDBC driver accepts the URL; " + advice));
        } catch (IllegalArgumentException e) {
            throw usage("--driver: " + e.getMessage());
        }
    }

    private static CommandFailure usage(String message) {
        return new CommandFailure(ExitCode.USAGE, message);
    }
}
