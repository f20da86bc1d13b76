package io.triadmq.testkit;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.database.DatabaseServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("release")
final class BindingOnMariaDbIT extends BindingContract {
    private DatabaseServer server;

    @BeforeAll
    void startDatabase() {
        assumeTrue(DatabaseServer.Kind.MARIADB.isInstalled(), "needs the database server");
        server = DatabaseServer.start(DatabaseServer.Kind.MARIADB);
    }

    @AfterAll
    void stopDatabase() {
        if (server != null) {
            server.close();
        }
    }

    @Override
    String createDatabase(String name) {
        return server.createDatabase(name);
    }
}
