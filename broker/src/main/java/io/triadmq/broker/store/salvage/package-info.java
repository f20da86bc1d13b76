/**
 * Keeps what is left of a store that has lost parts which no other node can supply.
 *
 * <h2>Rebuilding the state</h2>
 *
 * <p>The state in RocksDB is derived from the log. A node that finds it corrupt records that on disk, and rebuilds it
 * at the next start. {@code mqbroker} exits with 70 when such a restart helps.
 *
 * <p>If retention has deleted the start of the log, the node takes the state and the log from the leader. A broker
 * group of one node cannot do that. It keeps the corrupt state and exits with 1, at a start or while running.
 *
 * <h2>Salvage</h2>
 *
 * <p>{@code triad node recover} repairs a store that no member can complete ({@code StoreSalvage}). It brings the state
 * to the end of what is left, and changes the log last, so an interrupted run can be repeated.
 *
 * <p>Empty entries replace the lost ones, so all others keep their positions ({@code LogSalvage}). Reads skip the lost
 * messages like expired ones ({@code LostRanges}). {@code LenientReplay} applies the entries behind a loss by topic
 * name, and every doubt ends in duplicates.
 *
 * <p>A log with empty entries in place of lost ones also gives up entry 1. New members therefore get a snapshot, and
 * never rebuild a state from it.
 */
@NullMarked
package io.triadmq.broker.store.salvage;

import org.jspecify.annotations.NullMarked;
