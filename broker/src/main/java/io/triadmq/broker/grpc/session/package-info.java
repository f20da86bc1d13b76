/**
 * The gRPC clients that are connected to this node: their Telemetry streams, Settings and heartbeats.
 *
 * <p>An SDK opens a Telemetry stream to a node, and sends its Settings there. The node uses that stream to reach the
 * client, for example with a transaction check.
 *
 * <p>A {@code GrpcSession} stands for one client id, user and host on the node that the client is connected to. It
 * enters the {@code ClientRegistry} with the client's Settings. Each topic of a producer counts as a producer group. No
 * call waits for Settings, because calls arrive first after a reconnect.
 *
 * <table>
 *   <caption>The end of a session</caption>
 *   <tr><th>a session ends<th>when
 *   <tr><td>by NotifyClientTermination<td>at once
 *   <tr><td>after its Telemetry stream has broken<td>after 5 s without a call. Transaction checks stop at once.
 *   <tr><td>by silence
 *       <td>after 120 s with an open stream, and 30 s without one; 45 s for an SDK that runs without a stream
 * </table>
 *
 * <p>Followers report their consumers to the leader, and the leader asks its followers for their gRPC producers when a
 * tool lists them.
 *
 * <p>A producer behind a load balancer is connected to one broker group only, so {@code CheckRelays} brings it the
 * transaction checks of the other broker groups. A consumer's subscription is relayed in the same way.
 *
 * <h2>Broken Telemetry streams</h2>
 *
 * <p>A server cannot open a stream, and several SDKs do not reopen theirs. {@code StreamRecovery} renames the endpoint
 * for Python and C#, every 30 s behind a load balancer. For Rust, silence never ends a session with a stream, and
 * {@code HalfMessageGate} refuses half messages that nobody could be asked about. Go reopens its stream only with its
 * next Settings. A heartbeat keeps a consumer without a stream listed, without its subscriptions.
 */
@NullMarked
package io.triadmq.broker.grpc.session;

import org.jspecify.annotations.NullMarked;
