/**
 * The workload whose applications change their subscriptions in rolling deployments.
 *
 * <p>The profile {@code deploy} plays an ordinary working day, and needs a checkout. It runs three applications: one
 * with TriadMQ's client, one with RocketMQ's remoting client and one with the gRPC SDK. Each has a producer and an
 * orderly consumer group of 2 members, and consumes the messages of all three. RocketMQ's clients read their routes
 * every 30 s, as by default, and the harness repeats no send.
 *
 * <p>The faults:
 *
 * <ul>
 *   <li>{@code deploy-fail-unsent-tag}: a canary reads one more tag, which no producer sends. It consumes nothing, is
 *       killed 1 s after a broker lists it, and returns 9 s later. After 80 s it is rolled back.
 *   <li>{@code deploy-fail-sent-tag}: the same with a tag that the producers send.
 *   <li>{@code deploy-add-tag}, {@code deploy-add-topic}: the new version reads one more tag, or an old topic. Each new
 *       member runs for 4 s beside the member that it replaces.
 *   <li>{@code planned-restart}: every broker restarts after {@code triad node prepare-stop}, the leader last.
 *   <li>{@code deploy-remove-tag}, {@code deploy-remove-topic}: the new version drops the tag or the topic, which the
 *       producers keep sending.
 * </ul>
 *
 * <p>A message is wanted if its send begins after the first healthy member that subscribes to it has started, and ends
 * before the rollout that drops it. What breaks each promise:
 *
 * <ul>
 *   <li>{@code healthy-members-go-on}: a consumer group that consumes less than half of the wanted messages of a failed
 *       rollout before the rollback. The canary may cost its own share, which is at most 2 of the 4 queues.
 *   <li>{@code rollout-skips-nothing}: a wanted message that a consumer group never gets.
 *   <li>{@code key-order-kept}: a first delivery that overtakes an earlier message of its key.
 *   <li>{@code sends-go-on}: a failed send, or one that waits more than 30 s.
 * </ul>
 *
 * <p>{@code .ci/long CanaryRolloutsIT} uses the same client programs with 2 broker groups and failovers. It adds
 * canaries that hang, throw or take one queue, more kinds of consumer, and the clients of earlier releases.
 */
@NullMarked
package io.triadmq.chaos.workload.rollout;

import org.jspecify.annotations.NullMarked;
