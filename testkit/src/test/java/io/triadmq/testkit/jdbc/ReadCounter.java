package io.triadmq.testkit.jdbc;

import io.triadmq.database.DatabaseServer;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import javax.sql.DataSource;

/** Records how many rows each statement on the outbox table reads, by the database's own counters. Thread-safe. */
final class ReadCounter {
    private final Map<String, Long> mostByStatement = new ConcurrentHashMap<>();
    private final String counters;

    ReadCounter(DatabaseServer.Kind kind) {
        this.counters = kind == DatabaseServer.Kind.POSTGRESQL
                ? "SELECT relname, pg_stat_get_xact_tuples_returned(oid) FROM pg_class WHERE relname LIKE 'triad_outbox%'"
                : "SHOW SESSION STATUS WHERE Variable_name LIKE 'Handler_read%'";
    }

    DataSource around(DataSource source) {
        return JdbcFixture.intercept(DataSource.class, source, "getConnection", () -> {
            Connection connection = source.getConnection();
            return proxy(Connection.class, (self, method, arguments) -> {
                Object result = method.invoke(connection, arguments);
                return result instanceof PreparedStatement statement
                                && arguments[0] instanceof String sql
                                && sql.contains("triad_outbox")
                        ? counting(connection, statement, sql)
                        : result;
            });
        });
    }

    private PreparedStatement counting(Connection connection, PreparedStatement statement, String sql) {
        return proxy(PreparedStatement.class, (self, method, arguments) -> {
            if (!method.getName().startsWith("execute")) {
                return method.invoke(statement, arguments);
            }
            long before = rowsRead(connection);
            Object result = method.invoke(statement, arguments);
            mostByStatement.merge(sql, rowsRead(connection) - before, Math::max);
            return result;
        });
    }

    private long rowsRead(Connection connection) throws SQLException {
        long total = 0;
        try (Statement query = connection.createStatement();
                ResultSet rows = query.executeQuery(counters)) {
            while (rows.next()) {
                total += rows.getLong(2);
            }
        }
        return total;
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(
                ReadCounter.class.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    try {
                        return handler.invoke(self, method, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    long most() {
        return Collections.max(mostByStatement.values());
    }

    @Override
    public String toString() {
        return mostByStatement.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .map(each -> each.getValue() + " rows: " + each.getKey())
                .collect(Collectors.joining("\n"));
    }
}
