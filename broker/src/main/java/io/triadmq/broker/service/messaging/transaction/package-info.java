/**
 * Resolves half messages, and sends transaction checks for the unresolved ones. Runs on the leader.
 *
 * <p>A <em>half message</em> is a message that the broker has stored, but that no consumer sees until its producer
 * commits it. A commit or a rollback <em>resolves</em> it. If no resolution arrives, the leader <em>checks</em>: it
 * asks a producer of the same producer group for the outcome. The client's side of database transactions is in
 * {@code io.triadmq.client.jdbc}.
 *
 * <h2>Storing a half message</h2>
 *
 * <p>A half message is written to the log once, like any message. Apply adds a row to table {@code HALVES} instead of
 * an index row, so no consumer sees it. A response gives the half message's log position as its "queue offset". An
 * idempotent producer numbers its half messages separately from its other messages in that queue.
 *
 * <h2>Resolution</h2>
 *
 * <p>A commit or rollback is the command {@code ResolveHalf}. The first one in log order removes the row from
 * {@code HALVES}, and keeps the outcome in table {@code RESOLVED} for 15 minutes of log time, which is the time that
 * the leader stamps on each entry. A commit also writes an index row that points back to the half message.
 *
 * <p>The record itself is never rewritten. Instead, the reader changes the fields below when it returns a committed
 * record. The message can still be found by the id that its producer was given.
 *
 * <table>
 *   <caption>The fields of a committed record</caption>
 *   <tr><th>field<th>value<th>reason
 *   <tr><td>position
 *       <td>that of the {@code ResolveHalf} command
 *       <td>Retention and queries rely on positions that grow along a queue.
 *   <tr><td>{@code PREPARED_TRANSACTION_OFFSET}<td>the half message's position<td>as in RocketMQ
 *   <tr><td>transaction flag<td>committed<td>as in RocketMQ
 * </table>
 *
 * <h2>Commit order</h2>
 *
 * <p>The messages of one sharding key must enter their queue in the order of their transactions, although the commits
 * can reach the broker in any order.
 *
 * <p>A {@code JdbcProducer} stores its half messages while it holds its row locks, so their log order is the commit
 * order. A {@code TransactionProducer} marks its keyed messages in the same way; their order is that of the sends. Each
 * row of {@code HALVES} has a 64-bit hash of the sharding key. {@code CommitOrder} keeps the positions per queue and
 * hash in memory.
 *
 * <table>
 *   <caption>Commit order</caption>
 *   <tr><th>case<th>behaviour
 *   <tr><td>A commit is for the first message of its key.<td>The message enters its queue at once.
 *   <tr><td>An earlier message of the key is pending.
 *       <td>The row becomes {@code WAITING}. The commit is final and is acknowledged, without a queue offset.
 *   <tr><td>The first message of a key is waiting.
 *       <td>{@code WaitingReleaser} on the leader repeats the commits, up to 4,096 in one log entry.
 *   <tr><td>100,000 messages of a key, or 400,000 in all, are pending.
 *       <td>The leader refuses further ones, so their database transactions roll back. Both limits are lower with a
 *           heap of 1 GiB or less. A producer group that holds a quarter of the total is refused from three quarters
 *           on.
 * </table>
 *
 * <h2>Waiting sends</h2>
 *
 * <p>A plain send must not overtake a pending half message of the same key, so it waits in the same order.
 *
 * <p>TriadMQ's client marks a request that has a keyed message without a transaction or a delay. The leader copies that
 * mark into one flag of the log entry. Apply reads the keys from the records only if the queue has an entry in
 * {@code CommitOrder}.
 *
 * <p>A message whose key has an entry gets a {@code WAITING} row in {@code HALVES} instead of an index row. The row has
 * no producer group. From then on it is like a committed half message that waits: retention keeps it, and it holds back
 * its key, follows a layout change, and cannot be rolled back. Consumers see it without a transaction flag.
 *
 * <table>
 *   <caption>The rules for a waiting send</caption>
 *   <tr><th>subject<th>rule
 *   <tr><td>the response
 *       <td>It comes at once, and lists the messages that wait. A held response would fill the producer's window, and
 *           stall the queue's other keys.
 *   <tr><td>the queue offset
 *       <td>The producer keeps the result back, and polls with GET_SEND_OFFSETS after pauses of 1 to 64 ms
 *           ({@code WaitingSends}). Near the deadline it reports success without an offset. A thread inside a
 *           transaction would wait for itself, so it does not poll ({@code ThreadTransactions}).
 *   <tr><td>duplicates
 *       <td>The message keeps its sequence number among the queue's plain sends. {@code ProducerChain} links index rows
 *           and waiting rows, so a retry gets the first response again.
 * </table>
 *
 * <h2>Delayed messages</h2>
 *
 * <p>A half message can have a due time, which the leader computes when it stores the message. Its commit adds a row to
 * {@code TIMERS} instead of an index row, even if that time has passed. The leader thus appends an old record again
 * before it delivers it.
 *
 * <table>
 *   <caption>The rules for a delayed half message</caption>
 *   <tr><th>subject<th>rule
 *   <tr><td>the request
 *       <td>TriadMQ's client uses SEND_DELAYED_HALF_MESSAGE, which RocketMQ's brokers refuse. The broker also honours
 *           the delay in the sends of RocketMQ's and gRPC clients.
 *   <tr><td>order<td>The message has no order key unless it has a name, and holds no barrier of a layout change.
 *   <tr><td>retention
 *       <td>{@code LiveRecords} reads the half messages before the timers. {@code HalfTable} reports the position until
 *           the timer is visible, so the record is always pinned.
 *   <tr><td>the transaction flag
 *       <td>The record is stored as committed, because timers and copies know no transaction. The reader clears the
 *           flag for checks and queries while the message is open.
 * </table>
 *
 * <h2>Checks</h2>
 *
 * <p>{@code CheckService} runs on the leader. It records each check in the log, with the time of the next one, before
 * it asks a producer. A new leader therefore does not ask again at once. It asks any member of the producer group that
 * is connected to the leader or, by their reports, to a follower.
 *
 * <table>
 *   <caption>Special cases of checks</caption>
 *   <tr><th>case<th>behaviour
 *   <tr><td>The producer got the response to its half message late.
 *       <td>It sends {@code BeginTransaction} before it runs the local transaction. That postpones the first check, or
 *           rolls the message back if a check was already sent.
 *   <tr><td>The message belongs to a database transaction, or keeps the order of its key.
 *       <td>Checks have no limit. Their pause doubles from 1 s up to {@code transactionCheckInterval}.
 *   <tr><td>Any other message has had 15 checks, and {@code transactionCheckMax} is not set.
 *       <td>Each pause is a quarter longer than the one before, up to an hour.
 *   <tr><td>A message is <em>undecided</em>: it is still open after 15 checks.
 *       <td>It leaves the schedule in memory, so that newer messages have room. A scan finds it when it is due, up to 5
 *           s late ({@code UndecidedChecks}).
 *   <tr><td>The producers of a group have different copies of the tables.
 *       <td>Each lists a {@code CheckRoute} in its heartbeat, as a further producer group. The leader derives the route
 *           from the message's {@code TransactionOrigin}, and sends 3 of 4 checks to the producers on it.
 *   <tr><td>A {@code JdbcProducer} starts or closes.
 *       <td>It asks for the open messages of its group with LIST_ABANDONED_TRANSACTIONS ({@code AbandonedHalves}), and
 *           resolves them as if it had been checked. No check is counted. If the leader does not know that request, a
 *           closing producer stays connected until the checks have resolved the older messages.
 *   <tr><td>A connection has sent a half message but no heartbeat.
 *       <td>It counts as a producer until a heartbeat says otherwise or the producer unregisters. A consumer may keep
 *           the same connection open.
 *   <tr><td>No producer is connected.
 *       <td>No check is counted. The messages leave memory, and are looked up when a producer connects
 *           ({@code OrphanedHalves}). An abandoned producer group thus delays no other checks.
 * </table>
 *
 * <h2>Parking</h2>
 *
 * <p>A <em>parked</em> half message gets no more checks, and waits for an operator.
 *
 * <p>The command {@code GiveUpHalf} parks a message and shows it in {@code TRANS_CHECK_MAX_TIME_TOPIC};
 * {@code RecheckHalf} opens it again. Apply never parks a message of a database transaction. The leader parks any other
 * when it has had {@code transactionCheckMax} checks, if that key is set.
 *
 * <h2>Retention</h2>
 *
 * <p>Retention never deletes an unresolved half message, so a late commit always finds it. Retention also keeps a
 * segment with a message that became visible less than three quarters of {@code fileReservedTime} ago (table
 * {@code MOVES}). When the disk is nearly full, it deletes such a segment once every consumer group has read those
 * messages.
 */
@NullMarked
package io.triadmq.broker.service.messaging.transaction;

import org.jspecify.annotations.NullMarked;
