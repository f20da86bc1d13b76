/**
 * Finds the messages of a key, and says what has happened to each. Nothing here writes to the log.
 *
 * <p>{@code triad explain}, the console and {@code Admin} share one implementation. It finds the messages of a key, and
 * tells what each consumer group has done with them. {@code Stories} in the client drives the search, and merges the
 * answers of the broker groups. This package decides every state.
 *
 * <h2>The search</h2>
 *
 * <p>A key can be a message key, a message id, a sharding key or the name of a delayed message. The search tries three
 * sources.
 *
 * <table>
 *   <caption>The sources of a search</caption>
 *   <tr><th>source<th>finds<th>cost
 *   <tr><td>the key index and the names of timers
 *       <td>keys, message ids and pending names, also in the archive
 *       <td>a few lookups
 *   <tr><td>the local log, backwards
 *       <td>sharding keys and names in any queue, also of messages that never entered one
 *       <td>sequential reads of 256 KiB
 *   <tr><td>the queue of the key's hash, backwards
 *       <td>sharding keys and names in a named topic, also in the archive
 *       <td>one read per run of adjacent records
 * </table>
 *
 * <p>A node searches only after a Raft read, so a stale follower cannot report a miss. One request scans for at most
 * 0.4 s, takes turns with other searches, and yields to sends. The broker keeps nothing between requests: the
 * continuation holds one log position per source. The message id and the body then link a record to its retries, dead
 * letters and resends. RocketMQ's consumers compress such a copy by their own settings, so the broker compares the
 * bodies after decompression.
 *
 * <h2>What the log records</h2>
 *
 * <p>A consumer offset also passes messages that no listener has seen. Two kinds of rows tell the cases apart. They are
 * only in RocksDB, and {@code HistoryApplier} writes them. Of all this, only the first read affects deliveries: it
 * shows where a consumer group starts.
 *
 * <p>A consumer group's {@code ReadHistory} for a queue has up to 16 ranges of offsets. Each range lies before the
 * start, was reset past, was sought past, or was read with a certain filter and kind of consumer. The row also has the
 * last 8 <em>restarts</em>, which are the first read and the resets, and up to 16 spans of <em>rereads</em>, which are
 * offsets that the leader has served more than once. Apply writes the row at a first offset or a reset. The leader
 * writes it at the first read of its term, when the filter or the kind changes, and when a pull goes back. The row is
 * deleted with the consumer offset.
 *
 * <p>The second kind of row belongs to one message and one consumer group. It has the last error, the count of
 * failures, and the last skip, drop, overdue call and unconfirmed acknowledgement. It is written with the retry or the
 * dead letter; for a POP retry just after it, and for a drop or an acknowledgement just before the commit. It is
 * deleted at the first failure after retention has deleted the message's segment.
 *
 * <p>The leader writes an error only if it differs from the message's last one, and otherwise writes only the new
 * count. So a long error does not multiply the log's growth in a retry storm.
 *
 * <p>An orderly listener's retries write nothing. For an unfinished message, the leader asks the consumer, and waits 1
 * s for the answer.
 *
 * <h2>When a message is done</h2>
 *
 * <p>A committed offset or an acknowledgement follows a success, but it also follows each of these endings. The newest
 * ending decides, unless a resend or a restart has delivered the message again since.
 *
 * <table>
 *   <caption>The endings other than a success</caption>
 *   <tr><th>ending<th>evidence
 *   <tr><td>a dead letter<td>its row in the dead-letter topic; for an old message, first the timer that copies it
 *   <tr><td>a dead letter or a retry that is gone
 *       <td>the command or the copy that created it, which stays in the log; before that, its timer, which outlives the
 *           topic
 *   <tr><td>a scheduled retry that a reset has dropped<td>the leader's note. The message is {@code RESET_PAST}.
 *   <tr><td>a drop by the application
 *       <td>the consumer's report. The listener's thread waits up to 2 s for it, and does not wait while an earlier
 *           report is overdue.
 *   <tr><td>an acknowledgement of a redelivery by RocketMQ's POP consumer
 *       <td>the leader's note, which keeps the number of attempts
 *   <tr><td>a leased message that the members' new filter excludes<td>the leader's note. The message is {@code PASSED}.
 *   <tr><td>a send-back that apply has dropped as a duplicate
 *       <td>the consumer's report, which is newer than the message's last row. The message is {@code PASSED}.
 * </table>
 *
 * <p>Without an ending, a message is {@code DONE} only if its range was read by push, POP or gRPC consumers. A consumer
 * that pulls before its first heartbeat counts as a pull consumer, or as unknown if the consumer group has had push
 * consumers. A pull consumer can seek without telling the broker, so the offsets that the leader has not served to it
 * are {@code PASSED}, and the others {@code COMMITTED}. A member's answer that it has finished a message does not count
 * until a member has confirmed the last reset. Apply shows a new consumer offset before it writes the rows of that
 * round, so the leader makes a Raft read between the progress and the rows.
 *
 * <h2>When another call may have processed a message</h2>
 *
 * <p>A success writes nothing. So a message that was left out or given up has {@code mayBeProcessed} if another call
 * may have had it.
 *
 * <table>
 *   <caption>Why another call may have had a message</caption>
 *   <tr><th>cause<th>evidence
 *   <tr><td>a reset<td>a restart after the message was committed or had failed; always for {@code RESET_PAST}
 *   <tr><td>a crash, a rebalance or a seek
 *       <td>a reread: the leader notes each pull that goes back, unless its last note covers it. A new leader does not
 *           know how far the members had got, so its first read at the consumer offset counts up to the queue's end.
 *   <tr><td>a changed filter
 *       <td>a reread from the first read with the new filter up to the queue's end. Only such a reread, or a failure,
 *           counts for {@code FILTERED}.
 *   <tr><td>a resend that has succeeded<td>fewer dead letters than the first delivery and the resends would have left
 *   <tr><td>a consumer of the dead letters<td>a history of any consumer group in the dead-letter topic
 *   <tr><td>a deletion of the consumer group or its subscription
 *       <td>a dead letter that is older than the history, or a deletion after the message's arrival. At most 65,536
 *           rows keep the last deletions by a hash of the name, so a collision only adds doubt. An undelete records all
 *           earlier messages as rereads.
 *   <tr><td>a reset or a reread under 0.6.0<td>none, so each dead letter from a range that 0.6.0 has recorded counts
 *   <tr><td>{@code triad message deliver}<td>the leader's note, as for an overdue call
 *   <tr><td>a call that outlasts its timeout or its lease
 *       <td>the consumer's report of the timeout, a late acknowledgement, or a last lease that has ended without a
 *           report
 * </table>
 *
 * <p>Readers that share a consumer group's name, and each read the whole queue, reread every message. So after 6 notes
 * in quick succession, each further note reaches 4 times as far ahead, until a queue gets about 1 note per minute
 * ({@code RereadSpan}). When such readers stop, the messages of some more minutes count as reread. Beyond 16 spans of
 * rereads, the two closest ones are merged, so the doubt can only grow. The simulation compares the answers with what
 * the listeners did.
 *
 * <h2>Limits</h2>
 *
 * <ul>
 *   <li>A producer's refused retry can outlive its first attempt in the log. Once the key index has forgotten that
 *       attempt too, the retry of a transactional or delayed message can read as rolled back or cancelled.
 *   <li>The broker cannot see a listener that catches its own exception and returns success, or an interceptor that
 *       does so.
 *   <li>The log of a release before 0.7.0 has no restart, reread, deletion, drop, overdue call or unconfirmed
 *       acknowledgement.
 *   <li>For ranges that 0.6.0 has recorded, the current members and the later reads stand in for the kind of consumer.
 *       Without either, a message is {@code PASSED}. If push consumers have replaced a consumer group's pull consumers,
 *       those earlier commits count as done.
 *   <li>With {@code maxReconsumeTimes=0}, RocketMQ's POP consumer also acknowledges a failed first delivery of a
 *       message that is older than 4 hours. That message counts as done.
 *   <li>A drop counts as done if its report is lost: the consumer exits or times out while the report waits for a
 *       leader, and its commit still arrives.
 *   <li>Only a leader with a majority records reads. If a new consumer group reads from a survivor before its first
 *       commit, those messages count as before its start. If a former owner of a queue gets a message again from any
 *       other node, the message's dead letter lacks {@code mayBeProcessed}.
 *   <li>While the members' filters conflict, the leader records all of them, up to 1,000 characters. It does not record
 *       which member read a message.
 *   <li>Undeleting a consumer group does not restore its history, so its earlier messages are unknown. A consumer group
 *       that is created after a deletion may continue at the former one's offset, which looks like a start. So a
 *       message from before the deletion is {@code PASSED}, and never {@code STARTED_AFTER}.
 *   <li>Only TriadMQ's orderly push consumer says which messages a failed batch has. With other consumers, the batch's
 *       first message stands for all.
 *   <li>A reset discards the acknowledgements beyond the consumer offset, so such finished messages are
 *       {@code RESET_PAST} too.
 *   <li>RocketMQ's consumers report no failures or timeouts. A send-back of theirs that apply drops as a duplicate can
 *       leave the message done.
 *   <li>Retention copies a message that a POP consumer still holds, and the store names only the newest such copy.
 *       Without a dead letter of that copy, the message is {@code PASSED}.
 *   <li>After a restore, the answers describe the restored log. They do not know the deliveries in its lost end.
 * </ul>
 */
@NullMarked
package io.triadmq.broker.service.messaging.explain;

import org.jspecify.annotations.NullMarked;
