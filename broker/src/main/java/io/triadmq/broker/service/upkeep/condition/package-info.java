/**
 * Collects the conditions that strand messages on this node, for its status, its log and its metrics.
 *
 * <p>A node updates its conditions every second, and lists at most 50 of each kind, plus one for each further team. It
 * logs {@code event=condition} at WARN, and {@code event=condition-cleared} at INFO. A node whose name is taken also
 * says so on its console; {@code triad status} and {@code triad doctor} learn of that from the NameServers.
 */
@NullMarked
package io.triadmq.broker.service.upkeep.condition;

import org.jspecify.annotations.NullMarked;
