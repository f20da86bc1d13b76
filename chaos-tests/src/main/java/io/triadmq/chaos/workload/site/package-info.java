/**
 * The workloads that test site takeovers.
 *
 * <p>In {@code sites}, the clients send to every node that claims to lead, also at a site that is cut off. Each site
 * has a concurrent, a broadcasting and an orderly consumer. The orderly one stays up to 12 s behind, so it still has
 * messages after a cut. In {@code resume-own}, {@code resume-stock}, {@code resume-grpc}, the clients send to every
 * broker group, with the addresses of both sites. The last two need a checkout.
 *
 * <p>What breaks each promise:
 *
 * <ul>
 *   <li>{@code takeover-proves}: a takeover without a proof, a failed command, a proof from a lagging survivor, or a
 *       seal that is left after a refusal.
 *   <li>{@code old-generation-stops}: an old generation that acknowledges a send which began after the proof, or after
 *       the new generation's first acknowledgement.
 *   <li>{@code acked-is-consumed}: an acknowledged message that a consumer group, or the broadcasting consumer of
 *       either site, never gets.
 *   <li>{@code one-call-at-a-time}: orderly calls that overlap on one queue. No fault excuses that here.
 *   <li>{@code resumes-in-time}: a broker group without an acknowledgement 15 s after the command's start; 45 s for
 *       RocketMQ's clients. After an abort or a heal, the time starts again. Under root, the command has a higher CPU
 *       priority than the servers.
 *   <li>{@code archive-is-intact}: a corrupt checkpoint or a gap in the archive at the end.
 * </ul>
 *
 * <p>The lost site stays away until these producers have resumed, or for 60 s. In {@code site-split}, only TriadMQ's
 * client has a time limit: RocketMQ's clients stay with the old site's servers for as long as that site has a leader.
 * With those clients, the harness also waits 30 s between a return and the next loss of a site, so that their routes
 * name both sites again. A whole run then takes about twice as long. {@code resume-stock} sets {@code
 * pollNameServerInterval} to 1 s. With the default of 30 s, RocketMQ's client can need 60 s: one refresh fails at the
 * silent NameServer, and only the next one asks the other site.
 */
@NullMarked
package io.triadmq.chaos.workload.site;

import org.jspecify.annotations.NullMarked;
