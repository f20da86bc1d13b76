/**
 * Finds messages by their keys.
 *
 * <p>A row per key would cost apply more than everything else it does for a message. So the keys of an entry are one
 * row, and when some ten thousand have come together they are sorted and stored again as a <em>run</em>, in which a key
 * is found with one seek. A search looks at the keys that are not in a run yet, which are also in memory, and then at
 * the runs. Local {@link MergedFile}s name the runs that have a hash, so that a search skips the others.
 *
 * <pre>
 * table  key                                       value
 * KEYS   0, entry position 8                       log time 8, then per key: hash 4, varint record's offset in the
 * entry
 * KEYS   1, run end 8, first hash 4, number 2      per key, by hash: varint hash less the one before, varint run end
 * less position
 * KEYS   2, run end 8                              log time of its first entry 8, of its last entry 8
 * MOVES  record position 8, position 8             nothing; where else the message is since it became visible
 * </pre>
 *
 * <p>Hashes of the application's keys depend on the topic, too ({@link KeyHash}).
 *
 * <p>Which keys are a run follows from the log alone, so the rows are the same on all replicas.
 *
 * <h2>Searching</h2>
 *
 * <p>Apply indexes a hash of the application's keys and of the client's {@code UNIQ_KEY}. A run holds about 32,000
 * keys. Any node answers a search, after it has applied everything that was committed before the request. A narrow time
 * range skips the later runs, and a search by {@code UNIQ_KEY} skips the earlier ones too.
 *
 * <p>Searches must not delay sends. One search runs at a time, and pauses while a send is in flight
 * ({@code SearchPace}, {@code SearchTurns}). A search returns what it has found after 10 s, and is answered "busy" if
 * it waits 15 s for its first turn. After 20,000 records without a match it returns an error, not "not found".
 *
 * <h2>Merged files</h2>
 *
 * <p>100 million messages make about 6,000 runs. Each node therefore derives merged files, which name the runs that
 * contain a hash. A search reads about 4 KiB of each file, and then seeks only in the named runs and the unmerged ones.
 * The files are in {@code state/merged-keys/}, and take 4 bytes per key. Snapshots and backups leave them out.
 *
 * <p>{@code RunMerger} merges 4 runs into a file, and 8 neighbouring files of equal size into a larger one. So a file
 * covers 4, 32, 256, 2,048 or 16,384 runs. When it has caught up, at most 3 new runs are unmerged, and each tier below
 * the last has at most 7 new files.
 *
 * <p>The merge thread works for at most a fifth of the time. It holds the hashes of 4 runs, or 8 buckets and up to 4
 * MiB of offsets. The sources stay until the new file, of at most 2 GiB, is complete.
 *
 * <p>A search in all topics, or in a retry or dead-letter topic, compares only 20 bits of the hash. It still seeks in
 * one run of 32.
 *
 * <p>Searches seek in the runs of a missing or corrupt file until the node has rebuilt it. After a start, a snapshot
 * install or a loss, the node keeps a file only if it matches the state. It deletes a file after its last run, and the
 * remains of an interrupted merge at its start. A merge waits until 256 MiB and twice its size are free, and is retried
 * 30 s after a failed write.
 */
@NullMarked
package io.triadmq.broker.store.key;

import org.jspecify.annotations.NullMarked;
