/**
 * Handlers of the requests that store a message or decide a transaction.
 *
 * <h2>Replies and traces</h2>
 *
 * <p>In request-reply messaging, a consumer answers a message with a <em>reply</em>, which is never stored. The node
 * that receives it pushes it to the requester if that is connected there. Otherwise the leader tries, then each
 * follower, and then each other broker group ({@code ReplyRelay}). TriadMQ's consumers reply to the broker group that
 * the request came from, and RocketMQ's to any that has the cluster's reply topic.
 *
 * <p>Brokers only provide the trace topic. TriadMQ's client writes trace records in the background, and drops and
 * counts those that the brokers do not accept in time. Services know no namespaces: {@code route.Namespace} in the
 * client adds and removes the prefix.
 */
@NullMarked
package io.triadmq.broker.remoting.send;

import org.jspecify.annotations.NullMarked;
