package io.triadmq.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import io.triadmq.database.DatabaseServer;
import io.triadmq.database.DatabaseServer.Kind;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.sql.Connection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Keyed sends outside a transaction, on a thread that holds a connection. On a pool of 1, a second connection never comes. */
final class OutboxConnectionsIT extends OutboxApplications {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void send_needsNoSecondConnection(boolean autoCommit) {
        sendInEachScope(TestApplication.newH2Url(), autoCommit);
    }

    @Test
    void sendOnAnotherThread_succeeds_whileTheWaitingRequestsHoldThePool() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try (HikariDataSource pool = pool(TestApplication.newH2Url(), 3, /* autoCommit= */ true);
                var context = application(new JdbcTransactionManager(pool), Map.of())) {
            Callable<Object> request = () -> {
                try (Connection held = pool.getConnection()) {
                    return threads.submit(() -> send(context, "a")).get();
                }
            };
            for (Future<Object> response : threads.invokeAll(Collections.nCopies(20, request))) {
                response.get();
            }
            awaitBodies(Collections.nCopies(20, "a").toArray(String[]::new));
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void send_commitsNoOpenWork() {
        sendBesideOpenWork(TestApplication.newH2Url());
    }

    @Tag("release")
    @ParameterizedTest
    @EnumSource
    void databaseServer_behavesTheSame(Kind kind) {
        assumeTrue(kind.isInstalled(), kind + " is not installed");
        try (DatabaseServer server = DatabaseServer.start(kind)) {
            sendBesideOpenWork(server.url());
            for (boolean autoCommit : List.of(true, false)) {
                createTopic();
                sendInEachScope(server.url(), autoCommit);
            }
        }
    }

    @Test
    void connectionOfAnotherTenant_getsNoRow() {
        DataSource router = router(
                new DriverManagerDataSource(TestApplication.newH2Url()),
                new DriverManagerDataSource(TestApplication.newH2Url()));
        JdbcTransactionManager manager = new JdbcTransactionManager(router);
        try (var context = application(manager, Map.of())) {
            withoutTransaction(manager, () -> {
                JdbcTemplate held = new JdbcTemplate(router);
                held.execute("ALTER TABLE triad_outbox ADD CHECK (id < 0)");
                TENANT.set("other");
                send(context, "other");
            });
            awaitBodies("other");
        }
    }

    private void sendInEachScope(String url, boolean autoCommit) {
        try (HikariDataSource pool = pool(url, 1, autoCommit)) {
            LocalContainerEntityManagerFactoryBean factory = new TestApplication().entityManagerFactory(pool);
            factory.afterPropertiesSet();
            JpaTransactionManager manager = new JpaTransactionManager(factory.getObject());
            try (var context = application(manager, Map.of())) {
                sendWithOpenInView(context, manager);
                withoutTransaction(manager, () -> {
                    Connection unused = DataSourceUtils.getConnection(pool);
                    send(context, "supports");
                });
                new TransactionTemplate(manager).executeWithoutResult(status -> {
                    send(context, "rolled back");
                    status.setRollbackOnly();
                    sendAfterCompletion(context, "after a rollback");
                });
                awaitBodies("in view", "in view again", "transaction in view", "supports", "after a rollback");
            } finally {
                factory.destroy();
            }
        }
    }

    /** Binds the entity manager as Spring's {@code OpenEntityManagerInViewInterceptor} does, and reads as a repository does. */
    private void sendWithOpenInView(ApplicationContext context, JpaTransactionManager manager) {
        EntityManagerFactory factory = manager.getEntityManagerFactory();
        try (EntityManager entities = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(entities));
            readOnly(manager).executeWithoutResult(status -> entities.createNativeQuery("SELECT 1")
                    .getSingleResult());
            send(context, "in view");
            send(context, "in view again");
            sendInTransaction(context, "transaction in view");
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }
    }

    private void sendBesideOpenWork(String url) {
        JdbcTemplate observer = new JdbcTemplate(new DriverManagerDataSource(url));
        observer.execute("CREATE TABLE draft (id INT)");
        try (HikariDataSource pool = pool(url, 5, /* autoCommit= */ false)) {
            JdbcTransactionManager manager = new JdbcTransactionManager(pool);
            try (var context = application(manager, Map.of())) {
                withoutTransaction(manager, () -> {
                    JdbcTemplate held = new JdbcTemplate(pool);
                    held.update("INSERT INTO draft VALUES (1)");
                    send(context, "beside");
                    assertEquals(1, held.queryForList("SELECT id FROM draft").size());
                });
                awaitBodies("beside");
                assertEquals(List.of(), observer.queryForList("SELECT id FROM draft"));
            }
        }
    }

    private void sendAfterCompletion(ApplicationContext context, String body) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                send(context, body);
            }
        });
    }

    private static TransactionTemplate readOnly(PlatformTransactionManager manager) {
        TransactionTemplate template = new TransactionTemplate(manager);
        template.setReadOnly(true);
        return template;
    }

    private static void withoutTransaction(PlatformTransactionManager manager, Runnable work) {
        TransactionTemplate scope = new TransactionTemplate(manager);
        scope.setPropagationBehavior(TransactionTemplate.PROPAGATION_SUPPORTS);
        scope.executeWithoutResult(status -> work.run());
    }

    private static HikariDataSource pool(String url, int size, boolean autoCommit) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(size);
        pool.setAutoCommit(autoCommit);
        return pool;
    }
}
