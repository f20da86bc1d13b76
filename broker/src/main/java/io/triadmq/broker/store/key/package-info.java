/**
 * Finds messages by their keys.
 *
 * <p>A row per key would cost apply more than everything else it does for a message. So the keys of an entry are one row,
 * and when some ten thousand have come together they are sorted and stored again as a <em>run</em>, in which a key is
 * found with one seek. A search looks at the keys that are not in a run yet, which are also in memory, and then at the
 * runs. Local {@link MergedFile}s name the runs that have a hash, so that a search skips the others.
 *
 * <pre>
 * table  key                                       value
 * KEYS   0, entry position 8                       log time 8, then per key: hash 4, varint record's offset in the entry
 * KEYS   1, run end 8, first hash 4, number 2      per key, by hash: varint hash less the one before, varint run end less position
 * KEYS   2, run end 8                              log time of its first entry 8, of its last entry 8
 * MOVES  record position 8, position 8             nothing; where else the message is since it became visible
 * </pre>
 *
 * <p>Hashes of the application's keys depend on the topic, too ({@link KeyHash}).
 *
 * <p>Which keys are a run follows from the log alone, so the rows are the same on all replicas.
 */
@NullMarked
package io.triadmq.broker.store.key;

import org.jspecify.annotations.NullMarked;
