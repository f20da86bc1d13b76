/**
 * Compares what was promised with what is stored.
 *
 * <p>A checker gives each violation an {@code Anomaly}, and reports a time limit with {@code Findings.missed}.
 * {@code OutsideLoad} alone decides what load explains. These promises have time limits:
 *
 * <ul>
 *   <li>On sends: {@code availability}, {@code resumes-in-time}, {@code short-waits},
 *       {@code progress-in-minority-faults}, {@code follower-slows-nobody}; {@code sends-go-on} and
 *       {@code commits-need-no-broker}, for a slow operation.
 *   <li>On deliveries: {@code commit-shows-in-time}, {@code takeover-in-time}, {@code relay-goes-on},
 *       {@code healthy-members-go-on}.
 *   <li>On the cluster: {@code leader-is-known}; {@code takeover-proves}, if a rerun succeeds;
 *       {@code recovers-by-itself}, unless a node exits; {@code replicas-identical}, if a node does not catch up or
 *       answer; {@code node-logs-clean}, for an error about an unreachable peer.
 *   <li>On retention: {@code retention-frees-disk}, whose 10 minutes no load excuses.
 * </ul>
 *
 * <p>A slow consumer is no loss. At its end, a run waits for missing messages as long as their number falls, and gives
 * up after 60 s without progress. If the cluster had recovered, the messages that are still missing are lost. If it was
 * stuck, their promise is inconclusive, and {@code recovers-by-itself} decides the exit code. An acknowledged message
 * of the workload {@code log} that a replica's queue lacks is lost in both cases.
 *
 * <p>RocketMQ's clients retry until acknowledged, to topics with {@code dedup.uniqKey}, and the gRPC SDK only by
 * itself. Many of their sends are in flight, so order is checked only between sends where one was answered before the
 * other began ({@code LaterIsBehind}). Redelivery is allowed from a fault that can cost a consumer its queues until 60
 * s after the recovery ({@code DuplicatesBounded}).
 *
 * <p>Only a matching fault excuses an error in a node's log ({@code ExpectedLogErrors}). The log's length places a line
 * in time, because the node's clock may be the fault. A node with a corrupt file must exit with a clear message or log
 * a repair, so the run waits for the last scrubs.
 *
 * <p>If a fault leaves every broker group a reachable majority, sends must continue in each. {@code StallLimit} has the
 * limits for a fault of one broker. {@code ShortWaits} raises them by the longest wait before the first fault, but by
 * at most 1 s. A run that is behind schedule holds each fault for the minimum time.
 *
 * <p>Property tests change one operation of a good history, and the checker must fail; {@code EveryPromiseCanBreakTest}
 * does so for each promise. Checkers keep about 25 bytes per message, so millions of operations fit in 512 MiB.
 */
@NullMarked
package io.triadmq.chaos.checker;

import org.jspecify.annotations.NullMarked;
