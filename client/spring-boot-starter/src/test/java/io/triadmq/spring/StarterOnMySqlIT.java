package io.triadmq.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.triadmq.database.DatabaseServer;
import io.triadmq.spring.TestApplication.Event;
import io.triadmq.testkit.EmbeddedCluster;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** MySQL locks the gap of a row that a rollback to a savepoint removes. Its driver refuses a rollback in auto-commit mode. */
@Tag("release")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class StarterOnMySqlIT {
    private DatabaseServer server;
    private EmbeddedCluster cluster;
    private AnnotationConfigApplicationContext context;

    @BeforeAll
    void start() {
        server = DatabaseServer.start(DatabaseServer.Kind.MYSQL);
        cluster = EmbeddedCluster.start(1, Map.of());
        List.of("Events", "Commands", "Jobs", "Slow").forEach(topic -> cluster.createTopic(topic, 1));
        context = TestApplication.start(
                Map.of(
                        "spring.application.name", "shop",
                        "triadmq.name-servers", cluster.nameServers(),
                        "triadmq.producer.send-timeout", "60s",
                        "triadmq.transaction.managers", "jpa,secondDatabase,idle",
                        "events.topic", "Events",
                        "database.pooled", "true",
                        "database.url", server.createDatabase("starter")),
                TestApplication.class);
    }

    @AfterAll
    void stop() {
        try (DatabaseServer database = server;
                EmbeddedCluster broker = cluster;
                AnnotationConfigApplicationContext application = context) {
            context = null;
        }
    }

    @Test
    void undoneFirstSend_blocksNoLaterSender() throws Exception {
        in(Propagation.REQUIRED, outer -> {
            // Without an earlier statement, the rollback would end InnoDB's transaction and release every lock.
            new JdbcTemplate(context.getBean(DataSource.class)).queryForList("SELECT name FROM triad_metadata");
            in(Propagation.NESTED, nested -> {
                send("undone");
                nested.setRollbackOnly();
            });
            CompletableFuture.runAsync(() -> in(Propagation.REQUIRED, other -> send("unrelated")))
                    .join();
            send("outer");
        });

        TestApplication.Listeners listeners = context.getBean(TestApplication.Listeners.class);
        assertEquals(List.of("unrelated", "outer"), List.of(listeners.next(), listeners.next()));
    }

    /** A rollback to a savepoint that precedes all work ends InnoDB's transaction, and releases every lock. */
    @Test
    void undoneFirstInsert_blocksNoOtherInsert() {
        JdbcTemplate database = new JdbcTemplate(context.getBean(DataSource.class));
        in(Propagation.REQUIRED, outer -> {
            in(Propagation.NESTED, nested -> {
                database.update("INSERT INTO item VALUES ('undone')");
                nested.setRollbackOnly();
            });
            assertEquals(
                    1,
                    CompletableFuture.supplyAsync(() -> database.update("INSERT INTO item VALUES ('unrelated')"))
                            .join());
        });
    }

    /** Hibernate turns auto-commit on before Spring's callbacks run. The pool would take the driver's refusal for a broken connection. */
    @Test
    void jpaRollbackAfterASend_keepsThePooledConnection() {
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        new TransactionTemplate(context.getBean("jpa", PlatformTransactionManager.class))
                .executeWithoutResult(status -> {
                    Connection connection = DataSourceUtils.getConnection(context.getBean(DataSource.class));
                    send("rolled back");
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCompletion(int completion) {
                            try {
                                closed.complete(connection.isClosed());
                            } catch (SQLException e) {
                                closed.completeExceptionally(e);
                            }
                        }
                    });
                    status.setRollbackOnly();
                });

        assertFalse(closed.getNow(true));
    }

    /** Spring does not know that this transaction is read-only, so the starter tries to write the outcome row. */
    @Test
    void nestedTransactionThatCannotWrite_stillReads() {
        JdbcTemplate database = new JdbcTemplate(context.getBean(DataSource.class));
        in(Propagation.REQUIRED, outer -> {
            database.execute("SET TRANSACTION READ ONLY");
            database.queryForList("SELECT name FROM item");
            in(
                    Propagation.NESTED,
                    nested -> assertEquals(
                            1,
                            database.queryForObject(
                                    "SELECT COUNT(*) FROM triad_metadata WHERE name = 'database'", Integer.class)));
        });
    }

    @Test
    void transactionThatHasNotSent_mayCommitItsConnectionAfterNested() throws Exception {
        JdbcTemplate database = new JdbcTemplate(context.getBean(DataSource.class));
        for (String ending : List.of("no send", "rollback", "commit")) {
            in(Propagation.REQUIRED, outer -> {
                database.update("INSERT INTO item VALUES (?)", "before " + ending);
                in(Propagation.NESTED, nested -> database.queryForList("SELECT name FROM item"));
                database.execute((Connection connection) -> {
                    connection.commit();
                    return null;
                });
                if (!ending.equals("no send")) {
                    send(ending);
                }
                if (ending.equals("rollback")) {
                    outer.setRollbackOnly();
                }
            });
        }

        assertEquals(3, database.queryForObject("SELECT COUNT(*) FROM item WHERE name LIKE 'before %'", Integer.class));
        assertEquals("commit", context.getBean(TestApplication.Listeners.class).next());
    }

    private void send(String name) {
        context.getBean(TriadTemplate.class).send("Events", "key", new Event(name));
    }

    private void in(Propagation propagation, Consumer<TransactionStatus> work) {
        TransactionTemplate template =
                new TransactionTemplate(context.getBean("jdbc", PlatformTransactionManager.class));
        template.setPropagationBehavior(propagation.value());
        template.executeWithoutResult(work);
    }
}
