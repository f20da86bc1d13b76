package io.triadmq.chaos.workload.pipeline;

import io.triadmq.ops.jdbc.JdbcUrl;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.UUID;
import org.h2.engine.SysProperties;
import org.h2.tools.Server;
import org.jspecify.annotations.Nullable;

/** The default database of the pipeline workloads: H2 in the harness's memory, with a random password. */
final class MemoryDatabase implements AutoCloseable {
    private static final String LOOPBACK = "127.0.0.1";

    static {
        // H2 has no other setting for its server's address, and reads this one once.
        System.setProperty("h2.bindAddress", LOOPBACK);
    }

    private final String location = "mem:" + UUID.randomUUID()
            + ";LOCK_TIMEOUT=60000;DB_CLOSE_ON_EXIT=FALSE;USER=chaos;PASSWORD=" + UUID.randomUUID();

    /** H2 discards the database when its last connection closes. */
    private final Connection keepAlive;

    private final @Nullable Server server;

    /** @param shared whether other processes connect, through a loopback port */
    MemoryDatabase(boolean shared) throws SQLException {
        if (shared && !LOOPBACK.equals(SysProperties.BIND_ADDRESS)) {
            throw new SQLException("H2 would listen on all addresses; start Java with -Dh2.bindAddress=" + LOOPBACK);
        }
        keepAlive = new JdbcUrl("jdbc:h2:" + location).getConnection();
        server = shared ? Server.createTcpServer("-tcpPort", "0", "-tcpDaemon").start() : null;
    }

    JdbcUrl url() {
        String address = server == null ? "" : "tcp://" + LOOPBACK + ":" + server.getPort() + "/";
        return new JdbcUrl("jdbc:h2:" + address + location);
    }

    @Override
    public void close() throws SQLException {
        if (server != null) {
            server.stop();
        }
        keepAlive.close();
    }
}
