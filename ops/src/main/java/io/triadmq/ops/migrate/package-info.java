/**
 * The steps of {@code triad migrate}, which takes a running RocketMQ cluster over.
 *
 * <p>Every step needs a leader or master in each broker group of both clusters, and a super user of each. If a broker
 * group of RocketMQ is down, every step fails until it is back, or until {@code triad migrate start --forget GROUP}
 * excludes it.
 *
 * <p>The brokers store the progress. {@code triad migrate status} shows each topic's stage ({@code rocketmq},
 * {@code switching}, {@code triadmq} or {@code rolling-back}) and the broker groups that its route sends producers to.
 * If the route contradicts the stage, the operator runs {@code switch} or {@code rollback} again.
 *
 * <p>A failed message is retried in the cluster that holds it, and delayed and half messages also stay where they were
 * sent. Consumers therefore read both clusters until RocketMQ's brokers stop, and share TriadMQ's queues within a
 * minute after that.
 */
@NullMarked
package io.triadmq.ops.migrate;

import org.jspecify.annotations.NullMarked;
