/**
 * Compares the clocks of a broker group, and corrects its time.
 *
 * <p>Each broker group has one time, which its majority of clocks sets. So one wrong clock can neither fire timers
 * early nor expire messages. Apply reads no clock: the leader stamps each entry with <em>log time</em>, and replicas
 * use that stamp.
 *
 * <p>{@code GroupClock} holds that time, on the monotonic clock. It adds a suspend of the machine, which it knows from
 * a jump of both the wall clock and the uptime ({@code ElapsedTime}). {@code LogClock} derives log time from it.
 * {@code GaplessLogTime} leaves out steps and the gaps between leaders, for locks, leases and deduplication windows.
 * {@code ClockService.expiryMillis} is 0 while the clocks are in doubt, and leaves out unconfirmed forward steps.
 *
 * <h2>Comparing clocks</h2>
 *
 * <p>Members probe each other every second on the Raft port. Each answer carries the machine's clock and the broker
 * group's time on that node ({@code ClockExchange}). Clocks agree if they are within 5 s. The median of an agreeing
 * majority of the voters is the right time.
 *
 * <p><em>Witnesses</em> are the machines outside the broker group: the NameServers, and the leaders of up to four other
 * broker groups. A NameServer reports their clocks in its answer to each registration. Boot ids identify the machines,
 * so each counts once, and a NameServer on a node's machine does not count. The leader adopts a jump of more than 5 s
 * only if at least half of the witnesses agree with it.
 *
 * <p>A follower copies the leader's time. A node that is elected before it has done so takes the first of these that is
 * not before the end of the log:
 *
 * <ol>
 *   <li>The time from before its restart plus the uptime that has passed, if the machine has not rebooted; or the
 *       broker group's time on another node. The earlier one counts.
 *   <li>The majority's clock. Without a majority: the earliest clock that it knows, or its own clock plus the offset
 *       that it had before. The witnesses' median replaces an answer that is later. The node waits up to 1.5 s for the
 *       other nodes, and 3 s for the NameServers.
 *   <li>The witnesses' median; of two middle clocks, the earlier one.
 *   <li>The end of the log. The node also takes this while no NameServer answers. A step adds the downtime later, and
 *       moves only the timers that were set since the start. A restored store waits for a NameServer instead, because
 *       the number of a loss comes from the time.
 * </ol>
 *
 * <p>The file {@code commitlog/clock} holds the boot id, the time at that boot, and the offsets from the machine's
 * clock and from the witnesses.
 *
 * <h2>Steps</h2>
 *
 * <p>The leader moves the time by more than 5 s only with the command {@code StepTime}. The command is alone in its
 * entry. The sequencer then refuses the waiting requests, which may hold due times from before the step, and begins the
 * term again. Every node moves its {@code GroupClock} when it applies the command, so a failover cannot lose or repeat
 * a step.
 *
 * <p>{@code TimeSteps} records up to 32 steps and downtimes.
 *
 * <table>
 *   <caption>Steps</caption>
 *   <tr><th>after a step<th>rule
 *   <tr><td>locks and leases<td>They keep their remaining time.
 *   <tr><td>timers of delays and retries
 *       <td>{@code TimerShift} moves them by the step before any timer fires. The step itself moves the delays of open
 *           half messages. After a backward step it skips the timers from before the forward step that this one undoes.
 *   <tr><td>timers with a delivery time<td>They stay.
 *   <tr><td>searches by time, and expiry
 *       <td>A record from before a backward step counts as no newer than the step. Stamps thus grow along the log, and
 *           none is taken as older than it is.
 * </table>
 */
@NullMarked
package io.triadmq.broker.service.upkeep.time;

import org.jspecify.annotations.NullMarked;
