/**
 * The parts of one open database transaction: its buffered messages, its deduplication marks and its guarded
 * connection.
 *
 * <h2>Counting sends</h2>
 *
 * <p>A rollback to a savepoint, or a deadlock, can undo the application's work after a send. {@code MessageBuffer}
 * therefore counts the sends in a place that the database undoes too. The place depends on the transaction.
 *
 * <table>
 *   <caption>Where a transaction counts its sends</caption>
 *   <tr><th>transaction<th>counter
 *   <tr><td>{@code run} on PostgreSQL, until its first savepoint<td>none, because any error aborts the transaction
 *   <tr><td>{@code run} on other databases
 *       <td>the outcome row. It counts the start just before the application's first statement, and the sends from the
 *           first savepoint or procedure call on.
 *   <tr><td>joined<td>the outcome row. InnoDB reads it with a lock, which starts no snapshot.
 *   <tr><td>PostgreSQL above READ COMMITTED, unless the application is known to have read or written
 *       <td>the custom setting {@code triadmq.sent}, because {@code SET} and {@code SHOW} start no snapshot
 * </table>
 *
 * <p>A missing setting {@code triadmq.sent} can mean a rollback or {@code RESET ALL}. The first {@code SET} therefore
 * comes with a weak {@code LOCK TABLE} on the outcome table, in the same round trip. Only a rollback or the end of the
 * transaction releases that lock. If the setting was missing, {@code prepare} looks for the lock in {@code pg_locks},
 * and fails the transaction if it is still held. A send does that search, and so starts the snapshot, only when the
 * setting is missing for the second time.
 *
 * <p>Behind a pooler such as PgBouncer, a commit can also make the setting disappear, because the next transaction may
 * get another session. The pooler shows itself by a process id at the login that differs from {@code pg_backend_pid()}.
 * There, {@code prepare} accepts a missing setting only if the transaction is older than the last count, as after a
 * rollback to a savepoint ({@code PooledSessions}).
 *
 * <p>If a transaction is closed without {@code prepare}, {@code UnpreparedCloser} reads the counter to learn whether
 * the application has committed. If only the transaction's own connection sees the counter, the transaction is still
 * open, and {@code UnpreparedCloser} prepares it.
 *
 * <h2>Who ends a transaction</h2>
 *
 * <p>The library commits or rolls back the application's connection only in these cases. It draws no conclusion from
 * whether a call such as {@code setReadOnly} throws, because pools cache and swallow such calls.
 *
 * <table>
 *   <caption>Who ends a transaction</caption>
 *   <tr><th>case<th>what the library knows
 *   <tr><td>{@code close} cannot prepare a transaction that is still open<td>A later commit would lose the messages.
 *   <tr><td>the end of {@code run} or {@code once}, {@code tx.commit()}, a failed {@code prepare} or commit, Spring's
 *           rollback
 *       <td>The application or its framework has asked for it.
 *   <tr><td>a {@code once} callback begins by setting the isolation level
 *       <td>{@code GuardedConnection} has seen no other statement. The library rolls its own mark back, and writes it
 *           again before the commit.
 *   <tr><td>the lookup of a mark, a duplicate among the first marks, and the reading of {@code triadmq.sent} after the
 *           transaction
 *       <td>PostgreSQL reported "idle" before the library's statement, and "in a transaction" after it. So that
 *           transaction holds only the library's statements.
 *   <tr><td>a duplicate among the first marks on MySQL or MariaDB
 *       <td>The library or the starter has just begun the transaction, and the server reported "no transaction" before
 *           the mark.
 * </table>
 *
 * <p>Each server ends its responses with the status of the transaction, and {@code DriverStatus} reads the last one
 * from the unwrapped driver. If a wrapper hides the driver, the library ends nothing. On PostgreSQL, a mark is then
 * written at once, which starts the snapshot. On InnoDB, a duplicate may lock a gap.
 */
@NullMarked
package io.triadmq.client.jdbc.internal.transaction;

import org.jspecify.annotations.NullMarked;
