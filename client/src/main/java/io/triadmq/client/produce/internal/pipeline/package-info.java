/**
 * The send pipeline, which numbers, batches and retries the messages of one queue so that each is stored once and in
 * order.
 *
 * <h2>Many queues</h2>
 *
 * <p>A send request holds the messages of one queue, and sharding keys spread messages evenly over all queues. A
 * request costs several times the CPU time of a further message in it. TriadMQ's client makes requests fewer and
 * cheaper.
 *
 * <p>To make fewer requests, the producer gathers sends. For each topic and broker group, {@code SendGatherer} counts
 * the messages in flight. The producer is <em>busy</em> from 4 such messages per queue, but from at least 32 and at
 * most 256. A busy producer holds new sends and releases them together, so each queue gets one request.
 *
 * <table>
 *   <caption>Many queues</caption>
 *   <tr><th>held sends leave when<th>reason
 *   <tr><td>responses have ended the busy state<td>The leader has applied the previous entry, and can start the next.
 *   <tr><td>they are 4 times the messages in flight, or 256 KiB<td>They fill an entry.
 *   <tr><td>a half message, a delayed message or a batch follows
 *       <td>Its sender may hold database locks, or it shares no request.
 *   <tr><td>the oldest has waited 5 ms, which a timer checks every 10 ms
 *       <td>The leader is far away, or requests wait there. Those requests then no longer count.
 * </table>
 *
 * <p>To make requests cheaper, a connection writes the small frames that are waiting as one bundle, in which a part has
 * only the header values that differ. The receiver splits the bundle before any handler runs. So a part that waits or
 * fails affects no other part, and a lost connection makes every part unknown. Responses, pulls and forwarded requests
 * travel in bundles too.
 *
 * <h2>Retries</h2>
 *
 * <p>Retries must not overload a slow broker group. The client therefore adapts its timeouts:
 *
 * <ul>
 *   <li>TriadMQ's producer lengthens its attempt timeout while responses are slow ({@code AdaptiveTimeout}). A large
 *       request gets 2 s per MB from its first attempt on, as far as the send timeout leaves time for one retry.
 *   <li>After a timeout, TriadMQ's client goes through a follower for 1 s, unless the leader has just served another
 *       request of the same kind. A send to any queue also gets twice the time that the leader has just needed
 *       ({@code RecentResponses}).
 *   <li>A client closes a connection whose requests get no byte for 5 s. The next connection waits 10 s for its first
 *       byte, and further ones 20 s ({@code DeadConnectionDetector}).
 * </ul>
 *
 * <p>TriadMQ's producer keeps a send in the broker group that it chose, because the message may already be stored
 * there. RocketMQ's clients try another broker group within the same send, and so may store a message twice.
 */
@NullMarked
package io.triadmq.client.produce.internal.pipeline;

import org.jspecify.annotations.NullMarked;
