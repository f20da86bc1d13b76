/**
 * Random histories of a whole cluster, judged from the clients' side; see tests/README.md#the-cluster-simulation.
 *
 * <p>A run starts a topic, producers and consumers, and then takes 10 to 29 steps, at least 1 s apart. Each seed
 * enables only a few families of steps (swarm testing). Each step is drawn from those that are possible at that moment.
 * The product may refuse any command. JRaft, gRPC, TLS, power cuts and RocketMQ's clients are left to the chaos tests.
 *
 * <p>Seeds 1, 4, 7 and so on are histories of {@code Everyday} life (family {@code FAILOVERS}). Seeds 2, 5, 8 and so on
 * have 1 to 3 broker groups of 1 or 3 nodes, 1 or 2 NameServers, and 2 to 6 families of faults and operator's steps.
 * Seeds 3, 6, 9 and so on have the same clusters with one topic, and one family of faults takes turns with the
 * operator. Half of the last two kinds have an archive ({@code ARCHIVE}), and two thirds of those have small disks and
 * bodies of 1 KB. Seeds 5, 17, 29 and so on instead run 4 incidents of {@code HEALTHY_CONSUMERS}, and seeds 7, 23, 39
 * and so on end with 16 {@code SUPPORT_CASES}.
 *
 * <p>In multiples of 10, timers are exact. In all other seeds, an executor's delay of 10 ms or more lasts at least 500
 * ms, which saves most idle polls. In everyday life, timers are also exact for 1.5 s when a concurrent member starts or
 * closes.
 *
 * <p>These classes offer the steps:
 *
 * <ul>
 *   <li>{@code Producers}: keyed, plain, transactional and delayed sends, also mixed on one key; batches, strict
 *       producers and recalls; named messages inside and outside transactions; crashes and replacements.
 *   <li>{@code Consumers}: orderly, concurrent, shared and broadcasting consumers; crashes, freezes and rolling
 *       replacements; offset resets; delete, undelete and purge of consumer groups.
 *   <li>{@code Faults}: crashes, stops and freezes; lost disks; partitions; lost and late frames; failed requests;
 *       lagging followers; clocks that are off by up to a year, also at a reboot, and their confirmation.
 *   <li>{@code Failovers}: the server faults of everyday life.
 *   <li>{@code Operator}, {@code Trash}: topics and their queues, also while the producers' routes are stale; delete,
 *       undelete and purge; write bans, drains and {@code forget}; backup, restore and wipe; a lab broker that gets
 *       production's NameServers.
 *   <li>{@code Archives}: errors, hangs and corrupt downloads of the bucket; late consumer groups; {@code backup
 *       verify}; the loss of a broker group or of the site, and its restore, which owes what the reported lag promised.
 *   <li>{@code Greed}: one host exhausts a budget: connections, heartbeats or offsets. Each server has a heap of 8 MiB
 *       and 800 files for this.
 * </ul>
 */
@NullMarked
package io.triadmq.sim;

import org.jspecify.annotations.NullMarked;
