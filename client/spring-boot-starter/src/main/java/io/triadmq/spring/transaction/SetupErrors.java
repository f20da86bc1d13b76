package io.triadmq.spring.transaction;

import io.triadmq.client.jdbc.internal.database.Schema;
import java.sql.SQLException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Recognizes the database errors that only a migration or a grant ends. */
final class SetupErrors {
    /** A missing right and a missing schema, on PostgreSQL and on H2. */
    private static final Set<String> STATES = Set.of("42501", "3F000", "90096", "90079");

    /** A missing right on a database, a table or a column. MySQL and MariaDB give them the SQLSTATE of a syntax error. */
    private static final Set<Integer> MYSQL_CODES = Set.of(1044, 1142, 1143);

    private SetupErrors() {}

    static boolean isMissingTableOrRight(@Nullable Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SQLException error
                    && (Schema.isMissingTable(error)
                            || STATES.contains(String.valueOf(error.getSQLState()))
                            || MYSQL_CODES.contains(error.getErrorCode()))) {
                return true;
            }
        }
        return false;
    }
}
