package io.triadmq.broker.service.messaging.produce;

import io.triadmq.broker.service.catalog.topic.TopicMaker;
import io.triadmq.broker.service.messaging.history.FailureNotes;
import io.triadmq.broker.service.messaging.stats.TrafficMeter;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.DelayCommand;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.MessageLookup;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.raftlog.AppendOutcome;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Schedules another delivery of a message that a consumer failed to process, through the consumer group's retry topic or dead-letter
 * topic. The new delivery points at the existing record, unless that record is about to be deleted.
 *
 * <p>A request may be retried, because apply recognises a duplicate report. Runs on the leader. Reads the message from disk, so it
 * must not run on an event loop. Thread-safe.
 */
public final class RetryService {
    private final MessageLookup messages;
    private final RetryPolicy policy;
    private final TopicMaker topics;
    private final CommandProposer proposer;
    private final LeaderCheck leader;
    private final TrafficMeter traffic;
    private final FailureNotes notes;

    public RetryService(
            MessageLookup messages,
            RetryPolicy policy,
            TopicMaker topics,
            CommandProposer proposer,
            LeaderCheck leader,
            TrafficMeter traffic,
            FailureNotes notes) {
        this.notes = notes;
        this.messages = messages;
        this.policy = policy;
        this.topics = topics;
        this.proposer = proposer;
        this.leader = leader;
        this.traffic = traffic;
    }

    /** @param done called exactly once, directly or on an internal thread; must not block */
    public void sendBack(RetryRequest request, Consumer<Outcome<RetryResult>> done) {
        GroupSettings settings = policy.settingsOf(request.group());
        if (settings == null) {
            done.accept(Outcome.refused(Cause.NO_SUCH_GROUP, "subscription group not exist, " + request.group()));
            return;
        }
        MessageLookup.Found message;
        try {
            message = find(request.position());
        } catch (IOException e) {
            done.accept(Outcome.refused(
                    Cause.READ_FAILED, "cannot read the message at " + request.position() + ": " + e.getMessage()));
            return;
        }
        if (message == null) {
            leader.confirm(RetryResult.MESSAGE_GONE, done);
            return;
        }
        RetryPolicy.Redelivery next = policy.next(request, settings, message);
        createTopicAndSchedule(request, next, outcome -> {
            if (outcome instanceof Outcome.Done<?>) {
                boolean first = next.retry().reconsumeTimes() == 1;
                traffic.sentBack(originalTopic(message.record()), request.group(), first);
            }
            done.accept(outcome.map(applied -> RetryResult.SCHEDULED));
        });
    }

    private MessageLookup.@Nullable Found find(long position) throws IOException {
        MessageLookup.Found found = messages.find(position);
        return found == null ? messages.findExpired(position) : found;
    }

    /** The topic from which a consumer group has got a message the first time. */
    public static String originalTopic(byte[] record) {
        String original = MessageProperties.get(MessageRecord.properties(record, 0), PropertyName.RETRY_TOPIC);
        return original == null ? MessageRecord.topic(record, 0) : original;
    }

    private void createTopicAndSchedule(RetryRequest request, RetryPolicy.Redelivery next, Consumer<Outcome<?>> done) {
        TopicSettings existing = topics.find(next.topic());
        if (existing != null) {
            schedule(request, next, existing, done);
            return;
        }
        topics.create(TopicMaker.retryTopic(next.topic(), next.queues()), creation -> {
            TopicSettings created = topics.find(next.topic());
            if (created != null && creation instanceof AppendOutcome.Applied<CommandResult>) {
                schedule(request, next, created, done);
            } else {
                done.accept(proposer.outcomes()
                        .of(creation)
                        .then(applied ->
                                Outcome.refused(Cause.INVALID_REQUEST, "topic " + next.topic() + " was not created")));
            }
        });
    }

    private void schedule(
            RetryRequest request, RetryPolicy.Redelivery next, TopicSettings topic, Consumer<Outcome<?>> done) {
        int queues = Math.max(1, Math.min(next.queues(), topic.writeQueues()));
        QueueId queue = new QueueId(topic.id(), Environment.current().random().nextInt(queues));
        IndexRow row = next.row();
        Timer timer = Timer.redelivering(row, queue, next.due(), next.retry(), next.expiresAt());
        proposer.propose(
                notes.attach(List.of(new DelayCommand.SendBack(timer)), request.group(), row, request.failure()), done);
    }
}
