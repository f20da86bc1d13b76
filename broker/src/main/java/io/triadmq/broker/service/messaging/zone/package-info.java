/**
 * Lets the pull consumers of a consumer group with the attribute {@code read.in.zone} read from a follower in their own zone.
 *
 * <p>A follower is <em>current</em> while it has applied what its leader had applied 1.5 s ago. It proves that with a report to the leader
 * every 250 ms. The leader suggests only current followers, and a follower that is no longer current sends its consumers back.
 *
 * <p>The leader stays the one node that knows how far a consumer group has read. Two rules give it that knowledge:
 *
 * <ul>
 *   <li>A follower serves only a pull that continues its last response. It sends the consumer to the leader after a seek, a rebalance or a
 *       change of the filter. So the leader notes those in the log at the exact offset, as it does without followers.
 *   <li>The follower's reports name the offsets that it has served in between. The leader records them like its own reads.
 * </ul>
 */
@NullMarked
package io.triadmq.broker.service.messaging.zone;

import org.jspecify.annotations.NullMarked;
