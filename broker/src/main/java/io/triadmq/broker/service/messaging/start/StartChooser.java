package io.triadmq.broker.service.messaging.start;

import io.triadmq.broker.service.messaging.consume.ConnectionReads;
import io.triadmq.broker.service.messaging.consume.PullRequest;
import io.triadmq.broker.service.messaging.consume.ReaderKey;
import io.triadmq.broker.service.messaging.consume.YoungQueues;
import io.triadmq.broker.service.messaging.group.ClientSession;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.group.Interest;
import io.triadmq.broker.service.messaging.history.ReadDescription;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.entry.ConsumerCommand.MarkBroadcaster;
import io.triadmq.broker.store.history.ReadHistory;
import io.triadmq.broker.store.history.ReadHistoryTable;
import io.triadmq.broker.store.model.BroadcastPosition;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.protocol.body.ConsumeFromWhere;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.message.SystemTopic;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses where a consumer group starts in a queue in which it has no saved offset. A consumer that names the first message, a time
 * or the end gets that. Any other consumer gets its consumer group's {@linkplain RecordedStarts recorded start}. RocketMQ's "last
 * offset" is that client's default, so it names nothing.
 *
 * <table>
 *   <caption>The ways in which a consumer comes to its start</caption>
 *   <tr><th>consumer<th>method
 *   <tr><td>TriadMQ's consumer has no start position, and names its consumer group.<td>{@link #byDefault}
 *   <tr><td>TriadMQ's consumer was told to start at the end.<td>{@link #atEnd}
 *   <tr><td>TriadMQ's consumer asks for a time, and names its consumer group.<td>{@link #atTime}
 *   <tr><td>RocketMQ's consumer asks for its consumer group's offset.<td>{@link #forOffsetQuery}
 *   <tr><td>RocketMQ's lite pull consumer finds no offset, chooses none, and pulls at the end.
 *       <td>{@link #mayBeFirstPullAtEnd}, then {@link #beforeFirstPull}
 *   <tr><td>Such a consumer adds a topic during a rollout, finds no offset, and then asks for the end.<td>{@link #startsOnRequest}, then {@link #byDefault}
 *   <tr><td>That consumer has got the present end after a reconnect, and pulls there.
 *       <td>{@link #startsAtPresentEnd}, then {@link #byDefault}
 *   <tr><td>A running push consumer has lost its consumer group's offset.<td>{@link #afterLoss}
 * </table>
 *
 * <p>A POP consumer's position is in the log, so {@code PopStarts} needs only the recorded start. Thread-safe.
 * {@link #byDefault}, {@link #atEnd}, {@link #atTime}, {@link #forOffsetQuery} and {@link #startsOnRequest} read from disk.
 */
public final class StartChooser {
    /** @param mustSave whether the leader must save the start as the consumer group's offset */
    public record Start(long offset, boolean mustSave) {}

    private final ConsumeQueueIndex index;
    private final ConsumerOffsets offsets;
    private final ReadHistoryTable history;
    private final Leadership leadership;
    private final GroupDirectory directory;
    private final YoungQueues young;
    private final SubscriptionStarts subscriptions;
    private final RecordedStarts recorded;
    private final ConnectionReads connectionReads;
    private final CommandProposer proposer;

    public StartChooser(
            ConsumeQueueIndex index,
            ConsumerOffsets offsets,
            ReadHistoryTable history,
            Leadership leadership,
            GroupDirectory directory,
            YoungQueues young,
            SubscriptionStarts subscriptions,
            RecordedStarts recorded,
            ConnectionReads connectionReads,
            CommandProposer proposer) {
        this.index = index;
        this.offsets = offsets;
        this.history = history;
        this.leadership = leadership;
        this.directory = directory;
        this.young = young;
        this.subscriptions = subscriptions;
        this.recorded = recorded;
        this.connectionReads = connectionReads;
        this.proposer = proposer;
    }

    /** Returns the start of a consumer that names none. Broadcasting members keep their own offsets, so they start at the end. */
    public long byDefault(String group, String topic, QueueId queue) {
        long end = atEnd(group, topic, queue);
        return broadcasts(group)
                ? end
                : Math.min(end, recorded.sinceRecord(group, queue).orElse(end));
    }

    /**
     * Returns the start of a consumer group that starts at the end. That is the earliest of the queue's end at a pending loss,
     * the place where its members subscribed, its {@link #provisional} start, and its {@link #uncommittedStart}.
     */
    public long atEnd(String group, String topic, QueueId queue) {
        QueueRange range = index.range(queue);
        long joined = Math.min(
                subscriptions.start(group, queue).orElse(Long.MAX_VALUE),
                subscriptions.startOnRequest(group, queue).orElse(Long.MAX_VALUE));
        long began = Math.min(
                provisional(group, topic, queue).orElse(Long.MAX_VALUE),
                uncommittedStart(group, queue).orElse(Long.MAX_VALUE));
        long owed = Math.min(joined, began);
        long end =
                broadcasts(group) ? range.next() : recorded.atLoss(group, queue).orElse(range.next());
        return Math.max(range.min(), Math.min(end, owed));
    }

    /** Returns the start of a consumer group that starts at a time. It lies no later than an {@link #earlierStart}. */
    public long atTime(String group, QueueId queue, long timeMillis) {
        long began = earlierStart(group, queue).orElse(Long.MAX_VALUE);
        return Math.max(index.range(queue).min(), Math.min(index.firstOffsetAtOrAfter(queue, timeMillis), began));
    }

    /**
     * Returns the start that the broker reports to RocketMQ's consumer as if it were saved; empty if the consumer decides
     * itself. Such a consumer usually jumps to the end. In a {@linkplain YoungQueues young queue} it starts at 0, unless it
     * names a time.
     *
     * @param clientId null if unknown
     */
    public Optional<Start> forOffsetQuery(String group, String topic, QueueId queue, @Nullable String clientId) {
        // A consumer with a time would take the end of its retry topic.
        boolean namesTime = startsAtTime(group, topic, clientId) && !SystemTopic.isRetry(topic);
        if (decidesAtFirstPull(group, topic, queue, clientId)) {
            return firstRead(group, queue).stream()
                    .mapToObj(
                            read -> new Start(Math.max(read, index.range(queue).min()), /* mustSave= */ false))
                    .findFirst();
        }
        if (!namesTime && young.contains(queue)) {
            // The member commits it within seconds. Until then the next leader would suspect a wiped store.
            boolean mustSave = leadership.current().leading() && isFromMember(group, topic, clientId);
            return Optional.of(new Start(0, mustSave));
        }
        if (namesTime && earlierStart(group, queue).isPresent()) {
            // The heartbeat lacks the time, and by default each instance has a later one.
            return Optional.of(new Start(atTime(group, queue, Long.MAX_VALUE), /* mustSave= */ false));
        }
        // A consumer that starts on request may want the whole queue. It gets its start if it asks for the end.
        if (startsOnRequest(group, topic, queue, clientId) || !mayOweMessages(group, topic, queue, clientId)) {
            return Optional.empty();
        }
        // The member that made the first read may have lost the queue before it committed.
        long start = byDefault(group, topic, queue);
        return Optional.of(new Start(Math.min(start, firstRead(group, queue).orElse(start)), /* mustSave= */ false));
    }

    /**
     * Whether only a request for the queue's end can show that the consumer starts there. The heartbeat of RocketMQ's lite pull consumer
     * says "last offset" wherever it starts. Its seeks ask for the end too, so this holds only while an earlier start is at stake, and
     * no read shows where the consumer group begins.
     */
    public boolean startsOnRequest(String group, String topic, QueueId queue, @Nullable String clientId) {
        if (subscriptions.hasStartOnRequest(group, topic)) {
            long start = byDefault(group, topic, queue);
            boolean readsOlderMessages = firstRead(group, queue).orElse(start) < start;
            return !readsOlderMessages;
        }
        return isLitePullMember(group, clientId)
                && !decidesAtFirstPull(group, topic, queue, clientId)
                && isUnread(group, queue)
                && mayOweMessages(group, topic, queue, clientId);
    }

    /**
     * Whether a lite pull consumer of RocketMQ is told the truth: that there is no offset, and where the queue ends. It may start at a
     * time, or seek, and its heartbeat does not say so. If it does neither, {@link #beforeFirstPull} takes it to its start.
     */
    private boolean decidesAtFirstPull(String group, String topic, QueueId queue, @Nullable String clientId) {
        ConsumerMember member = directory.member(group, clientId);
        return member != null
                && hidesItsStart(member)
                && index.range(queue).next() > 0
                && recorded.hasRecord(group, topic)
                && !subscriptions.hasStartOnRequest(group, topic);
    }

    /** Whether the pull may be the first of a lite pull consumer that has chosen no offset, and so has gone to the end. Never blocks. */
    public boolean mayBeFirstPullAtEnd(ClientSession session, PullRequest request) {
        return recorded.hasRecord(request.group(), request.topic())
                && !connectionReads.hasChosenOffset(session, request.topic(), request.queueId())
                && directory.members(request.group()).stream()
                        .anyMatch(member ->
                                hidesItsStart(member) && member.subscriptions().containsKey(request.topic()));
    }

    /** The latest offset at which such a pull may begin; {@link Long#MAX_VALUE} if the consumer group has read the queue. */
    public long beforeFirstPull(String group, String topic, QueueId queue) {
        if (!isUnread(group, queue)) {
            return Long.MAX_VALUE;
        }
        return young.contains(queue) ? 0 : byDefault(group, topic, queue);
    }

    private static boolean hidesItsStart(ConsumerMember member) {
        return member.consumeType() == ConsumeType.CONSUME_ACTIVELY
                && member.consumeFromWhere() == ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET
                && member.language().equals("JAVA")
                && Interest.kindOf(member) == Interest.Kind.DIVIDES_QUEUES;
    }

    /** Records a pull, and returns whether its consumer starts at the present end of a topic that it has added. Never blocks. */
    public boolean startsAtPresentEnd(ClientSession session, PullRequest request) {
        return subscriptions.hasStartOnRequest(request.group(), request.topic())
                && connectionReads.beginsAtToldEnd(session, request);
    }

    /**
     * Returns where a clustering push consumer continues if a loss has taken its consumer group's offset. The lost entries may
     * have held the consumer's retries and dead letters, so it returns to where a new consumer would start.
     *
     * @param untracked true for RocketMQ's consumers, which always start at the beginning of a young queue
     * @return the queue's first offset; empty if all consumers start at the end, or never retry
     */
    public OptionalLong afterLoss(String group, String topic, QueueId queue, boolean untracked) {
        boolean fromFirst = directory.members(group).stream()
                .filter(StartChooser::retries)
                // A consumer that starts at a timestamp counts as starting at the first offset, because a heartbeat
                // lacks that timestamp.
                .anyMatch(member -> member.consumeFromWhere() != ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET
                        || SystemTopic.isRetry(topic)
                        || (untracked && young.contains(queue)));
        return fromFirst ? OptionalLong.of(index.range(queue).min()) : OptionalLong.empty();
    }

    /** Whether any consumer of the consumer group has sent a heartbeat, which says where the consumer starts. */
    public boolean hasMembers(String group) {
        return !directory.members(group).isEmpty();
    }

    /** Where a member's heartbeat says that it starts; null if the client is no known member. */
    public @Nullable ConsumeFromWhere configuredStart(String group, @Nullable String clientId) {
        ConsumerMember member = directory.member(group, clientId);
        return member == null ? null : member.consumeFromWhere();
    }

    /**
     * Logs where a consumer group begins if its consumers turn out to start at the end. The start cannot be saved as
     * the consumer group's offset, because consumers that start at the first message would then skip to it. The record
     * shares the table of the {@link BroadcastPosition}s.
     */
    public void recordProvisional(String group, String topic, QueueId queue, long start) {
        if (start < provisional(group, topic, queue).orElse(Long.MAX_VALUE)) {
            long key = ReaderKey.ofQueue(group, topic, "", queue.number());
            proposer.propose(
                    new MarkBroadcaster(key, queue.topicId(), BroadcastPosition.OF_GROUP, start), outcome -> {});
        }
    }

    /** The start from {@link #recordProvisional}; empty unless a commit that was ignored after a loss has shown one. */
    public OptionalLong provisional(String group, String topic, QueueId queue) {
        BroadcastPosition row = offsets.broadcastPosition(ReaderKey.ofQueue(group, topic, "", queue.number()));
        return row == null || row.topicId() != queue.topicId()
                ? OptionalLong.empty()
                : OptionalLong.of(row.highestStale());
    }

    private boolean mayOweMessages(String group, String topic, QueueId queue, @Nullable String clientId) {
        return leadership.current().leading()
                && (recorded.atLoss(group, queue).isPresent()
                        || (!assignsQueues(group, clientId)
                                && !subscriptions.hasStartOnRequest(group, topic)
                                && recorded.sinceRecord(group, queue).isPresent())
                        || subscriptions.start(group, queue).isPresent()
                        || provisional(group, topic, queue).isPresent()
                        || uncommittedStart(group, queue).isPresent())
                && !SystemTopic.isRetry(topic)
                && wouldStartAtEnd(group, topic, clientId);
    }

    /** An old client's query names no member, so it counts if any member has subscribed to the topic. */
    private boolean wouldStartAtEnd(String group, String topic, @Nullable String clientId) {
        ConsumeFromWhere configured = configuredStart(group, clientId);
        return configured == null
                ? subscriptions.hasJoined(group, topic) || pushMembersAll(group, topic, StartChooser::isEnd)
                : isEnd(configured);
    }

    private boolean startsAtTime(String group, String topic, @Nullable String clientId) {
        ConsumeFromWhere configured = configuredStart(group, clientId);
        return configured == null
                ? pushMembersAll(group, topic, ConsumeFromWhere.CONSUME_FROM_TIMESTAMP::equals)
                : configured == ConsumeFromWhere.CONSUME_FROM_TIMESTAMP;
    }

    /** Whether the topic has clustering push members, and all of them have such a start. */
    private boolean pushMembersAll(String group, String topic, Predicate<ConsumeFromWhere> start) {
        List<ConsumeFromWhere> starts = directory.members(group).stream()
                .filter(member -> retries(member) && member.subscriptions().containsKey(topic))
                .map(ConsumerMember::consumeFromWhere)
                .toList();
        return !starts.isEmpty() && starts.stream().allMatch(start);
    }

    /** RocketMQ's clients treat their deprecated constants as "last offset". */
    static boolean isEnd(ConsumeFromWhere start) {
        return start != ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET && start != ConsumeFromWhere.CONSUME_FROM_TIMESTAMP;
    }

    /** Such an application decides itself what "no offset" means, and may read the whole queue. */
    private boolean assignsQueues(String group, @Nullable String clientId) {
        ConsumerMember member = directory.member(group, clientId);
        return member != null && Interest.kindOf(member) == Interest.Kind.INDEPENDENT;
    }

    private boolean broadcasts(String group) {
        List<ConsumerMember> members = directory.members(group);
        return !members.isEmpty()
                && members.stream().allMatch(member -> member.messageModel() == MessageModel.BROADCASTING);
    }

    /** Old clients ask on a connection without heartbeats, so any member that shares the topic counts. */
    private boolean isFromMember(String group, String topic, @Nullable String clientId) {
        return directory.member(group, clientId) != null
                || directory.members(group).stream()
                        .anyMatch(member -> member.messageModel() == MessageModel.CLUSTERING
                                && member.subscriptions().containsKey(topic));
    }

    private boolean isLitePullMember(String group, @Nullable String clientId) {
        ConsumerMember member = directory.member(group, clientId);
        return member != null
                && member.consumeType() == ConsumeType.CONSUME_ACTIVELY
                && Interest.kindOf(member) == Interest.Kind.DIVIDES_QUEUES;
    }

    private static boolean retries(ConsumerMember member) {
        return member.consumeType() == ConsumeType.CONSUME_PASSIVELY
                && member.messageModel() == MessageModel.CLUSTERING;
    }

    private boolean isUnread(String group, QueueId queue) {
        return firstRead(group, queue).isEmpty();
    }

    /** Where the consumer group has already been, which counts even for a consumer that starts at a later time. */
    private OptionalLong earlierStart(String group, QueueId queue) {
        return LongStream.concat(
                        uncommittedStart(group, queue).stream(), subscriptions.beforeUndelete(group, queue).stream())
                .min();
    }

    /**
     * Where a push consumer began to read a queue in which its consumer group has committed nothing. That consumer may have lost the
     * queue before its listener got the messages. Other reads do not count, because pull and broadcasting consumers may never commit.
     */
    private OptionalLong uncommittedStart(String group, QueueId queue) {
        if (offsets.get(group, queue).isPresent()) {
            return OptionalLong.empty();
        }
        return history.get(group, queue).ranges().stream()
                .filter(range ->
                        ReadDescription.decode(range.filter()).consumers() == ReadDescription.Consumers.CONFIRMING)
                .mapToLong(ReadHistory.Range::from)
                .findFirst();
    }

    private OptionalLong firstRead(String group, QueueId queue) {
        return history.get(group, queue).firstRead();
    }
}
