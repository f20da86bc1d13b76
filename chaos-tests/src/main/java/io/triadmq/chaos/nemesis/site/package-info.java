/**
 * Takes one of two sites away, and runs {@code triad site takeover} and {@code triad site return}.
 *
 * <p>Each fault names what happens before the takeover:
 *
 * <ul>
 *   <li>{@code site-switch} is a planned switch.
 *   <li>{@code site-cut}: one site keeps running, but only its own consumers reach it.
 *   <li>{@code site-split}: the link between the sites fails, while the producers reach both sites.
 *   <li>{@code site-kill}, {@code site-power-off}: a site's servers are killed, or lose their power and their network.
 *       The power cut needs root.
 *   <li>{@code site-power-returns-first}: as {@code site-power-off}. After the takeover, the site boots while the link
 *       is still cut, and only its own consumers reach it for 6 s.
 *   <li>{@code site-lagging-survivor}: as {@code site-cut}, but at first only one voter of each broker group answers,
 *       and it lacks 2 s of messages. The command must refuse.
 *   <li>{@code site-cut-heal-STEP}: as {@code site-cut}. The link heals after the step, and the command waits there for
 *       4 s.
 *   <li>{@code site-cut-abort-STEP}, {@code site-switch-abort-STEP}: the command is killed after the step, and is run
 *       again.
 * </ul>
 *
 * <p>{@code STEP} is {@code surveyed}, {@code sealed}, {@code proved}, {@code forced}, {@code followed} or
 * {@code serving}. A switch is aborted only after {@code sealed} and {@code forced}.
 *
 * <p>A site that runs alone has no majority here, so it must acknowledge nothing. The main site of a standby has one,
 * and goes on writing after the takeover. {@code AbandonedSiteIT} tests that case with real processes.
 */
@NullMarked
package io.triadmq.chaos.nemesis.site;

import org.jspecify.annotations.NullMarked;
