/**
 * The view of leadership that {@code Broker} offers to applications.
 *
 * <h2>Reading without a leader</h2>
 *
 * <p>Pulls and heartbeats never need the leader. A consumer that takes a queue also needs the member list and an
 * offset. A node that answers these itself, because its broker group has no leader, is a <em>survivor</em>.
 * {@code SurvivorMode} decides when that is, and {@code SurvivorHandler} sends them to the leader at all other times.
 *
 * <table>
 *   <caption>What a survivor answers</caption>
 *   <tr><th>request<th>the survivor's answer
 *   <tr><td>member list, assignment of queues to pull
 *       <td>From its own connections, because consumers send heartbeats to all nodes. It also notifies the members of
 *           changes.
 *   <tr><td>saved offset
 *       <td>Its applied offset, which may be stale. A query with {@code setZeroIfNotFound=false} is refused unless it
 *           has {@code allowStale=true}.
 *   <tr><td>first offset of a queue<td>Its own.
 *   <tr><td>offset at a time<td>Only if it has a later message. The answer is then the leader's too.
 *   <tr><td>end of a queue
 *       <td>Refused. Older RocketMQ consumers take a failed offset query for "no offset", and would skip to the end.
 *   <tr><td>pull from offset 0, below its first message, by a consumer group without an offset
 *       <td>"Continue at the first message", without the offset commit that "offset moved" causes.
 * </table>
 *
 * <p>TriadMQ's client sets {@code allowStale} only to start an unlocked queue, and only after as many failed attempts
 * as it knows nodes. The node flushes its state when the mode begins, so a later crash takes nothing from it. A
 * consumer that starts at a stale offset gets some messages again.
 */
@NullMarked
package io.triadmq.broker.state;

import org.jspecify.annotations.NullMarked;
