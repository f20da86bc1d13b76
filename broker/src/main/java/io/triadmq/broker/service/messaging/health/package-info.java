/**
 * Gives each consumer group a state in each of its topics, on the leader: ok, behind, stopped, failing or stuck.
 *
 * <p>A <i>look</i> gathers the facts about a consumer group in the background, and {@code StateRule} turns facts into a cause. A delivery
 * <i>comes back</i> if its consumer asks for a retry, or lets its lease expire. A <i>standstill</i> is a time in which messages wait and
 * the consumer group shows no progress. Nothing here writes to the log, or runs in a request of a producer or a consumer.
 */
@NullMarked
package io.triadmq.broker.service.messaging.health;

import org.jspecify.annotations.NullMarked;
