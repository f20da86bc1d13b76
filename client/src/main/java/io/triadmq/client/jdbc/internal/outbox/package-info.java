/**
 * Implements the outbox mode. A transaction writes its messages as rows ({@code OutboxWriter}), and a relay later sends
 * and deletes the rows ({@code Relay}). The brokers know nothing of this mode: the relay uses the database transactions
 * of the default mode.
 *
 * <ul>
 *   <li>A <i>round</i> is one database transaction of a relay. It stores half messages and deletes their rows.
 *   <li>The <i>turn</i> is a row lock that lets one process at a time run a round.
 *   <li>A row is <i>held</i> if it could not be sent, or if an earlier row of its key is held. Other rows are
 *       <i>ready</i>.
 * </ul>
 *
 * <h2>Writing</h2>
 *
 * <p>{@code prepare} inserts the rows where the default mode stores half messages. The transaction holds its row locks
 * by then, so a key's ids follow the commit order, wherever the application has called {@code send}. Sends are counted
 * as in the default mode. A {@code run} on PostgreSQL without savepoints needs no count, so its only additional
 * statement is the INSERT. That INSERT also returns the identity of its tables, because a row in another tenant's table
 * may have no relay. Several messages, or a table that the producer has not checked yet, need one more query.
 *
 * <p>A joined transaction, such as Spring's, always counts its sends, because the producer does not see all its
 * statements. With one message on PostgreSQL at READ COMMITTED, the transaction runs 4 additional statements. It
 * therefore holds its row locks longer than a {@code run}.
 *
 * <table>
 *   <caption>The statements of a joined transaction</caption>
 *   <tr><th>when<th>statement<th>reason
 *   <tr><td>first {@code send}
 *       <td>{@code SHOW transaction_isolation}
 *       <td>At a higher level, a write could start the application's snapshot.
 *   <tr><td>each {@code send}
 *       <td>upsert of the outcome row
 *       <td>A rollback to a savepoint undoes the count. A commit without {@code prepare} leaves the row as proof.
 *   <tr><td>{@code prepare}
 *       <td>upsert of the outcome row
 *       <td>The count tells which messages remain. The row also gives the outcome after a failed commit.
 *   <tr><td>{@code prepare}<td>INSERT into the outbox table<td>The message gets its id under the row locks.
 * </table>
 *
 * <p>The relay sends a key's rows in the order of their ids. On MySQL and MariaDB, those follow the commit order only
 * if each transaction locks a common row before its INSERT, as an {@code AFTER} trigger on that row does. Like any
 * INSERT, a row changes the session's {@code LAST_INSERT_ID()} or {@code lastval()}.
 *
 * <p>A {@code Tracing} sees a message when its transaction writes the row, so the message continues the application's
 * trace. {@code MicrometerMetrics} and {@code TraceTopic} record the relay's attempts instead.
 *
 * <h2>A round</h2>
 *
 * <p>A round is one transaction at READ COMMITTED ({@code Relay}):
 *
 * <ol>
 *   <li>Lock the turn, a row of {@code triad_metadata}. If another process has it, try again after 20 ms.
 *   <li>Read up to 500 rows or 4 MiB, without locks. During a backlog, a round grows to 2,000 rows ({@code
 *       RoundSize}). Check the producer group's binding to its cluster.
 *   <li>Write an outcome row, and store the messages as half messages.
 *   <li>Delete the rows, and commit. Then commit the half messages.
 * </ol>
 *
 * <p>The deletion and the messages share one outcome, so each row is delivered once, without a deduplication window.
 * The half messages are stored under the turn, so the brokers' commit order orders the rounds.
 *
 * <p>{@code RowQueue} explains why rows are chosen from the listing of one snapshot; a listing has up to 32,000 ids.
 * {@code Turn} explains how the database takes the turn from a frozen process, with a timeout that ends with the round.
 * The queries of a round follow further rules.
 *
 * <table>
 *   <caption>The rules of a round</caption>
 *   <tr><th>rule<th>reason
 *   <tr><td>No query of a round locks or skips rows.
 *       <td>InnoDB's locking reads use no snapshot, and can return a key's second row without its first.
 *   <tr><td>On InnoDB, each row has its own DELETE.
 *       <td>A DELETE with a list may scan the table, and meet the application's inserts.
 *   <tr><td>PostgreSQL's planner may use only index scans.<td>Its statistics usually show an empty table.
 *   <tr><td>On MySQL and MariaDB, ORDER BY names no column that the condition fixes.<td>MariaDB would sort all rows.
 *   <tr><td>Every query has a limit that an index serves, and no round depends on a measurement
 *           ({@code OutboxMonitor}).
 *       <td>A statement timeout would otherwise stop the relay when the table is largest.
 *   <tr><td>While all broker groups are down, no round runs.
 *       <td>The relay then holds no connection, and rewrites no row.
 * </table>
 *
 * <h2>Held rows</h2>
 *
 * <p>A row that fails gets the hash of its topic and key in {@code held_key}. So does each later row of that key when a
 * round reaches it. The index on {@code (producer_group, held_key, id)} thus keeps held rows out of all later rounds,
 * however many there are.
 *
 * <p>A second thread with a second turn retries the held rows, so its timeouts delay no other row. A held row
 * disappears only with the commit that follows its half message. A later row of its key either sees the held row and
 * joins it, or is stored after it.
 *
 * <p>When a send fails, the round must not let a later message of the same key overtake it.
 *
 * <table>
 *   <caption>A round with a failed send</caption>
 *   <tr><th>a send of the round<th>the round
 *   <tr><td>is refused, and no later message of its key is stored<td>commits, and holds the row
 *   <tr><td>has an unknown outcome, or a later message of its key is stored
 *       <td>rolls back. The next round holds the row without an attempt.
 *   <tr><td>would go to a broker group that is down, or to a topic that has just timed out there ({@code Destinations})
 *       <td>holds the row without an attempt
 * </table>
 *
 * <p>The relay retries held rows every 1 to 5 s. It also holds the rows of a topic whose broker group is down or
 * outside the bound cluster. After a timeout, as from a quota or a full disk, it holds new rows of that topic too until
 * a retry has sent them. {@code last_error} is NULL for a row that only waits for an earlier one. If an operator
 * corrects a held row without resetting {@code held_key}, the relay resets it, but notices the change in time for newer
 * rows only among the first 500 held rows.
 *
 * <h2>Partial partitions</h2>
 *
 * <p>Any instance sends the rows of all, so one that reaches only some servers would delay them all. A relay is
 * <em>impaired</em> while a leader does not answer it, and for up to 60 s after a send has timed out or was denied, or
 * a route lookup has failed. It then runs a round only when the first ready row has stayed for 1 s, and continues until
 * it notices another relay ({@code Standby}). This rule affects only the delay.
 *
 * <h2>Repairs of the order</h2>
 *
 * <p>A change to the rows' order takes both turns, and raises the version in their rows. Each relay drops its listing
 * when it sees a new version. An operator's repair does that, and so do the relay's own two repairs:
 *
 * <table>
 *   <caption>Repairs of the order</caption>
 *   <tr><th>the relay finds<th>instead of the round, it
 *   <tr><td>a held row whose {@code held_key} is not the hash of its present topic and key
 *       <td>makes the row ready, so that its id orders it among the rows of its new key
 *   <tr><td>a row whose id the sequence has not reached ({@code SequenceRestart})
 *       <td>moves the row to a negative id. Times out of order are only the hint; an INSERT that is rolled back gives
 *           the proof.
 * </table>
 *
 * <p>When PostgreSQL's sequence restarts below waiting rows, as after a logical replication, the relay inserts the
 * older rows again with negative ids, and so keeps the order. It can tell them apart only until the sequence reaches
 * their ids. INSERTs then fail with a duplicate key.
 *
 * <h2>Restores and failovers of the database</h2>
 *
 * <p>If a restore or a failover of the database brings sent rows back, they are sent again with the same message ids,
 * so {@code once} skips them. If relays write to both of two servers that replicate to each other, or move to one that
 * lacks the other's writes, rows can be sent twice. Both servers then delete the same rows, or insert the same binding,
 * which stops their replication. Make the old server read-only, and let the new one catch up before it takes writes. A
 * transaction fails if its connection leads to another schema or database that has these tables too.
 *
 * <h2>Row-level security</h2>
 *
 * <p>Rows that PostgreSQL's row-level security hides from the relay's user stay in the table. The status has unknown
 * counts, a growing age and the cause. Give that user a policy with {@code USING (true)} on the table and no
 * restrictive one, or {@code BYPASSRLS}. Any other policy counts as hiding rows. For the user of {@code triad outbox
 * status}, a policy {@code FOR SELECT} is enough.
 *
 * <h2>Rejected designs</h2>
 *
 * <table>
 *   <caption>Rejected designs</caption>
 *   <tr><th>design<th>flaw
 *   <tr><td>Use the table only during outages.<td>Direct sends would overtake its rows.
 *   <tr><td>Insert at each {@code send}.
 *       <td>A send before the row lock would reorder its key, and would start the application's snapshot.
 *   <tr><td>Wake the relay with PostgreSQL's NOTIFY.<td>NOTIFY serializes commits.
 *   <tr><td>Hold a key in all topics, in case its topic is misspelled.
 *       <td>One missing topic would stall the healthy ones.
 *   <tr><td>Run several relays in parallel.
 *       <td>They would have to divide the keys, and to agree on each change of that division.
 * </table>
 */
@NullMarked
package io.triadmq.client.jdbc.internal.outbox;

import org.jspecify.annotations.NullMarked;
