package io.triadmq.testkit.jdbc;

import io.triadmq.database.ConnectionPool;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.springframework.transaction.annotation.Isolation;

/** The contract behind Druid's filters, which read H2's statements with their parser for MySQL. */
@Tag("long")
final class DruidWallOnH2IT extends JdbcContract {
    @Override
    String createDatabase(String name) {
        return "jdbc:h2:mem:wall_" + name + ";LOCK_TIMEOUT=60000";
    }

    @Override
    ConnectionPool.Open firstPool() throws SQLException {
        return ConnectionPool.druidWithFilters(url, POOL_SIZE, Isolation.DEFAULT);
    }
}
