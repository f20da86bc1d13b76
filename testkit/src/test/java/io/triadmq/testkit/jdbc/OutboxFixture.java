package io.triadmq.testkit.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.database.ConnectionPool;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.springframework.transaction.annotation.Isolation;

/** Runs all producers in outbox mode. Each test has the producer group of its topic's name to itself. */
abstract class OutboxFixture extends JdbcFixture {
    @Override
    boolean outbox() {
        return true;
    }

    @Override
    ConnectionPool.Open firstPool() throws SQLException {
        return ConnectionPool.druidWithFilters(url, POOL_SIZE, Isolation.DEFAULT);
    }

    @AfterEach
    void deleteLeftRows() throws SQLException {
        update("DELETE FROM triad_outbox WHERE producer_group = ?", topic);
    }

    JdbcProducer relay() throws SQLException {
        return builder(topic, pool).build();
    }

    /** Inserts a row as another program would. The further columns are pairs of a name and a value. */
    void insertOn(Connection connection, String key, String body, Object... columns) throws SQLException {
        Map<Object, Object> row =
                new LinkedHashMap<>(Map.of("producer_group", topic, "topic", topic, "body", body.getBytes(UTF_8)));
        row.put("sharding_key", key);
        for (int i = 0; i < columns.length; i += 2) {
            row.put(columns[i], columns[i + 1]);
        }
        String names = row.keySet().stream().map(Object::toString).collect(Collectors.joining(", "));
        Statements.update(
                connection,
                "INSERT INTO triad_outbox (" + names + ") VALUES (?" + ", ?".repeat(row.size() - 1) + ")",
                row.values().toArray());
    }

    void insert(String key, String body, Object... columns) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            insertOn(connection, key, body, columns);
        }
    }

    long rows() throws SQLException {
        return number("SELECT count(*) FROM triad_outbox WHERE producer_group = ?", topic);
    }

    void awaitError(String key, String part) throws Exception {
        String select = "SELECT count(*) FROM triad_outbox WHERE sharding_key = ? AND last_error LIKE ?";
        await("the error '" + part + "'", () -> number(select, key, "%" + part + "%") > 0);
    }

    static void awaitStatus(JdbcProducer instance, String part) throws Exception {
        await(
                "the status '" + part + "'",
                () -> String.valueOf(instance.outboxTableStatus()).contains(part));
    }

    interface StatementHook {
        void before(String sql) throws SQLException;
    }

    /** Returns the pool, with a hook before each prepared statement. */
    DataSource beforeStatements(StatementHook hook) {
        return intercept(DataSource.class, pool, "getConnection", () -> {
            Connection real = pool.getConnection();
            return Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                        if (method.getName().equals("prepareStatement")) {
                            hook.before((String) arguments[0]);
                        }
                        try {
                            return method.invoke(real, arguments);
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    });
        });
    }

    void awaitBodies(String... expected) throws Exception {
        await(expected.length + " messages", () -> bodies(topic).size() >= expected.length);
        assertEquals(List.of(expected), bodies(topic));
    }

    interface CommitHook {
        void commit(Connection real) throws Exception;
    }

    /** Returns the pool, with the hook in place of the commit of the relay's first round that deletes rows. */
    DataSource atFirstRound(CommitHook hook) {
        AtomicBoolean first = new AtomicBoolean(true);
        return intercept(DataSource.class, pool, "getConnection", () -> {
            Connection real = pool.getConnection();
            return intercept(Connection.class, real, "commit", () -> {
                boolean hasSent = Thread.currentThread().getName().startsWith("triad-outbox")
                        && Statements.number(
                                        real, "SELECT count(*) FROM triad_outcomes WHERE producer_group = ?", topic)
                                > 0;
                if (hasSent && first.getAndSet(false)) {
                    hook.commit(real);
                } else {
                    real.commit();
                }
                return null;
            });
        });
    }
}
