/**
 * Serves POP consumption on the leader: members of a consumer group lease single messages instead of owning queues.
 *
 * <p>In RocketMQ's POP mode, any number of members take single messages from the same queue. All state of POP is a
 * function of the log, so a new leader knows which consumer holds which message.
 *
 * <p>For each consumer group and queue, table {@code POPS} holds an offset below which every message has been offered.
 * It also has one row, a <em>lease</em>, for each message that is taken and not acknowledged. The consumer offset
 * follows the oldest lease. Members that pull and tools that reset use that offset.
 *
 * <table>
 *   <caption>The commands of POP</caption>
 *   <tr><th>command<th>effect
 *   <tr><td>{@code TakeMessages}
 *       <td>The leader selects and reads messages, and proposes them. Apply decides which are still free, and leases
 *           them until a log time.
 *   <tr><td>{@code FinishMessages}
 *       <td>An acknowledgement ends the lease. After too many attempts, or when a gRPC consumer asks for it, this
 *           command also moves the message to the dead letters.
 *   <tr><td>{@code PostponeMessage}<td>Changes the end of the lease.
 *   <tr><td>{@code KeepMessage}<td>Appends a leased message again, for retention.
 * </table>
 *
 * <p>A message whose lease expires is offered again from its original position, with {@code reconsumeTimes} increased.
 * The time between two leaders does not count ({@code GaplessLogTime}). Each lease has an id, so a late consumer can
 * neither acknowledge nor extend a lease that another consumer holds by now.
 *
 * <p>Consumers that arrive while a proposal is in flight are offered the messages after it, so one log entry serves
 * many. A request that finds nothing waits in {@code PopWaiters}. A long poll checks its topic and consumer group again
 * before it delivers. Priorities need no state: POP reads the queues from the highest down. TriadMQ's client chooses a
 * priority's queue itself, because its sequence numbers are per queue.
 *
 * <p>{@code SharedConsumer} keeps one request in flight for each topic and broker group, and retries it by its attempt
 * id. It first commits the consumer group's start in all queues, because a leader that finds no offset starts at the
 * first message. A member that closes unregisters, which makes the brokers answer its waiting requests, and returns the
 * messages in those responses. A member counts a lease from when it sent the request. If the response comes after half
 * of the lease, the member renews the lease before it calls the listener, because another member may have got the
 * message meanwhile.
 *
 * <h2>Ordered batches</h2>
 *
 * <p>In ordered POP, the broker leases nothing from a queue while any of its messages is leased. A consumer that missed
 * the response repeats its {@code attemptId}, which is in the log, and gets the same messages. The leases of one
 * response share a pop time. Each has an <em>order key</em>, the hash of its message group; messages without one share
 * a key.
 *
 * <table>
 *   <caption>Ordered batches</caption>
 *   <tr><th>event<th>effect in apply
 *   <tr><td>A consumer acknowledges a message, and an earlier one with its key is open.
 *       <td>The lease stays, marked as acknowledged. It ends with the earlier ones, and counts neither as backlog nor
 *           as in flight.
 *   <tr><td>The first open message is taken again.
 *       <td>It uses up an attempt. The later leases lose their marks, receipts and attempts, so those messages come
 *           again after it.
 *   <tr><td>The first open message becomes a dead letter.
 *       <td>The acknowledgements that waited for it take effect. Later leases that have run out get their attempt back.
 * </table>
 *
 * <h2>Order per key</h2>
 *
 * <p>With order per key, many consumers share a queue, and only the messages of one key wait for each other.
 * {@code TakeMessages} lists a 64-bit key hash for up to 256 new messages. Apply gives each a <em>waiting</em> lease,
 * which has used no attempt. It hands out a lease only if no earlier one has its key. Keys have no owner, so nothing is
 * rebalanced.
 *
 * <table>
 *   <caption>Order per key</caption>
 *   <tr><th>subject<th>rule
 *   <tr><td>selection
 *       <td>Only each key's oldest lease is in the index of due leases. The leader reads on in the queue when these do
 *           not fill a request.
 *   <tr><td>look-ahead<td>A queue may have 256 leases, or 4 times as many as are still free under the limit on leases.
 *   <tr><td>lost responses<td>Each lease holds a hash of its attempt id, so every consumer can repeat its request.
 *   <tr><td>switching on
 *       <td>The leader first logs the keys of the existing leases. Apply hands out nothing while a lease lacks its key.
 *   <tr><td>switching off<td>The other modes treat waiting leases as due ones.
 *   <tr><td>push consumers
 *       <td>An SDK works through a response in sequence, so a response has one message. Few queues are assigned under
 *           several ids, for 8 receives at a time. A consumer that has prefetched many keys gets nothing while one with
 *           far fewer finds nothing ({@code PrefetchBalancer}).
 * </table>
 *
 * <h2>The limit on leases</h2>
 *
 * <p>Leases are on the heap, and a message keeps its lease while it waits for a retry. A consumer group can always have
 * 10,000 in a queue, or an equal share of the node's budget for leases if that is less, and gets more while the budget
 * lasts ({@code LeaseLimit}).
 *
 * <h2>The retry topic</h2>
 *
 * <p>Remoting push consumers subscribe to {@code %RETRY%group} themselves. A gRPC receive names one topic, so the
 * leader adds the retry queues, and <em>stages</em> their messages as leases that are due at once
 * ({@code RetryQueues}). A receive takes those of its own topic. Its receipt handles have the queue number plus
 * 1,000,000. Staged messages count as backlog and against the limit on leases, but not as in flight.
 */
@NullMarked
package io.triadmq.broker.service.messaging.pop;

import org.jspecify.annotations.NullMarked;
