package io.triadmq.ops.copy;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.copy.MessageContent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides where the copies of a topic's messages go. Two topics have the same <i>shape</i> if their broker groups have the same
 * numbers of queues, whatever the groups' names are. Not thread-safe.
 *
 * <p>With the same shape, each copy goes to the counterpart of its original's queue. That is right for every producer, whichever hash
 * or selector it uses, unless a key has changed its queue: no barrier in the target would then order the key's two parts.
 * So after such a change, and with another shape, a key chooses its queue as for a new message.
 */
public final class TopicRules {
    /** About 100 MB with short keys, in a heap of 512 MB. Later keys are compared with these, but not remembered. */
    private static final int MAX_KEYS = 1_000_000;

    private final String target;
    private final boolean spreads;
    private final Map<MessageQueue, MessageQueue> counterparts = new HashMap<>();
    private final Map<String, MessageQueue> firstQueues = new HashMap<>();
    private boolean keyHasMoved;

    /**
     * @param sources all queues of the source, sorted
     * @param targets the write queues of the target, sorted; not empty
     * @param spreads whether messages without a key may lose their order, to fill all queues of a target with another shape
     * @param keysHaveMoved whether the source's keys have changed their queues, even if none has a message in its new queue yet
     */
    public TopicRules(List<MessageQueue> sources, List<MessageQueue> targets, boolean spreads, boolean keysHaveMoved) {
        this.keyHasMoved = keysHaveMoved;
        this.target = targets.getFirst().topic();
        this.spreads = spreads;
        if (numbers(sources).equals(numbers(targets))) {
            for (int i = 0; i < sources.size(); i++) {
                counterparts.put(sources.get(i), targets.get(i));
            }
        }
    }

    private static List<Integer> numbers(List<MessageQueue> queues) {
        return queues.stream().map(MessageQueue::queueId).toList();
    }

    /** Whether the caller must pass all messages to {@link #inspect} before the first {@link #ruleFor}. */
    public boolean needsInspection() {
        return counterparts.size() > 1 && !keyHasMoved;
    }

    /** Returns false once further messages can change nothing. */
    public boolean inspect(MessageQueue queue, MessageContent content) {
        String key = content.orderKey();
        if (key != null) {
            MessageQueue counterpart = counterparts.get(queue);
            MessageQueue first =
                    firstQueues.size() < MAX_KEYS ? firstQueues.putIfAbsent(key, counterpart) : firstQueues.get(key);
            keyHasMoved |= first != null && !first.equals(counterpart);
        }
        return !keyHasMoved;
    }

    /** Returns null if the priority chooses the queue, or if any queue will do. */
    public @Nullable QueueRule ruleFor(MessageQueue queue, MessageContent content) {
        MessageQueue counterpart = content.hasFailedBefore() ? null : counterparts.get(queue);
        String key = content.orderKey();
        if (key != null && (counterpart == null || keyHasMoved)) {
            return new QueueRule.ByKey(key);
        }
        boolean ranked = content.priority() >= 0;
        if (counterpart == null && (spreads || ranked)) {
            return null;
        }
        MessageQueue like = counterpart == null ? queue : counterpart;
        return new QueueRule.LikeSource(new SourceQueue(target, like.brokerName(), like.queueId()), ranked);
    }
}
