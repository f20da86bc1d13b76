package io.triadmq.client.admin;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.protocol.body.DeliveryState;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.explain.Attempts;
import io.triadmq.protocol.explain.GroupState;
import io.triadmq.protocol.explain.GroupStory;
import io.triadmq.protocol.explain.MessageRef;
import io.triadmq.protocol.explain.MessageState;
import io.triadmq.protocol.explain.MessageStory;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SystemTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Tells as much of a message's story as brokers before 0.6.0 can. They find only keys and ids, and keep no record of reads or errors. */
final class OlderBrokerStories {
    private static final int MAX_MESSAGES = 20;

    private final Admin admin;

    OlderBrokerStories(Admin admin) {
        this.admin = admin;
    }

    List<MessageStory> ofKey(String key, @Nullable String topic, String brokerName) {
        return admin.messages().byKeyOrId(topic == null ? "" : topic, key, MAX_MESSAGES, brokerName).stream()
                .filter(message -> message.topic().equals(message.queue().topic()))
                .map(this::of)
                .toList();
    }

    MessageStory of(ReceivedMessage message) {
        MessageQueue queue = message.queue();
        // A broker gives a message outside its queue the position for an offset.
        boolean queued = message.queueOffset() != message.commitLogOffset();
        List<GroupStory> groups = new ArrayList<>();
        boolean omitted = false;
        try {
            for (String group : queued ? admin.consumersOf(message.topic()) : Set.<String>of()) {
                groups.add(in(group, message));
            }
        } catch (RequestFailedException e) {
            if (e.code() != ResponseCode.NO_PERMISSION) {
                throw e;
            }
            omitted = true;
        }
        MessageRef ref = new MessageRef(
                queue.topic(),
                queue.brokerName(),
                queue.queueId(),
                queued ? message.queueOffset() : -1,
                message.commitLogOffset(),
                message.msgId(),
                message.tag(),
                message.keys(),
                message.shardingKey(),
                message.name());
        return new MessageStory(
                ref,
                queued ? MessageState.IN_QUEUE : MessageState.UNKNOWN,
                message.storeTimestamp(),
                queued ? message.storeTimestamp() : 0,
                0,
                message.property(PropertyName.PRODUCER_GROUP),
                0,
                /* producerAbsent= */ false,
                groups,
                omitted,
                /* fromOutbox= */ false);
    }

    private GroupStory in(String group, ReceivedMessage message) {
        Optional<ReceivedMessage> retry = newestCopy(message, SystemTopic.retryTopic(group));
        ReceivedMessage current = retry.orElse(message);
        boolean passed = admin.progress(group, current.queue().topic()).stream()
                .anyMatch(
                        queue -> queue.queue().equals(current.queue()) && queue.savedOffset() > current.queueOffset());
        DeliveryState state = admin.messages().deliveryState(current, group);
        Optional<ReceivedMessage> letter = newestCopy(message, SystemTopic.deadLetterTopic(group))
                .filter(found -> found.commitLogOffset() >= current.commitLogOffset());
        if (letter.isPresent()) {
            return GroupStory.of(group, GroupState.DEAD_LETTER)
                    .withAttempts(Attempts.failed(
                            letter.get().reconsumeTimes(), letter.get().property(PropertyName.DLQ_REASON)));
        }
        boolean finished = Objects.requireNonNullElse(state.finished(), passed);
        if (state.retrying() || (retry.isPresent() && !finished)) {
            return GroupStory.of(group, GroupState.RETRYING);
        }
        if (Boolean.FALSE.equals(state.selected())) {
            return GroupStory.of(group, GroupState.FILTERED);
        }
        return GroupStory.of(group, finished ? GroupState.PASSED : GroupState.WAITING);
    }

    private Optional<ReceivedMessage> newestCopy(ReceivedMessage message, String topic) {
        return admin.messages()
                .byId(message.msgId(), topic)
                .filter(copy -> copy.queue().topic().equals(topic));
    }
}
