/**
 * Authenticates frames and checks the rights that each request needs.
 *
 * <p>Each request's declaration has its rights, and {@code RequestRightsTest} lists them for every request code. They
 * differ from RocketMQ 5.5 in four ways. If a request names a message by position, the broker checks the stored
 * message's topic, not the topic in the header. Update on the cluster is enough for many administrative requests. Sub
 * is enough to read a queue's offsets, and Get is enough to browse. Sub on a consumer group covers its dead letters;
 * creating or deleting a retry or dead-letter topic needs Create or Delete on the consumer group.
 *
 * <p>Some requests need more than their declaration shows. A clone of offsets copies retries, so it also needs Get on
 * its source. An undelete under another name also needs Sub on the old name, and on a consumer group's dead-letter
 * topic. A search in all topics needs Get on the cluster or on {@code Topic:*}, and returns only messages that the user
 * may search for. To explain a retry or a dead letter, the right on its consumer group is enough. A producer receives a
 * transaction check only with Pub on the half message's topic. A gRPC route query needs Pub or Sub on the topic, and
 * creates a missing topic only with Pub. Anybody can read a node's status, but without Get on the cluster its
 * conditions show only their kind and severity, except the user's own.
 *
 * <p>Each node checks its own clients, so a revocation takes effect on a node when that node has applied it. The next
 * request of an open connection is then refused, and the connection gets no more transaction checks. A consumer keeps
 * its queues until its membership times out. A waiting pull, POP or gRPC receive gets a refusal instead of messages,
 * and another member gets a POP's message when its invisible time ends. A console session ends with its user or
 * password, and an open page on which the user has lost the right closes.
 *
 * <p>Producer groups have no rules. A user who joins another's producer group gets no half message, and cannot resolve
 * one. But while that user is connected to a follower, the checks sent there go unanswered, and count towards {@code
 * transactionCheckMax}.
 */
@NullMarked
package io.triadmq.broker.remoting.access;

import org.jspecify.annotations.NullMarked;
