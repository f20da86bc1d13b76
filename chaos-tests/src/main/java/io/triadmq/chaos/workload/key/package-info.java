/**
 * The workload that sends keyed messages while a topic's queues change.
 *
 * <p>The profile {@code growth} starts with 1 broker group and 4 queues. It adds 2 broker groups and grows the topic to
 * 8, 16, 24 and 32 queues. It then drains the second broker group, deletes its stores, and grows to 32 queues again.
 * Before the step to 24 queues it moves the catalog's ownership to the second broker group, whose drain moves it again.
 * Each change meets a kill within about 0.4 s: of a leader, once of all the owner's nodes, and once of any whole broker
 * group. {@code growth-calm} makes the same changes without kills.
 *
 * <p>What breaks each promise:
 *
 * <ul>
 *   <li>{@code acked-is-consumed}: an acknowledged message that a consumer group misses, or a refused one that it gets.
 *   <li>{@code key-order-kept}: a first delivery that overtakes an earlier message of its key, in any queue.
 *   <li>{@code catalogs-agree}: different digests at the end, or a broker group that lacks an acknowledged change.
 *   <li>{@code sends-go-on}: a failed send, or one that waits more than 30 s, in a run without faults.
 * </ul>
 *
 * <p>The summary gives the failed sends and the longest wait.
 */
@NullMarked
package io.triadmq.chaos.workload.key;

import org.jspecify.annotations.NullMarked;
