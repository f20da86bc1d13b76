package io.triadmq.client.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.triadmq.client.jdbc.OutcomeTable.State;
import io.triadmq.client.jdbc.sql.Sql;
import io.triadmq.client.produce.Resolution;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class OutcomeTableTest {
    private String id;
    private Connection connection;
    private OutcomeTable table;

    @BeforeEach
    void open() throws SQLException {
        connection = DriverManager.getConnection("jdbc:h2:mem:");
        connection.setAutoCommit(false);
        table = open(connection, "shop");
        id = table.newId();
    }

    private static OutcomeTable open(Connection database, String group) throws SQLException {
        return OutcomeTable.open(database, Schema.open(database, "triad_", true), group);
    }

    /** A copy with the same name and URL, like a replica that takes over at this moment. */
    private Connection snapshot() throws SQLException {
        return snapshotAt("jdbc:h2:mem:");
    }

    private Connection snapshotAt(String url) throws SQLException {
        Connection copy = DriverManager.getConnection(url);
        try (ResultSet script = connection.createStatement().executeQuery("SCRIPT NOPASSWORDS")) {
            while (script.next()) {
                Sql.update(copy, script.getString(1));
            }
        }
        copy.setAutoCommit(false);
        return copy;
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
    }

    @Test
    void missingRow_isARollback() throws SQLException {
        table.deleteBefore(connection, TransactionIds.millisOf(id));

        assertEquals(Resolution.ROLLBACK, table.decide(connection, id));
    }

    @Test
    void deletedRow_isNeverARollback() throws SQLException {
        table.write(connection, id, State.COMMIT, 1);
        connection.commit();
        assertEquals(Resolution.COMMIT, table.decide(connection, id));

        assertEquals(1, table.deleteBefore(connection, TransactionIds.millisOf(id) + 1));
        table.deleteBefore(connection, 0); // by a process with a longer retention

        assertEquals(Resolution.UNKNOWN, table.decide(connection, id));
    }

    @Test
    void rowThatWasCommittedBeforePrepare_isARollback() throws SQLException {
        table.write(connection, id, State.OPEN, 1);
        connection.commit();

        assertEquals(Resolution.ROLLBACK, table.decide(connection, id));
    }

    @Test
    void snapshotAndOriginal_doNotDecideEachOthersTransactions() throws SQLException {
        try (Connection copy = snapshot()) {
            OutcomeTable staging = open(copy, "shop");
            table.heartbeat(connection);
            table.heartbeat(connection);
            OutcomeTable startedLater = open(connection, "shop");

            assertEquals(Resolution.UNKNOWN, staging.decide(copy, table.newId()));
            assertEquals(Resolution.UNKNOWN, staging.decide(copy, startedLater.newId()));
            assertEquals(Resolution.UNKNOWN, table.decide(connection, staging.newId()));
            assertThrows(SQLException.class, () -> startedLater.requireOwnHeartbeat(copy));
        }
    }

    @Test
    void snapshotAtAnotherUrl_leavesATransactionOfItsOwnTimeAlone() throws SQLException {
        try (Connection copy = snapshotAt("jdbc:h2:mem:unnamed")) {
            assertEquals(connection.getCatalog(), copy.getCatalog());
            table.write(connection, id, State.COMMIT, 1);
            connection.commit();

            assertEquals(Resolution.UNKNOWN, open(copy, "shop").decide(copy, id));
        }
    }

    @Test
    void replicaThatMissedOneHeartbeat_decides() throws SQLException {
        try (Connection replica = snapshot()) {
            table.heartbeat(connection);

            assertEquals(Resolution.ROLLBACK, open(replica, "shop").decide(replica, table.newId()));
        }
    }

    @Test
    void movedDatabase_decidesOnceTheProducerHasFollowed() throws SQLException {
        try (Connection moved = snapshot()) {
            OutcomeTable survivor = open(connection, "shop");
            String interrupted = survivor.newId();
            survivor.heartbeat(moved);

            assertEquals(Resolution.ROLLBACK, open(moved, "shop").decide(moved, interrupted));
        }
    }

    @Test
    void cleanUp_deletesOnlyTheOldHeartbeatsOfItsProducerGroup() throws SQLException {
        String count = "SELECT COUNT(*) FROM triad_metadata WHERE name LIKE 'alive:%'";
        OutcomeTable other = open(connection, "workshop");
        table.deleteBefore(connection, TransactionIds.millisOf(id) + 1);
        assertEquals(2, Sql.number(connection, count));

        table.deleteBefore(
                connection, TransactionIds.millisOf(id) + Duration.ofDays(2).toMillis());

        assertEquals(1, Sql.number(connection, count));
        assertEquals(Resolution.ROLLBACK, other.decide(connection, other.newId()));
    }

    @Test
    void checkInAnotherDatabase_decidesNothing() throws SQLException {
        Sql.update(connection, "UPDATE triad_metadata SET content = content + 1");

        assertThrows(SQLException.class, () -> table.decide(connection, id));
    }
}
