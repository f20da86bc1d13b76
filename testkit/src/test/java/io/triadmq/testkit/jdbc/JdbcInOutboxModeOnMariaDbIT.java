package io.triadmq.testkit.jdbc;

import io.triadmq.database.ConnectionPool;
import io.triadmq.database.DatabaseServer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.springframework.transaction.annotation.Isolation;

@Tag("long")
final class JdbcInOutboxModeOnMariaDbIT extends JdbcServerContract {
    JdbcInOutboxModeOnMariaDbIT() {
        super(DatabaseServer.Kind.MARIADB);
    }

    @Override
    boolean outbox() {
        return true;
    }

    @Override
    List<Setup> setups() {
        return List.of(new Setup(
                ConnectionPool.DBCP2,
                Isolation.REPEATABLE_READ,
                false,
                "&useServerPrepStmts=true&useBulkStmts=true&useAffectedRows=true"));
    }
}
