/**
 * The workloads that test site takeovers.
 *
 * <p>In {@code sites}, the clients send to every node that claims to lead, also at a site that is cut off. Each site
 * has a concurrent, a broadcasting and an orderly consumer. The orderly one stays up to 12 s behind, so it still has
 * messages after a cut. In {@code resume-own}, {@code resume-stock}, {@code resume-grpc}, the clients send to every
 * broker group, with the addresses of both sites. The last two need a checkout.
 *
 * <p>The promise {@code takeover-proves} is broken by a takeover without a proof, a failed command, a proof from a
 * lagging survivor, or a seal that is left after a refusal. The promise {@code old-generation-stops} is broken by an
 * old generation that acknowledges a send which began after the proof, or after the new generation's first
 * acknowledgement. The promise {@code acked-is-consumed} is broken by an acknowledged message that a consumer group, or
 * the broadcasting consumer of either site, never gets. The promise {@code one-call-at-a-time} is broken by orderly
 * calls that overlap on one queue. No fault excuses that here. The promise {@code resumes-in-time} is broken by a
 * broker group without an acknowledgement 15 s after the command's start; 45 s for RocketMQ's clients. After an abort
 * or a heal, the time starts again. Under root, the command has a higher CPU priority than the servers. The promise
 * {@code archive-is-intact} is broken by a corrupt checkpoint or a gap in the archive at the end.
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
