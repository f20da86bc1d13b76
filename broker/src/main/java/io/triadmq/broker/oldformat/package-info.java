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
 * the owner, decides all changes of the catalog. Begin at {@link CatalogImport}, which builds the owner's first catalog.
 *
 * <p>The subpackages {@code format} and {@code store} decode and apply the old commands, which a replay of an old log
 * still meets. Only the wiring, the log's codecs and apply import these packages.
 */
@NullMarked
package io.triadmq.broker.oldformat;

import org.jspecify.annotations.NullMarked;
