/**
 * Writes and reads the outcome rows that answer transaction checks, and decides when a missing row proves a rollback.
 *
 * <h2>The proof of a rollback</h2>
 *
 * <p>A {@code JdbcProducer} writes a transaction's outcome row before it stores the half messages. So if the row is
 * neither committed nor locked, the transaction has rolled back. That holds only on a server that would have the row. A
 * lagging replica or a copy of the database may lack the row of a committed transaction, and its ROLLBACK would lose
 * messages. {@code RollbackRules} decides which servers qualify.
 *
 * <p>The outcome row commits or rolls back with the application's data, so the database alone decides, and any server
 * that has the row can answer. A check inserts the outcome {@code ROLLBACK} unless a row exists. The primary key makes
 * that insert wait for a transaction that is still open. The broker repeats a check until a producer answers.
 *
 * <h2>The origin</h2>
 *
 * <p>A transaction's <em>origin</em> describes the database server that ran it, so that a check can compare its own
 * server with that one.
 *
 * <p>The statement that writes the outcome row also reads the facts below, on the transaction's own connection. The
 * half messages carry them in the property {@code __TRIAD_TX_AT}, so the tables need no further column.
 * {@code ServerInfoQuery} reads the facts, and {@code TransactionOrigin} encodes them.
 *
 * <table>
 *   <caption>The origin</caption>
 *   <tr><th>fact<th>PostgreSQL<th>MySQL and MariaDB
 *   <tr><td>tables<td>database name, table id, and the transaction that wrote the database's id<td>database name
 *   <tr><td>incarnation of the server, from a start to the next shutdown
 *       <td>the postmaster's start time
 *       <td>host, port, directory, server id and start time
 *   <tr><td>position
 *       <td>timeline, flushed LSN and inserted LSN
 *       <td>the server's last own GTID; with Group Replication also the group, and its number of transactions
 *   <tr><td>heartbeat<td>the sender's last one<td>the same
 *   <tr><td>address<td>a hash of the sender's JDBC URL<td>the same
 *   <tr><td>sentinel<td>the number of a row that the outcome table had before the commit<td>the same
 * </table>
 *
 * <h2>The history in {@code triad_metadata}</h2>
 *
 * <p>Producers also record the history of the servers in the database itself. A check learns from these rows whether
 * its server has continued the origin's log.
 *
 * <table>
 *   <caption>The rows of the history</caption>
 *   <tr><th>row<th>written<th>shows
 *   <tr><td>{@code server:LOG:INCARNATION}
 *       <td>by the first heartbeat on an incarnation of a server. The first heartbeat on the next incarnation with that
 *           log sets it to the position at which that incarnation took over.
 *       <td>where the history forked, however far the successor has advanced since
 *   <tr><td>{@code beat:ROW:GROUP}
 *       <td>every 5 s by each producer. A producer takes a new row if the old one went back in time.
 *       <td>the age of a copy of an idle database, or of a server without positions
 * </table>
 *
 * <h2>The rules</h2>
 *
 * <p>A server that finds the outcome row missing must meet the first row of this table, and then the rows for its kind.
 *
 * <table>
 *   <caption>When a server may answer ROLLBACK</caption>
 *   <tr><th>the checking server<th>may answer ROLLBACK if
 *   <tr><td>any
 *       <td>it has the same tables, the origin's heartbeat and the origin's sentinel, and the clean-up has not deleted
 *           rows of that time
 *   <tr><td>the same incarnation<td>always
 *   <tr><td>any other<td>it has the same URL, the sender can no longer commit, and one of the next rows applies
 *   <tr><td>a later incarnation on the same timeline<td>it took over all that was durable at the transaction's start
 *   <tr><td>a promoted PostgreSQL replica<td>it took over the transaction's own writes
 *   <tr><td>another MySQL server<td>it is writable, has no replication source, and has the origin's GTID
 *   <tr><td>another member of the origin's MySQL group
 *       <td>it is writable, and has applied as many of the group's transactions as the origin
 * </table>
 *
 * <p>A read-only member of a MySQL group never answers ROLLBACK, because the group may have committed a row that the
 * member has not applied. On a writable member, the group's conflict detection fails the insert of the ROLLBACK row in
 * that case.
 *
 * <p>A promoted server cannot see whether the old primary still runs. But only the sender can commit there. The leader
 * therefore marks a check with {@code __TRIAD_TX_UP} while the sender is connected, and sends every second check to the
 * sender. The sender answers once the application has ended the transaction or lost its connection.
 *
 * <p>In practice, these servers roll back a transaction without a row:
 *
 * <ul>
 *   <li>The same running server at any URL, even a MySQL primary that has become read-only, and the same server after a
 *       restart.
 *   <li>A promoted PostgreSQL replica, if it had received the transaction's start, as it always has after a switchover.
 *   <li>A promoted MySQL or MariaDB replica, if it has the GTIDs from before the transaction, and no replication source
 *       any more.
 *   <li>A primary of MySQL Group Replication, once it has applied the earlier transactions.
 * </ul>
 *
 * <p>One of two servers that replicate to each other leaves the transaction to the server that ran it. A dump, an older
 * snapshot or a copy at another URL leaves it to the original.
 *
 * <p>A clone with the original's URL looks like the restarted original. Unless its {@code triad_metadata} is emptied,
 * its producers roll back a crashed sender's transaction that began before the clone was taken, or before the next
 * commit after that. On MySQL and MariaDB, this window extends to 5 s after the cloning if the clone commits before its
 * first producer starts.
 *
 * <h2>The sentinel</h2>
 *
 * <p>{@code SentinelRows} explains the sentinel, which proves that nobody has emptied the outcome table. Each heartbeat
 * inserts a sentinel if the table has none. A check looks for the origin's sentinel after it has found the
 * transaction's row missing, so this proof uses no clock. Some cases need further care.
 *
 * <table>
 *   <caption>Special cases of the sentinel</caption>
 *   <tr><th>case<th>rule
 *   <tr><td>A transaction follows an emptying, before the next heartbeat.
 *       <td>The statement that identifies the server at {@code prepare} also reads the sentinel by its key. If the
 *           sentinel is missing, the origin says that the emptying came first, and a check needs no sentinel. The
 *           transaction requests a heartbeat.
 *   <tr><td>That read would take a predicate lock, under PostgreSQL's SERIALIZABLE.
 *       <td>It runs only if the database's id is missing too. Otherwise the origin names the sentinel of the last
 *           heartbeat.
 *   <tr><td>That read takes a shared lock, under InnoDB's SERIALIZABLE.
 *       <td>No statement updates a sentinel. While the sentinel is missing, the read locks the gap before the table's
 *           first row, from {@code prepare} to the commit.
 *   <tr><td>A transaction's snapshot is older than the table's first sentinel.
 *       <td>The snapshot then lacks the metadata row {@code outcomes-emptied} too, so the origin still names the
 *           sentinel.
 *   <tr><td>The origin is from an older release, and names no sentinel.
 *       <td>{@code outcomes-emptied} holds the time at which a producer last replaced a sentinel. The transaction must
 *           have begun more than 1 hour later, which allows for the applications' clocks. The first sentinel records no
 *           time, so an upgrade leaves nothing open.
 *   <tr><td>An older release reads the origin, or cleans up.
 *       <td>The sentinel is in the upper 32 bits of the address's field, which that release ignores. A clean-up deletes
 *           only the rows of a producer group, and a sentinel belongs to none.
 * </table>
 *
 * <p>The rows of {@code triad_outcomes} are the only record of the commits, and the sentinel is the row with the
 * producer group {@code !sentinel}. After a {@code TRUNCATE}, a {@code DELETE} of all rows or a {@code DROP}, a
 * transaction or relay round that was unresolved stays open, and later messages of its keys wait until an operator
 * resolves it. Later transactions resolve as usual. Under PostgreSQL's SERIALIZABLE, a rollback after {@code prepare}
 * can stay open if only {@code triad_outcomes} was emptied, less than 5 s before.
 *
 * <p>The producer cannot detect three kinds of loss. It takes the transactions concerned for rolled back, so their
 * messages are lost:
 *
 * <ul>
 *   <li>Someone deletes single rows and leaves the sentinel, or restores only {@code triad_outcomes} from a backup.
 *   <li>The table is emptied twice, and the transaction ran after the first time, before a producer had inserted a new
 *       sentinel.
 *   <li>The table is emptied before the first producer of 0.8.0 or later has started, or an older producer answers the
 *       check.
 * </ul>
 *
 * <p>Older releases do not name a sentinel in their transactions. For an hour after an emptying, a newer producer
 * leaves their missing rows to an older producer or to an operator. The other tables have no sentinel. If you empty
 * {@code triad_consumed}, {@code once} applies a redelivered message again. If you empty {@code triad_outbox}, its
 * unsent messages are gone.
 *
 * <h2>The keys of a transaction's rows</h2>
 *
 * <p>On InnoDB, a transaction that searches for its own row could lock the gap before that row, and block other
 * transactions. {@code OutcomeWriter} explains the fence row that keeps this gap private. A plain {@code INSERT} does
 * not search, while {@code UPDATE}, {@code DELETE} and {@code ON DUPLICATE KEY UPDATE} do. With the fence row, most
 * transactions on MySQL and MariaDB write two rows. The keys sort in this order:
 *
 * <table>
 *   <caption>The keys of a transaction's rows</caption>
 *   <tr><th>key<th>row
 *   <tr><td>the id without its last 13 zeros
 *       <td>the <em>fence row</em>. The first write inserts it, unless that write is also the last. No statement
 *           searches for it.
 *   <tr><td>that key with {@code +1}, {@code +2} and so on<td>the continuation rows
 *   <tr><td>the id<td>the outcome row
 * </table>
 *
 * <p>MySQL also locks the gap of a row that a rollback to a savepoint removes. So the transaction writes its outcome
 * row before the first savepoint that {@code GuardedConnection} sees. The starter has the row written before the
 * savepoint of {@code NESTED} ({@code ReservedRow}). A savepoint that precedes all work needs no row, because a
 * rollback to it releases every lock.
 */
@NullMarked
package io.triadmq.client.jdbc.internal.outcome;

import org.jspecify.annotations.NullMarked;
