package io.triadmq.bench.features.own;

import io.triadmq.bench.features.Trial;
import io.triadmq.bench.load.ConnectionPool;
import io.triadmq.bench.load.DatabaseSender;
import io.triadmq.database.DatabaseServer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The run's PostgreSQL server, which the first row that needs it starts. Its commits wait for an fsync too. Thread-safe. */
public final class Databases implements AutoCloseable {
    /** The application's SQL in every row with a database. */
    public static final String INSERT = "INSERT INTO effects (body) VALUES (?)";

    private @Nullable DatabaseServer server;

    /** Creates a database with an empty table {@code effects}. */
    public synchronized ConnectionPool create(Trial trial) throws SQLException {
        if (server == null) {
            server = DatabaseServer.start(DatabaseServer.Kind.POSTGRESQL, true);
        }
        ConnectionPool pool = trial.closeAtEnd(new ConnectionPool(server.createDatabase(trial.newName())));
        DatabaseSender.execute(pool, "CREATE TABLE effects (id BIGSERIAL PRIMARY KEY, body BYTEA)");
        return pool;
    }

    static void insert(Connection connection, byte[] body) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement(INSERT)) {
            insert.setBytes(1, body);
            insert.executeUpdate();
        }
    }

    /** Counts the committed rows of {@code effects}. */
    public static long effects(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement();
                ResultSet count = statement.executeQuery("SELECT count(*) FROM effects")) {
            return count.next() ? count.getLong(1) : 0;
        }
    }

    @Override
    public synchronized void close() {
        if (server != null) {
            server.close();
        }
    }
}
