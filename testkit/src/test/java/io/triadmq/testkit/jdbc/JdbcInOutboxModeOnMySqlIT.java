package io.triadmq.testkit.jdbc;

import io.triadmq.database.ConnectionPool;
import io.triadmq.database.DatabaseServer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.springframework.transaction.annotation.Isolation;

@Tag("long")
final class JdbcInOutboxModeOnMySqlIT extends JdbcServerContract {
    JdbcInOutboxModeOnMySqlIT() {
        super(DatabaseServer.Kind.MYSQL);
    }

    @Override
    boolean outbox() {
        return true;
    }

    @Override
    List<Setup> setups() {
        return List.of(new Setup(
                ConnectionPool.TOMCAT,
                Isolation.REPEATABLE_READ,
                false,
                "&rewriteBatchedStatements=true&useAffectedRows=true"));
    }
}
