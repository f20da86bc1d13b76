package io.triadmq.testkit.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.zaxxer.hikari.HikariDataSource;
import io.triadmq.client.Message;
import io.triadmq.client.consume.dedup.DedupStore;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcTransaction;
import io.triadmq.database.DatabaseServer;
import io.triadmq.testkit.EmbeddedCluster;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each thread locks only its own account, so any deadlock or lock timeout comes from the library's locks. Nothing is retried. */
@Tag("long")
final class UnrelatedLoadIT {
    private static final int THREADS = 20;
    private static final int TRANSACTIONS_PER_THREAD = 1_000;

    @ParameterizedTest
    @EnumSource(names = {"MARIADB", "MYSQL"})
    void transactionsWithOnceAndASend_neverFail(DatabaseServer.Kind kind) throws Exception {
        try (DatabaseServer server = DatabaseServer.start(kind);
                EmbeddedCluster cluster = EmbeddedCluster.start(1, Map.of());
                HikariDataSource pool = JdbcFixture.pool(server.createDatabase("shop"), THREADS + 4);
                JdbcProducer producer = JdbcProducer.builder("shop", pool)
                        .nameServers(cluster.nameServers())
                        .sendTimeout(JdbcFixture.TIMEOUT)
                        .build();
                Connection connection = pool.getConnection()) {
            cluster.createTopic("Orders", 4);
            Statements.update(connection, "CREATE TABLE account (id INT PRIMARY KEY, version INT NOT NULL)");
            for (int account = 0; account < THREADS; account++) {
                Statements.update(connection, "INSERT INTO account VALUES (?, 0)", account);
            }
            List<Callable<Void>> threads = IntStream.range(0, THREADS)
                    .<Callable<Void>>mapToObj(account -> () -> charge(producer.dedupStore("billing"), account))
                    .toList();

            JdbcFixture.inParallel(threads);

            assertEquals(
                    THREADS * TRANSACTIONS_PER_THREAD,
                    Statements.number(connection, "SELECT SUM(version) FROM account"));
        }
    }

    private static Void charge(DedupStore<JdbcTransaction> store, int account) throws Exception {
        Message receipt = new Message("Orders", "charged".getBytes(UTF_8)).withShardingKey("account-" + account);
        for (int i = 0; i < TRANSACTIONS_PER_THREAD; i++) {
            String key =
                    UUID.nameUUIDFromBytes((account + ":" + i).getBytes(UTF_8)).toString();
            assertTrue(store.runOnce(key, transaction -> {
                JdbcFixture.increment(transaction.connection(), account);
                transaction.send(receipt);
            }));
        }
        return null;
    }
}
