/**
 * Sends and consumes messages as part of JDBC transactions. Applications start with
 * {@link io.triadmq.client.jdbc.JdbcProducer}; they also see its builder,
 * {@link io.triadmq.client.jdbc.JdbcTransaction}, {@link io.triadmq.client.jdbc.OutboxStatus} and
 * {@link io.triadmq.client.jdbc.CommitUnknownException}. All other
 * classes are internal.
 *
 * <h2>The protocol</h2>
 *
 * <p>The producer sends RocketMQ's transactional messages. A row in the application's database replaces the check
 * callback that the application would otherwise write.
 *
 * <ol>
 *   <li><b>Outcome row.</b> {@code JdbcTransaction.send} only buffers a message ({@code MessageBuffer}). After the
 *       application's last statement, {@code JdbcTransaction.prepare} writes a row with the outcome COMMIT inside the
 *       application's transaction ({@code OutcomeTable}). The row thus commits or rolls back with the application's
 *       data.
 *   <li><b>Half messages.</b> {@code prepare} then stores the messages on the brokers as half messages
 *       ({@code HalfProducer}, in package {@code produce}). The transaction still holds its row locks, so transactions
 *       that lock a common row store their messages in commit order. Each message names the database server that runs
 *       the transaction ({@code TransactionOrigin}).
 *   <li><b>Commit.</b> {@code JdbcTransaction.commit}, or the application's framework, commits the connection. This
 *       commit alone decides the outcome.
 *   <li><b>Resolution.</b> {@code JdbcTransaction} commits or rolls back the half messages in the background. If it has
 *       not seen the result of the database commit, it first reads the outcome row ({@code OutcomeReader}).
 *   <li><b>Checks.</b> If the sender crashes, a broker asks any producer of the producer group
 *       ({@code JdbcProducer.check}). That producer returns the stored outcome. If the row is missing, the producer
 *       inserts it with ROLLBACK; the primary key blocks this insert while the transaction is open
 *       ({@code OutcomeTable.decide}). A replica or a copy of the database may lack a committed row, so
 *       {@code RollbackRules} decides which servers may answer ROLLBACK, and {@code SentinelRows} detects an emptied
 *       table. A producer that starts or closes also fetches the unresolved transactions, without waiting for checks
 *       ({@code AbandonedTransactions}).
 *   <li><b>Clean-up.</b> Every hour, {@code TableCleaner} deletes the rows that no message on the brokers can need any
 *       more.
 * </ol>
 *
 * <h2>Further subjects</h2>
 *
 * <ul>
 *   <li>A savepoint or a deadlock undoes work after a send: {@code MessageBuffer}, with {@code RowCounter} and
 *       {@code SessionCounter}. {@code GuardedConnection} and {@code SqlClassifier} report what the application's
 *       statements do.
 *   <li>The application ends a transaction without {@code prepare}: {@code UnpreparedCloser} and {@code CounterPolicy}.
 *   <li>The database restarts, fails over or is copied: {@code RollbackRules}, with the facts from {@code ServerInfo}
 *       and {@code HeartbeatRows}.
 *   <li>In outbox mode, a transaction writes rows, and a relay runs the protocol above for them: {@code Outbox}.
 *   <li>A consumed message takes effect once: {@code DedupMarks}.
 *   <li>The tables and the start of a producer: {@code Schema} and {@code DatabaseChecks}.
 * </ul>
 *
 * <h2>Terms</h2>
 *
 * <ul>
 *   <li>The <i>sender</i> is the producer that runs a transaction. Another producer may answer the checks.
 *   <li>In a <i>joined</i> transaction, the application or its framework owns the connection. A transaction is
 *       <i>managed</i> if its owner always calls {@code prepare} before the commit, as {@code JdbcProducer.run} and the
 *       Spring starter do.
 *   <li>A <i>mark</i> is a row that records that a consumer group has processed a message.
 *   <li>The <i>snapshot</i> is the fixed view of the data that a transaction above READ COMMITTED reads. InnoDB takes
 *       it at the first read without a lock, and PostgreSQL at the first read or write. The producer's statements avoid
 *       starting the snapshot, because an earlier snapshot could change the results of the application's statements.
 *   <li>An <i>incarnation</i> is one database server from a start to the next shutdown or crash.
 * </ul>
 *
 * <p>The comments of the packages {@code internal.outcome}, {@code internal.transaction} and {@code internal.outbox}
 * have the details. The broker's package {@code service.messaging.transaction} describes the brokers' part.
 */
@NullMarked
package io.triadmq.client.jdbc;

import org.jspecify.annotations.NullMarked;
