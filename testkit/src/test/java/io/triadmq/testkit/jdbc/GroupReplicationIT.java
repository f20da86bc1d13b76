package io.triadmq.testkit.jdbc;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.database.DatabaseServer.Kind;
import io.triadmq.database.ReplicatedDatabase;
import java.sql.Connection;
import java.util.List;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;

/** Two MySQL servers in a group of Group Replication, behind one address. */
@Tag("long")
class GroupReplicationIT extends JdbcFixture {
    private ReplicatedDatabase database;

    @Override
    String createDatabase(String name) {
        assumeTrue(Kind.MYSQL.isInstalled(), "MySQL is not installed");
        database = new ReplicatedDatabase(Kind.MYSQL);
        database.newReplica();
        database.formGroup();
        return database.url();
    }

    @Override
    void stopDatabase() {
        if (database != null) {
            database.close();
        }
    }

    /** The first primary has GTIDs from before the group, and the second has none. The third has been the primary before. */
    @RepeatedTest(3)
    void crashedSender_isResolvedAfterAChangeOfThePrimary() throws Exception {
        for (String end : List.of("abandoned", "committed")) {
            try (Connection connection = begin()) {
                prepareAndCrash(connection, end);
                if (end.equals("committed")) {
                    connection.commit();
                } else {
                    connection.rollback();
                }
            }
        }
        database.changePrimaryOfGroup();
        pool.unwrap(HikariDataSource.class).getHikariPoolMXBean().softEvictConnections();

        try (JdbcProducer successor = builder(topic, pool).build()) {
            expectDelivered("committed");
        }
    }
}
