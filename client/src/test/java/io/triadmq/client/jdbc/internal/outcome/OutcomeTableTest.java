package io.triadmq.client.jdbc.internal.outcome;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.internal.sql.SqlDialect;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.internal.database.Schema;
import io.triadmq.client.jdbc.internal.database.ServerInfoQuery;
import io.triadmq.client.jdbc.internal.database.TransactionOrigin;
import io.triadmq.client.jdbc.internal.outcome.OutcomeTable.StoredOutcome;
import io.triadmq.client.produce.Resolution;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class OutcomeTableTest {
    private final TransactionIds ids = new TransactionIds();
    private final String id = ids.next();
    private Connection connection;
    private OutcomeTable table;

    @BeforeEach
    void open() throws SQLException {
        connection = DriverManager.getConnection("jdbc:h2:mem:");
        connection.setAutoCommit(false);
        table = open(connection, "shop");
    }

    private static OutcomeTable open(Connection database, String group) throws SQLException {
        return new OutcomeTable(database, Schema.open(database, "triad_", true), group);
    }

    /** A copy with the same name and URL, which looks like the same server. */
    private Connection snapshot() throws SQLException {
        return snapshotAt("jdbc:h2:mem:");
    }

    private Connection snapshotAt(String url) throws SQLException {
        Connection copy = DriverManager.getConnection(url);
        try (ResultSet script = connection.createStatement().executeQuery("SCRIPT NOPASSWORDS")) {
            while (script.next()) {
                Statements.update(copy, script.getString(1));
            }
        }
        copy.setAutoCommit(false);
        return copy;
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
    }

    /** Writes the transaction's row, and returns the check that a broker would send for it. */
    private OutcomeQuery prepare(OutcomeTable sender, Connection database, StoredOutcome state) throws SQLException {
        String next = ids.next();
        TransactionOrigin origin = sender.originOf(sender.write(database, next, state, 1));
        return new OutcomeQuery(
                next,
                TransactionOrigin.decode(origin.encode()),
                OutcomeQuery.Purpose.BROKER_CHECK,
                /* senderMayCommit= */ false);
    }

    private OutcomeQuery rolledBack(OutcomeTable sender, Connection database) throws SQLException {
        OutcomeQuery check = prepare(sender, database, StoredOutcome.COMMIT);
        database.rollback();
        return check;
    }

    @Test
    void missingRow_isARollback() throws SQLException {
        OutcomeQuery check = rolledBack(table, connection);
        table.deleteBefore(connection, TransactionIds.millisOf(check.transactionId()));

        assertEquals(Resolution.ROLLBACK, table.decide(connection, check));
    }

    @Test
    void deletedRow_isNeverARollback() throws SQLException {
        OutcomeQuery check = prepare(table, connection, StoredOutcome.COMMIT);
        connection.commit();
        assertEquals(Resolution.COMMIT, table.decide(connection, check));

        assertEquals(1, table.deleteBefore(connection, TransactionIds.millisOf(check.transactionId()) + 1));
        table.deleteBefore(connection, 0); // by a process with a longer retention

        assertEquals(Resolution.UNKNOWN, table.decide(connection, check));
    }

    @Test
    void rowThatWasCommittedBeforePrepare_isARollback() throws SQLException {
        OutcomeQuery check = prepare(table, connection, StoredOutcome.OPEN);
        connection.commit();

        assertEquals(Resolution.ROLLBACK, table.decide(connection, check));
    }

    @Test
    void snapshotAndOriginal_doNotDecideEachOthersTransactions() throws SQLException {
        try (Connection copy = snapshot()) {
            OutcomeTable staging = open(copy, "shop");
            table.writeHeartbeat(connection);
            OutcomeTable startedLater = open(connection, "shop");

            assertEquals(Resolution.UNKNOWN, staging.decide(copy, rolledBack(table, connection)));
            assertEquals(Resolution.UNKNOWN, staging.decide(copy, rolledBack(startedLater, connection)));
            assertEquals(Resolution.UNKNOWN, table.decide(connection, rolledBack(staging, copy)));
        }
    }

    @Test
    void snapshotAtAnotherUrl_leavesATransactionOfItsOwnTimeAlone() throws SQLException {
        try (Connection copy = snapshotAt("jdbc:h2:mem:unnamed")) {
            assertEquals(connection.getCatalog(), copy.getCatalog());
            OutcomeQuery check = prepare(table, connection, StoredOutcome.COMMIT);
            connection.commit();

            assertEquals(Resolution.UNKNOWN, open(copy, "shop").decide(copy, check));
            assertThrows(SQLException.class, () -> table.requireSameServer(copy));
        }
    }

    @Test
    void restoredSnapshot_doesNotCatchUpByTheSendersLaterHeartbeats() throws SQLException {
        try (Connection restored = snapshot()) {
            table.writeHeartbeat(connection);
            OutcomeQuery committed = prepare(table, connection, StoredOutcome.COMMIT);
            connection.commit();
            table.writeHeartbeat(restored);
            table.writeHeartbeat(restored);

            assertEquals(Resolution.UNKNOWN, table.decide(restored, committed));
            assertEquals(Resolution.ROLLBACK, table.decide(restored, rolledBack(table, restored)));
        }
    }

    @Test
    void emptiedTables_getTheirIdBack_andProveNothingAboutEarlierTransactions() throws SQLException {
        OutcomeQuery committed = prepare(table, connection, StoredOutcome.COMMIT);
        connection.commit();
        Statements.execute(connection, "TRUNCATE TABLE triad_outcomes; TRUNCATE TABLE triad_metadata");
        table.heartbeats().allowRefill();
        table.writeHeartbeat(connection);

        assertEquals(Resolution.UNKNOWN, table.decide(connection, committed));
        assertEquals(table.schema(), Schema.open(connection, "triad_", false));
    }

    @Test
    void sender_doesNotRollBackItsCommitAfterAnEmptying() throws SQLException {
        OutcomeQuery check = prepare(table, connection, StoredOutcome.COMMIT);
        connection.commit();
        emptyOutcomes();
        OutcomeQuery own =
                OutcomeQuery.fromSender(check.transactionId(), check.origin(), OutcomeQuery.Purpose.PREPARED);

        assertEquals(Resolution.UNKNOWN, table.decide(connection, own));
        table.writeHeartbeat(connection);
        assertEquals(Resolution.UNKNOWN, table.decide(connection, own));
    }

    @Test
    void newSentinel_protectsTheTransactionsAfterAnEmptying() throws SQLException {
        emptyOutcomes();
        OutcomeQuery beforeHeartbeat = rolledBack(table, connection);
        assertTrue(table.needsNewSentinel());
        table.writeHeartbeat(connection);
        assertEquals(Resolution.ROLLBACK, table.decide(connection, beforeHeartbeat));
        assertEquals(Resolution.ROLLBACK, table.decide(connection, rolledBack(table, connection)));

        OutcomeQuery committed = prepare(table, connection, StoredOutcome.COMMIT);
        connection.commit();
        emptyOutcomes();
        assertEquals(Resolution.UNKNOWN, table.decide(connection, committed));
    }

    @Test
    void cleanUp_keepsTheSentinel() throws SQLException {
        table.deleteBefore(connection, System.currentTimeMillis() + 1);

        assertEquals(1, Statements.number(connection, "SELECT COUNT(*) FROM triad_outcomes"));
    }

    @Test
    void rollbackOfAnOlderRelease_isResolvedAfterTheUpgrade() throws SQLException {
        OutcomeQuery check = ofOlderRelease(rolledBack(table, connection), Duration.ofDays(-1));
        emptyOutcomes();
        Statements.update(connection, "DELETE FROM triad_metadata WHERE name = 'outcomes-emptied'");

        assertEquals(Resolution.ROLLBACK, open(connection, "shop").decide(connection, check));
    }

    @Test
    void transactionOfAnOlderRelease_isRolledBackOnlyLongAfterAnEmptying() throws SQLException {
        OutcomeQuery check = rolledBack(table, connection);
        OutcomeQuery ofFastClock = ofOlderRelease(check, Duration.ofMinutes(30));
        emptyOutcomes();
        assertEquals(Resolution.UNKNOWN, table.decide(connection, ofFastClock));

        table.writeHeartbeat(connection);
        assertEquals(Resolution.UNKNOWN, table.decide(connection, ofFastClock));
        assertEquals(Resolution.ROLLBACK, table.decide(connection, ofOlderRelease(check, Duration.ofHours(2))));
    }

    @Test
    void origin_staysReadableForOlderReleases() {
        for (int urlHash : List.of(Integer.MIN_VALUE, -1, 0, Integer.MAX_VALUE)) {
            for (int sentinel : List.of(TransactionOrigin.NO_SENTINEL, 1, Integer.MAX_VALUE)) {
                TransactionOrigin origin =
                        table.heartbeats().originOn(table.heartbeats().server(), urlHash, sentinel);
                String[] fields = origin.encode().split("\\.", -1);

                assertEquals(origin, TransactionOrigin.decode(origin.encode()));
                assertEquals(12, fields.length);
                assertEquals(urlHash, (int) Long.parseLong(fields[4], Character.MAX_RADIX));
            }
        }
    }

    private void emptyOutcomes() throws SQLException {
        Statements.update(connection, "DELETE FROM triad_outcomes");
        connection.commit();
    }

    /** Returns the check as releases 0.4.0 to 0.7.1 encode it, for a transaction that began some time later. */
    private static OutcomeQuery ofOlderRelease(OutcomeQuery check, Duration later) {
        String[] fields = check.origin().encode().split("\\.", -1);
        fields[4] = Long.toString(check.origin().urlHash(), Character.MAX_RADIX);
        String time = TransactionIds.prefixAt(TransactionIds.millisOf(check.transactionId()) + later.toMillis());
        return new OutcomeQuery(
                time + check.transactionId().substring(time.length()),
                TransactionOrigin.decode(String.join(".", fields)),
                check.purpose(),
                check.senderMayCommit());
    }

    @Test
    void transactionWithoutAnOrigin_staysOpen() throws SQLException {
        String old = "1790000000000" + "00000000000000AB" + "00000001" + "1789999995000";
        OutcomeQuery check = new OutcomeQuery(old, null, OutcomeQuery.Purpose.BROKER_CHECK, false);
        assertEquals(Resolution.UNKNOWN, table.decide(connection, check));
    }

    @Test
    void cleanUp_deletesOnlyTheOldHeartbeatsOfItsProducerGroup() throws SQLException {
        String count = "SELECT COUNT(*) FROM triad_metadata WHERE name LIKE 'beat:%'";
        OutcomeTable other = open(connection, "workshop");
        table.deleteBefore(connection, TransactionIds.millisOf(id) + 1);
        assertEquals(2, Statements.number(connection, count));

        table.deleteBefore(
                connection, TransactionIds.millisOf(id) + Duration.ofDays(2).toMillis());

        assertEquals(1, Statements.number(connection, count));
        assertEquals(Resolution.ROLLBACK, other.decide(connection, rolledBack(other, connection)));
    }

    @Test
    void checkInAnotherDatabase_decidesNothing() throws SQLException {
        try (Connection other = DriverManager.getConnection("jdbc:h2:mem:")) {
            other.setAutoCommit(false);
            open(other, "shop");

            assertEquals(Resolution.UNKNOWN, table.decide(other, rolledBack(table, connection)));
        }
    }

    @Test
    void untestedProduct_isRefusedByName() throws SQLException {
        try (Connection sqlite = DriverManager.getConnection("jdbc:sqlite::memory:")) {
            SQLException refusal = assertThrows(SQLException.class, () -> Schema.open(sqlite, "triad_", true));

            assertTrue(refusal.getMessage().contains("does not support SQLite"), refusal::toString);
        }
    }

    @Test
    void gtidSets_giveTheLastNumberOfEachServer() {
        String a = "3e11fa47-71ca-11e1-9e33-c80aa9429562";
        String b = "24da1670-0c00-11e8-8442-00059a3c7b00";

        assertEquals(
                Map.of(a, 49L, b, 7L),
                ServerInfoQuery.lastGtids(SqlDialect.MYSQL, a + ":1-3:11:47-49,\n" + b + ":7:tagged:1-90"));
        assertEquals(
                Map.of("0-1", 20L, "0-2", 31L), ServerInfoQuery.lastGtids(SqlDialect.MARIADB, "0-1-16,0-2-31,0-1-20"));
    }
}
