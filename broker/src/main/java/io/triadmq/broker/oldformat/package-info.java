/**
 * Reads the cluster metadata that older releases stored, and converts it once. These are the formats:
 *
 * <ul>
 *   <li>Feature levels 1 to 3: each broker group has its own topics, consumer groups, users, ACLs and quotas.
 *   <li>Feature levels 3 and 4: write bans, order entries and the default for gRPC namespaces, in the settings {@code
 *       cluster/…} ({@link StoredSettings}).
 *   <li>Feature level 4: the <i>merged catalog</i>, in the commands 38 and 39 and the rows {@code catalog/…}. Every
 *       broker group changed its own copy, and each entry has a version vector. Releases 0.4.0 to 0.8.0 also wrote it
 *       at higher levels, until the catalog had an owner.
 *   <li>Feature level 4: a change of a topic's queues by two-phase commit that has not ended ({@link PendingLayouts}).
 * </ul>
 *
 * <p>The feature level is the version of the formats that a broker group may write to its log. Today one broker group,
 * the owner, decides all changes of the catalog. Begin at {@link CatalogImport}, which builds the owner's first
 * catalog.
 *
 * <p>The subpackages {@code format} and {@code store} decode and apply the old commands, which a replay of an old log
 * still meets. Only the wiring, the log's codecs and apply import these packages.
 *
 * <h2>The import</h2>
 *
 * <p>Up to 0.3.0, the catalog had no owner. Each broker group changed its own copy, and the leaders merged the copies
 * by version vectors. Releases up to 0.8.0 could still run that way. A broker group with such data refuses producers,
 * consumers and changes until {@code CatalogImport} has built a catalog with an owner. The import depends on the
 * missing owner, not on the feature level.
 *
 * <p>{@code CatalogImport} lists the steps. The {@code Holdings} of a broker group are its topics, consumer groups,
 * users, rules, tombstones and cluster settings. The import waits for each broker group that the holdings or the
 * NameServers name. An unfinished change of queues is committed if any broker group has committed it, and aborted
 * otherwise.
 *
 * <table>
 *   <caption>How the import merges differing copies</caption>
 *   <tr><th>copies of an entry<th>result
 *   <tr><td>One writer had seen the other's change.<td>The later change holds, also a deletion.
 *   <tr><td>A user or an ACL was changed concurrently.
 *       <td>A deletion wins. Otherwise the newest password holds, with only the rights that all changes give.
 *   <tr><td>Anything else was changed concurrently.<td>The later change holds, and a deletion loses.
 *   <tr><td>They date from before the broker groups shared a catalog, and differ. A missing user, ACL or quota counts.
 *       <td>The import waits for {@code triad catalog adopt}.
 * </table>
 *
 * <p>A broker group that a catalog with an owner already lists, as after the restore of an old backup, copies that
 * catalog and imports nothing.
 *
 * <p>The layers of the broker do not depend on this package. They know the interface {@code Importer}, and the wiring
 * passes the implementation.
 */
@NullMarked
package io.triadmq.broker.oldformat;

import org.jspecify.annotations.NullMarked;
