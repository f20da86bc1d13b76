/**
 * Reading messages for consumers, and the pulls that wait for messages to arrive.
 *
 * <p>A pull asks for the messages of one queue from an offset on. The broker reads the queue's index rows, then the
 * records, and fills in the fields that are known only after commit. If the queue has nothing new, it holds the pull
 * until apply wakes it. Followers serve pulls up to what they have applied.
 *
 * <h2>The steps of a pull</h2>
 *
 * <p>Steps 1 to 6 run once per request, and the others at each read.
 *
 * <table>
 *   <caption>The steps of a pull</caption>
 *   <tr><th>step<th>code<th>what happens
 *   <tr><td>1
 *       <td>{@code PullHandler}
 *       <td>Decodes the pull, whose rights are already checked. It forwards the pull whenever a step leaves it to the
 *           leader.
 *   <tr><td>2
 *       <td>{@code PullService}
 *       <td>Checks the node, the consumer group and the topic ({@code ConsumeChecks}), and finds the filter
 *           ({@code PullSelections}).
 *   <tr><td>3
 *       <td>{@code StaleOffsetGuard}
 *       <td>Moves a consumer whose offset predates a reset, a loss, a wipe or a new topic of the same name.
 *   <tr><td>4
 *       <td>{@code StartChooser}
 *       <td>Sends a new pull consumer back from the present end, if its consumer group began earlier.
 *   <tr><td>5<td>{@code OffsetCommitter}<td>Commits the offset that comes with the pull.
 *   <tr><td>6<td>{@code QuotaLimiter}<td>Refuses a consumer that is over its quota, or caps the response.
 *   <tr><td>7
 *       <td>{@code PullProcessor}
 *       <td>Reads the queue's range. It runs on the event loop, and on a pool if the pull needs more than memory.
 *   <tr><td>8
 *       <td>{@code ReadRules}
 *       <td>Makes the one decision of the read. It asks whether a rollout needs the leader ({@code ReadGate}), and
 *           where an order barrier stops the consumer ({@code OrderBarriers}).
 *   <tr><td>9
 *       <td>{@code LoggedFirstRead}
 *       <td>If the consumer group has no offset in the queue, holds the pull until the log has recorded its first read.
 *           A follower without that record leaves the pull to the leader. In a topic with order barriers,
 *           {@code BarrierConfirmation} may add a Raft read. A confirmed pull continues at step 7.
 *   <tr><td>10
 *       <td>{@code PullWaiters}
 *       <td>Holds a pull that must wait, until apply wakes it for step 7, or its time is up. A pull may instead wait
 *           for a Raft read, or for its client to read earlier responses ({@code SlowReaders}).
 *   <tr><td>11
 *       <td>{@code QueueReader}
 *       <td>Reads and filters the messages, through {@code LogMessageReader} from memory, the log or the archive. It
 *           stops at a message that the {@code ReadGate} reserves for a wider subscription. {@code BatchesAhead} may
 *           have the batch ready, from a read-ahead or a shared scan.
 *   <tr><td>12
 *       <td>{@code PullRecorder}
 *       <td>If {@code ConsumeChecks} still allows the pull, records the read: in the statistics, in the log
 *           ({@code ReadNotes}), in {@code GroupReads}, and for {@code CrashLoops}.
 *   <tr><td>13
 *       <td>{@code ReplicaChoice}
 *       <td>Names the node for the next pull. {@code StaleOffsetGuard} drops the response if the log has recorded a
 *           loss meanwhile.
 * </table>
 *
 * <p>A node keeps what it has seen of reads in two tables in memory: {@code GroupReads} per consumer group and queue,
 * and {@code ConnectionReads} per connection. Each column has its own limit, and evicts only its own rows.
 *
 * <h2>Consumers that are up to date</h2>
 *
 * <p>Each node keeps the last 256 KiB of the log in memory, without entries above 64 KiB ({@code LogTail}). Once a pull
 * has narrowly missed that tail, it grows to 4 MiB, and takes entries of up to 1 MiB while pulls read from it. A
 * consumer that is up to date is answered from there: a new pull on its event loop, and a woken long poll on the apply
 * thread. Those threads must not wait or work long. So the pull pool takes over for more than 32 messages or 64 KiB,
 * for data on disk, for a filter that skips messages, and when one round wakes more than 8 pulls.
 *
 * <h2>Consumers of a backlog</h2>
 *
 * <p>A consumer of a backlog shares little with other clients. A pull that is more than 1,024 messages behind runs on
 * the pool {@code backlog}, and reads ahead ({@code ReadAhead}, {@code BatchesAhead}); POP has no such pool. Reads take
 * no lock that an append needs. Three quarters of RocksDB's block cache are reserved for index blocks and blocks that
 * were read twice, so a scan evicts only other scans. The leader sends a consumer that is far behind to a follower in
 * its own zone ({@code ReplicaChoice}), and reads nothing for a client with many unread responses
 * ({@code SlowReaders}).
 *
 * <h2>Shared scans</h2>
 *
 * <p>Keyed messages alternate between the queues in the log, so a pull alone needs one read per message.
 * {@code SharedScans} instead reads one window of the log for all queues that a consumer group reads there, and
 * verifies each record.
 *
 * <table>
 *   <caption>The rules of shared scans</caption>
 *   <tr><th>subject<th>rule
 *   <tr><td>memory
 *       <td>{@code BatchesAhead} takes 1/64 of the heap, and at least 32 MiB of a heap of 1 GiB or more. A window is
 *           half of that, and at most 16 MiB.
 *   <tr><td>when a scan runs
 *       <td>It must replace one read per 4 KiB of log, and supply 64 messages per queue on average ({@code ScanRule}).
 *           So a lone reader reads only its own bytes.
 *   <tr><td>readers that are apart
 *       <td>A reader that is ahead of the median gets smaller batches, until the others reach it. It does not wait for
 *           them.
 *   <tr><td>slow readers
 *       <td>A queue leaves the scans after 250 ms without a read, or when it has not pulled its batches of the last two
 *           scans.
 *   <tr><td>backpressure
 *       <td>A scan's responses may pass {@code SlowReaders} for 250 ms. The connection must be below half of its limit,
 *           and {@code response-memory} below a quarter. The next scan waits for the client, which keeps the readers
 *           together.
 *   <tr><td>excluded reads
 *       <td>Filtered pulls, POP, archived segments, and entries that the log has not verified since an unclean start.
 * </table>
 *
 * <p>A cache of log blocks would not help. Left alone, the readers of 64 queues drift hundreds of MiB apart.
 *
 * <h2>Why there is no zero copy</h2>
 *
 * <p>A record is copied four times: from the page cache to the JDK's direct buffer, to the response's array, to Netty's
 * direct buffer, and to the socket. The broker checks and patches the record in that array, and reads adjacent records
 * with one system call. A shared scan adds one copy, from its read buffer to the response's array.
 *
 * <table>
 *   <caption>Why there is no zero copy</caption>
 *   <tr><th>alternative<th>why the broker does not use it
 *   <tr><td>{@code sendfile}
 *       <td>The broker could not verify the record's checksum, so a corrupt disk would reach consumers. The stored
 *           record also lacks its queue offset and position, which are known only after commit.
 *   <tr><td>memory-mapped segments
 *       <td>This saves one copy. But a page fault on a cold file delays every safepoint, and with it all threads of the
 *           JVM. A read error is then a signal, which cannot start a repair.
 *   <tr><td>pooled direct buffers from the read to the socket
 *       <td>This saves two copies of data that is in the CPU's cache. Every holder of a response would have to release
 *           it: read-ahead, filters, forwarding and closed connections.
 * </table>
 *
 * <h2>Filters</h2>
 *
 * <p>The broker compares tags by their hashes in the index, and Java clients compare them again by value. An SQL92
 * expression needs the properties, so {@code FilteredReader} reads every record, but for one response only a bounded
 * part of the log. {@code StockFilterComparisonTest} compares 100,000 random expressions with RocketMQ 5.5.1. If the
 * broker is not sure of the current filter, it asks the client ({@code SubscribedPull}). A retried message is delivered
 * only while some member still wants it from its original topic.
 */
@NullMarked
package io.triadmq.broker.service.messaging.pull;

import org.jspecify.annotations.NullMarked;
