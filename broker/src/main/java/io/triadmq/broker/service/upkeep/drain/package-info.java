/**
 * Drains a broker group: stops its writes and tells what it still holds.
 *
 * <p>A drain is a replicated setting with the time at which its grace period ends ({@code DrainState}). Every node then
 * registers a {@code brokerPermission} without the write bit. After the grace period, {@code SendRestrictions} refuses
 * sends by the node's clock. The leader lists what is left when a tool asks, and every 5 s. It replicates its verdict
 * and reports it to the catalog's owner, which moves the keys away ({@code DrainCompletionIT}).
 */
@NullMarked
package io.triadmq.broker.service.upkeep.drain;

import org.jspecify.annotations.NullMarked;
