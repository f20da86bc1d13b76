package io.triadmq.testkit.jdbc;

import io.triadmq.database.DatabaseServer;
import org.junit.jupiter.api.Tag;

@Tag("long")
class FrozenTransactionOnMariaDbIT extends FrozenTransactionContract {
    FrozenTransactionOnMariaDbIT() {
        super(DatabaseServer.Kind.MARIADB);
    }
}
