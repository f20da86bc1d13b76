package io.triadmq.client.jdbc.internal.database;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.internal.sql.DriverConnection;
import io.triadmq.client.internal.sql.SqlDialect;
import io.triadmq.client.internal.sql.Statements;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLNonTransientException;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Names and creates the producer's three tables in one database: the outcomes, the deduplication marks and the
 * metadata.
 *
 * @param prefix the start of each table's name, which may include an SQL schema
 * @param databaseId a random number in the metadata table that tells these tables from those of other databases.
 *     Replicas and copies of the database have the same id.
 * @param hasOutbox whether the producer is in outbox mode, which has a fourth table
 */
public record Schema(String prefix, SqlDialect dialect, long databaseId, boolean hasOutbox) {
    public static final String DEFAULT_PREFIX = "triad_";

    /**
     * Ends PostgreSQL's INSERT of the database's id. The statement fails while the table has no primary key. A dump adds the keys
     * after all rows, so the id cannot get into a table that is being restored.
     */
    public static final String IF_NAME_IS_FREE = " ON CONFLICT (name) DO NOTHING";

    /** Ends a message about a restored or copied database. */
    public static final String COPY_PAGE = "See docs/develop/outbox.md#copying-a-database";

    /**
     * How often a failed setup is retried. Processes that start together collide at most once for each table, and once
     * for the id.
     */
    private static final int ATTEMPTS = 5;

    /** The text up to a semicolon that is outside PostgreSQL's {@code $$} quotes. */
    private static final Pattern STATEMENT = Pattern.compile("(?s)(?:\\$\\$.*?\\$\\$|[^;$]++)++");

    /**
     * Reads the database's id, or creates the id if this is the first producer. If the first attempt fails and
     * {@code createTables} is true, the next attempts create the missing tables.
     */
    public static Schema open(Connection connection, String prefix, boolean createTables) throws SQLException {
        SqlDialect dialect = DatabaseChecks.requireSupportedProduct(connection);
        String script = scriptOf(dialect);
        for (int attempt = 0; ; attempt++) {
            try {
                if (attempt > 0 && createTables) {
                    create(connection, script, prefix);
                }
                return new Schema(prefix, dialect, readOrCreateId(connection, prefix, dialect), /* hasOutbox= */ false);
            } catch (SQLException e) {
                if (attempt == ATTEMPTS || connection.isClosed()) {
                    throw new SQLException(
                            "cannot use the tables " + prefix + "*, whose DDL is io/triadmq/client/jdbc/" + script
                                    + " in the client's jar: " + e.getMessage(),
                            e.getSQLState(),
                            e);
                }
                connection.rollback();
            }
        }
    }

    public Schema withOutbox() {
        return new Schema(prefix, dialect, databaseId, /* hasOutbox= */ true);
    }

    public String outboxScript() {
        return switch (dialect) {
            case POSTGRESQL -> "outbox-postgresql.sql";
            case MYSQL, MARIADB -> "outbox-mysql.sql";
            case STANDARD -> "outbox-h2.sql";
        };
    }

    private static String scriptOf(SqlDialect dialect) {
        return dialect.isMySqlFamily() ? "schema-mysql.sql" : "schema.sql";
    }

    /** Whether the SQLSTATE reports a missing table on PostgreSQL, MySQL, MariaDB or H2. */
    public static boolean isMissingTable(SQLException failure) {
        return String.valueOf(failure.getSQLState()).matches("42P01|42S0[234]");
    }

    /** Creates the missing tables, and returns whether any was missing. It does not write the database's id. */
    public boolean createMissing(Connection connection) throws SQLException {
        for (int attempt = 0; ; attempt++) {
            try {
                if (attempt > 0) {
                    create(connection, scriptOf(dialect), prefix);
                    if (hasOutbox) {
                        create(connection, outboxScript(), prefix);
                    }
                }
                requireTables(connection, prefix);
                if (hasOutbox) {
                    Statements.number(connection, "SELECT id FROM " + outboxTable() + " WHERE 1 = 0");
                }
                connection.commit();
                return attempt > 0;
            } catch (SQLException e) {
                if (attempt == ATTEMPTS || (attempt == 0 && !isMissingTable(e))) {
                    throw e;
                }
                connection.rollback();
            }
        }
    }

    private static void requireTables(Connection connection, String prefix) throws SQLException {
        Statements.number(connection, "SELECT steps FROM " + prefix + "outcomes WHERE 1 = 0");
        Statements.number(connection, "SELECT marked_at FROM " + prefix + "consumed WHERE 1 = 0");
        Statements.number(connection, "SELECT content FROM " + prefix + "metadata WHERE 1 = 0");
    }

    private static long readOrCreateId(Connection connection, String prefix, SqlDialect dialect) throws SQLException {
        requireTables(connection, prefix);
        Long id = readId(connection, prefix);
        if (id == null) {
            // 48 bits, for the 12 hexadecimal digits that qualify() appends.
            Statements.update(
                    connection,
                    "INSERT INTO " + prefix + "metadata (name, content) VALUES ('database', ?)"
                            + (dialect == SqlDialect.POSTGRESQL ? IF_NAME_IS_FREE : ""),
                    new SecureRandom().nextLong() >>> 16);
            id = Objects.requireNonNull(readId(connection, prefix)); // Another process may have been first.
        }
        connection.commit();
        return id;
    }

    /** Returns the database's id; null if the metadata table is new or emptied. Throws if a failed restore has left two ids. */
    public static @Nullable Long readId(Connection connection, String prefix) throws SQLException {
        try (PreparedStatement select = connection.prepareStatement(
                        "SELECT content FROM " + prefix + "metadata WHERE name = 'database'");
                ResultSet rows = select.executeQuery()) {
            Long id = rows.next() ? rows.getLong(1) : null;
            if (id != null && rows.next()) {
                throw duplicateRowError(prefix, "database");
            }
            return id;
        }
    }

    /** Throws if the metadata table has two rows of one name. It then has no primary key. */
    public void requireUniqueMetadata(Connection connection) throws SQLException {
        String name = Statements.text(
                connection, "SELECT name FROM " + metadataTable() + " GROUP BY name HAVING count(*) > 1");
        if (name != null) {
            throw duplicateRowError(prefix, name);
        }
    }

    private static SQLException duplicateRowError(String prefix, String name) {
        return new SQLNonTransientException(prefix + "metadata has several rows '" + name
                + "', as after a restore beside a running producer. Stop all relays and producers of this database,"
                + " and restore it again. " + COPY_PAGE);
    }

    /**
     * Whether the metadata table has the database's id, but not this row. Do not insert a row into a table without the id: a restore
     * may be about to load that table, and would fail on the duplicate. One query reads both rows, so no load can commit in between.
     */
    public boolean needsMetadataRow(Connection connection, String name) throws SQLException {
        return Statements.number(
                        connection,
                        "SELECT 1 FROM " + metadataTable()
                                + " WHERE name = 'database' AND NOT EXISTS (SELECT name FROM " + metadataTable()
                                + " WHERE name = ?)",
                        name)
                != null;
    }

    /** Inserts a metadata row unless its name exists, and returns the update count. H2 overwrites an existing row. */
    public int insertMetadataIfAbsent(Connection connection, String name, long content) throws SQLException {
        String row = " INTO " + metadataTable() + " (name, content) VALUES (?, ?)";
        return switch (dialect) {
            case POSTGRESQL -> Statements.update(connection, "INSERT" + row + " ON CONFLICT DO NOTHING", name, content);
            case MYSQL, MARIADB -> Statements.update(connection, "INSERT IGNORE" + row, name, content);
            case STANDARD -> Statements.update(DriverConnection.of(connection), "MERGE" + row, name, content);
        };
    }

    private static void create(Connection connection, String script, String prefix) throws SQLException {
        for (String statement : statementsOf(script, prefix)) {
            // Druid's filter cannot parse a DO block.
            Statements.update(statement.startsWith("DO ") ? DriverConnection.of(connection) : connection, statement);
            connection.commit();
        }
    }

    /** Returns the statements of one of the client's scripts, for the tables with this prefix. */
    public static List<String> statementsOf(String script, String prefix) {
        try (InputStream in =
                Objects.requireNonNull(Schema.class.getResourceAsStream("/io/triadmq/client/jdbc/" + script), script)) {
            return STATEMENT
                    .matcher(new String(in.readAllBytes(), UTF_8).replaceAll("--.*", ""))
                    .results()
                    .map(statement -> statement.group().strip().replace(DEFAULT_PREFIX, prefix))
                    .filter(statement -> !statement.isEmpty())
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns the producer group that the brokers see, which ends with the database's id. The brokers thus send checks
     * only to producers whose database has this id.
     */
    public String qualify(String producerGroup) {
        return producerGroup + "-db" + HexFormat.of().toHexDigits(databaseId, 12);
    }

    public boolean matchesDatabaseId(ServerInfo server) {
        return Objects.equals(server.databaseId(), databaseId);
    }

    public SQLException wrongDatabaseError() {
        return new SQLNonTransientException("the connection leads to another database than the producer's: "
                + metadataTable() + " is a copy, or does not hold the id " + databaseId
                + "; use one JdbcProducer for each database, and restart it after a restore of a dump");
    }

    public String metadataTable() {
        return prefix + "metadata";
    }

    public String outcomeTable() {
        return prefix + "outcomes";
    }

    public String outboxTable() {
        return prefix + "outbox";
    }

    public String dedupTable() {
        return prefix + "consumed";
    }
}
