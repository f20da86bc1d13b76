/**
 * Accepts gRPC calls: authenticates them, bounds their number and memory, runs their handlers and writes the answers.
 *
 * <h2>Limits</h2>
 *
 * <p>These limits come on top of the broker's budgets for connections and memory. The budget for requests holds at
 * least 1 of the largest size.
 *
 * <table>
 *   <caption>Limits</caption>
 *   <tr><th>resource<th>limit<th>beyond it
 *   <tr><td>sessions<td>{@code maxConnections}<td>42900
 *   <tr><td>sessions of one user at one host<td>half of that<td>42900
 *   <tr><td>a handshake<td>20 s<td>closed
 *   <tr><td>open calls of a node, apart from receives<td>the budget {@code grpc-call}, at most 100,000<td>42900
 *   <tr><td>open calls of a client's connection<td>half of that, at most 10,000<td>42900
 *   <tr><td>receives of a node<td>the budget {@code grpc-poll-memory}<td>42900 for further receives; other calls go on
 *   <tr><td>one request<td>{@code maxMessageSize} + 1 MiB<td>41300, without reading the rest
 *   <tr><td>unread responses of a client's connection
 *       <td>half of that, at least 32 MiB
 *       <td>42900 for new calls; open receives get no messages
 *   <tr><td>unread transaction checks of a stream<td>1 MiB<td>dropped, and asked again later
 *   <tr><td>Settings<td>256 KiB, and 1,000 topics to publish to<td>41300
 *   <tr><td>Settings of all sessions, as encoded<td>1/128 of the heap, at least 2 MiB<td>42900
 *   <tr><td>Settings of one user at one host<td>half of that<td>42900
 * </table>
 *
 * <p>Clients behind a proxy or NAT count as one host.
 *
 * <p>While a connection has too many unread responses, the leader pops no messages for its receives. If messages arrive
 * for such a receive, for example a forwarded one, the node releases them and answers without messages. This also holds
 * for another node's connection.
 *
 * <p>The server pings a silent connection after 30 s, and closes it 20 s later. It permits a client's pings every 5 s.
 *
 * <h2>Stopping</h2>
 *
 * <p>A planned stop first hands leadership over. The node then closes the port, sends GOAWAY, ends the Telemetry
 * streams and answers its long polls. It waits 1 s for the remaining calls. A node that was removed from its broker
 * group closes its gRPC connections, because an SDK leaves an address only when its connection breaks.
 *
 * <p>A node that is cut off from its broker group, but not from its clients, keeps their connections and answers 50002.
 */
@NullMarked
package io.triadmq.broker.grpc.server;

import org.jspecify.annotations.NullMarked;
