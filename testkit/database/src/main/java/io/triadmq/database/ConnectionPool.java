package io.triadmq.database;

import com.alibaba.druid.pool.DruidDataSource;
import com.zaxxer.hikari.HikariDataSource;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.BasicDataSource;
import org.apache.tomcat.jdbc.pool.JdbcInterceptor;
import org.apache.tomcat.jdbc.pool.PooledConnection;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.transaction.annotation.Isolation;

/**
 * The pools and proxies that applications put in front of a JDBC driver. Each caches, delays or swallows other calls.
 */
public enum ConnectionPool {
    HIKARI,
    DRUID,
    DBCP2,
    TOMCAT,
    /** Spring's {@link LazyConnectionDataSourceProxy} in front of HikariCP. */
    LAZY,
    /** The same with a read-only data source, which makes the proxy swallow {@code setReadOnly}. */
    LAZY_WITH_READ_ONLY;

    /** The four isolation levels, from the lowest. */
    public static final List<Isolation> LEVELS = List.of(
            Isolation.READ_UNCOMMITTED, Isolation.READ_COMMITTED, Isolation.REPEATABLE_READ, Isolation.SERIALIZABLE);

    /** A running pool. It hands out the pool's own connection objects. */
    public static final class Open extends DelegatingDataSource implements AutoCloseable {
        private final AutoCloseable pool;

        private Open(DataSource source, AutoCloseable pool) {
            super(source);
            this.pool = pool;
        }

        @Override
        public void close() {
            try {
                pool.close();
            } catch (Exception e) {
                throw new IllegalStateException("the pool did not close", e);
            }
        }
    }

    /** Starts the pool with its default settings, except for the size and the isolation level of its connections. */
    public Open open(String url, int size, Isolation level) throws SQLException {
        return switch (this) {
            case HIKARI -> hikari(url, size, level);
            case DRUID -> druid(url, size, level);
            case DBCP2 -> dbcp(url, size, level);
            case TOMCAT -> tomcat(url, size, level);
            case LAZY, LAZY_WITH_READ_ONLY -> lazy(hikari(url, size, level));
        };
    }

    private static Open hikari(String url, int size, Isolation level) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(size);
        pool.setMinimumIdle(0);
        if (level != Isolation.DEFAULT) {
            pool.setTransactionIsolation("TRANSACTION_" + level);
        }
        return new Open(pool, pool);
    }

    /** Starts Druid with its usual filters {@code stat,wall}. */
    public static Open druidWithFilters(String url, int size, Isolation level) throws SQLException {
        Open open = druid(url, size, level);
        ((DruidDataSource) open.pool).setFilters("stat,wall");
        return open;
    }

    private static Open druid(String url, int size, Isolation level) {
        DruidDataSource pool = new DruidDataSource();
        pool.setUrl(url);
        pool.setMaxActive(size);
        if (level != Isolation.DEFAULT) {
            pool.setDefaultTransactionIsolation(level.value());
        }
        return new Open(pool, pool);
    }

    private static Open dbcp(String url, int size, Isolation level) throws SQLException {
        BasicDataSource pool = new BasicDataSource();
        pool.setUrl(url);
        pool.setMaxTotal(size);
        pool.setDefaultTransactionIsolation(levelToRestore(url, level));
        return new Open(pool, pool);
    }

    /** Without the interceptors, this pool passes a connection on with the transaction and the settings of its last user. */
    private static Open tomcat(String url, int size, Isolation level) throws SQLException {
        org.apache.tomcat.jdbc.pool.DataSource pool = new org.apache.tomcat.jdbc.pool.DataSource();
        pool.setUrl(url);
        pool.setDriverClassName(DriverManager.getDriver(url).getClass().getName());
        pool.setMaxActive(size);
        pool.setMaxIdle(size);
        pool.setMinIdle(0);
        pool.setInitialSize(0);
        pool.setJdbcInterceptors(RollbackOnClose.class.getName() + ";ConnectionState");
        pool.setDefaultAutoCommit(true);
        pool.setDefaultTransactionIsolation(levelToRestore(url, level));
        return new Open(pool, pool::close);
    }

    /** Tomcat's own setting {@code rollbackOnReturn} applies only to a pool without auto-commit. */
    public static final class RollbackOnClose extends JdbcInterceptor {
        private @Nullable Connection connection;

        @Override
        public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
            if (method.getName().equals("close")
                    && connection != null
                    && !connection.isClosed()
                    && !connection.getAutoCommit()) {
                connection.rollback();
            }
            return super.invoke(proxy, method, arguments);
        }

        @Override
        public void reset(org.apache.tomcat.jdbc.pool.ConnectionPool parent, @Nullable PooledConnection pooled) {
            connection = pooled == null ? null : pooled.getConnection();
        }
    }

    private Open lazy(Open target) {
        LazyConnectionDataSourceProxy proxy = new LazyConnectionDataSourceProxy(target);
        if (this == LAZY_WITH_READ_ONLY) {
            proxy.setReadOnlyDataSource(target);
        }
        return new Open(proxy, target);
    }

    /** DBCP2 and Tomcat's pool undo a user's change of the level only if they have a level of their own. */
    private static int levelToRestore(String url, Isolation level) throws SQLException {
        if (level != Isolation.DEFAULT) {
            return level.value();
        }
        try (Connection connection = DriverManager.getConnection(url)) {
            return connection.getTransactionIsolation();
        }
    }
}
