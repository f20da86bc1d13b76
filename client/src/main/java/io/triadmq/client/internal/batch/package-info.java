/**
 * Connects a batched {@code once} listener with its consumer during a call. Not offered to applications.
 *
 * <p>A batched {@code once} listener handles several messages in one database transaction. For each message it writes a
 * <em>mark</em>: a row that records that the consumer group has processed the message.
 *
 * <h2>Writing the marks</h2>
 *
 * <p>A batch inserts its marks first, sorted and in one statement. Two members that have the same messages therefore
 * wait for each other. On PostgreSQL that statement is a plain {@code INSERT}, which costs half as much as one with
 * {@code ON CONFLICT}. After a duplicate, which PostgreSQL logs as an error, the listener rolls the empty transaction
 * back and uses {@code ON CONFLICT} for a minute.
 *
 * <p>On MySQL and MariaDB, reading an existing mark could lock a gap. So after a duplicate among its first marks, the
 * library rolls the empty transaction back, reads the marks at READ COMMITTED, and then inserts only the new ones.
 * Before the commit, it checks a mark with a plain read. A transaction that already has work cannot be rolled back. On
 * MySQL its marks get one statement each, so that a duplicate undoes no other row.
 *
 * <p>On PostgreSQL above READ COMMITTED, the marks are only looked up at first, and written before the commit. A
 * rollback in between must fail them. If the application can bypass {@code GuardedConnection}, each group of marks gets
 * a {@code SET LOCAL} setting, which must still be there at the write. That setting begins the transaction, so further
 * marks are looked up on the producer's check connection.
 *
 * <h2>Failures and time limits</h2>
 *
 * <p>The batch sets no savepoints: after any failure it rolls back, and each message runs alone ({@code BatchedCall},
 * or the starter's {@code SharedCall}). A batch that reaches its time limit deletes the marks of the messages that it
 * has not begun. {@code BatchLimit} sizes the batches so that this is rare, and shrinks them after a failure. With
 * {@code keysInParallel}, a thread takes the keys for one call from {@code ReadyKeys}.
 *
 * <p>The listener announces each effect to a {@code CallProgress}, from which the consumer learns the current message.
 * If that message hangs, {@code StallGuard} rolls the batch back, and {@code BatchWatch} then gives the other keys to
 * other threads. If the hung thread still commits, the marks make those threads skip its messages. In the starter,
 * {@code CallBoundary} decides after each call whether another may follow. It never imitates a commit: a call with
 * callbacks is the last of its batch.
 */
@NullMarked
package io.triadmq.client.internal.batch;

import org.jspecify.annotations.NullMarked;
