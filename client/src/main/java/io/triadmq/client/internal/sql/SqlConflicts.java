package io.triadmq.client.internal.sql;

import java.sql.SQLException;

/** Recognizes the errors by which a database reports a conflict with another transaction. */
public final class SqlConflicts {
    /** MariaDB's ER_CHECKREAD: "Record has changed since last read". */
    private static final int RECORD_CHANGED = 1020;

    private SqlConflicts() {}

    /**
     * Whether MariaDB has rolled the transaction back, because another one has changed a row since its snapshot. That needs {@code
     * innodb_snapshot_isolation}, the default since 11.6.2. It is a serialization failure, but has the SQLSTATE of a general error.
     */
    public static boolean isSnapshotConflict(SQLException failure) {
        return failure.getErrorCode() == RECORD_CHANGED && "HY000".equals(failure.getSQLState());
    }

    /** Whether another transaction has written the same row: a duplicate key, a deadlock or a serialization failure. 90131 is H2's. */
    public static boolean isWrittenByAnother(SQLException failure) {
        return String.valueOf(failure.getSQLState()).matches("(23|40)...|90131") || isSnapshotConflict(failure);
    }
}
