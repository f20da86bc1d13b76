/**
 * Rolling changes of a subscription: which members wait, where a new topic starts, and which messages were skipped.
 *
 * <p>During a rolling deployment, the members of one consumer group can have different subscriptions. That time is a
 * <em>rollout</em>. A member's filter moves the consumer group's offset past the messages that it leaves out, so an old
 * version would skip the messages that only the new version wants. A later rewind would break key order. So a narrower
 * member stops before each <em>reserved</em> message, which only a wider member wants.
 *
 * <p>{@code Coverage} compares the members. One subscription <em>covers</em> another if it takes every message that the
 * other takes. A tag set covers its subsets, as {@code paid || refunded} covers {@code paid}, and {@code *} covers
 * every filter. Members that divide queues (push, orderly, subscribing pull and lite pull consumers) share one member
 * list, so one of them must cover all topics of the others. POP and gRPC members are compared per topic. So
 * {@code SharedConsumer} and the gRPC SDKs may read different topics permanently. Broadcasting consumers and consumers
 * with assigned queues are not compared. If no subscription covers the others, all admitted members read.
 *
 * <p>The consumer group's attribute {@code subscription.rejectConflicts} decides which differing members the leader
 * admits.
 *
 * <table>
 *   <caption>The policies for differing members</caption>
 *   <tr><th>{@code subscription.rejectConflicts}<th>refused<th>messages are reserved for a covering member
 *   <tr><td>{@code false}<td>no member<td>yes
 *   <tr><td>{@code incompatible}, the default
 *       <td>a newcomer that neither covers the widest admitted member nor is covered by it
 *       <td>yes
 *   <tr><td>{@code true}<td>every member that differs from an admitted one<td>no
 * </table>
 *
 * <p>Members are admitted in join order. While one is refused, the admitted subscriptions rank first, also through
 * restarts of their members ({@code Seniority}). The leader keeps them in the replicated setting
 * {@code admitted/GROUP}, and tells its followers which members it refuses.
 *
 * <p>A second service or a canary that joins with another tag is thus refused, also while the admitted version
 * restarts. The brokers count the messages that only the refused members want, and {@code triad status} fails until an
 * operator replays or dismisses them. The brokers refuse a replay while the members that read would skip the messages
 * again, so the deployment must end first.
 *
 * <h2>Waiting and displacement</h2>
 *
 * <p>A narrower member waits at a {@code ReadGate}. Each pull and pop has one, which is asked after the queue's end is
 * read. So a long poll that began before the covering member's heartbeat skips nothing that was sent after it. Retries
 * and expired leases count by their original topic and tag. No timeout opens the gate while a covering member is
 * connected.
 *
 * <p>The wider members then <em>displace</em> the narrower one, which means that they take its queues
 * ({@code Displacement}). This begins when a member that divides queues reaches a reserved message, or when an added
 * topic has a message that the wider members want. It lasts until the wider members leave. A stray process that
 * subscribes to everything thus gets all the load. POP and gRPC members need no displacement: the narrower ones go on
 * as soon as a wider one has taken the message.
 *
 * <p>The member list omits a displaced member. TriadMQ's client releases queues only if its heartbeat fails too, so the
 * leader fails that heartbeat, and marks it as {@code displaced}. Queue locks then pass as in any rebalance.
 *
 * <p>A client asks any one broker group for the member list, so the broker groups must agree. While members can be
 * displaced, each leader asks the other leaders for their decisions once a second ({@code DisplacementPoll}). A
 * disagreement delays or repeats messages, and skips none.
 *
 * <h2>A broker group that the wider members do not reach</h2>
 *
 * <p>A firewall rule or a restart can keep the wider members from one broker group. So a leader that has both versions
 * reports one member of each admitted subscription to the other leaders ({@code RolloutRelay}). A leader that lacks the
 * wider version counts the reported members as present ({@code RemoteMembers}): its narrower members wait, and
 * {@code rollout-stalled} names the cause after 90 s. That leader asks for no displacement, and gives up another broker
 * group's displacement that leaves its queues unread. The grace begins when the reports omit the version, or 5 s after
 * the last report.
 *
 * <h2>Further events of a rollout</h2>
 *
 * <table>
 *   <caption>Further events of a rollout</caption>
 *   <tr><th>event<th>what the leader does
 *   <tr><td>The wider members leave a queue unread.
 *       <td>If a queue with a backlog has had no pull of theirs, no lock and no progress for 90 s, the displacement
 *           ends in all broker groups. The gate still holds. The leader tries again when the wider members change, or
 *           after 10 minutes.
 *   <tr><td>A message waits for 90 s.
 *       <td>{@code StallFinder} reports a reserved message that is unfinished or retried for that long. It reports one
 *           that becomes a dead letter at once. During a displacement, any message counts.
 *   <tr><td>The wider members fail on messages.
 *       <td>During a displacement, the leader allows at least 16 retries ({@code DisplacedRetries}). Dead letters end
 *           no displacement, because a healthy member gives up malformed messages too.
 *   <tr><td>An added topic gets a start.
 *       <td>When a push or POP member that starts at the end first names a topic without offsets, the leader notes the
 *           log's end. The noted start holds in each queue until that queue has an offset.
 *   <tr><td>The members with the added topic leave.
 *       <td>RocketMQ's consumers commit only in their own queues. So 5 minutes later, each leader saves the noted start
 *           in the other queues ({@code StartSaver}). It leaves out a young queue with older messages, where those
 *           consumers start at 0. It never saves a pull consumer's start, which may be the first message. A noted start
 *           does not expire while no member has the topic. It ends once members with another start position, or pull
 *           members without a rollout, have the topic and those 5 minutes are over.
 *   <tr><td>A pull consumer adds a topic.
 *       <td>Its heartbeat does not tell where it starts. The leader notes the log's end, and counts only later messages
 *           as backlog, until an offset or a pull shows that the consumer reads older ones. If the consumer finds no
 *           offset and then asks for the queue's end, it gets the noted end. After a reconnect or a failover between
 *           those requests, the leader sends its first pull back to the noted end ({@code ConnectionReads}).
 *   <tr><td>All members of both versions leave within 1 s, as when the connections reset.
 *       <td>The covering filter gets a whole grace period ({@code subscription.restartGrace}), whichever member left
 *           first.
 *   <tr><td>The covering members leave.
 *       <td>Narrower filters stay gated for {@code subscription.restartGrace}, counted from when the leader knows all
 *           members. Each departure begins a new grace, unless this stay and the one before it were both shorter than a
 *           grace ({@code Returns}). A crash loop thus gets one grace in 10 minutes, and one more from each new leader.
 *   <tr><td>The whole broker group restarts.
 *       <td>No node knows the members until their next heartbeats. The leader keeps the gate until it has heard both
 *           versions, or for 60 s before the grace begins ({@code AwaitedMembers}). It skips those 60 s if the log has
 *           the version's departure. {@code AbsentVersionWait} reports a reader that waits longer than a grace.
 *   <tr><td>Messages are skipped.
 *       <td>The leader tries the filters of the other current and departed members on each message that a reader leaves
 *           out. It keeps the count and the first offset for each queue. A reset to that offset or before it clears
 *           them.
 * </table>
 *
 * <p>The grace is 15 s by default, so a message with a removed tag holds up its queue for that long after the last old
 * member has stopped. A failover starts the grace again. A reader that waits longer raises {@code rollout-stalled}. The
 * offsets of a dropped topic do not go to the trash, and its pending retries are still delivered.
 *
 * <h2>Rollbacks and sick versions</h2>
 *
 * <p>After a rollback, the brokers count the skipped messages in {@code triad_consumer_passed_over_total}, and the
 * warning becomes an error when the wider version runs again. The messages and their count stay until an operator
 * replays or dismisses them. A tag that no producer sends in the 24 hours after the rollback counts as removed. An
 * added topic needs no replay: the repaired version gets all its messages since the wider version's first heartbeat,
 * and they count as lag meanwhile.
 *
 * <p>A sick new version costs at most its own share while nothing new is sent. If it crashes in a loop after the new
 * tag is sent, the queues pause for 15 s, and then the old version reads on as after a rollback. The 16 retries of a
 * displacement apply to concurrent consumers, even if the application has set fewer. An orderly consumer with a retry
 * limit, or a listener that returns {@code DEAD_LETTER}, gives messages up at once, and keeps all queues.
 *
 * <h2>Failovers</h2>
 *
 * <p>{@code RolloutTracker} keeps the covering filter, the start, the crash loops and the counts in the replicated
 * setting {@code rollout/GROUP}. The leader proposes it while it handles the heartbeat, so it precedes every later
 * message in the log. A new leader thus knows the rollout before any heartbeat, and a follower hands the affected pulls
 * to the leader. Without a leader, a survivor applies the gate itself. A displacement is only in the leader's memory:
 * after a failover, all members share the queues until the next reserved message.
 *
 * <h2>Limits</h2>
 *
 * <p>The broker knows only what the members' heartbeats and reads show. That leaves the cases below.
 *
 * <table>
 *   <caption>The limits of a rollout</caption>
 *   <tr><th>limit<th>result
 *   <tr><td>A broker group counts a member from its first heartbeat there, or from another leader's first report.
 *       <td>Until then, the old version skips the new tag there, uncounted. The report leaves as soon as the other leader
 *           has both versions. A broker group that had no leader at that time gets the next of the reports, which leave
 *           once a second. That takes some seconds more if a call to a silent node has to time out first.
 *   <tr><td>The wider members do not reach a broker group, and neither does a report.
 *       <td>The old version skips the new tag there, uncounted. No report arrives if either leader runs 0.8.0, if the
 *           leaders do not reach each other, or if no broker group has both versions at once. No leader reports a
 *           refused member, or members of which none covers the others.
 *   <tr><td>Some leader runs a release that displaces at the first heartbeat.
 *       <td>All broker groups do so, until that leader is upgraded.
 *   <tr><td>A lite pull consumer adds a topic, starts at its beginning, and gets no queue that has messages.
 *       <td>Its requests equal those of a consumer that starts at the end. The old messages wait until the next send to
 *           that topic or the end of the rollout. The warning {@code subscriptions-differ} names the topic.
 *   <tr><td>A lite pull consumer adds a topic, and seeks to the end of a queue without an offset.
 *       <td>Unless it has just pulled from that queue, the seek looks like a start. The consumer gets the messages
 *           since its first heartbeat.
 *   <tr><td>A rolled-back version started at the end of an added topic, and the repaired one starts at its first
 *           message.
 *       <td>The saved offsets hold. Reset the consumer group to read the older messages.
 *   <tr><td>A consumer group reads only some queues of a topic on purpose, and stops for 5 minutes.
 *       <td>The other queues get offsets too, so their lag grows.
 *   <tr><td>A sick wider member gives messages up by itself, as an orderly consumer with a retry limit does.
 *       <td>It keeps all queues. {@code triad status} fails at its first dead letter.
 *   <tr><td>A lite pull consumer adds a topic, and seeks before the consumer group has an offset or has read an older
 *           message there.
 *       <td>The client checks the seek against the noted start, and may refuse it once. Repeat the seek.
 *   <tr><td>A healthy version leaves twice in a row within a grace of joining.
 *       <td>Up to that moment, the broker has seen exactly what a crash loop shows, so the version gets no second
 *           grace. Its messages are counted, and {@code triad status} fails.
 *   <tr><td>POP and gRPC members may read different topics for good.
 *       <td>A backlog in a topic that only some of them read counts as ordinary lag.
 *   <tr><td>The grace is over, and a retry with the new tag is due.
 *       <td>A push or gRPC member of the old version gets it. For {@code SharedConsumer}, it counts as skipped.
 *   <tr><td>The broker does not see a retry succeed.
 *       <td>{@code rollout-stalled} stays for 5 minutes after a late retry or a dead letter, unless the members stop
 *           differing.
 *   <tr><td>The leader writes a changed count every 10 s.
 *       <td>A failover can make the count too low. The first offsets are written at once, so a replay misses nothing.
 *   <tr><td>A consumer with assigned queues sends no heartbeat.
 *       <td>During a rollout in its consumer group, it waits like a member if its filter is narrower.
 * </table>
 */
@NullMarked
package io.triadmq.broker.service.messaging.rollout;

import org.jspecify.annotations.NullMarked;
