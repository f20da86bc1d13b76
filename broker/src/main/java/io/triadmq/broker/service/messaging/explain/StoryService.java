package io.triadmq.broker.service.messaging.explain;

import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.pull.CoalescedCall;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.GroupStarts;
import io.triadmq.broker.store.state.MessageLookup;
import io.triadmq.protocol.explain.GroupState;
import io.triadmq.protocol.explain.GroupStory;
import io.triadmq.protocol.explain.MessageState;
import io.triadmq.protocol.explain.MessageStory;
import io.triadmq.protocol.internal.explain.ListenerProgress;
import io.triadmq.protocol.message.SystemTopic;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Tells the story of one message in all consumer groups of its topic. Runs on the leader, which knows their members. Thread-safe; reads
 * from disk, but holds no thread while it waits for consumers.
 */
public final class StoryService {
    private static final int MAX_GROUPS = 200;

    /** A timer moves to a new copy of its message if the record is old. The timers are then read again, up to this often. */
    private static final int MAX_ROUNDS = 3;

    private record Question(
            GroupMessage message, long lastReset, CompletableFuture<Optional<ListenerProgress>> answer) {}

    private final ConsumerOffsets offsets;
    private final GroupStarts starts;
    private final GroupDirectory directory;
    private final Trails trails;
    private final QueueVerdicts queues;
    private final RetryVerdicts retries;
    private final ExpiryVerdicts expiry;
    private final LaneVerdicts lanes;
    private final ConsumerWaits waits;
    private final CoalescedCall raftRead;
    private final Executor pool;

    public StoryService(
            ConsumerOffsets offsets,
            GroupStarts starts,
            GroupDirectory directory,
            Trails trails,
            QueueVerdicts queues,
            RetryVerdicts retries,
            ExpiryVerdicts expiry,
            LaneVerdicts lanes,
            ConsumerWaits waits,
            CoalescedCall raftRead,
            Executor pool) {
        this.offsets = offsets;
        this.starts = starts;
        this.directory = directory;
        this.trails = trails;
        this.queues = queues;
        this.retries = retries;
        this.expiry = expiry;
        this.lanes = lanes;
        this.waits = waits;
        this.raftRead = raftRead;
        this.pool = pool;
    }

    /**
     * The story is empty if the user may read no message at the position.
     *
     * <p>Apply shows a new consumer offset at once, but the reset or the dead letter that explains it only at the end of its round. A
     * member may also report progress that a newer leader has stored. So a Raft read lies between the progress and the rows.
     */
    public CompletableFuture<Outcome<Optional<MessageStory>>> explain(long position, Viewer viewer) throws IOException {
        Trail trail = trails.at(position, viewer);
        MessageLookup.Located own = trail == null ? null : trail.queued();
        if (trail == null || own == null) {
            return CompletableFuture.completedFuture(
                    Outcome.done(trail == null ? Optional.empty() : Optional.of(outsideQueue(trail, viewer))));
        }
        Set<String> groups = groupsOf(trail, own);
        List<Question> questions = groups.stream()
                .filter(viewer::maySee)
                .limit(MAX_GROUPS)
                .map(group -> currentMessage(group, trail, own))
                .map(message -> new Question(message, queues.lastReset(message), queues.progressOf(message)))
                .toList();
        return CompletableFuture.allOf(questions.stream().map(Question::answer).toArray(CompletableFuture[]::new))
                .thenCompose(answered -> raftRead.await().handle((done, failure) -> failure == null))
                .thenApplyAsync(
                        upToDate -> {
                            if (!upToDate) {
                                return new Outcome.NotLeader<>(/* leaderAddress= */ null);
                            }
                            try {
                                return Outcome.done(Optional.of(trail.story()
                                        .withGroups(
                                                withWaits(verdicts(questions, trail, own, viewer), trail, viewer),
                                                questions.size() < groups.size())));
                            } catch (IOException e) {
                                throw new UncheckedIOException(e);
                            }
                        },
                        pool);
    }

    private MessageStory outsideQueue(Trail trail, Viewer viewer) throws IOException {
        MessageStory story = trail.story();
        if (story.state() != MessageState.TOPIC_DELETED && story.state() != MessageState.EXPIRED) {
            return story;
        }
        List<GroupStory> pending = retries.pendingRetries(trail);
        List<GroupStory> shown = pending.stream()
                .filter(retry -> viewer.maySee(retry.group()))
                .limit(MAX_GROUPS)
                .toList();
        return story.withGroups(shown, shown.size() < pending.size());
    }

    /**
     * A consumer sends a failed message back before it finishes it, and a retry's timer ends as its row appears. So this reads the timers
     * after the progress, and then the rows again. In another order, a message that fails meanwhile would seem done.
     */
    private List<GroupStory> verdicts(List<Question> questions, Trail asked, MessageLookup.Located own, Viewer viewer)
            throws IOException {
        Map<String, @Nullable Timer> pending = new HashMap<>();
        Trail trail = asked;
        for (int round = 0; round < MAX_ROUNDS; round++) {
            Trail earlier = trail;
            questions.stream()
                    .map(question -> question.message().group())
                    .forEach(group -> pending.put(group, retries.pendingSendBack(group, earlier)));
            trail = Objects.requireNonNullElse(trails.at(own.row().visibleAt(), viewer), earlier);
            if (trail.records().equals(earlier.records())) {
                break;
            }
        }
        List<GroupStory> stories = new ArrayList<>();
        for (Question question : questions) {
            GroupMessage message = currentMessage(question.message().group(), trail, own);
            Optional<GroupStory> ofOthers = lanes.ofOthers(message);
            if (ofOthers.isPresent()) {
                stories.add(ofOthers.get());
                continue;
            }
            boolean isCurrent = message.equals(question.message()) && queues.lastReset(message) == question.lastReset();
            Optional<ListenerProgress> progress =
                    isCurrent ? question.answer().getNow(Optional.empty()) : Optional.empty();
            GroupStory story =
                    retries.of(message, queues.of(message, progress), pending.get(message.group()), trail, own);
            boolean resetMeanwhile = queues.lastReset(message) != question.lastReset();
            boolean unsure = story.state() == GroupState.DONE && (resetMeanwhile || !trail.complete());
            stories.add(
                    unsure
                            ? message.is(GroupState.PASSED)
                            : queues.withWanted(messageAt(own, message.group(), trail), expiry.of(message, story)));
        }
        return stories;
    }

    private List<GroupStory> withWaits(List<GroupStory> stories, Trail trail, Viewer viewer) {
        String topic = trail.story().message().topic();
        return stories.stream()
                .map(story -> switch (story.state()) {
                    case WAITING,
                            NO_MEMBER,
                            PAUSED,
                            UNREADABLE,
                            ROLLOUT,
                            BARRIER,
                            BLOCKED,
                            IN_PROGRESS,
                            FAILING,
                            PASSED_OVER -> story.withWaiting(waits.waitIn(story.group(), List.of(topic), viewer));
                    case RETRYING ->
                        story.withWaiting(waits.waitIn(
                                story.group(), List.of(topic, SystemTopic.retryTopic(story.group())), viewer));
                    default -> story;
                })
                .toList();
    }

    private GroupMessage currentMessage(String group, Trail trail, MessageLookup.Located own) {
        return messageAt(retries.currentRow(group, trail, own), group, trail);
    }

    private GroupMessage messageAt(MessageLookup.Located row, String group, Trail trail) {
        return new GroupMessage(
                group,
                trails.nameOf(row.queue()),
                row.queue(),
                row.row(),
                trail.story().message().shardingKey());
    }

    /** The consumer groups that have offsets or members in the topic, or a retry or dead letter of the message. */
    private Set<String> groupsOf(Trail trail, MessageLookup.Located own) {
        String topic = trail.story().message().topic();
        Set<String> groups = new TreeSet<>(offsets.groupsOf(own.queue().topicId()));
        groups.addAll(starts.groupsOf(topic));
        directory.groups().stream()
                .filter(group -> directory.members(group).stream()
                        .anyMatch(member -> member.subscriptions().containsKey(topic)))
                .forEach(groups::add);
        for (MessageLookup.Located row : trail.rows()) {
            String name = trails.nameOf(row.queue());
            if (Trails.holdsCopies(name)) {
                groups.add(name.substring(
                        (SystemTopic.isRetry(name) ? SystemTopic.RETRY_PREFIX : SystemTopic.DLQ_PREFIX).length()));
            }
        }
        List.copyOf(groups).forEach(group -> groups.addAll(lanes.lanesOf(group)));
        SystemTopic.TOOL_GROUPS.forEach(groups::remove);
        return groups;
    }
}
