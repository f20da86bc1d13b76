/**
 * The gRPC calls of consumers: assignments, receives, acknowledgements, dead letters, and the renewal of leases.
 *
 * <p>A receive is a POP request on the leader: it leases single messages to the consumer for a time. It has the same
 * checks, quotas and metrics. It needs no Settings: the request has the filter, and the consumer group's settings say
 * whether it is FIFO. A PushConsumer learns that once, for all its topics. So a FIFO topic alone does not make it FIFO,
 * and the leader gives it one message of each key instead ({@code DeliveryPolicy}). The leader compares tags as text,
 * because the SDKs do not filter again. The pool thread that has read the records also converts them, and an
 * uncompressed body is not copied for that.
 *
 * <table>
 *   <caption>What a receive reads</caption>
 *   <tr><th>consumer<th>QueryAssignment gives it<th>a receive reads
 *   <tr><td>PushConsumer<td>one entry for each broker group<td>all queues of that broker group
 *   <tr><td>PushConsumer of a FIFO group<td>every queue<td>the named queue
 *   <tr><td>SimpleConsumer
 *       <td>
 *       <td>all queues of the named broker group; if it is empty, the other broker groups in turn, every 500 ms
 * </table>
 *
 * <p>An SDK polls a SimpleConsumer's topics in turn. So while a receive waits, the leader peeks at the client's other
 * topics ({@code TopicWatches}), and answers it without messages as soon as one of them has a message. The leader knows
 * those topics from the client's Settings and from its earlier receives. It tells the client's node the reason in the
 * status text, so that the node ends its rounds too.
 *
 * <p>A receipt handle holds the broker group, queue, offset and pop time, so any node can act on it. It stays the same
 * for the whole delivery. The client's node gives an attempt id to each receive that lacks one. A retry with that id,
 * by the node or by the SDK, gets the messages of a lost response. Without order, that leaves out the retry topic.
 *
 * <p>Each node on the way releases the messages that it cannot pass on, for example after a cancellation. A release
 * makes them visible at once, and does not count as an attempt. If a response is lost unnoticed, its messages come
 * again when their leases end.
 *
 * <h2>Renewal of leases</h2>
 *
 * <p>The node that a PushConsumer is connected to renews its 30 s leases, because only that node knows whether the
 * client is alive ({@code ClientLeases}). It calls {@code Renew} and {@code Release} of the service
 * {@code triadmq.v1.Leases} at the leader, under the client's credentials. A message that is acknowledged within 10 s
 * needs no renewal. A client may acknowledge through another node, so its node asks which leases still exist whenever
 * their number has grown by 4,096.
 *
 * <p>A renewal must not replace a back-off that the client has set, so the leader remembers a changed lease for 60 s
 * ({@code LeaderLeases}). A new leader lacks that memory: a lease that was changed through another node is then renewed
 * until the session ends.
 *
 * <h2>Lost responses</h2>
 *
 * <p>gRPC tells the node only that a response is written, so {@code SentResponse} infers whether it arrived. It did if
 * the client uses one of its receipt handles, or sends the queue's next receive on the same connection before the
 * deadline. It may be lost if the stream or the connection changes first, if the attempt id repeats, or if the next
 * receive is late and the client has finished nothing. The node does not renew such leases.
 */
@NullMarked
package io.triadmq.broker.grpc.consume;

import org.jspecify.annotations.NullMarked;
