/**
 * Gives each consumer group a state in each of its topics, on the leader: ok, behind, stopped, failing or stuck.
 *
 * <p>A <i>look</i> gathers the facts about a consumer group in the background, and {@code StateRule} turns facts into a
 * cause. A delivery <i>comes back</i> if its consumer asks for a retry, or lets its lease expire. A <i>standstill</i>
 * is a time in which messages wait and the consumer group shows no progress. Nothing here writes to the log, or runs in
 * a request of a producer or a consumer.
 *
 * <p>{@code StateRule.decide} is one pure function from the facts to a {@code WaitCause}, which has the state. The
 * conditions, the metric, {@code explain} and the other tools all use its result.
 *
 * <table>
 *   <caption>Where the facts come from</caption>
 *   <tr><th>fact<th>source
 *   <tr><td>waiting retries
 *       <td>Apply counts the timers of retries by topic, and the leases by their deliveries. Timers have no index by
 *           topic, so a node scans them once, 10,000 per step, when it first leads. {@code RetryTimerCounter} merges
 *           the scan with concurrent changes.
 *   <tr><td>failed and succeeded messages
 *       <td>The code that takes a message back counts its first failure. The successes are the commits and
 *           acknowledgements, without the messages that were sent back or filtered out. {@code RecentMessages} compares
 *           the two.
 *   <tr><td>progress
 *       <td>The committed offsets and the acknowledgements. After 75 s without any, the leader asks the members every
 *           30 s whether their listeners finish calls.
 *   <tr><td>holds and refusals
 *       <td>{@code WaitReasons}, by consumer group and topic. The code that holds or refuses a read writes its reason
 *           there, and so does the code that finds a blocked queue or a forbidding setting. A read that is served
 *           writes none.
 *   <tr><td>the error
 *       <td>The stored note of a waiting retry. A condition has no error text; the status handler adds it for each user
 *           who may read the message.
 * </table>
 */
@NullMarked
package io.triadmq.broker.service.messaging.health;

import org.jspecify.annotations.NullMarked;
