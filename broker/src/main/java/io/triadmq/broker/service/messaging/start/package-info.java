/**
 * Chooses where a consumer group starts in a queue in which it has no saved offset. Begin at {@link StartChooser}.
 *
 * <p>{@code StartChooser} lists the requests that lead to a start. This comment describes the records behind it, and
 * the cases in which a wrong start would skip messages.
 *
 * <p>The log records each consumer group's creation, and its first heartbeat with each topic ({@code StartRecorder}). A
 * subscription of a consumer group that has never had offsets gets the position of the creation. {@code RecordedStarts}
 * turns these records into offsets, for consumers that name no start, and for lag, retention, resets, clones and
 * {@code explain}. A record is deleted when all queues of its topic have offsets. The leader records at most 50,000 at
 * a time; a further subscription starts as if it had none.
 *
 * <table>
 *   <caption>Special cases of a start</caption>
 *   <tr><th>case<th>start offset
 *   <tr><td>A broker group learns of a consumer group's creation late.
 *       <td>It records its {@code SyncCheckpoint} as the creation.
 *   <tr><td>RocketMQ's lite pull consumer has no offset, and a recorded start.
 *       <td>The broker reports no offset, or the consumer group's first read. It moves the first pull back to the
 *           start, unless the connection has looked up a time or made a seek.
 *   <tr><td>A new consumer group of TriadMQ's client asks for the end.
 *       <td>The client commits that offset before {@code start} returns, so the consumer group gets every later
 *           message. If the brokers do not answer within 3 s, it starts 1 minute back.
 *   <tr><td>RocketMQ's lite pull consumer has no offset, and no recorded start, but its consumer group began earlier,
 *           such as in another broker group.
 *       <td>Its heartbeat says "last offset" wherever it starts. If a member has read the queue, the broker reports the
 *           earlier start, or that first read if it is lower. Otherwise the broker reports no offset, and answers the
 *           connection's next request for the queue's end with the earlier start. A seek can make that request too, and
 *           may then fail once. A second failure that breaks the connection between the two requests leaves the
 *           consumer at the present end.
 *   <tr><td>The topic does not exist yet.
 *       <td>The consumer group registers with all brokers. The entry that creates the topic commits the start of every
 *           waiting consumer group ({@code PutTopic}).
 *   <tr><td>The topic gets more queues.
 *       <td>That entry commits a start for every consumer group with offsets in the other queues, so a stopped consumer
 *           group misses nothing.
 *   <tr><td>The topic is deleted and created again.
 *       <td>Its offsets restart at 0, but running members still hold the old ones. So the start is stored as a reset
 *           ({@code TopicMadeAnewIT}). If the broker does not know the consumer group at that time, TriadMQ's running
 *           member notices the new epoch, and reads all messages since its subscription.
 *   <tr><td>A push consumer has read a queue, and loses it before its consumer group's first commit.
 *       <td>A successor that starts at the end or at a later time continues at that first read, which the log records
 *           ({@code UncommittedStartIT}).
 *   <tr><td>The consumer group is in the trash, and this broker group may have missed its undelete.
 *       <td>A consumer that starts at the end or at a time continues at the offset in the trash. That holds from an
 *           outage until all broker groups have answered again, and never in the catalog's owner ({@code UndeleteIT}).
 *   <tr><td>A consumer has an offset beyond the end of the queue.
 *       <td>The broker does not store it. The consumer continues at the committed offset, or starts anew if there is
 *           none.
 *   <tr><td>The consumer has read messages that the log then lost.
 *       <td>The broker moves it back; see the package {@code stale}.
 * </table>
 */
@NullMarked
package io.triadmq.broker.service.messaging.start;

import org.jspecify.annotations.NullMarked;
