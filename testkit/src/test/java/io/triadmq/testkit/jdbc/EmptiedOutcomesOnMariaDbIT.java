package io.triadmq.testkit.jdbc;

import io.triadmq.database.DatabaseServer;
import org.junit.jupiter.api.Tag;

@Tag("long")
class EmptiedOutcomesOnMariaDbIT extends EmptiedOutcomesContract {
    EmptiedOutcomesOnMariaDbIT() {
        super(DatabaseServer.Kind.MARIADB);
    }
}
