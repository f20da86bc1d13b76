/**
 * Turns the brokers' registrations (claims) into immutable routes. Uses no network or disk, and gets its clock from the
 * caller.
 *
 * <p>NameServers store nothing on disk and do not talk to each other. One that has just started, or is cut off, knows
 * less than the truth.
 *
 * <h2>Registration</h2>
 *
 * <p>Every second, each node registers at each NameServer. The registration has about 300 bytes, and the code calls it
 * a <em>claim</em>. It holds the broker group, the term, the node's address and the version of its topic table. A claim
 * with a higher term wins, and its identity decides between two broker groups of one name. {@code RouteEligibility}
 * says which nodes register. The leader's claim also lists all members, which keeps a removed node out of the routes
 * even if it is cut off.
 *
 * <p>If the NameServer's table is older, the node sends the changes, as far as it remembers them (4,096), or else the
 * whole table in chunks of about 50 KB. It keeps sending claims between the chunks, or it would be declared dead while
 * a large table crosses a lossy network.
 *
 * <p>Each NameServer also serves the catalog's write bans, order entries and members from memory ({@code RouteRules},
 * {@code GroupReporter}). It passes a tool's change of them to a leader, or keeps it until the first broker reports.
 *
 * <h2>Clusters</h2>
 *
 * <p>A claim names the cluster's id, and says since when the broker group has used these NameServers
 * ({@code ClusterClaim}). {@code KnownClusters} keeps the stores of other clusters away from producers. The catalog's
 * own safety does not depend on it.
 *
 * <p>It refuses a forgotten broker group, and a new store while another cluster has its cluster's name. If a cluster
 * has moved here or shares its name, its topics that an earlier cluster also has get no write permission.
 * {@code triad status} fails in each case.
 *
 * <p>Each route names the forgotten broker groups, so that Java clients drop their queues. If
 * {@code triad broker forget} ends a whole cluster, no catalog records that. The NameServer then names the broker group
 * by itself, until it restarts or that broker group registers again.
 *
 * <p>A NameServer keeps a cluster's newest rules. But the members may be restored to a time before the takeover that
 * forgot the former owner, which is then the owner again. So a NameServer accepts rules of a lower epoch if all of this
 * holds ({@code EpochWitnesses}):
 *
 * <ul>
 *   <li>Every member that is registered or holds topics has sent rules of a lower epoch in the last 5 s.
 *   <li>None of their current stores has sent the higher epoch.
 *   <li>At least one of those stores comes from a restore or a recovery.
 * </ul>
 *
 * <p>A NameServer that has restarted does not know a cluster that is down. So a restored copy itself sends no claim to
 * a NameServer that it was not restored for ({@code ClusterIdentity.awaitsPromotion}).
 *
 * <h2>Routes for RocketMQ's clients</h2>
 *
 * <p>A NameServer that has just started, or is cut off, has incomplete routes. TriadMQ's client detects that itself, as
 * {@code io.triadmq.client.route} describes. RocketMQ's clients cannot, so the NameServer helps them in two ways.
 *
 * <p>They believe any route for 30 s. A NameServer therefore answers "not ready" until every live broker group has had
 * time to register, for at most 3 s ({@code Registry.isReady}). The clients keep their old route meanwhile. This
 * applies after a start, and after a pause or partition that lost all broker groups.
 *
 * <p>They also change their NameServer only when its connection closes. A NameServer that lacks a leader, an expected
 * broker group or all brokers may be cut off. It answers as usual. If such a broker group may host the requested topic,
 * and that is no retry or system topic, it closes the connection 5 s later, unless it hears the leader by then
 * ({@code ClientRotation}). The client's next poll goes to the next NameServer in its list.
 *
 * <p>The C++ client moves only after a failed request, so its connection closes during the next poll. The Go client
 * asks the NameServers in turn, and its consumer's start fails if a cut-off one does not know the topic. If the leaders
 * are really down, the clients go round all NameServers, and a poll at a failed NameServer is lost.
 *
 * <p>A broker also asks for routes, for its gRPC clients. If the NameServer lacks a broker group, its response has the
 * field {@code lacksGroups}. The broker uses that route only if no other NameServer has a better one
 * ({@code RouteQuery}).
 */
@NullMarked
package io.triadmq.nameserver.route;

import org.jspecify.annotations.NullMarked;
