/**
 * The web console: pages that show a cluster, and confirmed changes to it.
 *
 * <h2>Threads</h2>
 *
 * <p>The console is a process of its own, and waits for nodes on virtual threads. Only
 * {@code jcmd PID Thread.dump_to_file} lists them.
 *
 * <table>
 *   <caption>Threads</caption>
 *   <tr><th>thread name<th>count<th>work
 *   <tr><td>{@code console}
 *       <td>1 for each HTTP request
 *       <td>Builds a page. {@code RequestCap} lets 256 requests work at a time.
 *   <tr><td>{@code console-watch}, {@code console-sampler}
 *       <td>up to 1 each for the console, and for each broker user who is signed in
 *       <td>Read the user's rights and the charts' samples every 5 s.
 * </table>
 */
@NullMarked
package io.triadmq.ops.console;

import org.jspecify.annotations.NullMarked;
