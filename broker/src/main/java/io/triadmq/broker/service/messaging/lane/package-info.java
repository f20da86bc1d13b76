/**
 * Finds the messages that wait for lanes, for lag, retention and conditions. A <em>lane</em> is a consumer group that
 * gets the messages whose property {@code lane} has its name. Its <em>parent</em> gets those without the property. A
 * message that names a lane which its parent lacks is <em>unclaimed</em>. The reads themselves need only the
 * {@code LaneRule}.
 *
 * <p>Lanes are declared in the catalog, as attributes of consumer groups. Each broker group records the log position at
 * which it applied the declaration ({@code Lanes}). A message's owner follows from that position and its property
 * ({@code LaneRule}), so all nodes agree.
 *
 * <table>
 *   <caption>How lanes affect other subjects</caption>
 *   <tr><th>subject<th>rule
 *   <tr><td>reads
 *       <td>{@code FilteredReader} applies the rule before the consumer's filter, for pulls, POP and gRPC. Each read
 *           fetches the rule after the queue's end, so it also holds for a long poll from before the declaration. Retry
 *           topics need no rule.
 *   <tr><td>rollouts<td>Only a consumer group's own messages are reserved or skipped.
 *   <tr><td>waiting messages
 *       <td>Each node scans the topics of a parent and its lanes, and keeps the offsets of the marked messages in
 *           memory ({@code LaneScans}). Lag, retention and {@code lane-missing} read them. An unscanned message counts
 *           as waiting.
 *   <tr><td>other parents' lanes
 *       <td>The catalog records every lane that a parent has declared. A message whose lane only other parents know
 *           does not wait for this parent, so retention and a drain ignore it.
 *   <tr><td>starts
 *       <td>A lane without an offset starts where its parent's lanes were switched on, or at the offsets of the last
 *           deleted lane of that name.
 *   <tr><td>retention
 *       <td>The leader copies only the waiting messages forward. The index keeps the rows between them, and readers
 *           pass the rows whose records are gone.
 *   <tr><td>a late broker group
 *       <td>Below feature level 9 it has the declarations, but no rules, and refuses their reads. On entering that
 *           level it writes the rules with position 0.
 *   <tr><td>named messages
 *       <td>While any consumer group has lanes, the leader stores a message's name together with its lane
 *           ({@code NameChange}). The queue follows from the name alone.
 *   <tr><td>names
 *       <td>The catalog keeps a lane's name after the deletion, so no broker group creates that consumer group for a
 *           consumer.
 * </table>
 */
@NullMarked
package io.triadmq.broker.service.messaging.lane;

import org.jspecify.annotations.NullMarked;
