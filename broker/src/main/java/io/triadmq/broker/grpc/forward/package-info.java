/**
 * Forwards gRPC calls to the leader of this or another broker group.
 *
 * <p>An SDK may send any call to any node, because a route does not name the leader.
 *
 * <p>A follower forwards a call as gRPC, at the host where its remoting calls reach the leader. A call for another
 * broker group goes to a member there. The header {@code x-triad-hop} records the step, and a call that was sent to a
 * leader is not forwarded again. So a call passes at most 3 nodes.
 *
 * <table>
 *   <caption>What follows an attempt to forward</caption>
 *   <tr><th>an attempt ends with<th>the forwarding node
 *   <tr><td>an answer or a refusal<td>returns it. A failure travels in trailers, which keep its exact cause.
 *   <tr><td>"not leader", or no connection
 *       <td>holds the call and retries every 20 ms, for as long as a remoting request is held
 *   <tr><td>an unknown outcome, or a connection lost after the call left
 *       <td>retries only a call that is {@code ForwardRetry.SAFE}. Every later failure is reported as unknown.
 *   <tr><td>nothing, while another node has become leader<td>cancels the attempt within 500 ms; its outcome is unknown
 * </table>
 *
 * <p>The client's deadline and cancellation reach the leader. A held call is dropped when its client has gone.
 *
 * <p>A forwarded call keeps the client's signature, and each node checks the user and its rights. The forwarding node
 * adds the client's address, which rules with source addresses need. It signs that address and the client's signature
 * with the node credentials. With authentication on, a node refuses a forwarded call without this proof.
 *
 * <p>Both signatures can be replayed, and a NameServer without authentication lists anybody. So a node with
 * authentication forwards to another broker group only at the addresses in a proven status ({@code StatusProof}). The
 * node sends a nonce with {@code NODE_STATUS}. The answer has an HMAC of the nonce and the status, keyed with the node
 * credentials.
 *
 * <h2>Batches</h2>
 *
 * <p>A follower has at most 2 forwarded sends in flight to its leader, and 2 acknowledgements. Further calls wait for
 * an answer, or until there are 64, and then travel as one call of {@code triadmq.v1.Forwarding/Batch}
 * ({@code CallBatcher}). The leader checks and answers each entry as a call of its own. A batch has the latest deadline
 * of its calls, and is cancelled when all are.
 *
 * <p>A request above 8 KiB, a body that must be expanded and a call for another broker group travel alone. So does a
 * FIFO send: a batch cannot cancel one entry, and a message that is stored late could break the order. If the leader
 * refuses a whole batch, the follower forwards each call alone, for 1 minute if the leader does not know the method.
 */
@NullMarked
package io.triadmq.broker.grpc.forward;

import org.jspecify.annotations.NullMarked;
