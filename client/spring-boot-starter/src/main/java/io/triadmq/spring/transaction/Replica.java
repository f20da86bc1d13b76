package io.triadmq.spring.transaction;

import io.triadmq.client.internal.sql.SqlDialect;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.OutboxStatus;
import io.triadmq.client.jdbc.internal.database.Schema;
import io.triadmq.client.jdbc.internal.outbox.OutboxSurvey;
import io.triadmq.spring.internal.ProducerTables;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Describes a database that the starter leaves alone, because it is a replica.
 *
 * @param schema null if the replica does not have the producer's tables yet
 * @param backlog the rows in the replica's outbox table; null if they were not read
 */
record Replica(@Nullable Schema schema, @Nullable OutboxStatus backlog) {
    static final String LEFT_ALONE = "it is a replica, so TriadMQ leaves it alone until a transaction sends there";

    private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

    /** Writes nothing. */
    static Replica read(Connection connection, ProducerTables tables, boolean withBacklog) throws SQLException {
        Schema schema = null;
        try {
            Long id = Statements.number(
                    connection, "SELECT content FROM " + tables.prefix() + "metadata WHERE name = 'database'");
            schema = id == null ? null : new Schema(tables.prefix(), SqlDialect.of(connection), id, tables.outbox());
            return new Replica(
                    schema, schema != null && withBacklog ? backlogOf(connection, schema, tables.group()) : null);
        } catch (SQLException e) {
            if (!SetupErrors.isMissingTableOrRight(e)) {
                throw e;
            }
            LOG.debug("the tables of a replica cannot be read", e);
            return new Replica(schema, null);
        }
    }

    private static OutboxStatus backlogOf(Connection connection, Schema schema, String group) throws SQLException {
        var backlog = new OutboxSurvey(schema).backlog(connection, group);
        return new OutboxStatus(
                backlog.rows(),
                backlog.heldRows(),
                Duration.ofMillis(backlog.oldestAgeMillis()),
                backlog.rows() == 0 ? null : LEFT_ALONE + ", and no other database of the application is its primary");
    }

    boolean hasDatabaseIdOf(JdbcProducer producer) {
        return schema != null && producer.producerGroup().endsWith(schema.qualify(""));
    }
}
