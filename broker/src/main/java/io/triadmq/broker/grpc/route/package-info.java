/**
 * Finds the gRPC addresses of all broker groups, and answers QueryRoute.
 *
 * <h2>Routes</h2>
 *
 * <p>A route has one broker with id 0 for each broker group. Its endpoint lists the voters that serve gRPC, in the
 * roster's order. An SDK refreshes a route only every 30 s, but it moves to the next address of an endpoint at once. So
 * the route must not depend on the leader.
 *
 * <table>
 *   <caption>The endpoint in a route</caption>
 *   <tr><th>case<th>the endpoint
 *   <tr><td>The client's access point, the address that it was configured with, is a member's own or external address.
 *       <td>all members' addresses of that kind
 *   <tr><td>The access point is anything else, or it is the broker group's only node.<td>the access point
 *   <tr><td>The SDK is Node's or C#'s, which cannot use a list.
 *       <td>the answering node; Node gets the leader of another broker group
 *   <tr><td>The SDK is Rust's, which never refreshes a route.<td>the access point
 *   <tr><td>The SDK is Python's or C#'s, and the broker group is another one.<td>that of the answering node's group
 *   <tr><td>The SDK is Go's, which up to 5.1.2 needs every address.
 *       <td>the members that are registered at the NameServers; an assignment lists all
 *   <tr><td>Another broker group does not answer, or serves no gRPC.
 *       <td>that of the answering node's group, because one dead endpoint stops an SDK's start
 * </table>
 *
 * <p>A list holds IP addresses, because the protocol allows only one host name. A node resolves its own
 * {@code brokerIP1} at its start. Members with different external host names cannot be listed, so their clients get the
 * access point.
 *
 * <p>A node caches the NameServers' routes for 1 s. While no NameServer answers, it keeps the last route, or uses its
 * own copy of the topic. It does the same while the NameServers do not know a topic that its broker group has, as after
 * their restart. With {@code autoCreateTopicEnable}, QueryRoute creates a missing topic in the answering node's broker
 * group. Idle SDKs repeat that call, so it leaves out the topics that the catalog knows as deleted or as placed
 * elsewhere.
 *
 * <h2>Why routes do not prefer the leader</h2>
 *
 * <p>The Java SDK shuffles an endpoint's addresses once, and connects to the first that accepts. A route could repeat
 * the leader's address to attract most clients. But after the loss of the leader's host, an SDK would wait 3 s for each
 * repetition. A route with only the leader's address stays wrong for up to 30 s after an election.
 *
 * <h2>Addresses of other nodes</h2>
 *
 * <p>The log holds no gRPC address. A node's status has its own {@code grpcAddress}, and in {@code grpcMembers} the
 * ports of its broker group.
 *
 * <p>The leader and its followers poll each other's status every second ({@code OwnMembers}). For another broker group,
 * a node asks on demand, and keeps the answer for 1 s ({@code OtherGroups}).
 *
 * <p>A member stays in the list while it is down, and leaves it with the roster.
 */
@NullMarked
package io.triadmq.broker.grpc.route;

import org.jspecify.annotations.NullMarked;
