package io.triadmq.client.jdbc.internal.outbox;

import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.Tracing;
import io.triadmq.client.internal.batch.CallTraces;
import io.triadmq.client.internal.sql.PostgresSql;
import io.triadmq.client.internal.sql.SqlDialect;
import io.triadmq.client.jdbc.internal.database.ServerInfo;
import io.triadmq.client.jdbc.internal.database.ServerInfoQuery;
import io.triadmq.client.jdbc.internal.outcome.OutcomeReader;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.GuardedTracing;
import io.triadmq.protocol.message.UniqueKeys;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Clock;
import java.time.ZoneId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Inserts a transaction's messages into the outbox table, without a broker. Thread-safe. */
final class OutboxWriter {
    private final OutboxTable table;
    private final RowFormat format;
    private final UniqueKeys ids;
    private final String clientId;
    private final @Nullable Tracing tracing;
    private final ServerInfoQuery serverInfo;
    private final String insert;
    private final String insertReturningTarget;
    private final String selectServer;

    /** The last {@link #targetOf target} that has proved to be the producer's table. */
    private volatile @Nullable String checkedTarget;

    OutboxWriter(
            OutboxTable table,
            RowFormat format,
            ServerInfoQuery serverInfo,
            ClientRuntime runtime,
            @Nullable Tracing tracing) {
        this.table = table;
        this.format = format;
        this.ids = new UniqueKeys(
                runtime.address(),
                ProcessHandle.current().pid(),
                Clock.system(ZoneId.systemDefault()),
                new SecureRandom());
        this.clientId = runtime.clientId();
        this.tracing = GuardedTracing.of(tracing);
        this.serverInfo = serverInfo;
        this.insert = "INSERT INTO " + table.name() + format.insertedValues();
        String columns = serverInfo.columns()
                + (table.schema().dialect() == SqlDialect.POSTGRESQL ? ", " + PostgresSql.DURABLE_COMMIT : "");
        this.insertReturningTarget = insert + " RETURNING " + targetOf(table);
        this.selectServer = "SELECT " + columns;
    }

    /**
     * Returns an expression that names the PostgreSQL table that got a row: its database, its OID and its server's start. It is NULL
     * while commits are not durable. The INSERT runs under the transaction's row locks, where a whole {@link ServerInfo} would cost
     * too much.
     *
     * <p>The expression reads no column, not even {@code tableoid}, because the transaction's role may lack the right or the policy
     * to select the row.
     */
    private static String targetOf(OutboxTable table) {
        return "CASE WHEN current_setting('synchronous_commit') <> 'off' THEN concat_ws(' ', current_database(),"
                + " CAST(CAST('" + table.name() + "' AS regclass) AS oid), pg_postmaster_start_time()) END";
    }

    /**
     * As {@link #write}, and throws if the rows have gone to other tables than the producer's. On PostgreSQL it also makes the commit
     * durable, as the write of an outcome row does.
     */
    void writeChecked(Connection connection, List<Message> messages, OutcomeReader reader) throws SQLException {
        String target = writeReturningTarget(connection, messages);
        if (target == null || !target.equals(checkedTarget)) {
            reader.requireProducerTables(identify(connection));
            if (target != null) {
                checkedTarget = target;
            }
        }
    }

    /** Returns null if the INSERT does not tell its target. */
    private @Nullable String writeReturningTarget(Connection connection, List<Message> messages) throws SQLException {
        if (messages.size() > 1 || table.schema().dialect() != SqlDialect.POSTGRESQL) {
            write(connection, messages);
            return null;
        }
        try (PreparedStatement statement = connection.prepareStatement(insertReturningTarget)) {
            bind(statement, messages.get(0));
            try (ResultSet row = statement.executeQuery()) {
                // A trigger that redirects the row returns none.
                return row.next() ? row.getString(1) : null;
            }
        }
    }

    private ServerInfo identify(Connection connection) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(selectServer);
                ResultSet row = query.executeQuery()) {
            row.next();
            return serverInfo.parse(connection, row);
        }
    }

    /**
     * @param messages the transaction's own copies, to which the tracing adds its properties
     * @throws SendRefusedException if no broker would store one of the messages
     */
    void write(Connection connection, List<Message> messages) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(insert)) {
            if (messages.size() == 1) {
                bind(statement, messages.get(0));
                statement.executeUpdate();
                return;
            }
            for (Message message : messages) {
                bind(statement, message);
                statement.addBatch();
            }
            statement.executeBatch();
        }
    }

    private void bind(PreparedStatement statement, Message message) throws SQLException {
        String id = CallTraces.inTraceOfSender(message, () -> accept(message));
        format.bind(statement, table.group(), id, message);
    }

    /** Traces and validates the message, and returns its new id. */
    private String accept(Message message) {
        String id = ids.next();
        if (tracing != null) {
            MessageQueue noQueue = new MessageQueue(message.topic(), "outbox", 0);
            tracing.writingToOutbox(
                    new Tracing.Send(table.group(), clientId, message, id, noQueue, /* half= */ true),
                    message::putUserProperty);
        }
        String problem = format.problemOf(message);
        if (problem != null) {
            SendRefusedException refusal = new SendRefusedException(
                    SendRefusedException.Reason.REJECTED, SendRefusedException.NO_CODE, problem);
            if (tracing != null) {
                tracing.refused(table.group(), message, refusal);
            }
            throw refusal;
        }
        return id;
    }
}
