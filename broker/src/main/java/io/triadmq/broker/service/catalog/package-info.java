/**
 * Maintains the catalog: the cluster's metadata about broker groups, topics, consumer groups and users.
 *
 * <p>Each broker group is a Raft group, and stores a full copy of the catalog in its own log. One broker group, the
 * owner, decides every change, much as Kafka's controller does. The other broker groups copy the changes in the owner's
 * order. No election and no timeout changes the owner.
 *
 * <p>These terms occur in all packages of the catalog:
 *
 * <dl>
 *   <dt>member<dd>A broker group that the catalog's {@code Cluster} record lists, and that is not {@code FORGOTTEN}.
 *   <dt>store<dd>One unbroken history of a broker group's data. A wipe, a restore or a recovery starts another store,
 *       with another {@code StoreId}.
 *   <dt>used cluster<dd>A cluster that has held a topic or an operator's change. An unused cluster can be given up
 *       without loss.
 *   <dt>guest<dd>A broker group that has data and is no member. Only an operator can add a guest.
 *   <dt>handover<dd>The running owner names its successor in one change of the catalog.
 *   <dt>takeover<dd>A member makes itself the owner under a higher epoch, which the other members must accept first.
 *   <dt>local record<dd>A fact that one broker group stores about its own copy, and never shares.
 *   <dt>layout<dd>The list of queues over which a topic's sharding keys are hashed.
 * </dl>
 *
 * <p>Read {@code store.catalog} for the records, {@code copy} for how a leader writes them, {@code owner} for the
 * owner's decisions, and {@code cluster.catalog} for joining, copying and takeovers. The design is in
 * docs/design/catalog.md.
 */
@NullMarked
package io.triadmq.broker.service.catalog;

import org.jspecify.annotations.NullMarked;
