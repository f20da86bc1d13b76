/**
 * What a NameServer does across broker groups: it passes cluster settings on, and spreads leaders over machines.
 *
 * <h2>Spreading leaders</h2>
 *
 * <p>From the leaders' reports, each NameServer picks the same next move ({@code LeaderSpread}). The leader hands over
 * when all NameServers that answer have given the same advice for 5 s. That outlasts an election elsewhere, during
 * which a leader is missing from the counts. If broker groups share only some machines, the rule can stop where a chain
 * of moves would still even out the counts.
 */
@NullMarked
package io.triadmq.nameserver.cluster;

import org.jspecify.annotations.NullMarked;
