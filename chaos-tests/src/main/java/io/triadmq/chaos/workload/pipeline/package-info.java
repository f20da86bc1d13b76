/**
 * The workloads that follow messages from a database transaction to a {@code once} consumer.
 *
 * <p>Each workload runs 3 instances of an application, which share 8 keys. The instances are processes if the profile
 * kills clients. A transaction locks its key, writes a row and sends a message, and 1 in 10 then rolls back. The
 * consumer writes a row for each message. The rate is a twentieth of {@code --rate}, and at least 10 transactions per
 * second. At the end, the checkers compare both tables with the topic.
 *
 * <p>The promise {@code acked-is-applied} is broken by an acknowledged transaction without its row, or a commit whose
 * message is not stored or not applied. The promise {@code only-commits-arrive} is broken by a failed transaction that
 * has committed, or a message without a commit. The promise {@code stored-and-applied-once} is broken by a second copy
 * in the topic, or in the consumer's table. The promise {@code commit-order-kept} is broken by a message that overtakes
 * an earlier commit of its key. The promise {@code commits-need-no-broker} (outbox) is broken by a transaction that
 * gets a broker's error, fails during an outage, or takes more than 30 s. The promise {@code relay-goes-on} (outbox) is
 * broken by a message that reaches the topic more than 30 s after its commit, or after the brokers' recovery. Only on
 * H2 does a paused relay excuse the wait.
 */
@NullMarked
package io.triadmq.chaos.workload.pipeline;

import org.jspecify.annotations.NullMarked;
