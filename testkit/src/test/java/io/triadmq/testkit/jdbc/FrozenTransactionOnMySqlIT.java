package io.triadmq.testkit.jdbc;

import io.triadmq.database.DatabaseServer;
import org.junit.jupiter.api.Tag;

@Tag("long")
class FrozenTransactionOnMySqlIT extends FrozenTransactionContract {
    FrozenTransactionOnMySqlIT() {
        super(DatabaseServer.Kind.MYSQL);
    }
}
