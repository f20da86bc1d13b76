/**
 * The steps around a running node: start checks, restore, reload, removal and stop. No layer imports this package.
 *
 * <h2>A clean stop</h2>
 *
 * <p>No client retries a one-way request, so a stopping node finishes those that it has received
 * ({@code RequestDrain}). It takes the steps below in order, and each wait ends as soon as its work is done.
 *
 * <table>
 *   <caption>A clean stop</caption>
 *   <tr><th>step<th>longest wait
 *   <tr><td>A leader transfers leadership.<td>10 s
 *   <tr><td>The gate refuses two-way requests, and still passes one-way requests. The node answers its long polls, and
 *           waits for the sends in flight.
 *       <td>2 s
 *   <tr><td>The node waits until no one-way request has arrived for 200 ms. The commits of the last half messages
 *           arrive meanwhile.
 *       <td>1 s
 *   <tr><td>The server stops accepting, and half-closes each connection. It reads on until the peer closes, or is
 *           silent for 200 ms.
 *       <td>1 s
 *   <tr><td>The node waits for the outcome of each one-way request ({@code OneWayRequests}), and saves or forwards the
 *           buffered offsets.
 *       <td>5 s
 * </table>
 *
 * <p>A follower always forwards a one-way request as a two-way request, so it can retry at the next leader. It holds
 * the request for up to 10 s, unless an election is overdue. It does not retry a send whose outcome is unknown. An
 * offset commit stays one-way, because the leader would take the two-way form for a reset. A former leader passes a
 * forwarded one-way request on to its successor.
 */
@NullMarked
package io.triadmq.broker.lifecycle;

import org.jspecify.annotations.NullMarked;
