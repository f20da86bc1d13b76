/**
 * Calls a listener for the messages of the assigned queues, in any order.
 *
 * <h2>Handovers of concurrent consumers</h2>
 *
 * <p>A concurrent consumer takes no lock, so the next owner of a queue waits 500 ms for the former owner's commit. That
 * commit carries the finished offsets in the same {@code SaveProgress} command, and the next owner leaves those
 * messages out ({@code ConcurrentAssignedQueue}).
 *
 * <table>
 *   <caption>The finished offsets</caption>
 *   <tr><th>subject<th>rule
 *   <tr><td>when they are sent
 *       <td>At a revocation, 300 ms later, and after the last call. A periodic commit has them only if the offset has
 *           stood since the last commit, because {@code SaveProgress} bypasses the leader's buffer.
 *   <tr><td>what is finished
 *       <td>A message whose whole batch is consumed, or whose send-back the broker has confirmed. An offset that the
 *           filter has left out is unfinished, so a wider next owner reads it. A commit lists at most 100,000
 *           unfinished offsets.
 *   <tr><td>a queue that moves again<td>The owner passes inherited offsets on with each commit.
 *   <tr><td>a reset, a replay, a seek or a loss
 *       <td>The broker discards the stored offsets, and the consumer discards the inherited ones when it moves.
 *   <tr><td>a topic that is created again
 *       <td>The start lookup names the queue's epoch, and the first pull checks it. A concurrent consumer ignores
 *           finished offsets that come without an epoch.
 *   <tr><td>an orderly next owner
 *       <td>It skips finished messages only with {@code keysInParallel} or a batched {@code once}. The concurrent
 *           listener has already handled those out of order.
 * </table>
 *
 * <p>The calls that still run are repeated. In {@code MixedHandoversIT}, three members read 100 messages per second
 * from 8 queues, and one call in 50 takes 2 s. Nine replacements repeated 16 of 6,619 messages. That is one run of
 * {@code .ci/long MixedHandoversIT} on two busy cores.
 */
@NullMarked
package io.triadmq.client.consume.internal.concurrent;

import org.jspecify.annotations.NullMarked;
