/**
 * The rules and files that decide when a new node, or one that lost data, may vote. Internal to raft-log.
 *
 * <p>Raft assumes that a node remembers what it has acknowledged. After a power cut, a wipe, a rollback or a discarded
 * log, that is not true. Such a node therefore votes under stricter rules until it has caught up. That process is its
 * <em>admission</em>.
 *
 * <p>{@code AdmissionRules} makes all these decisions, without a clock, file or network. A node that is not a full
 * member has a <em>floor</em>: the term and index of the newest entry that may have been committed with its help. It
 * votes as if its log reached the floor, and does not vote without one.
 *
 * <p>The class comment lists the four sources of a floor. The node's own discarded log is a safe source, because the
 * node acknowledged nothing newer. The log of its term's leader, or the newest log of all nodes, has every committed
 * entry that still exists. With the file {@code join-without-majority}, an operator accepts the loss.
 *
 * <p>A learner becomes a member when its log reaches the floor; one that lost its store must also have caught up with
 * the leader, or have the newest log of all. The committed entries alone do not suffice, because the leader may still
 * count the node's earlier acknowledgement of an uncommitted one. A learner that gets no floor becomes a member after
 * two Raft reads, an election timeout apart.
 *
 * <p>When all nodes answer, have the same {@code dLegerPeers} and have never had an entry, the group is new. A node
 * that is asked under another {@code brokerName} answers with its own, and an empty node that can therefore never be in
 * a majority exits.
 *
 * <p>As a second line of defence, a node stops and keeps its store if a leader has another entry where the node has
 * applied one ({@code CommittedHistory}).
 *
 * <h2>When a node votes again</h2>
 *
 * <p>In a broker group of three, a node votes at once after a crash, a clean stop, or a power cut under
 * {@code SYNC_FLUSH}. After its own power cut under {@code ASYNC_FLUSH}, it accepts entries at once, and votes when the
 * last leader or both other nodes have answered. After a power cut of two or three nodes, each waits until all nodes
 * answer, or a leader that stayed up does.
 *
 * <p>A node with an empty store, a lost vote file or a rolled-back store waits for all other voters. A node whose state
 * is corrupt, and whose log has lost its start to retention, moves the log to {@code log-discarded}, and votes by the
 * term and index of its last entry while it catches up. A node whose log has a corrupt end waits up to a minute for all
 * other voters, truncates the log and fetches the rest; without their answers it exits and changes nothing. To let a
 * node catch up, the leader sends its log, or a snapshot if retention has deleted the log's start.
 *
 * <p>After two lost stores, the nodes wait for an operator's file {@code join-without-majority}, and log a warning
 * every 10 s. Even with the file, a node with an empty store never runs for election until a leader has sent it the
 * log. Two nodes with corrupt logs do not answer each other while they wait. Those nodes need the file too, unless a
 * majority of the members runs with complete logs.
 *
 * <h2>Forgotten votes</h2>
 *
 * <p>A voter that may have forgotten a vote takes no entries and gives no vote until <b>every other voter</b> has
 * answered. It then adopts their highest term, and counts its vote in that term as already cast. The rule applies after
 * a wipe, a rollback, a corrupt log or a lost vote file. A power cut does not lose a vote, and neither does the
 * discarding of an intact log.
 *
 * <p>Answers from a majority would not suffice. With five voters and the leader n0:
 *
 * <ol>
 *   <li>n1 runs for election in term 2, gets the vote of n2, and freezes. The disk of n2 is replaced.
 *   <li>n2 asks n0, n3 and n4, which are all in term 1. It follows n0 again, and n0 commits an entry with n2 and n3.
 *   <li>n1 wakes, and gets the vote of n4, which lacks that entry. n1 has three votes, and leads without the entry.
 * </ol>
 *
 * <p>Only n1 knows of term 2, and no timeout bounds a freeze. {@code ConsensusIT} runs these steps on real nodes.
 *
 * <p>The price is that a voter which is gone for good keeps a wiped one waiting. If the other full members are a
 * majority, the waiting node prints the {@code triad node remove} command for that voter, and ignores
 * {@code join-without-majority}. Otherwise it names that file.
 *
 * <h2>When the members change</h2>
 *
 * <p>A node counts answers among the voters of its roster (see the package {@code members}), not among its
 * {@code dLegerPeers}. The roster is the configuration of the newest log among the node and all that answer. If enough
 * of those voters answer and none has a newer configuration, no later change can have been committed. While the voters
 * change, every count must hold for the old and for the new ones.
 *
 * <p>Answers of removed nodes and of non-voting learners never count. A non-voting learner passes admission too, and
 * cannot be promoted before it has. It needs only enough members to intersect every majority, so it can replace a dead
 * voter. The only voter of a group has nobody to ask and is a member at once, unless it has lost its store and knows of
 * other nodes.
 *
 * <p>One case rests on timeouts. A leaving or joining voter can run for election by a joint configuration in its own
 * log, while the roster does not name it as a voter. Admission does not wait for such a node, or a removed voter could
 * block it for ever. An acknowledged entry can be lost if that node stays a candidate or leader, for example frozen,
 * while another voter loses its data and is admitted again. The rest of that node's majority must meanwhile miss both
 * its requests and the change's newer entries. So a majority is frozen, wiped or cut off at once, which is beyond the
 * faults that TriadMQ promises to survive. Stop a removed node before you replace another node's disk, and finish an
 * interrupted change first.
 *
 * <h2>Files</h2>
 *
 * <p>These files are in {@code commitlog/}, beside {@code log/} and {@code vote}.
 *
 * <table>
 *   <caption>Files</caption>
 *   <tr><th>file<th>exists<th>content
 *   <tr><td>{@code unsynced}<td>while the log may have acknowledged entries that are not fsynced<td>the boot id
 *   <tr><td>{@code roster}
 *       <td>from when the node founds or joins a group
 *       <td>its name, the founding list, the newest configuration that it knows, current addresses, and
 *           {@code dLegerPeers} of its last start
 *   <tr><td>{@code clock}
 *       <td>from when the node knows the broker group's time
 *       <td>the boot id, the time at that boot, and the clock's offsets
 *   <tr><td>{@code identity}
 *       <td>from the first start
 *       <td>the store id, the node's last starts, and what it knows of the other members' stores
 *   <tr><td>{@code seal}<td>from the first site takeover<td>the highest run id, the seals, and a generation to enter
 *   <tr><td>{@code standing}
 *       <td>while the node is not a full member
 *       <td>{@code LEARNER loss=TAIL floor=3/1042 empty=false crc=…} (CRC32C of the text before it), or {@code FOUNDER}
 *           until a new group's first entry is stored
 *   <tr><td>{@code log-discarded/}
 *       <td>until the other nodes are known to hold its entries, or all nodes answer and most stores are intact
 *       <td>the log that the node discarded
 * </table>
 *
 * <h2>Models</h2>
 *
 * <p>{@code AdmissionSimTest} runs the production rules in a seeded model of 3 and 5 nodes, with crashes, pauses, lost
 * messages, power cuts, wipes and corruption. Every new leader must have each acknowledged entry that any log still
 * holds, unless an operator accepted its loss. A group whose nodes all run must elect a leader, unless a majority of
 * the stores is lost. {@code ChangingGroupSimTest} adds changes of the voters. An election is one step in both. The
 * Spin model delivers votes singly, and searches small broker groups exhaustively.
 */
@NullMarked
package io.triadmq.raftlog.jraft.admission;

import org.jspecify.annotations.NullMarked;
