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
 * owner's decisions, and {@code cluster.catalog} for joining, copying and takeovers. The package {@code layout}
 * explains how keys keep their order, and {@code trash} explains deletions.
 *
 * <p>NameServers decide nothing. They supply the members' addresses, and serve the catalog's write bans, order entries
 * and members from memory. A change travels from a tool, or from a topic's first send, to any member's leader. That
 * leader passes it to the owner's leader, which writes it to the owner's log. The other members then copy it.
 *
 * <h2>Records</h2>
 *
 * <p>The package {@code store.catalog} defines the records, and alone encodes them. Each broker group stores all of
 * them.
 *
 * <table>
 *   <caption>Records</caption>
 *   <tr><th>record<th>holds
 *   <tr><td>{@code Cluster}
 *       <td>the cluster's random id, the owner, the version, and each {@code Member} with its state, write ban,
 *           addresses and store id
 *   <tr><td>{@code Topic}<td>a random id, the settings in each broker group, the layout, and a change in progress
 *   <tr><td>{@code ConsumerGroup}, {@code Subscription}<td>a consumer group's settings; a topic that it reads
 *   <tr><td>{@code Rule}<td>a user, an ACL, a quota or a POP mode
 *   <tr><td>{@code OrderEntry}, {@code TopicBan}<td>a topic's entry in {@code ORDER_TOPIC_CONFIG}; its write ban
 *   <tr><td>{@code Deletion}<td>the last deletion of a name
 *   <tr><td>{@code LocalRecord}<td>facts about one broker group's own copy; no other broker group gets them
 * </table>
 *
 * <p>One command, {@code UpdateCatalog}, stores changed records together with their {@code LocalEffects}, such as a new
 * topic's queues. {@code CatalogWriter} is the only class that proposes it. {@code Placements} answers "which members,
 * which queues" for remoting, gRPC and the tools.
 *
 * <p>The owner validates a topic's settings. Where a rule depends on a broker group's own settings, the owner asks that
 * broker group's leader ({@code AttributeChecks}).
 *
 * <p>System, retry and dead-letter topics stay outside the catalog. A member creates them by itself, and also creates
 * the consumer group of a new consumer. Once a second it reports new consumer groups and subscriptions to the owner
 * ({@code ReportBuilder}). Consumers thus need no owner.
 *
 * <h2>Conditional changes</h2>
 *
 * <p>Objects have no version. A tool therefore sends a {@code FieldChange} with its request: the names of the fields
 * that it changes, and the values that it has seen. The owner takes only those fields from the request, and refuses it
 * if a seen value is stale ({@code ConditionalChanges}). The request still has the whole object, for brokers that do
 * not know the field.
 *
 * <table>
 *   <caption>Conditional changes</caption>
 *   <tr><th>sender<th>compares
 *   <tr><td>the console<td>each changed field, and whether the object exists
 *   <tr><td>{@code triad}, for a topic's queues
 *       <td>the numbers of queues that its checks have used, unless {@code --force} is given
 *   <tr><td>{@code triad} and {@code Admin}, otherwise<td>nothing, because the user has seen no value
 * </table>
 *
 * <p>A client retries a request whose response it has lost. The records show a new leader that the first attempt has
 * succeeded:
 *
 * <table>
 *   <caption>Conditional changes</caption>
 *   <tr><th>request<th>the retry succeeds without a change if
 *   <tr><td>a creation or an update<td>the object is already as the request would leave it
 *   <tr><td>a reviewed deletion of a topic<td>the name's last {@code Deletion} has the id that the sender saw
 *   <tr><td>a deletion of a consumer group
 *       <td>the name's last {@code Deletion} has the id that follows from the request's random id
 *   <tr><td>an undelete<td>the record says that it restores this deletion
 * </table>
 *
 * <h2>Automatic creation</h2>
 *
 * <p>The owner creates the topic of a first send in every running member that allows it, in one change. So no key moves
 * afterwards. A topic that exists is never extended this way. While its broker groups are down, the client gets a
 * retryable error that names them.
 *
 * <h2>Consumer groups that start at the end</h2>
 *
 * <p>A member may learn of a subscription late. It then starts that consumer group at its sync checkpoint, the log
 * position up to which it is known to have had the newest catalog ({@code SubscriptionStarts}). The consumer group may
 * get some older messages, but it skips no newer one, whatever the clocks say.
 */
@NullMarked
package io.triadmq.broker.service.catalog;

import org.jspecify.annotations.NullMarked;
