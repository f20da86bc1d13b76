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
 *
 * <h2>Who gets a message</h2>
 *
 * <p>A message that entered its queue before the parent had lanes belongs to the parent. A delayed or transactional
 * message enters its queue when it becomes deliverable. A key keeps its order within the parent and within each lane,
 * but not between them. Each lane has its own settings, offsets, retries and dead letters, and its filter applies to
 * its own messages. A lane without members keeps its messages, and they never fall back to the parent. They count as
 * the lane's lag in {@code triad group show}, in every topic that the parent or one of its lanes reads.
 *
 * <p>While no consumer group of the cluster has lanes, {@code lane} is an ordinary property: {@code lane()} returns
 * null, and the starter copies nothing. An application that uses that name for another purpose must rename its property
 * before the first lane is created.
 *
 * <p>The starter passes a lane on also in a transaction, through the outbox and to a cancellation. A message that
 * already has the property keeps it, and a batch has the messages of only one lane. Elsewhere, an application cancels
 * with {@code Message.cancellation(topic, name).withLane(lane)}. A lookup by name finds only the pending message
 * without a lane. {@code withLane} also sets {@code __TRIAD_LANE_STATED=true}. Without that property, a lane that no
 * consumer group has declared, such as a misspelt one, shares the names of the messages without a lane.
 *
 * <p>A message with a lane that its parent lacks holds up no queue. It waits, raises {@code lane-missing} and blocks a
 * drain if the parent has had that lane, or if no consumer group has ever had it. If only other parents have or have
 * had the lane, the message just stays for the retention time. If no lane can have its name, it stays for the retention
 * time too, but raises the warning. A lane that is created later gets the messages that remain. The cluster remembers
 * every lane that it has had, also after {@code --no-lanes}. When another parent creates the first lane of a name,
 * those messages stop waiting for this parent, and retention may delete the old ones.
 *
 * <p>The parent gets none of a deleted lane's messages, even after its last lane is gone. A canary that starts again is
 * refused, and its consumer group can become an ordinary one only after {@code --no-lanes}.
 *
 * <h2>Operations</h2>
 *
 * <p>Declaring or changing a lane needs the right {@code Create} on the lane and on its parent. The parent must exist,
 * and cannot be a lane. An existing consumer group cannot become a lane. A parent that still has lanes cannot be
 * deleted. An undelete restores a lane with its offsets if its parent still has lanes switched on, and a parent returns
 * only under its own name.
 *
 * <p>A reset moves one consumer group and refuses a deleted lane, and its plan's count of redelivered messages can be
 * too high beyond 8 MiB per queue. A skip passes another lane's message without storing a dead letter. A clone copies
 * offsets and no lanes; it is refused between a parent and its lane, between two lanes, and to a deleted lane, and a
 * parent or lane as its target gets only the waiting retries of its own messages. A prune gives up an abandoned lane's
 * messages, and keeps the lane and its parent. An export of the configuration carries lanes as the attributes
 * {@code lane.of}, {@code lane.name} and {@code lanes.enabled}.
 *
 * <p>Lanes need feature level 9 in every broker group. A broker group that joins later at a lower level stays there
 * until all its nodes have started or an operator runs {@code triad upgrade finalize}. The lanes then apply to all its
 * messages. A broker group that runs release 0.8.0 or older ignores lanes, so it must not be added.
 *
 * <h2>Costs</h2>
 *
 * <p>The index lacks the lane, so a broker reads every message of the topic for the parent and for each lane, as for an
 * SQL92 filter. That goes on after {@code --no-lanes}. Each node also reads these topics once to find the waiting
 * messages, and again after a restart. Until it has caught up, lag is too high, and retention keeps the unread part. A
 * consumer group that has never had lanes pays none of this. More than 200,000 waiting messages hold the log like any
 * backlog.
 */
@NullMarked
package io.triadmq.broker.service.messaging.lane;

import org.jspecify.annotations.NullMarked;
