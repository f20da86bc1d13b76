/**
 * The clocks, random numbers, threads and sockets of a process, behind one interface.
 *
 * <p>Brokers, NameServers and the client take time, random numbers, threads and sockets from
 * {@code Environment.current()}. In production, the environment calls the JDK and Netty. In the cluster simulation, the
 * environment is the simulated process whose task the calling thread runs. No constructor passes it.
 *
 * <p>The simulation can thus run a whole cluster in virtual time, and replay a failure from its seed. That works only
 * if product code never bypasses the environment.
 *
 * <table>
 *   <caption>What product code calls</caption>
 *   <tr><th>instead of<th>call on the environment
 *   <tr><td>{@code System.nanoTime}, {@code System.currentTimeMillis}, {@code Instant.now}, {@code Clock.systemUTC}
 *       <td>{@code nanoTime}, {@code currentTimeMillis}, {@code clock}
 *   <tr><td>{@code ThreadLocalRandom}, {@code SecureRandom}, {@code UUID.randomUUID}
 *       <td>{@code random}, {@code secureRandom}, {@code randomUuid}
 *   <tr><td>{@code new Thread}, {@code Executors}, {@code ThreadPoolExecutor}
 *       <td>{@code newThread}, {@code newScheduler}, {@code newPool}, {@code newElasticPool}
 *   <tr><td>{@code Thread.sleep}, a future's {@code get}, {@code join} or {@code completeOnTimeout}
 *       <td>{@code sleep}, {@code get}, {@code join}, {@code completeOnTimeout}
 *   <tr><td>{@code Object.wait}, {@code LockSupport}, a latch, a condition or a blocking queue
 *       <td>{@code waitOn} and {@code notifyAll}, {@code park} and {@code unpark}, or a future
 *   <tr><td>{@code NettyRpcClient}, {@code NettyRpcServer}<td>{@code newRpcClient}, {@code startRpcServer}
 * </table>
 *
 * <p>{@code HouseRulesTest} forbids the left column, and lists the exceptions with their reasons. It cannot check two
 * further rules:
 *
 * <ul>
 *   <li>Do not wait while you hold a lock that another task may need. The simulation runs one task at a time, and would
 *       hang.
 *   <li>Do not act in the iteration order of {@code Set.of}, {@code Map.of}, their {@code copyOf}, or a hash map with
 *       enum or identity keys. That order differs between JVMs, so a seed would not replay. Use {@code Ordered.copyOf},
 *       or a linked or sorted collection.
 * </ul>
 */
@NullMarked
package io.triadmq.protocol.env;

import org.jspecify.annotations.NullMarked;
