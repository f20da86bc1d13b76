/**
 * Carries JRaft's requests between nodes over Netty: frames, checksums, connections and TLS. It knows nothing of the
 * log. Internal to raft-log.
 *
 * <p>SOFAJRaft makes the requests between nodes, and this package carries them over Netty, optionally with mutual TLS.
 * The port knows seven request types, all protobuf. It never deserializes a Java object.
 *
 * <h2>Connections</h2>
 *
 * <p>A node opens two connections to each member that it calls, and a third when it repairs its log.
 *
 * <table>
 *   <caption>Connections</caption>
 *   <tr><th>connection<th>carries<th>closed after a silence of
 *   <tr><td>control<td>heartbeats, votes, read-index, timeout-now<td>10 s
 *   <tr><td>data<td>entries, probes, snapshot installs, snapshot ranges<td>30 s
 *   <tr><td>repair
 *       <td>entries fetched for a repair; it uses the control loop, because the data loop may be waiting for the repair
 *       <td>30 s
 * </table>
 *
 * <p>A heartbeat may overtake entries, because it refers only to entries that the follower has acknowledged. Each
 * connection keeps its own order. After a request fails, the leader sends no more entries until the follower answers on
 * the data connection.
 *
 * <table>
 *   <caption>Events of a connection</caption>
 *   <tr><th>event<th>what the node does
 *   <tr><td>a connection is idle for 3 s<td>It sends a ping.
 *   <tr><td>the control connection to a member ends
 *       <td>It dials again each second. Each attempt looks up the host name, through the JVM's DNS cache.
 *   <tr><td>a member gets another address
 *       <td>It closes the old connections within a second. JRaft's name for the member stays.
 *   <tr><td>a member does not accept<td>An election waits 200 ms for it, at most once in 2 s. Sending never waits.
 *   <tr><td>a member's connection to this node ends
 *       <td>A follower checks whether the leader's port still accepts, to notice a dead leader early.
 *   <tr><td>a request to install a snapshot arrives<td>It downloads only from a member, and refuses any other source.
 * </table>
 *
 * <h2>Node credentials</h2>
 *
 * <p>On a connection without TLS, nodes that have {@code innerClientAuthenticationCredentials} prove them to each
 * other, in pings of the ids -4 and -5 ({@code PeerProof}). Requests wait for these two round trips.
 *
 * <p>A node that authenticates its clients closes a connection whose other end has given no proof, as soon as its own
 * state has the feature level at which every member can give it. An empty node has no level yet, so it demands no proof
 * until it has joined its broker group. Only {@code raftTlsMode=enforcing} protects that moment.
 *
 * <h2>Timeouts</h2>
 *
 * <p>A request on the data or repair connection times out only when no bytes have moved for its timeout, which is 2 s
 * for entries. While a frame arrives slowly, the receiver says so every 250 ms, with the response to a ping of id -1.
 * Requests on the control connection are small, and have fixed timeouts.
 *
 * <p>After a timeout the sender pings, and closes the connection if nothing arrives within 2 s. TCP's backoff could
 * otherwise keep the connection silent long after a partition has ended.
 *
 * <h2>Threads and copies</h2>
 *
 * <p>Waking a thread costs more CPU than most steps of an entry. So an event loop does a step itself when the step
 * cannot block.
 *
 * <table>
 *   <caption>Threads and copies</caption>
 *   <tr><th>step of an entry<th>thread<th>thread when the step might block<th>copy of the payload
 *   <tr><td>the leader appends in memory<td>{@code raft-client-data}<td>{@code raft-GROUP}<td>
 *   <tr><td>it builds and writes a request per follower
 *       <td>{@code raft-client-data}
 *       <td>{@code raft-replicator}
 *       <td>into the socket's direct buffer
 *   <tr><td>the follower reads, verifies and decodes
 *       <td>{@code raft-server}
 *       <td>
 *       <td>none: the socket fills a reused direct buffer
 *   <tr><td>it appends in memory<td>{@code raft-server}<td>{@code raft-entries}<td>into JRaft's entry
 *   <tr><td>each node writes its log<td>JRaft's log writer<td><td>into the log's direct buffer
 *   <tr><td>the follower responds<td>{@code raft-server}<td><td>
 *   <tr><td>the leader counts the acknowledgement<td>{@code raft-client-data}<td>{@code raft-replicator}<td>
 * </table>
 *
 * <p>JRaft holds the locks of the node and of a replicator during some disk writes, so a loop only tries them. A step
 * also leaves the loop when it may read the log, as for a follower that is behind, or when it follows an error or a
 * change of term. The classes {@code LeaderAppend} and {@code ReplicatorInternals} use private members of JRaft 1.4.1
 * for this. Heartbeats have their own threads, {@code raft-client-control} and {@code raft-heartbeats}. TLS adds one
 * copy at each end.
 *
 * <p>The leader's data loop does wait for the lock of JRaft's log manager. Retention holds that lock while it reads one
 * entry from disk.
 *
 * <p>The leader sends no separate message for the commit index. Requests with entries advance it every 20 ms or 256
 * KiB, so a follower applies many small entries in one round. Each heartbeat carries the current index, and a Raft read
 * sends heartbeats at once.
 *
 * <h2>Compression</h2>
 *
 * <p>A node with {@code raftCompression} opens its data connections with a ping of id -2. A node that also has it
 * answers with id -3, and any other node repeats the id. Entries are compressed only after that answer, and only on
 * that connection.
 *
 * <p>{@code raft-replicator} compresses, so the data loop is not delayed. The leader remembers the results for the last
 * 8 MiB of entries, and the other followers reuse them ({@code CompressedEntries}). The follower expands on
 * {@code raft-server}, and verifies each payload's length and CRC32C. The expanded bytes count towards the limits
 * below, and towards the leader's window.
 *
 * <h2>Limits</h2>
 *
 * <table>
 *   <caption>Limits</caption>
 *   <tr><th>limit<th>value<th>beyond it
 *   <tr><td>frame<td>32 MiB<td>The receiver closes the connection before it reads the body.
 *   <tr><td>log entry<td>30 MiB; a broker writes at most 17 MiB<td>{@code append} throws.
 *   <tr><td>requests above 2 KiB that are arriving or queued
 *       <td>48 MiB for the port
 *       <td>The receiver skips the request and answers "busy".
 *   <tr><td>unsent responses above 2 KiB<td>48 MiB for the port<td>The receiver answers "busy".
 *   <tr><td>queued requests<td>4,096 each for entries, heartbeats and the rest<td>The receiver answers "busy".
 *   <tr><td>unsent requests<td>64 MiB per connection<td>The call fails.
 *   <tr><td>connections that have sent no frame<td>64, for 30 s each<td>The oldest is closed.
 *   <tr><td>other connections<td>64, closed after 90 s of silence<td>The new one is closed.
 * </table>
 *
 * <p>The number of threads does not depend on the callers. Under {@code enforcing}, a caller without a certificate
 * cannot get past the 64 new connections. The node logs at most one refused connection in 10 s.
 *
 * <h2>Memory</h2>
 *
 * <p>A request holds up to 512 KiB of entries plus one entry. A dead or slow follower costs the leader a fixed amount
 * of memory; when it returns, the leader reads the entries that it missed from disk.
 *
 * <table>
 *   <caption>Memory</caption>
 *   <tr><th>holder<th>limit
 *   <tr><td>leader: entries sent to one follower and not answered
 *       <td>a sixteenth of the heap divided by the number of followers (512 KiB to 16 MiB), plus one request; at most
 *           33 requests
 *   <tr><td>leader: entries for a follower that failed or timed out
 *       <td>no new ones, until the follower answers a heartbeat or a probe
 *   <tr><td>any node: entries received and not applied
 *       <td>a fifth of the heap (26 to 48 MiB) or twice {@code maxInFlightBytes}, whichever is more, plus one request
 *   <tr><td>any node: entries fetched from other members to repair the end of its log<td>8 MiB plus one entry
 *   <tr><td>follower: one direct buffer that it reuses for requests<td>1 MiB
 *   <tr><td>any node: snapshot transfer<td>3 MiB on each side
 * </table>
 *
 * <h2>Checksums</h2>
 *
 * <p>TCP's 16-bit checksum lets some corruption through. So the sender adds a CRC32C to each Raft message with its
 * request id, and to each forwarded request and its response. After a mismatch the request is repeated, except for a
 * one-way offset commit. A corrupt response to a forwarded request counts as lost. A follower never stores or
 * acknowledges an entry that fails the check.
 *
 * <p>The receiver logs {@code arrived corrupt}, and increases {@code triad_peer_corrupt_messages_total} for the
 * {@code link} {@code raft} or {@code forward}. Any increase points to a faulty network device or faulty memory. The
 * checksum does not cover a frame's length fields, whose corruption breaks or stalls the connection, nor the
 * connections of clients and NameServers. Under TLS, corruption closes the connection first, and is not counted.
 */
@NullMarked
package io.triadmq.raftlog.jraft.transport;

import org.jspecify.annotations.NullMarked;
