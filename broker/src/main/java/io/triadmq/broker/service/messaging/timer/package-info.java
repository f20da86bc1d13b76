/**
 * Fires delayed messages on the leader, and protects their records from retention until then.
 *
 * <p>A delayed message is written to the log once. Apply adds a row to table {@code TIMERS} instead of an index row, so
 * no consumer sees the message yet. That row is its <em>timer</em>.
 *
 * <p>Every 20 ms, {@code TimerService} on the leader proposes a command that lists up to 1,000 due timers, each in a
 * few bytes. Apply then writes an index row that points back to the record, and the position of those few bytes becomes
 * the message's position. A timer either fires or is recalled; the first in log order wins. Unlike in RocketMQ,
 * delivered messages do not carry {@code REAL_TOPIC} and {@code REAL_QID}.
 *
 * <p>An index row must point to a record that will stay for a good while. So the leader appends the record again if it
 * falls due in the oldest quarter of the log, by age or by segments, and when retention wants its segment. A message
 * that is due in a year costs one copy per retention period.
 *
 * <h2>Named messages</h2>
 *
 * <p>A <em>named message</em> is a delayed message that a later send of the same name replaces or cancels. Its log
 * entry carries the name. A cancel is the same send with a flag, so both get the deduplication, rights, quotas and
 * transactions of any send. Apply removes the name's timer, and adds the new one unless the send cancels.
 * {@code TimerNames} maps each name to its timer, and that row changes in the same batch as the timer's.
 *
 * <table>
 *   <caption>Races and failures of named messages</caption>
 *   <tr><th>case<th>rule
 *   <tr><td>Two changes of a name resolve in reverse order.
 *       <td>The name's hash is their key in the commit order, across the topic's queues. A change without a transaction
 *           waits there too.
 *   <tr><td>The database has committed a cancel, and the timer is due before the resolution.
 *       <td>Neither the leader nor apply fires a name that has a pending change. A named message therefore always
 *           becomes a timer, even if it is due.
 *   <tr><td>A transaction's check gets no answer.<td>The half message is checked without a limit, and never parked.
 *   <tr><td>A cancel is retried after a failover.
 *       <td>Apply recognises its sequence number, so it removes no later message.
 *   <tr><td>The time steps, or retention copies the record.<td>The timer keeps its name.
 *   <tr><td>The topic is deleted.<td>Names go to the trash with their timers. A purge deletes their rows.
 *   <tr><td>A consumer forwards the message, or a broker is RocketMQ's.
 *       <td>Only SEND_NAMED_MESSAGE honours the name, and RocketMQ's brokers refuse that code.
 * </table>
 *
 * <h2>Names that move</h2>
 *
 * <p>A name chooses its queue like a sharding key, and {@code SendFence} checks that choice. A change of the topic's
 * layout, which is the list of queues that keys are hashed over, moves names to other broker groups, but timers stay
 * where they are.
 *
 * <ol>
 *   <li>If the topic has had another layout, the response to a named send lists the topic's other active broker groups,
 *       and an id of the layout.
 *   <li>The producer cancels the name in each of them before it reports success ({@code NamedSends}). In a transaction
 *       these cancels are half messages too. A drain or a write ban does not refuse them.
 *   <li>Once a second, the producer asks such a broker group whether it still holds a name that belongs elsewhere
 *       ({@code MovedNames}). After a "no", it leaves that broker group out until the layout's id changes.
 * </ol>
 *
 * <table>
 *   <caption>Limits of names that move</caption>
 *   <tr><th>limit<th>result
 *   <tr><td>A listed broker group is down as a whole.
 *       <td>A transaction fails. Another send has an unknown outcome, and both messages may be delivered.
 *   <tr><td>A broker group is restored from a backup.
 *       <td>Its names go back with its timers, so later cancels are undone. The layout's id changes.
 *   <tr><td>A topic still has queues in RocketMQ's brokers.<td>Named sends fail for most names.
 * </table>
 *
 * <h2>Retries and dead letters</h2>
 *
 * <p>A message that a consumer sends back is a timer for its consumer group's retry topic. The row adds the failure
 * count and the original location, from which the reader builds the record that clients expect. The body is not written
 * again, nor is it for a dead letter.
 *
 * <p>A consumer that gets no response sends the same message back again, so apply remembers each failure for 30 s of
 * log time ({@code SendBackDeduplicator}). RocketMQ's consumers send a <em>new</em> message to the retry topic instead,
 * which can reach them twice after a failover.
 *
 * <p>When an application's database is down, its consumers send back thousands of messages at once. A request that has
 * waited 1 s in their pool is answered "busy". Its client would time out and retry before it ran, and the queue would
 * never drain.
 */
@NullMarked
package io.triadmq.broker.service.messaging.timer;

import org.jspecify.annotations.NullMarked;
