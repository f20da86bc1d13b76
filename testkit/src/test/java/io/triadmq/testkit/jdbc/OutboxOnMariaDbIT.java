package io.triadmq.testkit.jdbc;

import io.triadmq.database.DatabaseServer;
import org.junit.jupiter.api.Tag;

@Tag("long")
final class OutboxOnMariaDbIT extends OutboxServerContract {
    OutboxOnMariaDbIT() {
        super(DatabaseServer.Kind.MARIADB);
    }
}
