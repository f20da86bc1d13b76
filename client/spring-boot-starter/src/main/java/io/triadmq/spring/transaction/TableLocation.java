package io.triadmq.spring.transaction;

import io.triadmq.client.internal.sql.SqlDialect;
import io.triadmq.client.internal.sql.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.regex.Pattern;

/**
 * Tells where a connection finds the producer's tables, or would create them. The database's id cannot tell that, because replicas
 * and copies of a template have the same id.
 *
 * @param url the JDBC URL without the user and the password, which a pool may rotate
 * @param schema the database and the SQL schema, as far as the table prefix leaves them open
 */
record TableLocation(String url, String schema) {
    private static final Pattern CREDENTIALS = Pattern.compile("(?<=[?&;])(user|password)=[^&;]*");

    /** The search path may begin with a tenant's schema that lacks the tables. */
    private static final String POSTGRES_SCHEMA =
            "SELECT concat(current_database(), '.', coalesce((SELECT nspname FROM pg_class c"
                    + " JOIN pg_namespace n ON n.oid = c.relnamespace WHERE c.oid = to_regclass(?)), current_schema()))";

    static TableLocation of(Connection connection, String prefix) throws SQLException {
        boolean prefixHasSchema = prefix.contains(".");
        String schema =
                switch (SqlDialect.of(connection)) {
                    case POSTGRESQL ->
                        prefixHasSchema
                                ? Statements.text(connection, "SELECT current_database()")
                                : Statements.text(connection, POSTGRES_SCHEMA, prefix + "metadata");
                    case MYSQL, MARIADB -> prefixHasSchema ? "" : Statements.text(connection, "SELECT database()");
                    case STANDARD -> prefixHasSchema ? "" : connection.getSchema();
                };
        return new TableLocation(urlOf(connection), String.valueOf(schema));
    }

    /** Runs no statement. */
    static String urlOf(Connection connection) throws SQLException {
        return CREDENTIALS
                .matcher(String.valueOf(connection.getMetaData().getURL()))
                .replaceAll("");
    }
}
