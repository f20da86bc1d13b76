package io.triadmq.ops.copy;

import io.triadmq.client.MessageQueue;
import java.util.List;

/**
 * Chooses the queue of a copy. Copies with equal rules go to one queue, and keep their order. The choice depends only on the
 * rule and the topic's queues, so an import that is continued with {@code --skip} chooses as its first run did.
 */
public sealed interface QueueRule {
    /** @param queues the topic's write queues, sorted */
    MessageQueue among(List<MessageQueue> queues);

    /** The queue in which producers put later messages with this sharding key. */
    record ByKey(String key) implements QueueRule {
        @Override
        public MessageQueue among(List<MessageQueue> queues) {
            return queues.get(Math.abs(key.hashCode() % queues.size()));
        }
    }

    /**
     * The original's queue if the topic has it, and otherwise one queue for all messages of the original's queue.
     *
     * @param ranked whether higher queues are more urgent. The last queue then replaces each missing one.
     */
    record LikeSource(SourceQueue source, boolean ranked) implements QueueRule {
        @Override
        public MessageQueue among(List<MessageQueue> queues) {
            List<String> groups =
                    queues.stream().map(MessageQueue::brokerName).distinct().toList();
            String broker = source.broker();
            String group =
                    groups.contains(broker) ? broker : groups.get(Math.floorMod(broker.hashCode(), groups.size()));
            List<MessageQueue> ofGroup = queues.stream()
                    .filter(queue -> queue.brokerName().equals(group))
                    .toList();
            return ofGroup.stream()
                    .filter(queue -> queue.queueId() == source.id())
                    .findFirst()
                    .orElse(ranked ? ofGroup.getLast() : ofGroup.get(source.id() % ofGroup.size()));
        }
    }
}
