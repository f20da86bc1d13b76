/**
 * The write side: sends and commands on their way into the replicated log.
 *
 * <h2>The path of a send</h2>
 *
 * <ol>
 *   <li>A frame arrives on an event loop. The broker validates it and builds a send request.
 *   <li>The <em>sequencer</em>, a single thread, puts all waiting requests into one log entry. Messages come first,
 *       then commands such as transaction resolutions and offset commits. The entry carries the leader's time and each
 *       message's deduplication data.
 *   <li>{@code CommitLog.append} passes the entry to SOFAJRaft, which writes it to the local segment and replicates it.
 *   <li>The entry is committed when a majority has it. Under {@code SYNC_FLUSH}, each of these nodes has fsynced it.
 *   <li>The <em>apply thread</em> gives each message its queue offset. It writes the index rows and the applied index
 *       to RocksDB in one batch.
 *   <li>The broker answers the producer.
 * </ol>
 *
 * <p>The response waits for apply so that an acknowledged message can be pulled at once. A request is stored or refused
 * as a whole. TriadMQ's client never splits a batch, so a batch is atomic.
 *
 * <p>When no request waits, is in flight or is expected, the event loop does step 2 itself for a request of up to 64
 * KiB. This saves a thread wake-up at low rates. The event loop takes the sleeping sequencer's permit, so only one
 * thread makes entries at a time.
 *
 * <h2>Entries in flight</h2>
 *
 * <p>An entry costs nearly the same CPU time for one message as for many. So the sequencer normally keeps one entry in
 * flight, and further sends share the next. Across zones, a send would then take 1.5 round trips on average.
 *
 * <table>
 *   <caption>When the next entry leaves</caption>
 *   <tr><th>condition<th>the next entry leaves
 *   <tr><td>normally
 *       <td>when the previous one is applied, after a short wait for the usual number of requests
 *           ({@code AdaptiveLinger})
 *   <tr><td>the previous one took at least 2 ms, as with a cloud disk's fsync
 *       <td>when the senders that it answered have sent again, or after half its time. Each wait in vain doubles the
 *           number of entries that do not wait ({@code ReturningSenders})
 *   <tr><td>about 300 KiB are waiting<td>at once
 *   <tr><td>the round trip to a majority is at least 1 ms and half of an entry's latency, and the CPU is less than 85 %
 *           busy
 *       <td>after the spacing, with up to 8 entries in flight
 * </table>
 *
 * <p>The round trip is the shortest of the last 16 heartbeats. The spacing is a quarter of an entry's recent latency,
 * or the part of that latency outside the network if that is longer. So entries do not queue behind a slow fsync or on
 * a full link.
 *
 * <p>A second entry in flight does not raise the rate of synchronous senders on a small machine, even with fsync. The
 * entries get smaller, and their cost takes the CPU time that the overlap gains.
 *
 * <h2>The leader's own disk</h2>
 *
 * <p>Apply waits for the leader's own disk, even when the followers form a majority without it, because RocksDB must
 * never be ahead of the local log (the invariant NeverAhead). Before apply, the queue offset is not known. Nor is it
 * known whether the message is a duplicate, or whether its queue still exists.
 *
 * <p>RocketMQ's {@code FLUSH_DISK_TIMEOUT} means "stored at this offset, but not yet on the leader's disk", which is
 * therefore never true here. A send that waits longer than {@code syncFlushTimeout} ends as <em>unknown</em>. If the
 * leader's own disk is the cause, the leader resigns.
 *
 * <p>The outcomes stored, refused and unknown are separate types from the log up to the client. {@code OutcomeRules}
 * classifies SOFAJRaft's results, and chooses <em>unknown</em> when in doubt.
 *
 * <h2>Deduplication</h2>
 *
 * <p>A producer that gets no response sends again, so the log can hold a message twice. Apply decides which copy is a
 * duplicate, and so every replica decides alike.
 *
 * <table>
 *   <caption>How apply recognises a duplicate</caption>
 *   <tr><th>subject<th>TriadMQ's producer<th>RocketMQ's producers
 *   <tr><td>identity
 *       <td>a sequence number per producer and queue
 *       <td>the {@code UNIQ_KEY} and the body's checksum, in topics with {@code dedup.uniqKey}; also for half and
 *           delayed messages
 *   <tr><td>table
 *       <td>{@code PRODUCERS}: the last sequence number, and a chain back to earlier offsets
 *       <td>{@code UNIQUE_KEYS}
 *   <tr><td>kept for
 *       <td>7 days of log time
 *       <td>the topic's window, 30 s to 10 minutes, not counting the time between two leaders
 *   <tr><td>limit
 *       <td>1,000,000 producer-queue pairs; the oldest go first
 *       <td>1,000,000 keys over all topics; the topic with the most loses the keys that expire next
 * </table>
 *
 * <p>A new {@code UNIQ_KEY} costs one read, which Bloom filters usually answer, and two writes. Apply forgets keys in
 * the order of {@code UNIQUE_KEY_AGES}, without reading their rows, and continues where it stopped. That order and the
 * pace are part of the format ({@code UniqueKeyHistoryTest}).
 *
 * <p>A retry must not overload a broker group that is already slow, so the broker limits the cost of duplicates:
 *
 * <ul>
 *   <li>A retry of a send that is still in flight waits for that send's outcome, and does not enter the log again
 *       ({@code InFlightSends}).
 *   <li>Apply spends at most 50 ms per round on finding the offsets of duplicates. A worker pool finds the remaining
 *       ones, while their senders wait ({@code DuplicateOffsetLookup}).
 * </ul>
 */
@NullMarked
package io.triadmq.broker.store.sequencer;

import org.jspecify.annotations.NullMarked;
