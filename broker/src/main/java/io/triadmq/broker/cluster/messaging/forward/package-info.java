/**
 * Forwards requests that only the leader may execute from a follower to the leader.
 *
 * <p>A follower forwards to the leader every request that only the leader may execute: sends, resolutions, offsets,
 * locks and administration. A client with an outdated route therefore keeps working.
 *
 * <p>The log holds only the leader's address for clients. {@code LeaderRpcClient} replaces its host by the host of the
 * leader's Raft port, because a node in a container or behind NAT may not reach the clients' address. Where the two
 * differ, the follower first asks for {@code NODE_STATUS} there, once per term, so that no request reaches a node of
 * another broker group.
 *
 * <table>
 *   <caption>Requests that cannot be forwarded at once</caption>
 *   <tr><th>situation<th>behaviour<th>reason
 *   <tr><td>there is no leader<td>The follower holds the request for up to 2 s.<td>An election usually ends sooner.
 *   <tr><td>there has been no leader for longer than an election takes
 *       <td>It holds the request for only 0.5 s.
 *       <td>The broker group has no majority. RocketMQ's client tries 3 times in 3 s, and should end with that reason
 *           ({@code StockSendWithoutMajorityIT}).
 *   <tr><td>the client of a deletion or a reset has disconnected
 *       <td>The node drops the request.
 *       <td>A paused or isolated node may read it minutes after the client has asked another node.
 *   <tr><td>one attempt got no response, and a later one is refused
 *       <td>The outcome is <em>unknown</em>.
 *       <td>The refusal says nothing about the first attempt.
 * </table>
 *
 * <p>RocketMQ's clients get "service not available" for both refused and unknown. The field {@code notExecuted} marks a
 * request that certainly was not executed. TriadMQ's producer relies on it when idempotence is off
 * ({@code LeaderlessSendIT}).
 */
@NullMarked
package io.triadmq.broker.cluster.messaging.forward;

import org.jspecify.annotations.NullMarked;
