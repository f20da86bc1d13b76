package io.triadmq.testkit.jdbc;

import com.alibaba.druid.pool.DruidDataSource;
import com.alibaba.druid.wall.WallFilter;
import com.alibaba.druid.wall.WallProvider;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.database.ConnectionPool;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/** Gives the tests access to the SQL firewall of a Druid pool. */
final class DruidWall {
    private DruidWall() {}

    /** Empty unless the pool is a started Druid pool with the filter {@code wall}. */
    static Optional<WallProvider> of(ConnectionPool.Open pool) {
        return pool.getTargetDataSource() instanceof DruidDataSource druid
                ? druid.getProxyFilters().stream()
                        .filter(WallFilter.class::isInstance)
                        .map(filter -> ((WallFilter) filter).getProvider())
                        .findFirst()
                : Optional.empty();
    }

    /** Runs a statement of the test itself that the filter would refuse, as for an application that has allowed it. */
    static void runAllowed(ConnectionPool.Open pool, Connection connection, String sql) throws SQLException {
        of(pool).ifPresent(wall -> wall.getConfig().setDoPrivilegedAllow(true));
        SQLException failure = WallProvider.doPrivileged(() -> {
            try {
                Statements.update(connection, sql);
                return null;
            } catch (SQLException e) {
                return e;
            }
        });
        if (failure != null) {
            throw failure;
        }
    }
}
