package io.triadmq.client.jdbc.internal.outbox;

import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** Decides whether a relay may send its producer group's rows. A refusal is a text for operators. Thread-safe. */
public interface RelayPermit {
    /**
     * Returns why the relay must take no turn; null if it may. The relay's thread calls this method outside any round: about once
     * a second, and more often after a refusal. The method may commit the connection.
     */
    default @Nullable String refresh(Connection connection) throws SQLException {
        return null;
    }

    /** Returns why a round must send nothing; null if it may send. The caller has the turn, so the transaction must stay open. */
    default @Nullable String check(Connection connection) throws SQLException {
        return null;
    }

    /** Follows the relay's last round. The method may commit the connection. */
    default void close(Connection connection) throws SQLException {}
}
