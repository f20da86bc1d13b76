/**
 * The gRPC calls that store a message, recall it or end its transaction.
 *
 * <p>{@code SendCall} validates a request on each node that it reaches. The client's node chooses the broker group from
 * its cached route ({@code SendTargets}, {@code GroupChooser}), and a forwarded FIFO send carries its queue in the
 * first message's {@code queue_id}. After an unknown outcome, a node retries only if its own broker group deduplicates
 * the topic.
 *
 * <p>All nodes must compute the same queue for a message group ({@code FifoQueues}). So before a node concludes that a
 * registered broker group lacks the topic, it bypasses its cache, and asks for the broker groups first and the route
 * second. With only its own copy of an ordered topic, which lacks the order entry, it refuses.
 *
 * <p>A transaction id is {@code position@brokerGroup}, so no node keeps state for EndTransaction. Apply compares the
 * request's topic with the half message's producer group. A remoting producer can give its group any name, so the
 * leader checks a normal user's rights against the half message's real topic too.
 */
@NullMarked
package io.triadmq.broker.grpc.send;

import org.jspecify.annotations.NullMarked;
