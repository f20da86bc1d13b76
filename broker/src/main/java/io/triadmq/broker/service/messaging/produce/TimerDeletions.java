package io.triadmq.broker.service.messaging.produce;

import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.entry.DelayCommand;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.MessageKeys;
import io.triadmq.broker.store.state.MessageLookup;
import io.triadmq.broker.store.state.Timers;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SystemTopic;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * RocketMQ's cancellation of a delayed message: a second delayed message whose property {@code TIMER_DEL_UNIQKEY} has
 * the first one's id. The leader recalls the first message, and does not store the second. As in RocketMQ, the send
 * succeeds also if no such message is pending. Unlike there, the two due times need not be equal. Never blocks.
 * Thread-safe.
 *
 * <p>The id is the first message's {@code msgId}, or {@code TOPIC+msgId}. The second message must go to the first one's
 * queue, because only that broker group holds it, and is refused if its own due time has passed. The first message must
 * be stored already, and have the same topic.
 */
public final class TimerDeletions {
    private final MessageKeys keys;
    private final Timers timers;
    private final MessageLookup messages;
    private final LeaderCheck leader;
    private final CommandProposer proposer;
    private final MessageIds ids;

    public TimerDeletions(
            MessageKeys keys,
            Timers timers,
            MessageLookup messages,
            LeaderCheck leader,
            CommandProposer proposer,
            MessageIds ids) {
        this.keys = keys;
        this.timers = timers;
        this.messages = messages;
        this.leader = leader;
        this.proposer = proposer;
        this.ids = ids;
    }

    /**
     * RocketMQ ignores the property on a half message, and on a message that has a delay level or no due time. Such a message is
     * delivered, and a consumer's retry of it may have a due time, so a retry or dead letter never deletes.
     */
    static boolean isDeletion(String topic, SendProperties properties, SendRequest send) {
        return properties.deletes != null
                && properties.delayLevel <= 0
                && send.later() != null
                && send.half() == null
                && !SystemTopic.isRetry(topic)
                && !SystemTopic.isDeadLetter(topic);
    }

    /** @throws RefusedException if the send is invalid; {@code done} is not called then */
    void delete(
            TopicSettings topic, SendProperties properties, SendRequest send, Consumer<Outcome<ProduceResult>> done) {
        if (send.stamp() != null) {
            throw illegal("is only for RocketMQ's clients; give the message a name, and cancel that");
        }
        if (!Objects.requireNonNull(send.later()).waits()) {
            throw illegal("needs a due time in the future");
        }
        String uniqueKey = uniqueKeyIn(Objects.requireNonNull(properties.deletes), topic.name());
        leader.confirm(uniqueKey, confirmed -> {
            if (confirmed instanceof Outcome.Done<String>) {
                recall(
                        topic,
                        uniqueKey,
                        position -> new ProduceResult.Stored(
                                ids.fresh(new long[] {position}),
                                send.queue().number(),
                                position,
                                properties.uniqKey,
                                null,
                                /* duplicate= */ false,
                                List.of()),
                        done);
            } else {
                done.accept(confirmed.failure());
            }
        });
    }

    /** Older releases of RocketMQ expect the id alone, and newer ones {@code TOPIC+ID}. No topic has a plus sign. */
    private static String uniqueKeyIn(String value, String topic) {
        int plus = value.indexOf('+');
        if (plus >= 0 && !value.substring(0, plus).equals(topic)) {
            throw illegal("is '" + value + "', expected a message of topic " + topic);
        }
        return value.substring(plus + 1);
    }

    private static RefusedException illegal(String problem) {
        return new RefusedException(
                Cause.ILLEGAL_MESSAGE, "property " + PropertyName.TIMER_DEL_UNIQKEY + " " + problem);
    }

    /** @param result gets the position of the recalled message, or 0 if there is none */
    private void recall(
            TopicSettings topic,
            String uniqueKey,
            LongFunction<ProduceResult> result,
            Consumer<Outcome<ProduceResult>> done) {
        List<Timer> pending;
        try {
            pending = pending(topic, uniqueKey);
        } catch (IOException e) {
            done.accept(Outcome.refused(Cause.READ_FAILED, "the delayed message cannot be read: " + e.getMessage()));
            return;
        }
        long position = pending.isEmpty() ? 0 : pending.get(0).id();
        proposer.proposeAll(
                pending.stream()
                        .map(timer -> new DelayCommand.RecallTimer(timer.due(), timer.id()))
                        .toList(),
                outcome -> done.accept(outcome.map(recalled -> result.apply(position))));
    }

    /** A producer's retries may have stored the message more than once. */
    private List<Timer> pending(TopicSettings topic, String uniqueKey) throws IOException {
        Set<Timer> found = new LinkedHashSet<>();
        keys.find(new MessageKeys.Wanted(uniqueKey, /* unique= */ true, topic.name()), 0, Long.MAX_VALUE, position -> {
            Timer timer = timers.ofRecordAt(position);
            byte[] record = timer == null || timer.queue().topicId() != topic.id() ? null : messages.readTimer(timer);
            if (timer != null
                    && record != null
                    && uniqueKey.equals(
                            MessageProperties.get(MessageRecord.properties(record, 0), PropertyName.UNIQ_KEY))) {
                found.add(timer);
            }
            return true;
        });
        return List.copyOf(found);
    }
}
