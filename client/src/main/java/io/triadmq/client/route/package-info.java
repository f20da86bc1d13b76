/**
 * Routing: NameServers, the routes of topics, the members and leader of each broker group, and a client's connections
 * to them. For the other packages of this client, not for applications.
 *
 * <h2>Watching routes</h2>
 *
 * <p>TriadMQ's client keeps a long poll open at one NameServer. The request lists the client's cached routes, each with
 * a digest of its content. The NameServer responds when a digest differs from its own, and the client fetches only
 * those routes. The NameServer indexes the watches by topic, so a new topic costs nothing for the clients that do not
 * use it.
 *
 * <p>Each new watch is compared with the current routes. So the client misses no change after a failed request, a
 * NameServer's restart or a switch to another NameServer. When the client caches another route, it replaces its watch
 * within 100 ms. A deleted topic stays in the list while its route is cached. A topic that the client has never found
 * is not listed; its producer or consumer asks again.
 *
 * <p>A failover changes the routes of all topics of a broker group. So the client first fetches one of the outdated
 * routes that share their broker groups. If only the nodes have changed, or the request fails, it fetches the others
 * after a random 2 to 10 s. All topics use the new leader at once, but a change of their queues in that time is noticed
 * only afterwards.
 *
 * <h2>Incomplete routes</h2>
 *
 * <p>NameServers store nothing and do not talk to each other. One that has just started, or is cut off, knows less than
 * the truth, so the client does not trust every route.
 *
 * <table>
 *   <caption>Incomplete routes</caption>
 *   <tr><th>risk<th>rule<th>where
 *   <tr><td>A new NameServer knows no topic.
 *       <td>TriadMQ's client believes "no such topic" only once some broker has been registered for 2 s. Until then it
 *           keeps asking, up to the caller's deadline.
 *       <td>{@code TopicSearch}, {@code StartOrderIT}
 *   <tr><td>A NameServer omits a broker group.
 *       <td>TriadMQ's client asks another NameServer and the broker group itself. The queues stay in the route until
 *           the broker group denies having the topic, or nobody has heard of it for 10 minutes.
 *       <td>{@code MissingGroups}
 *   <tr><td>A NameServer knows no leader of a broker group.
 *       <td>Its response says so in the field {@code leaderlessGroups}. Another site may have taken over, so TriadMQ's
 *           client asks another NameServer every second. For 5 s after a route with a leader, it ignores a leaderless
 *           route that has none of the nodes that it knows.
 *       <td>
 *   <tr><td>A NameServer names half of a broker group's nodes or fewer.
 *       <td>The other nodes may have elected a leader. TriadMQ's client asks another NameServer every second, and uses
 *           the nodes that it knew for 5 s more. It follows that route's leader only if that node was a follower in the
 *           last trusted route. A majority that routes name for 10 s counts as the whole broker group, because members
 *           may have been removed.
 *       <td>{@code BrokerGroup.isMinority}
 * </table>
 *
 * <h2>Creating a topic</h2>
 *
 * <p>TriadMQ's producer asks for a missing topic's creation before it sends ({@code NewTopics}). The NameServers hear
 * from the broker groups one by one, so it waits up to 3 s more, until its NameServer names all that confirmed the
 * topic. Both waits take at most half of the send's timeout. Any producer that finds a topic in fewer broker groups
 * than the template waits 300 ms for the others.
 */
@NullMarked
package io.triadmq.client.route;

import org.jspecify.annotations.NullMarked;
