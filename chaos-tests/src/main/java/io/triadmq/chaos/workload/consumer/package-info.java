/**
 * The workload whose consumer groups share queues through failovers and crashes of their members.
 *
 * <p>The workload {@code consumers} sends the messages of 64 keys with TriadMQ's producer. A concurrent, an orderly and
 * a {@code keysInParallel} consumer group have 2 members each, and a broadcasting one has 1. In the two ordered ones, a
 * third member joins for 1 s in every 2 s. {@code --client stock} uses RocketMQ's push consumers, without {@code
 * keysInParallel} and without third members. {@code kill-consumer} kills one concurrent and one orderly member.
 *
 * <p>The promises {@code acked-is-consumed} and {@code key-order-kept} are those of the workload {@code keys}. These
 * events break the other promises:
 *
 * <ul>
 *   <li>{@code only-unsaved-comes-again}: a redelivery without a cause, or of a message below the offset that was saved
 *       before the cause.
 *   <li>{@code one-call-at-a-time}: two orderly calls that overlap on one queue or key without a cause.
 *   <li>{@code takeover-in-time}: a message that waits more than 3 s while a member is dead; 34 s for an orderly
 *       consumer of RocketMQ's client, and 57 s for its version 4.3.2.
 * </ul>
 *
 * <p>A cause is a fault that can cost a member its queues, from its start until 60 s after the recovery. The end of one
 * broker is no cause. For TriadMQ's client, neither is a broker that is paused for less than 15 s, or {@code
 * mute-leader}, which drops the leader's packets to the clients. A member that leaves during any fault may fail to save
 * its offsets, so its messages may come again. A scenario chooses the version of RocketMQ's client with a line such as
 * {@code client.version = 4.3.2}.
 */
@NullMarked
package io.triadmq.chaos.workload.consumer;

import org.jspecify.annotations.NullMarked;
