/**
 * The workload that sends keyed messages while a topic's queues change.
 *
 * <p>The profile {@code growth} starts with 1 broker group and 4 queues. It adds 2 broker groups and grows the topic to
 * 8, 16, 24 and 32 queues. It then drains the second broker group, deletes its stores, and grows to 32 queues again.
 * Before the step to 24 queues it moves the catalog's ownership to the second broker group, whose drain moves it again.
 * Each change meets a kill within about 0.4 s: of a leader, once of all the owner's nodes, and once of any whole broker
 * group. {@code growth-calm} makes the same changes without kills.
 *
 * <p>The promise {@code acked-is-consumed} is broken by an acknowledged message that a consumer group misses, or a
 * refused one that it gets. The promise {@code key-order-kept} is broken by a first delivery that overtakes an earlier
 * message of its key, in any queue. The promise {@code catalogs-agree} is broken by different digests at the end, or a
 * broker group that lacks an acknowledged change. The promise {@code sends-go-on} is broken, in a run without faults,
 * by a failed send, or one that waits more than 30 s. The summary gives the failed sends and the longest wait.
 */
@NullMarked
package io.triadmq.chaos.workload.key;

import org.jspecify.annotations.NullMarked;
