/**
 * Finds and skips the messages that block a queue or a key, and tracks which dead letters are open.
 *
 * <h2>Skips</h2>
 *
 * <p>A <em>skip</em> moves the one message that blocks a queue or a key to the dead letters, at an operator's request.
 * {@code SkipService} explains why a retry of that request is safe. The steps depend on the consumer.
 *
 * <table>
 *   <caption>Skips</caption>
 *   <tr><th>the queue is consumed by<th>the skip
 *   <tr><td>TriadMQ's orderly consumer
 *       <td>The leader asks the lock's owner. The thread that would call the listener again stores the dead letter
 *           instead ({@code SkipOrders}), so finished offsets stay.
 *   <tr><td>RocketMQ's orderly consumer
 *       <td>The leader reads the blocking offset from the consumer's running info. One log entry stores the dead letter
 *           and resets the queue. The leader also pushes the reset, because a consumer with a full cache sends no pull.
 *   <tr><td>ordered POP or gRPC consumers
 *       <td>One log entry ends the lease and stores the dead letter. The rest of the batch stays leased: a gRPC push
 *           consumer would process its copies later, out of order.
 *   <tr><td>no member<td>One log entry stores the dead letter and advances the saved progress.
 * </table>
 *
 * <p>RocketMQ's consumer may begin a call between its answer and the reset. If that call succeeds, the message is
 * consumed and a dead letter too, and the next few messages come twice. A consumer of TriadMQ that crashes right after
 * a skip, before its offset is saved, leaves the message to block its successor again.
 *
 * <h2>Stalls</h2>
 *
 * <p>TriadMQ's orderly consumer reports a stall with its lock renewals. {@code StallDetector} finds the stalls of all
 * other consumers on the leader. RocketMQ's orderly consumer keeps a thread on one queue for up to 60 s. The time for
 * which another queue waits for a thread is no stall ({@code HeadTimer}).
 *
 * <h2>Dead letters</h2>
 *
 * <p>The states of dead letters are runs of offsets, in one row for each dead-letter queue ({@code DeadLetterTable}). A
 * resend carries up to 500 dead letters or 2 MiB in one request, with one audit record. The leader splits it into sends
 * with consecutive sequence numbers, which share log entries ({@code ResendBatchHandler}). Apply closes each dead
 * letter as it stores the message. The metrics count the offsets of the dead-letter topic, so they cover every way into
 * it.
 */
@NullMarked
package io.triadmq.broker.service.messaging.deadletter;

import org.jspecify.annotations.NullMarked;
