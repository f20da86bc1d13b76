/**
 * Exports the messages that only an old store has, after its broker group has gone on without them. The <i>fork</i> is
 * the position up to which the old log and the running broker group's log have the same entries.
 *
 * <p>The export changes no store. It needs the NameServers of the new generation, and the rights for a backup. It
 * writes every message after the fork, whether the old node had applied it or not, so the file can have sends that
 * failed or had an unknown outcome. Any majority of the old voters has every acknowledged message. If retention has
 * deleted the fork, the export writes all messages of the store, and exits with 1. {@code --since} needs no cluster. If
 * old nodes with small disks have deleted lost messages, an operator restores the directory of their timeline with
 * {@code --rename}, and exports that store with {@code --since}.
 *
 * <p>A delayed message keeps its due time and its name, and the import of a named message or a cancellation replaces a
 * newer message of that name. A committed transaction's message becomes a plain message at the position of its commit.
 * Messages that were rolled back, recalled, cancelled or replaced are left out. So are retries, dead letters and
 * traces, because the consumer group gets the original again. A message that was sent before the fork is left out even
 * if it was resolved or recalled after it: the broker group checks that transaction again, and does not know of the
 * recall.
 */
@NullMarked
package io.triadmq.ops.export;

import org.jspecify.annotations.NullMarked;
