/**
 * Lets the pull consumers of a consumer group with the attribute {@code read.in.zone} read from a follower in their own
 * zone.
 *
 * <p>A follower is <em>current</em> while it has applied what its leader had applied 1.5 s ago. It proves that with a
 * report to the leader every 250 ms. The leader suggests only current followers, and a follower that is no longer
 * current sends its consumers back.
 *
 * <p>The leader stays the one node that knows how far a consumer group has read. Two rules give it that knowledge:
 *
 * <ul>
 *   <li>A follower serves only a pull that continues its last response. It sends the consumer to the leader after a
 *       seek, a rebalance or a change of the filter. So the leader notes those in the log at the exact offset, as it
 *       does without followers.
 *   <li>The follower's reports name the offsets that it has served in between. The leader records them like its own
 *       reads.
 * </ul>
 *
 * <table>
 *   <caption>The classes</caption>
 *   <tr><th>class<th>rule
 *   <tr><td>{@code ZoneFollower}
 *       <td>A follower reports to the leader every 250 ms, and gets the leader's applied index. It is current while it
 *           has applied an index that is at most 1.5 s old.
 *   <tr><td>{@code ZoneFollowers}
 *       <td>The leader suggests a current follower in the consumer's zone, and forgets a follower after 1 s without a
 *           report.
 *   <tr><td>{@code CommitNotices}
 *       <td>A follower with such consumers gets each commit at once. Other followers learn of it with later entries or
 *           a heartbeat.
 * </table>
 *
 * <p>In the simulation, whose round trip is 1.1 ms, the median delay from a send to the listener is 2.5 ms at the
 * leader and 3.4 ms at a follower ({@code ZoneReadsIT}, in virtual time). In the everyday seeds whose broker groups all
 * have three nodes, half of the consumer groups that pull read in their zone.
 *
 * <p>A follower that fails takes its last report with it. The leader then misses that those messages were delivered a
 * first time.
 */
@NullMarked
package io.triadmq.broker.service.messaging.zone;

import org.jspecify.annotations.NullMarked;
