/**
 * Saves and reads consumer offsets, looks up the offsets of queues, and locks queues for ordered consumers.
 *
 * <h2>Resets</h2>
 *
 * <p>An offset commit never lowers the stored offset, except after a {@code seek}, in a reset, or from a client that is
 * not a member, such as {@code mqadmin}. TriadMQ's consumer reports a {@code seek}; the broker infers that of
 * RocketMQ's from a pull below the stored offset.
 *
 * <p>{@code INVOKE_BROKER_TO_RESET_OFFSET} sets a consumer group's offsets on all queues of a topic in one log entry.
 * The leader tells running members the new offset in their next pull response; TriadMQ's client accepts this only from
 * the leader. Their commits are ignored until one of them pulls from there, so a commit in flight cannot undo the
 * reset. The broker serves that pull only after the log has recorded it, because it would otherwise send the following
 * pull back again. A long poll from before the reset gets no messages, because its member would read them again from
 * the new offset. A reset also ends the pause of an orderly listener that has failed.
 *
 * <p>A pull cannot always tell RocketMQ's push consumer of a skip, so the leader also sends it
 * {@code RESET_CONSUMER_CLIENT_OFFSET} ({@code SkipNotices}).
 *
 * <p>A reset to the end, or a skip to a time, then drops the waiting retries of the earlier messages, in further log
 * entries ({@code WorkResets}). It recalls their timers. A retry queue mixes topics under one offset, so the leader
 * appends the unfinished retries of other topics again, and moves that offset past all old rows. Such a retry can
 * arrive twice if a member has it at that moment, and a resent dead letter among them counts as a first retry. If the
 * leader fails in between, the command fails, and a second run drops the rest.
 *
 * <p>Old commits can arrive even later: from the queue's previous owner, or as a retry. So each reset has a number, its
 * log index. TriadMQ's client learns it with its offset, and sends it with every pull and commit ({@code lastReset}).
 * No leader stores a commit that follows an older reset. A member that was cut off from all nodes during the reset is
 * told when it returns.
 *
 * <p>RocketMQ's clients have no such number, which leaves two gaps:
 *
 * <ul>
 *   <li>An old commit counts if it arrives after the consumer group has restarted at the new offset. A follower may
 *       have held it during an election, for example.
 *   <li>A consumer that no node knew as a member at the time of the reset continues where it was.
 * </ul>
 */
@NullMarked
package io.triadmq.broker.service.messaging.offset;

import org.jspecify.annotations.NullMarked;
