package io.triadmq.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.testkit.EmbeddedCluster;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.event.BeforeTestMethodEvent;

/** Two cached test contexts share a database, and each has its own cluster. */
final class OutboxTestContextsIT extends OutboxApplications {
    @Test
    void contextOfTheRunningTest_getsTheRows() {
        DataSource shared = new DriverManagerDataSource(TestApplication.newH2Url());
        var beforeTest = new BeforeTestMethodEvent(new TestContextManager(getClass()).getTestContext());
        try (EmbeddedCluster other = EmbeddedCluster.start(1, Map.of());
                var first = application(new JdbcTransactionManager(shared), Map.of())) {
            other.createTopic(name, 1);
            sendInTransaction(first, "first");
            awaitBodies("first");
            try (var second = application(
                    new JdbcTransactionManager(shared), Map.of("triadmq.name-servers", other.nameServers()))) {
                second.publishEvent(beforeTest);
                sendInTransaction(second, "second");
                await(() -> other.admin().content(name).get(0).endOffset() + bodies().size() == 2);
                assertEquals(List.of("first"), bodies());

                first.publishEvent(beforeTest);
                sendInTransaction(first, "first again");
                awaitBodies("first", "first again");
            }
        }
    }
}
