/**
 * The workloads that follow messages from a database transaction to a {@code once} consumer.
 *
 * <p>Each workload runs 3 instances of an application, which share 8 keys. The instances are processes if the profile
 * kills clients. A transaction locks its key, writes a row and sends a message, and 1 in 10 then rolls back. The
 * consumer writes a row for each message. The rate is a twentieth of {@code --rate}, and at least 10 transactions per
 * second. At the end, the checkers compare both tables with the topic.
 *
 * <p>What breaks each promise:
 *
 * <ul>
 *   <li>{@code acked-is-applied}: an acknowledged transaction without its row, or a commit whose message is not stored
 *       or not applied.
 *   <li>{@code only-commits-arrive}: a failed transaction that has committed, or a message without a commit.
 *   <li>{@code stored-and-applied-once}: a second copy in the topic, or in the consumer's table.
 *   <li>{@code commit-order-kept}: a message that overtakes an earlier commit of its key.
 *   <li>{@code commits-need-no-broker} (outbox): a transaction that gets a broker's error, fails during an outage, or
 *       takes more than 30 s.
 *   <li>{@code relay-goes-on} (outbox): a message that reaches the topic more than 30 s after its commit, or after the
 *       brokers' recovery. Only on H2 does a paused relay excuse the wait.
 * </ul>
 */
@NullMarked
package io.triadmq.chaos.workload.pipeline;

import org.jspecify.annotations.NullMarked;
