/**
 * Pulls the messages of one queue with long polls, within the limits of the consumer's buffer.
 *
 * <h2>Many busy queues</h2>
 *
 * <p>{@code PullPacer} limits a consumer's <em>small</em> pulls, so that a consumer of many busy queues does not get
 * one message per pull. A pull is small if it reaches the queue's end with fewer than 32 messages. Up to 5,000 per
 * second, and a burst of 1,000, are followed by the next pull at once. Above that rate, a queue pauses.
 *
 * <table>
 *   <caption>The pause of a queue</caption>
 *   <tr><th>busy queues of one consumer<th>pause
 *   <tr><td>8<td>at most about 2 ms
 *   <tr><td>64<td>about 13 ms
 *   <tr><td>250 or more<td>{@code maxPullPause}, 50 ms by default
 * </table>
 *
 * <p>A backlog is read without pauses. Pulls that leave together share a bundle, and so do their responses. The broker
 * still checks and holds each pull separately.
 */
@NullMarked
package io.triadmq.client.consume.internal.fetch;

import org.jspecify.annotations.NullMarked;
