/**
 * Builds the layers of a node, connects them and schedules their periodic work. No layer imports this package.
 *
 * <p>{@code BrokerNode} builds the parts below in this order, and each part uses the ones before it.
 *
 * <table>
 *   <caption>The parts of a node</caption>
 *   <tr><th>part<th>builds
 *   <tr><td>{@code StoreLayer}<td>The log, RocksDB, the sequencer and apply.
 *   <tr><td>{@code Consumers}
 *       <td>The registries of connected clients, of the members of consumer groups, and of their reads.
 *   <tr><td>{@code ClusterLayer}<td>The connections to the leader and to the NameServers.
 *   <tr><td>{@code ServiceLayer}
 *       <td>The services, through {@code ProducerServices}, {@code ConsumerServices} and {@code CatalogServices}.
 *           {@code ConsumerServices} has one part each for offsets, locks, pulls and POP.
 *   <tr><td>{@code SeveralGroups}
 *       <td>The requests between broker groups, through {@code CatalogAssembly} and {@code ImportAssembly}.
 *   <tr><td>{@code SendServices}
 *       <td>The entry of a send, which needs the catalog to create a topic and to check a queue.
 *   <tr><td>{@code RemotingLayer}, {@code GrpcLayer}<td>The two front ends.
 * </table>
 *
 * <p>A class gets its collaborators through its constructor, so the constructor shows what the class reads.
 * {@code ReplicaState} gathers all tables of the store, and only the wiring and the store's own code see it. A class
 * may keep a table: a snapshot install reloads each table in place, and a restore runs before the node is built.
 */
@NullMarked
package io.triadmq.broker.wiring;

import org.jspecify.annotations.NullMarked;
